/** Markdown for editors other than Tiptap, judged by their own schemas and converters. */
import * as fc from "fast-check";
import { defaultMarkdownParser } from "prosemirror-markdown";
import { Schema } from "prosemirror-model";
import { describe, expect, it } from "vitest";
import * as Y from "yjs";
import { LONG } from "@yarrow/testing/rounds";
import { BLOCKNOTE } from "../src/schema/blocknote.ts";
import { FULL, copyOf, node, paragraph, read, text, write, written } from "./editor.ts";
import { basic, blockNote, classic, commonMark } from "./editors.ts";

const page = (...blocks) => `${blocks.join("\n\n")}\n`;

describe("BlockNote", () => {
  const MARKDOWN = page(
    "## Trip",
    "Pack **warm** [clothes](/list)\\\nand `rope`.",
    "- boots\n  - laces\n- gloves",
    "* [x] tent\n* [ ] stove",
    "3. walk\n4. rest",
    "> Quoted\n>\n> twice",
    "```js\nlet a\n```",
    "```\nplain\n```",
    "---",
    '![Map](map.png "The route")',
    "| day | place |\n| --- | --: |\n| 1 | hut |",
    "|  |\n| --- |\n| no header |",
  );
  const summary = (blocks) =>
    blocks.map(({ type, children }) => (children.length > 0 ? [type, summary(children)] : type));

  it.each([
    ["configured", { schema: blockNote.spec, root: "page" }],
    ["detected from the root's name", { root: blockNote.root }],
  ])("[FMT1] gets its own blocks from Markdown, with a schema that is %s", (_, options) => {
    expect(read(written(MARKDOWN, options))).toBe(MARKDOWN);
    const doc = written(MARKDOWN, { ...options, root: blockNote.root });
    blockNote.open(doc);
    const blocks = blockNote.toBlocks(doc);
    expect(summary(blocks).join(" ")).toBe(
      "heading paragraph bulletListItem,bulletListItem bulletListItem checkListItem checkListItem numberedListItem " +
        "numberedListItem quote,paragraph codeBlock codeBlock divider image table table",
    );
    expect(blocks[6].props.start).toBe(3);
    expect(blocks[12].props).toMatchObject({ url: "map.png", name: "Map", caption: "The route" });
    expect(blocks.slice(13).map(({ content }) => content.headerRows)).toEqual([1, undefined]);
    expect(new Set(blocks.map(({ id }) => id)).size).toBe(blocks.length);
    expect(read(blockNote.fromBlocks(blocks))).toBe(MARKDOWN);
  });

  it("[FMT1] keeps ids, colours and the blocks that Markdown lacks when text is edited", () => {
    const doc = blockNote.fromBlocks([
      { type: "paragraph", props: { textColor: "red" }, content: "Pack the old boots" },
      { type: "paragraph" },
      { type: "video", props: { url: "a.mp4" } },
      { type: "paragraph", content: "Parent", children: [{ type: "paragraph", content: "Child" }] },
      { type: "checkListItem", content: "Buy rope" },
    ]);
    const before = JSON.stringify(blockNote.toBlocks(doc));
    write(doc, read(doc).replace("old boots", "new boots").replace("[ ]", "[x]"));
    const expected = before.replace("old boots", "new boots").replace('"checked":false', '"checked":true');
    expect(JSON.stringify(blockNote.toBlocks(doc))).toBe(expected);
  });

  it("[CNT3] gets the same ids from a repeated write, and new ones from the next", () => {
    const doc = blockNote.fromBlocks([{ type: "paragraph", content: "one" }]);
    const base = copyOf(doc);
    write(doc, "one\n\ntwo", { base });
    write(doc, "one\n\ntwo", { base });
    write(doc, "three\n\none\n\ntwo");
    expect(new Set(blockNote.toBlocks(doc).map(({ id }) => id)).size).toBe(3);
    expect(read(doc)).toBe(page("three", "one", "two"));
  });

  it("refuses Markdown that embeds the whole group of blocks", () => {
    const doc = blockNote.fromBlocks([{ type: "paragraph", content: "one" }]);
    const markdown = page("```yarrow-node\n" + JSON.stringify(blockNote.open(doc).toJSON().content[0]) + "\n```");
    expect(() => write(doc, markdown, { check: false })).toThrow("line 1: the document is one embedded blockGroup");
  });

  it("keeps one empty block when everything is deleted", () => {
    const doc = blockNote.fromBlocks([{ type: "heading", content: "one" }]);
    write(doc, "");
    expect(blockNote.open(doc).toString()).toBe("doc(blockGroup(blockContainer(paragraph)))");
    expect(read(doc)).toBe("");
  });

  it("[CNT1] [FMT1] opens random documents after they are rewritten into each other", LONG, async () => {
    const content = fc.constantFrom("", "a", "b c", "- d", "e\nf", [
      { type: "text", text: "g", styles: { bold: true } },
    ]);
    const { block } = fc.letrec((tie) => ({
      block: fc.record({
        type: fc.constantFrom(
          "paragraph",
          "heading",
          "quote",
          "bulletListItem",
          "numberedListItem",
          "checkListItem",
          "toggleListItem",
        ),
        content,
        children: fc.oneof({ maxDepth: 2 }, fc.constant([]), fc.array(tie("block"), { maxLength: 3 })),
      }),
    }));
    const docs = fc.array(block, { minLength: 1, maxLength: 5 });
    const property = fc.property(docs, docs, (old, wanted) => {
      const doc = blockNote.fromBlocks(old);
      expect(write(doc, read(doc))).toBeUndefined();
      const markdown = read(blockNote.fromBlocks(wanted));
      write(doc, markdown);
      blockNote.open(doc);
      expect(write(doc, markdown)).toBeUndefined();
    });
    await fc.assert(property, { numRuns: 50 });
  });

  it("is checked against the same rules as its default schema has", () => {
    const rules = ({ nodes, marks }) =>
      Object.fromEntries(
        [...Object.values(nodes), ...Object.values(marks)].map(({ name, spec }) => {
          const attrs = Object.entries(spec.attrs ?? {}).map(([attr, its]) => [attr, its.default ?? null]);
          return [name, [spec.content, spec.group, spec.excludes, Object.fromEntries(attrs)]];
        }),
      );
    const expected = rules(blockNote.defaultSchema);
    // Stored documents have this attribute of earlier editors.
    for (const type of ["audio", "image", "video"]) expected[type][3].showPreview = true;
    expect(rules(new Schema(BLOCKNOTE))).toEqual(expected);
  });
});

describe("ProseMirror's classic names", () => {
  const MARKDOWN = page(
    "# Title",
    "Some **strong**, *emphasized* and [`linked`](/a) text\\\nwith ![an image](a.png).",
    "- one\n  - nested",
    "3. three",
    "```js\nlet a\n```",
    "---",
    "> Quoted",
  );
  const options = { schema: commonMark.spec, root: commonMark.root };

  it("[FMT1] get the document that prosemirror-markdown makes of the same Markdown", () => {
    const expected = defaultMarkdownParser.parse(MARKDOWN);
    const withoutSpacing = (doc) => JSON.stringify(doc).replaceAll(/"tight":\w+/g, "");
    expect(withoutSpacing(commonMark.open(written(MARKDOWN, options)))).toBe(withoutSpacing(expected));
    expect(read(commonMark.type(new Y.Doc(), expected))).toBe(MARKDOWN);
  });

  it("[FMT1] are edited without a configured schema, as far as the document shows them", () => {
    const doc = commonMark.type(new Y.Doc(), defaultMarkdownParser.parse(MARKDOWN));
    expect(write(doc, MARKDOWN)).toBeUndefined();
    const changed = `${MARKDOWN.replace("3.", "7.").replace("js", "ts").replace("one", "**one**")}\n1. *new*\n`;
    write(doc, changed);
    expect(read(commonMark.type(new Y.Doc(), commonMark.open(doc)))).toBe(changed);
  });

  it("[FMT1] include Outline's names for tasks, tables and code", () => {
    const cell = { content: "paragraph+", attrs: { alignment: { default: null } } };
    const schema = JSON.stringify({
      nodes: {
        doc: { content: "block+" },
        paragraph: { content: "inline*", group: "block" },
        checkbox_list: { content: "checkbox_item+", group: "block" },
        checkbox_item: { content: "block+", attrs: { checked: { default: false } } },
        table: { content: "tr+", group: "block" },
        tr: { content: "(th | td)*" },
        th: cell,
        td: cell,
        text: { group: "inline" },
      },
      marks: { code_inline: {}, strikethrough: {} },
    });
    const markdown = page("- [x] `a`", "| ~~b~~ |\n| --: |\n| c |");
    const doc = written(markdown, { schema });
    expect(doc.getXmlFragment("default").toJSON()).toMatch(
      /<checkbox_item checked="true">.*<code_inline>.*<td alignment="right">/,
    );
    expect(read(doc)).toBe(markdown);
  });
});

describe("the schema of a document from an unknown editor", () => {
  const link = { type: "link", attrs: { href: "/a" } };
  const stored = (editor, root, ...content) => {
    const doc = new Y.Doc();
    const source = editor.type(new Y.Doc(), node("doc", [paragraph(...content, " valve")]));
    doc.getXmlFragment(root).insert(0, [source.getXmlFragment(editor.root).get(0).clone()]);
    return doc;
  };

  it.each([
    ["a classic mark", stored(basic, "default", text("Hot", "em")), undefined],
    ["a classic mark, although Tiptap's schema is configured", stored(basic, "default", text("Hot", "em")), FULL],
    ["a link without Tiptap's attributes", stored(basic, "default", text("Hot", link)), undefined],
  ])("[FMT2] is not taken for Tiptap's if it has %s", (_, doc, schema) => {
    for (const added of ["**bold**", "- list", "---"])
      expect(() => write(doc, `${read(doc)}\n${added}`, { schema })).toThrow("does not appear to be from Tiptap");
    write(doc, `${read(doc)}\nMore text`, { schema });
    expect(read(doc)).toContain("More text");
  });

  it.each([
    ["a new root with y-prosemirror's name", "prosemirror", []],
    ["plain text in that root", "prosemirror", [paragraph("Hot")]],
    ["a custom node with an underscore", "default", [node("my_note", [paragraph("Hot")])]],
    ["a custom mark with an underscore", "default", [paragraph(text("Hot", "my_mark"))]],
    ["only custom nodes", "default", [node("title", ["Hot"])]],
  ])("[FMT90] is taken for Tiptap's if it has nothing but %s", (_, root, blocks) => {
    const doc = written(node("doc", blocks), { format: "prosemirror", root, check: false });
    write(doc, `${read(doc)}\n- **new**`, { root });
    expect(doc.getXmlFragment(root).toJSON()).toContain("<bulletlist><listitem><paragraph><bold>new");
  });

  it("[FMT2] gets none of Tiptap's names from a lossy write to y-prosemirror's root", () => {
    const doc = stored(basic, "prosemirror", "Hot");
    write(doc, `${read(doc)}\n- **new**`, { lossy: true });
    expect(basic.open(doc).toString()).toBe('doc(paragraph("Hot valve"), paragraph("- new"))');
  });

  it("[FMT90] is BlockNote's if it has BlockNote's structure, whatever is configured", () => {
    for (const schema of [undefined, FULL, classic.spec]) {
      const doc = blockNote.fromBlocks([{ type: "paragraph", content: "one" }]);
      write(doc, "one\n\n- two", { schema });
      expect(blockNote.toBlocks(doc).map(({ type }) => type)).toEqual(["paragraph", "bulletListItem"]);
    }
  });

  it("[FMT2] accepts ProseMirror JSON with neutral names, but not with Tiptap's", () => {
    const doc = stored(basic, "prosemirror", text("Hot", "strong"));
    const json = (...blocks) => node("doc", [paragraph(text("Hot", "strong")), ...blocks]);
    write(doc, json(node("heading", ["Title"], { level: 2 })), { format: "prosemirror" });
    expect(basic.open(doc).toString()).toBe('doc(paragraph(strong("Hot")), heading("Title"))');
    expect(() => write(doc, json(paragraph(text("a", "bold"))), { format: "prosemirror" })).toThrow('mark "bold"');
  });
});
