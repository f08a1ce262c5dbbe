/** Keeps the blocks that a write adds beside neighbours that a user has split, wrapped or given another type. */
import * as Y from "yjs";
import { idSetOf, intersection } from "../model/id-sets.ts";
import { counterpart, descendantsOf, itemsOf, sortedEntries, typeIn } from "../model/items.ts";
import type { SharedType } from "../model/items.ts";
import { offsetsBetween } from "../model/sequences.ts";
import { placeIn } from "./carried-items.ts";
import type { Place } from "./carried-items.ts";
import { DOUBTFUL, NOWHERE } from "./find-moves.ts";
import { checkRemains, hasMoves, isOwn, movedMeanwhile, withdraw } from "./move-context.ts";
import type { MoveContext } from "./move-context.ts";

/** The character of a block that is nearest to the new blocks. */
interface Neighbour {
  readonly from: number;
  readonly to: number;
  /** The current child of the same container that has it. */
  readonly holder: Y.Item;
  readonly isMoved: boolean;
}

/** `type` is an element or a root of the base, whose children or attributes the write changes. */
export function followBlocks(context: MoveContext, type: Y.XmlFragment): void {
  if ([...type._map.values()].some((entry) => isOwn(context, entry) || isUnset(context, entry)))
    checkKeepsText(context, type);
  const children = [...itemsOf(type)].filter(({ deleted }) => !deleted);
  if (!children.some((item) => isOwn(context, item))) return;
  if (children.some((item) => typeIn(item) instanceof Y.XmlText)) {
    if (hasMoves(context, type)) throw movedMeanwhile();
    return;
  }
  let [previous, run]: [Y.Item | undefined, Y.Item[]] = [undefined, []];
  for (const item of [...children, undefined]) {
    const [start, end] = (item && context.moves.old.ranges.get(typeIn(item)!)) ?? [0, 0];
    if (item !== undefined && isOwn(context, item)) run.push(item);
    else if (item === undefined || start < end) {
      if (run.length > 0) placeRun(context, type, run, previous, item);
      [previous, run] = [item, []];
    }
  }
}

function isUnset({ edits }: MoveContext, entry: Y.Item): boolean {
  return entry.deleted && edits.isInBase(entry.lastId);
}

/** An attribute, such as a tick, is about the text that its element begins with. */
function checkKeepsText({ moves, edits }: MoveContext, type: SharedType): void {
  const from = moves.old.offsetsIn(type).find((offset) => moves.targets[offset] !== NOWHERE);
  const offsets = moves.now.offsetsIn(counterpart(type, edits.states.current));
  const to = offsets.find((offset) => moves.sources[offset] !== NOWHERE);
  if (from === undefined ? to !== undefined : to === undefined || moves.targets[from] !== to) throw movedMeanwhile();
}

function placeRun(
  context: MoveContext,
  type: SharedType,
  run: readonly Y.Item[],
  previous: Y.Item | undefined,
  next: Y.Item | undefined,
): void {
  const container = counterpart(type, context.edits.states.current);
  const [before, after] = [neighbour(context, container, previous, true), neighbour(context, container, next, false)];
  const items = [...run, ...descendantsOf(run)];
  const copies = intersection(context.copies, idSetOf(items));
  // A copy, such as the second half of a split, must not be parted from its neighbour by a pasted block.
  if (copies.clients.size > 0 && isPastedBetween(context, container, before, after)) throw movedMeanwhile();
  if (before?.isMoved !== true && after?.isMoved !== true) return;
  if (before?.holder === after?.holder || copies.clients.size > 0) throw movedMeanwhile();
  checkRemains(context, container!);
  let left: Y.Item | null;
  if (previous === undefined) left = null;
  else if (next === undefined) left = [...itemsOf(container!)].at(-1)!;
  else if (before !== undefined && after !== undefined && areTogether(context, before, after)) left = before.holder;
  else if (after?.isMoved === false) left = after.holder.left;
  else if (before?.isMoved === false) left = before.holder;
  else throw movedMeanwhile();
  const right = left === null ? container!._start : left.right;
  const place = placeIn(type, left?.lastId, right?.id);
  const client = context.plan.items.open(["follow", run[0]!.id.clock], place);
  context.plan.writers.add(client);
  for (const item of run) copy(context, client, item, place, null);
  for (const item of items) withdraw(context, item);
}

/** Undefined if there is no such block, or if its text has been deleted. */
function neighbour(
  { moves }: MoveContext,
  container: SharedType | undefined,
  block: Y.Item | undefined,
  isBefore: boolean,
): Neighbour | undefined {
  const offsets = moves.old.offsetsIn(typeIn(block));
  const isFound = (offset: number): boolean => moves.targets[offset] !== NOWHERE && !moves.old.isSpace(offset);
  const from = isBefore ? offsets.findLast(isFound) : offsets.find(isFound);
  if (from === undefined) return undefined;
  const to = moves.targets[from]!;
  if (to === DOUBTFUL) throw movedMeanwhile();
  let holder: Y.Item | null = moves.now.spanAt(to).item;
  while (holder !== null && holder.parent !== container) holder = (holder.parent as SharedType)._item;
  if (holder === null) throw movedMeanwhile();
  return { from, to, holder, isMoved: !Y.compareIDs(holder.id, block!.id) };
}

/** Whether the two are in order, and no text has been moved between them. */
function areTogether({ moves }: MoveContext, before: Neighbour, after: Neighbour): boolean {
  const belongs = (from: number): boolean => from === NOWHERE || (before.from < from && from < after.from);
  return before.to < after.to && offsetsBetween(before.to + 1, after.to).every((to) => belongs(moves.sources[to]!));
}

function isPastedBetween(
  { moves }: MoveContext,
  container: SharedType | undefined,
  before: Neighbour | undefined,
  after: Neighbour | undefined,
): boolean {
  if (before === undefined && after === undefined) return false;
  const [start, end] = moves.now.ranges.get(container!)!;
  return moves.sources.subarray(before?.to ?? start, after?.to ?? end).some((from) => moves.isMoved(from));
}

function copy(context: MoveContext, client: number, item: Y.Item, place: Place, key: string | null): void {
  if (item.deleted) return;
  const parent = context.plan.items.add(client, place, item.content.copy(), key);
  const type = typeIn(item);
  if (type === undefined) return;
  const inside = { parent, left: null, right: null };
  for (const [name, entry] of sortedEntries(type)) copy(context, client, entry, inside, name);
  for (const child of itemsOf(type)) copy(context, client, child, inside, null);
}
