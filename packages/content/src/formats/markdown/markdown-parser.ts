/**
 * Parses CommonMark, with GitHub's tables, task lists and strikethrough, into nodes whose types are roles (see
 * `editor-names.ts`). Whatever the nodes cannot represent is reported with its line. Raw HTML and links with unsafe URLs
 * become plain text.
 *
 * This uses markdown-it directly, because prosemirror-markdown's parser silently drops nodes that do not fit a schema.
 */
import type { Token } from "markdown-it";
import { LINK_CHARACTERS_MAX, NODES_MAX } from "../../limits.ts";
import { checkParseMemory } from "./parse-memory.ts";
import {
  checkFootnote,
  checkIndentation,
  checkReferences,
  checkTableRow,
  findFrontMatter,
  isOnlyBreakTags,
} from "./markdown-checks.ts";
import { offeringLossy } from "./markdown-differences.ts";
import type { Differences } from "./markdown-differences.ts";
import { Tokenizer, unescape } from "./markdown-tokenizer.ts";
import { ALERT, hasUnstorableMath } from "./markdown-verbatim.ts";
import {
  NO_ATTRS,
  NONE,
  countOf,
  element,
  invalidContent,
  isText,
  quoted,
  textRun,
  tooLarge,
  tooManyNodes,
} from "../../model/nodes.ts";
import type { Attrs, RichMark, RichNode } from "../../model/nodes.ts";
import { checkUnmarked, embeddedNode } from "../parse-json.ts";

/** The info string of a code fence, and the URL scheme of an image, that embeds a node as JSON. */
export const EMBED = "yarrow-node";

const UNSAFE_LINK = /(?:\]\(|<)(?:javascript|vbscript|file|data):/i;
const MATH_PROBLEM = "math cannot be stored with blank lines in it, or with text that looks like HTML, a link or code";
const MATH_HINT = 'Put it in a code block with the language "math".';

const CONTAINERS: Readonly<Record<string, string>> = {
  paragraph_open: "paragraph",
  heading_open: "heading",
  blockquote_open: "blockquote",
  bullet_list_open: "bulletList",
  ordered_list_open: "orderedList",
  list_item_open: "listItem",
  table_open: "table",
  tr_open: "tableRow",
  th_open: "tableHeader",
  td_open: "tableCell",
};

const EMPHASIS: Readonly<Record<string, RichMark>> = {
  strong_open: { type: "bold", attrs: NO_ATTRS },
  em_open: { type: "italic", attrs: NO_ATTRS },
  s_open: { type: "strike", attrs: NO_ATTRS },
};
const CODE: RichMark = { type: "code", attrs: NO_ATTRS };

export interface MarkdownTarget {
  /** Replaces a paragraph that contains only images by those images. */
  readonly hasBlockImages: boolean;
  /** The editor stores only the items of lists, so it can mix them, but cannot keep adjacent lists apart. */
  readonly hasFlatLists: boolean;
  /** Every line end inside a paragraph is a line break. */
  readonly lineBreaks?: boolean | undefined;
  /** Leaves out a block that has only `<br>` tags, instead of storing it as text. */
  readonly skipsBreakTags?: boolean | undefined;
}

/**
 * Returns a `doc` node. If `differences` is lossy, images may have marks, which `markdown-lossy.ts` resolves. Errors:
 * YARROW_CONTENT_INVALID, YARROW_UPDATE_TOO_LARGE.
 */
export function parseMarkdown(markdown: string, target: MarkdownTarget, differences: Differences): RichNode {
  const source = markdown.replace(/^\uFEFF/, "").replaceAll(/\r\n?/g, "\n");
  const front = findFrontMatter(source);
  if (front === undefined) return element("doc", NO_ATTRS, new TreeBuilder(source, target, differences).build());
  const hint = "Remove it, and write its fields as JSON to another root, such as root=meta.";
  differences.lose(1, "front matter cannot be stored in rich text", "it became a code block", hint);
  // Blank lines take its place, so that line numbers stay the same.
  const rest = "\n".repeat(countOf(front.text, "\n") + 1) + source.slice(front.length);
  const blocks = new TreeBuilder(rest, target, differences).build();
  return element("doc", NO_ATTRS, [codeBlock(front.language, front.text, 1), ...blocks]);
}

/** Whether the editor needs an empty paragraph before these children: list items start with one, and no node is empty. */
export function needsFiller(type: string, first: string | undefined): boolean {
  if (type === "listItem" || type === "taskItem") return first !== "paragraph";
  return first === undefined && (type === "blockquote" || type === "tableCell" || type === "tableHeader");
}

/** Text in which each line end is a line break. */
export function literalLines(source: string, line: number): RichNode[] {
  checkNodes(2 * countOf(source, "\n"));
  return source.split("\n").flatMap((text, index) => {
    const run = text === "" ? [] : [textRun(text, NONE, line + index)];
    return index === 0 ? run : [element("hardBreak", NO_ATTRS, NONE, line + index), ...run];
  });
}

/** Turns a task into an ordinary list item whose text starts with its checkbox. */
export function withTextCheckbox(item: RichNode): RichNode {
  if (item.type !== "taskItem") return item;
  const content = withPrefix(item.attrs["checked"] === true ? "[x] " : "[ ] ", item.content);
  return element("listItem", NO_ATTRS, content, item.where);
}

/** Puts text at the start of the first block, which must be a paragraph. */
export function withPrefix(prefix: string, blocks: readonly RichNode[]): RichNode[] {
  return blocks.map((block, index) =>
    index === 0 ? { ...block, content: [textRun(prefix, NONE, block.where), ...block.content] } : block,
  );
}

function checkNodes(count: number): void {
  if (count > NODES_MAX) throw tooManyNodes();
  checkParseMemory("nodes", count);
}

class TreeBuilder {
  readonly #source: string;
  #hasUnstorableMath: boolean | undefined;
  readonly #target: MarkdownTarget;
  readonly #differences: Differences;
  readonly #tokenizer: Tokenizer;
  readonly #usedLabels = new Set<unknown>();
  #lines: readonly string[] | undefined;
  #next = 0;
  #line = 1;
  #nodes = 0;
  #linkCharacters = 0;

  constructor(source: string, target: MarkdownTarget, differences: Differences) {
    this.#source = source;
    this.#target = target;
    this.#differences = differences;
    this.#tokenizer = new Tokenizer(source);
  }

  build(): RichNode[] {
    const content = this.#children(1);
    checkReferences(this.#tokenizer.blocks, this.#usedLabels, this.#differences);
    if (this.#differences.isFile) checkIndentation(this.#tokenizer.blocks, this.#differences);
    return content;
  }

  #sourceLines(): readonly string[] {
    this.#lines ??= this.#source.split("\n");
    return this.#lines;
  }

  /** Reads nodes up to and including the next closing token. */
  #children(depth: number): RichNode[] {
    const nodes: RichNode[] = [];
    for (let token; (token = this.#tokenizer.blocks[this.#next++]) !== undefined && token.nesting !== -1;) {
      if (token.map !== null) this.#line = token.map[0] + 1;
      for (const node of this.#block(token, depth)) {
        if (this.#target.hasFlatLists) this.#checkNumbering(nodes.at(-1), node);
        nodes.push(node);
        this.#count(1);
      }
    }
    return nodes;
  }

  #count(nodes: number): void {
    checkNodes((this.#nodes += nodes));
  }

  #block(token: Token, depth: number): readonly RichNode[] {
    const line = this.#line;
    switch (token.type) {
      case "inline":
        return this.#inline(token.content, depth);
      case "hr":
        return [element("horizontalRule", NO_ATTRS, NONE, line)];
      case "fence":
      case "code_block": {
        const language = unescape(token.info).trim();
        return [
          language === EMBED ? this.#embedded(token.content, line, depth) : codeBlock(language, token.content, line),
        ];
      }
      case "html_block":
        if (this.#target.skipsBreakTags === true && isOnlyBreakTags(token.content)) {
          this.#differences.note(line, "<br> between blocks was left out");
          return NONE;
        }
        this.#differences.warn(line, `the HTML ${quoted(token.content.trim())} was stored as text`);
        return [this.#literal(token.content.trim())];
      case "footnote":
        checkFootnote(this.#sourceLines(), token, this.#tokenizer.blocks[this.#next], this.#differences);
        return [element("paragraph", NO_ATTRS, this.#inline(token.content, depth), line)];
      case "math_block":
        return [this.#literal(token.content)];
      case "reference_definition":
        return NONE;
      case "thead_open":
      case "tbody_open":
        return this.#children(depth);
      default:
        return this.#container(token, depth);
    }
  }

  #literal(text: string): RichNode {
    const content = literalLines(text, this.#line);
    this.#count(content.length);
    return element("paragraph", NO_ATTRS, content, this.#line);
  }

  #embedded(json: string, line: number, depth: number): RichNode {
    checkParseMemory("jsonCharacters", json.length);
    const node = embeddedNode(json, line, depth);
    const size = ({ content }: RichNode): number => content.reduce((sum, child) => sum + 1 + size(child), 0);
    this.#count(size(node));
    return node;
  }

  #container(token: Token, depth: number): readonly RichNode[] {
    const line = this.#line;
    const named = CONTAINERS[token.type];
    if (named === undefined) throw invalidContent(line, `the Markdown element ${token.type} is not supported`);
    const type = named === "listItem" && token.meta !== null ? "taskItem" : named;
    let content: readonly RichNode[] = this.#children(depth + 1);
    if (type === "paragraph") return this.#paragraph(content, line);
    if (type === "tableCell" || type === "tableHeader") {
      content = this.#paragraph(content, line);
      this.#count(1);
    }
    if (type === "tableRow")
      checkTableRow(this.#sourceLines()[line - 1] ?? "", line, content.length, this.#differences);
    if (needsFiller(type, content[0]?.type)) content = [element("paragraph", NO_ATTRS, NONE, line), ...content];
    const node = element(type, attrsOf(type, token), content, line);
    return type.endsWith("List") ? this.#lists(node) : [node];
  }

  /** The editor has a separate list type for tasks, which is unnumbered and contains nothing else. */
  #lists(list: RichNode): readonly RichNode[] {
    const task = list.content.find(({ type }) => type === "taskItem");
    if (task === undefined) return [list];
    if (list.type === "orderedList") {
      this.#differences.lose(
        task.where,
        "a numbered list cannot contain tasks",
        "the checkboxes became text",
        'Use "- [ ]".',
      );
      return [{ ...list, content: list.content.map(withTextCheckbox) }];
    }
    const runs: RichNode[][] = [];
    for (const item of list.content) {
      if (runs.at(-1)?.[0]?.type === item.type) runs.at(-1)?.push(item);
      else runs.push([item]);
    }
    const plain = list.content.find(({ type }) => type !== "taskItem");
    if (plain !== undefined && this.#target.hasFlatLists)
      this.#differences.warn(plain.where, "tasks and other items were stored as separate lists");
    else if (plain !== undefined) {
      const hint = 'Give every item a checkbox, or start a separate list with another marker, such as "*".';
      this.#differences.lose(
        plain.where,
        "a task list cannot contain an item without a checkbox",
        "the list was split",
        hint,
      );
    }
    return runs.map((items) =>
      element(items[0]?.type === "taskItem" ? "taskList" : list.type, NO_ATTRS, items, items[0]?.where),
    );
  }

  #checkNumbering(previous: RichNode | undefined, list: RichNode): void {
    if (previous?.type !== "orderedList" || list.type !== "orderedList") return;
    const problem = "the editor cannot start a numbered list directly after another";
    this.#differences.lose(list.where, problem, "the lists were joined", "Put a paragraph between them.");
  }

  #paragraph(content: readonly RichNode[], line: number): readonly RichNode[] {
    if (this.#target.hasBlockImages && content[0]?.type === "image") {
      const visible = content.filter((node) => !isText(node) || node.text.trim() !== "");
      if (visible.every(({ type }) => type === "image")) {
        if (visible.length > 1)
          this.#differences.warn(line, "images are blocks in the editor schema, so each is on a line of its own");
        return visible;
      }
    }
    return [element("paragraph", NO_ATTRS, content, line)];
  }

  #inline(source: string, depth: number): readonly RichNode[] {
    const differences = this.#differences;
    const lineAt = lineCounter(source, this.#line);
    if (/^\$\$$/m.test(source) && (this.#hasUnstorableMath ??= hasUnstorableMath(this.#source)))
      differences.lose(this.#line, MATH_PROBLEM, "it was read as Markdown", MATH_HINT);
    const tokens = this.#tokenizer.inline(source);
    let isAlertTitle = this.#tokenizer.blocks[this.#next - 3]?.type === "blockquote_open" && ALERT.test(source);
    const nodes: RichNode[] = [];
    /** The marks in effect at each level of nesting. */
    const stack: (readonly RichMark[])[] = [];
    let offset = 0;
    for (const [index, token] of tokens.entries()) {
      const { type, content } = token;
      const marks = stack.at(-1) ?? NONE;
      offset = token.map?.[0] ?? offset;
      const line = lineAt(offset);
      this.#countLinks(token, marks);
      if (token.nesting === 1) {
        stack.push(this.#withMark(marks, token, line));
        if (type !== "link_open" || tokens[index + 1]?.type !== "link_close") continue;
        differences.lose(line, "a link without text cannot be stored", "its URL became the text", "Add a text.");
        addText(nodes, String(token.attrGet("href")), stack.at(-1) ?? NONE, line);
      } else if (token.nesting === -1) stack.pop();
      else if (type === "softbreak" || type === "hardbreak") {
        if (type === "hardbreak" || isAlertTitle) nodes.push(element("hardBreak", NO_ATTRS, NONE, line));
        else if (nodes.at(-1)?.type !== "hardBreak") this.#addLineEnd(nodes, marks, line);
        isAlertTitle = false;
        offset = source.indexOf("\n", offset) + 1;
      } else if (type === "html_inline" && /^<br\s*\/?>$/i.test(content)) {
        // In a heading or a table cell, a line break before more content is read back as <br>.
        const isInParagraph = this.#tokenizer.blocks[this.#next]?.type === "paragraph_close";
        if (isInParagraph || content !== "<br>" || index === tokens.length - 1)
          differences.note(line, `${content.replaceAll(/\s+/g, " ")} was stored as a line break`);
        nodes.push(element("hardBreak", NO_ATTRS, NONE, line));
      } else if (type === "code_inline") addText(nodes, content, [...marks, CODE], line);
      else if (type === "image") nodes.push(this.#image(token, marks, line, depth));
      else {
        this.#checkText(token, line);
        addText(nodes, type.startsWith("text") ? content : content.replaceAll("\n", " "), marks, line);
      }
    }
    const last = nodes.at(-1);
    if (/\s/.test(last?.text.at(-1) ?? "") && !last?.marks.some(({ type }) => type === "code" || type === "link"))
      differences.note(lineAt(offset), "spaces at the end of a block were stored, but are not read back as Markdown");
    return nodes;
  }

  #addLineEnd(nodes: RichNode[], marks: readonly RichMark[], line: number): void {
    if (this.#target.lineBreaks === true) return void nodes.push(element("hardBreak", NO_ATTRS, NONE, line));
    this.#differences.joinsLines = true;
    addText(nodes, " ", marks, line);
  }

  #checkText({ type, content }: Token, line: number): void {
    if (type === "unsafe_math") this.#differences.lose(line, MATH_PROBLEM, "it became plain text", MATH_HINT);
    else if (type === "html_inline") this.#differences.warn(line, `the HTML ${quoted(content)} was stored as text`);
    else if (type === "text" && UNSAFE_LINK.test(content))
      this.#differences.warn(line, "a link with an unsafe URL scheme was stored as text");
  }

  /** A link is stored with each run of its text, and a definition with each use, so a URL counts that many times. */
  #countLinks(token: Token, marks: readonly RichMark[]): void {
    for (const { meta } of [token, ...(token.children ?? NONE)]) if (meta !== null) this.#usedLabels.add(meta["label"]);
    const link = token.nesting === 0 && token.content !== "" ? marks.find(({ type }) => type === "link") : undefined;
    const isTarget = token.type === "image" || token.type === "link_open";
    for (const value of Object.values(link?.attrs ?? NO_ATTRS)) this.#linkCharacters += String(value).length;
    for (const [, value] of (isTarget && token.attrs) || NONE) this.#linkCharacters += String(value).length;
    if (this.#linkCharacters > LINK_CHARACTERS_MAX) throw tooLarge(`${LINK_CHARACTERS_MAX} characters in its links`);
    checkParseMemory("linkCharacters", this.#linkCharacters);
  }

  #withMark(marks: readonly RichMark[], open: Token, line: number): readonly RichMark[] {
    const emphasis = EMPHASIS[open.type];
    if (emphasis !== undefined) return marks.includes(emphasis) ? marks : [...marks, emphasis];
    const others = marks.filter(({ type }) => type !== "link");
    if (others.length < marks.length)
      this.#differences.lose(line, "a link cannot contain another link", "the inner link applies to its text");
    return [...others, { type: "link", attrs: { href: open.attrGet("href"), ...titleOf(open) } }];
  }

  #image(token: Token, marks: readonly RichMark[], line: number, depth: number): RichNode {
    const src = token.attrGet("src");
    if (src === `${EMBED}:`) {
      const node = this.#embedded(String(token.attrGet("title") ?? ""), line, depth);
      checkUnmarked(node.type, marks, line);
      return node;
    }
    if (marks[0] !== undefined && !this.#differences.isLossy) {
      const problem = `the image has a ${quoted(marks[0].type)} mark, but the editor stores marks only on text`;
      throw offeringLossy(invalidContent(line, problem, "Move the image out of the link or emphasis."));
    }
    const alt = plainText(token.children ?? NONE);
    return { ...element("image", { src, ...(alt !== "" && { alt }), ...titleOf(token) }, NONE, line), marks };
  }
}

/** Returns the line of each offset in a text, for offsets that do not decrease. */
function lineCounter(text: string, firstLine: number): (offset: number) => number {
  let [line, end] = [firstLine, text.indexOf("\n")];
  return (offset) => {
    for (; end >= 0 && end < offset; line++) end = text.indexOf("\n", end + 1);
    return line;
  };
}

function attrsOf(type: string, token: Token): Attrs {
  if (type === "heading") return { level: Number(token.tag.slice(1)) };
  if (type === "orderedList") return { start: Number(token.attrGet("start") ?? 1) };
  if (type === "taskItem") return { checked: token.meta?.["checked"] };
  const style = token.attrGet("style");
  return style === null ? NO_ATTRS : { align: String(style).replace("text-align:", "") };
}

function codeBlock(language: string, content: string, line: number): RichNode {
  const text = content.endsWith("\n") ? content.slice(0, -1) : content;
  const attrs = language === "" ? NO_ATTRS : { language };
  return element("codeBlock", attrs, text === "" ? NONE : [textRun(text, NONE, line)], line);
}

function addText(nodes: RichNode[], text: string, marks: readonly RichMark[], line: number): void {
  const last = nodes.at(-1);
  if (last !== undefined && isText(last) && last.marks === marks)
    nodes[nodes.length - 1] = textRun(last.text + text, marks, last.where);
  else if (text !== "") nodes.push(textRun(text, marks, line));
}

function titleOf(token: Token): Attrs {
  const title = token.attrGet("title");
  return title === null ? NO_ATTRS : { title };
}

/** CommonMark defines the description of an image as the plain text of its content. */
function plainText(tokens: readonly Token[]): string {
  const textOf = ({ type, content, children }: Token): string =>
    type === "image" ? plainText(children ?? NONE) : type.endsWith("break") ? " " : content;
  return tokens.map(textOf).join("");
}
