/** `npm run simulate`: runs the engine's simulator or, with `--features`, the fault test of the features above it. */
import { spawnSync } from "node:child_process";

const args = process.argv.slice(2);
const program = args.includes("--features")
  ? ["--conditions=yarrow-src", "packages/core/test/faults/main.ts"]
  : ["packages/simulator/dist/main.js"];
process.exitCode = spawnSync(process.execPath, [...program, ...args], { stdio: "inherit" }).status ?? 1;
