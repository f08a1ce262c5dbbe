import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { expect, test } from "vitest";

test("simulate --help succeeds, and lists every kind of simulation", () => {
  const script = ["scripts/simulate.mjs", "--features", "--help"];
  const cwd = join(import.meta.dirname, "../..");
  const { status, stdout } = spawnSync(process.execPath, script, { cwd, encoding: "utf8" });
  expect(status).toBe(0);
  for (const flag of ["--hours", "--features", "--records"]) expect(stdout).toContain(`\n  ${flag} `);
});
