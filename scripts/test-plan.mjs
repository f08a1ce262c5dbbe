/**
 * Turns the arguments of `npm test` into a plan: its other `steps`, the files that run in their `short` form, and those
 * that run in `full`. As a command, it prints the programs that `.ci/run` must install for its arguments.
 */
import { GATE, PARTS, isInGate, isQuick, partOf, testFiles } from "./test-parts.mjs";

const USAGE = "npm test [-- --checks-only | --gate | --all | --part=PART,PART] [--shuffle[=SEED]] [--changed[=COMMIT]]";
const KNOWN_ARGUMENT = /^--(checks-only|gate|all|part=.+|shuffle(=\d+)?|changed(=.+)?)$/;

/** Throws if an argument or a part is unknown. */
export function planOf(args) {
  const unknown = args.find((arg) => !KNOWN_ARGUMENT.test(arg));
  if (unknown !== undefined) throw new Error(`unknown argument ${unknown}; usage: ${USAGE}`);
  if (args.includes("--checks-only")) return planOfParts(["checks"]);
  const parts = args.filter((arg) => arg.startsWith("--part=")).flatMap((arg) => arg.slice(7).split(","));
  if (parts.length > 0) return planOfParts(parts);
  if (args.includes("--all")) return planOfParts(Object.keys(PARTS));
  const files = testFiles();
  if (!args.includes("--gate"))
    return { kind: "quick", parts: [], steps: ["checks"], programs: [], short: files.filter(isQuick), full: [] };
  const short = files.filter((file) => isQuick(file) && !isInGate(file));
  return { kind: "gate", parts: [], steps: GATE.steps, programs: GATE.programs, short, full: files.filter(isInGate) };
}

function planOfParts(parts) {
  const unknown = parts.find((name) => !Object.hasOwn(PARTS, name));
  if (unknown !== undefined)
    throw new Error(`unknown part "${unknown}"; the parts are ${Object.keys(PARTS).join(", ")}`);
  const union = (key) => [...new Set(parts.flatMap((name) => PARTS[name][key]))];
  const full = testFiles().filter((file) => parts.includes(partOf(file)));
  return { kind: "parts", parts, steps: union("steps"), programs: union("programs"), short: [], full };
}

if (import.meta.main) {
  try {
    console.log(planOf(process.argv.slice(2)).programs.join(" "));
  } catch (error) {
    console.error(error.message);
    process.exitCode = 2;
  }
}
