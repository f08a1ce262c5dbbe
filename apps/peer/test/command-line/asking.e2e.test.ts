/** What a command says that gets no answer, and with which exit code: 4 only where no peer runs. */
import { spawnSync } from "node:child_process";
import { chmodSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { COMMAND, Workbench } from "../helpers/command.ts";
import type { Running } from "../helpers/command.ts";

const bench = new Workbench();
const data = join(bench.folder, "a");
let peer: Running;
beforeAll(async () => {
  chmodSync(bench.folder, 0o755);
  peer = await bench.start(["serve", "--data", data, "--listen", "127.0.0.1:0"]);
});
afterAll(() => bench.clean());

const NOBODY = 65_534;

/** As somebody who is not the one who runs the peer: root can become anybody, others lose the right to their own folder. */
function askAsSomebodyElse(): { readonly code: number | null; readonly stderr: string } {
  const isRoot = process.getuid?.() === 0;
  if (!isRoot) chmodSync(data, 0);
  const { status, stderr } = spawnSync(process.execPath, [COMMAND, "status", "--data", data], {
    cwd: "/",
    encoding: "utf8",
    ...(isRoot ? { uid: NOBODY, gid: NOBODY } : {}),
  });
  chmodSync(data, 0o700);
  return { code: status, stderr };
}

test("[API30] a user without access to the data folder gets an error that names its owner", () => {
  const { code, stderr } = askAsSomebodyElse();
  expect(code).toBe(1);
  expect(stderr).toMatch(
    /^yarrow: YARROW_PEER_UNREACHABLE .*no permission to access the folder: .*\n {2}hint: Run the command as/,
  );
});

test("[API30] a path that is not a data folder, is missing or is a file is reported, with any data folders in it", async () => {
  mkdirSync(join(bench.folder, "empty"));
  writeFileSync(join(bench.folder, "file"), "");
  const ask = (folder: string): [number | null, string] => {
    const { status, stderr } = spawnSync(process.execPath, [COMMAND, "status", "--data", folder], { encoding: "utf8" });
    return [status, stderr.split("\n")[0] ?? ""];
  };
  expect(ask(join(bench.folder, "gone"))).toEqual([4, expect.stringContaining("there is no such folder")]);
  expect(ask(join(bench.folder, "file"))).toEqual([4, expect.stringContaining("it is a file")]);
  expect(ask(join(bench.folder, "empty"))).toEqual([4, expect.stringMatching(/it is not a data folder$/)]);
  expect(ask(bench.folder)).toEqual([4, expect.stringMatching(/it contains data folders: a$/)]);
  await peer.end();
  expect(ask(data)).toEqual([4, `yarrow: YARROW_PEER_NOT_RUNNING no peer runs on ${data}`]);
});
