/** Versions and authors across renames. */
import { expect, it } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { startLine, startPeer } from "../../peers.ts";
import { append, cut, synced, textOf } from "../versions/helpers.ts";

const labelsOf = async (peer, name) => (await peer.versions(name)).map(({ label }) => label).sort();
const changesOf = async (peer, name, options) =>
  (await peer.authors(name, options)).runs.map(({ text, by, change }) => [text, by, change]);

it(
  "[CPY7] versions follow a rename and a rename back, and still compare, restore and serve as a base",
  LONG,
  async () => {
    const peer = await startPeer({ authors: true });
    await append(peer, "a", "one two", "ann");
    const { id, at } = await peer.saveVersion("a", { label: "first", principal: "ann" });
    await append(peer, "a", " three", "bob");
    for (const [from, to] of ["ab", "ba", "ab"]) {
      await peer.rename(from, to);
      expect(await peer.versions(to)).toMatchObject([{ id, at, label: "first", by: "ann" }]);
      expect(await peer.versions(from)).toEqual([]);
      expect(await changesOf(peer, to, { since: id })).toEqual([
        ["one two", "ann", undefined],
        [" three", "bob", "added"],
      ]);
    }
    await append(peer, "a", "another document");
    await expect(peer.openVersion("a", id)).rejects.toMatchObject({ code: "YARROW_VERSION_NOT_FOUND" });
    await peer.write("b", "zero one two", { format: "text", base: id });
    expect(await textOf(peer, "b")).toBe("zero one two three");
    await peer.restoreVersion("b", id, { principal: "carol" });
    expect(await changesOf(peer, "b", {})).toEqual([["one two", "ann", undefined]]);
  },
);

it("[CPY7] a version from before a deletion moves too, and is compared line by line", async () => {
  const peer = await startPeer({ authors: true });
  await append(peer, "a", "one\ntwo\nthree\n", "ann");
  const { id } = await peer.saveVersion("a", { label: "first" });
  await peer.delete("a");
  await append(peer, "a", "one\n2\nthree\n", "bob");
  await peer.rename("a", "b");
  expect(await changesOf(peer, "b", { since: id })).toEqual([
    ["one\n", "bob", undefined],
    ["two\n", "ann", "removed"],
    ["2\n", "bob", "added"],
    ["three\n", "bob", undefined],
  ]);
  await expect(peer.write("b", "x", { format: "text", base: id })).rejects.toMatchObject({
    code: "YARROW_BASE_UNKNOWN",
  });
  await peer.restoreVersion("b", id);
  expect(await textOf(peer, "b")).toBe("one\ntwo\nthree\n");
});

it("[CPY7] the same rename at two disconnected sites keeps each version once", async () => {
  const [a, b] = await startLine(2);
  await append(a, "old", "text");
  const { id } = await a.saveVersion("old", { label: "shared" });
  await synced(a, b);
  await cut(a);
  await b.saveVersion("old", { label: "only at b" });
  for (const peer of [a, b]) await peer.rename("old", "new");
  await a.pauseLinks(false);
  await synced(a, b);
  for (const peer of [a, b]) {
    expect([await labelsOf(peer, "old"), await labelsOf(peer, "new")]).toEqual([[], ["only at b", "shared"]]);
    expect(await peer.restoreVersion("new", id)).toMatchObject({ changed: false });
  }
});
