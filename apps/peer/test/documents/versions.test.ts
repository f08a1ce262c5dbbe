import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createPeer } from "@yarrow/core";
import { expect, onTestFinished, test } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { say } from "../helpers/say.ts";

test("[VER1] versions and authors on the command line", LONG, async () => {
  const data = mkdtempSync(join(tmpdir(), "yarrow-versions-"));
  onTestFinished(() => rmSync(data, { recursive: true, force: true }));
  await using peer = await createPeer({ data, authors: true });
  const write = async (text, principal) => {
    await using note = await peer.open("note", { principal });
    note.doc.getText("body").insert(0, text);
    await note.saved();
  };
  const run = (...words) => say([...words, "--data", data]);
  await write("one", "ann");
  const { id } = JSON.parse((await run("versions", "save", "note", "first\u001b[2J", "--json")).stdout);
  await write("two ", "bob");
  expect((await run("versions", "list", "note")).stdout).toMatch(new RegExp(`${id} .* first\\\\u\\{1b\\}`));
  expect((await run("versions", "show", "note", id, "--format", "text")).stdout).toBe("one\n");
  expect((await run("authors", "note")).stdout).toMatch(/bob .* "two "\nann .* "one"\n$/);
  await peer.writeRecords([{ name: "record", value: { "a.b": { tags: ["x"] } } }], { principal: "eve" });
  expect((await run("authors", "record")).stdout).toMatch(/^BY +AT +FIELD\neve .* "a\.b"\.tags\.0\n$/);
  expect((await run("versions", "compare", "note", id)).stdout).toMatch(/TEXT\nadded +bob .* "two "\n$/);
  expect((await run("versions", "restore", "note", id)).stdout).toBe(`note now has the content of version ${id}\n`);
  expect((await run("versions", "compare", "note", id)).stdout).toBe("the text is the same\n");
  expect((await run("versions", "remove", "note", id)).code).toBe(0);
  for (const verb of ["remove", "show", "restore"]) {
    expect(await run("versions", verb, "note", id)).toMatchObject({
      code: 1,
      stderr: expect.stringContaining("no version"),
    });
  }
});

test("[VER1] authors says when the peer records none", async () => {
  const data = mkdtempSync(join(tmpdir(), "yarrow-versions-"));
  onTestFinished(() => rmSync(data, { recursive: true, force: true }));
  await using peer = await createPeer({ data });
  await peer.writeRecords([{ name: "record", value: { n: 1 } }], { principal: "eve" });
  expect((await say(["authors", "record", "--data", data])).stdout).toContain("this peer does not record authors");
  expect(JSON.parse((await say(["authors", "record", "--json", "--data", data])).stdout).recording).toBe(false);
});
