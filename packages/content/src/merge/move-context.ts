/** One root in the three states of a write, for the changes that follow moved text (see `follow-moves.ts`). */
import * as Y from "yjs";
import { staleBase } from "../base.ts";
import type { Draft } from "../model/draft.ts";
import type { IdSet } from "../model/id-sets.ts";
import { counterpart, offsetId, parentOf } from "../model/items.ts";
import type { IdRange, SharedType } from "../model/items.ts";
import type { ConcurrentEdits } from "./concurrent-edits.ts";
import type { Moves } from "./find-moves.ts";
import type { MergePlan } from "./merge-plan.ts";

export interface MoveContext {
  readonly draft: Draft;
  readonly edits: ConcurrentEdits;
  readonly moves: Moves;
  readonly plan: MergePlan;
  /** What the write has copied from elsewhere in the base. */
  readonly copies: IdSet;
  /** The write's items that are deleted, and inserted again at another place. */
  readonly relocated: Set<Y.Item>;
}

export function movedMeanwhile(): Error {
  return staleBase("someone else has moved content that the write moves or changes");
}

/** Whether the write has inserted an item. */
export function isOwn({ edits }: MoveContext, item: Y.Item): boolean {
  return item.id.client === edits.states.edited.clientID;
}

/** Deletes one of the write's items from the place that it has in the base. */
export function withdraw({ plan, edits, relocated }: MoveContext, item: Y.Item): void {
  relocated.add(item);
  plan.items.delete({ id: edits.finalId(item.id), length: item.length });
}

/** Whether text has been moved out of a type of the base, into it, or within it. */
export function hasMoves({ moves, edits }: MoveContext, type: SharedType): boolean {
  const [start, end] = moves.old.ranges.get(type) ?? [0, 0];
  const [low, high] = moves.now.ranges.get(counterpart(type, edits.states.current)!) ?? [0, 0];
  for (let from = start; from < end; from++) if (moves.isMoved(from)) return true;
  return moves.sources.subarray(low, high).some((from) => from >= 0 && moves.isMoved(from));
}

/** Refuses to change a current type that the write removes, or from which it moves text. */
export function checkRemains({ draft, edits, moves }: MoveContext, type: SharedType): void {
  const ours = counterpart(type, edits.states.edited);
  const isSplit = ours instanceof Y.Text && draft.hasMoves;
  if (isSplit && moves.old.offsetsIn(ours).some((from) => draft.copyOf(moves.old.idAt(from)))) throw movedMeanwhile();
  for (let above: SharedType | undefined = type; above !== undefined; above = parentOf(above))
    if (counterpart(above, edits.states.edited)?._item?.deleted === true) throw movedMeanwhile();
}

/** The parts of an item of the edited document that the base shows. Yjs joins deleted items of one client. */
export function partsInBase(edits: ConcurrentEdits, item: Y.Item): IdRange[] {
  if (!item.deleted) return edits.isNew(item.id) ? [] : [item];
  const parts: { readonly id: Y.ID; length: number }[] = [];
  for (let at = 0; at < item.length && !(item.content instanceof Y.ContentDeleted); at++) {
    const [id, last] = [offsetId(item.id, at), parts.at(-1)];
    if (!edits.isInBase(id)) continue;
    if (last !== undefined && last.id.clock + last.length === id.clock) last.length++;
    else parts.push({ id, length: 1 });
  }
  return parts;
}
