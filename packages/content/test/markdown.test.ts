/** What Markdown becomes in the editor, what is rejected, and what an edit preserves. */
import { Schema } from "@tiptap/pm/model";
import { describe, expect, it } from "vitest";
import * as Y from "yjs";
import { STARTER_KIT } from "../src/schema/starter-kit.ts";
import {
  FULL,
  comment,
  copyOf,
  mention,
  node,
  paragraph,
  read,
  shown,
  starterKit,
  text,
  type,
  typed,
  write,
  written,
} from "./editor.ts";

const outline = (doc) => shown(doc).content.toString().slice(1, -1);

describe("Markdown", () => {
  it.each([
    ["Title\n===\n\n    code\n\n***", 'heading("Title"), codeBlock("code"), horizontalRule'],
    ["a\nb  \nc", 'paragraph("a b", hardBreak, "c")'],
    [
      "*a* __b__ ~~c~~ `d` [e][f]\n\n[f]: /g",
      'paragraph(italic("a"), " ", bold("b"), " ", strike("c"), " ", code("d"), " ", link("e"))',
    ],
    ["- > a\n-", 'bulletList(listItem(paragraph, blockquote(paragraph("a"))), listItem(paragraph))'],
    ["- [x] a\n- [ ]", 'taskList(taskItem(paragraph("a")), taskItem(paragraph))'],
    [
      "a|b\n-|-\nc",
      'table(tableRow(tableHeader(paragraph("a")), tableHeader(paragraph("b"))), tableRow(tableCell(paragraph("c")), tableCell(paragraph)))',
    ],
    ["![a](b.png) ![c](d.png)", "image, image"],
    ["<script>a*b*\n</script>", 'paragraph("<script>a*b*", hardBreak, "</script>")'],
    ["a <img src=x onerror=y>", 'paragraph("a <img src=x onerror=y>")'],
    ["[a](javascript:b) <JavaScript:c>", 'paragraph("[a](javascript:b) <JavaScript:c>")'],
    ["[a](java&#9;script:b)", 'paragraph("[a](java\\tscript:b)")'],
  ])("stores %j", (markdown, expected) => {
    expect(outline(written(markdown, { schema: FULL }))).toBe(expected);
  });

  it("is written back in a conventional form", () => {
    const markdown = [
      "# Title",
      'Some *italic*, **bold** and snake_case, a [link](https://example.com/é?a=1&b=2 "title") and 1 < 2.',
      "- one\n  - nested\n- two",
      "* another list",
      "3. three\n4. four",
      "- [x] done\n- [ ] open",
      "| a | b |\n| :-- | --: |\n| `c\\|d` |  |",
      "> quoted\\\n> line",
      "````js\n```\n````",
      "![alt](a.png)\n",
    ].join("\n\n");
    expect(read(written(markdown, { schema: FULL }))).toBe(markdown);
  });

  it("[FMT91] gives the same document with a byte-order mark, CRLF, tabs and no final newline", () => {
    const clean = written("# A\n\n- b\n    - c\n\n```\nd\ne\n```\n");
    expect(write(clean, "\uFEFF#\tA\r\n\r\n-\tb\r\n\t- c\r\n\r\n```\r\nd\r\ne\r\n```")).toBeUndefined();
  });

  it.each([
    ["a\n\n| a |\n| - |", undefined, "line 3: tables cannot be stored"],
    ["a\n\n![a](b)", undefined, "line 3: images cannot be stored"],
    ["a\nb **`c`**", undefined, 'line 2: the editor schema does not allow "bold" and "code" together'],
    ["a ![a](b)", FULL, "line 1: an image must be on a line of its own"],
    ["[![a](b)](c)", FULL, "stores marks only on text"],
    ["[](a)", FULL, "a link without text"],
    ["---\ntitle: a\n---\nb", FULL, "line 1: front matter"],
    ['+++\ntitle = "a"\n+++\nb', FULL, "line 1: front matter"],
    ["a[^1]\n\n[^1]: note", FULL, "line 3: footnotes"],
    ["a[^1]\n\n[^1]: a longer note", FULL, "line 3: footnotes"],
    ["a\n\n[b]: /c", FULL, 'line 3: the link definition "b" is not used'],
    ["> a|b\n> -|-\n> c|d|e", FULL, "line 3: the table row has more cells"],
    ["- [ ] a\n- b", FULL, "line 2: a task list cannot contain"],
    ["1. [ ] a", FULL, "a numbered list cannot contain tasks"],
    [`${">".repeat(5_000)} a`, FULL, "nested more than 100 levels"],
    ['a\n\n```yarrow-node\n{"type":\n```', FULL, "line 3: the content is not valid JSON"],
    ['```yarrow-node\n{"type":"video"}\n```', FULL, 'line 1: the editor schema has no node type "video"'],
  ])("[CNT4] rejects case %#", (markdown, schema, cause) => {
    expect(() => written(markdown, { schema })).toThrow(cause);
  });
});

describe("ProseMirror JSON", () => {
  it.each([
    [node("bulletList", [paragraph("a")]), 'content[0].content[0]: the editor schema does not allow "paragraph"'],
    [node("bulletList"), '"bulletList" is incomplete'],
    [node("heading", [], { level: "two" }), "invalid attributes"],
    [node("paragraph", [], { colour: "red" }), 'no attribute "colour"'],
    [node("codeBlock", [text("a", "bold")]), 'does not allow the mark "bold"'],
    [paragraph(text("a", "blink")), 'no mark "blink"'],
    [paragraph(text("a", { type: "link", attrs: { href: " javascript:a" } })), "unsafe URL"],
    [paragraph(text("")), "non-empty text"],
    [{ type: "paragraph", children: [] }, 'cannot have the field "children"'],
    [text("a"), "text must be inside a block"],
  ])("[CNT4] rejects case %#", (block, cause) => {
    expect(() => written(node("doc", [block]), { format: "prosemirror" })).toThrow(cause);
  });

  it("is checked against the same rules as Tiptap's StarterKit has", () => {
    const rules = (types) =>
      Object.fromEntries(
        Object.values(types).map(({ name, spec }) => [
          name,
          [
            spec.content,
            spec.group,
            spec.marks,
            spec.excludes,
            spec.inline,
            Object.entries(spec.attrs ?? {}).map(([attr, its]) => [attr, its.default]),
          ],
        ]),
      );
    const ours = new Schema(STARTER_KIT);
    expect([rules(ours.nodes), rules(ours.marks)]).toEqual([rules(starterKit.nodes), rules(starterKit.marks)]);
  });

  it("is not read from a root in another layout", () => {
    const doc = new Y.Doc();
    doc.getXmlFragment("default").insert(0, [new Y.XmlText("as in Lexical")]);
    expect(() => read(doc)).toThrow("not rich text in the layout of Tiptap");
  });
});

describe("an edit in Markdown", () => {
  const annotated = () =>
    typed(
      paragraph("Ask ", mention("ann"), " about ", text("the old plan", comment("1"), comment("2")), " today "),
      paragraph(),
      node("callout", [paragraph("Note")], { id: "c" }),
      paragraph("Last"),
    );

  it("[CNT1] preserves comments, mentions, custom nodes and empty paragraphs, without a configured schema", () => {
    const doc = annotated();
    expect(write(doc, read(doc))).toBeUndefined();
    write(doc, read(doc).replace("old", "very new").replace("Ask", "Tell").replace("Note", "Warning"));
    const runs = 'paragraph("Tell ", mention, " about ", comment(comment("the very new plan")), " today ")';
    expect(outline(doc)).toBe(`${runs}, paragraph, callout(paragraph("Warning")), paragraph("Last")`);
  });

  it("preserves comments in a block that moves or changes its type", () => {
    const doc = typed(
      paragraph(text("a", comment("1"))),
      paragraph("b"),
      paragraph("c"),
      paragraph(text("d", comment("2"))),
    );
    write(doc, "b\n\nc\n\n- a\n\n# d");
    expect(outline(doc)).toBe(
      'paragraph("b"), paragraph("c"), bulletList(listItem(paragraph(comment("a")))), heading(comment("d"))',
    );
  });

  it("keeps a space at the end of a paragraph that gets a line break", () => {
    const doc = typed(paragraph("one two "));
    write(doc, "one\\\ntwo");
    expect(outline(doc)).toBe('paragraph("one", hardBreak, "two ")');
  });

  it("preserves a link's other attributes", () => {
    const doc = typed(paragraph(text("a", { type: "link", attrs: { href: "/old", target: "_self" } })));
    write(doc, "[a](/new)");
    expect(shown(doc).firstChild.firstChild.marks[0].attrs).toMatchObject({ href: "/new", target: "_self" });
  });

  it("[CNT2] keeps typing on the correct side of a word that it replaces", () => {
    for (const clientID of [1, Number.MAX_SAFE_INTEGER - 1]) {
      const doc = typed(paragraph("old"));
      const base = copyOf(doc);
      doc.clientID = clientID;
      type(doc, [paragraph("before old")]);
      type(doc, [paragraph("before old after")]);
      write(doc, "new", { base });
      expect(read(doc)).toBe("before new after\n");
    }
  });

  it("[CNT2] keeps what was typed into blocks that it deletes", () => {
    const list = (...items) =>
      node(
        "bulletList",
        items.map((item) => node("listItem", [paragraph(item)])),
      );
    const doc = typed(node("heading", ["Title"]), paragraph("gone"), list("one", "two"), paragraph("also gone"));
    const base = copyOf(doc);
    type(doc, [node("heading", ["Title"]), paragraph("gone typed"), list("one", "two typed"), paragraph("also gone")]);
    write(doc, "# Title", { base });
    expect(outline(doc)).toBe('heading("Title"), paragraph(" typed"), bulletList(listItem(paragraph(" typed")))');
    shown(doc).check();
  });

  it("[CNT2] finds the right paragraphs when all of them change and their number does too", () => {
    const lines = Array.from({ length: 500 }, (_, at) => `item${at} of part${at} reads so`);
    const doc = typed(...lines.map((line) => paragraph(line)));
    const base = copyOf(doc);
    type(
      doc,
      lines.map((line, at) => paragraph(`${line} typed${at}`)),
    );
    const added = Array.from({ length: 100 }, (_, at) => `intro ${at}`);
    write(doc, [...added, ...lines.map((line) => `The ${line}`)].join("\n\n"), { base });
    expect(read(doc)).toBe(`${[...added, ...lines.map((line, at) => `The ${line} typed${at}`)].join("\n\n")}\n`);
  });
});

it.each([
  ["Inn\n\n$$\n\nHotel\n\n$$$\n\nHostel\n\n$$\n"],
  ["\\[in `D:\\Photos`\\]\n"],
  ["---\n\nÀ tous: fermé\n\n---\n", "---\nÀ tous: fermé\n\n---"],
  ["Price:\n\n$$\n\ncheap\n"],
  ["\\[To do: run `x = 1`\\]\n"],
  ["---\n\n# Title\n\nTime, place: here\n\n---\n", "---\n# Title\n\nTime, place: here\n\n---"],
  ["---\n\n**Note**: hello\n\n---\n", "---\n**Note**: hello\n\n---"],
])("[FMT3] %j is neither math nor front matter", (expected, source = expected) => {
  expect(read(written(source))).toBe(expected);
});

it.each([
  ["Tiptap", typed],
  [
    "BlockNote",
    (...blocks) => {
      const containers = blocks.map((block, id) => node("blockContainer", [block], { id }));
      return written(node("doc", [node("blockGroup", containers)]), { format: "prosemirror", check: false });
    },
  ],
])("[CNT1] adjacent blocks that are embedded because Markdown would alter them are not recreated in %s", (_, make) => {
  const code = (language, words) => node("codeBlock", [words], { language });
  const doc = make(code("a\nb", "\r"), code("c\nd", "\r\r"), paragraph("\r*"), code("e\nf", "-"), paragraph("End."));
  const markdown = read(doc);
  expect(markdown.match(/yarrow-node/g).length).toBeGreaterThan(2);
  expect(write(doc, markdown)).toBeUndefined();
  expect(Y.decodeUpdate(write(doc, `${markdown}\nMore.`)).ds.clients.size).toBe(0);
});
