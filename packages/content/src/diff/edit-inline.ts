/**
 * Edits the inline content of one block with a word-level diff. Text that stays keeps its Yjs identity, and with it the
 * marks that the view leaves out, cursor positions, and its place relative to concurrent typing.
 */
import { Buffer } from "node:buffer";
import { createHash } from "node:crypto";
import { encodeAny } from "lib0/buffer";
import * as Y from "yjs";
import { isAnnotation } from "./align-blocks.ts";
import type { Pair } from "./align-keys.ts";
import { MOVED_IN, MOVED_OUT, NODE, isWord } from "./align-text.ts";
import type { Tokens } from "./align-text.ts";
import type { EditorSchema } from "../schema/editor-schema.ts";
import { NONE, canonicalJson, invalidContent, isText, quoted } from "../model/nodes.ts";
import type { Attrs, RichMark, Where } from "../model/nodes.ts";
import { isHiddenInMarkdown } from "../formats/views.ts";
import type { View } from "../formats/views.ts";
import { CORRECTION_TOKENS_MAX } from "../thresholds.ts";

export type Child = Y.XmlElement | Y.XmlText;

export interface InlineContent {
  readonly views: readonly View[];
  readonly tokens: Tokens;
}

export interface InlineHost {
  readonly schema: EditorSchema;
  /** Inserts a new element after `previous`, or at the start. */
  create(parent: Y.XmlElement, previous: Child | null, view: View): Y.XmlElement;
  remove(element: Y.XmlElement): void;
}

/** Y.Text formatting attributes. Null removes one. */
type Formats = Record<string, Attrs | null>;

type Operation =
  | { readonly insert: string; readonly attributes: Formats }
  | { readonly retain: number; readonly attributes: Formats }
  | { readonly delete: number };

/** Text that stays in its block, but had to be inserted again. The positions are character offsets. */
export interface Reinserted {
  readonly from: number;
  readonly to: number;
  readonly length: number;
}

/** `kept` are the tokens that stay. */
export function editInline(
  parent: Y.XmlElement,
  old: InlineContent,
  wanted: InlineContent,
  kept: readonly Pair[],
  host: InlineHost,
): readonly Reinserted[] {
  const [before, after] = [old.tokens, wanted.tokens];
  const editor = new InlineEditor(parent, new Cursor(old.views), new Cursor(wanted.views), host);
  const marksAt = markFinder(old.views);
  let [from, to, equal, oldToken, wantedToken] = [0, 0, 0, 0, 0];
  for (const [left, right] of [...kept, [before.keys.length, after.keys.length] as const]) {
    const [fromEnd, toEnd] = [before.starts[left] ?? before.text.length, after.starts[right] ?? after.text.length];
    const [removed, added] = [before.text.slice(from, fromEnd), after.text.slice(to, toEnd)];
    if (removed === added && !removed.includes(NODE)) equal += removed.length;
    else {
      const [leading, trailing] = sharedSpaces(removed, added);
      const [start, end] = [from + leading, fromEnd - trailing];
      const [gone, come] = [before.keys.slice(oldToken, left), after.keys.slice(wantedToken, right)];
      const isCorrection = Math.max(gone.length, come.length) <= (kept.length > 0 ? CORRECTION_TOKENS_MAX : 1);
      const words = [oldToken - 1, left].filter((token) => isWord(before.keys[token]));
      // A hidden mark must cover what is replaced. A comment must evidently be about the new words too.
      const inherits = (mark: RichMark): boolean => {
        const isAt = (offset: number): boolean => marksAt(offset).some((other) => isSameMark(mark, other));
        if (gone.includes(MOVED_OUT) || come.includes(MOVED_IN) || !isAt(start < end ? end - 1 : end)) return false;
        return !isAnnotation(mark) || isCorrection || words.some((token) => isAt(before.starts[token] ?? 0));
      };
      editor.keep(equal + leading);
      if (removed === "" && added.endsWith(NODE)) editor.avoidSplit();
      editor.replace(end - start, added.length - leading - trailing, inherits);
      equal = trailing;
    }
    const length = before.lengths[left] ?? 0;
    [from, to, equal, oldToken, wantedToken] = [fromEnd + length, toEnd + length, equal + length, left + 1, right + 1];
  }
  editor.keep(equal);
  editor.finish();
  return editor.reinserted;
}

/** The formatting attributes for a set of marks, in the form in which the editor binding stores them. */
export function formatsOf(marks: readonly RichMark[], schema: EditorSchema, where: Where | undefined): Formats {
  const formats: Formats = {};
  for (const mark of marks) if (mark.format !== undefined) formats[mark.format] = mark.attrs;
  for (const { type, attrs, format } of marks) {
    if (format !== undefined) continue;
    const { href } = attrs;
    if (type === "link" && typeof href === "string" && !schema.allowsLink(href))
      throw invalidContent(where, `the link ${quoted(href)} has an unsafe URL scheme`);
    const value = { ...schema.defaults(type), ...attrs };
    formats[schema.overlaps(type) || Object.hasOwn(formats, type) ? overlappingName(type, value) : type] = value;
  }
  return formats;
}

/** The binding's name for a mark that may overlap others of its type: the SHA-256 of its JSON, folded to six bytes. */
function overlappingName(type: string, attrs: Attrs): string {
  const json = Object.keys(attrs).length > 0 ? { type, attrs } : { type };
  const folded = Buffer.alloc(6);
  for (const [index, byte] of createHash("sha256").update(encodeAny(json)).digest().entries())
    folded[index % folded.length]! ^= byte;
  return `${type}--${folded.toString("base64")}`;
}

/** Finds the stored marks at a character offset. It is fast for offsets that are close to the previous one. */
function markFinder(views: readonly View[]): (offset: number) => readonly RichMark[] {
  const lengthOf = (index: number): number => Math.max(1, views[index]?.text.length ?? 0);
  let [index, start] = [0, 0];
  return (offset) => {
    while (offset < start && index > 0) start -= lengthOf(--index);
    while (offset >= start + lengthOf(index) && index < views.length) start += lengthOf(index++);
    return views[index]?.node.marks ?? NONE;
  };
}

/** The lengths of the whitespace that two strings share at their start and at their end. */
function sharedSpaces(left: string, right: string): readonly [number, number] {
  const most = Math.min(left.length, right.length);
  const isShared = (a: string | undefined, b: string | undefined): boolean => a === b && a?.trim() === "";
  let [leading, trailing] = [0, 0];
  while (leading < most && isShared(left[leading], right[leading])) leading++;
  while (leading + trailing < most && isShared(left.at(-1 - trailing), right.at(-1 - trailing))) trailing++;
  return [leading, trailing];
}

/** A position in inline content. A node has length 1. */
class Cursor {
  readonly #views: readonly View[];
  #index = 0;
  #offset = 0;
  /** Characters before this position. */
  position = 0;

  constructor(views: readonly View[]) {
    this.#views = views;
  }

  get view(): View | undefined {
    return this.#views[this.#index];
  }

  /** The view that contains the character before this position. */
  get previous(): View | undefined {
    return this.#offset > 0 ? this.view : this.#views[this.#index - 1];
  }

  /** The remaining length of the current view. */
  get remaining(): number {
    return Math.max(1, this.view?.text.length ?? 0) - this.#offset;
  }

  /** The length of the next character, which is 2 for a surrogate pair. */
  get characterLength(): number {
    return (this.view?.text.codePointAt(this.#offset) ?? 0) > 0xffff ? 2 : 1;
  }

  /** Moves forward within the current view and returns the text that was passed. */
  take(length: number): string {
    const text = this.view?.text.slice(this.#offset, this.#offset + length) ?? "";
    this.position += length;
    if (length < this.remaining) this.#offset += length;
    else [this.#index, this.#offset] = [this.#index + 1, 0];
    return text;
  }
}

/** Turns a sequence of keep and replace steps into changes to a block's Y.XmlText and Y.XmlElement children. */
class InlineEditor {
  readonly reinserted: Reinserted[] = [];
  readonly #parent: Y.XmlElement;
  readonly #old: Cursor;
  readonly #wanted: Cursor;
  readonly #host: InlineHost;
  readonly #deltas = new Map<Y.XmlText, Operation[]>();
  /** Texts that a node was inserted into. Yjs cannot split a text, so their remainder is moved to a new one. */
  readonly #split = new Set<Y.XmlText>();
  /** The last child that has been passed. */
  #last: Child | null = null;
  /** The text that receives insertions, if there is one at this position. */
  #open: Y.XmlText | undefined;

  constructor(parent: Y.XmlElement, old: Cursor, wanted: Cursor, host: InlineHost) {
    this.#parent = parent;
    this.#old = old;
    this.#wanted = wanted;
    this.#host = host;
    this.#open = asText(parent.firstChild);
  }

  keep(length: number): void {
    for (let left = length, step = 0; left > 0; left -= step) {
      const [old, wanted] = [this.#old.view, this.#wanted.view];
      const shared = old?.node.shared;
      if (old === undefined || wanted === undefined || shared === undefined) return;
      step = Math.min(left, this.#old.remaining, this.#wanted.remaining);
      const range = { from: this.#old.position, to: this.#wanted.position, length: step };
      const text = this.#old.take(step);
      this.#wanted.take(step);
      if (shared instanceof Y.XmlElement) [this.#last, this.#open] = [shared, asText(shared.nextSibling)];
      else if (this.#split.has(shared)) {
        this.reinserted.push(range);
        this.#push(shared, { delete: step });
        this.#insertText(text, this.#formats(old.node.marks, old, wanted));
      } else this.#push(shared, { retain: step, attributes: old.key === wanted.key ? {} : this.#change(old, wanted) });
    }
  }

  /**
   * The new content goes inside the range that it replaces. Yjs orders concurrent insertions at one position
   * arbitrarily, and this keeps it apart from text that is typed directly before or after that range.
   */
  replace(removed: number, added: number, inherits: (hidden: RichMark) => boolean): void {
    const first = removed > 0 ? this.#old.view : this.#old.previous;
    const head = removed > this.#old.characterLength ? this.#old.characterLength : 0;
    this.#delete(head);
    const surrounding = (first?.node.marks ?? NONE).filter((mark) => !isHiddenInMarkdown(mark) || inherits(mark));
    for (let left = added, step = 0; left > 0; left -= step) {
      const wanted = this.#wanted.view;
      if (wanted === undefined) break;
      step = Math.min(left, this.#wanted.remaining);
      const text = this.#wanted.take(step);
      if (isText(wanted)) this.#insertText(text, this.#formats(surrounding, first, wanted));
      else this.#insertNode(wanted);
    }
    this.#delete(removed - head);
  }

  /** At the start of a text, content that ends with a node, such as a line with its hard break, can go before it. */
  avoidSplit(): void {
    const isAtStart = this.#open !== undefined && this.#open !== this.#last;
    if (isAtStart) this.#open = undefined;
  }

  finish(): void {
    // Spaces that the view leaves out at the end of the block must move with the rest of a split text.
    for (const text of this.#split) {
      const passed = this.#deltas.get(text)?.reduce((sum, operation) => sum + oldLength(operation), 0) ?? 0;
      if (passed === text.length) continue;
      this.#push(text, { delete: text.length - passed });
      this.#insertText(" ", {});
    }
    for (const [text, delta] of this.#deltas) text.applyDelta(delta);
  }

  #delete(length: number): void {
    for (let left = length, step = 0; left > 0; left -= step) {
      const shared = this.#old.view?.node.shared;
      if (shared === undefined) return;
      step = Math.min(left, this.#old.remaining);
      this.#old.take(step);
      if (shared instanceof Y.XmlText) this.#push(shared, { delete: step });
      else this.#host.remove(shared);
    }
  }

  #insertText(insert: string, attributes: Formats): void {
    if (this.#open === undefined) this.#parent.insertAfter(this.#last, [(this.#open = new Y.XmlText())]);
    this.#push(this.#open, { insert, attributes });
  }

  #insertNode(view: View): void {
    if (this.#open !== undefined && this.#deltas.has(this.#open)) {
      this.#split.add(this.#open);
      this.#open = undefined;
    }
    this.#last = this.#host.create(this.#parent, this.#last, view);
  }

  #push(text: Y.XmlText, operation: Operation): void {
    this.#deltas.getOrInsert(text, []).push(operation);
    if (!this.#split.has(text)) this.#last = this.#open = text;
  }

  /** The formatting of text that looks like `wanted` and keeps what the view leaves out of the `stored` marks. */
  #formats(stored: readonly RichMark[], old: View | undefined, wanted: View): Formats {
    const hidden = wanted.isExact ? NONE : stored.filter(isHiddenInMarkdown);
    const marks = wanted.marks.map(({ mark, key }): RichMark => {
      const same = old?.marks.find((other) => other.key === key);
      if (same !== undefined || wanted.isExact) return same?.mark ?? mark;
      // A link with a new URL keeps its other attributes, such as its target.
      const replaced = stored.find(({ type }) => type === "link" && mark.type === "link");
      return replaced === undefined ? mark : { type: "link", attrs: { ...replaced.attrs, ...NO_TITLE, ...mark.attrs } };
    });
    const others = hidden.filter(({ type }) => !marks.some((mark) => mark.type === type));
    return formatsOf([...others, ...marks], this.#host.schema, wanted.node.where);
  }

  /** The attributes that turn the formatting of `old` into that of `wanted`. */
  #change(old: View, wanted: View): Formats {
    const change = this.#formats(old.node.marks, old, wanted);
    for (const { format = "", attrs } of old.node.marks) {
      if (change[format] === attrs) delete change[format];
      else change[format] ??= null;
    }
    return change;
  }
}

const NO_TITLE = { title: null };

/** How much of the existing text an operation passes. */
function oldLength(operation: Operation): number {
  return "retain" in operation ? operation.retain : "delete" in operation ? operation.delete : 0;
}

export function isSameMark(left: RichMark, right: RichMark): boolean {
  return left.format === right.format && canonicalJson(left.attrs) === canonicalJson(right.attrs);
}

function asText(child: Child | null): Y.XmlText | undefined {
  return child instanceof Y.XmlText ? child : undefined;
}
