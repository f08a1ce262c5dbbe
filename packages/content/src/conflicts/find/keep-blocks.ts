/** Builds a state of a document in which removed blocks are back, with the hidden content that has arrived in them. */
import type { LogSegment } from "@yarrow/replica";
import * as Y from "yjs";
import { restoreBlocks } from "../../merge/removed-content.ts";
import { difference, encodeIdSet, idSetOf, intersection, rangesOf } from "../../model/id-sets.ts";
import type { IdSet } from "../../model/id-sets.ts";
import { descendantsOf, itemsIn } from "../../model/items.ts";
import type { Row } from "./arrivals.ts";
import { outermostOf } from "./replay.ts";
import type { Replay } from "./replay.ts";

/** `replay` has applied the rows. Only removals that are `isWanted` are undone. `ids` is the content that this shows. */
export function keepBlocks<Given extends Row>(
  replay: Replay,
  rows: readonly Given[],
  hidden: IdSet,
  isWanted: (row: Given, removal: LogSegment) => boolean,
): { readonly state: Uint8Array; readonly ids: IdSet } | undefined {
  const [blocks, removals] = [new Set<Y.Item>(), new Set<LogSegment>()];
  for (const item of rangesOf(hidden).flatMap((range) => [...itemsIn(replay.doc, range)])) {
    const [block, removal] = [outermostOf(item), replay.removalOf(item)];
    if (removal === undefined || block.parentSub !== null || !isWanted(removal.row as Given, removal.segment)) continue;
    blocks.add(block);
    removals.add(removal.segment);
  }
  if (blocks.size === 0) return undefined;
  const segments = rows.flatMap((row) => row.segments);
  const first = segments.findIndex((segment) => removals.has(segment));
  const updates = segments.map(({ update }) => update);
  const descendants = descendantsOf(blocks);
  const ids = { blocks: encodeIdSet(idSetOf(blocks)), inside: encodeIdSet(difference(idSetOf(descendants), hidden)) };
  const restored = restoreBlocks(ids, updates.slice(0, first), updates.slice(first));
  if (restored === undefined || restored.late.added.clients.size === 0) return undefined;
  const counted = idSetOf(descendants.filter(({ content }) => !(content instanceof Y.ContentFormat)));
  return { state: restored.toKeep(), ids: intersection(restored.late.added, counted) };
}
