/** `yarrow write`, `yarrow show --format markdown` and the `--editor-schema` file. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createPeer } from "@yarrow/core";
import { afterAll, beforeAll, expect, test } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { readEditorSchema } from "../../src/serve/read-editor-schema.ts";
import { say } from "../helpers/say.ts";

const folder = mkdtempSync(join(tmpdir(), "yarrow-content-"));
const data = join(folder, "a");
let peer;

const SCHEMA = {
  nodes: { doc: { content: "paragraph+" }, paragraph: { content: "text*" }, text: {} },
  marks: { bold: {} },
};

function file(name, content) {
  writeFileSync(join(folder, name), content);
  return join(folder, name);
}

const yarrow = (...words) => say([...words, "--data", data]);

beforeAll(async () => {
  const saved = file("schema.json", Buffer.from(`\uFEFF${JSON.stringify(SCHEMA)}\r\n`, "utf16le"));
  peer = await createPeer({ data, editorSchema: readEditorSchema(saved) });
});
afterAll(async () => {
  await peer.close();
  rmSync(folder, { recursive: true, force: true });
});

test("write and show exchange Markdown, and a base preserves edits made in between", LONG, async () => {
  const first = await yarrow("write", "plan", file("PLAN.MD", "\uFEFFone **two**\r\n"));
  expect(first).toMatchObject({ code: 0, stdout: 'wrote the root "default" of plan\n' });
  const { base, content } = JSON.parse((await yarrow("show", "plan", "--format", "markdown", "--json")).stdout);
  expect(content).toBe("one **two**\n");
  await peer.write("plan", `${content}\ntyped`, { format: "markdown", overwrite: true });
  await yarrow("write", "plan", file("next", "1 **two**"), "--format", "markdown", "--base", base);
  expect((await yarrow("show", "plan", "--format", "markdown")).stdout).toBe("1 **two**\n\ntyped\n");
  const json = (await yarrow("show", "plan", "--format", "prosemirror")).stdout;
  expect((await yarrow("write", "plan", file("plan.json", json))).stdout).toContain("is unchanged");
});

test("[CNT104] write lists the words that someone else has changed since its base", async () => {
  await peer.write("dose", "Give 10 mg.", { format: "markdown" });
  const { base } = await peer.read("dose", { format: "markdown" });
  await peer.write("dose", "Give 15 mg.", { format: "markdown", base });
  const { code, stdout, stderr } = await yarrow(
    "write",
    "dose",
    file("dose.md", "Give 20 mg."),
    "--base",
    base,
    "--json",
  );
  expect(code).toBe(1);
  expect(JSON.parse(stdout).words).toEqual([
    { base: "10", current: "15", written: "20", line: "Give 20 mg.", column: 5 },
  ]);
  expect(stderr).toContain('"10" is now "15", and you wrote "20" in "Give 20 mg."');
});

test("[AGT10] write --dry-run prints the result, and stores nothing", async () => {
  const result = await yarrow("write", "trial", file("trial.md", "one __two__"), "--dry-run");
  expect(result).toMatchObject({ code: 0, stdout: "one **two**\n" });
  expect(peer.documents({ prefix: "trial" })).toEqual([]);
});

test("[REC1] write --shared stores nested JSON as shared types", async () => {
  await yarrow("write", "record", file("record.json", '{"list":[]}'), "--shared");
  await yarrow("write", "record", file("checks.json", '{"checks":{}}'), "--format", "merge-patch", "--shared");
  await using handle = await peer.open("record");
  const data = handle.doc.getMap("data");
  expect([data.get("list").toJSON(), data.get("checks").toJSON()]).toEqual([[], {}]);
});

test("write takes JSON, merge patches and text", async () => {
  await yarrow("write", "data", file("data.json", '{"a":1,"b":2}'));
  await yarrow("write", "data", file("patch.json", '{"a":null}'), "--format", "merge-patch");
  const { stderr } = await yarrow("write", "data", file("note.txt", "note"), "--root", "note");
  expect(stderr).toContain("an editor bound to data will not show it");
  expect((await peer.show("data")).roots).toEqual({
    data: { kind: "map", value: { b: 2 } },
    note: { kind: "text", value: "note" },
  });
});

test("write --lossy prints its warnings, and a Delta is written and shown", async () => {
  const lossy = await yarrow("write", "import", file("import.md", "a\n\n# b"), "--lossy");
  expect(lossy).toMatchObject({ code: 0, stderr: expect.stringMatching(/^line 3: .*heading/) });
  const delta = { ops: [{ insert: "a", attributes: { bold: true } }] };
  await yarrow("write", "quill", file("delta.json", JSON.stringify(delta)), "--format", "delta");
  expect(JSON.parse((await yarrow("show", "quill", "--format", "delta")).stdout)).toEqual(delta);
});

test("write names what it cannot store or read", async () => {
  const heading = file("heading.md", "a\n\n# b");
  const failure = (cause) => ({ code: 1, stderr: expect.stringContaining(cause) });
  expect(await yarrow("write", "x", heading)).toMatchObject(
    failure('line 3: the editor schema has no node type "heading"'),
  );
  expect(await yarrow("write", "x", file("old.md", Buffer.from("a\ncafé", "latin1")))).toMatchObject(
    failure("old.md is not valid UTF-8; save it as UTF-8"),
  );
  expect(await yarrow("write", "x", join(folder, "missing.md"))).toMatchObject(failure("cannot read"));
  expect(await yarrow("write", "x", file("a.docx", "a"))).toMatchObject({ code: 2 });
  expect(peer.documents({ prefix: "x" })).toEqual([]);
  expect(await yarrow("write", "x", heading, "--no-check")).toMatchObject({ code: 0 });
  expect(() => readEditorSchema(heading)).toThrow("cannot read the editor schema");
});
