/**
 * The `npm run simulate` command. It simulates cluster-hours from consecutive seeds, backup and restore cycles
 * (`--backups`), long partitions (`--partitions`), poor lines (`--lines`), chains of followers (`--chains`), fleets
 * (`--fleets`), switchovers (`--switchovers`), an office with its sites (`--star`), or bugs planted in the production
 * code that the checkers must find (`--planted`).
 */
import { execFileSync } from "node:child_process";
import { addCounters, createCounters, shortfallsOfRun } from "./counters.ts";
import type { Counters } from "./counters.ts";
import { readOptions, USAGE } from "./options.ts";
import type { Options } from "./options.ts";
import { huntPlanted } from "./planted/hunt.ts";
import { runHours } from "./run-hours.ts";
import type { HourOutcome } from "./run-hours.ts";
import { simulateBackups } from "./simulate-backups.ts";
import { simulateChain } from "./simulate-chain.ts";
import { simulateFleet } from "./simulate-fleet.ts";
import { simulateHour } from "./simulate-hour.ts";
import type { LineOptions } from "./simulate-line.ts";
import { simulateLine, simulateStar } from "./simulate-line.ts";
import { simulatePartition } from "./simulate-partition.ts";
import { simulateSwitchovers } from "./simulate-switchover.ts";

process.exitCode = await main();

async function main(): Promise<number> {
  if (process.argv.includes("--help")) {
    console.log(USAGE);
    return 0;
  }
  const options = readOptions();
  if (options === undefined) {
    console.error(USAGE);
    return 2;
  }
  const { hours, seed, peers, backups, severe, workers, only, planted, trace, star } = options;
  if (planted) return (await huntPlanted({ seed, only, workers })) ? 0 : 1;
  if (options.partitions) return runSeeds(options, "long partitions", "--partitions 1", simulatePartition);
  if (options.lines) return runSeeds(options, "poor lines", "--lines 1", simulateLine);
  if (options.chains) return runSeeds(options, "chains", "--chains 1", simulateChain);
  if (options.fleets) return runSeeds(options, "fleets", "--fleets 1", simulateFleet);
  if (options.switchovers) return runSeeds(options, "runs of switchovers", "--switchovers 1", simulateSwitchovers);
  if (star !== undefined)
    return runSeeds(options, "stars", `--star ${star}`, (run) => simulateStar({ ...run, sites: star }));
  if (trace) return runTraced(options);
  const startedAt = performance.now();
  let done = 0;
  const outcomes = await runHours({
    seeds: Array.from({ length: hours }, (_, index) => seed + index),
    peers,
    backups,
    severe,
    workers,
    onHour: (outcome) => showProgress(++done, hours, outcome),
  });
  if (process.stderr.isTTY) process.stderr.write("\r\u001b[K");
  const failed = outcomes.filter(({ failure }) => failure !== undefined);
  const total = createCounters();
  for (const { report } of outcomes) if (report !== undefined) addCounters(total, report.counters);
  printCounters(total);
  const seconds = (performance.now() - startedAt) / 1_000;
  const what = backups === undefined ? "cluster-hours" : `runs with ${backups} backups each`;
  console.log(`${hours - failed.length} of ${hours} ${what} passed all checks, in ${seconds.toFixed(1)} s`);
  for (const { seed: broken, failure } of failed) {
    console.log(`\nseed ${broken} at commit ${commit()}: ${failure}\n  replay: ${replay(broken, options)}`);
  }
  const short = backups === undefined ? shortfallsOfRun(total, hours) : [];
  if (short.length > 0) console.log(`\ntoo little coverage: ${short.join("; ")}`);
  return failed.length === 0 && short.length === 0 ? 0 : 1;
}

function runSeeds(
  { seed: first, hours: count, trace }: Options,
  what: string,
  flag: string,
  simulate: (run: LineOptions) => void,
): number {
  const print = trace ? (line: string): void => console.log(line) : undefined;
  let passed = 0;
  for (let seed = first; seed < first + count; seed++) {
    try {
      simulate({ seed, print });
      passed++;
    } catch (error) {
      console.log(`seed ${seed} at commit ${commit()}: ${String(error)}`);
      console.log(`  replay: npm run simulate -- ${flag} --seed ${seed} --trace`);
    }
  }
  console.log(`${passed} of ${count} ${what} passed all checks`);
  return passed === count ? 0 : 1;
}

function runTraced({ seed, peers, backups, severe }: Options): number {
  const print = (line: string): void => console.log(line);
  try {
    const { hash } =
      backups === undefined
        ? simulateHour({ seed, peers, severe, print })
        : simulateBackups({ seed, cycles: backups, print });
    console.log(`seed ${seed}: all checks passed, trace ${hash}`);
    return 0;
  } catch (error) {
    console.log(`seed ${seed} at commit ${commit()}: ${error instanceof Error ? error.stack : String(error)}`);
    return 1;
  }
}

function showProgress(done: number, hours: number, { seed, ms, failure }: HourOutcome): void {
  if (!process.stderr.isTTY) {
    if (failure !== undefined) console.error(`seed ${seed} failed after ${ms} ms`);
    return;
  }
  const width = 30;
  const filled = Math.round((done / hours) * width);
  process.stderr.write(`\r[${"#".repeat(filled)}${".".repeat(width - filled)}] ${done} of ${hours} runs`);
}

function printCounters(total: Counters): void {
  const rows = Object.entries(total);
  const width = Math.max(...rows.map(([name]) => name.length));
  for (const [name, count] of rows) console.log(`  ${name.padEnd(width)} ${String(count).padStart(9)}`);
}

function replay(seed: number, { peers, backups, severe }: Options): string {
  if (backups !== undefined) return `npm run simulate -- --backups ${backups} --seed ${seed} --trace`;
  return `npm run simulate -- --hours 1 --seed ${seed}${peers === undefined ? "" : ` --peers ${peers}`}${severe ? " --severe" : ""} --trace`;
}

function commit(): string {
  try {
    return execFileSync("git", ["rev-parse", "--short", "HEAD"], {
      encoding: "utf8",
      stdio: ["ignore", "pipe", "ignore"],
    }).trim();
  } catch {
    return "unknown";
  }
}
