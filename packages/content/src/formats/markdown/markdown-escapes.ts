/**
 * Chooses the escapes of one paragraph, heading or cell in a file. Other programs read syntax of their own there, such
 * as `==highlights==`, formulas and footnotes, and a backslash would disable it.
 *
 * 1. An escape is left out only if the text is parsed as the same content without it, and an import loses nothing.
 * 2. HTML and anything that resembles a link stay escaped, because other parsers accept URLs that ours reads as text.
 */
import { unlessInvalid } from "@yarrow/protocol";
import { describeChildren, hasMark, joinText } from "../views.ts";
import type { View, Views } from "../views.ts";
import { Differences } from "./markdown-differences.ts";
import { STYLES, writeInline } from "./markdown-inline.ts";
import type { Style } from "./markdown-inline.ts";
import { parseMarkdown } from "./markdown-parser.ts";
import { FOOTNOTE_LABEL } from "./markdown-verbatim.ts";

export interface FileStyle {
  /** The instance that has made the views. */
  readonly views: Views;
  readonly escapesBrackets: boolean;
}

const BRACKETS = "[]";
const OTHER_OPTIONAL_ESCAPES = ["\\", "_", "*", "~", "=", ":", "|", ".", "\n"];

/** The end of a link's text or of a definition's label. Hugo's `[text]({{< ref >}})` and `[[Page]]:` have no URL. */
const LINK_SYNTAX = /\]\((?!\{\{)|(?<![^\\]\])\]:/;
/** A reference to a footnote. Directly after a word, it cannot begin a definition. */
const REFERENCE_BEFORE_COLON = /(?<=[\p{L}\p{N}.)"])\[\^[\w-]+\](?=:)/gu;

/** Like {@link writeInline}, with the escapes of as few characters as possible. */
export function writeInlineForFile(children: readonly View[], file: FileStyle, isOneLine = false): string {
  if (children.length === 0) return "";
  const escapesBrackets = file.escapesBrackets || resemblesLink(children);
  // Brackets come first, because text between escaped ones can be read as math, which would fail every other attempt.
  const optional = escapesBrackets ? OTHER_OPTIONAL_ESCAPES : [BRACKETS, ...OTHER_OPTIONAL_ESCAPES];
  const wanted = describeChildren(children);
  const verdicts = new Map<string, boolean>();
  const attempt = (style: Style, unescaped: string): string | undefined => {
    const markdown = writeInline(children, { ...style, unescaped }, isOneLine);
    if (!verdicts.has(markdown)) verdicts.set(markdown, describeParsed(markdown, isOneLine, file.views) === wanted);
    return verdicts.get(markdown) === true ? markdown : undefined;
  };
  for (const style of STYLES) {
    const markdown = withFewestEscapes(optional, (unescaped) => attempt(style, unescaped));
    if (markdown !== undefined) return markdown;
  }
  return writeInline(children, STYLES[0]!, isOneLine);
}

function withFewestEscapes(
  optional: readonly string[],
  attempt: (unescaped: string) => string | undefined,
): string | undefined {
  const plainest = attempt(optional.join(""));
  if (plainest !== undefined) return plainest;
  let unescaped = "";
  for (const characters of optional) if (attempt(unescaped + characters) !== undefined) unescaped += characters;
  return attempt(unescaped);
}

/** The label of a footnote does not count, because the parser checks what follows it. */
function resemblesLink(children: readonly View[]): boolean {
  return joinText(children).some(({ text, marks, roleAttrs: { alt } }, index) => {
    if (typeof alt === "string") return LINK_SYNTAX.test(alt);
    const rest = index === 0 ? text.replace(FOOTNOTE_LABEL, "") : text;
    return !hasMark(marks, "code") && LINK_SYNTAX.test(rest.replaceAll(REFERENCE_BEFORE_COLON, ""));
  });
}

/** Returns undefined unless an import reads the Markdown as the content of one block, without a loss. */
function describeParsed(markdown: string, isOneLine: boolean, views: Views): string | undefined {
  const differences = new Differences(false, "file");
  // A cell has the same syntax as a heading, once the table has removed the escapes of its pipes.
  const source = isOneLine ? `# ${markdown} #` : markdown;
  return unlessInvalid(() => {
    const parsed = parseMarkdown(source, { hasBlockImages: false, hasFlatLists: false }, differences);
    const [block, ...more] = views.markdown(parsed).children;
    if (block?.role !== (isOneLine ? "heading" : "paragraph") || more.length > 0) return undefined;
    return differences.warnings.length === 0 ? describeChildren(block.children) : undefined;
  });
}
