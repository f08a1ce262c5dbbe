/** Documents as Markdown files: front matter, the syntax of other programs, and what a file lacks. */
import MarkdownIt from "markdown-it";
import { expect, it } from "vitest";
import * as Y from "yjs";
import { editFile, editRoot, recordEdit, renderFile, renderRoot } from "../src/algorithms.ts";
import { FULL, mention, node, paragraph, typed } from "./editor.ts";

const EDIT = { root: undefined, format: "markdown", schema: undefined, check: true, lossy: true };

function write(source, { doc = new Y.Doc(), apply = editFile, ...options } = {}) {
  const parts = [Y.encodeStateAsUpdate(doc)];
  const target = { name: "page", incarnation: 1, fence: new Set(), current: parts, base: parts };
  const { update, changed, result } = recordEdit(target, (base, draft) =>
    apply(base, { ...EDIT, source, ...options }, draft),
  );
  if (update !== undefined) Y.applyUpdate(doc, update);
  return { doc, changed, ...result };
}

it.each([
  "---\ntags:\n  - a\n---\n\n",
  "---\n---\n",
  "---\n# Only a comment\n...\n",
  "---\n\ntitle: After a blank line\n\n---\n",
  "\n---\ntitle: Late\n---\n",
  '+++\n[params]\nkey = "a"\n+++\n\n\n',
  '{\n  "params": {\n    "a": 1\n  }\n}\n\n',
])("[MOV20] the front matter %j is kept as it is, outside the rich text", (front) => {
  const { doc, warnings } = write(`${front}# Title\n`);
  expect([warnings, doc.getText("frontMatter").toJSON()]).toEqual([[], front]);
  expect(renderRoot(doc, undefined, "markdown").text).toBe("# Title\n");
  expect(renderFile(doc, undefined)).toEqual({ text: `${front}# Title\n`, omissions: [], notes: [] });
  expect(write(`${front}# Title\n`, { doc }).changed).toBe(false);
  write("# Title\n", { doc });
  expect(renderFile(doc, undefined)).toEqual({ text: "# Title\n", omissions: [], notes: [] });
});

it("[MOV20] rules are not front matter, in either direction", () => {
  expect(renderRoot(write("---\n\nSlide one\n\n---\n").doc, undefined, "markdown").text).toContain("Slide one");
  const text = "***\n\nNote: between rules\n\n---\n";
  expect(renderFile(write(text).doc, undefined).text).toBe(text);
});

it("[MOV20] front matter that an application has spoiled is named instead of written", () => {
  const { doc } = write("---\na: 1\n---\nText\n");
  doc.getText("frontMatter").delete(0, 4);
  expect(renderFile(doc, undefined)).toEqual({
    text: "Text\n",
    omissions: [expect.stringContaining("frontMatter")],
    notes: [],
  });
});

it.each([
  "==Marked== text, [@doe, p. 3], [due:: today] and a note^[inline] ^block-1",
  "![[Map.png|300]] [[Page#Part|alias]] #tag %%hidden%%",
  'See [[Page]]: and [it]({{< ref "a.md" >}})',
  "# 1. Introduction",
  "\\[x\\]: javascript:run()",
  "> [!tip]- Title\n> Body",
  ":::info  \nA notice  \n:::",
  '{{< figure src="_a/b.png" >}} {{% param "x" %}} ~5 * 3',
  "\\*not emphasis\\* and \\<b>not HTML\\</b>",
  "\\[x\\](javascript:run())",
  "```\n\\[ \\_ \\\n```",
])("[MOV20] %j is exported as it was imported", (text) => {
  expect(renderFile(write(text).doc, undefined).text).toBe(`${text}\n`);
});

it("[MOV19] names the attributes that a file lacks, but no defaults or ids", () => {
  const root = "document-store";
  const { doc } = write(
    "# Title\n\n3. item\n\n| a |\n| :-: |\n| [b](c) |\n\n![alt](a.png)\n\n- [ ] task\n\n```js\ncode\n```",
    { root },
  );
  expect(renderFile(doc, undefined).omissions).toEqual([]);
  doc.getXmlFragment(root).get(0).get(0).get(0).setAttribute("textColor", "red");
  expect(renderFile(doc, undefined).omissions).toEqual(['the attribute "textColor" of "heading"']);
  expect(() => renderFile(doc, "default")).toThrow("but in document-store");
  expect(renderFile(write("Text", { apply: editRoot, format: "text" }).doc, undefined)).toBeUndefined();
});

it.each([
  "A gap of 3 $\\mu$m, and the $n_{i}$th",
  "- ==Soon== today\n- Match `x\\.y` and $a\\_b$\n- \\*stars\\*\n- \\[x\\](y)",
  "==Soon== but \\*not emphasis\\*",
  "- \\[x\\] no task\n- ==Soon==",
  "Take $x_1$ if [a = b], \\*always\\*",
  "| operator |\n| --- |\n| \\|= |\n| \\|\\*a\\* |",
  "Two reasons[^a]: cost[^2]\n\n[^a]: See [this](https://example.org).\n\n[^2]: Estimated\n\n> A quote",
])("[MOV25] %j is exported without further backslashes", (text) => {
  const { doc, warnings } = write(text, { schema: FULL });
  expect(warnings).toEqual([]);
  expect(renderFile(doc, undefined).text).toBe(`${text}\n`);
});

it.each([
  "[^1]: javascript:run()",
  "[^1]: < javascript:run()>",
  "[^1]: &#106;avascript:run()",
  "[^1]: [a]: javascript:run()",
  "[a = b] [x](javascript:run())",
  "[\\[a^2\\]]: javascript:run()",
  "==a== \\<img src=x>",
])("[MOV25] the typed text %j stays text for a parser that accepts every link", (words) => {
  const doc = typed(paragraph("See[^1]"), paragraph(words));
  const { text } = renderFile(doc, undefined);
  const parser = new MarkdownIt({ html: true });
  parser.validateLink = () => true;
  expect(parser.render(text).match(/<\w+/g)).toEqual(["<p", "<p"]);
  expect(write(text, { doc }).changed).toBe(false);
});

it.each([
  ["Pasted\u00a0", 1, "spaces at the end"],
  ["One<BR />two", 1, "line break"],
  ["One\n\n<br/>\n\nTwo", 3, "left out"],
  ["[a]\n\n[a]: /b\n[a]: /b", 4, "repeated"],
  ["---\na: 1\n---\n!!! tip\n    Body", 5, "indentation"],
  ["!!! tip\n\n    Body", 3, "indentation"],
  ["- {{< code >}}\n  a:\n    b: 1", 3, "indentation"],
  ["A[^1]\n\n[^1]: Note", 3, "footnote"],
])("[MOV24] %j has a note and no warning", (text, line, words) => {
  const { doc, warnings, notes } = write(text);
  expect({ warnings, notes }).toEqual({ warnings: [], notes: [{ line, message: expect.stringContaining(words) }] });
  expect(write(text, { doc }).changed).toBe(false);
});

it.each(["[^1]: One\ntwo", "[^1]: One\n\n    Two", "[a]: /unused", "<br/>\n*raw*"])(
  "[MOV24] %j has a warning",
  (text) => {
    expect(write(text).warnings).toHaveLength(1);
  },
);

it("[MOV24] ordinary indentation has no note, and a page with <br/> as text stays equal to its file", () => {
  expect(write("- One\n  two\n  - three\n\nCode:\n\n    run()").notes).toEqual([]);
  expect(write("One\n\n<br/>", { doc: typed(paragraph("One"), paragraph("<br/>")) }).changed).toBe(false);
});

const cell = (words, attrs = {}, type = "tableCell") => node(type, [paragraph(words)], attrs);
const header = (words, attrs = {}) => cell(words, attrs, "tableHeader");
const cellWith = (...blocks) => node("tableCell", blocks);
const table = (...rows) =>
  node(
    "table",
    rows.map((cells) => node("tableRow", cells)),
  );

it.each([
  ["two paragraphs", [[cell("c"), cellWith(paragraph("d"), paragraph("e"))]], "| c | d<br>e |"],
  ["an empty paragraph", [[cell("c"), cellWith(paragraph("d"), paragraph())]], "| c | d |"],
  ["a header column and an aligned cell", [[header("c"), cell("d", { align: "right" })]], "| c | d |"],
  [
    "merged cells",
    [[cell("c", { rowspan: 2 }), cell("d")], [cell("e")], [cell("f", { colspan: 2 })]],
    "| c | d |\n|  | e |\n| f |  |",
  ],
  [
    "other blocks",
    [
      [
        cellWith(node("orderedList", [node("listItem", [paragraph("c")])]), node("image", [], { src: "d.png" })),
        cellWith(node("codeBlock", ["e\nf"])),
      ],
    ],
    "| 1. c<br>![](d.png) | `e`<br>`f` |",
  ],
])("[MOV26] a table with %s is named, or flattened on request", (_, rows, expected) => {
  const doc = typed(table([header("a"), header("b")], ...rows));
  const exact = renderFile(doc, undefined);
  expect(exact.notes).toEqual([expect.stringContaining("--flatten-tables")]);
  expect(write(exact.text, { doc, schema: FULL }).changed).toBe(false);
  expect(renderFile(doc, undefined, { flattenTables: true })).toEqual({
    text: `| a | b |\n| --- | --- |\n${expected}\n`,
    omissions: [],
    notes: [expect.stringContaining("flattened")],
  });
});

it("[MOV26] a table of BlockNote is flattened too", () => {
  const text = "| a | b |\n| --- | --: |\n| c | d |\n";
  const { doc } = write(text, { root: "document-store" });
  const [first] = doc.getXmlFragment("document-store").querySelectorAll("tableCell");
  first.setAttribute("textAlignment", "center");
  expect(renderFile(doc, undefined).text).toContain("yarrow-node");
  expect(renderFile(doc, undefined, { flattenTables: true })).toMatchObject({ text, omissions: [] });
});

it("[MOV26] nodes that stay JSON are named", () => {
  const doc = typed(paragraph(mention("ann")), node("blockquote", [table([header("a", { colspan: 1e9 })])]));
  expect(renderFile(doc, undefined, { flattenTables: true }).notes).toEqual([
    'the node "mention" is written as JSON',
    'the node "table" is written as JSON',
  ]);
});
