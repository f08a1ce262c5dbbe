/** Records the hardware, software versions and commit behind a result. */
import { execFileSync } from "node:child_process";
import { createRequire } from "node:module";
import { readFileSync } from "node:fs";
import { arch, cpus, loadavg, platform, release, totalmem } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { BUILD } from "../servers/processes.ts";
import { digestSources } from "./sources.ts";

export interface Machine {
  readonly measuredAt: string;
  readonly cpu: string;
  readonly cores: number;
  /** The one-minute load average before the run. */
  readonly load: number;
  readonly memoryGiB: number;
  readonly system: string;
  readonly node: string;
  /** The version of the measured build. */
  readonly release: string;
  readonly commit: string;
  /** See {@link digestSources}. */
  readonly sources: string;
  readonly versions: Readonly<Record<string, string>>;
}

/** Benchmark output does not count as a local change. */
const WRITTEN_HERE = ["apps/bench/results", "docs", "README.md"].map((path) => `:(top,exclude)${path}`);
const HERE = fileURLToPath(new URL(".", import.meta.url));

/** Call this before a run, because the checkout may change while it runs. */
export function describeMachine(): Machine {
  const processors = cpus();
  return {
    measuredAt: new Date().toISOString(),
    cpu: processors[0]?.model.trim() ?? "unknown",
    cores: processors.length,
    load: Number(loadavg()[0]?.toFixed(1)),
    memoryGiB: Math.round(totalmem() / 2 ** 30),
    system: `${platform()} ${release()} ${arch()}`,
    node: process.version,
    release: versionIn(BUILD),
    commit: describeCommit(),
    sources: digestSources(BUILD),
    versions: Object.fromEntries(["yjs", "y-websocket", "ws"].map((name) => [name, versionOf(name)])),
  };
}

export function describeProcessor({ cpu, cores }: Machine): string {
  return `${cpu}, ${cores} cores`;
}

/** The machine apart from its processor. */
export function describeSystem({ memoryGiB, system, node, versions }: Machine): string {
  const libraries = Object.entries(versions).map(([name, version]) => `${name} ${version}`);
  return `${memoryGiB} GiB, ${system}; node ${node}, ${libraries.join(", ")}`;
}

export function describeHardware(machine: Machine): string {
  return `${describeProcessor(machine)}, ${describeSystem(machine)}`;
}

export function hasSameProduct(one: Machine, other: Machine): boolean {
  return one.sources === other.sources;
}

export function formatMachine(machine: Machine): string {
  return `${describeHardware(machine)}\nrelease ${machine.release}, commit ${machine.commit}, ${machine.measuredAt}, load average ${machine.load}`;
}

function describeCommit(): string {
  const git = (...words: string[]) =>
    execFileSync("git", words, { cwd: HERE, encoding: "utf8", stdio: ["ignore", "pipe", "ignore"] }).trim();
  try {
    const commit = git("rev-parse", "--short=12", "HEAD");
    const changes = git("status", "--porcelain", "--untracked-files=no", "--", ":(top)", ...WRITTEN_HERE);
    return changes === "" ? commit : `${commit} with local changes`;
  } catch {
    return "unknown";
  }
}

function versionOf(name: string): string {
  try {
    const entry = createRequire(import.meta.url).resolve(name);
    const folder = entry.slice(0, entry.lastIndexOf(`node_modules/${name}/`) + `node_modules/${name}/`.length);
    return versionIn(folder);
  } catch {
    return "unknown";
  }
}

function versionIn(folder: string): string {
  return (JSON.parse(readFileSync(join(folder, "package.json"), "utf8")) as { version: string }).version;
}
