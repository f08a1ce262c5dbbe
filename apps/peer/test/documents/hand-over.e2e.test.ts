import { existsSync, mkdirSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { run, Workbench } from "../helpers/command.ts";

const bench = new Workbench();
afterAll(() => bench.clean());

test("[BAK18] a backup arrives where the command sees the folder, though the peer sees another one there", async () => {
  const data = join(bench.folder, "a");
  const here = join(bench.folder, "here");
  mkdirSync(here);
  const peer = await bench.start(["serve", "--data", data, "--listen", "127.0.0.1:0"]);
  // One path that is a folder of its own in each process, as /tmp is for a unit.
  const file = "/proc/self/cwd/notes.backup";
  const { code, stdout } = await run(["backup", file, "--data", data], {}, here);
  expect(code).toBe(0);
  expect(stdout).toContain("written");
  expect(readdirSync(here)).toEqual(["notes.backup"]);
  expect((await run(["backup", "--verify", join(here, "notes.backup")])).code).toBe(0);
  expect((await run(["backup", file, "--data", data], {}, here)).stderr).toContain("YARROW_BACKUP_EXISTS");
  expect((await run(["backup", "gone/notes.backup", "--data", data], {}, here)).stderr).toMatch(
    /YARROW_BACKUP_FAILED .*ENOENT/,
  );
  expect(readdirSync(join(data, "hand-over"))).toEqual([]);
  expect(existsSync("notes.backup")).toBe(false);
  expect(await peer.end()).toBe(0);
});
