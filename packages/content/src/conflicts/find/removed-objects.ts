/** Reads a removed object from a document's history, so that an edit inside it can bring it back whole. */
import { narrowToKeys } from "@yarrow/replica/content";
import * as Y from "yjs";
import { joinsWord, partsOf } from "../../merge/late-words.ts";
import type { Role } from "../../merge/late-words.ts";
import { idSetOf, rangesOf, splitAt, union } from "../../model/id-sets.ts";
import { findItem, itemsOf, typeIn } from "../../model/items.ts";
import type { SharedType } from "../../model/items.ts";
import { unitsOf } from "../../model/units.ts";
import type { Unit } from "../../model/units.ts";
import { treesOf } from "../model/trees.ts";
import type { RemovedObjects } from "../model/trees.ts";
import type { Row } from "./arrivals.ts";
import { Replay } from "./replay.ts";
import { revertFragments } from "./split-reverts.ts";

/** For this many objects, only their own key of a large map is replayed. Further ones share a replay of everything. */
const NARROW_REPLAYS_MAX = 8;

/**
 * An object is as the edit that removed it saw it. Only a text or array with the given insertions is as their author had
 * it. Insertions are left out if they touch a word or value whose deletion this log would lack.
 */
export function removedObjectsIn(rows: readonly Row[], schema: string | undefined): RemovedObjects {
  const updates = rows.flatMap(({ segments }) => segments.map(({ update }) => update));
  let whole: RemovedObjects | undefined;
  let narrowReplays = 0;
  return (id, inserted) => {
    const [client, clock] = id;
    const mayNarrow = whole === undefined && narrowReplays < NARROW_REPLAYS_MAX;
    const narrowed = mayNarrow ? narrowToKeys(updates, [{ client, clock }])?.values() : undefined;
    if (narrowed === undefined) return (whole ??= replayed(rows, schema))(id, inserted);
    narrowReplays++;
    const narrowRows = rows.map((row) => ({
      ...row,
      segments: row.segments.map((segment) => ({ ...segment, update: narrowed.next().value! })),
    }));
    return replayed(narrowRows, schema)(id, inserted);
  };
}

function replayed(rows: readonly Row[], schema: string | undefined): RemovedObjects {
  const replay = new Replay([], schema, () => false);
  const hidden = idSetOf(replay.applyAll(rows));
  const { doc, removed, arrivals } = replay;
  const isHidden = ({ id }: Y.Item): boolean => Y.isDeleted(hidden, id);
  const isFragment = revertFragments(doc, isHidden);
  /** Hidden values are conflicts of their own, so a key has the value that they have overwritten. */
  const seenValueOf = (last: Y.Item): Y.Item[] => {
    let item: Y.Item | null = last;
    while (item !== null && isHidden(item)) item = item.left;
    const next = item?.right ? arrivals.of(item.right.id) : undefined;
    return item !== null && [removed, next?.deleted ?? removed].some((ids) => Y.isDeleted(ids, item.lastId))
      ? [item]
      : [];
  };
  return (id, inserted) =>
    doc.transact((transaction) => {
      const top = findItem(doc, Y.createID(...id));
      // An element that is hidden itself comes back with its own conflict.
      if (typeIn(top) === undefined || !top!.deleted || (isHidden(top!) && top!.parentSub === null)) return undefined;
      splitAt(transaction, hidden, removed, inserted);
      // A stored finding may be a part of a revert without saying so.
      const first = rangesOf(inserted).map((range) => findItem(doc, range.id))[0];
      if (first && isFragment(first)) return undefined;
      const isInserted = (item: Y.Item): boolean => Y.isDeleted(inserted, item.id);
      const contentOf = (type: SharedType, holder: Y.Item): Y.Item[] => {
        const [entries, items] = [[...type._map.values()], [...itemsOf(type)]];
        if (isHidden(holder)) {
          const own = items.filter((item) => item.id.client === holder.id.client || isInserted(item));
          return [...entries, ...own].filter(isHidden);
        }
        const asInserted = items.some(isInserted) ? childrenOf(type, holder, true) : undefined;
        const isSafe = asInserted !== undefined && !joinsOlder(type, new Set(asInserted), isHidden, replay);
        return [...entries.flatMap(seenValueOf), ...(isSafe ? asInserted : childrenOf(type, holder, false))];
      };
      const childrenOf = (type: SharedType, holder: Y.Item, isOwn: boolean): Y.Item[] => {
        const items = [...itemsOf(type)];
        const edits = [
          ...new Set(items.filter(isOwn ? isInserted : isHidden).flatMap((one) => arrivals.of(one.id) ?? [])),
        ];
        const concurrent = edits.filter(({ listed }) => !Y.isDeleted(listed, holder.id));
        const replaced = union(...concurrent.map((edit) => (isOwn ? edit.listed : edit.deleted)));
        splitAt(transaction, replaced);
        const stays = (item: Y.Item): boolean => {
          if (isHidden(item)) return isOwn && isInserted(item);
          return Y.isDeleted(replaced, item.id) ? !isOwn : Y.isDeleted(removed, item.id);
        };
        return [...itemsOf(type)].filter(stays);
      };
      const shown = new Set([top!]);
      for (const item of shown)
        for (const inner of typeIn(item) ? contentOf(typeIn(item)!, item) : []) shown.add(inner);
      const isKnown = [...shown].every(({ content }) => !(content instanceof Y.ContentDeleted));
      return isKnown ? treesOf([top!], (item) => shown.has(item))[0] : undefined;
    });
}

/** The log has an author's deletions only if the edit arrived before the removal. */
function joinsOlder(
  type: SharedType,
  shown: ReadonlySet<Y.Item>,
  isHidden: (item: Y.Item) => boolean,
  replay: Replay,
): boolean {
  const roleOf = ({ item }: Unit): Role => {
    if (!isHidden(item)) return "kept";
    return replay.arrivals.indexOf(item.id) < (replay.removalOf(item)?.index ?? 0) ? "complete" : "bare";
  };
  const units = unitsOf(type, (item) => item.countable && shown.has(item));
  return joinsWord(partsOf(units, roleOf));
}
