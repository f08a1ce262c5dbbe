/** `yarrow export --full` and its import. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createPeer } from "@yarrow/core";
import { afterAll, beforeAll, expect, test } from "vitest";
import { Workbench } from "../helpers/command.ts";
import { say } from "../helpers/say.ts";

const bench = new Workbench();
afterAll(() => bench.clean());
const place = (name) => join(bench.folder, name);
const linesOf = (file) =>
  readFileSync(place(file), "utf8")
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line));
const importInto = (data, file, ...words) => say(["import", place(file), "--data", place(data), ...words]);
/** A command that takes over a second reports its progress. */
const onlyProgress = expect.stringMatching(/^(merging documents: \d+ %\n)*$/);
const textOf = async (peer, name) => (await peer.show(name))?.roots["body"]?.value;

async function write(peer, name, text) {
  await using handle = await peer.open(name);
  handle.doc.getText("body").insert(0, text);
  await handle.saved();
}

beforeAll(async () => {
  await using source = await createPeer({ data: place("source") });
  for (const name of ["s/again", "s/gone", "s/kept", "other"]) await write(source, name, "first");
  for (const name of ["s/gone", "other"]) await source.saveVersion(name, { label: `of ${name}` });
  for (const name of ["s/again", "s/gone"]) await source.delete(name);
  await write(source, "s/again", "second");
  const { stdout } = await say([
    "export",
    place("full.jsonl"),
    "--full",
    "--prefix",
    "s/",
    "--data",
    place("source"),
    "--json",
  ]);
  expect(JSON.parse(stdout)).toMatchObject({ documents: 2, deleted: 1, damaged: [] });
});

test("[MOV6] a plain export has only live documents, and says when a prefix has deleted ones", async () => {
  const { stderr } = await say(["export", place("plain.jsonl"), "--prefix", "s/", "--data", place("source")]);
  expect(stderr).toContain("pass --full");
  expect(linesOf("plain.jsonl")).toEqual(["s/again", "s/kept"].map((name) => ({ name, update: expect.any(String) })));
  // Earlier releases stop at a line without `update`, and so cannot overlook a deletion.
  expect(linesOf("full.jsonl").filter((line) => "update" in line)).toEqual([]);
  expect(await say(["export", place("x"), "--full", "--format", "update", "--data", place("source")])).toMatchObject({
    code: 2,
  });

  await using target = await createPeer({ data: place("plain") });
  writeFileSync(place("extra.jsonl"), JSON.stringify({ ...linesOf("plain.jsonl")[1], incarnation: 2 }));
  expect((await importInto("plain", "extra.jsonl")).code).toBe(0);
  writeFileSync(place("listing.jsonl"), JSON.stringify({ name: "s/kept", state: "deleted", incarnation: 2 }));
  expect(await importInto("plain", "listing.jsonl", "--force")).toMatchObject({
    code: 1,
    stderr: expect.stringContaining("line 1"),
  });
  expect(await textOf(target, "s/kept")).toBe("first");
});

test("[MOV1, MOV3] a full export is imported, also under other names, and a repeat reports what was superseded", async () => {
  expect((await say(["import", place("full.jsonl"), "--dry-run"])).stdout).toContain(
    "would merge 2 documents and 1 deletion",
  );
  await using target = await createPeer({ data: place("target") });
  for (const into of ["", "x/"]) {
    expect(await importInto("target", "full.jsonl", "--into", into)).toMatchObject({ code: 0, stderr: onlyProgress });
    expect(await target.show(`${into}s/again`)).toMatchObject({ incarnation: 3, roots: { body: { value: "second" } } });
    expect(await target.show(`${into}s/gone`)).toMatchObject({ state: "deleted" });
    expect(await target.versions(`${into}s/gone`)).toMatchObject([{ label: "of s/gone" }]);
  }
  await target.delete("s/kept");
  const again = await importInto("target", "full.jsonl", "--json");
  expect([again.code, JSON.parse(again.stdout)]).toMatchObject([0, { documents: 1, deleted: 1, superseded: 1 }]);
});

test("[MOV4] an unrelated document is kept and listed, and gets none of the other's versions", async () => {
  await using target = await createPeer({ data: place("unrelated") });
  await write(target, "s/gone", "mine");
  const outcome = await importInto("unrelated", "full.jsonl", "--json");
  expect(outcome).toMatchObject({ code: 1, stderr: expect.stringMatching(/s\/gone: an unrelated document.*--force/s) });
  expect(JSON.parse(outcome.stdout)).toMatchObject({ documents: 2, deleted: 0, skipped: ["s/gone"] });
  expect([await textOf(target, "s/gone"), await target.versions("s/gone")]).toEqual(["mine", []]);
  expect((await importInto("unrelated", "full.jsonl", "--force")).code).toBe(0);
  expect(await target.show("s/gone")).toMatchObject({ state: "deleted" });
});

test("[MOV5] a damaged line stops the import, and a dry run finds it", async () => {
  await using target = await createPeer({ data: place("damaged") });
  for (const fields of [
    { incarnation: 1 },
    { incarnation: "2" },
    { incarnation: 2, fence: 5 },
    { incarnation: 1, content: "?" },
  ]) {
    writeFileSync(place("bad.jsonl"), JSON.stringify({ name: "n", ...fields }));
    for (const words of [[], ["--dry-run"]]) {
      const outcome = await importInto("damaged", "bad.jsonl", ...words);
      expect(outcome).toMatchObject({ code: 1, stderr: expect.stringContaining("YARROW_UPDATE_INVALID") });
    }
  }
  expect(await target.show("n")).toBeUndefined();
});

test("[RULE2] an import lists a document that a rule refuses, and merges the others", async () => {
  await using target = await createPeer({ data: place("ruled"), validate: { "s/again": () => "not again" } });
  expect(await importInto("ruled", "full.jsonl")).toMatchObject({
    code: 1,
    stderr: expect.stringContaining("not again"),
  });
  expect(target.documents().map(({ name }) => name)).toEqual(["s/kept"]);
});
