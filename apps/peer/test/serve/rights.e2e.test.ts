/** Data folders of which something belongs to another user than the one who runs the peer. */
import { spawnSync } from "node:child_process";
import { chmodSync, chownSync, mkdirSync, readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { COMMAND, run, Workbench } from "../helpers/command.ts";

const bench = new Workbench();
chmodSync(bench.folder, 0o755);
afterAll(() => bench.clean());

const NOBODY = 65_534;
const isRoot = process.getuid?.() === 0;

test("[STO37] a file that the peer's user cannot open is reported with its owner and how to change it", async () => {
  const data = join(bench.folder, "a");
  await run(["key", "--data", data]);
  // Root may open everything, and becomes somebody who may not.
  if (isRoot) chownSync(data, NOBODY, NOBODY);
  else chmodSync(join(data, "identity.key"), 0);
  const { status, stderr } = spawnSync(process.execPath, [COMMAND, "key", "--data", data], {
    cwd: "/",
    encoding: "utf8",
    ...(isRoot ? { uid: NOBODY, gid: NOBODY } : {}),
  });
  expect(status).toBe(1);
  expect(stderr).toMatch(/^yarrow: YARROW_STORE_FAILED .*identity\.key (belongs to root|deny access to its owner)/);
  expect(stderr).toContain(`chown -R`);
});

test("[STO37] new files belong to the folder's owner, even if root creates them", async () => {
  const data = join(bench.folder, "theirs");
  mkdirSync(data);
  // Others than root have only their own.
  if (isRoot) chownSync(data, NOBODY, NOBODY);
  const { uid } = statSync(data);
  expect((await run(["key", "--data", data])).code).toBe(0);
  const peer = await bench.start(["serve", "--data", data, "--listen", "127.0.0.1:0"]);
  expect((await run(["append", "notes", "milk", "--data", data])).code).toBe(0);
  const files = readdirSync(data).filter((name) => name !== "control.sock");
  expect(files).toEqual(expect.arrayContaining(["identity.key", "lock.db", "yarrow.db", "yarrow.db-wal"]));
  expect(files.map((name) => statSync(join(data, name)).uid)).toEqual(files.map(() => uid));
  expect(await peer.end()).toBe(0);
});
