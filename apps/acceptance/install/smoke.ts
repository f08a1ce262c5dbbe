/**
 * Runs the smoke test of a packed file on this system, or under Wine if YARROW_TEST_WINDOWS_NODE has the path of a
 * `node.exe`. It needs no installed workspace.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { smokeTest } from "./smoke/smoke-test.ts";

const [tarball] = process.argv.slice(2);
if (tarball === undefined) {
  console.error("usage: node apps/acceptance/install/smoke.ts PACKED-FILE");
  process.exit(2);
}
const folder = mkdtempSync(join(tmpdir(), "yarrow-smoke-"));
try {
  await smokeTest(join(folder, "consumer"), tarball, process.env["YARROW_TEST_WINDOWS_NODE"]);
  console.log("The smoke test passed.");
} finally {
  // Windows may still hold the files of a process that has just ended.
  rmSync(folder, { recursive: true, force: true, maxRetries: 10 });
}
