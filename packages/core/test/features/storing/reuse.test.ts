import { describe, expect, onTestFinished, test } from "vitest";
import * as Y from "yjs";
import { SpaceCaches } from "../../../src/base/caches/space-caches.ts";
import { recognizeStored, rememberStored } from "../../../src/features/loading/stored-states.ts";
import { lookUp } from "../../../src/settling/replicas.ts";
import { Table, docOf, textOf, type, withText, yjs } from "./table.ts";

async function start() {
  const table = new Table();
  const peer = await table.startPeer();
  await type(peer, "Monday");
  await peer.flush("page");
  return { table, peer, caches: lookUp(peer).replicas()[0].running.store.caches };
}

describe("[ROW22] the bytes of the last store", () => {
  test("are recognized, unlike others of the same length or under another name", async () => {
    const { table, caches } = await start();
    const other = Buffer.from(table.bytes());
    other.write("Friday", other.indexOf("Monday"));
    const clocks = Y.decodeStateVector(Y.encodeStateVectorFromUpdate(table.bytes()));
    expect(recognizeStored(caches, "page", table.bytes()).clocks).toEqual(clocks);
    expect(recognizeStored(caches, "page", other)).toBeUndefined();
    expect(recognizeStored(caches, "copy", table.bytes())).toBeUndefined();
  });

  test("are not remembered if they have a gap", () => {
    const caches = new SpaceCaches();
    onTestFinished(() => caches.close());
    const first = withText("Monday");
    const later = Y.diffUpdate(withText(" Tuesday", first), Y.encodeStateVectorFromUpdate(first));
    rememberStored(caches, "page", later);
    expect(recognizeStored(caches, "page", later)).toBeUndefined();
  });

  test.each([
    ["an insertion", (text) => text.insert(6, "s"), "Mondays"],
    ["a deletion", (text) => text.delete(3, 3), "Mon"],
  ])(
    "are merged if the document lacks %s, as after a rewrite that was stored but not applied",
    async (_, edit, expected) => {
      const { table, peer, caches } = await start();
      const doc = docOf(table.bytes());
      edit(doc.getText("text"));
      table.set("page", yjs(Y.encodeStateAsUpdate(doc)));
      rememberStored(caches, "page", table.bytes());
      await peer.flush("page");
      expect(await textOf(peer)).toBe(expected);
    },
  );
});

test("[ROW22] each store reads the same Markdown as a fresh conversion", async () => {
  const text = (value, ...marks) => ({ type: "text", text: value, marks });
  const paragraph = (...content) => ({ type: "paragraph", content });
  const link = (href) => paragraph(text("one", { type: "link", attrs: { href } }));
  const list = (type, value, attrs) => ({
    type,
    attrs,
    content: [{ type: "listItem", content: [paragraph(text(value))] }],
  });
  const image = { type: "image", attrs: { src: "a.png" } };
  const states = [
    [paragraph(text("one")), link("/a"), list("bulletList", "one"), image],
    [paragraph(text("one", { type: "bold" })), link("/b"), list("bulletList", "two"), list("bulletList", "one"), image],
    [
      image,
      paragraph(text("two"), image),
      list("orderedList", "one", { start: 2 }),
      { type: "chart", attrs: { id: 1 } },
    ],
    [image, list("orderedList", "one", { start: 3 }), { type: "chart", attrs: { id: 2 } }],
  ];
  const table = new Table();
  const peer = await table.startPeer();
  for (const content of states) {
    await peer.write("page", { type: "doc", content }, { format: "prosemirror", check: false, overwrite: true });
    await peer.flush("page");
    const fresh = await peer.read("page", { format: "markdown" });
    expect(await table.requests.at(-1).read({ format: "markdown" })).toBe(fresh.content);
  }
});
