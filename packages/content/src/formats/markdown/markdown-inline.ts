/** Writes the inline content of a block as Markdown: escaping, nested marks, and CommonMark's rules for emphasis. */
import { EMBED } from "./markdown-parser.ts";
import { VERBATIM_START, verbatimAt } from "./markdown-verbatim.ts";
import { isText, toJson } from "../../model/nodes.ts";
import type { Attrs } from "../../model/nodes.ts";
import { hasMark, joinText } from "../views.ts";
import type { MarkView, View } from "../views.ts";

export interface Style {
  readonly italic: "*" | "_";
  /** Whether math, wiki links, bare URLs and alerts are left unescaped. */
  readonly isVerbatim: boolean;
  /** The special characters that get no backslash. With a line feed among them, a line break is two spaces. */
  readonly unescaped: string;
}

/** In order of preference. Asterisks also work inside words. Underscores are needed where italic and bold overlap. */
export const STYLES: readonly Style[] = [true, false].flatMap((isVerbatim): Style[] => [
  { italic: "*", isVerbatim, unescaped: "" },
  { italic: "_", isVerbatim, unescaped: "" },
]);

/** `open` and `close` are emphasis delimiters. `syntax` is other markup, which must not be altered. */
interface Piece {
  readonly kind: "text" | "open" | "close" | "syntax";
  source: string;
}

/** Marks that cover the same text are nested in this order, outermost first. */
const NESTING = ["link", "strike", "bold", "italic"];
const SPECIAL = /[\\*`[\]~]|<(?! )|&(?=#?\w{1,32};)|(?<![\p{L}\p{N}])_|_(?![\p{L}\p{N}])/gu;
/** A backslash before any other character than ASCII punctuation stands for itself. */
const NOT_ESCAPABLE = /[^!-/:-@[-`{-~\r\n]/;
const BLOCK_START = /^(?:[>=|:-]|#(?=#*(?: |\t|$))|\+(?=[ \t+]|$))/;
const LIST_DELIMITER = /(?<=^\d{1,9})[.)](?=[ \t]|$)/;
const PUNCTUATION = /[\p{P}\p{S}]/u;
const WORD_CHARACTER = /[^\s\p{P}\p{S}]/u;

/** In a heading or a cell, which `isOneLine`, a line break is `<br>`. */
export function writeInline(children: readonly View[], style: Style, isOneLine = false): string {
  const { italic, unescaped } = style;
  const lineEnd = unescaped.includes("\n") ? "  \n" : "\\\n";
  const lineBreak = isOneLine ? "<br>" : lineEnd;
  const views = joinText(children);
  const pieces: Piece[] = [];
  const open: MarkView[] = [];
  const delimit = (kind: "open" | "close", { role, attrs }: MarkView): void => {
    if (role !== "link") pieces.push({ kind, source: role === "bold" ? "**" : role === "strike" ? "~~" : italic });
    else pieces.push({ kind: "syntax", source: kind === "open" ? "[" : `](${target(attrs["href"], attrs)})` });
  };
  for (let index = 0; index <= views.length; index++) {
    const view = views[index];
    const marks = view?.marks.filter(({ role }) => role !== "code") ?? [];
    const ending = open.findIndex((mark) => !includes(marks, mark));
    if (ending >= 0) for (const mark of open.splice(ending).reverse()) delimit("close", mark);
    // Marks that last longer are opened first, so that they need not be closed and reopened.
    const starting = marks.filter((mark) => !includes(open, mark));
    const rank = (mark: MarkView): number => extent(views, index, mark) * NESTING.length - NESTING.indexOf(mark.role);
    for (const mark of starting.sort((left, right) => rank(right) - rank(left))) {
      open.push(mark);
      delimit("open", mark);
    }
    if (view !== undefined) pieces.push(writeView(view, style, lineBreak));
  }
  for (const [index, piece] of pieces.entries())
    if (piece.kind === "text") escapeEdges(pieces, index, piece, unescaped);
  for (const index of pieces.keys()) makeFlanking(pieces, index);
  return pieces.map(({ source }) => source).join("");
}

function includes(marks: readonly MarkView[], { key }: MarkView): boolean {
  return marks.some((mark) => mark.key === key);
}

/** How many views a mark covers from `start`. Looking further ahead would rarely change the order. */
function extent(views: readonly View[], start: number, mark: MarkView): number {
  let length = 0;
  while (length < 64 && includes(views[start + length]?.marks ?? [], mark)) length++;
  return length;
}

function writeView(view: View, { isVerbatim, unescaped }: Style, lineBreak: string): Piece {
  const { type, role, roleAttrs: attrs, text, marks, isExact, node } = view;
  if (hasMark(marks, "code")) return { kind: "syntax", source: codeSpan(text) };
  if (isText(view)) {
    const source = isVerbatim ? escapeAround(text, unescaped) : escapeFully(text, unescaped, hasMark(marks, "link"));
    return { kind: "text", source };
  }
  if (isExact) {
    const json = escapeIn(JSON.stringify(toJson(node)), /[\\']/g);
    return { kind: "syntax", source: `![${escape(type, "")}](${EMBED}: '${json}')` };
  }
  if (role === "hardBreak") return { kind: "syntax", source: lineBreak };
  const alt = typeof attrs["alt"] === "string" ? attrs["alt"] : "";
  const description = isVerbatim ? escape(alt, unescaped) : escapeFully(alt, unescaped, true);
  return { kind: "syntax", source: `![${description}](${target(attrs["src"], attrs)})` };
}

function escape(text: string, unescaped: string): string {
  const write = (character: string, at: number): string => {
    const isBare = unescaped.includes(character) && (character !== "\\" || NOT_ESCAPABLE.test(text[at + 1] ?? ""));
    return isBare ? character : `\\${character}`;
  };
  return text.replaceAll(SPECIAL, write).replaceAll(/[\r\n]/g, entity);
}

/** Escapes everything but verbatim syntax. */
function escapeAround(text: string, unescaped: string): string {
  let [written, from] = ["", 0];
  for (const { index } of text.matchAll(VERBATIM_START)) {
    const found = index < from ? undefined : verbatimAt(text, index);
    if (found?.isSafe !== true || /[\r\n]/.test(found.text)) continue;
    written += escape(text.slice(from, index), unescaped) + found.text;
    from = index + found.text.length;
  }
  return written + escape(text.slice(from), unescaped);
}

/** Also prevents the text from being read as math, which `\[` and `\]` can delimit. */
function escapeFully(text: string, unescaped: string, isInBrackets: boolean): string {
  return escape(text, unescaped)
    .replaceAll("$", "\\$")
    .replaceAll("\\]", isInBrackets ? entity("]") : "]");
}

/** Escapes a URL or a title. */
function escapeIn(text: string, special: RegExp): string {
  return text
    .replaceAll(special, "\\$&")
    .replaceAll(/&(?=#?\w{1,32};)/g, "\\&")
    .replaceAll(/[\r\n]/g, entity);
}

function entity(character: string): string {
  return `&#${character.codePointAt(0)};`;
}

function target(url: unknown, { title }: Attrs): string {
  const escaped = escapeIn(String(url), /[\\()<>]/g);
  const destination = /^$|[\s\p{Cc}]/u.test(escaped) ? `<${escaped}>` : escaped;
  return typeof title === "string" ? `${destination} "${escapeIn(title, /[\\"]/g)}"` : destination;
}

function codeSpan(text: string): string {
  let length = 1;
  for (const [run] of text.matchAll(/`+/g)) length = Math.max(length, run.length + 1);
  // The parser removes one space from each end if both ends have one.
  const isPadded = /^`|`$/.test(text) || (text.startsWith(" ") && text.endsWith(" ") && /[^ ]/.test(text));
  const fence = "`".repeat(length);
  return isPadded ? `${fence} ${text} ${fence}` : fence + text + fence;
}

/** Escapes what is special only at the start of a line, or next to a delimiter or a link. */
function escapeEdges(pieces: readonly Piece[], index: number, piece: Piece, unescaped: string): void {
  const [before, after] = [pieces[index - 1], pieces[index + 1]];
  const startsLine = before === undefined || before.source.endsWith("\n");
  const write = (character: string): string => (unescaped.includes(character) ? character : `\\${character}`);
  if (startsLine) piece.source = piece.source.replace(BLOCK_START, write).replace(LIST_DELIMITER, write);
  if (startsLine || before?.kind === "open") piece.source = piece.source.replace(/^\s/, entity);
  if (after?.kind === "close") piece.source = piece.source.replace(/\s$/, entity);
  if (after?.source === "[" && piece.source.endsWith("!")) piece.source = `${piece.source.slice(0, -1)}\\!`;
}

/**
 * A delimiter between punctuation on its inside and a letter on its outside has no effect in CommonMark, and neither
 * has an underscore next to a letter. Writing that letter as a character reference makes it count as punctuation.
 */
function makeFlanking(pieces: readonly Piece[], index: number): void {
  const { kind, source } = pieces[index] ?? { kind: "text", source: "" };
  if (kind !== "open" && kind !== "close") return;
  const isOpen = kind === "open";
  const outside = pieces[isOpen ? index - 1 : index + 1];
  if (outside?.kind !== "text") return;
  const step = isOpen ? 1 : -1;
  let at = index + step;
  while (pieces[at]?.kind === kind && pieces[at]?.source[0] === source[0]) at += step;
  const inner = edge(pieces[at]?.source ?? "", isOpen);
  const outer = edge(outside.source, !isOpen);
  if (!WORD_CHARACTER.test(outer) || (source !== "_" && !PUNCTUATION.test(inner))) return;
  outside.source = isOpen
    ? outside.source.slice(0, -outer.length) + entity(outer)
    : entity(outer) + outside.source.slice(outer.length);
}

/** The first or last code point. */
function edge(text: string, isFirst: boolean): string {
  return (isFirst ? Array.from(text.slice(0, 2))[0] : Array.from(text.slice(-2)).at(-1)) ?? "";
}
