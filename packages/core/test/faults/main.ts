/** `npm run simulate -- --features`: runs the fault test for one seed, or for consecutive seeds until the time is up. */
import { parseArgs } from "node:util";
import { runSeed } from "./run.ts";

const { values } = parseArgs({
  options: { features: { type: "boolean" }, seed: { type: "string" }, hours: { type: "string" } },
});
const first = Number(values.seed ?? Math.floor(Math.random() * 1e9));
const hours = Number(values.hours ?? (values.seed === undefined ? 1 : 0));
if (!Number.isSafeInteger(first) || !(hours >= 0)) {
  console.error("Usage: npm run simulate -- --features [--seed FIRST] [--hours DURATION]");
  process.exit(2);
}
const endMs = Date.now() + hours * 3_600_000;
let [seed, failed] = [first, 0];
do {
  await runSeed(seed, { print: hours === 0 ? console.log : undefined }).catch((error) => {
    failed++;
    console.error(`Seed ${seed} failed.\n${error.message}\n`);
  });
  seed++;
} while (Date.now() < endMs);
console.log(`${seed - first - failed} of ${seed - first} seeds passed all checks, starting at seed ${first}`);
process.exitCode = failed === 0 ? 0 : 1;
