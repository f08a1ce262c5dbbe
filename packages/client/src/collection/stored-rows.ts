/**
 * The rows in the offline store: one for each name, which all collections and tabs share.
 *
 * Invariants
 *
 * 1. A table replaces or removes only the row that it knows to be stored. Any other is merged with its own.
 * 2. A row stays while a whole collection has it, a stored selection matches it, or it has edits or may be a last copy.
 * 3. Earlier releases take the rows under plain names for those of their whole collections, and may mark them as
 *    complete at any time. So a row that only selections need has another key, and no row moves there.
 *
 * A new object store would need an upgrade, which closes the tabs of earlier releases. The keys of `rows` are therefore:
 *
 * - `name` or `[1, name]`: the row.
 * - `[name]`: the rows that are set aside.
 * - `1`: the selections.
 * - `0`, `[0, id, name]` and `[0, id, [name]]`: the selections of 0.7.0 and their copies, which each write converts. A
 *   tab of that release writes all its rows again before it marks a selection that has been removed.
 */
import type { Key, KeyRange, ObjectStore } from "../storage/backend.ts";
import { ASIDE_CLUSTERS_MAX, SELECTION_UNUSED_MS } from "../wire/collection-limits.ts";
import { includes, mergeCopies } from "./copies.ts";
import { checkRow, checksumOf, readSound } from "./readable.ts";
import type { Reader } from "./readable.ts";
import { selectionOf } from "./selection.ts";
import type { Selection } from "./selection.ts";
import { isSameCluster } from "./table.ts";
import type { RecordTable, Row } from "./table.ts";

/** What the store has of one name. It has several `rows` only after an earlier release has written. */
export interface Copies {
  readonly rows: Row[];
  readonly aside: Row[];
  /** The rows under `name` and `[1, name]`. */
  whole?: Row;
  selected?: Row;
}

/** A table's view of the store. */
export interface RowWriter {
  readonly table: RecordTable;
  /** Undefined for the outbox. */
  readonly prefix: string | undefined;
  /** The rows that the table has last read or written. */
  readonly known: Map<string, Row | undefined>;
  /** The rows that have left the table, until they are written. Other collections may need them. */
  readonly departed: Map<string, Row>;
  /** The names under other prefixes that have edits. */
  edited: readonly string[];
  damaged: readonly Key[];
}

/** What a write says of its collection. One that is complete has a peer, so the unused selections can be removed. */
export type Mark = "used" | "complete" | "complete and tidy";

export interface StoredSelection extends Pick<Selection, "prefix" | "where"> {
  /** In ms since 1970. */
  readonly usedAt: number;
  readonly isComplete: boolean;
}

const [EARLIER, SELECTED] = [0, 1];
const EARLIER_ROWS: KeyRange = [[EARLIER], [SELECTED]];

/** The lowest and the highest name. */
export type Span = readonly [string, string];

export function spanOf(prefix: string): Span {
  return [prefix, prefix + "\uffff".repeat(257)];
}

export function nameOf(key: Key): string {
  return String(typeof key === "object" ? key.at(-1) : key);
}

/** By name. It may have further names. `damaged` gets the keys that cannot be read. */
export async function readCopies(
  store: Reader,
  spans: readonly Span[],
  damaged: Key[] = [],
): Promise<Map<string, Copies>> {
  const copies = new Map<string, Copies>();
  const read = async (range: KeyRange, place?: "whole" | "selected"): Promise<void> => {
    const check = (entry: Row | Row[]): unknown => (Array.isArray(entry) ? entry.every(checkRow) : checkRow(entry));
    for (const entry of await readSound(store, range, check, (key) => damaged.push(key))) {
      for (const row of Array.isArray(entry) ? entry : [entry]) {
        const own = copies.get(row.name) ?? { rows: [], aside: [] };
        copies.set(row.name, own);
        (row === entry ? own.rows : own.aside).push(row);
        if (place) own[place] = row;
      }
    }
  };
  await Promise.all([
    ...spans.flatMap(([low, high]) => [
      read([low, high], "whole"),
      read(
        [
          [SELECTED, low],
          [SELECTED, high],
        ],
        "selected",
      ),
      read([[low], [high]]),
    ]),
    read(EARLIER_ROWS),
  ]);
  // The cluster that the device has reached last comes first.
  for (const { rows } of copies.values()) if (rows.length > 1) rows.sort((one, other) => other.since - one.since);
  return copies;
}

/** By id. */
export async function readSelections(store: Reader, damaged: readonly Key[]): Promise<Map<string, StoredSelection>> {
  const selections = new Map<string, StoredSelection>();
  const hasLostRows = damaged.some(isEarlier);
  for (const list of await store.getAll([EARLIER, SELECTED])) {
    for (const [id, one] of list instanceof Map ? (list as typeof selections) : []) {
      const other = selections.get(id) ?? one;
      const isComplete = (one.isComplete || other.isComplete) && !hasLostRows;
      selections.set(id, { ...one, usedAt: Math.max(one.usedAt, other.usedAt), isComplete });
    }
  }
  return selections;
}

/**
 * Stores what the table has of these names. `isDense`: the store has few other names between them. Returns the rows that
 * the table has given.
 */
export async function writeRows(
  { rows: store, complete }: Record<"rows" | "complete", ObjectStore>,
  writer: RowWriter,
  changed: readonly string[],
  isDense: boolean,
  mark: Mark | undefined,
): Promise<Map<string, Row | undefined>> {
  const [{ table, prefix, departed, damaged }, names] = [writer, new Set(changed)];
  const isWhole = prefix !== undefined && !table.selection;
  const sorted = [...names].sort();
  for (const key of damaged) if (isEarlier(key) || names.has(nameOf(key))) store.delete(key);
  const spans: Span[] =
    isDense && names.size && !damaged.length ? [[sorted[0]!, sorted.at(-1)!]] : sorted.map((name) => [name, name]);
  const [nearby, selections, earlier, prefixes] = await Promise.all([
    readCopies(store, spans),
    readSelections(store, damaged),
    store.getAllKeys(EARLIER_ROWS),
    complete.getAllKeys<string>(),
  ]);

  const { isNew, hasRemoved } = applyMark(selections, table.selection, mark);
  const isWide = hasRemoved || earlier.length > 0 || damaged.some(isEarlier);
  const stored = isWide || isNew ? await readCopies(store, [spanOf(isWide ? "" : prefix!)]) : nearby;
  // Another tab may have removed the selection while this one was suspended.
  if (isNew) for (const name of table.rows.keys()) names.add(name);
  if (isWide) for (const name of stored.keys()) names.add(name);
  if (isWide || mark) {
    for (const key of [EARLIER, ...earlier]) store.delete(key);
    store.put(selections, SELECTED);
  }
  if (isWhole && mark) complete.put(true, prefix);

  const [given, isNeeded] = [new Map<string, Row | undefined>(), needsOf(writer, selections)];
  for (const name of names) {
    const [own, copies] = [table.storedRow(name) ?? departed.get(name), stored.get(name) ?? { rows: [], aside: [] }];
    const { row, aside } = mergeName(writer, name, own, copies);
    const isPlain = copies.whole ?? ((isWhole && own) || prefixes.some((one) => name.startsWith(one)));
    replace(store, name, copies.whole, isPlain ? row : undefined);
    replace(store, [SELECTED, name], copies.selected, row && !isPlain && isNeeded(row) ? row : undefined);
    if (aside.length) store.put(aside, [name]);
    else if (copies.aside.length) store.delete([name]);
    given.set(name, own);
  }
  return given;
}

export function isEarlier(key: Key): boolean {
  return (key as Key[])[0] === EARLIER;
}

function applyMark(
  selections: Map<string, StoredSelection>,
  selection: Selection | undefined,
  mark: Mark | undefined,
): { isNew: boolean; hasRemoved: boolean } {
  const [usedAt, before] = [Date.now(), selections.size];
  if (selection && mark) {
    const { id, prefix, where } = selection;
    selections.set(id, { prefix, where, usedAt, isComplete: mark !== "used" || !!selections.get(id)?.isComplete });
  }
  const { size } = selections;
  if (mark === "complete and tidy")
    for (const [id, other] of selections) if (other.usedAt < usedAt - SELECTION_UNUSED_MS) selections.delete(id);
  return { isNew: size > before, hasRemoved: selections.size < size };
}

/** Invariant 2, for the rows that no whole collection has. */
function needsOf({ table, edited }: RowWriter, selections: Map<string, StoredSelection>): (row: Row) => boolean {
  const matchers = new Map<StoredSelection, Selection | undefined>();
  return ({ name, state, value, isAhead, parts, since }) =>
    !!(state && (isAhead ?? parts)) ||
    table.editsOf(name).length > 0 ||
    edited.includes(name) ||
    [...selections.values()].some((one) => {
      if (!name.startsWith(one.prefix)) return false;
      if (!matchers.has(one)) matchers.set(one, selectionOf(one.prefix, { where: one.where }));
      return state ? matchers.get(one)?.matches(value, state) : since > Date.now() - SELECTION_UNUSED_MS;
    });
}

/** Invariant 1. A row of a cluster that the table has left is set aside in any case. */
function mergeName(
  { table, known }: RowWriter,
  name: string,
  own: Row | undefined,
  { rows, aside }: Copies,
): { row: Row | undefined; aside: Row[] } {
  const ownAside = table.aside.byName.get(name);
  if (!rows.length && !aside.length && !ownAside) return { row: own, aside };
  const isLeft = (copy: Row): unknown =>
    own ? !isSameCluster(own, copy) : ownAside?.some((other) => isSameCluster(other, copy));
  const [row, ...others] = mergeCopies([own, ...rows.filter((one) => !isLeft(one) && !isSame(one, known.get(name)))]);
  // The deletion may be an erasure.
  const isErased = row && !row.state && (ownAside?.length === 0 || rows.some((one) => one.state && !isLeft(one)));
  const hidden = mergeCopies(isErased ? [] : [...(ownAside ?? []), ...rows.filter(isLeft), ...others, ...aside]);
  return { row, aside: hidden.filter((one) => one.state && !(row && includes(row, one))).slice(0, ASIDE_CLUSTERS_MAX) };
}

function replace(store: ObjectStore, key: Key, before: Row | undefined, after: Row | undefined): void {
  if (after && !(isSame(after, before) && after.conflicts === before!.conflicts && before!.checksum))
    store.put({ ...after, checksum: checksumOf(after.state) }, key);
  else if (before && !after) store.delete(key);
}

/** Merges have no digest, but only grow. */
function isSame(row: Row, other: Row | undefined): boolean {
  return (
    row.digest === other?.digest &&
    row.state?.length === other.state?.length &&
    row.cluster === other.cluster &&
    row.isAhead === other.isAhead
  );
}
