/**
 * `npm run simulate`: runs the engine's simulator. With `--features` it runs the fault test of the features above it, and
 * with `--records` the simulation of a device's records.
 */
import { spawnSync } from "node:child_process";

const ENGINE = "packages/simulator/dist/main.js";

function commandOf(args) {
  if (args.includes("--help") || args.includes("-h")) return [ENGINE, "--help"];
  if (args.includes("--features")) return ["--conditions=yarrow-src", "packages/core/test/faults/main.ts", ...args];
  if (!args.includes("--records")) return [ENGINE, ...args];
  const others = args.filter((one) => one !== "--records");
  return ["--conditions=yarrow-src", "packages/client/test/simulation/main.ts", ...others];
}

process.exitCode = spawnSync(process.execPath, commandOf(process.argv.slice(2)), { stdio: "inherit" }).status ?? 1;
