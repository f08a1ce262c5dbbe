/** `npm run tidy`: prints the package dependency graph and checks the house rules listed in `tidy/rules.ts`. */
import { fileURLToPath } from "node:url";
import { judgeReference } from "./docs/reference.ts";
import { judgeBrowserLevel } from "./tidy/browser-level.ts";
import { drawLayers } from "./tidy/layers.ts";
import { judge } from "./tidy/rules.ts";
import type { Outcome } from "./tidy/rules.ts";
import { readWorkspace } from "./tidy/workspace.ts";

/** Violations printed per rule. The rest are only counted. */
const SHOWN_MAX = 40;

const root = fileURLToPath(new URL("..", import.meta.url));
const workspace = readWorkspace(root);
console.log(`Layers (a package may import only packages listed before it)\n${drawLayers(workspace)}\n\nHouse rules`);
const outcomes = [...judge(workspace), await judgeBrowserLevel(root), await judgeReference(workspace)];
for (const outcome of outcomes) print(outcome);
const failed = outcomes.filter(({ violations }) => violations.length > 0);
if (failed.length > 0) {
  console.log(`\n${failed.length} house rules are broken: ${failed.map(({ name }) => name).join(", ")}`);
  process.exitCode = 1;
}

function print({ name, demand, violations }: Outcome): void {
  console.log(violations.length === 0 ? `  ✓ ${name}: ${demand}` : `  ✗ ${name}: ${demand} (${violations.length})`);
  for (const { where, message } of violations.slice(0, SHOWN_MAX)) console.log(`      ${where}  ${message}`);
  if (violations.length > SHOWN_MAX) console.log(`      … and ${violations.length - SHOWN_MAX} more`);
}
