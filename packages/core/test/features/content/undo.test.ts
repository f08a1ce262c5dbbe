/** The bases of a write, reading earlier states, and undoing a write with them. */
import { describe, expect, it } from "vitest";
import { askPeer } from "../../ask.ts";
import { rootsEqual, startLine, startPeer, temporaryFolder, until } from "../../peers.ts";
import { comment, node, paragraph, text } from "@yarrow/content/test/editor.ts";

const MARKDOWN = { format: "markdown" } as const;
const RICH = { format: "prosemirror", check: false } as const;

async function undo(peer, name, { baseBefore, baseAfter }, format = "prosemirror") {
  const { content } = await peer.read(name, { format, version: baseBefore });
  return peer.write(name, content, { format, base: baseAfter, check: false });
}

describe("the bases of a write", () => {
  it("[AGT11] are those of the reads before and after it, and absent for a repeated write", async () => {
    const peer = await startPeer();
    await peer.write("a", "one", MARKDOWN);
    const { base } = await peer.read("a", MARKDOWN);
    const result = await peer.write("a", "one two", { ...MARKDOWN, base });
    expect([result.baseBefore, result.baseAfter]).toEqual([base, (await peer.read("a", MARKDOWN)).base]);
    const repeated = await peer.write("a", "one two", { ...MARKDOWN, base });
    expect(Object.keys(repeated).sort()).toEqual(["changed", "others", "root", "token"]);
  });

  it("[AGT11] undo exactly that write during fast typing, and bring back comments", async () => {
    const [peer, other] = await startLine(2);
    const old = text("a rough guess", comment("c1"));
    await peer.write("a", node("doc", [paragraph("It is ", old, " for now."), paragraph("Notes:")]), RICH);
    const original = (await peer.read("a", { format: "prosemirror" })).content.content[0];
    await until(() => rootsEqual([peer, other]));
    let [isTyping, keys] = [true, 0];
    const typists = [peer, other].map(async (site) => {
      await using handle = await site.open("a");
      for (let count = 0; count < 20_000; count++) {
        if (!isTyping) break;
        const run = handle.doc.getXmlFragment("default").get(1).get(0);
        run.insert(run.length, "x");
        keys++;
        await handle.saved();
      }
    });
    for (const site of [peer, peer, peer, peer]) {
      const result = await site.write("a", { find: "a rough guess", replace: "4000 euros" }, { format: "replace" });
      expect((await site.read("a", { ...MARKDOWN, version: result.baseAfter })).content).toContain("4000 euros");
      await undo(site, "a", result);
    }
    isTyping = false;
    await Promise.all(typists);
    await until(() => rootsEqual([peer, other]));
    const [first, second] = (await other.read("a", { format: "prosemirror" })).content.content;
    expect([first, second.content[0].text]).toEqual([original, `Notes:${"x".repeat(keys)}`]);
  });

  it.each([
    ["prosemirror", node("doc", [paragraph("new")]), { type: "doc" }],
    ["markdown", "new", ""],
    ["text", "new", ""],
    ["json", { new: true }, {}],
    ["json", ["new"], []],
  ])("[AGT11] read as empty in %s before the document or the root was created", async (format, content, empty) => {
    const peer = await startPeer();
    await peer.write("again", "earlier", { format: "text" });
    await peer.delete("again");
    await peer.write("second root", format === "json" ? "other" : { other: 1 }, {
      format: format === "json" ? "text" : "json",
    });
    for (const name of ["new", "again", "second root"]) {
      const result = await peer.write(name, content, { format, root: "mine" });
      const before = (await peer.read(name, { format, version: result.baseBefore })).content;
      expect(format === "prosemirror" ? { type: before.type } : before).toEqual(empty);
      expect(JSON.stringify(before)).not.toMatch(/new|earlier|other/);
      await undo(peer, name, result, format);
      expect((await peer.read(name, { format, root: "mine" })).content).toEqual(before);
    }
  });
});

describe("an earlier state", () => {
  it("[AGT12] is read by the id of a version or by a base, also over HTTP", async () => {
    const data = temporaryFolder();
    const peer = await startPeer({ data });
    await peer.write("a", "**one**", MARKDOWN);
    const first = await peer.read("a", MARKDOWN);
    const { id } = await peer.saveVersion("a", { label: "first" });
    const { baseBefore, baseAfter } = await peer.write("a", "plain", { format: "text", root: "title" });
    await peer.write("a", "two", { ...MARKDOWN, overwrite: true });
    await peer.write("a", "changed", { format: "text", root: "title", overwrite: true });
    await peer.compact();
    const past = async (query) => (await askPeer(data, "GET", `/past/a?${query}`)).text;
    for (const version of [id, first.base]) {
      expect(await peer.read("a", { ...MARKDOWN, version })).toEqual({ ...first, base: version });
      expect(await past(`version=${version}&format=markdown`)).toBe("**one**\n");
      expect(JSON.parse(await past(`version=${version}`))).toMatchObject({ fingerprint: first.fingerprint });
    }
    expect(await past(`version=${baseBefore}&format=text&root=title`)).toBe("");
    expect(await past(`version=${baseAfter}&format=text&root=title`)).toBe("plain");
  });

  it("[AGT12] is refused if the peer does not have it, or the document was erased", async () => {
    const peer = await startPeer();
    const { baseAfter } = await peer.write("a", "secret", MARKDOWN);
    await peer.write("b", "other", MARKDOWN);
    await peer.erase("a");
    for (const name of ["a", "b"])
      await expect(peer.read(name, { ...MARKDOWN, version: baseAfter })).rejects.toMatchObject({
        code: "YARROW_BASE_UNKNOWN",
      });
  });

  it("[AGT12] is hidden from a user without the right to history, who gets no bases", async () => {
    const peer = await startPeer({ authorize: () => ({ user: "ann", access: "write", history: false }) });
    const { baseAfter } = await peer.write("a", "secret", MARKDOWN);
    await peer.write("a", "public", { ...MARKDOWN, overwrite: true });
    const ask = (path, init?) => fetch(`${peer.url.replace(/^ws/, "http")}${path}`, init);
    const put = (query) =>
      ask(`/documents/a?${query}`, { method: "PUT", body: "new", headers: { "content-type": "text/markdown" } });
    expect((await ask(`/past/a?version=${baseAfter}`)).status).toBe(403);
    expect((await put(`dryRun=true&base=${baseAfter}`)).status).toBe(409);
    expect(await (await put("dryRun=true&overwrite=true")).json()).toMatchObject({ content: "new\n" });
    expect(Object.keys(await (await put("overwrite=true")).json()).sort()).toEqual([
      "changed",
      "others",
      "root",
      "token",
    ]);
  });
});
