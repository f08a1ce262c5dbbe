/**
 * Parses CommonMark, with GitHub's tables, task lists and strikethrough, into nodes with Tiptap's names. Anything that
 * the nodes cannot represent is rejected with its line. Raw HTML and links with unsafe URLs become plain text.
 *
 * This uses markdown-it directly, because prosemirror-markdown's parser silently drops nodes that do not fit a schema.
 */
import MarkdownIt from "markdown-it";
import type { StateCore, Token } from "markdown-it";
import { NODES_MAX, NODE_DEPTH_MAX } from "./limits.ts";
import { NO_ATTRS, NONE, element, invalidContent, isSafeUrl, isText, textRun, tooManyNodes } from "./nodes.ts";
import type { Attrs, RichMark, RichNode } from "./nodes.ts";
import { checkUnmarked, embeddedNode } from "./parse-json.ts";
import { checkFrontMatter, checkReferences, checkTableRow, rejectFootnotes } from "./markdown-checks.ts";

/** The info string of a code fence, and the URL scheme of an image, that embeds a node as JSON. */
export const EMBED = "yarrow-node";

/** A node takes two tokens, and a paragraph one more for its content. */
const TOKENS_MAX = 3 * NODES_MAX;
const TASK_MARKER = /^\[([ xX])\](?:\s+|$)/;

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

// The library silently skips content beyond `maxNesting`, so it is set above the depth at which `limit` throws.
const tokenizer = new MarkdownIt({ html: true, maxNesting: NODE_DEPTH_MAX + 10 }).disable("strip_references");
tokenizer.validateLink = isSafeUrl;
tokenizer.normalizeLink = (url) => url;
tokenizer.normalizeLinkText = (url) => url;
tokenizer.block.ruler.before("table", "limit", (state, line) => {
  if (state.tokens.length > TOKENS_MAX) throw tooManyNodes();
  if (state.level >= NODE_DEPTH_MAX)
    throw invalidContent(line + 1, `the content is nested more than ${NODE_DEPTH_MAX} levels deep`);
  return false;
});
tokenizer.inline.ruler.before("text", "limit", (state) => {
  if (state.tokens.length > TOKENS_MAX) throw tooManyNodes();
  return false;
});
tokenizer.core.ruler.after("block", "tasks", markTasks);
// Inline content is parsed block by block, so that its tokens can be freed and the node limit applies early.
tokenizer.disable(["inline", "text_join"]);

/**
 * Returns a `doc` node. With `blockImages`, a paragraph that contains only images is replaced by those images. Errors:
 * YARROW_CONTENT_INVALID, YARROW_UPDATE_TOO_LARGE.
 */
export function parseMarkdown(markdown: string, blockImages: boolean): RichNode {
  const source = markdown.replace(/^\uFEFF/, "").replaceAll(/\r\n?/g, "\n");
  checkFrontMatter(source);
  return new TreeBuilder(source, blockImages).build();
}

/** Whether the editor needs an empty paragraph before these children: list items start with one, and no node is empty. */
export function needsFiller(type: string, first: string | undefined): boolean {
  if (type === "listItem" || type === "taskItem") return first !== "paragraph";
  return first === undefined && (type === "blockquote" || type === "tableCell" || type === "tableHeader");
}

/** Turns the `[x]` at the start of a list item into a property, before the inline parser can read it as a link. */
function markTasks({ tokens }: StateCore): void {
  for (const [index, item] of tokens.entries()) {
    if (item.type !== "list_item_open" || tokens[index + 1]?.type !== "paragraph_open") continue;
    const inline = tokens[index + 2];
    const marker = TASK_MARKER.exec(inline?.content ?? "");
    if (inline === undefined || marker === null) continue;
    inline.content = inline.content.slice(marker[0].length);
    item.meta = { checked: marker[1] !== " " };
  }
}

class TreeBuilder {
  readonly #source: string;
  readonly #blockImages: boolean;
  readonly #env = {};
  readonly #tokens: readonly Token[];
  readonly #usedLabels = new Set<unknown>();
  #lines: readonly string[] | undefined;
  #next = 0;
  #line = 1;
  #count = 0;

  constructor(source: string, blockImages: boolean) {
    this.#source = source;
    this.#blockImages = blockImages;
    this.#tokens = tokenizer.parse(source, this.#env);
  }

  build(): RichNode {
    const content = this.#children(1);
    checkReferences(this.#tokens, this.#usedLabels);
    return element("doc", NO_ATTRS, content);
  }

  /** Reads nodes up to and including the next closing token. */
  #children(depth: number): RichNode[] {
    const nodes: RichNode[] = [];
    for (let token; (token = this.#tokens[this.#next++]) !== undefined && token.nesting !== -1;) {
      if (token.map !== null) this.#line = token.map[0] + 1;
      for (const node of this.#block(token, depth)) nodes.push(node);
    }
    this.#count += nodes.length;
    if (this.#count > NODES_MAX) throw tooManyNodes();
    return nodes;
  }

  #block(token: Token, depth: number): readonly RichNode[] {
    const line = this.#line;
    switch (token.type) {
      case "inline":
        return this.#inline(token.content, depth);
      case "hr":
        return [element("horizontalRule", NO_ATTRS, NONE, line)];
      case "fence":
      case "code_block":
        return [codeBlock(token, line, depth)];
      case "html_block":
        return [element("paragraph", NO_ATTRS, literalLines(token.content.trim(), line), line)];
      case "reference_definition":
        return NONE;
      case "thead_open":
      case "tbody_open":
        return this.#children(depth);
      default:
        return this.#container(token, depth);
    }
  }

  #container(token: Token, depth: number): readonly RichNode[] {
    const line = this.#line;
    const named = CONTAINERS[token.type];
    if (named === undefined) throw invalidContent(line, `the Markdown element ${token.type} is not supported`);
    const type = named === "listItem" && token.meta !== null ? "taskItem" : named;
    let content: readonly RichNode[] = this.#children(depth + 1);
    if (type === "paragraph") return this.#paragraph(content, line);
    if (type === "tableCell" || type === "tableHeader") content = this.#paragraph(content, line);
    if (type === "tableRow") checkTableRow((this.#lines ??= this.#source.split("\n")), line, content.length);
    if (needsFiller(type, content[0]?.type)) content = [element("paragraph", NO_ATTRS, NONE, line), ...content];
    return [element(listType(type, content), attrsOf(type, token), content, line)];
  }

  #paragraph(content: readonly RichNode[], line: number): readonly RichNode[] {
    if (this.#blockImages && content[0]?.type === "image") {
      const visible = content.filter((node) => !isText(node) || node.text.trim() !== "");
      if (visible.every(({ type }) => type === "image")) return visible;
    }
    return [element("paragraph", NO_ATTRS, content, line)];
  }

  #inline(source: string, depth: number): readonly RichNode[] {
    let line = this.#line;
    rejectFootnotes(source, line);
    const tokens: Token[] = [];
    tokenizer.inline.parse(source, tokenizer, this.#env, tokens);
    const nodes: RichNode[] = [];
    /** The marks in effect at each level of nesting. */
    const stack: (readonly RichMark[])[] = [];
    for (const [index, token] of tokens.entries()) {
      const marks = stack.at(-1) ?? NONE;
      if (token.meta !== null) this.#usedLabels.add(token.meta["label"]);
      if (token.nesting === 1) stack.push(withMark(marks, token, tokens[index + 1], line));
      else if (token.nesting === -1) stack.pop();
      else if (token.type === "softbreak") addText(nodes, " ", marks, line++);
      else if (token.type === "hardbreak") nodes.push(element("hardBreak", NO_ATTRS, NONE, line++));
      else if (token.type === "code_inline") addText(nodes, token.content, [...marks, CODE], line);
      else if (token.type === "html_inline") addText(nodes, token.content.replaceAll("\n", " "), marks, line);
      else if (token.type === "image") nodes.push(image(token, marks, line, depth));
      else addText(nodes, token.content, marks, line);
    }
    return nodes;
  }
}

function attrsOf(type: string, token: Token): Attrs {
  if (type === "heading") return { level: Number(token.tag.slice(1)) };
  if (type === "orderedList") return { start: Number(token.attrGet("start") ?? 1) };
  if (type === "taskItem") return { checked: token.meta?.["checked"] };
  const style = token.attrGet("style");
  return style === null ? NO_ATTRS : { align: String(style).replace("text-align:", "") };
}

/** The editor has a separate list type for tasks, which is unnumbered and contains nothing else. */
function listType(type: string, items: readonly RichNode[]): string {
  const task = items.find((item) => item.type === "taskItem" && item.isEmbedded !== true);
  if (task === undefined) return type;
  if (type === "orderedList") throw invalidContent(task.where, "a numbered list cannot contain tasks", 'Use "- [ ]".');
  const plain = items.find((item) => item.type !== "taskItem");
  if (plain === undefined) return "taskList";
  const hint = 'Give every item a checkbox, or start a separate list with another marker, such as "*".';
  throw invalidContent(plain.where, "a task list cannot contain an item without a checkbox", hint);
}

function codeBlock({ info, content }: Token, line: number, depth: number): RichNode {
  const language = tokenizer.utils.unescapeAll(info).trim();
  if (language === EMBED) return embeddedNode(content, line, depth);
  const text = content.endsWith("\n") ? content.slice(0, -1) : content;
  const attrs = language === "" ? NO_ATTRS : { language };
  return element("codeBlock", attrs, text === "" ? NONE : [textRun(text, NONE, line)], line);
}

function literalLines(source: string, line: number): RichNode[] {
  return source.split("\n").flatMap((text, index) => {
    const run = text === "" ? [] : [textRun(text, NONE, line + index)];
    return index === 0 ? run : [element("hardBreak", NO_ATTRS, NONE, line + index), ...run];
  });
}

function addText(nodes: RichNode[], text: string, marks: readonly RichMark[], line: number): void {
  const last = nodes.at(-1);
  if (last !== undefined && isText(last) && last.marks === marks)
    nodes[nodes.length - 1] = textRun(last.text + text, marks, last.where);
  else if (text !== "") nodes.push(textRun(text, marks, line));
}

function withMark(marks: readonly RichMark[], open: Token, next: Token | undefined, line: number): readonly RichMark[] {
  const emphasis = EMPHASIS[open.type];
  if (emphasis !== undefined) return marks.includes(emphasis) ? marks : [...marks, emphasis];
  if (next?.type === "link_close") throw invalidContent(line, "a link without text cannot be stored", "Add a text.");
  if (marks.some(({ type }) => type === "link")) throw invalidContent(line, "a link cannot contain another link");
  return [...marks, { type: "link", attrs: { href: open.attrGet("href"), ...titleOf(open) } }];
}

function image(token: Token, marks: readonly RichMark[], line: number, depth: number): RichNode {
  const src = token.attrGet("src");
  const alt = plainText(token.children ?? NONE);
  const node =
    src === `${EMBED}:`
      ? embeddedNode(String(token.attrGet("title") ?? ""), line, depth)
      : element("image", { src, ...(alt !== "" && { alt }), ...titleOf(token) }, NONE, line);
  checkUnmarked(node.type, marks, line);
  return node;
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
