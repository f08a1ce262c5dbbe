/** `.ci/prepare.sh` on a machine that has none of the programs. Scripts that record their arguments replace the installers. */
import { execFileSync, spawnSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";

const INSTALLERS = ["apt-get", "micromamba", "npm"];
const UTILITIES = ["bash", "env", "mkdir"];

test("all Debian packages are installed in one transaction, after one update", () => {
  const { calls } = prepare("chromium firefox openssl");
  expect(calls("apt-get").filter((call) => call.endsWith(" update"))).toHaveLength(1);
  expect(calls("apt-get").filter((call) => call.includes(" install "))).toEqual([
    expect.stringMatching(/ chromium firefox-esr openssl$/),
  ]);
});

test("the tests are pointed at a program even if its install has failed, so that they fail too", () => {
  const { calls, variables } = prepare("chromium firefox python", 1);
  expect(calls("micromamba")).toEqual([expect.stringMatching(/ pycrdt=\S+ websockets$/)]);
  expect(variables).toEqual(expect.arrayContaining(["CHROMIUM_PATH", "YARROW_TEST_FIREFOX", "YARROW_TEST_PYTHON"]));
});

test("a part without programs installs only the workspace", () => {
  const { calls } = prepare("");
  expect(INSTALLERS.map(calls)).toEqual([[], [], ["run --silent setup"]]);
});

function prepare(names, exitOfInstallers = 0) {
  const root = mkdtempSync(join(tmpdir(), "yarrow-prepare-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const bin = join(root, "bin");
  mkdirSync(bin);
  cpSync(join(import.meta.dirname, "../../.ci/prepare.sh"), join(root, "prepare.sh"));
  const writeScript = (name, text) => writeFileSync(join(bin, name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
  for (const name of INSTALLERS) {
    writeFileSync(join(root, name), "");
    writeScript(name, `echo "$*" >>"${join(root, name)}"; exit ${exitOfInstallers}`);
  }
  // As root, the script needs no sudo.
  writeScript("id", "echo 0");
  for (const name of UTILITIES)
    symlinkSync(execFileSync("sh", ["-c", `command -v ${name}`], { encoding: "utf8" }).trim(), join(bin, name));
  const script = `. ./prepare.sh; prepare ${names}; compgen -e`;
  const { stdout } = spawnSync("bash", ["-c", script], { cwd: root, env: { PATH: bin, HOME: root }, encoding: "utf8" });
  const calls = (name) => readFileSync(join(root, name), "utf8").split("\n").filter(Boolean);
  return { calls, variables: stdout.split("\n") };
}
