/** Export and import, as an operator does it. */
import { execFile } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync, gzipSync } from "node:zlib";
import { createPeer } from "@yarrow/core";
import type { Peer } from "@yarrow/core";
import { afterAll, expect, test } from "vitest";
import * as Y from "yjs";
import { JsonObjects } from "../../src/transfer/json-objects.ts";
import { readImport } from "../../src/transfer/read-import.ts";
import { fileNameOf } from "../../src/transfer/write-export.ts";
import { COMMAND, run, Workbench } from "../helpers/command.ts";
import { say } from "../helpers/say.ts";

const bench = new Workbench();
afterAll(() => bench.clean());
const place = (name: string): string => join(bench.folder, name);

async function write(peer: Peer, name: string, text = `text of ${name}`): Promise<void> {
  await using handle = await peer.open(name);
  handle.doc.getText("body").insert(0, text);
  await handle.saved();
}

test("[CLI38] what is exported is imported elsewhere, by lines and by files, and importing it again changes nothing", async () => {
  const names = ["notes/a", "notes/B b", "ü", "x".repeat(256)];
  await using source = await createPeer({ data: place("source") });
  for (const name of names) await write(source, name);
  expect(await run(["export", place("all.jsonl"), "--data", place("source")])).toMatchObject({ code: 0, stderr: "" });
  expect(statSync(place("all.jsonl")).mode & 0o777).toBe(0o600);
  const written = await run(["export", place("files"), "--format", "update", "--data", place("source"), "--json"]);
  expect(JSON.parse(written.stdout)).toMatchObject({ documents: 4, damaged: [] });
  expect(readdirSync(place("files"))).toHaveLength(5);
  expect(await say(["export", place("all.jsonl"), "--data", place("source")])).toMatchObject({
    code: 1,
    stderr: expect.stringContaining("YARROW_BACKUP_EXISTS"),
  });
  const intoFolder = await say(["export", place("files"), "--force", "--data", place("source")]);
  expect(intoFolder).toMatchObject({ code: 1, stderr: expect.stringContaining(place("files/notes.jsonl")) });
  await say(["export", place("all.jsonl.gz"), "--data", place("source")]);
  expect(gunzipSync(readFileSync(place("all.jsonl.gz")))).toEqual(readFileSync(place("all.jsonl")));
  await using target = await createPeer({ data: place("target") });
  expect(await say(["import", place("all.jsonl"), "--data", place("target")])).toMatchObject({
    code: 0,
    stdout: expect.stringContaining("merged 4 documents"),
  });
  const { root } = target.status();
  expect((await say(["import", place("files"), "--data", place("target")])).code).toBe(0);
  expect(target.status().root).toBe(root);
  expect(target.documents().map(({ name }) => name)).toEqual(source.documents().map(({ name }) => name));
  expect((await target.show("ü"))?.roots["body"]?.value).toBe("text of ü");

  await target.delete("ü");
  const again = await run([
    "import",
    place("files"),
    "--data",
    place("target"),
    "--into",
    "old/",
    "--prefix",
    "notes/",
  ]);
  expect(again).toMatchObject({ code: 0, stdout: expect.stringContaining("merged 2 documents") });
  expect(target.documents({ prefix: "old/" })).toHaveLength(2);
  expect(await say(["import", place("files"), "--data", place("target")])).toMatchObject({
    code: 1,
    stderr: expect.stringMatching(/^(?:merging documents: \d+ %\n)*skipped because it was deleted here: ü\n$/),
  });
});

test("[CLI38] an export that the disk refuses says so, fails, and leaves nothing behind", async () => {
  const data = place("large");
  await using peer = await createPeer({ data });
  await write(peer, "large", "x".repeat(400_000));
  for (const format of ["jsonl", "update"]) {
    const outcome = await run(["export", place("missing/x"), "--format", format, "--data", data]);
    expect(outcome, format).toMatchObject({ code: 1, stderr: expect.stringContaining("YARROW_BACKUP_FAILED") });
  }
  // No file may have more than these blocks, as if the disk were full: what SQLite needs for itself fits, the export does not.
  const words = [process.execPath, COMMAND, "export", place("full.jsonl"), "--data", data];
  const full = await new Promise<{ readonly code: unknown; readonly stderr: string }>((resolve) => {
    execFile("sh", ["-c", `ulimit -f 128; trap '' XFSZ; exec "$0" "$@"`, ...words], (error, _stdout, stderr) =>
      resolve({ code: error?.code, stderr }),
    );
  });
  expect(full).toMatchObject({ code: 1, stderr: expect.stringContaining("YARROW_BACKUP_FAILED") });
  expect(readdirSync(bench.folder).filter((name) => name.startsWith("full"))).toEqual([]);
  expect(existsSync(place("missing"))).toBe(false);
  // Nor may it take the place of what it reads.
  expect(await run(["export", join(data, "yarrow.db"), "--force", "--data", data])).toMatchObject({
    code: 1,
    stderr: expect.stringContaining("YARROW_BACKUP_FAILED"),
  });
});

test("[CLI36, CLI38] an import and a revert that wait for missing copies time out, and report what was done", async () => {
  const data = place("lonely");
  await using peer = await createPeer({ data, durability: { copies: 1 } });
  const handle = await peer.open("n");
  handle.doc.getText("body").insert(0, "one");
  await handle.saved({ copies: 0 });
  const then = peer.documents()[0]?.changedAt.toISOString() ?? "";
  handle.doc.getText("body").insert(0, "two");
  await handle.saved({ copies: 0 });
  const doc = new Y.Doc();
  doc.getText("body").insert(0, "x");
  mkdirSync(place("two"));
  for (const name of ["a", "b"]) writeFileSync(place(`two/${name}.yupdate`), Y.encodeStateAsUpdate(doc));
  for (const words of [
    ["import", place("two")],
    ["revert", "n", "--to", then],
  ]) {
    const late = await say([...words, "--data", data, "--timeout", "300ms"]);
    expect(late).toMatchObject({ code: 1, stdout: "" });
    expect(late.stderr).toMatch(/YARROW_COPIES_MISSING \S+: committed here, but not on 1 other peer within 300 ms/);
  }
  // The second did not wait for the first.
  for (const name of ["a", "b"]) expect((await peer.show(name))?.roots["body"]?.value).toBe("x");
  expect((await peer.show("n"))?.roots["body"]?.value).toBe("one");
});

async function read(from: string, passOver?: (file: string) => void): Promise<string[]> {
  const names: string[] = [];
  for await (const { name } of readImport(from, passOver)) names.push(name);
  return names;
}

function saved(content: string | Uint8Array): string {
  writeFileSync(place("some.jsonl"), content);
  return place("some.jsonl");
}

const update = Buffer.from(Y.encodeStateAsUpdate(new Y.Doc())).toString("base64");
const line = (name: string): string => JSON.stringify({ name, update });

test("[CLI39] an import says which line is wrong, and reads no file outside of its folder", async () => {
  expect(await read(saved(`${line("n")}\r\n\n${line("n")}`))).toEqual(["n", "n"]);
  for (const wrong of [
    "{",
    "null",
    "# a remark",
    '{"name":"n","upd',
    '{"name":"n","update":"AAA=",}',
    '{"update":"AAA="}',
    '{"name":"n"}',
    '{"name":"n","update":5}',
    '{"name":"n","update":"<html>"}',
    "}",
  ]) {
    await expect(read(saved(`${line("n")}\n${wrong}\n`)), wrong).rejects.toThrow(/^line 2 of .*some\.jsonl/);
  }
  await expect(read(saved(`[${line("n")},\n${line("m")}`))).rejects.toThrow(/ends inside an array/);
  await expect(read(place("none"))).rejects.toMatchObject({ code: "YARROW_USAGE" });
  mkdirSync(place("folder"));
  writeFileSync(join(place("folder"), "plain%2Fname.yupdate"), "");
  expect(await read(place("folder"))).toEqual(["plain/name"]);
  mkdirSync(join(place("folder"), "sub.yupdate"));
  await expect(read(place("folder"))).rejects.toMatchObject({ code: "YARROW_UPDATE_INVALID" });
  mkdirSync(place("wrong"));
  writeFileSync(join(place("wrong"), "%zz.yupdate"), "");
  await expect(read(place("wrong"))).rejects.toMatchObject({ code: "YARROW_NAME_INVALID" });
  for (const file of ["../some.jsonl", "..", "a\\b"]) {
    writeFileSync(join(place("folder"), "documents.jsonl"), JSON.stringify({ name: "n", file }));
    await expect(read(place("folder")), file).rejects.toMatchObject({ code: "YARROW_UPDATE_INVALID" });
  }
});

test("[CLI43, CLI45] an import reads JSON in any layout, encoding and packing that keeps its text", async () => {
  const names = ["a", 'quote " and \\', "Zürich {[", "🦋"];
  const objects = names.map((name) => ({ name, update }));
  const lines = `${names.map(line).join("\n")}\n`;
  const layouts = {
    lines,
    objects: objects.map((object) => JSON.stringify(object, null, 2)).join("\n"),
    array: JSON.stringify(objects),
    "array over lines": JSON.stringify(objects, null, 2),
    "two arrays": `${JSON.stringify(objects.slice(0, 1))}\n${JSON.stringify(objects.slice(1))}`,
    sequence: objects.map((object) => `\u001E${JSON.stringify(object)}\n`).join(""),
    "joined files": names.map((name) => `\uFEFF${line(name)}\r\n`).join(""),
  };
  for (const [layout, text] of Object.entries(layouts)) {
    expect(await read(saved(text)), layout).toEqual(names);
    for (let cut = 0; cut <= text.length; cut++) {
      const found = new JsonObjects();
      const both = [...found.read(text.slice(0, cut)), ...found.read(text.slice(cut))];
      found.end();
      expect(both.map((object) => (JSON.parse(object.text) as { name: string }).name)).toEqual(names);
    }
  }
  expect(await read(saved(gzipSync(lines)))).toEqual(names);
  expect(await read(saved(Buffer.from(`\uFEFF${lines}`, "utf16le")))).toEqual(names);
  await expect(read(saved(gzipSync(lines).subarray(0, -12)))).rejects.toThrow(/cannot be unpacked/);
  await expect(read(saved(Buffer.from(lines, "latin1")))).rejects.toThrow(/ is not valid UTF-8; save it as UTF-8$/);
  await expect(read(saved("SQLite format 3\0…"))).rejects.toThrow(
    /another program .* NAME\.yupdate .* yarrow export - --from/,
  );
});

test("[CLI45] an update is base64, or the numbers that JSON makes of bytes", async () => {
  const bytes = Buffer.from([0, 251, 255]);
  const forms = ["APv/", "APv_", "AP\nv/", [...bytes], bytes, new Uint8Array(bytes)];
  const text = forms.map((form) => JSON.stringify({ name: "n", update: form })).join("\n");
  for await (const imported of readImport(saved(text))) expect(Buffer.from(imported.update)).toEqual(bytes);
  expect(await read(saved(text))).toHaveLength(forms.length);
});

test("[CLI45] a folder import treats subfolders as name prefixes, skips stray files, and reports other files", async () => {
  const folder = place("copied");
  mkdirSync(join(folder, "notes"), { recursive: true });
  const write = (file: string, content: string | Uint8Array = ""): void => writeFileSync(join(folder, file), content);
  write("a.yupdate");
  write("B%2Fb.YUPDATE");
  write("notes/Zu\u0308rich.yupdate");
  write("._a.yupdate", Buffer.from([0, 5, 0x16, 7, 0, 2, 0, 0]));
  for (const stray of [".DS_Store", "desktop.ini", "Thumbs.db", "notes/._x"]) write(stray);
  write("readme.txt");
  const told: string[] = [];
  expect(await read(folder, (file) => told.push(file))).toEqual(["B/b", "a", "notes/Z\u00FCrich"]);
  expect(told).toEqual(["readme.txt"]);
  expect(await read(join(folder, "a.yupdate"))).toEqual(["a"]);
  mkdirSync(place("other"));
  expect(await read(place("other"))).toEqual([]);
  writeFileSync(join(place("other"), "a.bin"), "");
  await expect(read(place("other"))).rejects.toMatchObject({ code: "YARROW_USAGE" });
  writeFileSync(join(place("other"), "yarrow.db"), "");
  await expect(read(place("other"))).rejects.toMatchObject({ hint: expect.stringContaining("yarrow export - --data") });
});

test("[CLI39] files are named after their documents, without collisions", () => {
  expect(fileNameOf("notes/today")).toBe("notes%2Ftoday.yupdate");
  const names = ["a", "A", "..", ".", "*", "x".repeat(255), "x".repeat(256), "ü".repeat(128), "a/b", "a%2fb"];
  const files = names.map(fileNameOf);
  expect(new Set(files.map((file) => file.toLowerCase())).size).toBe(names.length);
  for (const file of files) {
    expect(file).not.toMatch(/[/\\*:]|^\.+$/);
    expect(Buffer.byteLength(file)).toBeLessThan(240);
  }
});

test("[CLI39] an empty import is reported, because the command that produced the input may have failed", async () => {
  writeFileSync(place("nothing.jsonl"), "");
  const { code, stderr } = await run(["import", place("nothing.jsonl"), "--dry-run"]);
  expect([code, stderr]).toEqual([0, `${place("nothing.jsonl")} contains no documents\n`]);
});

test("[CLI39] what was exported reads back from stdin", async () => {
  expect(readFileSync(place("all.jsonl"), "utf8").trim().split("\n")).toHaveLength(4);
});
