/**
 * Start-up benchmark. It installs the packed package as a user would, and compares the processor time and memory of a
 * starting peer with those of Hocuspocus. The servers take turns, and the checks use the median ratio within a round.
 */
import { execFile } from "node:child_process";
import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { competitor, installCompetitors } from "../servers/contenders.ts";
import { BUILD, PeerProcess, freePort, kill, launch } from "../servers/processes.ts";
import { processorSeconds } from "../measuring/processor-time.ts";
import type { Progress } from "../output/progress.ts";
import { residentMB } from "../measuring/resident-memory.ts";
import { type Check, RUNS_TABLE, type Result, runLabel } from "../output/results.ts";
import type { Cell } from "../output/table.ts";
import { makeScratch } from "../scratch.ts";
import { median } from "../measuring/statistics.ts";
import { pause } from "../waiting.ts";

export interface StartOptions {
  readonly rounds: number;
  readonly progress: Progress;
}

interface Cost {
  readonly processorMs: number;
  readonly memoryMB: number;
}

type Round = Readonly<Record<keyof typeof LABELS, Cost>>;

const LABELS = {
  daemon: "Yarrow",
  embedded: "Yarrow, embedded",
  hocuspocus: "Hocuspocus",
};
const FIGURES = [
  ["CPU ms", "processorMs"],
  ["memory MB", "memoryMB"],
] as const;
/** The largest allowed ratios of an embedded peer to Hocuspocus. */
const RATIOS_MAX: Cost = { processorMs: 2, memoryMB: 1.25 };
/** Measuring continues this long after a server listens, so that work which it puts off counts too. */
const SETTLE_MS = 1_000;

const EMBEDDED = `
  import { createPeer } from "@yarrow/core";
  await createPeer({ data: process.env.DATA, listen: "127.0.0.1:0" });`;
const HOCUSPOCUS = `
  import { SQLite } from "@hocuspocus/extension-sqlite";
  import { Server } from "@hocuspocus/server";
  const extensions = [new SQLite({ database: process.env.DATA })];
  await new Server({ address: "127.0.0.1", port: 0, quiet: true, extensions }).listen();`;

export async function runStart({ rounds: count, progress }: StartOptions): Promise<Result> {
  await installCompetitors((words) => progress.say(words));
  await using scratch = await makeScratch("start");
  progress.say("packing and installing the package");
  await installPacked(scratch.path);
  const rounds: Round[] = [];
  for (let round = 0; round <= count; round++) {
    progress.say(round === 0 ? "warming the file cache" : `round ${round} of ${count}`);
    const costs = {
      hocuspocus: await costOfProgram(HOCUSPOCUS, competitor("."), scratch.inside(`hocuspocus-${round}`)),
      embedded: await costOfProgram(EMBEDDED, scratch.path, scratch.inside(`embedded-${round}`)),
      daemon: await costOfDaemon(scratch.path, scratch.inside(`daemon-${round}`)),
    };
    if (round > 0) rounds.push(costs);
  }
  const ratio = (server: keyof Round, figure: keyof Cost): number =>
    median(rounds.map((round) => round[server][figure] / round.hocuspocus[figure]));
  const head = ["measurement", ...Object.values(LABELS)];
  const rowsOf = (some: readonly Round[], labelOf: (label: string) => string): Cell[][] =>
    FIGURES.map(([label, figure]) => [
      labelOf(label),
      ...(Object.keys(LABELS) as (keyof Round)[]).map((server) => median(some.map((round) => round[server][figure]))),
    ]);
  const runRows = rounds.flatMap((round, run) => rowsOf([round], (label) => runLabel(label, run)));
  const judge = (what: string, figure: keyof Cost): Check => ({
    name: `${what} to start an embedded peer: at most ${RATIOS_MAX[figure]} times that of Hocuspocus`,
    good: ratio("embedded", figure) <= RATIOS_MAX[figure],
    found: `${ratio("embedded", figure).toFixed(2)} times`,
  });
  return {
    workload: "start",
    summary: "the cost of starting a server on an empty data folder, from a packed install",
    options: { rounds: count },
    tables: [
      { title: "Medians", head, rows: rowsOf(rounds, (label) => label) },
      { title: RUNS_TABLE, head, rows: runRows },
    ],
    checks: [judge("processor time", "processorMs"), judge("memory", "memoryMB")],
  };
}

/** Packs the last build, and installs it in `folder`. */
async function installPacked(folder: string): Promise<void> {
  const env = { ...process.env, YARROW_BUILT: "1" };
  const npm = async (cwd: string, ...words: string[]): Promise<string> =>
    (await promisify(execFile)("npm", words, { cwd, env })).stdout.trim();
  const tarball = await npm(BUILD, "pack", "--silent", "--pack-destination", folder);
  await writeFile(join(folder, "package.json"), "{}");
  await npm(folder, "install", "--ignore-scripts", "--no-audit", "--no-fund", join(folder, tarball));
}

async function costOfProgram(program: string, cwd: string, data: string): Promise<Cost> {
  const words = ["--input-type=module", "--eval", `${program}\nconsole.log("listening");`];
  const child = launch(process.execPath, words, { DATA: data }, cwd);
  child.stderr?.pipe(process.stderr);
  await Promise.race([once(child.stdout!, "data"), once(child, "exit")]);
  if (child.exitCode !== null) throw new Error(`this program exited with code ${child.exitCode}:${program}`);
  const cost = await costOf(child.pid!);
  await kill(child, "SIGKILL");
  return cost;
}

async function costOfDaemon(installed: string, data: string): Promise<Cost> {
  const program = { path: join(installed, "node_modules/.bin/yarrow") };
  await using peer = await PeerProcess.start({ data, port: await freePort(), durability: "full", program });
  return await costOf(peer.pid);
}

async function costOf(pid: number): Promise<Cost> {
  await pause(SETTLE_MS);
  return { processorMs: processorSeconds(pid) * 1_000, memoryMB: residentMB(pid) };
}
