/** Edits the text of all blocks that a write changes, and links each passage that moves to its copy. */
import * as Y from "yjs";
import { isCode, isInRow } from "./align-blocks.ts";
import { alignText, tokenize } from "./align-text.ts";
import type { Passage, TextBlock } from "./align-text.ts";
import type { Draft } from "./draft.ts";
import { editInline, formatsOf, isSameMark } from "./edit-inline.ts";
import type { InlineContent, InlineHost } from "./edit-inline.ts";
import { itemsOf, offsetId, typeIn } from "./items.ts";
import type { RichMark } from "./nodes.ts";
import { isHiddenInMarkdown } from "./views.ts";
import type { View } from "./views.ts";

interface Block extends TextBlock, InlineContent {
  readonly element: Y.XmlElement;
  readonly view: View;
}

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

export class TextEdits {
  readonly #edited: (readonly [Y.XmlElement, View, View])[] = [];
  readonly #removed: View[] = [];
  readonly #added: (readonly [Y.XmlElement, View])[] = [];

  edit(element: Y.XmlElement, old: View, wanted: View): void {
    this.#edited.push([element, old, wanted]);
  }

  remove(view: View): void {
    this.#removed.push(view);
  }

  /** The element already has its text. */
  add(element: Y.XmlElement, view: View): void {
    this.#added.push([element, view]);
  }

  apply(host: InlineHost, draft: Draft): void {
    const edited = this.#edited;
    if (edited.length === 0 && (this.#removed.length === 0 || this.#added.length === 0)) return;
    const old = [
      ...edited.map(([element, view]) => blockOf(element, view)),
      ...this.#removed.map((view) => blockOf(view.node.shared as Y.XmlElement, view)),
    ];
    const wanted = [
      ...edited.map(([element, , view]) => blockOf(element, view)),
      ...this.#added.map(([element, view]) => blockOf(element, view)),
    ];
    const { kept, passages: moved } = alignText(old, wanted, edited.length);
    const passages = [...moved];
    const spans = new Map(old.map((block) => [block, itemSpans(block.element)]));
    const removed = new Set<unknown>();
    const recorder: InlineHost = {
      schema: host.schema,
      create: (parent, previous, view) => host.create(parent, previous, view),
      remove: (element) => (removed.add(element), host.remove(element)),
    };
    for (const [at, pairs] of kept.entries()) {
      const [source, target] = [old[at]!, wanted[at]!];
      for (const range of editInline(source.element, source, target, pairs, recorder))
        passages.push({ ...range, source, target });
    }
    for (const { target } of passages) if (!spans.has(target)) spans.set(target, itemSpans(target.element, removed));
    for (const passage of passages) link(passage, spans, draft);
    const marks = new Map<Block, MarkSpan[]>();
    for (const passage of moved) {
      const { source, target } = passage;
      if (target.view.isExact || isCode(target.view)) continue;
      if (!marks.has(source)) marks.set(source, hiddenMarks(source));
      copyMarks(passage, marks.get(source)!, spans.get(target)!, host);
    }
  }
}

function blockOf(element: Y.XmlElement, view: View): Block {
  return { element, view, views: view.children, tokens: tokenize(view.children), isInCell: isInRow(element) };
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
  let [low, high] = [0, spans.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (spans[middle]!.start + spans[middle]!.length <= start) low = middle + 1;
    else high = middle;
  }
  for (let span = spans[low]; span !== undefined && span.start < start + length; span = spans[++low]) {
    const first = Math.max(start, span.start);
    yield [span, first, Math.min(start + length, span.start + span.length) - first];
  }
}

function link({ source, from, target, to, length }: Passage<Block>, spans: Map<Block, ItemSpan[]>, draft: Draft): void {
  for (const [original, start, count] of overlaps(spans.get(source)!, from, length)) {
    for (const [copy, at, linked] of overlaps(spans.get(target)!, start - from + to, count))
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
