/** The attributes that search covers, in the structures that each editor writes. */
import { expect, test } from "vitest";
import * as Y from "yjs";
import { ReadableDocument } from "../../src/document/values/readable-document.ts";

function withAttributes(node, attributes) {
  for (const [name, value] of Object.entries(attributes)) node.setAttribute(name, value);
  return node;
}

const element = (name, attributes) => (doc) =>
  doc.getXmlFragment("default").push([withAttributes(new Y.XmlElement(name), attributes)]);
const embedded = (node, attributes) => (doc) =>
  doc.get("root", Y.XmlText).insertEmbed(0, withAttributes(node, attributes));
const delta =
  (...operations) =>
  (doc) =>
    doc.getText("text").applyDelta(operations);

test.each([
  ["Tiptap's mention", element("mention", { id: "u7", label: "Greta Lind" }), "Greta Lind"],
  ["Tiptap's mention without a label", element("mention", { id: "Greta Lind" }), "Greta Lind"],
  ["Tiptap's mention with a null label", element("mention", { id: "ann", label: null }), "ann"],
  ["the id of a block", element("blockContainer", { id: "b7" }), ""],
  ["Tiptap's image", element("image", { src: "v.png", alt: "Valve", title: "Data: 2024" }), "Valve\nData: 2024"],
  [
    "BlockNote's file",
    element("file", { url: "/files/1", name: "lease.pdf", caption: "", textAlignment: "left" }),
    "lease.pdf\n/files/1",
  ],
  ["a data address", element("image", { url: "data:image/png;base64,AAAA", href: " DATA:,x" }), ""],
  [
    "a ProseMirror link with several runs",
    delta(
      { insert: "a", attributes: { link: { href: "/a", rel: "noopener" } } },
      { insert: " " },
      { insert: "b", attributes: { link: { href: "/a" }, bold: {} } },
    ),
    "/a",
  ],
  [
    "Quill's link and picture",
    delta(
      { insert: "a", attributes: { link: "/a", color: "red" } },
      { insert: { image: "v" }, attributes: { alt: "V" } },
    ),
    "/a\nV",
  ],
  ["Lexical's link", embedded(new Y.XmlText(), { __type: "link", __url: "/a", __rel: "noopener" }), "/a"],
  ["Lexical's image", embedded(new Y.XmlElement(), { __type: "image", __altText: "Valve" }), "Valve"],
  ["Slate's link", embedded(new Y.XmlText(), { type: "link", url: "/a" }), "/a"],
])("[TEN22] %s", (_title, fill, attributes) => {
  const doc = new Y.Doc();
  fill(doc);
  expect(new ReadableDocument([Y.encodeStateAsUpdate(doc)]).read().attributes).toBe(attributes);
});

test("[TEN22] a link whose text two users have deleted together is not shown, although its marks remain", () => {
  const doc = new Y.Doc();
  doc.getText("text").insert(0, "ab", { link: "/a" });
  const base = Y.encodeStateAsUpdate(doc);
  const edits = [0, 1].map((position) => {
    const copy = new Y.Doc();
    Y.applyUpdate(copy, base);
    copy.getText("text").delete(position, 1);
    return Y.encodeStateAsUpdate(copy);
  });
  expect(edits.map((edit) => new ReadableDocument([edit]).read().attributes)).toEqual(["/a", "/a"]);
  expect(new ReadableDocument(edits).read().attributes).toBe("");
});
