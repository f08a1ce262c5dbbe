/** The test in the guide to testing runs, with timeouts that only catch hangs, and ends by itself. */
import { execFile } from "node:child_process";
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, it } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { temporaryFolder } from "../peers.ts";

it("the example of the guide passes under node --test", LONG, async () => {
  const [core, folder] = [join(import.meta.dirname, "../.."), temporaryFolder()];
  const [, example] = /^```js\n(.*?)^```$/ms.exec(readFileSync(join(core, "../../docs/guides/testing.md"), "utf8"));
  mkdirSync(join(folder, "node_modules/@yarrow"), { recursive: true });
  symlinkSync(core, join(folder, "node_modules/@yarrow/core"));
  writeFileSync(join(folder, "outage.test.mjs"), example.replaceAll("shop]);", "shop], { timeoutMs: 120_000 });"));
  const running = promisify(execFile)(process.execPath, ["--test", "--test-reporter=tap"], { cwd: folder });
  const { stdout } = await running.catch((failure) => failure);
  expect(stdout).toContain("# pass 1\n# fail 0\n");
});
