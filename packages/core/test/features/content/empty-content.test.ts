import { expect, it } from "vitest";
import { startPeer } from "../../peers.ts";

it("writing empty content creates a document that can be read and used as a base, also after a deletion", async () => {
  const peer = await startPeer();
  for (const [format, empty] of [
    ["markdown", ""],
    ["prosemirror", { type: "doc", content: [] }],
    ["json", {}],
  ]) {
    expect(await peer.write("a", empty, { format })).toMatchObject({ changed: true });
    expect(await peer.write("a", empty, { format })).toMatchObject({ changed: false });
    const { content, base } = await peer.read("a", { format: "markdown" });
    expect(content.trim()).toBe("");
    await peer.write("a", "Hello", { format: "markdown", base });
    expect((await peer.read("a", { format: "markdown" })).content).toBe("Hello\n");
    await peer.delete("a");
  }
});

it.each([[[{}]], [[[]]], [[{}, [], [1], []]], [[[], {}, { a: 1 }, {}]], [[[1], [], { a: 1 }]]])(
  "[CNT6] each of the JSON values %j is read back as it was written",
  async (values) => {
    const peer = await startPeer();
    for (const value of values) {
      await peer.write("a", value, { format: "json", overwrite: true });
      expect((await peer.read("a", { format: "json" })).content).toEqual(value);
      expect(await peer.write("a", value, { format: "json" })).toMatchObject({ changed: false });
    }
  },
);
