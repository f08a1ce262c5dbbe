/** Edits the text of all blocks that a write changes, and links each passage that moves to its copy. */
import * as Y from "yjs";
import { isHiddenInMarkdown } from "../formats/views.ts";
import type { View } from "../formats/views.ts";
import type { Draft } from "../model/draft.ts";
import { itemsOf, offsetId, typeIn } from "../model/items.ts";
import { isText } from "../model/nodes.ts";
import type { RichMark } from "../model/nodes.ts";
import { countWhile, lastWhere } from "../model/search.ts";
import { BATCH_BLOCKS_MAX } from "../thresholds.ts";
import { isCode, isInRow } from "./align-blocks.ts";
import type { Pair } from "./align-keys.ts";
import { changedLines } from "./align-lines.ts";
import { NODE, alignText, tokenize } from "./align-text.ts";
import type { Passage, TextBlock, Tokens } from "./align-text.ts";
import { editInline, formatsOf, isSameMark } from "./edit-inline.ts";
import type { InlineContent, InlineHost } from "./edit-inline.ts";

interface Block extends TextBlock, InlineContent {
  readonly view: View;
}

/** A view of text, and whether it is in a table. */
type Located = readonly [View, boolean];

/** A range of character offsets in a block. */
interface Span {
  readonly start: number;
  readonly length: number;
}

/** One item. `text` is undefined for an inline node. */
interface ItemSpan extends Span {
  readonly id: Y.ID;
  readonly text: Y.XmlText | undefined;
  /** The offset at which `text` begins. */
  readonly textStart: number;
}

interface MarkSpan extends Span {
  readonly marks: readonly RichMark[];
}

/** First name all blocks that change, then edit or create each, and then finish. */
export class TextEdits {
  readonly #host: InlineHost;
  readonly #edited: (readonly [Located, Located])[] = [];
  readonly #removed: Located[] = [];
  readonly #added: Located[] = [];
  /** The element of each block of the new content. */
  readonly #elements = new Map<View, Y.XmlElement>();
  /** The blocks that are aligned, but not yet edited. */
  readonly #aligned = new Map<View, readonly [Block, Block, readonly Pair[]]>();
  #batches = 0;
  readonly #moved: Passage<Block>[] = [];
  readonly #reinserted: Passage<Block>[] = [];
  /** The items of the sources of passages, as they were before any edit. */
  readonly #sources = new Map<Block, ItemSpan[]>();

  constructor(host: InlineHost) {
    this.#host = host;
  }

  /** Returns the function that makes the edit. */
  willEdit(element: Y.XmlElement, old: View, wanted: View): () => void {
    this.#edited.push([
      [old, isInRow(element)],
      [wanted, isInRow(element)],
    ]);
    return () => this.#edit(element, wanted);
  }

  willRemove(view: View): void {
    this.#removed.push([view, isInRow(view.node.shared)]);
  }

  willAdd(view: View, isInCell: boolean): void {
    this.#added.push([view, isInCell]);
  }

  created(view: View, element: Y.XmlElement): void {
    this.#elements.set(view, element);
  }

  /** `removed` are the elements that the write is about to delete. */
  finish(draft: Draft, removed: ReadonlySet<unknown>): void {
    while (this.#batches < this.#batchCount) this.#alignBatch();
    const targets = new Map<Block, ItemSpan[]>();
    for (const passage of [...this.#moved, ...this.#reinserted]) {
      const { source, target } = passage;
      if (!targets.has(target)) targets.set(target, itemSpans(this.#elements.get(target.view)!, removed));
      link(passage, this.#sources.get(source)!, targets.get(target)!, draft);
    }
    const marks = new Map<Block, MarkSpan[]>();
    for (const passage of this.#moved) {
      const { source, target } = passage;
      if (target.view.isExact || isCode(target.view)) continue;
      if (!marks.has(source)) marks.set(source, hiddenMarks(source));
      copyMarks(passage, marks.get(source)!, targets.get(target)!, this.#host);
    }
  }

  get #batchCount(): number {
    if (this.#edited.length === 0 && (this.#removed.length === 0 || this.#added.length === 0)) return 0;
    return Math.ceil((this.#edited.length + this.#removed.length + this.#added.length) / BATCH_BLOCKS_MAX);
  }

  #edit(element: Y.XmlElement, wanted: View): void {
    while (!this.#aligned.has(wanted)) this.#alignBatch();
    const [source, target, kept] = this.#aligned.get(wanted)!;
    this.#aligned.delete(wanted);
    this.#elements.set(wanted, element);
    const spans = itemSpans(element);
    for (const range of editInline(element, source, target, kept, this.#host)) {
      this.#reinserted.push({ ...range, source, target });
      this.#sources.set(source, spans);
    }
  }

  #alignBatch(): void {
    const [batch, count] = [this.#batches++, this.#batchCount];
    const part = <T>(list: readonly T[]): T[] =>
      list.slice(Math.floor((list.length * batch) / count), Math.floor((list.length * (batch + 1)) / count));
    const edited = part(this.#edited);
    const old = [...edited.map(([before]) => before), ...part(this.#removed)].map(blockOf);
    const wanted = [...edited.map(([, after]) => after), ...part(this.#added)].map(blockOf);
    const known = edited.map((_, at) => unchangedTokens(old[at]!, wanted[at]!));
    const { kept, passages } = alignText(old, wanted, known);
    for (const [at, pairs] of kept.entries()) this.#aligned.set(wanted[at]!.view, [old[at]!, wanted[at]!, pairs]);
    for (const passage of passages) {
      const { source } = passage;
      this.#moved.push(passage);
      if (!this.#sources.has(source)) this.#sources.set(source, itemSpans(source.view.node.shared as Y.XmlElement));
    }
  }
}

function blockOf([view, isInCell]: Located): Block {
  return { view, views: view.children, tokens: tokenize(view.children), isInCell };
}

function itemSpans(element: Y.XmlElement, removed?: ReadonlySet<unknown>): ItemSpan[] {
  const spans: ItemSpan[] = [];
  let start = 0;
  for (const child of itemsOf(element)) {
    const type = typeIn(child);
    if (child.deleted || removed?.has(type) === true) continue;
    const [text, textStart] = [type instanceof Y.XmlText ? type : undefined, start];
    for (const { id, length, deleted, countable } of text === undefined ? [child] : itemsOf(text)) {
      if (deleted || !countable) continue;
      spans.push({ start, length, id, text, textStart });
      start += length;
    }
  }
  return spans;
}

function hiddenMarks({ views }: Block): MarkSpan[] {
  let end = 0;
  const spans = views.map(({ text, node }) => {
    const length = Math.max(1, text.length);
    return { start: (end += length) - length, length, marks: node.marks.filter(isHiddenInMarkdown) };
  });
  return spans.filter(({ marks }) => marks.length > 0);
}

/** Yields each span that overlaps a range, with the start and the length of the overlap. */
function* overlaps<S extends Span>(spans: readonly S[], start: number, length: number): Generator<[S, number, number]> {
  let low = countWhile(spans.length, (at) => spans[at]!.start + spans[at]!.length <= start);
  for (let span = spans[low]; span !== undefined && span.start < start + length; span = spans[++low]) {
    const first = Math.max(start, span.start);
    yield [span, first, Math.min(start + length, span.start + span.length) - first];
  }
}

function link({ from, to, length }: Passage<Block>, sources: ItemSpan[], targets: ItemSpan[], draft: Draft): void {
  for (const [original, start, count] of overlaps(sources, from, length)) {
    for (const [copy, at, linked] of overlaps(targets, start - from + to, count))
      draft.link(offsetId(original.id, at - to + from - original.start), offsetId(copy.id, at - copy.start), linked);
  }
}

function copyMarks(passage: Passage<Block>, marked: MarkSpan[], targets: ItemSpan[], { schema }: InlineHost): void {
  const { from, to, length, previous } = passage;
  const apply = (marks: readonly RichMark[], start: number, count: number): void => {
    for (const [{ text, textStart }, at, covered] of overlaps(targets, start, count))
      text?.format(at - textStart, covered, formatsOf(marks, schema, undefined));
  };
  for (const [{ marks }, start, count] of overlaps(marked, from, length)) apply(marks, start - from + to, count);
  if (previous === undefined) return;
  // Changed words in the middle of a passage get the marks that cover both sides of them.
  const marksAt = (offset: number): RichMark[] => [...overlaps(marked, offset, 1)].flatMap(([{ marks }]) => marks);
  const before = marksAt(previous.from + previous.length - 1);
  const around = marksAt(from).filter((mark) => before.some((other) => isSameMark(mark, other)));
  const end = previous.to + previous.length;
  if (around.length > 0 && to > end) apply(around, end, to - end);
}

/** The tokens of a block in which only marks change, or of the lines that a block of several lines keeps. */
function unchangedTokens(source: Block, target: Block): Pair[] {
  const [before, after] = [source.tokens, target.tokens];
  const isEqual = ([from, to]: Pair): boolean => before.keys[from] === after.keys[to];
  if (before.text === after.text) return before.keys.map((_, at): Pair => [at, at]).filter(isEqual);
  const [old, wanted] = [withLineFeeds(source), withLineFeeds(target)];
  const hasLines = old.includes("\n") || wanted.includes("\n");
  if (!hasLines) return [];
  const gaps = changedLines(old, wanted);
  if (gaps === undefined) return [];
  const outside = ({ starts }: Tokens, side: "from" | "to"): number[] =>
    starts.flatMap((start, at) =>
      start < (lastWhere(gaps, (gap) => gap[side] <= start)?.[`${side}End`] ?? 0) ? [] : at,
    );
  const targets = outside(after, "to");
  return outside(before, "from")
    .map((from, at): Pair => [from, targets[at]!])
    .filter(isEqual);
}

/** The text of a block, with a line feed for each hard break. */
function withLineFeeds({ views }: Block): string {
  return views.map((view) => (isText(view) ? view.text : view.role === "hardBreak" ? "\n" : NODE)).join("");
}
