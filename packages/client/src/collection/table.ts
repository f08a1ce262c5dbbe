/**
 * A collection in memory: what peers have sent, and the edits that no peer has saved yet. Both hold encoded Yjs updates.
 * A Y.Doc exists only while a record is being changed, or read in a form that `collection-reader.ts` does not take.
 *
 * Invariants
 *
 * 1. A row has only content that a peer has sent. Within an incarnation it only grows, whichever peer answers.
 * 2. An edit is immutable and has the whole document on which it was made, so it can be saved whatever becomes of the row.
 * 3. A record with unsaved edits shows the document that they belong to. Two incarnations are never merged.
 */
import { fromBase64, toBase64 } from "lib0/buffer";
import * as Y from "yjs";
import { DELETED_RECORDS_MAX, DELETION_HOLD_MS, RECORD_DEPTH_MAX } from "../wire/collection-limits.ts";
import { DIGEST_LENGTH, targetOf } from "../wire/collection-protocol.ts";
import type { PeerRecord } from "../wire/collection-protocol.ts";
import { readRoot } from "./reader.ts";

export interface Row {
  readonly name: string;
  readonly incarnation: number;
  /** The digest of `state`, or `NO_DIGEST` if it is a merge that no peer has confirmed. */
  readonly digest: string;
  /** Both are undefined if the document is deleted. The application is shown this very `value`, to save memory. */
  readonly state: Uint8Array | undefined;
  readonly value: object | undefined;
  /** When the device learned of this incarnation, in ms since 1970. */
  readonly since: number;
}

/** See `Write` in `collection-protocol.ts`. */
export interface Edit {
  readonly id: string;
  /** Sorts the edits of all tabs. An edit that replaces another keeps its place. */
  readonly order: number;
  readonly name: string;
  readonly incarnation: number;
  readonly base: Uint8Array;
  /** Undefined for a deletion. */
  readonly update: Uint8Array | undefined;
  readonly client: number | undefined;
  readonly creator: number | undefined;
}

/** A record with its unsaved edits. `state` is undefined if it does not exist. */
export interface View extends Pick<Edit, "incarnation" | "creator"> {
  readonly state: Uint8Array | undefined;
}

interface Shown {
  readonly name: string;
  readonly value: unknown;
}

export const EMPTY_UPDATE: Uint8Array = Uint8Array.of(0, 0);
export const ROOT = "data";
const NO_DIGEST = ".".repeat(DIGEST_LENGTH);

export class RecordTable {
  readonly rows = new Map<string, Row>();
  /** By id. */
  readonly edits = new Map<string, Edit>();
  readonly #editsByName = new Map<string, readonly Edit[]>();
  readonly #changed = new Set<string>();
  #records: readonly Shown[] = [];
  #deletedRows = 0;
  /** The highest `order` so far. */
  lastOrder = 0;

  /** The number of documents that exist, as far as peers have told. */
  get livingRows(): number {
    return this.rows.size - this.#deletedRows;
  }

  /** Oldest first. */
  editsOf(name: string): readonly Edit[] {
    return this.#editsByName.get(name) ?? [];
  }

  editedNames(): Iterable<string> {
    return this.#editsByName.keys();
  }

  addEdit(edit: Edit): void {
    if (this.edits.has(edit.id)) return;
    this.edits.set(edit.id, edit);
    this.lastOrder = Math.max(this.lastOrder, edit.order);
    const edits = [...this.editsOf(edit.name), edit].sort((left, right) => left.order - right.order);
    this.#editsByName.set(edit.name, edits);
    this.#changed.add(edit.name);
  }

  removeEdit(id: string): void {
    const edit = this.edits.get(id);
    if (!edit) return;
    this.edits.delete(id);
    const others = this.editsOf(edit.name).filter((other) => other !== edit);
    if (others.length) this.#editsByName.set(edit.name, others);
    else this.#editsByName.delete(edit.name);
    this.#changed.add(edit.name);
  }

  /** Takes a row from a peer, another tab or the offline store. `ahead`: the table has content that the row lacks. */
  accept(row: Row): "same" | "changed" | "ahead" {
    const known = this.rows.get(row.name);
    if (known?.digest === row.digest && row.digest !== NO_DIGEST) return "same";
    if (known && known.incarnation > row.incarnation) {
      if (known.state && known.incarnation === row.incarnation + 1) return "ahead";
      if (row.since - known.since < DELETION_HOLD_MS) return "same";
    }
    if (known?.incarnation !== row.incarnation) {
      this.#setRow(row);
      return "changed";
    }
    const doc = load(row.state);
    const isAhead = record(doc, () => Y.applyUpdate(doc, known.state ?? EMPTY_UPDATE)) !== undefined;
    const state = isAhead && Y.encodeStateAsUpdate(doc);
    const merged = state && { state, value: valueOf(state), digest: NO_DIGEST };
    this.#setRow({ ...row, ...merged, since: known.since });
    return isAhead ? "ahead" : "changed";
  }

  view(name: string, edits: readonly Edit[] = this.editsOf(name)): View {
    const row = this.rows.get(name);
    let incarnation = row?.incarnation ?? 0;
    let parts = row?.state ? [row.state] : [];
    let creator: number | undefined;
    for (const edit of edits) {
      // Invariant 3.
      if (targetOf(edit.incarnation) !== targetOf(incarnation)) [parts, incarnation] = [[], 0];
      incarnation = Math.max(incarnation, edit.incarnation);
      creator = incarnation % 2 ? undefined : edit.creator;
      if (edit.update) parts.push(edit.base, edit.update);
      else [parts, incarnation, creator] = [[], targetOf(incarnation) + 1, undefined];
    }
    return { incarnation, creator, state: parts.length > 1 ? Y.mergeUpdates(parts) : parts[0] };
  }

  /** Sorted by name. The array and each record keep their identity until they change. */
  records(): readonly Shown[] {
    let records: Shown[] | undefined;
    for (const name of this.#changed) {
      const value = this.#valueOf(name);
      const current = records ?? this.#records;
      const position = positionOf(current, name);
      const before = current[position]?.name === name ? current[position].value : undefined;
      if (before ? JSON.stringify(before) === JSON.stringify(value) : !value) continue;
      records ??= [...current];
      records.splice(position, before ? 1 : 0, ...(value ? [{ name, value }] : []));
    }
    this.#changed.clear();
    return (this.#records = records ?? this.#records);
  }

  #valueOf(name: string): object | undefined {
    if (!this.#editsByName.has(name)) return this.rows.get(name)?.value;
    const { state } = this.view(name);
    return state && valueOf(state);
  }

  #setRow(row: Row): void {
    const known = this.rows.get(row.name);
    if (known && !known.state) this.#deletedRows--;
    if (row.state || this.#deletedRows < DELETED_RECORDS_MAX || this.#editsByName.has(row.name)) {
      this.rows.set(row.name, row);
      if (!row.state) this.#deletedRows++;
    } else this.rows.delete(row.name);
    this.#changed.add(row.name);
  }
}

export function rowOf({ name, incarnation, digest, state: encoded }: PeerRecord): Row {
  const state = encoded === undefined ? undefined : decode(encoded);
  return { name, incarnation, digest, state, value: state && valueOf(state), since: Date.now() };
}

export function load(state: Uint8Array | undefined): Y.Doc {
  // Without a guid, Yjs would draw a random one.
  const doc = new Y.Doc({ guid: "" });
  if (state) Y.applyUpdate(doc, state);
  return doc;
}

export function writersOf(state: Uint8Array): number[] {
  return [...Y.parseUpdateMeta(state).to.keys()];
}

/** Returns what `change` has done to the document, or undefined if it has done nothing. */
export function record(doc: Y.Doc, change: () => void): Uint8Array | undefined {
  const updates: Uint8Array[] = [];
  const collect = (update: Uint8Array): void => void updates.push(update);
  doc.on("update", collect);
  try {
    change();
  } finally {
    doc.off("update", collect);
  }
  return updates.length > 1 ? Y.mergeUpdates(updates) : updates[0];
}

/** The JSON value of the root `data`. */
export function valueOf(state: Uint8Array): object {
  const root = readRoot(state, ROOT);
  return JSON.parse(root ? stringify(root) : jsonOf(load(state))) as object;
}

export function jsonOf(doc: Y.Doc): string {
  const root = doc.share.get(ROOT);
  // Yjs does not store the type of a root.
  return stringify(root?._start && !root._map.size ? doc.getArray(ROOT) : doc.getMap(ROOT));
}

function decode(base64: string): Uint8Array {
  const native = (Uint8Array as { fromBase64?(text: string): Uint8Array }).fromBase64?.(base64);
  // In Node.js, lib0 may return a view of a shared pool, all of which IndexedDB would store.
  return native ?? new Uint8Array(fromBase64(base64));
}

/** Sorts the keys, because their order in a Y.Map depends on the order in which its edits arrived. */
function stringify(value: unknown, depth = 0): string {
  if (depth > RECORD_DEPTH_MAX) return "null";
  if (typeof value === "bigint") return String(value);
  if (typeof value !== "object" || value === null) return JSON.stringify(value) ?? "null";
  return stringifyObject(value, depth + 1);
}

function stringifyObject(value: object, depth: number): string {
  if (value instanceof Uint8Array) return `"${toBase64(value)}"`;
  if (value instanceof Y.Array || Array.isArray(value))
    return `[${[...value].map((element) => stringify(element, depth)).join()}]`;
  if (value instanceof Y.Doc) return "null";
  if (value instanceof Y.AbstractType && !(value instanceof Y.Map)) return stringify(textOf(value), depth);
  const fields = value instanceof Map || value instanceof Y.Map ? value : new Map(Object.entries(value));
  const keys = ([...fields.keys()] as string[]).sort();
  return `{${keys.map((key) => `${JSON.stringify(key)}:${stringify(fields.get(key), depth)}`).join()}}`;
}

/** Yjs converts XML recursively. A record that is too deep for that must not stop the collection. */
function textOf(type: { toJSON(): unknown }): unknown {
  try {
    return type.toJSON();
  } catch {
    return null;
  }
}

/** Binary search: the number of records whose names sort before `name`. */
function positionOf(records: readonly Shown[], name: string): number {
  let low = 0;
  for (let high = records.length; low < high;) {
    const middle = (low + high) >> 1;
    if (records[middle]!.name < name) low = middle + 1;
    else high = middle;
  }
  return low;
}
