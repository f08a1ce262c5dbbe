/**
 * Reads the texts of a merged document for the rule about words (`../words/`). `ONE` is the document before the write,
 * and `OTHER` the write's content.
 *
 * Either side may have moved text. A character of the base is read at its copy then. What was dropped or typed beside
 * it is read there too, so that both sides' changes of a word meet as they would have without the move.
 */
import * as Y from "yjs";
import { idSetOf, overlaps, union } from "../model/id-sets.ts";
import type { IdSet } from "../model/id-sets.ts";
import { counterpart, findItem, itemsOf, offsetId } from "../model/items.ts";
import type { SharedType } from "../model/items.ts";
import { idBeside, keyOf, unitAt, unitIn, unitsOf } from "../model/units.ts";
import type { Unit } from "../model/units.ts";
import { BASE, MERGED, ONE, OTHER } from "../words/stretches.ts";
import type { Run } from "../words/stretches.ts";
import type { ConcurrentEdits } from "./concurrent-edits.ts";
import type { Moves } from "./find-moves.ts";
import type { MergePlan } from "./merge-plan.ts";

export interface PlacedRun extends Run {
  /** Where its first character is, or would be shown, in the merged document. */
  readonly id: Y.ID;
  /** Set for typing that the merge has copied, with the space that it has added beside it, if any. */
  readonly carried?: { readonly space: Y.ID | undefined } | undefined;
}

/** A character of the base that has moved, with what is read before and after it. */
interface Moved {
  readonly source: Y.ID;
  readonly copy: Y.ID;
  readonly before: readonly Unit[];
  readonly after: Unit[];
  /** The nearest characters of the base that have moved too, or that both sides have kept. */
  readonly previous: Y.ID | undefined;
  next?: Y.ID;
}

/** One reading of the merged document. */
interface Pass {
  readonly merged: Y.Doc;
  /** What has been deleted so that equal text counts once. */
  readonly dropped: IdSet;
  /** The last such character that has been read in the present text. */
  last: (Pick<Moved, "source" | "next"> & { readonly copy?: Y.ID }) | undefined;
}

export class MergedTexts {
  readonly #edits: ConcurrentEdits;
  readonly #plan: MergePlan;
  /** The state vector of the document before the write. */
  readonly #clocks: ReadonlyMap<number, number>;
  /** The texts of the base that both sides have changed. */
  readonly #sources: readonly SharedType[];
  /** The copies of other users' typing, by the key of the original. */
  readonly #carried = new Map<string, Y.ID>();
  readonly #spaces: ReadonlyMap<string, Y.ID>;
  /** Where other users have moved characters of the base, by the key of the original. */
  readonly #targets = new Map<string, Y.ID>();
  /** The items that stand for another character now, because an editor keeps whichever happen to fit. */
  readonly #reused: IdSet;
  /** By the key of the copy. */
  readonly #moved = new Map<string, Moved>();
  /** The units that are read at another place. */
  readonly #elsewhere: IdSet;

  /** Call it before the write is applied to the current document. */
  constructor(edits: ConcurrentEdits, plan: MergePlan, moves: readonly Moves[]) {
    const { current, draft } = edits.states;
    this.#edits = edits;
    this.#plan = plan;
    this.#clocks = Y.decodeStateVector(Y.encodeStateVector(current));
    const isWritten = (type: SharedType): boolean =>
      draft.transaction.changed.has(type) || type._item?.deleted === true;
    this.#sources = [...edits.changed].filter((type) => type instanceof Y.Text && isWritten(type));
    for (const [{ id, length }, copy] of plan.copied)
      for (let at = 0; at < length; at++) this.#carried.set(keyOf(offsetId(id, at)), offsetId(copy, at));
    this.#spaces = new Map(plan.spaces.map(([typed, space]) => [keyOf(typed), space]));
    for (const one of moves)
      for (const [from, to] of one.targets.entries())
        if (to >= 0 && one.isMoved(from)) this.#targets.set(keyOf(one.old.idAt(from)), one.now.idAt(to));
    this.#reused = setOf([...this.#targets.values()].filter((id) => edits.isInBase(id)));
    const hasMoves = draft.hasMoves || this.#targets.size > 0;
    const elsewhere = hasMoves ? this.#sources.flatMap((source) => this.#traceMoves(source)) : [];
    this.#elsewhere = setOf(elsewhere.map(({ id }) => id));
  }

  /** Each text in which both sides may have changed a word. Anything else that takes a position reads as a line end. */
  readIn({ doc: merged, deleteSet }: Y.Transaction): PlacedRun[][] {
    const dropped = union(deleteSet);
    const sources = this.#sources.flatMap((source) => counterpart(source, merged) ?? []);
    const copies = [...this.#moved.values()].flatMap(({ copy }) => findItem(merged, copy) ?? []);
    const texts = new Set([...sources, ...copies.map(({ parent }) => parent as SharedType)]);
    return [...texts].map((text) => {
      const pass: Pass = { merged, dropped, last: undefined };
      const runs = [...itemsOf(text)].flatMap((item) => this.#runsOf(pass, item));
      return runs.filter((run) => run.text !== "" && run.views !== 0);
    });
  }

  /** Fills `#moved`. Returns the units of a text of the base that are read at another place. */
  #traceMoves(source: SharedType): Unit[] {
    const elsewhere: Unit[] = [];
    const copies = this.#copiesOf(source);
    let previous: Y.ID | undefined;
    let moved: Moved | undefined;
    let waiting: Unit[] = [];
    for (const unit of unitsOf(counterpart(source, this.#edits.states.current) ?? source, () => true)) {
      const { id } = unit;
      const isOld = this.#edits.isInBase(id);
      if (isOld ? this.#textOf(unit) === "" : !this.#carried.has(keyOf(id))) continue;
      const copy = copies.get(keyOf(id)) ?? this.#targets.get(keyOf(id));
      if (copy === undefined && !(isOld && this.#viewsOfOld(id) === (BASE | ONE | OTHER))) {
        (moved?.after ?? waiting).push(unit);
        if (moved !== undefined) elsewhere.push(unit);
        continue;
      }
      if (moved !== undefined) moved.next = id;
      moved = copy && { source: id, copy, before: waiting, after: [], previous };
      if (moved !== undefined) {
        this.#moved.set(keyOf(moved.copy), moved);
        for (const one of [...waiting, unit]) elsewhere.push(one);
      }
      previous = id;
      waiting = [];
    }
    return elsewhere;
  }

  /** The write's copies of a text's characters. It copies no space beside a changed word, but writes a new one. */
  #copiesOf(source: SharedType): Map<string, Y.ID> {
    const { states, finalId } = this.#edits;
    const { draft, edited } = states;
    const old = [...unitsOf(source, ({ countable }) => countable)].filter(({ id }) => this.#edits.isInBase(id));
    const copies = old.map(({ id }) => {
      let copy = draft.copyOf(id);
      while (copy !== undefined && findItem(edited, copy)!.deleted) copy = draft.copyOf(copy);
      return copy;
    });
    const taken = new Set(copies.flatMap((copy) => (copy === undefined ? [] : keyOf(copy))));
    const spaceAt = (at: number): Y.ID | undefined => {
      if (old[at]!.text !== " " || !old[at]!.item.deleted) return undefined;
      const candidates = [
        copies[at - 1] && idBeside(unitAt(edited, copies[at - 1]!), "after"),
        copies[at + 1] && idBeside(unitAt(edited, copies[at + 1]!), "before"),
      ];
      const space = candidates.find(
        (id) => id?.client === edited.clientID && unitAt(edited, id).text === " " && !taken.has(keyOf(id)),
      );
      if (space !== undefined) taken.add(keyOf(space));
      return space;
    };
    return new Map(
      old.flatMap(({ id }, at) => {
        const copy = copies[at] ?? spaceAt(at);
        return copy === undefined ? [] : [[keyOf(id), finalId(copy)]];
      }),
    );
  }

  #runsOf(pass: Pass, item: Y.Item): PlacedRun[] {
    const { id, content, length } = item;
    if (content instanceof Y.ContentFormat) return [];
    const isKept = !item.deleted && !this.#edits.isNew(item.lastId);
    if (!isKept || [this.#elsewhere, this.#reused].some((set) => overlaps(idSetOf([item]), set)))
      return Array.from({ length }, (_, at) => this.#runsAt(pass, unitIn(item, offsetId(id, at)))).flat();
    const { copy, next } = pass.last ?? {};
    const seam = copy === undefined || Y.compareIDs(next ?? null, id) ? [] : [this.#seamAt(copy)];
    pass.last = { source: item.lastId };
    const text = content instanceof Y.ContentString ? content.str : "\n".repeat(length);
    return [...seam, { id, text, views: BASE | ONE | OTHER | MERGED }];
  }

  #runsAt(pass: Pass, unit: Unit): PlacedRun[] {
    const moved = this.#moved.get(keyOf(unit.id));
    const isInPlace = !Y.isDeleted(this.#elsewhere, unit.id) && (moved === undefined || this.#edits.isInBase(unit.id));
    const own = isInPlace ? [this.#runOf(pass, unit)] : [];
    if (moved === undefined) {
      if (own[0]?.views === (BASE | ONE | OTHER | MERGED)) pass.last = { source: unit.id };
      return own;
    }
    const continues = pass.last === undefined || Y.compareIDs(pass.last.source, moved.previous ?? null);
    pass.last = moved;
    return [
      ...own,
      ...(continues ? [] : [this.#seamAt(unit.id)]),
      ...moved.before.map((beside) => this.#runOf(pass, beside)),
      { id: unit.id, text: this.#textOf(unit), views: this.#viewsOfCopy(moved.source, unit) },
      ...moved.after.map((beside) => this.#runOf(pass, beside)),
    ];
  }

  /** Moved text is apart from its new neighbour in the base, and for the side that has not moved it. */
  #seamAt(copy: Y.ID): PlacedRun {
    return { id: copy, text: " ", views: BASE | (copy.client === this.#edits.states.writer ? ONE : OTHER) };
  }

  #runOf({ merged, dropped }: Pass, unit: Unit): PlacedRun {
    const id = this.#carried.get(keyOf(unit.id)) ?? unit.id;
    const shown = findItem(merged, id)?.deleted === false && !Y.isDeleted(this.#reused, id) ? MERGED : 0;
    const carried = id === unit.id ? undefined : { space: this.#spaces.get(keyOf(unit.id)) };
    const run = (views: number): PlacedRun => ({ id, text: this.#textOf(unit), views, carried });
    if (this.#edits.isInBase(unit.id)) return run(this.#viewsOfOld(id) | shown);
    if (unit.id.clock < (this.#clocks.get(unit.id.client) ?? 0))
      return run(Y.isDeleted(this.#edits.currentDeletions, unit.id) ? 0 : ONE | shown);
    if (this.#plan.writers.has(id.client)) return run(shown !== 0 || Y.isDeleted(dropped, id) ? OTHER | shown : 0);
    // What remains is the merge's own: a repair, or a copy of typing, which is read in place of its original.
    return run(id.client === merged.clientID ? shown : 0);
  }

  #viewsOfOld(id: Y.ID): number {
    const { currentDeletions, states } = this.#edits;
    const one = Y.isDeleted(currentDeletions, id) || Y.isDeleted(this.#reused, id) ? 0 : ONE;
    return BASE | one | (Y.isDeleted(states.draft.transaction.deleteSet, id) ? 0 : OTHER);
  }

  #viewsOfCopy(source: Y.ID, { id, item }: Unit): number {
    const views = this.#viewsOfOld(source) | (item.deleted ? 0 : MERGED);
    if (id.client !== this.#edits.states.writer) return views | ONE;
    // The merge deletes a copy that no user has deleted only to insert it again.
    return item.deleted && (views & ONE) !== 0 ? views : views | OTHER;
  }

  /** The current document may no longer have the text of what it has deleted. Empty for a formatting item. */
  #textOf(unit: Unit): string {
    const { item, text } = this.#edits.isInBase(unit.id) ? unitAt(this.#edits.states.edited, unit.id) : unit;
    return item.countable ? text || "\n" : "";
  }
}

function setOf(ids: readonly Y.ID[]): IdSet {
  return idSetOf(ids.map((id) => ({ id, length: 1 })));
}
