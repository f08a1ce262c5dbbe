/** Runs the scenario that `request.json` names against the installed release, and writes `report.json`. */
import { readFileSync, writeFileSync } from "node:fs";
import { observations, offered } from "./observe.mjs";

const { scenario, times, only } = JSON.parse(readFileSync("request.json", "utf8"));
const [file, name] = scenario.split("/");

// The input closes if the comparison is killed. The group includes the daemons that this process has started.
process.stdin.on("end", () => process.kill(-process.pid, "SIGKILL")).resume();
process.on("uncaughtException", end);
const module = await import(`./${file}.mjs`);
await module[name]((cases) =>
  cases
    .filter(({ title }) => only?.includes(title) ?? true)
    .flatMap((one) => Array.from({ length: times }, () => one))
    .map((one, index) => ({ ...one, name: `cases/${index}` })),
);
end();

function end(error) {
  writeFileSync("report.json", JSON.stringify({ observations, offered, failure: error && `${error.stack ?? error}` }));
  process.exit();
}
