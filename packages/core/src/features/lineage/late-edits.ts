/**
 * Describes what a state has changed that a move to another space had not seen. The application forwards that state in
 * its author's name, so it has an author only if one known user has made every insertion and every removal.
 */
import { difference, idSetOf, indexOf, intersection, union } from "@yarrow/content";
import type { IdSet } from "@yarrow/content/conflicts";
import { MERGED_LIMITS, contributionOf, deletionsAfterMove, loadDoc, readSeen } from "@yarrow/replica";
import { scanUpdate, wasMoved, wasSeen, withoutContainers } from "@yarrow/replica";
import type { SeparatedState, Store } from "@yarrow/replica";
import * as Y from "yjs";
import { fenceOf } from "../../companions/records.ts";
import type { NamedIncarnation } from "../../companions/records.ts";
import type { ClockRange, LateChange, Removal } from "../../companions/stored-version.ts";
import { attributionsIn, readAttributions } from "../authors/index.ts";

/** What one user is known to have inserted and removed. The user is "" if the edit has no author. */
export interface Authored {
  readonly user: string;
  readonly inserted: readonly ClockRange[];
  readonly removed?: SeparatedState["deletes"];
}

/** The JSON of the removals in a version's description, which must stay small. */
const REMOVALS_BYTES_MAX = 4_096;
/** Each row may hold a whole document. */
const ROWS_PER_READ = 64;

/** `edits` come oldest first. Undefined unless the place has ended in a move that lacks some of the state. */
export function describeLateEdits(
  store: Store,
  { name, incarnation }: NamedIncarnation,
  state: SeparatedState,
  edits: Iterable<Authored>,
): LateChange | undefined {
  const fence = fenceOf(store.readDocument(name));
  if (!wasMoved(fence, incarnation)) return undefined;
  const deletions = idsOfDeletes(deletionsAfterMove(fence, incarnation, state.deletes));
  const onlyDeletes = state.waiting === undefined && wasSeen(fence, incarnation, state.clocks);
  if (onlyDeletes && isEmpty(deletions)) return undefined;
  const doc = loadDoc(state.parts, state.deleteSet, { gc: false });
  const items = removedItems(doc, deletions);
  if (onlyDeletes && items.length === 0) return undefined;
  const removals = items.length === 0 ? undefined : placesOf(items);
  // Forwarding the state would leave its pending updates behind.
  if (state.waiting !== undefined) return { by: null, removals };

  const seen = readSeen(fence, incarnation);
  const writers = withoutContainers([...state.clocks.keys()]);
  const unseen = idsOf(writers.map((client) => [client, seen(client), state.clocks.get(client)!]));
  const inserted = difference(unseen, Y.createDeleteSetFromStructStore(doc.store));
  const removed = intersection(idSetOf(items.map(shownRange)), deletions);
  const recorded = attributionsIn(readAttributions(store, name), String(incarnation), fence).map(
    ({ user, client, from, to }): Authored => ({ user, inserted: [[client, from, to]] }),
  );
  return { by: onlyAuthor(inserted, removed, [...recorded, ...edits]), removals };
}

/** The edits that this peer's history still has. Nothing else knows who has removed content. */
export function* loggedEdits(store: Store, { name, incarnation }: NamedIncarnation): Generator<Authored> {
  const { id } = store.readDocument(name)!;
  for (let after: number | undefined = 0; after !== undefined;) {
    const rows = store.readLog(id, incarnation, after, ROWS_PER_READ);
    for (const { principal, update } of rows.flatMap(({ segments = [] }) => segments)) {
      const scanned = scanUpdate(update, MERGED_LIMITS);
      const inserted = scanned.sections.map(({ client, start, end }): ClockRange => [client, start, end]);
      yield { user: principal, inserted, removed: contributionOf(scanned).deletes };
    }
    after = rows.at(-1)?.sequence;
  }
}

function onlyAuthor(inserted: IdSet, removed: IdSet, edits: readonly Authored[]): string | null {
  const users = new Set<string>();
  // Later updates may repeat a deletion, so only the first counts.
  let unexplained = removed;
  for (const edit of edits) {
    const own = intersection(idsOfDeletes(edit.removed), unexplained);
    if (isEmpty(own)) continue;
    users.add(edit.user);
    unexplained = difference(unexplained, own);
  }
  const named: IdSet[] = [];
  for (const [user, own] of Map.groupBy(edits, (edit) => edit.user)) {
    const ids = intersection(idsOf(own.flatMap((edit) => edit.inserted)), inserted);
    if (user === "" || isEmpty(ids)) continue;
    users.add(user);
    named.push(ids);
  }
  const isExplained = isEmpty(unexplained) && isEmpty(difference(inserted, union(...named)));
  const [user] = users;
  return isExplained && users.size === 1 && user ? user : null;
}

/** Leaves out the values that another has replaced, and the content of removed objects. */
function removedItems(doc: Y.Doc, deletions: IdSet): Y.Item[] {
  const structs = [...deletions.clients.keys()].flatMap((client) => doc.store.clients.get(client) ?? []);
  return structs
    .filter((struct) => struct instanceof Y.Item)
    .filter((item) => item.deleted && !parentOf(item)._item?.deleted)
    .filter((item) => item.parentSub === null || item.right === null)
    .filter((item) => !isEmpty(intersection(idSetOf([shownRange(item)]), deletions)));
}

/** Yjs joins the successive values of a key into one item, and shows only the last. */
function shownRange({ id, lastId, length, parentSub }: Y.Item): { id: Y.ID; length: number } {
  return parentSub === null ? { id, length } : { id: lastId, length: 1 };
}

function placesOf(items: readonly Y.Item[]): Removal[] {
  const distinct = new Map(items.map((item) => [item.parentSub === null ? item.parent : item, item]));
  const places: Removal[] = [];
  for (const item of distinct.values()) {
    const place = placeOf(item);
    if (Buffer.byteLength(JSON.stringify([...places, place])) > REMOVALS_BYTES_MAX) break;
    places.push(place);
  }
  return places;
}

function placeOf(item: Y.Item): Removal {
  const path: (string | number)[] = item.parentSub === null ? [] : [item.parentSub];
  let type = parentOf(item);
  for (; type._item !== null; type = parentOf(type._item)) path.push(type._item.parentSub ?? indexOf(type._item));
  return { root: Y.findRootTypeKey(type), path: path.reverse() };
}

function parentOf(item: Y.Item): Y.AbstractType<unknown> {
  return item.parent as Y.AbstractType<unknown>;
}

function idsOfDeletes(deletes: Authored["removed"]): IdSet {
  const all: ClockRange[] = [];
  for (const [client, ranges] of deletes ?? []) {
    const flat = ranges.view();
    for (let at = 0; at < flat.length; at += 2) all.push([client, flat[at]!, flat[at + 1]!]);
  }
  return idsOf(all);
}

function idsOf(ranges: readonly ClockRange[]): IdSet {
  const filled = ranges.filter(([, from, to]) => from < to);
  return idSetOf(filled.map(([client, from, to]) => ({ id: Y.createID(client, from), length: to - from })));
}

function isEmpty({ clients }: IdSet): boolean {
  return clients.size === 0;
}
