/** Finds Markdown that the tokenizer would otherwise drop or turn into something else without notice. */
import type { Token } from "markdown-it";
import type { Differences } from "./markdown-differences.ts";
import { isSafeFootnote } from "./markdown-verbatim.ts";
import { countOf, quoted } from "../../model/nodes.ts";
import type { RichNode } from "../../model/nodes.ts";

export interface FrontMatter {
  readonly language: string;
  readonly text: string;
  /** Its length in the source, including the delimiters. */
  readonly length: number;
}

const FRONT_MATTER = [
  {
    language: "yaml",
    fence: /^---[ \t]*\n(?=[^\n])/,
    end: /^(?:---|\.\.\.)[ \t]*$/m,
    field: /^["']?[\p{L}\p{M}\p{N}_ .@$/-]+["']?:(?:\s|$)/mu,
  },
  {
    language: "toml",
    fence: /^\+\+\+[ \t]*\n/,
    end: /^\+\+\+[ \t]*$/m,
    field: /^(?:[\p{L}\p{M}\p{N}_.-]+|"[^"\n]+")[ \t]*=/mu,
  },
];

/** The first line of a MkDocs note or tab, or a shortcode, to which the indented lines below it belong. */
const OWNS_INDENTED_LINES = /^(?:!!!|\?\?\?|===|\{\{)/;

/** CommonMark reads YAML front matter as a rule followed by a heading, and TOML front matter as a paragraph. */
export function findFrontMatter(source: string): FrontMatter | undefined {
  for (const { language, fence, end, field } of FRONT_MATTER) {
    const opening = fence.exec(source)?.[0];
    const closing = opening === undefined ? null : end.exec(source.slice(opening.length));
    if (opening === undefined || closing === null) continue;
    const text = closing.input.slice(0, closing.index);
    if (field.test(text) && !isProse(text))
      return { language, text, length: opening.length + text.length + closing[0].length };
  }
  return undefined;
}

/**
 * A blank line before the closing `---` makes it a rule, so this may be a paragraph between two rules. It counts as front
 * matter only if it has a key in ASCII, or begins with a key of one word.
 */
function isProse(text: string): boolean {
  return /\n[ \t]*\n$/.test(text) && !/^["']?[\w .-]+["']?(?::\s|=)/m.test(text) && !/^[^\s:]+(?:: | ?=)/.test(text);
}

/** A link reference definition is stored in the links that use it, so an unused or repeated one is lost. */
export function checkReferences(tokens: readonly Token[], used: ReadonlySet<unknown>, differences: Differences): void {
  const defined = new Set<string>();
  for (const { type, meta, map } of tokens) {
    if (type !== "reference_definition") continue;
    const label = String(meta?.["label"]);
    if (defined.has(label) || !used.has(label)) {
      const problem = `the link definition ${quoted(label.toLowerCase())} is ${defined.has(label) ? "repeated" : "not used"}`;
      const hint = "Remove the definition, or use it in a link.";
      const line = (map?.[0] ?? 0) + 1;
      if (differences.isFile && defined.has(label)) differences.note(line, `${problem}; the first one applies`);
      else differences.lose(line, `${problem}, so it cannot be stored`, "it was left out", hint);
    }
    defined.add(label);
  }
}

/** Indentation has a meaning in other dialects, which an export cannot restore. */
export function checkIndentation(tokens: readonly Token[], differences: Differences): void {
  for (const [index, { type, content, map }] of tokens.entries()) {
    if (type !== "inline" || map === null) continue;
    const lineEnd = content.search(/\n[ \t]/);
    if (lineEnd >= 0) {
      const line = map[0] + countOf(content.slice(0, lineEnd), "\n") + 2;
      differences.note(line, "the indentation inside this paragraph was removed");
    }
    const next = tokens[index + 2];
    if (next?.type === "code_block" && OWNS_INDENTED_LINES.test(content))
      differences.note(next.map![0] + 1, "the indentation was removed, and these lines became a code block");
  }
}

/** A footnote is stored as text. An export restores it if it has one line, so a file then loses nothing. */
export function checkFootnote(
  lines: readonly string[],
  note: Token,
  next: Token | undefined,
  differences: Differences,
): void {
  const [index = 0] = note.map ?? [];
  const nextIndex = next?.type === "footnote" ? undefined : next?.map?.[0];
  const indentAt = (at: number): number => (lines[at] ?? "").search(/\S/);
  const isIndented = next?.type === "code_block" || indentAt(nextIndex ?? index) > indentAt(index);
  const continues = isIndented || nextIndex === index + 1;
  const line = index + 1;
  if (differences.isFile && !continues && isSafeFootnote(note.content))
    differences.note(line, "the footnote was stored as text");
  else
    differences.lose(line, "footnotes cannot be stored in rich text", "it became text", "Move the note into the text.");
}

/** Whether HTML consists of nothing but `<br>` tags. */
export function isOnlyBreakTags(html: string): boolean {
  return html.includes("<") && html.replaceAll(/<br\s*\/?>/gi, "").trim() === "";
}

/** Whether such tags are stored as the text of a paragraph. */
export function hasBreakTagsAsText({ type, content }: RichNode): boolean {
  if (type !== "paragraph") return content.some(hasBreakTagsAsText);
  return content.every(({ marks }) => marks.length === 0) && isOnlyBreakTags(content.map(({ text }) => text).join(""));
}

/** GitHub's table syntax ignores the cells of a row that exceed the number of columns. */
export function checkTableRow(row: string, line: number, columns: number, differences: Differences): void {
  const cells = row.split(/(?<!\\)\|/);
  // Before the first pipe there may be only the markers of enclosing quotes and lists.
  if (/^(?:[\s>*+-]|\d+[.)])*$/.test((cells[0] ?? "").slice(0, 1_000))) cells.shift();
  if (cells.slice(columns).every((cell) => cell.trim() === "")) return;
  const problem = `the table row has more cells than the ${columns} of its header`;
  differences.lose(line, problem, "they were left out", 'Add a column, or write a pipe inside a cell as "\\|".');
}
