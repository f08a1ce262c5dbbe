/** `node scripts/changed.ts [COMMIT]`: prints the test files that `npm test -- --changed` runs, one on each line. */
import { fileURLToPath } from "node:url";
import { affectedTests, usedByAllTests } from "./changed/affected-tests.ts";
import { changedFiles } from "./changed/changed-files.ts";
import { readWorkspace } from "./tidy/workspace.ts";

const root = fileURLToPath(new URL("..", import.meta.url));
const changed = changedFiles(root, process.argv[2] ?? "main");
const common = usedByAllTests(changed);
if (common.length > 0) console.error(`because every test depends on ${common.join(", ")}`);
for (const path of affectedTests(readWorkspace(root), changed)) console.log(path);
