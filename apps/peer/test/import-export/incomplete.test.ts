/** Exports that lack something, and what becomes of them. */
import {
  cpSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import fsPromises from "node:fs/promises";
import { syncBuiltinESMExports } from "node:module";
import { join } from "node:path";
import { startPeer, temporaryFolder } from "@yarrow/core/test/peers.ts";
import { LONG } from "@yarrow/testing/rounds";
import { expect, onTestFinished, test, vi } from "vitest";
import * as Y from "yjs";
import { JsonLines } from "../../src/transfer/json-lines.ts";
import { fileNameOf, LIST_FILE, openExport } from "../../src/transfer/write-export.ts";
import { launch } from "../helpers/accident-stage.ts";
import { say } from "../helpers/say.ts";

const EMPTY = Uint8Array.of(0, 0);
const check = (place) => say(["import", place, "--dry-run"]);
const INCOMPLETE = { code: 1, stderr: expect.stringContaining("incomplete") };

test("[CLI332] complete lines are ordinary JSON Lines", async () => {
  let text = "";
  const lines = new JsonLines(async (part) => void (text += part));
  await lines.add([{ a: 1 }, { b: {} }]);
  await lines.add([{ c: 3 }]);
  expect(text).toBe('{"a":1}\n{"b":{}}\n{"c":3');
  await lines.finish();
  expect(text).toBe('{"a":1}\n{"b":{}}\n{"c":3}\n');
});

test.each(["jsonl", "update"])("[CLI332] what a killed export leaves in the format %s is rejected", async (format) => {
  const folder = temporaryFolder();
  const target = await openExport(join(folder, "notes"), format, false);
  for (const name of ["a", "b"]) {
    await target.write(name, EMPTY);
    expect(await check(join(folder, readdirSync(folder)[0]))).toMatchObject(INCOMPLETE);
  }
  await target.finish();
  expect(await check(join(folder, "notes"))).toMatchObject({ code: 0, stdout: expect.stringContaining("2 documents") });
});

test.each([
  ["an empty list", { "a.yupdate": EMPTY, [LIST_FILE]: "" }, INCOMPLETE],
  ["a name with capitals and no list", { [fileNameOf("notes/Été")]: EMPTY }, INCOMPLETE],
  ["a shortened name and no list", { [fileNameOf("é".repeat(99))]: EMPTY }, INCOMPLETE],
  ["a name that only looks hashed", { "Note-0123456789abcdef.yupdate": EMPTY }, { code: 0 }],
  ["an empty list and nothing else", { [LIST_FILE]: "" }, { code: 0 }],
])("[CLI332] a folder with %s", async (_title, files, expected) => {
  const folder = temporaryFolder();
  for (const [file, content] of Object.entries(files)) writeFileSync(join(folder, file), content);
  expect(await check(folder)).toMatchObject(expected);
});

test("[CLI333] a page that is renamed during a Markdown export is written into its folder", LONG, async () => {
  const data = temporaryFolder();
  const peer = await startPeer({ data });
  const doc = new Y.Doc();
  doc.getText("text").insert(0, "text");
  const names = ["a/first", ...Array.from({ length: 120 }, (_, index) => `m/${index}`), "z/last"];
  await Promise.all(names.map((name) => peer.importUpdate(name, Y.encodeStateAsUpdate(doc))));
  const pages = join(temporaryFolder(), "pages");
  // The export has read its first page when it creates the folder `a`.
  const { mkdir } = fsPromises;
  vi.spyOn(fsPromises, "mkdir").mockImplementation(async (folder, options) => {
    if (String(folder).endsWith(".partial/a")) await peer.rename("z/last", "a/last");
    return mkdir(folder, options);
  });
  syncBuiltinESMExports();
  onTestFinished(() => {
    vi.restoreAllMocks();
    syncBuiltinESMExports();
  });
  expect(await say(["export", pages, "--format", "text", "--data", data])).toMatchObject({ code: 0 });
  expect(readdirSync(pages)).toEqual(["a", "m"]);
  expect(readdirSync(join(pages, "a"))).toEqual(["first.md", "last.md"]);
});

test("[CLI336] a closed stderr changes no verdict, and a listing into a closed pipe is quiet", LONG, async () => {
  const data = temporaryFolder();
  await startPeer({ data });
  const listing = launch(["status", "--watch", "--data", data], {});
  listing.child.stdout.destroy();
  expect(await listing.ended).toMatchObject({ code: 0, stderr: "" });
  const noting = launch(["import", "-", "--data", data], {});
  noting.child.stderr.destroy();
  noting.read();
  expect(await noting.ended).toMatchObject({ code: 0, stdout: expect.stringContaining("merged 0 documents") });
});

test("[CLI332] a signal stops an export whose reader takes each line at once", LONG, async () => {
  const data = temporaryFolder();
  const peer = await startPeer({ data });
  const doc = new Y.Doc();
  doc.getText("text").insert(0, "text");
  for (let index = 0; index < 20; index++) await peer.importUpdate(`notes/${index}`, Y.encodeStateAsUpdate(doc));
  await peer.close();
  const preload = join(temporaryFolder(), "stop-at-first-write.cjs");
  writeFileSync(
    preload,
    `const { write } = process.stdout;
    process.stdout.write = (...parts) => {
      process.stdout.write = write;
      process.kill(process.pid, "SIGTERM");
      return process.stdout.write(...parts);
    };`,
  );
  const command = launch(["export", "-", "--data", data], { variables: { NODE_OPTIONS: `--require ${preload}` } });
  command.read();
  expect(await command.ended).toMatchObject(INCOMPLETE);
});

test("[CLI334] an export and a repair do the readable spaces, and name the other", LONG, async () => {
  const original = temporaryFolder();
  // The copy from before `one` became a space must not be exported in its place.
  for (const [options, names] of [
    [{}, ["one/old", "other"]],
    [{ spaces: { one: {}, two: {} } }, ["one/a", "two/a"]],
  ]) {
    const peer = await startPeer({ data: original, cluster: "shops", ...options });
    const doc = new Y.Doc();
    doc.getText("text").insert(0, "text");
    for (const name of names) await peer.importUpdate(name, Y.encodeStateAsUpdate(doc));
    await peer.close();
  }
  mkdirSync(join(original, "spaces/notes"));
  writeFileSync(join(original, "spaces/notes/todo.txt"), "no space");
  const file = join(temporaryFolder(), "all.jsonl");
  const namesIn = (place) => readFileSync(place, "utf8").match(/(?<="name":")[^"]+/g);
  expect((await say(["export", file, "--data", original])).code).toBe(0);
  const remove = (place) => rmSync(place, { recursive: true });
  const unmount = (space) => (remove(space), mkdirSync(space));
  let data;
  for (const accident of [
    (space) => (remove(space), symlinkSync("unmounted", space)),
    (space) => remove(join(space, "yarrow.db")),
    (space) => truncateSync(join(space, "yarrow.db"), 1000),
    unmount,
  ]) {
    data = temporaryFolder();
    cpSync(original, data, { recursive: true });
    accident(join(data, "spaces/one"));
    const outcome = await say(["export", file, "--force", "--data", data]);
    expect(outcome).toMatchObject({ code: 1, stderr: expect.stringContaining("the export lacks the space one") });
    expect(namesIn(file)).toEqual(["one/a", "other", "two/a"]);
    expect(namesIn(`${file}.doubtful`)).toEqual(["other", "two/a"]);
  }
  const pages = join(temporaryFolder(), "pages");
  expect((await say(["export", pages, "--format", "text", "--data", data])).code).toBe(1);
  expect(readdirSync(pages)).toEqual(["other.md", "two"]);
  expect((await say(["export", "-", "--prefix", "tw", "--data", data])).code).toBe(0);
  expect((await say(["export", "-", "--space", "one", "--data", data])).code).toBe(1);
  expect(await say(["repair", "--data", data])).toMatchObject({
    code: 1,
    stdout: expect.stringContaining("two: the database has no damage"),
    stderr: expect.stringContaining("not done in one"),
  });
  expect(readdirSync(join(data, "spaces/one"))).toEqual([]);
});
