/** The archive as an operator uses it: written by a process that runs, read without one. */
import { writeFileSync } from "node:fs";
import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { afterAll, expect, test } from "vitest";
import { eventually, run, Workbench } from "./command.ts";
import { say } from "./say.ts";

const bench = new Workbench();
afterAll(() => bench.clean());

interface Status {
  readonly archive: { readonly waitingRows: number; readonly isComplete: boolean };
}

test("[ARC6] serve writes an archive; status, verify, list and show read it, and restore makes a new peer of it", async () => {
  const folder = join(bench.folder, "archive");
  const url = pathToFileURL(folder).href;
  const data = join(bench.folder, "a");
  const serve = ["serve", "--data", data, "--listen", "127.0.0.1:0", "--admin", "127.0.0.1:0", "--archive", url];
  expect(await run(["archive", "status", url])).toMatchObject({
    code: 1,
    stderr: expect.stringContaining("no archive"),
  });
  const peer = await bench.start(serve);
  for (const name of ["notes/a", "notes/b", "other"]) await say(["append", name, `line of ${name}`, "--data", data]);
  const read = async (path: string): Promise<string> => (await fetch(`${peer.announced["admin"]}${path}`)).text();
  await eventually(
    async () => JSON.parse(await read("/status")) as Status,
    ({ archive }) => archive.isComplete && archive.waitingRows === 0,
  );
  expect((await say(["status", "--data", data])).stdout).toMatch(/^archive +file:.*; up to date$/m);
  expect(await read("/metrics")).toMatch(/^yarrow_archive_behind_seconds 0$/m);
  expect(await peer.end()).toBe(0);

  expect((await run(["archive", "status", url])).stdout).toMatch(/^tells +every second since /m);
  const listed = await run(["archive", "list", url, "--prefix", "notes/", "--json"]);
  expect(JSON.parse(listed.stdout)).toMatchObject({ documents: [{ name: "notes/a" }, { name: "notes/b" }] });
  const shown = await run(["show", "notes/a", "--from", url, "--format", "text"]);
  expect(shown.stdout).toContain("line of notes/a");
  expect(await say(["show", "notes/a", "--from", url, "--at", "2001-01-01"])).toMatchObject({ code: 1 });
  const restored = await run(["restore", url, "--data", join(bench.folder, "new"), "--json"]);
  expect(JSON.parse(restored.stdout)).toMatchObject({ documents: { alive: 3, deleted: 0 }, isComplete: true });

  expect(await run(["archive", "verify", url])).toMatchObject({ code: 0, stdout: expect.stringContaining("sound") });
  const [object] = await readdir(join(folder, "log"));
  writeFileSync(join(folder, "log", object!), "not what was written");
  expect(await run(["archive", "verify", url])).toMatchObject({ code: 1, stdout: expect.stringContaining(object!) });
});
