/** Markdown as people write it: other dialects, CJK emphasis, and the lossy mode for what a schema lacks. */
import * as fc from "fast-check";
import MarkdownIt from "markdown-it";
import { describe, expect, it } from "vitest";
import { rounds } from "@yarrow/testing/rounds";
import { Differences } from "../src/formats/markdown/markdown-differences.ts";
import { applyMarkdown } from "../src/formats/markdown/markdown-edit.ts";
import { EditorSchema } from "../src/schema/editor-schema.ts";
import { WARNINGS_MAX } from "../src/limits.ts";
import { FULL, node, paragraph, read, shown, typed, write, written } from "./editor.ts";
import { basic, blockNote, commonMark, tiptap } from "./editors.ts";

const STARTER = { ...tiptap, spec: undefined };
const EDITORS = { starter: STARTER, tiptap, basic, commonMark, blockNote };

function warningsOf(source, spec, isLossy) {
  const schema = new EditorSchema(spec, { document: node("doc"), root: "default", format: "markdown" });
  return applyMarkdown({ source, schema, isLossy, seed: () => "0".repeat(20) }, () => {});
}

describe("syntax of other dialects", () => {
  it.each([
    String.raw`Since $a_1 * b^{*} < \{c\}$ and $$x_i \\ y_*$$ hold.`,
    String.raw`Take \(n\) and \(k_1 * k_2\), so that \[e = \frac{1}{2}\].`,
    "$$\n\\sum_i x_i \\\\\n- y_i\n=\n  z\n$$",
    "\\[\na_1 * b_1\n\\]",
    "- $$\n  a_1\n  $$",
    "> [!TIP]\n> Save *often*.",
    "> [!faq]- Why?\n> Because.\n>\n> More.",
    "Read [[Plan_A|the plan]], ![[chart.png]] and [[a#b]].",
    "Open https://example.com/~ann/__init__.py?a=1&b=_2 today.",
    "| a |\n| --- |\n| b<br>$c_1 \\| d$ |",
    "It costs $5, or **$6** with $HOME set.",
  ])("[FMT3] comes back as it was written: %j", (markdown) => {
    for (const { spec, root } of [tiptap, blockNote])
      expect(read(written(markdown, { schema: spec, root }))).toBe(`${markdown}\n`);
  });

  it.each([
    [String.raw`\[optional\] \(see above\) file\(s\)`, "[optional] (see above) file(s)"],
    ["[[1]](/a) and [[2]]\n\n[2]: /b", "[1] and [2]"],
    ["$a or **b** or c$", "$a or b or c$"],
  ])("is not mistaken in %j", (markdown, text) => {
    expect(shown(written(markdown)).textContent).toBe(text);
  });

  it.each([
    ["---\nключ: значение\n---\n\na", "line 1: front matter"],
    ["a\n\n$$\nb\n\nc\n$$", "line 3: math cannot be stored"],
    ["a\n$\\alpha <b c> d$", "line 2: math cannot be stored"],
  ])("[FMT3] is rejected if it could not come back: %j", (markdown, cause) => {
    expect(() => written(markdown)).toThrow(cause);
  });

  it("never lets a user's text become HTML, a link or code in another renderer", async () => {
    const renderer = new MarkdownIt({ html: true });
    const pieces = String.raw`$ $$ \( \) \[ \] [[ ]] [ ] ( ) < > <b <i> x=1 \alpha ^ [!a] http://a : / a * _`.split(
      " ",
    );
    const line = fc
      .array(fc.constantFrom(...pieces, " ", "`"), { minLength: 1, maxLength: 8 })
      .map((parts) => parts.join(""));
    const property = fc.property(fc.array(line, { minLength: 1, maxLength: 3 }), fc.boolean(), (lines, isQuoted) => {
      const block = paragraph(...lines.flatMap((words) => [node("hardBreak"), words]).slice(1));
      const doc = typed(isQuoted ? node("blockquote", [block]) : block);
      const markdown = read(doc);
      expect(renderer.render(markdown)).not.toMatch(/<(?:a|b|i|img)\b|<code>/);
      expect(write(doc, markdown)).toBeUndefined();
    });
    await fc.assert(property, { numRuns: rounds(300) });
  });
});

describe("emphasis next to CJK punctuation", () => {
  it.each([
    ["**注意：**保存", 'bold("注意："), "保存"'],
    ["これは*「重要」*です", '"これは", italic("「重要」"), "です"'],
    ["**(비고)**는 ~~删除。~~后", 'bold("(비고)"), "는 ", strike("删除。"), "后"'],
    ["𠮷**“a”**𠮷", '"𠮷", bold("“a”"), "𠮷"'],
    ["中 ** 文 ** a**(b)**c", '"中 ** 文 ** a**(b)**c"'],
  ])("[FMT3] is recognized in %j", (markdown, expected) => {
    expect(shown(written(markdown)).firstChild.toString()).toBe(`paragraph(${expected})`);
  });
});

describe("a lossy write", () => {
  it.each([
    ["starter", "a\n[![CI](ci.svg)](/ci)", "a [CI](/ci)", [2]],
    ["tiptap", "[![CI](ci.svg)](/ci)", "![CI](ci.svg)", [1]],
    ["tiptap", "See:\n![a](b.png)", "See:\n\n![a](b.png)", [2]],
    ["tiptap", "a ![](b.png) c", "a [b.png](b.png) c", [1]],
    ["starter", "`a\nb`\n[`c`](/d) **`e`**", "`a b` [c](/d) `e`", [3, 3]],
    ["starter", "a|b\n-|-\n*c*|d|e", "a | b\n\n*c* | d", [1, 3]],
    ["starter", "- [x] a", "- \\[x\\] a", [1]],
    ["tiptap", "- [x] a\n- b", "- [x] a\n\n* b", [2]],
    ["tiptap", "1. [ ] a", "1. \\[ \\] a", [1]],
    ["starter", "---\na: b\n---\n\n[](/c)", "```yaml\na: b\n```\n\n[/c](/c)", [1, 5]],
    ["starter", "a[^1]\n[^1]: note\n\n[b]: /c", "a\\[^1\\]\n\n\\[^1\\]: note", [2, 4]],
    ["basic", "2. ~~a~~\n\n   ```js\n   b\n   ```", "2\\. a\n\n```\nb\n```", [1, 1, 3]],
    ["commonMark", "a<br>b\n===", "# a b", [1]],
    ["blockNote", '[a](/b "c")', "[a](/b)", [1]],
    ["blockNote", "1. a\n\n1) b", "1. a\n2. b", [3]],
  ])("[FMT92, FMT93] stores the closest match in %s for %j", (name, markdown, expected, lines) => {
    const { spec: schema, root } = EDITORS[name];
    const options = { schema, root: schema && root };
    expect(() => written(markdown, options)).toThrow(/^line \d+: .*lossy=true/);
    const doc = written(markdown, { ...options, lossy: true });
    EDITORS[name].open(doc);
    expect(read(doc)).toBe(`${expected}\n`);
    expect(warningsOf(markdown, schema, true).map(({ line }) => line)).toEqual(lines);
  });

  it.each([
    ["| a |\n| --- |\n| b<br/>c |", [3]],
    ["| a<BR>b |\n| --- |\n| c<br> |", [1, 3]],
    ["a\n\n# b<br />c", [3]],
    ["| a |\n| --- |\n| b<br>c |", []],
    ["# a<br>b", []],
    ["a\n\n&nbsp;\n\nb&nbsp;", [3, 5]],
  ])("[FMT4] warns of each line break and space that is read back differently in %j", (markdown, lines) => {
    expect(warningsOf(markdown, FULL, true).map(({ line }) => line)).toEqual(lines);
    expect(read(written(markdown, { schema: FULL })) === `${markdown}\n`).toBe(lines.length === 0);
  });

  it("[FMT4] accepts any mix of constructs for every editor, and keeps every word", async () => {
    const inline = fc.constantFrom(
      "W",
      "[`W`](/a)",
      "**![W](b)**",
      "[![W](c)](/d 'e')",
      "~~*W*~~",
      "W<br>W",
      "<i>W</i>",
    );
    const line = fc.array(inline, { minLength: 1, maxLength: 3 }).map((parts) => parts.join(" "));
    const prefix = fc
      .array(fc.constantFrom("> ", "- ", "3. ", "- [x] "), { maxLength: 2 })
      .map((parts) => parts.join(""));
    const block = fc.oneof(
      fc.tuple(prefix, fc.constantFrom("", "# "), line).map((parts) => parts.join("")),
      fc.tuple(line, line).map(([head, cell]) => `| ${head} |\n|:-:|\n| ${cell} |`),
      fc.constantFrom("---", "```js\nW\nW\n```", "- [ ] W\n  1. W\n\n     > W"),
    );
    const property = fc.property(
      fc.array(block, { minLength: 1, maxLength: 4 }),
      fc.constantFrom(...Object.values(EDITORS)),
      (blocks, editor) => {
        const markdown = blocks.join("\n\n");
        const doc = written(markdown, { schema: editor.spec, root: editor.root, lossy: true });
        expect(JSON.stringify(editor.open(doc)).match(/W/g)?.length).toBe(markdown.match(/W/g)?.length);
      },
    );
    await fc.assert(property, { numRuns: rounds(150) });
  });

  it("[FMT91] is not needed for HTML, which is stored as text with a warning", () => {
    expect(warningsOf("<hr>\n\na\n<b>c", FULL, false)).toEqual([
      { line: 1, message: 'the HTML "<hr>" was stored as text' },
      { line: 4, message: 'the HTML "<b>" was stored as text' },
    ]);
  });

  it("is not offered for a fault that it would not repair", () => {
    expect(() => written('```yarrow-node\n{"type":"video"}\n```')).toThrow(/"video"$/);
  });

  it("counts the warnings that exceed the limit", () => {
    const differences = new Differences(true);
    for (let line = 1; line <= WARNINGS_MAX + 2; line++) differences.warn(line, "a");
    expect(differences.warnings.at(-1)).toEqual({
      line: WARNINGS_MAX + 1,
      message: "2 more differences are not listed",
    });
  });
});
