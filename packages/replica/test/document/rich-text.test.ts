import { createHeadlessEditor } from "@lexical/headless";
import { createBinding, syncLexicalUpdateToYjs } from "@lexical/yjs";
import * as Y14 from "@y/y";
import { $createLineBreakNode, $createParagraphNode, $createTextNode, $getRoot } from "lexical";
import { expect, test } from "vitest";
import * as Y from "yjs";
import { contentDigest } from "../../src/document/values/content-digest.ts";
import { readRoots } from "../../src/document/values/read-roots.ts";
import { ReadableDocument } from "../../src/document/values/readable-document.ts";

const NO_DELETES = Uint8Array.of(0);

function xmlOf(fill) {
  const doc = new Y.Doc();
  const element = new Y.XmlElement("p");
  const text = new Y.XmlText();
  doc.getXmlFragment("x").push([element]);
  element.push([text]);
  fill(text, element);
  return readRoots([Y.encodeStateAsUpdate(doc)], NO_DELETES).x.value;
}

test.each([
  ["typed markup", (text) => text.insert(0, '<b>&amp;"'), '<p>&lt;b&gt;&amp;amp;"</p>'],
  ["control characters", (text) => text.insert(0, "a\0\r\n\t😀"), "<p>a\uFFFD&#13;\n\t😀</p>"],
  ["marks", (text) => text.insert(0, "x", { em: {}, bold: true }), "<p><bold><em>x</em></bold></p>"],
  ["a mark with a plain value", (text) => text.insert(0, "x", { color: "red" }), '<p><color value="red">x</color></p>'],
  [
    "a mark's attributes",
    (text) => text.insert(0, "x", { link: { href: '"><a&\n' } }),
    '<p><link href="&quot;&gt;&lt;a&amp;&#10;">x</link></p>',
  ],
  ["an object as an attribute", (_, p) => p.setAttribute("a", { b: [1] }), '<p a="{&quot;b&quot;:[1]}"></p>'],
  ["an embed", (text) => text.insertEmbed(0, { a: 1 }), '<p><embed value="{&quot;a&quot;:1}"></embed></p>'],
  ["an embedded array", (text) => text.insertEmbed(0, Y.Array.from([1])), '<p><embed value="[1]"></embed></p>'],
  [
    "markup in an element's name",
    (_, p) => p.push([new Y.XmlElement("1>")]),
    "<p><_x0031__x003E_></_x0031__x003E_></p>",
  ],
  ["markup in an attribute's name", (_, p) => p.setAttribute('a="', 1), '<p a_x003D__x0022_="1"></p>'],
  ["markup in a mark's name", (text) => text.insert(0, "x", { "a b": true }), "<p><a_x0020_b>x</a_x0020_b></p>"],
])("[DOC71] rich text is read as well-formed XML: %s", (_, fill, expected) => {
  expect(xmlOf(fill)).toBe(expected);
});

test("XML nested in attributes does not multiply its escapes, and deep XML does not overflow the stack", () => {
  const inAttributes = xmlOf((_, outermost) => {
    for (let depth = 0, element = outermost; depth < 100; depth++) {
      const map = new Y.Map();
      element.setAttribute("a", map);
      element = map.set("k", new Y.XmlElement("p"));
    }
  });
  expect(inAttributes).toBe('<p a="{&quot;k&quot;:&quot;&quot;}"></p>');
  const deep = xmlOf((_, outermost) => {
    for (let depth = 0, element = outermost; depth < 300; depth++) element.push([(element = new Y.XmlElement("p"))]);
  });
  expect(deep).toBe("<p>".repeat(255) + "</p>".repeat(255));
});

test("a Lexical document is read as XML, and only its words are searchable", () => {
  const doc = new Y.Doc();
  const editor = createHeadlessEditor({ onError: (error) => expect.unreachable(error.message) });
  const provider = { awareness: { getLocalState: () => null } };
  const binding = createBinding(editor, provider, "id", doc, new Map([["id", doc]]));
  editor.registerUpdateListener((change) => {
    const { prevEditorState, editorState, dirtyElements, dirtyLeaves, normalizedNodes, tags } = change;
    syncLexicalUpdateToYjs(
      binding,
      provider,
      prevEditorState,
      editorState,
      dirtyElements,
      dirtyLeaves,
      normalizedNodes,
      tags,
    );
  });
  const write = () => {
    const first = [$createTextNode("T").setFormat("bold"), $createTextNode("ide <high>"), $createLineBreakNode()];
    const red = $createTextNode("noon").setStyle("color: red");
    $getRoot().append(
      $createParagraphNode().append(...first, red),
      $createParagraphNode().append($createTextNode("Ebb")),
    );
  };
  editor.update(write, { discrete: true });
  const { body, text } = new ReadableDocument([Y.encodeStateAsUpdate(doc)]).read();
  expect(JSON.parse(body).root.replaceAll(/ textFormat="1"/g, "")).toBe(
    '<paragraph><bold>T</bold>ide &lt;high&gt;<linebreak></linebreak><text style="color: red">noon</text></paragraph>' +
      "<paragraph>Ebb</paragraph>",
  );
  expect(text).toBe("Tide <high>\nnoon\nEbb");
});

function writtenByYjs14() {
  const doc = new Y14.Doc();
  doc.clientID = 1;
  const [task, tags, note, row, paragraph] = [null, null, null, null, "p"].map((name) => new Y14.Node(name));
  doc.get("board").setAttr("task", task);
  task.setAttr("title", "moor");
  task.setAttr("tags", tags);
  task.setAttr("note", note);
  tags.push(["red", 7, row]);
  row.setAttr("done", false);
  note.insert(0, "a < b");
  doc.get("rich").push([paragraph]);
  paragraph.insert(0, "x < y");
  paragraph.format(0, 1, { strong: {} });
  return Y14.encodeStateAsUpdate(doc);
}

test("[DOC72] nested maps, arrays, texts and rich text written by Yjs 14 are read as such", () => {
  const update = writtenByYjs14();
  expect(readRoots([update], NO_DELETES)).toEqual({
    board: { kind: "map", value: { task: { title: "moor", tags: ["red", 7, { done: false }], note: "a < b" } } },
    rich: { kind: "xml", value: "<p><strong>x</strong> &lt; y</p>" },
  });
  expect(new ReadableDocument([update]).read().text).toBe("a < b\nred\nmoor\nx < y");
});

test("the content digest equals that of the 0.1.0 releases, with which peers compare it", () => {
  expect(contentDigest([writtenByYjs14()], NO_DELETES)).toBe(
    "99d5721b32ae0322494713b2173c771ea21499050b1ec9feb3b2854a62c3f5dc",
  );
});
