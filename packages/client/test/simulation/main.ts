/** Runs seeds of the simulation; see README.md. */
import { hash } from "node:crypto";
import { parseArgs } from "node:util";
import "./chance.ts";
import "./time.ts";

// These are loaded only now, because they copy the timers and the sources of randomness.
const { planOf } = await import("./plan.ts");
const { SCENES, sceneOf } = await import("./scenes.ts");
const { FILE_SCENES } = await import("./file-scenes.ts");
const { FAULT_SCENES } = await import("./fault-scenes.ts");
const { ORDER_SCENES } = await import("./orders.ts");
const { run } = await import("./world.ts");

Object.assign(SCENES, FILE_SCENES, ORDER_SCENES, ...Object.values(FAULT_SCENES));

const { values: options } = parseArgs({
  options: {
    seed: { type: "string", default: "1" },
    count: { type: "string", default: "1" },
    scene: { type: "string", multiple: true },
    "full-queue": { type: "boolean" },
    orders: { type: "boolean" },
    reduce: { type: "boolean" },
    quiet: { type: "boolean" },
    verbose: { type: "boolean" },
  },
});

const consecutive = (first) => Array.from({ length: Number(options.count) }, (_, index) => Number(first) + index);
const seeds = options.seed.split(",").flatMap(consecutive);
const scenesOf = (seed) =>
  Object.keys(SCENES)
    .filter((title) => options.scene.some((text) => title.includes(text)))
    .filter((title) => title in ORDER_SCENES === !!options.orders)
    .map((title) => sceneOf(title, seed));
/** How many runs have failed, and how many have met each known fault. */
const counts = new Map([
  ["ran", 0],
  ["failed", 0],
]);
const count = (label) => counts.set(label, (counts.get(label) ?? 0) + 1);
for (const steps of seeds.flatMap(options.scene === undefined ? planOf : scenesOf)) {
  const plan = { ...steps, hasFullQueue: options["full-queue"] };
  const result = await run(plan);
  print(plan, options.reduce && result.violation ? await reduce(plan, result) : result);
  count("ran");
  for (const title of result.knownFaults) count(`met † ${title}`);
  if (!result.violation) continue;
  count("failed");
  process.exitCode = 1;
}
for (const [label, runs] of counts) console.error(`${String(runs).padStart(5)} ${label}`);

/** Leaves out ever smaller groups of steps, as long as the same kind of violation remains. */
async function reduce(plan, result) {
  let { steps } = plan;
  let smallest = result;
  const tryOnly = async (keeps) => {
    const fewer = steps.filter(keeps);
    const attempt = await run({ ...plan, steps: fewer });
    if (attempt.violation?.kind !== result.violation.kind) return;
    steps = fewer;
    smallest = attempt;
  };
  for (const size of [8, 3, 1])
    for (let end = steps.length; end > 0; end -= size) await tryOnly((_, index) => index < end - size || index >= end);
  return smallest;
}

function print({ seed, title }, { transcript, violation, knownFaults }): void {
  if (options.quiet && !violation && knownFaults.length === 0) return;
  const concerns = (line) => line.includes(violation.name) || !line.includes("jobs/");
  const shown =
    options.verbose || options.reduce
      ? transcript
      : transcript.filter((line) => violation && !options.quiet && concerns(line));
  const label = title ? `seed ${seed}${options.orders ? " --orders" : ""} --scene "${title}"` : `seed ${seed}`;
  const verdict = violation ? `${violation.kind}: ${violation.name} ${violation.detail}` : "passed";
  const met = knownFaults.map((fault) => ` † ${fault}`).join("");
  const lines = [...shown, `${label} (transcript ${hash("sha1", transcript.join()).slice(0, 8)}) ${verdict}${met}`];
  if (violation)
    lines.push(
      `Replay: npm run simulate -- --records --${label}${options["full-queue"] ? " --full-queue" : ""} --reduce`,
    );
  console.log(lines.join("\n").replaceAll(/x{20,}/g, "x…"));
}
