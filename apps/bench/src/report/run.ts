/** Runs the plan. Each workload has its own process group, so that a failure or a hang costs only its own result. */
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, statfsSync } from "node:fs";
import { rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { installCompetitors } from "../servers/contenders.ts";
import { kill } from "../servers/processes.ts";
import { type Machine, describeMachine, describeProcessor, hasSameProduct } from "../measuring/machine.ts";
import { readResult, saveResult } from "../output/results.ts";
import { makeScratch } from "../scratch.ts";
import { type Measurement, PLAN } from "./plan.ts";
import { REPOSITORY, RESULTS, readRun, resultFile } from "./report.ts";

export interface RunOptions {
  /** Measures these results and keeps the others. Without it, all saved results are removed first. */
  readonly only?: readonly string[];
  /** Keeps the saved results, and measures only the missing ones. The saved ones must be of this product and processor. */
  readonly resume?: boolean;
  /** The time limit of the whole run. */
  readonly minutes: number;
  /** A folder that takes the place of the repository's root for everything that is written. */
  readonly out?: string;
  readonly small?: boolean;
}

const MAIN = fileURLToPath(new URL("../main.js", import.meta.url));
/** See statfs(2). */
const TMPFS_MAGIC = 0x01021994;

/** Returns the names of the results that could not be measured. */
export async function runAll(options: RunOptions): Promise<string[]> {
  const { only, resume, out, small } = options;
  const plan = selectMeasurements(PLAN, only);
  if (out === undefined && (small || process.env["BENCH_BUILD"] !== undefined))
    throw new Error("A smoke test or another build must not replace the published results. Add --out FOLDER.");
  if (out === undefined && statfsSync(tmpdir()).type === TMPFS_MAGIC)
    throw new Error(`${tmpdir()} is in memory, where a disk sync costs nothing. Set TMPDIR to a folder on a disk.`);
  if (resume) await assertResumable(out ?? REPOSITORY, describeMachine());
  assertPrerequisites(plan);
  await installCompetitors(say);
  if (only === undefined && !resume) await rm(join(out ?? REPOSITORY, RESULTS), { recursive: true, force: true });
  return runPlan(plan, options);
}

/** The measurements with these names, or all. Throws on an unknown name. */
export function selectMeasurements<One extends Measurement>(plan: readonly One[], only?: readonly string[]): One[] {
  const names = plan.map(({ name }) => name);
  const unknown = only?.find((name) => !names.includes(name));
  if (unknown !== undefined) throw new Error(`There is no result ${unknown}. The results are: ${names.join(", ")}.`);
  return plan.filter(({ name }) => only?.includes(name) ?? true);
}

/** Throws unless these measurements can run here in full. A workload would otherwise leave out CouchDB. */
export function assertPrerequisites(plan: readonly Measurement[]): void {
  const programs = new Set(plan.flatMap(({ needs = [] }) => needs));
  const absent = [...programs].filter((name) => spawnSync("sh", ["-c", `command -v ${name}`]).status !== 0);
  if (absent.length > 0) throw new Error(`Put these programs on the PATH: ${absent.join(", ")}.`);
  if (programs.has("nsenter") && process.getuid?.() !== 0)
    throw new Error("Run this command as root, because it creates network namespaces.");
}

/** Like {@link runAll}, for any plan and any program that takes `--json FILE`. */
export async function runPlan(plan: readonly Measurement[], options: RunOptions, program = MAIN): Promise<string[]> {
  const { minutes, out = REPOSITORY, small = false, resume = false } = options;
  const endMs = performance.now() + 60_000 * minutes;
  const missing: string[] = [];
  const measure = async (one: Measurement): Promise<void> => {
    const startedMs = performance.now();
    await using scratch = await makeScratch("all");
    const file = scratch.inside("result.json");
    const words = `${one.command} ${small ? one.small : ""}`.trim().split(" ");
    const limitMs = Math.min(60_000 * one.minutesMax, endMs - startedMs);
    if (limitMs > 0) await runWithin(limitMs, [program, "--json", file, ...words], scratch.path);
    // The exit code is no guide, because a workload that misses a target still has a result.
    const isMeasured = existsSync(file);
    if (isMeasured) await saveResult({ ...(await readResult(file)), small }, resultFile(out, one.name));
    else missing.push(one.name);
    const tookMs = performance.now() - startedMs;
    const failure = tookMs < limitMs ? "failed" : "ran out of time";
    say(`${one.name} ${isMeasured ? "was saved" : failure} after ${Math.round(tookMs / 1_000)} s`);
  };
  const background: Promise<void>[] = [];
  for (const one of plan) {
    if (resume && existsSync(resultFile(out, one.name))) continue;
    if (one.sharing === undefined) await Promise.all(background);
    if (one.sharing === "background") background.push(measure(one));
    else await measure(one);
  }
  await Promise.all(background);
  return missing;
}

/** Throws if a saved result could not be compared with those that this machine is about to measure. */
async function assertResumable(root: string, machine: Machine): Promise<void> {
  for (const [name, { result }] of Object.entries(await readRun(root))) {
    if (result === undefined) continue;
    const refuse = (reason: string): never => {
      throw new Error(
        `The saved result ${name} ${reason}. Run the command without --resume to measure all results again.`,
      );
    };
    const saved = result.machine;
    if (!hasSameProduct(saved, machine)) refuse(`is from other sources of the product, at commit ${saved.commit}`);
    if (describeProcessor(saved) !== describeProcessor(machine))
      refuse(`is from another processor (${describeProcessor(saved)}) than this one (${describeProcessor(machine)})`);
  }
}

async function runWithin(limitMs: number, words: readonly string[], folder: string): Promise<void> {
  const env = { ...process.env, TMPDIR: folder };
  const child = spawn(process.execPath, words, { env, detached: true, stdio: ["ignore", "inherit", "inherit"] });
  // SIGTERM lets the workload delete its network namespaces.
  const stop = (): void => void kill(child, "SIGTERM");
  const timer = setTimeout(stop, limitMs);
  process.once("exit", stop);
  await once(child, "exit");
  clearTimeout(timer);
  process.off("exit", stop);
  try {
    process.kill(-child.pid!, "SIGKILL");
  } catch {
    // The workload left no process behind.
  }
}

function say(words: string): void {
  process.stderr.write(`bench: ${words}\n`);
}
