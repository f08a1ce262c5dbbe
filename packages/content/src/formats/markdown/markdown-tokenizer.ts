/**
 * Configures markdown-it: limits, emphasis in Chinese, Japanese and Korean, task markers and verbatim syntax.
 *
 * A few bytes of Markdown can make many objects, so everything that the library allocates is counted as it is made.
 */
import MarkdownIt from "markdown-it";
import type { Env, StateBlock, StateCore, StateInline, Token } from "markdown-it";
import { LINES_MAX, MARKDOWN_STEPS_MAX, NODES_MAX, NODE_DEPTH_MAX } from "../../limits.ts";
import { isSafeVerbatim, mathBlockEnd, verbatimAt } from "./markdown-verbatim.ts";
import { checkParseMemory } from "./parse-memory.ts";
import { countOf, invalidContent, isSafeUrl, tooLarge, tooManyNodes } from "../../model/nodes.ts";

/** A node takes two tokens, and a paragraph one more for its content. */
const TOKENS_MAX = 3 * NODES_MAX;
const TASK_MARKER = /^\[([ xX])\](?:\s+|$)/;
/** The scripts, and the punctuation and full-width forms that are used with them. */
const CJK = String.raw`[\p{sc=Han}\p{sc=Hiragana}\p{sc=Katakana}\p{sc=Hangul}\p{sc=Bopomofo}\u3001-\u30ff\ufe30-\ufe4f\uff01-\uffef]`;
// With the flag `u`, the V8 of Node.js 26.15 misses a class at the end of a text if the character is a surrogate pair.
const ENDS_WITH_CJK = new RegExp(`${CJK}$`, "v");
const STARTS_WITH_CJK = new RegExp(`^${CJK}`, "v");

/** The library passes this object to every rule, and keeps the link definitions in it. */
interface Progress extends Env {
  steps: number;
}

/** Tokenizes one document. Errors: YARROW_UPDATE_TOO_LARGE, YARROW_CONTENT_INVALID. */
export class Tokenizer {
  readonly blocks: readonly Token[];
  readonly #progress: Progress = { steps: 0 };

  constructor(source: string) {
    const lines = countOf(source, "\n");
    if (lines > LINES_MAX) throw tooLarge(`${LINES_MAX} lines`);
    checkParseMemory("lines", lines);
    this.blocks = markdown.parse(source, this.#progress);
  }

  /** The work so far, which `MARKDOWN_STEPS_MAX` limits. */
  get steps(): number {
    return this.#progress.steps;
  }

  /** Tokenizes the content of a block. The `map` of a token starts with its offset in `source`, except for plain text. */
  inline(source: string): Token[] {
    const tokens: Token[] = [];
    markdown.inline.parse(source, markdown, this.#progress, tokens);
    return tokens;
  }
}

/** Throws if one document may not take so many steps. */
export function checkSteps(steps: number): void {
  if (steps > MARKDOWN_STEPS_MAX) throw tooLarge(`${MARKDOWN_STEPS_MAX} pieces of Markdown syntax`);
}

export function unescape(text: string): string {
  return markdown.utils.unescapeAll(text);
}

// The library silently skips content beyond `maxNesting`, so it is set above the depth at which `limitBlocks` throws.
const markdown = new MarkdownIt({ html: true, maxNesting: NODE_DEPTH_MAX + 10 });
markdown.validateLink = isSafeUrl;
markdown.normalizeLink = (url) => url;
markdown.normalizeLinkText = (url) => url;
// Inline content is parsed block by block, so that its tokens can be freed and the node limit applies early.
markdown.disable(["strip_references", "inline", "text_join"]);
// As an alternative to a quote, the rule also counts the lines that every level of nested quotes keeps a copy of.
markdown.block.ruler.before("table", "limit", limitBlocks, { alt: ["blockquote"] });
markdown.block.ruler.before("table", "math", mathBlock, { alt: ["paragraph", "reference", "blockquote"] });
markdown.block.ruler.before("reference", "footnote", footnote, { alt: ["paragraph"] });
markdown.inline.ruler.before("text", "limit", ({ env }) => step(env));
markdown.inline.ruler.after("text", "verbatim", verbatim);
markdown.core.ruler.after("block", "tasks", markTasks);

markdown.block.State = class extends markdown.block.State {
  override push(...token: Parameters<StateBlock["push"]>): Token {
    checkTokens(this.tokens);
    return super.push(...token);
  }
};

markdown.inline.State = class extends markdown.inline.State {
  override push(...given: Parameters<StateInline["push"]>): Token {
    checkTokens(this.tokens);
    const token = super.push(...given);
    token.map = [this.pos, this.pos];
    return token;
  }

  /**
   * CommonMark wants a space or punctuation outside emphasis that starts or ends with punctuation. These scripts put no
   * spaces there, so next to them only whitespace on the inside disables a delimiter.
   */
  override scanDelims(start: number, canSplitWord: boolean): ReturnType<StateInline["scanDelims"]> {
    const scanned = super.scanDelims(start, canSplitWord);
    const end = start + scanned.length;
    const before = this.src.slice(Math.max(0, start - 2), start);
    const after = this.src.slice(end, Math.min(end + 2, this.posMax));
    if (!canSplitWord || !(ENDS_WITH_CJK.test(before) || STARTS_WITH_CJK.test(after))) return scanned;
    return { can_open: /^\S/.test(after), can_close: /\S$/.test(before), length: scanned.length };
  }
};

function checkTokens({ length }: readonly Token[]): void {
  if (length > TOKENS_MAX) throw tooManyNodes();
  checkParseMemory("tokens", length);
}

function step(env: Env): false {
  checkSteps(++(env as Progress).steps);
  return false;
}

function limitBlocks({ level, env }: StateBlock, line: number): boolean {
  if (level >= NODE_DEPTH_MAX)
    throw invalidContent(line + 1, `the content is nested more than ${NODE_DEPTH_MAX} levels deep`);
  return step(env);
}

function lineOf({ src, bMarks, tShift, eMarks }: StateBlock, line: number): string {
  return src.slice((bMarks[line] ?? 0) + (tShift[line] ?? 0), eMarks[line]);
}

function indentOf({ sCount, blkIndent }: StateBlock, line: number): number {
  return (sCount[line] ?? 0) - blkIndent;
}

/** Math on several lines, none of them blank. */
function mathBlock(state: StateBlock, start: number, end: number, isSilent: boolean): boolean {
  const closing = indentOf(state, start) < 4 ? mathBlockEnd(lineOf(state, start)) : undefined;
  if (closing === undefined) return false;
  for (let line = start + 1; line < end && !state.isEmpty(line) && indentOf(state, line) >= 0; line++) {
    step(state.env);
    if (!lineOf(state, line).trimEnd().endsWith(closing)) continue;
    const content = state.getLines(start, line + 1, state.blkIndent, false).trim();
    if (!isSafeVerbatim(content)) return false;
    if (isSilent) return true;
    Object.assign(state.push("math_block", "", 0), { content, map: [start, line + 1] });
    state.line = line + 1;
    return true;
  }
  return false;
}

/** CommonMark would read the first line of a footnote as a link definition or as part of a paragraph. */
function footnote(state: StateBlock, start: number, _end: number, isSilent: boolean): boolean {
  const content = lineOf(state, start);
  if (indentOf(state, start) >= 4 || !/^\[\^[^\]\s]+\]:/.test(content)) return false;
  if (isSilent) return true;
  Object.assign(state.push("footnote", "", 0), { content: content.trimEnd(), map: [start, start + 1] });
  state.line = start + 1;
  return true;
}

function verbatim(state: StateInline, isSilent: boolean): boolean {
  const found = verbatimAt(state.src, state.pos);
  if (found === undefined || state.pos + found.text.length > state.posMax) return false;
  // Brackets around a reference link, as in a citation.
  const label = found.text.startsWith("[[") ? markdown.utils.normalizeReference(found.text.slice(2, -2)) : undefined;
  if (label !== undefined && Object.hasOwn(state.env.references ?? {}, label)) return false;
  if (!isSilent) state.push(found.isSafe ? "verbatim" : "unsafe_math", "", 0).content = found.text;
  state.pos += found.text.length;
  return true;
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
