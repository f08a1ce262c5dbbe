/**
 * Syntax from other Markdown dialects that rich text has no nodes for: math, wiki links and bare URLs. The parser stores
 * it as text exactly as it was written, and the writer does not escape it, so it survives a round trip.
 *
 * Unescaped text must stay text in every renderer. Anything that could be read as HTML, a link or code is therefore not
 * verbatim.
 */
import { isSafeUrl } from "../../model/nodes.ts";

/** The start of a footnote's text, with a label that has no markup. */
export const FOOTNOTE_LABEL = /^\[\^[\p{L}\p{M}\p{N}_.:-]+\]:[ \t]*/u;

/** The first line of a GitHub alert or an Obsidian callout, which a line break must follow. */
export const ALERT = /^\[![\w-]+\][+-]?(?= |\n|$)/;

/** Finds the places at which {@link verbatimAt} can match. */
export const VERBATIM_START = /[$\\[:]/g;

export interface Verbatim {
  readonly text: string;
  /** False for math that cannot be written back unescaped. */
  readonly isSafe: boolean;
}

/** Pandoc's rule tells math from prices: no space follows the first dollar sign or precedes the second. */
const DOLLARS = /(?<![\w$])\$(?!\s)[^$]+(?<![\s\\])\$(?![\w$])/y;
const DOUBLE_DOLLARS = /\$\$[^$]+\$\$/y;
const PARENTHESES = /\\\((?:[^\\]|\\[^()]){1,4000}\\\)/y;
const BRACKETS = /\\\[(?:[^\\]|\\[^[\]]){1,4000}\\\]/y;
const WIKI_LINK = /\[\[[^[\]\n]+\]\](?![([:])/y;
/** The rest of a URL after its scheme. As on GitHub, punctuation at its end belongs to the sentence. */
const URL_REST = /(?<=\bhttps?):\/\/(?:[\w~.,:;/?#@!%+=-]|&(?!#?\w{1,32};)){0,2000}[A-Za-z\d/=]/y;

const TEX_COMMAND = /(?<!\\)\\[A-Za-z]{2}/;
/** A code span, a link to a website or a Windows path, none of which a formula has. */
const PROSE = /`|\]\(https?:|\b[A-Z]:\\[A-Z]/;
const MARKUP = /`|~~~|\][(:]|^[ \t]*<|<[/!?]|<[A-Za-z][\w+.-]{0,64}(?:[:@]|\s*\/?>|\s+[A-Za-z_:])/m;

export function verbatimAt(source: string, at: number): Verbatim | undefined {
  const match = (pattern: RegExp): string | undefined => {
    pattern.lastIndex = at;
    return pattern.exec(source)?.[0];
  };
  const [first, second] = [source[at], source[at + 1]];
  if (first === ":") return ifSafe(match(URL_REST));
  if (first === "[") return ifSafe(match(WIKI_LINK));
  if (first === "$") {
    const text = match(second === "$" ? DOUBLE_DOLLARS : DOLLARS);
    if (text === undefined || (TEX_COMMAND.test(text) && !text.includes("`"))) return math(text);
    return second !== "$" && text.includes("**") ? undefined : ifSafe(text);
  }
  if (first !== "\\") return undefined;
  // These delimiters are also CommonMark's escapes for parentheses and brackets, so the content decides.
  const text = match(second === "(" ? PARENTHESES : BRACKETS);
  if (text === undefined) return undefined;
  if (TEX_COMMAND.test(text) || /[\w)}]\^/.test(text)) return PROSE.test(text) ? ifSafe(text) : math(text);
  if (text.includes(" = ")) return ifSafe(text);
  const isFormula = /[A-Za-z]/.test(text) && !/\p{L}{4}|(?<![A-Za-z])\p{Lo}/u.test(text);
  return second === "(" && isFormula && !/\w/.test(source[at - 1] ?? "") ? ifSafe(text) : undefined;
}

/** If a line opens math that continues on the next lines, returns the delimiter that closes it. */
export function mathBlockEnd(line: string): string | undefined {
  if (line.startsWith("$$")) return line.includes("$$", 2) ? undefined : "$$";
  return line.trimEnd() === "\\[" ? "\\]" : undefined;
}

/**
 * Whether a pair of `$$` encloses math that cannot be stored, because it has blank lines or markup. Price classes look
 * similar, but the text between two of them neither touches both nor has the signs of a formula.
 */
export function hasUnstorableMath(source: string): boolean {
  const between = source.split(/(?<!\$)\$\$(?!\$)/).slice(0, -1);
  return between.some((text, index) => {
    const lines = text.split("\n");
    const isBlank = (line = ""): boolean => /^[\s>]*$/.test(line);
    if (index % 2 === 0 || (isSafeVerbatim(text) && !lines.slice(1, -1).some(isBlank))) return false;
    const touchesBoth = !lines.slice(0, 2).every(isBlank) && !lines.slice(-2).every(isBlank);
    return touchesBoth || TEX_COMMAND.test(text) || /\^|_\{| [=+] |\b\w[=+_]\w/.test(text);
  });
}

export function isSafeVerbatim(text: string): boolean {
  return !MARKUP.test(text);
}

/** A parser without footnotes reads the line as a link definition, so its text must also be safe as a URL. */
export function isSafeFootnote(line: string): boolean {
  const text = line.replace(FOOTNOTE_LABEL, "");
  const mayHideScheme = /^<\s|^[^ /]*&(?:#|\w{1,32};)/.test(text);
  return text !== line && text !== "" && !mayHideScheme && isSafeUrl(text);
}

function math(text: string | undefined): Verbatim | undefined {
  return text === undefined ? undefined : { text, isSafe: isSafeVerbatim(text) };
}

function ifSafe(text: string | undefined): Verbatim | undefined {
  return text !== undefined && isSafeVerbatim(text) ? { text, isSafe: true } : undefined;
}
