/**
 * Runs the seeded tests with seeds that CI never uses, and counts the known faults that the devices' simulation meets.
 *
 *     node scripts/fresh-seeds.ts [--seed FIRST] [--devices 1000] [--others 20]
 *
 * It needs a build. Each failure prints its seed. A count of 0 leaves that part out.
 */
import { spawn } from "node:child_process";
import { randomInt } from "node:crypto";
import { once } from "node:events";
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";

const ROOT = join(import.meta.dirname, "..");
const ENGINE_RUNS = ["hours", "backups", "partitions", "lines", "chains", "fleets", "switchovers"];
/** The simulator makes this many backups with one seed. */
const BACKUPS_PER_SEED = 5;
/** Its seeds stand for results that an earlier release has recorded. */
const RECORDED = "packages/content/test/recorded-writes.test.ts";

const { values } = parseArgs({
  options: {
    seed: { type: "string", default: String(randomInt(1_000_000, 9_000_000)) },
    devices: { type: "string", default: "1000" },
    others: { type: "string", default: "20" },
  },
});
if (!Object.values(values).every((value) => /^\d+$/.test(value))) throw new Error("each option takes a whole number");
const first = Number(values.seed);
const others = Number(values.others);
const failed: string[] = [];

console.log(`The first seed is ${first}.`);
const [report] = await Promise.all([runDevices(), others > 0 && runOthers()]);
console.log(`\nThe simulation of devices:\n${report}`);
if (!process.env["YARROW_TEST_POSTGRES"]) console.log("Without YARROW_TEST_POSTGRES, PostgreSQL was not tested.");
console.log(failed.length > 0 ? `Failed: ${failed.join(", ")}` : "No seed has failed.");
process.exitCode = failed.length > 0 ? 1 : 0;

/** Resolves to its counts. */
async function runDevices(): Promise<string> {
  const flags = ["--records", "--quiet", "--seed", values.seed, "--count", values.devices];
  return run("devices", ["scripts/simulate.mjs", ...flags]);
}

async function runOthers(): Promise<void> {
  for (const kind of ENGINE_RUNS) {
    const count = kind === "backups" ? others * BACKUPS_PER_SEED : others;
    console.log(await run(kind, ["scripts/simulate.mjs", `--${kind}`, String(count), "--seed", values.seed]));
  }
  const seeds = Array.from({ length: others }, (_, index) => first + index).join(" ");
  const variables = {
    TEST_SEEDS: seeds,
    TEST_SEED: values.seed,
    SEED: seeds.replaceAll(" ", ","),
    YARROW_MOVES_SEED: values.seed,
    YARROW_MOVES_SEEDS: values.others,
    YARROW_WRITES_SEED: values.seed,
    YARROW_WRITES_SEEDS: values.others,
  };
  const isSeeded = new RegExp(`\\bseeds(Or|UpTo)?\\(|"fast-check"|env\\W+(${Object.keys(variables).join("|")})\\b`);
  const files = globSync("{packages,apps}/*/test/**/*.test.ts", { cwd: ROOT }).filter(
    (file) => file !== RECORDED && isSeeded.test(readFileSync(join(ROOT, file), "utf8")),
  );
  console.log(await run("test files", ["node_modules/vitest/vitest.mjs", "run", ...files], variables));
}

/** Runs Node.js, and resolves to what it has written to its standard error. */
async function run(label: string, words: string[], variables: Record<string, string> = {}): Promise<string> {
  const env = { ...process.env, ...variables };
  const child = spawn(process.execPath, words, { cwd: ROOT, env, stdio: ["ignore", "inherit", "pipe"] });
  const [chunks] = await Promise.all([child.stderr.toArray(), once(child, "close")]);
  if (child.exitCode !== 0) failed.push(label);
  return Buffer.concat(chunks).toString();
}
