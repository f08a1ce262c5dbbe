/** Dry runs, and the warning about unknown options. */
import { DOCUMENT_BYTES_MAX } from "@yarrow/protocol";
import { describe, expect, it } from "vitest";
import { askPeer } from "../../ask.ts";
import { startPeer, temporaryFolder } from "../../peers.ts";
import { node, paragraph } from "@yarrow/content/test/editor.ts";

const PLAN = "# Plan\n\nWe ship **soon**.\n";

/** Everything that a write would leave a trace in. */
async function traces(peer) {
  const history = await peer.history("a");
  return { documents: peer.documents({ deleted: true }), history, conflicts: await peer.conflicts({ name: "a" }) };
}

describe("a dry run", () => {
  it("[AGT10] fails as the write does if the document would become too large", async () => {
    const peer = await startPeer();
    {
      await using handle = await peer.open("a");
      handle.doc.getMap("files").set("large", new Uint8Array(DOCUMENT_BYTES_MAX - 10_000));
      await handle.saved();
    }
    const write = (length, dryRun) => peer.write("a", "x".repeat(length), { format: "text", root: "text", dryRun });
    const hint = expect.stringMatching(/yarrow copy.*offline stay behind/);
    await expect(peer.saveVersion("a", { label: "full" })).rejects.toMatchObject({
      code: "YARROW_VERSION_LIMIT",
      hint,
    });
    for (const dryRun of [true, false])
      await expect(write(20_000, dryRun)).rejects.toMatchObject({ code: "YARROW_DOCUMENT_TOO_LARGE", hint });
    expect(await write(1, true)).toMatchObject({ content: "x" });
  });

  it.each([
    ["markdown", PLAN, "markdown", "# Plan\n\n* We ship __today__.", "markdown"],
    ["markdown", PLAN, "replace", { find: "**soon**", replace: "today" }, "markdown"],
    ["markdown", PLAN, "prosemirror", node("doc", [paragraph("Nothing")]), "prosemirror"],
    ["markdown", PLAN, "markdown", "", "markdown"],
    ["text", "one two", "replace", { find: "two", replace: "2" }, "text"],
    ["text", "one two", "delta", { ops: [{ insert: "one\n", attributes: { bold: true } }] }, "delta"],
    ["json", { a: 1, b: 2 }, "merge-patch", { a: null, c: [3] }, "json"],
    ["json", [1, 2], "json", [], "json"],
  ])(
    "[AGT10] in %s %j shows the result of a %s write, and stores nothing",
    async (first, old, format, content, shown) => {
      const peer = await startPeer();
      await peer.write("a", old, { format: first });
      const before = await traces(peer);
      const preview = await peer.write("a", content, { format, dryRun: true, overwrite: true });
      expect(await traces(peer)).toEqual(before);
      expect(preview).toEqual({ ...preview, changed: true, baseBefore: undefined, baseAfter: undefined });
      const { root } = await peer.write("a", content, { format, overwrite: true });
      expect(preview.content).toEqual((await peer.read("a", { format: shown, root })).content);
    },
  );

  it("[AGT10] does not create the document", async () => {
    const peer = await startPeer();
    const { content } = await peer.write("a", { done: true }, { format: "json", dryRun: true });
    expect([content, peer.documents({ deleted: true })]).toEqual([{ done: true }, []]);
  });

  it("[AGT10] includes the edits since the base", async () => {
    const peer = await startPeer();
    await peer.write("a", "One.\n\nTwo.\n", { format: "markdown" });
    const { base } = await peer.read("a", { format: "markdown" });
    await peer.write("a", "One, typed.\n\nTwo.\n", { format: "markdown", overwrite: true });
    const before = await traces(peer);
    const { content } = await peer.write("a", "First. One.\n", { format: "markdown", base, dryRun: true });
    expect([content, await traces(peer)]).toEqual(["First. One, typed.\n", before]);
    await peer.write("a", "First. One.\n", { format: "markdown", base });
    expect((await peer.read("a", { format: "markdown" })).content).toBe(content);
  });

  it("[AGT10] leaves the client ids of a frequent writer alone", async () => {
    const peer = await startPeer();
    for (let count = 0; count < 12; count++) {
      const patch = { [`k${count}`]: count };
      await peer.write("a", { discarded: true }, { format: "merge-patch", dryRun: true });
      const { content } = await peer.write("a", patch, { format: "merge-patch", dryRun: true });
      await peer.write("a", patch, { format: "merge-patch" });
      expect((await peer.read("a", { format: "json" })).content).toEqual(content);
      expect(Object.keys(content)).toHaveLength(count + 1);
    }
  });

  it.each([
    [{ find: "absent", replace: "" }, { format: "replace" }, "YARROW_PASSAGE_NOT_FOUND"],
    ["x", { format: "markdown", expects: "" }, "YARROW_DOCUMENT_CHANGED"],
    ["x", { format: "markdown", base: "unknown" }, "YARROW_BASE_UNKNOWN"],
    [{ a: 1 }, { format: "json" }, "YARROW_CONTENT_INVALID"],
    ["x", { format: "markdown", dryRun: "yes" }, "YARROW_CONFIG_INVALID"],
  ])("[AGT10] fails as the write would: %j with %j", async (content, options, code) => {
    const peer = await startPeer();
    await peer.write("a", PLAN, { format: "markdown" });
    await expect(peer.write("a", content, { dryRun: true, ...options })).rejects.toMatchObject({ code });
    expect((await peer.read("a", { format: "markdown" })).content).toBe(PLAN);
  });

  it("[AGT10] does not wait for copies", async () => {
    const peer = await startPeer();
    await expect(peer.write("a", "x", { format: "text", dryRun: true, copies: 2 })).resolves.toMatchObject({
      content: "x",
    });
  });

  it("[AGT10] works over HTTP, also for plain text", async () => {
    const data = temporaryFolder();
    const peer = await startPeer({ data });
    await peer.write("a", "one two", { format: "text" });
    const before = await traces(peer);
    const put = await askPeer(data, "PUT", "/documents/a?dryRun=true&overwrite=true", "three", {
      "content-type": "text/plain",
    });
    const patch = await askPeer(data, "PATCH", "/documents/a?dryRun=true&format=replace", {
      find: "one",
      replace: "1",
    });
    const post = await askPeer(data, "POST", "/documents/a?dryRun=true", "four", { "content-type": "text/plain" });
    expect([put.json().content, patch.json().content, post.status]).toEqual(["three", "1 two", 400]);
    expect(await traces(peer)).toEqual(before);
  });
});

it("[AGT13] an unknown option of a read or a write is refused, unless it is undefined", async () => {
  const peer = await startPeer();
  await peer.write("a", "one", { format: "text", unset: undefined });
  await expect(peer.write("a", "two", { format: "text", dryrun: true })).rejects.toThrow('has no option "dryrun"');
  await expect(peer.read("a", { format: "text", base: "any" })).rejects.toThrow('has no option "base"');
  await expect(peer.read("a", { format: "text", version: 2 })).rejects.toThrow("version must be a string");
  expect((await peer.read("a", { format: "text" })).content).toBe("one");
});
