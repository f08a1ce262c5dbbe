/**
 * Finds edits that were made inside blocks which a write has removed, by users who had not received the write yet. Yjs
 * deletes such edits on arrival, but the log still has their content.
 */
import { Buffer } from "node:buffer";
import { MERGED_LIMITS, scanUpdate } from "@yarrow/replica";
import { loadDoc } from "@yarrow/replica/content";
import * as Y from "yjs";
import {
  decodeIdSet,
  deletionOf,
  difference,
  encodeIdSet,
  idSetOf,
  intersection,
  rangesOf,
  union,
} from "../model/id-sets.ts";
import type { IdSet } from "../model/id-sets.ts";
import { descendantsOf, findItem, itemsIn, parentOf, typeIn } from "../model/items.ts";
import type { SharedType } from "../model/items.ts";
import type { KnownDeletions } from "./author-deletions.ts";
import { DeletedContext } from "./deleted-context.ts";
import { applyLocally } from "./derived-edit.ts";
import type { Role } from "./late-words.ts";

/** Encoded sets of Yjs ids. */
export interface RemovedIds {
  /** The outermost elements that a write has deleted. */
  readonly blocks: string;
  /** Everything in them that is not late. */
  readonly inside: string;
  /** The part of that which was visible. */
  readonly shown: string;
}

/** What the peer that made the write knows besides its log. */
export interface Remembered {
  /** Late content that has been carried, restored or dismissed. */
  readonly resolved: IdSet;
  /** The later updates that the peer's own clients have sent. */
  readonly local: ReadonlySet<Uint8Array>;
  readonly deletions: KnownDeletions | undefined;
}

/** What has arrived inside the removed blocks since they were last looked at. */
export interface LateContent {
  /** New items that their authors have not deleted again. The repeated write removes those that it leaves to a conflict. */
  added: IdSet;
  /** The characters and elements among them. */
  readonly units: IdSet;
  /** What the authors have deleted. */
  readonly deleted: IdSet;
  roleOf(id: Y.ID): Role | undefined;
}

export interface RestoredBlocks {
  readonly late: LateContent;
  /** The part of an update that the document lacks. Undefined if it would bring back a deleted format or attribute. */
  toMerge(update: Uint8Array): { readonly update: Uint8Array; readonly stateVector: Uint8Array } | undefined;
}

const NONE = idSetOf([]);

/**
 * The outermost elements that a finished transaction has deleted and that `current` still has. Undefined if there are
 * none. A value that is removed from a map stays removed, as it does in Yjs.
 */
export function removedBy({ doc, deleteSet, beforeState }: Y.Transaction, current = doc): RemovedIds | undefined {
  const blocks = new Set<Y.Item>();
  for (const range of rangesOf(deleteSet)) {
    for (const item of itemsIn(doc, range)) {
      const isOld = item.id.clock < (beforeState.get(item.id.client) ?? 0);
      const isOutermost = item.parentSub === null && (item.parent as SharedType)._item?.deleted !== true;
      const theirs = isOld && isOutermost && typeIn(item) !== undefined ? findItem(current, item.id) : undefined;
      if (theirs !== undefined && (current === doc || !theirs.deleted)) blocks.add(theirs);
    }
  }
  if (blocks.size === 0) return undefined;
  const items = descendantsOf(blocks);
  const inside = idSetOf(items);
  const shown = current === doc ? intersection(inside, deleteSet) : idSetOf(items.filter(({ deleted }) => !deleted));
  return { blocks: encodeIdSet(idSetOf(blocks)), inside: encodeIdSet(inside), shown: encodeIdSet(shown) };
}

/** `earlier` is a state from before the write, and `later` are all updates since. Undefined if no block is deleted. */
export function restoreBlocks(
  ids: Omit<RemovedIds, "shown">,
  earlier: readonly Uint8Array[],
  later: readonly Uint8Array[],
  remembered?: Remembered,
): RestoredBlocks | undefined {
  const blockIds = decodeIdSet(ids.blocks);
  const older = decodeIdSet(ids.inside);
  const resolved = remembered?.resolved ?? NONE;
  const doc = loadDoc([...earlier, ...later.map(withoutDeletions)], new Uint8Array(), { gc: false });
  const blocks = rangesOf(blockIds).flatMap((range) => [...itemsIn(doc, range)]);
  const items = descendantsOf(blocks);
  const inside = idSetOf(items);
  const live = idSetOf(items.filter(({ deleted }) => !deleted));
  const countable = idSetOf(items.filter((item) => item.countable && item.parentSub === null));
  const logged = readDeletions(later, blocks, intersection(live, countable), remembered);
  if (logged === undefined) return undefined;
  const { byAuthors, byAware, bare } = logged;
  const added = difference(live, union(older, resolved, byAuthors));
  const roleOf = (id: Y.ID): Role | undefined => {
    const isIn = (...sets: IdSet[]): boolean => sets.some((set) => Y.isDeleted(set, id));
    if (!isIn(live)) return undefined;
    if (isIn(older)) return isIn(byAuthors) ? "removed" : "kept";
    if (isIn(added) || !isIn(byAuthors, byAware)) return isIn(bare) ? "bare" : "complete";
    // A client that has received the write lists late content as deleted too, so its copy is never removed.
    return isIn(resolved) ? "doubtful" : undefined;
  };
  const deletions = difference(union(byAuthors, difference(byAware, inside)), idSetOf(blocks.flatMap(withAncestors)));
  applyLocally(doc, [deletionOf(deletions)]);
  const old = items.filter(({ id }) => !Y.isDeleted(added, id));
  return {
    late: {
      added,
      units: intersection(added, countable),
      deleted: intersection(byAuthors, live),
      roleOf,
    },
    toMerge(whole) {
      const shown = loadDoc([...earlier, ...later], new Uint8Array(), { gc: true });
      const stateVector = Y.encodeStateVector(shown);
      const update = Y.diffUpdate(whole, stateVector);
      return new DeletedContext(shown, old).isIn(update) ? undefined : { update, stateVector };
    },
  };
}

/**
 * What the authors of late edits have deleted, and what the write and those who have received it list as deleted. `bare`
 * is the content that may have arrived without its author's deletions. Undefined if no update deletes a block.
 */
function readDeletions(
  later: readonly Uint8Array[],
  blocks: readonly Y.Item[],
  units: IdSet,
  remembered: Remembered | undefined,
): Record<"byAuthors" | "byAware" | "bare", IdSet> | undefined {
  const known = remembered?.deletions;
  const unaware = [known?.deleted ?? NONE];
  const lacking = [known?.lacking ?? NONE];
  const aware: IdSet[] = [];
  let removed: IdSet | undefined;
  for (const update of later) {
    const { structs, ds } = Y.decodeUpdate(update);
    // Until the write, every deletion in the blocks was new, and so is in the log.
    const isObserved = aware.length === 0 || (known !== undefined && remembered!.local.has(update));
    if (!isObserved) lacking.push(idSetOf(structs));
    if (ds.clients.size === 0) continue;
    // An editor that has received the write lists everything in the blocks as deleted, but then sends none of it.
    const isAware = blocks.some(({ id }) => Y.isDeleted(ds, id));
    if (isAware) {
      aware.push(ds);
      removed ??= intersection(ds, units);
      unaware.push(intersection(ds, idSetOf(structs.filter((struct) => struct instanceof Y.Item))));
    } else unaware.push(removed === undefined ? ds : withoutEcho(ds, removed));
  }
  const all = (sets: readonly IdSet[]): IdSet => idSetOf(sets.flatMap(rangesOf));
  return aware.length === 0 ? undefined : { byAuthors: all(unaware), byAware: all(aware), bare: all(lacking) };
}

/**
 * Anti-entropy sends all deletions of some clients only. It can thus repeat the write's own deletion of one client's
 * content without naming the blocks, so a deletion of all that a client had in them is not taken for an author's.
 */
function withoutEcho(deletions: IdSet, removed: IdSet): IdSet {
  const spared = difference(removed, deletions).clients;
  return difference(deletions, idSetOf(rangesOf(removed).filter(({ id }) => !spared.has(id.client))));
}

function withAncestors(item: Y.Item): Y.Item[] {
  const items = [item];
  for (let type = item.parent as SharedType; type._item !== null; type = parentOf(type)!) items.push(type._item);
  return items;
}

function withoutDeletions(update: Uint8Array): Uint8Array {
  return Buffer.concat([update.subarray(0, scanUpdate(update, MERGED_LIMITS).deleteSetOffset), Uint8Array.of(0)]);
}
