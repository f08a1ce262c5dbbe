/**
 * Changes the shown text of a stream to that of its next parse. It addresses characters by id, so that other users'
 * typing stays where it is. Text that belongs in another block now is copied there, with what they typed into it.
 */
import { diffChars } from "diff";
import type * as Y from "yjs";
import type { Gap } from "../diff/align-keys.ts";
import { findChanges, gapsOf, sharedEnds } from "../diff/align-plain.ts";
import { formatsOf } from "../diff/edit-inline.ts";
import { offsetId } from "../model/items.ts";
import type { RichMark } from "../model/nodes.ts";
import { keyOf } from "../model/units.ts";
import type { Formats } from "../model/units.ts";
import type { EditorSchema } from "../schema/editor-schema.ts";
import {
  charactersOf,
  copyTo,
  deleteCharacters,
  deleteRange,
  formatRange,
  insertAt,
  isDeleted,
  placeAfter,
} from "./characters.ts";
import type { Character, Place } from "./characters.ts";
import { isSameMarks } from "./same-node.ts";
import { REPLACED, addSpan, splitSpans } from "./shown.ts";
import type { Shown, Span } from "./shown.ts";

export interface SpanHost {
  readonly transaction: Y.Transaction;
  readonly schema: EditorSchema;
  /** Is told of each character that has moved. */
  readonly onMoved: (from: Y.ID, to: Y.ID) => void;
  /** Is told that new text belongs in a block that a user has deleted. */
  readonly onCutOff: () => void;
}

/** The largest edit distance for which a minimal diff is searched. */
const EDITS_MAX = 400;

type Piece = Span & { readonly owner: Shown };

/** `old` and `wanted` are in the order of the document. `following` has the runs after the passage. */
export function editSpans(
  host: SpanHost,
  old: readonly Shown[],
  wanted: readonly Shown[],
  following: readonly string[],
): void {
  const before = old.flatMap((owner) => owner.spans.map((span) => ({ ...span, owner })));
  const after = wanted.flatMap((owner) =>
    owner.node.content.map(({ text, marks }) => ({ id: undefined, text, marks, owner })),
  );
  const changes = compare(textOf(before), textOf(after), following);
  const editor = new SpanEditor(host, old, wanted);
  const [left, right] = [new Cursor(before), new Cursor(after)];
  for (const { from, fromEnd, toEnd } of [...changes, { from: Infinity, fromEnd: 0, toEnd: 0 }]) {
    while (left.position < from && left.remaining > 0) {
      const length = Math.min(from - left.position, left.remaining, right.remaining);
      editor.keep(left.take(length), right.take(length));
    }
    while (left.position < fromEnd) editor.remove(left.take(fromEnd - left.position));
    const added: Piece[] = [];
    while (right.position < toEnd) added.push(right.take(toEnd - right.position));
    for (const [owner, pieces] of Map.groupBy(added, (piece) => piece.owner)) editor.add(owner, pieces);
  }
}

function textOf(pieces: readonly Piece[]): string {
  return pieces.reduce((text, piece) => text + piece.text, "");
}

function compare(before: string, after: string, following: readonly string[]): Gap[] {
  let [end, fixed] = ["", 0];
  for (const run of following) {
    if ((end += run).length > before.length) break;
    if (before.endsWith(end) && after.endsWith(end)) fixed = end.length;
  }
  // The space before those runs is not the stream's, so it must not be taken for one between two of its words.
  if (fixed > 0 && before.at(-fixed - 1) === " " && after.at(-fixed - 1) === " ") fixed++;
  const [old, wanted] = [before.slice(0, before.length - fixed), after.slice(0, after.length - fixed)];
  const start = wanted.startsWith(old) ? old.length : sharedEnds(old, wanted)[0];
  const whole = { from: start, fromEnd: old.length, to: start, toEnd: wanted.length };
  if (start === old.length || start === wanted.length) return [whole];
  // The letters of a link's URL must not be taken for those of the text that follows it.
  const hide = (url: string): string => (wanted.includes(url) ? url : REPLACED.repeat(url.length));
  const gone = old.slice(start).replaceAll(/\]\([^)]*$/g, hide);
  const parts = diffChars(gone, wanted.slice(start), { maxEditLength: EDITS_MAX });
  return parts === undefined ? findChanges(old.slice(0, start) + gone, wanted, [whole]) : gapsOf(parts, whole);
}

class Cursor {
  position = 0;
  readonly #pieces: readonly Piece[];
  #index = 0;
  #offset = 0;

  constructor(pieces: readonly Piece[]) {
    this.#pieces = pieces;
  }

  /** The length of the rest of the current piece. */
  get remaining(): number {
    return (this.#pieces[this.#index]?.text.length ?? 0) - this.#offset;
  }

  /** Takes up to `most` characters of the current piece. */
  take(most: number): Piece {
    const [piece, from] = [this.#pieces[this.#index]!, this.#offset];
    const length = Math.min(most, this.remaining);
    this.position += length;
    [this.#index, this.#offset] = length < this.remaining ? [this.#index, from + length] : [this.#index + 1, 0];
    if (length === piece.text.length) return piece;
    return { ...piece, id: piece.id && offsetId(piece.id, from), text: piece.text.slice(from, from + length) };
  }
}

class SpanEditor {
  readonly #host: SpanHost;
  readonly #oldSpans: ReadonlyMap<Shown, readonly Span[]>;
  readonly #staying: ReadonlySet<Shown>;
  /** The last character that each text has received or lost. */
  readonly #ends = new Map<Shown, Y.ID>();
  /** For each text that characters move out of: each of its own characters, with the typing that goes with it. */
  readonly #groups = new Map<Y.XmlText, Map<string, Character[]>>();

  constructor(host: SpanHost, old: readonly Shown[], wanted: readonly Shown[]) {
    this.#host = host;
    this.#oldSpans = new Map(old.map((shown) => [shown, shown.spans]));
    this.#staying = new Set(wanted);
    for (const shown of wanted) shown.spans = [];
  }

  keep(old: Piece, wanted: Piece): void {
    const { id, text } = old;
    if (id === undefined) return this.#record(wanted, undefined);
    if (old.owner !== wanted.owner) return this.#move(old, id, wanted);
    if (!isSameMarks(old.marks, wanted.marks))
      formatRange(this.#host.transaction, { id, length: text.length }, this.#change(old.marks, wanted.marks));
    this.#record(wanted, id);
  }

  remove({ id, text, owner }: Piece): void {
    if (id === undefined) return;
    deleteRange(this.#host.transaction, { id, length: text.length });
    // New text takes the place of the removed text, so that typing before it stays before it.
    this.#ends.set(owner, offsetId(id, text.length - 1));
  }

  add(owner: Shown, pieces: readonly Piece[]): void {
    const place = this.#placeIn(owner);
    if (place === undefined) this.#host.onCutOff();
    const { schema } = this.#host;
    const runs = pieces.map(({ text, marks }) => ({ insert: text, attributes: formatsOf(marks, schema, undefined) }));
    const ids = place && insertAt(place, runs);
    for (const [at, piece] of pieces.entries()) this.#record(piece, ids?.[at]);
  }

  #record({ owner, text, marks }: Piece, id: Y.ID | undefined): void {
    addSpan(owner.spans, { id, text, marks });
    if (id !== undefined) this.#ends.set(owner, offsetId(id, text.length - 1));
  }

  #placeIn(owner: Shown): Place | undefined {
    const end = this.#ends.get(owner);
    const place = end && placeAfter(this.#host.transaction.doc, end);
    if (place !== undefined && !isDeleted(place.text)) return place;
    return isDeleted(owner.shared) ? undefined : { text: owner.shared as Y.XmlText, after: undefined };
  }

  #move(old: Piece, id: Y.ID, wanted: Piece): void {
    const { transaction, onMoved } = this.#host;
    const place = this.#placeIn(wanted.owner);
    if (place === undefined) return this.#record(wanted, undefined);
    const groups = this.#groupsOf(placeAfter(transaction.doc, id).text, old.owner);
    const keys = Array.from({ length: old.text.length }, (_, at) => keyOf(offsetId(id, at)));
    const moved = keys.flatMap((key) => groups.get(key) ?? []);
    const copies = copyTo(place, moved, this.#change(old.marks, wanted.marks));
    const copyOf = new Map(moved.map((character, at) => [keyOf(character.id), copies[at]!]));
    for (const [at, character] of moved.entries()) onMoved(character.id, copies[at]!);
    deleteCharacters(transaction, moved);
    for (const [at, key] of keys.entries()) this.#record({ ...wanted, text: wanted.text[at]! }, copyOf.get(key));
    if (copies.length > 0) this.#ends.set(wanted.owner, copies.at(-1)!);
  }

  #groupsOf(text: Y.XmlText, owner: Shown): Map<string, Character[]> {
    let groups = this.#groups.get(text);
    if (groups !== undefined) return groups;
    this.#groups.set(text, (groups = new Map<string, Character[]>()));
    const own = new Set(splitSpans(this.#oldSpans.get(owner)!).map(({ id }) => id && keyOf(id)));
    let group: Character[] = [];
    for (const character of charactersOf(text)) {
      if (own.has(keyOf(character.id))) {
        // Typing at the start goes along only if its block does not stay.
        if (groups.size > 0 || this.#staying.has(owner)) group = [];
        groups.set(keyOf(character.id), group);
      }
      if (!character.isDeleted) group.push(character);
    }
    return groups;
  }

  #change(old: readonly RichMark[], wanted: readonly RichMark[]): Formats {
    if (isSameMarks(old, wanted)) return {};
    const { schema } = this.#host;
    const removed = Object.keys(formatsOf(old, schema, undefined)).map((name) => [name, null] as const);
    return { ...Object.fromEntries(removed), ...formatsOf(wanted, schema, undefined) };
  }
}
