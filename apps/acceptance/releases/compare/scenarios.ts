/** Runs one scenario of the corpus against both releases, until each of its observations has a verdict. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { text } from "node:stream/consumers";
import { LIMIT_MS } from "@yarrow/testing/run";
import { FIXED, RANDOM, judge } from "./outcomes.ts";
import type { Plan, Sample, Verdict } from "./outcomes.ts";
import type { Installed } from "../releases.ts";

/** By `FILE/EXPORT` in the corpus, longest first. */
export const SCENARIOS: Readonly<Record<string, Plan>> = {
  "outages/allSites": RANDOM,
  "sequences/basedWrites": RANDOM,
  "situations/all": RANDOM,
  "values/all": RANDOM,
  "devices/offlineSeries": RANDOM,
  "flags/documents": FIXED,
  "flags/lists": FIXED,
  "flags/operations": FIXED,
  "outages/siteAway": RANDOM,
  "outages/siteLeft": RANDOM,
  "commands/documents": FIXED,
  "commands/features": FIXED,
  "commands/operations": FIXED,
  "commands/daemons": FIXED,
  "sequences/onePeer": FIXED,
  "methods/documents": FIXED,
  "methods/operations": FIXED,
  "routes/all": FIXED,
  "lists/all": FIXED,
  "conditions/all": FIXED,
  "settings/all": RANDOM,
  "client/all": FIXED,
  "moves/all": FIXED,
  "rows/all": FIXED,
  "markdown-files/all": FIXED,
};

export interface Compared {
  readonly verdicts: ReadonlyMap<string, Verdict>;
  /** The methods, exports and routes that the older release says it has. */
  readonly offered: readonly string[];
  /** Why the scenario never ran to its end, for each release of which that is true. */
  readonly failures: readonly string[];
}

/** What `corpus/main.mjs` writes. */
interface Report {
  readonly observations: readonly (readonly [name: string, outcome: unknown])[];
  readonly offered: readonly string[];
  readonly failure?: string;
}

export async function compareScenario(
  scenario: string,
  releases: readonly [older: Installed, newer: Installed],
  isClaimed: (observation: string, outcome: unknown) => boolean,
): Promise<Compared> {
  const plan = SCENARIOS[scenario]!;
  const sides = releases.map((release) => ({ release, reports: [] as Report[] }));
  const verdicts = new Map<string, Verdict>();
  const isUnfinished = ({ reports }: (typeof sides)[number]): boolean => reports.every(({ failure }) => failure);
  let only: string[] | undefined;
  for (const [round, times] of plan.rounds.entries()) {
    await Promise.all(sides.map(async (side) => side.reports.push(await sample(side.release, scenario, times, only))));
    const [older, newer] = sides.map(({ reports }) => samplesOf(reports));
    // What only the newer release observes is a new feature.
    for (const [name, samples] of older!) {
      if ((verdicts.get(name)?.kind ?? "open") !== "open") continue;
      const others = newer!.get(name) ?? [];
      verdicts.set(
        name,
        judge(samples, others, plan, (outcome) => isClaimed(name, outcome)),
      );
    }
    if (sides.some(isUnfinished)) {
      if (round + 1 >= FIXED.roundsMin) break;
      continue;
    }
    only = [...verdicts.keys()].filter((name) => verdicts.get(name)!.kind === "open");
    if (only.length === 0) break;
  }
  const failures = sides.flatMap((side, index) =>
    isUnfinished(side)
      ? `${scenario} fails on the ${index ? "newer" : "older"} release: ${side.reports[0]!.failure}`
      : [],
  );
  return { verdicts, offered: sides[0]!.reports.flatMap(({ offered }) => offered), failures };
}

function samplesOf(reports: readonly Report[]): Map<string, Sample[]> {
  const all = reports.flatMap(({ observations }, round) =>
    observations.map(([name, outcome]) => ({ name, round, outcome })),
  );
  return Map.groupBy(all, ({ name }) => name);
}

async function sample({ project }: Installed, scenario: string, times: number, only?: string[]): Promise<Report> {
  const folder = mkdtempSync(join(dirname(project), "run-"));
  writeFileSync(join(folder, "request.json"), JSON.stringify({ scenario, times, only }));
  // The user's own settings and keys must not reach the releases.
  const env = {
    PATH: process.env["PATH"],
    HOME: folder,
    TMPDIR: folder,
    TZ: "UTC",
    NODE_COMPILE_CACHE: join(project, "compile-cache"),
    AWS_EC2_METADATA_DISABLED: "true",
  };
  // The child gets a process group, which it ends together with its daemons when its input closes.
  const child = spawn(process.execPath, [join(project, "main.mjs")], {
    cwd: folder,
    env,
    detached: true,
    stdio: ["pipe", "ignore", "pipe"],
    timeout: LIMIT_MS,
    killSignal: "SIGKILL",
  });
  const errors = text(child.stderr);
  await once(child, "exit");
  try {
    process.kill(-child.pid!, "SIGKILL");
  } catch {
    // No process was left.
  }
  const path = join(folder, "report.json");
  const report = existsSync(path)
    ? (JSON.parse(readFileSync(path, "utf8")) as Report)
    : { observations: [], offered: [], failure: `the process ended without a report\n${await errors}` };
  rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
  return report;
}
