/**
 * Parses growing Markdown at a cost that does not depend on its length.
 *
 * The window is a short text that ends in the same state as the whole: it has the lines that opened the current lists,
 * table or fence, and the last block. A graft remembers the nodes that were left out, and puts them back into each parse
 * of the window. They keep their identity, so comparing them again costs nothing.
 *
 * A few constructs, such as link definitions, reach further back. The stream parses the whole text once at its end.
 */
import type { Token } from "markdown-it";
import { Tokenizer, checkSteps } from "../formats/markdown/markdown-tokenizer.ts";
import { NONE, isText, textRun } from "../model/nodes.ts";
import type { RichNode } from "../model/nodes.ts";
import { CONTAINER_MARKERS } from "./hold-back.ts";
import { isSameNode } from "./same-node.ts";

export interface WindowParser {
  /** Returns undefined if the editor cannot show the text yet. */
  readonly parse: (source: string) => RichNode | undefined;
  /** Is given top-level blocks that are finished. It may throw. */
  readonly check: (source: string) => void;
}

/** Where the parse of the window continues a node. */
type Graft =
  | { readonly kind: "text"; readonly frozen: readonly RichNode[] }
  | {
      readonly kind: "blocks";
      readonly node: RichNode;
      /** The window's children before the open one, which only give it its context. */
      readonly skipped: number;
      readonly inner: Graft | undefined;
    };

/** A paragraph is divided from this length on, at a place where no mark seems to be open. */
const PARAGRAPH_CHARACTERS = 600;
/** From this length on, it is divided anywhere. */
const PARAGRAPH_CHARACTERS_MAX = 4_000;
/** A longer window is parsed only when it has grown by a quarter, so that the total time stays linear. */
const WINDOW_CHARACTERS = 32 * 1024;
const MAY_OPEN_MARK = /[*`[<$~\\]|\b_/;
const LEAVES = /^(?:paragraph_open|heading_open|tr_open|fence|code_block|hr|html_block|math_block|footnote)$/;

export class MarkdownWindow {
  readonly #parser: WindowParser;
  #source = "";
  #graft: Graft | undefined;
  #hasNewLine = false;
  /** The tokenizer's steps for the text that was left out. The parse at the end of the stream will take them again. */
  #droppedSteps = 0;

  constructor(parser: WindowParser) {
    this.#parser = parser;
  }

  /** Whether so little text is worth a parse. An HTML block, for example, cannot be shortened however long it grows. */
  isWorthParsing(added: number): boolean {
    return this.#source.length < WINDOW_CHARACTERS || added > this.#source.length / 4;
  }

  add(text: string): void {
    this.#source += text;
    this.#hasNewLine ||= text.includes("\n");
  }

  /** Parses the text so far, followed by `suffix`. */
  parse(suffix: string): RichNode | undefined {
    return this.#parseAll(this.#source + suffix);
  }

  /** The line that closes the open fence, if there is one. */
  fenceEnd(): string {
    if (!/```|~~~/.test(this.#source)) return "";
    const { type, markup, map, content = "" } = openTokens(new Tokenizer(`${this.#source}x`)).at(-1) ?? {};
    if (type !== "fence" || !content.trimEnd().endsWith("x")) return "";
    const markers = CONTAINER_MARKERS.exec(this.#source.split("\n")[map![0]]!)![0];
    return `\n${markers.replaceAll(/[^>\t]/g, " ")}${markup}\n`;
  }

  /** Leaves out what is finished. Errors: those of `check`, and YARROW_UPDATE_TOO_LARGE. */
  shorten(): void {
    if (this.#hasNewLine) this.#dropLines();
    this.#hasNewLine = false;
    if (this.#source.length > PARAGRAPH_CHARACTERS) this.#dropWords();
  }

  #parseAll(source: string): RichNode | undefined {
    const parsed = this.#parser.parse(source);
    return parsed && grafted(this.#graft, parsed);
  }

  #dropLines(): void {
    const head = this.#source.slice(0, this.#source.lastIndexOf("\n") + 1);
    const tokenized = new Tokenizer(head);
    const open = openTokens(tokenized);
    const [outer, leaf] = [open[0]?.map, open.at(-1)];
    if (!outer || !leaf?.map) return;
    const lines = head.split("\n");
    if (outer[0] > 1) this.#parser.check(lines.slice(0, outer[0]).join("\n"));
    const from = leaf.type === "fence" ? Math.max(leaf.map[0], leaf.map[1] - 2) : leaf.map[0];
    const kept = new Set([from]);
    for (const { type, map } of open) {
      if (type === "table_open") kept.add(map![0] + 1);
      if (map !== null && type !== "blockquote_open" && type !== "tbody_open") kept.add(map[0]);
    }
    const isGap = (line: string, at: number): boolean => kept.has(at + 1) && /^[\s>]*$/.test(line);
    const short = lines.filter((line, at) => at >= from || kept.has(at) || isGap(line, at)).join("\n");
    // After a blank line, a rule cannot be taken for the start of front matter.
    this.#replace(head, tokenized.steps, short.startsWith("\n") ? short : `\n${short}`);
  }

  #dropWords(): void {
    const end = /\p{L}(?=\P{L}{0,40}$)/u.exec(this.#source.slice(-50));
    if (end === null) return;
    const head = this.#source.slice(0, this.#source.length - 50 + end.index + end[0].length);
    const tokenized = new Tokenizer(head);
    const leaf = openTokens(tokenized).at(-1);
    if (leaf?.type !== "paragraph_open") return;
    const lines = head.split("\n");
    const before = lines.slice(0, leaf.map![0]).join("\n");
    const length = head.length - before.length;
    if (length < PARAGRAPH_CHARACTERS) return;
    const short = `${before}\n${CONTAINER_MARKERS.exec(lines[leaf.map![0]]!)![0]}${end[0]}`;
    this.#replace(head, tokenized.steps, short, length < PARAGRAPH_CHARACTERS_MAX);
  }

  /** Replaces the start of the window, if the shorter text ends in the same nodes. */
  #replace(head: string, headSteps: number, short: string, needsClosedMarks = false): void {
    if (short.length >= head.length) return;
    const [whole, part] = [this.#parseAll(head), this.#parser.parse(short)];
    if (whole === undefined || part === undefined || (needsClosedMarks && mayHaveOpenMark(whole))) return;
    const graft = graftOf(whole, part);
    if (graft === false) return;
    this.#graft = graft;
    this.#source = short + this.#source.slice(head.length);
    checkSteps((this.#droppedSteps += headSteps - new Tokenizer(short).steps));
  }
}

/** The last block that holds text, preceded by the containers that it is in. */
function openTokens({ blocks }: Tokenizer): Token[] {
  const stack: Token[] = [];
  let open: Token[] = [];
  for (const token of blocks) {
    if (LEAVES.test(token.type) || token.type === "list_item_open") open = [...stack, token];
    if (token.nesting === 1) stack.push(token);
    else if (token.nesting === -1) stack.pop();
  }
  return open;
}

function mayHaveOpenMark(node: RichNode): boolean {
  const last = node.content.at(-1);
  if (last === undefined) return false;
  if (!isText(last)) return mayHaveOpenMark(last);
  const plain = node.content.slice(-20).flatMap(({ text, marks }) => (marks.length === 0 ? text : []));
  return MAY_OPEN_MARK.test(plain.join("").slice(-PARAGRAPH_CHARACTERS));
}

/** Returns undefined if nothing is left out, and false if `part` is not how `whole` ends. */
function graftOf(whole: RichNode, part: RichNode): Graft | undefined | false {
  if (whole.type !== part.type) return false;
  if (isSameNode(whole, part)) return undefined;
  const [last, open] = [whole.content.at(-1), part.content.at(-1)];
  if (last === undefined) return false;
  const frozen = whole.content.slice(0, -1);
  if (isText(last)) {
    const text = open?.text ?? "";
    const isPlain = last.marks.length === 0 && (open === undefined || (isText(open) && open.marks.length === 0));
    if (part.content.length > 1 || !isPlain || !last.text.endsWith(text)) return false;
    const rest = last.text.slice(0, last.text.length - text.length);
    return { kind: "text", frozen: rest === "" ? frozen : [...frozen, textRun(rest, NONE)] };
  }
  const inner = open !== undefined && graftOf(last, open);
  if (inner === false) return false;
  return { kind: "blocks", node: { ...whole, content: frozen }, skipped: part.content.length - 1, inner };
}

function grafted(graft: Graft | undefined, part: RichNode): RichNode {
  if (graft === undefined) return part;
  if (graft.kind === "text") return { ...part, content: joined(graft.frozen, part.content) };
  const added = part.content.slice(graft.skipped).map((node, at) => (at === 0 ? grafted(graft.inner, node) : node));
  return { ...graft.node, content: graft.node.content.concat(added) };
}

function joined(frozen: readonly RichNode[], runs: readonly RichNode[]): RichNode[] {
  const [last, first] = [frozen.at(-1), runs[0]];
  const isPlain = (node: RichNode | undefined): boolean =>
    node !== undefined && isText(node) && node.marks.length === 0;
  if (!isPlain(last) || !isPlain(first)) return frozen.concat(runs);
  return frozen.slice(0, -1).concat(textRun(last!.text + first!.text, NONE), runs.slice(1));
}
