/** Aligns the children of a block of rich text. The cells of a table are aligned by their columns. */
import { align } from "./align.ts";
import type { Alignment, Features } from "./align.ts";
import { isWord, wordPattern } from "./align-text.ts";
import { COMMON_NAMES } from "../schema/editor-names.ts";
import { parentOf } from "../model/items.ts";
import type { SharedType } from "../model/items.ts";
import { NONE, canonicalJson, isText } from "../model/nodes.ts";
import type { RichMark, RichNode } from "../model/nodes.ts";
import type { View } from "../formats/views.ts";
import { ID_WEIGHT, SHORT_WORD_MAX, SUBJECT_WEIGHT, WORD_WEIGHT } from "../thresholds.ts";

export function isTextblock(view: View): boolean {
  return view.isTextblock || view.node.content.some(isText);
}

/** Code has no marks. */
export function isCode({ role }: View): boolean {
  return role === "codeBlock";
}

export function isRow(type: string | undefined): boolean {
  return COMMON_NAMES.roleOf(type ?? "") === "tableRow";
}

export function isRowElement(type: SharedType | undefined): boolean {
  return isRow((type as { readonly nodeName?: string } | undefined)?.nodeName);
}

/** Whether an element is a row, or inside one. */
export function isInRow(type: SharedType | undefined): boolean {
  return type !== undefined && (isRowElement(type) || isInRow(parentOf(type)));
}

/** `columns` is the result of {@link alignColumns}. */
export function alignBlocks(old: View, wanted: View, columns: Alignment | undefined): Alignment {
  const { length } = old.children;
  const fits = (child: View, at: number): boolean => child.type === wanted.children[at]?.type;
  if (isRow(old.type) && length === wanted.children.length && old.children.every(fits)) {
    const sources = Array.from({ length }, (_, at) => at);
    return { sources, inOrder: sources.map((at) => [at, at]) };
  }
  const hasSubjects = (columns?.sources[0] ?? 0) === 0;
  return align(old.children, wanted.children, keyOf, (view) => featuresOf(view, hasSubjects));
}

/** Undefined unless this is a table whose header shows that columns are added, moved or removed. */
export function alignColumns({ children: [old] }: View, { children: [wanted] }: View): Alignment | undefined {
  if (old === undefined || wanted === undefined || !isHeaderRow(old) || !isHeaderRow(wanted)) return undefined;
  const columns = align(old.children, wanted.children, keyOf, (view) => featuresOf(view, false));
  const isRenamed = Array.from(columns.sources).every((from, to) => from === to || from === -1);
  return isRenamed && old.children.length === wanted.children.length ? undefined : columns;
}

function keyOf({ key }: View): string {
  return key;
}

function isHeaderRow({ type, children }: View): boolean {
  return isRow(type) && children.every((cell) => COMMON_NAMES.roleOf(cell.type) === "tableHeader");
}

function featuresOf(view: View, hasSubjects: boolean): Features {
  const words = new Map<string, number>();
  const add = (word: string, weight: number): void => void words.set(word, Math.max(weight, words.get(word) ?? 0));
  const collect = ({ text, attrs, children }: View, weightOf: (word: string) => number): void => {
    for (const word of text.match(wordPattern(text)) ?? NONE) if (isWord(word)) add(word.toLowerCase(), weightOf(word));
    if (children.length === 0) for (const name in attrs) add(`${name}=${canonicalJson(attrs[name])}`, WORD_WEIGHT);
    for (const child of children) collect(child, weightOf);
  };
  collect(view, (word) => (word.length > SHORT_WORD_MAX || /\d/.test(word) ? WORD_WEIGHT : 1));
  if (view.attrs["id"] !== undefined) add(`id=${canonicalJson(view.attrs["id"])}`, ID_WEIGHT);
  if (isHeaderRow(view)) return { kind: "header row", words, isRecord: false };
  const subject = isRow(view.type) && hasSubjects ? view.children[0] : undefined;
  // Numbers in the first column are often positions, which change when the rows are sorted.
  if (subject !== undefined) collect(subject, (word) => (/^\d+$/.test(word) ? 0 : SUBJECT_WEIGHT));
  return { kind: view.kind, words, isRecord: isRow(view.type) || isTask(view) };
}

/** BlockNote stores the tick on the text inside a block. */
function isTask(view: View): boolean {
  const [first] = view.children;
  return (
    !isTextblock(view) && "checked" in { ...view.node.attrs, ...(first && isTextblock(first) && first.node.attrs) }
  );
}

/** Whether a hidden mark says something about its text, as a comment does, rather than styling it. */
export function isAnnotation({ type, attrs, format = type }: RichMark): boolean {
  return (
    format !== type ||
    /comment|annotation|thread/i.test(type) ||
    Object.keys(attrs).some((name) => /^id$|Id$/.test(name))
  );
}

/**
 * Whether a new row may be the unrelated-looking `old` one under another name. It then gets that row's looks, but not its
 * concurrent edits. A row with comments must have an unchanged cell that no other row of the table has.
 */
export function mayBeRenamed(old: View, wanted: View, table: View): boolean {
  if (!isRow(old.type) || old.type !== wanted.type || old.children.length !== wanted.children.length) return false;
  const isAnnotated = ({ marks, content }: RichNode): boolean => marks.some(isAnnotation) || content.some(isAnnotated);
  const isUnique = (at: number): boolean =>
    table.children.every((row) => row === old || row.children[at]?.key !== old.children[at]?.key);
  return old.children.some(
    ({ key }, at) => key === wanted.children[at]?.key && (!isAnnotated(old.node) || isUnique(at)),
  );
}
