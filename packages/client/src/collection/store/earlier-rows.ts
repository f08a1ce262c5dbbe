/**
 * Converts the selections and rows of earlier layouts. The keys `0` and `1` each have a map of selections by id, and
 * `[0, id, name]` and `[0, id, [name]]` have one selection's own copy of a row and of the rows that are set aside.
 */
import type { KeyRange, ObjectStore } from "../../storage/backend.ts";
import type { Row } from "../model/row.ts";
import { checkRow, readSound } from "./readable.ts";
import type { Reader } from "./readable.ts";
import { SURPLUS, readCopies } from "./stored-rows.ts";
import type { Span } from "./stored-rows.ts";
import { storeSelections } from "./stored-selections.ts";
import type { SelectionUse, StoredSelection } from "./stored-selections.ts";
import { placeRows } from "./write-rows.ts";

const MAPS: KeyRange = [0, 1];
const COPIES: KeyRange = [[0], [1]];
/** An id with this beginning names no selection. */
const GUARD = "guard:";

export async function hasEarlierRows(store: Reader): Promise<boolean> {
  const [entries, copies] = await Promise.all([readMaps(store), store.getAllKeys(COPIES, 1)]);
  return copies.length > 0 || entries.length > 0;
}

/** It keeps every row, because one may have content that no peer has. The next expiry removes the others. */
export async function convertEarlierRows(store: ObjectStore, isVerified: boolean): Promise<void> {
  if (!(await hasEarlierRows(store))) return;
  const hasAllRows = await convertCopies(store, isVerified);
  const uses = new Map<string, SelectionUse>();
  for (const [id, { prefix, where, usedAt, isComplete }] of await readMaps(store)) {
    const other = uses.get(id);
    uses.set(id, {
      selection: { id, prefix, where },
      isComplete: hasAllRows && (isComplete || !!other?.isComplete),
      usedAt: Math.max(usedAt, other?.usedAt ?? 0),
    });
  }
  await storeSelections(store, [...uses.values()]);
  store.delete(0);
  store.delete(1);
  store.put(true, SURPLUS);
}

/** Resolves to false if a copy is damaged. */
async function convertCopies(store: ObjectStore, isVerified: boolean): Promise<boolean> {
  const isSound = (entry: Row | Row[]): boolean => [entry].flat().every((row) => checkRow(row, isVerified));
  const [keys, entries] = await Promise.all([store.getAllKeys(COPIES), readSound(store, COPIES, isSound, () => {})]);
  const names = [...new Set(entries.flat().map(({ name }) => name))];
  const spans = names.map((name): Span => [name, name]);
  const { copies } = await readCopies(store, spans, isVerified);
  for (const entry of entries) {
    for (const row of [entry].flat()) {
      const found = copies.get(row.name) ?? { rows: [], aside: [] };
      copies.set(row.name, found);
      (Array.isArray(entry) ? found.aside : found.rows).push(row);
      // The cluster that the device has reached last comes first.
      found.rows.sort((one, other) => other.since - one.since);
    }
  }
  placeRows(store, new Map(names.map((name) => [name, {}])), copies, () => "selected", isVerified);
  for (const key of keys) store.delete(key);
  return entries.length === keys.length;
}

async function readMaps(store: Reader): Promise<[string, StoredSelection][]> {
  const maps = await store.getAll<Map<string, StoredSelection>>(MAPS);
  return maps.flatMap((map) => (map instanceof Map ? [...map] : [])).filter(([id]) => !id.startsWith(GUARD));
}
