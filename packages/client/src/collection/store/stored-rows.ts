/**
 * The layout of the rows in the offline store, and reading them. All lists and tabs share one row for each name.
 *
 * A new object store would need an upgrade, which closes the other open tabs. The keys of `rows` are therefore:
 *
 * - `name` or `[1, name]`: the row. The rows under plain names are those of whole collections, which another tab may
 *   mark as complete at any time. So a row that only selections need has the other key.
 * - `[name]`: the rows that are set aside.
 * - `[3, prefix, id]`: a selection.
 * - `2`: the marks of `storage/forgotten.ts`.
 * - `4`: how far `expiry.ts` has come. `5`: the note for it that some rows may be surplus.
 * - `6`: the time of the last write that has waited for the disk.
 * - `0`, `1` and `[0, …]`: earlier layouts, which `earlier-rows.ts` converts.
 */
import type { Key, KeyRange } from "../../storage/backend.ts";
import { STORE_PAGE_ROWS } from "../../wire/collection-limits.ts";
import type { Row } from "../model/row.ts";
import type { RecordDatabase } from "./database.ts";
import { checkRow, readSound } from "./readable.ts";
import type { Reader } from "./readable.ts";

/** What the store has of one name. It has several `rows` if two tabs have used different keys. */
export interface Copies {
  readonly rows: Row[];
  readonly aside: Row[];
  /** The rows under `name` and `[1, name]`. */
  whole?: Row;
  selected?: Row;
  /** A row has no checksum, although the store needs one. */
  lacksChecksum?: boolean;
}

export interface FoundRows {
  /** By name. */
  readonly copies: Map<string, Copies>;
  /** The keys that cannot be read. */
  readonly damaged: Key[];
}

interface Page extends FoundRows {
  /** The last name that it covers. */
  readonly high: string;
}

/** The lowest and the highest name. */
export type Span = readonly [string, string];

export const SELECTED = 1;
export const SELECTIONS = 3;
export const EXPIRY = 4;
export const SURPLUS = 5;
export const SECURED_AT = 6;

const KEY_OF = {
  whole: (name: string): Key => name,
  selected: (name: string): Key => [SELECTED, name],
  aside: (name: string): Key => [name],
};
const PLACES = ["whole", "selected", "aside"] as const;

type Entry = Row | Row[];
type Place = (typeof PLACES)[number];

export function spanOf(prefix: string): Span {
  return [prefix, prefix + "\uffff".repeat(257)];
}

export function nameOf(key: Key): string {
  return String(typeof key === "object" ? key.at(-1) : key);
}

/** `isVerified`: see `RecordDatabase.verifiesValues`. `given` has the entries of a single span that were read already. */
export async function readCopies(
  store: Reader,
  spans: readonly Span[],
  isVerified: boolean,
  given?: ReadonlyMap<string, Entry[]>,
): Promise<FoundRows> {
  const copies = new Map<string, Copies>();
  const damaged: Key[] = [];
  const check = (entry: Entry): unknown =>
    Array.isArray(entry) ? entry.every((row) => checkRow(row, isVerified)) : checkRow(entry, isVerified);
  const add = (row: Row, place: Place, isAside: boolean): void => {
    const lacksChecksum = !isVerified && !isAside && !row.checksum;
    // Most names have only this row, and an array that grows would reserve space for many.
    if (place === "whole" && !isAside && !copies.has(row.name))
      return void copies.set(row.name, { rows: [row], aside: [], whole: row, lacksChecksum });
    const own = copies.get(row.name) ?? { rows: [], aside: [] };
    copies.set(row.name, own);
    own.lacksChecksum ||= lacksChecksum;
    (isAside ? own.aside : own.rows).push(row);
    if (place === "whole" || place === "selected") own[place] = row;
  };
  const read = async (range: KeyRange, place: Place): Promise<void> => {
    for (const entry of await readSound(store, range, check, (key) => damaged.push(key), given?.get(place))) {
      if (Array.isArray(entry)) for (const row of entry) add(row, place, true);
      else add(entry, place, false);
    }
  };
  await Promise.all(spans.flatMap((span) => PLACES.map((place) => read(rangeOf(place, span), place))));
  // The cluster that the device has reached last comes first.
  for (const { rows } of copies.values()) if (rows.length > 1) rows.sort((one, other) => other.since - one.since);
  return { copies, damaged };
}

/**
 * Reads a prefix in short transactions, so that the screen does not freeze. A page has all keys of its names, so a row
 * that another tab moves between two pages is not missed.
 */
export async function* readPages(database: RecordDatabase, prefix: string): AsyncGenerator<FoundRows> {
  const [first, last] = spanOf(prefix);
  const readFrom = (low: string): Promise<Page> =>
    database.read(({ rows }) => readPage(rows, [low, last], database.verifiesValues));
  let page = await readFrom(first);
  while (page.high < last) {
    // The store reads on while the caller takes this page. The caller may stop, and then never sees a failure.
    const next = readFrom(`${page.high}\0`);
    next.catch(() => {});
    yield page;
    page = await next;
  }
  yield page;
}

/** The names of all stored rows, also of ended ones, in pages. A name can come twice. */
export async function* readNames(database: RecordDatabase): AsyncGenerator<string[]> {
  const [first, last] = spanOf("");
  for (const place of PLACES) {
    for (let low = first; ;) {
      const keys = await database.read(({ rows }) => rows.getAllKeys(rangeOf(place, [low, last]), STORE_PAGE_ROWS));
      yield keys.map(nameOf);
      if (keys.length < STORE_PAGE_ROWS) break;
      low = `${nameOf(keys.at(-1)!)}\0`;
    }
  }
}

/** The keys of all rows under a prefix, in any form. */
export async function keysUnder(store: Reader, prefix: string): Promise<Key[]> {
  const found = await Promise.all(PLACES.map((place) => store.getAllKeys(rangeOf(place, spanOf(prefix)))));
  return found.flatMap((keys) => keys.filter((key) => nameOf(key).startsWith(prefix)));
}

function rangeOf(place: Place, [low, high]: Span): KeyRange {
  return [KEY_OF[place](low), KEY_OF[place](high)];
}

async function readPage(store: Reader, span: Span, isVerified: boolean): Promise<Page> {
  const heads = await Promise.all(PLACES.map((place) => readHead(store, place, span)));
  const high = heads.map((head) => head.high).sort()[0]!;
  // Any other place may have entries beyond the page, and is read again.
  const fitting = heads.filter((head) => head.high === high || !head.entries.length);
  const given = new Map(fitting.map(({ place, entries }) => [place, entries]));
  return { ...(await readCopies(store, [[span[0], high]], isVerified, given)), high };
}

/** The first entries of a place, and the last name that they cover. */
async function readHead(
  store: Reader,
  place: Place,
  span: Span,
): Promise<{ place: Place; entries: Entry[]; high: string }> {
  const range = rangeOf(place, span);
  const entries = await store.getAll<Entry>(range, STORE_PAGE_ROWS);
  if (entries.length !== STORE_PAGE_ROWS) return { place, entries, high: span[1] };
  const name = (entries.at(-1) as Partial<Row> | null)?.name;
  if (typeof name === "string" && span[0] <= name && name <= span[1]) return { place, entries, high: name };
  // The entry is damaged or a list. Reading the keys always would cost a second pass.
  const keys = await store.getAllKeys(range, STORE_PAGE_ROWS);
  return { place, entries, high: nameOf(keys.at(-1)!) };
}
