/**
 * Finds values that nobody wrote. If two sites replace the same part of a plain text or an array, Yjs keeps both
 * replacements, and if they add or move an element with the same id, it keeps both copies. Such content is called rivals.
 * So are the first values that two sites give an array. Elements with different identities are never rivals.
 *
 * An item's two origins were adjacent for its author. So whatever lies between them when it arrives is concurrent.
 */
import { containerMarker, inferKind } from "@yarrow/replica/content";
import * as Y from "yjs";
import { difference, encodeIdSet, idSetOf, splitAt } from "../../model/id-sets.ts";
import { findItem, itemsOf } from "../../model/items.ts";
import type { IdRange, SharedType } from "../../model/items.ts";
import { Ancestry, hasSeen } from "./ancestry.ts";
import type { SeenClocks } from "./ancestry.ts";
import { ONLINE_MS, REPLACEMENT_MS, areSimultaneous, mayShareAuthor } from "./arrivals.ts";
import type { Arrival, Arrivals, Row } from "./arrivals.ts";
import type { Twin } from "./find-twins.ts";
import { twinsIn } from "./find-twins.ts";
import { NO_IDENTITY, identityOf } from "../model/identity.ts";
import { elementsOf } from "../model/locate.ts";
import { isWrittenArray } from "../../model/containers.ts";
import { contested } from "../model/rivals.ts";

export interface Rivalry {
  readonly container: SharedType;
  /** The side that has arrived later comes first. */
  readonly sides: readonly [Side, Side];
  readonly wasOnline: boolean;
}

export interface Side {
  readonly ranges: readonly IdRange[];
  /** The other side has replaced more, so this one alone is not what its author wrote. */
  readonly isPartial: boolean;
}

/** An item that has arrived beside deleted or concurrent content. */
interface Candidate extends Pick<Y.Item, "id" | "origin" | "rightOrigin"> {
  readonly arrival: Arrival;
}

/** The log repeats known deletions as long as their Base64 is shorter than this; see `absorb` in the replica. */
const UNTRIMMED_CHARACTERS_MAX = 300;
/** A field that more elements have in common does not identify them. */
const COPIES_MAX = 16;

export class RivalFinder {
  readonly #doc: Y.Doc;
  readonly #arrivals: Arrivals;
  readonly #ancestry: Ancestry;
  readonly #candidates: Candidate[] = [];
  /** Those in arrays of shared writes that have met concurrent elements. */
  readonly #insertions: Candidate[] = [];
  readonly #arrays = new Set<SharedType>();
  readonly #repeating = new Map<Arrival, boolean>();
  #hasFewDeletions: boolean | undefined;

  constructor(doc: Y.Doc, arrivals: Arrivals) {
    this.#doc = doc;
    this.#arrivals = arrivals;
    this.#ancestry = new Ancestry(doc, arrivals, (arrival, id) => this.#lists(arrival, id));
  }

  /** Call it for each decoded item of an update that has just been applied. */
  note({ id, origin, rightOrigin, content }: Y.Item, arrival: Arrival): void {
    const item = findItem(this.#doc, id);
    if (item?.parentSub !== null || item.parent instanceof Y.XmlText || item.parent instanceof Y.XmlFragment) return;
    if (!(content instanceof Y.ContentString)) this.#arrays.add(item.parent as SharedType);
    const origins = [origin, rightOrigin].filter((one) => one !== null);
    const gone = origins.filter((one) => findItem(this.#doc, one)?.deleted === true);
    const isWritten = isWrittenArray(item.parent as SharedType);
    if ((gone.length === 0 && !isWritten) || origins.some((one) => this.#arrivals.of(one) === arrival)) return;
    const next = (takeWhile(item.right, "right", (one) => this.#arrivals.of(one.id) === arrival).at(-1) ?? item).right;
    const isAlone = Y.compareIDs(item.left?.lastId ?? null, origin) && Y.compareIDs(next?.id ?? null, rightOrigin);
    if (isWritten && !isAlone) this.#insertions.push({ id, origin, rightOrigin, arrival });
    // An ordinary correction has nothing between its origins, and repeats no deletion.
    const isLate = isWritten && gone.some((one) => !Y.isDeleted(arrival.deleted, one));
    if (gone.length > 0 && (!isAlone || isLate || this.#repeats(arrival)))
      this.#candidates.push({ id, origin, rightOrigin, arrival });
  }

  /** The rivals that are still visible. If the replay has begun within the log, this also has some that are none. */
  find(isWanted: (row: Row) => boolean): Rivalry[] {
    const candidates = this.#candidates.filter(({ arrival }) => isWanted(arrival.row));
    const byContainer = Map.groupBy(candidates, ({ id }) => findItem(this.#doc, id)!.parent as SharedType);
    const replacements = this.#doc.transact((transaction) =>
      [...byContainer].flatMap(([container, own]) => {
        if (!isPlainSequence(container)) return [];
        splitAtOrigins(transaction, own);
        return own.flatMap((candidate) => {
          const distant = isWrittenArray(container) ? this.#competitorsAt(container, candidate) : [];
          return distant.length > 0 ? distant : (this.#replacementAt(container, candidate) ?? []);
        });
      }),
    );
    const firstValues = this.#insertionsIn(isWanted).flatMap((candidate) => this.#firstValuesAt(candidate) ?? []);
    const narrowed = (rivalry: Rivalry): Rivalry[] => {
      const kept = contested(this.#doc, [rivalry.sides[0].ranges, rivalry.sides[1].ranges]);
      const side = (at: 0 | 1): Side => ({ ...rivalry.sides[at], ranges: kept[at]! });
      return kept[0]!.length === 0 ? [] : [{ ...rivalry, sides: [side(0), side(1)] }];
    };
    return [
      ...[...replacements, ...firstValues].flatMap(narrowed),
      ...[...this.#arrays].filter(isPlainSequence).flatMap((array) => this.#copiesIn(array, isWanted)),
    ];
  }

  /** The elements that only repeat those beside them; see `find-twins.ts`. */
  twins(isWanted: (row: Row) => boolean): Twin[] {
    const insertions = this.#insertionsIn(isWanted);
    return this.#doc.transact((transaction) => {
      splitAtOrigins(transaction, insertions);
      return insertions.flatMap((candidate) => {
        const { id, origin, rightOrigin } = candidate;
        const container = findItem(this.#doc, id)!.parent as SharedType;
        const [left, right] = [origin, rightOrigin].map((one) => (one === null ? undefined : findItem(this.#doc, one)));
        const gap = takeWhile(left === undefined ? container._start : left.right, "right", (item) => item !== right);
        const isWhole =
          this.#beganEmpty(candidate) === false || this.#replacementAt(container, candidate) !== undefined;
        return twinsIn(this.#doc, gap, candidate, isWhole);
      });
    });
  }

  /** Whether an element without an id begins the value with which a shared write has created its array. */
  isFirstValue(item: Y.Item): boolean {
    const { origin, rightOrigin, parent } = item;
    if (!(parent instanceof Y.Array) || parent._item === null || origin !== null || rightOrigin !== null) return false;
    const { id } = parent._item;
    const created = this.#arrivals.of(id);
    if (created === undefined || created.row.arrivedMs === 0 || created.segment.source === "repair") return false;
    if (Y.getState(this.#doc.store, containerMarker(id.client)) !== 1 || identitiesIn(item).length > 0) return false;
    return [...itemsOf(parent)].some((one) => this.#arrivals.of(one.id) === created);
  }

  #insertionsIn(isWanted: (row: Row) => boolean): Candidate[] {
    return this.#insertions.filter(
      ({ id, arrival }) => isWanted(arrival.row) && isWrittenArray(findItem(this.#doc, id)!.parent as SharedType),
    );
  }

  /**
   * An insertion without origins was made in an array that had never had elements. If the array did not begin empty, its
   * author has created it too. Undefined if the array is older than the log.
   */
  #beganEmpty({ id, origin, rightOrigin, arrival }: Candidate): boolean | undefined {
    if (origin !== null || rightOrigin !== null) return true;
    const container = findItem(this.#doc, id)!.parent as SharedType;
    const created = this.#arrivals.of(container._item!.id);
    if (created === undefined || created.row.arrivedMs === 0) return undefined;
    // A repair joins updates, so the peer at which the array was created decides.
    if (created.segment.source === "repair" || created === arrival) return true;
    return ![...itemsOf(container)].some((item) => this.#arrivals.of(item.id) === created);
  }

  #firstValuesAt(candidate: Candidate): Rivalry | undefined {
    const beganEmpty = this.#beganEmpty(candidate);
    if (beganEmpty === true) return undefined;
    const container = findItem(this.#doc, candidate.id)!.parent as SharedType;
    const [later, earlier] = this.#sidesOf([...itemsOf(container)], candidate.arrival);
    const [ids, laterIds] = [new Set(earlier.flatMap(identitiesIn)), later.flatMap(identitiesIn)];
    if (later.length === 0 || earlier.length === 0 || laterIds.some((id) => ids.has(id))) return undefined;
    const wasOnline = areSimultaneous(candidate.arrival, this.#arrivals.of(earlier[0]!.id));
    return { container, sides: [sideOf(later), sideOf(earlier)], wasOnline };
  }

  #replacementAt(container: SharedType, candidate: Candidate): Rivalry | undefined {
    const { origin, rightOrigin, arrival } = candidate;
    const [left, right] = [origin, rightOrigin].map((id) => (id === null ? undefined : findItem(this.#doc, id)));
    const gap = takeWhile(left === undefined ? container._start : left.right, "right", (item) => item !== right);
    const isEarlier = ({ id }: Y.Item): boolean => this.#arrivals.indexOf(id) < arrival.index;
    const isReplaced = (old: Y.Item | undefined): old is Y.Item =>
      old?.deleted === true && !Y.isDeleted(arrival.deleted, old.id) && this.#lists(arrival, old.id) !== false;
    // Most writers insert after what they replace. Y.Array inserts before what was deleted first.
    let first = gap.find(
      (item) =>
        isEarlier(item) &&
        ((Y.compareIDs(item.origin, origin) && isReplaced(left) && this.#mayReplace(item, left.id)) ||
          (isReplaced(right) && this.#cameWithDeletion(item, right.id))),
    );
    const beside =
      first !== undefined
        ? []
        : isReplaced(left)
          ? this.#longerReplacement(left, right, arrival)
          : this.#shorterReplacement(left, arrival);
    first ??= beside[0];
    if (first === undefined) return undefined;
    const [later, earlier] = this.#sidesOf([...gap, ...beside], arrival);
    const ids = new Set(earlier.flatMap(identitiesIn));
    // Elements with ids are compared one by one, so that each side keeps those that only it has.
    if (later.length === 0 || earlier.length === 0 || later.flatMap(identitiesIn).some((id) => ids.has(id)))
      return undefined;
    const around = [takeWhile(left ?? null, "left", isDeleted), takeWhile(right ?? null, "right", isDeleted)].flat();
    return this.#rivalry(container, candidate, first, [later, earlier], around);
  }

  /** `first` begins the earlier side, and `around` is the deleted content that either may have replaced. */
  #rivalry(
    container: SharedType,
    { id: own, arrival }: Candidate,
    first: Y.Item,
    [later, earlier]: readonly [Y.Item[], Y.Item[]],
    around: readonly Y.Item[],
  ): Rivalry {
    const edges = around.flatMap(({ id, lastId }) => [id, lastId]);
    const isOnlyEarlier = (id: Y.ID): boolean =>
      this.#arrivals.of(id) !== this.#arrivals.of(first.id) &&
      this.#cameWithDeletion(first, id) &&
      this.#lists(arrival, id) === false;
    const isOnlyLater = (id: Y.ID): boolean => this.#arrivals.of(id) !== arrival && Y.isDeleted(arrival.deleted, id);
    const hasLost = (side: Y.ID, ids: readonly Y.ID[]): boolean =>
      ids.length > 0 && (!isWrittenArray(container) || ids.some(this.#ancestry.keptBy(side)));
    return {
      container,
      sides: [
        sideOf(later, hasLost(own, edges.filter(isOnlyEarlier))),
        sideOf(earlier, hasLost(first.id, edges.filter(isOnlyLater))),
      ],
      wasOnline: areSimultaneous(arrival, this.#arrivals.of(first.id)),
    };
  }

  /** The rivals of elements that replace what was already gone, however often others have replaced that since. */
  #competitorsAt(container: SharedType, candidate: Candidate): Rivalry[] {
    const { id, origin, arrival } = candidate;
    if (origin === null || findItem(this.#doc, origin)?.deleted !== true || Y.isDeleted(arrival.deleted, origin))
      return [];
    const [item, competes] = [findItem(this.#doc, id)!, this.#ancestry.competitorsOf(id)];
    const isOwn = (one: Y.Item): boolean => this.#arrivals.of(one.id) === arrival && one.id.client === id.client;
    const isNear = (one: Y.Item): boolean => one.deleted || isOwn(one) || competes(one.id);
    const near = [...takeWhile(item.left, "left", isNear).reverse(), ...takeWhile(item, "right", isNear)];
    const own = takeWhile(item, "right", isOwn).filter(({ deleted }) => !deleted);
    const others = near.filter((one) => !one.deleted && !isOwn(one));
    const ids = new Set(own.flatMap(identitiesIn));
    if (own.length === 0 || others.flatMap(identitiesIn).some((one) => ids.has(one))) return [];
    return [...Map.groupBy(others, (one) => this.#arrivals.of(one.id)).values()].map((items) =>
      this.#rivalry(container, candidate, items[0]!, [own, items], near.filter(isDeleted)),
    );
  }

  /** What has replaced both `left` and `right`, if the author of `arrival` still saw `right`. */
  #longerReplacement(left: Y.Item, right: Y.Item | undefined, arrival: Arrival): Y.Item[] {
    if (right?.deleted !== true || this.#lists(arrival, right.id) !== false) return [];
    const last = takeWhile(right, "right", isDeleted).at(-1)!;
    const first = last.right;
    if (first === null || !Y.compareIDs(first.origin, last.lastId) || this.#arrivals.indexOf(first.id) >= arrival.index)
      return [];
    if (![left.id, right.id].every((id) => this.#cameWithDeletion(first, id))) return [];
    return takeWhile(first, "right", ({ id }) => id.client === first.id.client && id.clock >= first.id.clock);
  }

  /** What has replaced an earlier part of the content that `arrival` replaces, which ends with `left`. */
  #shorterReplacement(left: Y.Item | undefined, arrival: Arrival): Y.Item[] {
    const last = takeWhile(left ?? null, "left", ({ id }) => Y.isDeleted(arrival.deleted, id)).at(-1)?.left ?? null;
    const run = takeWhile(last, "left", ({ deleted, id }) => !deleted && id.client === last!.id.client).reverse();
    const [first] = run;
    if (!first?.origin || !Y.isDeleted(arrival.listed, first.origin) || !this.#cameWithDeletion(first, first.origin))
      return [];
    // An update that lists all deletions says the same if its author had seen the run.
    const { all } = this.#arrivals;
    const omits = ({ listed }: Arrival): boolean => difference(listed, arrival.listed).clients.size > 0;
    const isExact = !all[0]!.isFirst || all.slice(0, this.#arrivals.indexOf(first.id)).some(omits);
    return arrival.segment.source === "local" && isExact && this.#arrivals.indexOf(first.id) < arrival.index ? run : [];
  }

  /** The visible items of an arrival and of those before it. A later item joins the side that it continues or replaces. */
  #sidesOf(items: readonly Y.Item[], { index }: Arrival): [later: Y.Item[], earlier: Y.Item[]] {
    const isLater = new Map<Y.Item | undefined, boolean | undefined>();
    for (const item of items) {
      const own = this.#arrivals.indexOf(item.id);
      const before = item.origin === null ? undefined : findItem(this.#doc, item.origin);
      const continues = item.content instanceof Y.ContentString && before?.id.client === item.id.client;
      if (own <= index) isLater.set(item, own === index);
      else if (continues || before?.deleted === true) isLater.set(item, isLater.get(before));
    }
    const side = (wanted: boolean): Y.Item[] => items.filter((item) => !item.deleted && isLater.get(item) === wanted);
    return [side(true), side(false)];
  }

  /** Whether the author of an update had deleted an id. Undefined if the log may have left that out. */
  #lists(arrival: Arrival, id: Y.ID): boolean | undefined {
    if (Y.isDeleted(arrival.listed, id)) return true;
    // A repair leaves out the clients whose deletions are equal on both peers.
    if (arrival.segment.source === "repair" && !arrival.listed.clients.has(id.client)) return undefined;
    return this.#repeats(arrival) || (this.#hasFewDeletions ??= hasFewDeletions(this.#doc)) ? false : undefined;
  }

  /** Whether an update names something that was already deleted. */
  #repeats(arrival: Arrival): boolean {
    if (!this.#repeating.has(arrival))
      this.#repeating.set(arrival, difference(arrival.listed, arrival.deleted).clients.size > 0);
    return this.#repeating.get(arrival)!;
  }

  /** Whether one commit has brought an item and deleted an id. For an item from before the replay, it may have. */
  #cameWithDeletion(item: Y.Item, id: Y.ID): boolean {
    const own = this.#arrivals.of(item.id);
    return own === undefined || (!own.isFirst && this.#deletionBefore(own, id, 0)?.row === own.row);
  }

  /** False only if the log shows that an item was inserted beside an older deletion. */
  #mayReplace(item: Y.Item, id: Y.ID): boolean {
    const own = this.#arrivals.of(item.id);
    if (own === undefined || own.isFirst) return true;
    // A program replaces elements at once. Whatever it appends later has the same origin, but is an addition.
    const deletion = this.#deletionBefore(
      own,
      id,
      item.content instanceof Y.ContentString ? REPLACEMENT_MS : ONLINE_MS,
    );
    if (deletion === undefined) return !this.#arrivals.all[0]!.isFirst;
    return deletion.row === own.row || (!deletion.inserts && mayShareAuthor(deletion, own));
  }

  #deletionBefore({ index, row }: Arrival, id: Y.ID, withinMs: number): Arrival | undefined {
    const { all } = this.#arrivals;
    for (let at = index; at >= 0 && all[at]!.row.arrivedMs >= row.arrivedMs - withinMs; at--)
      if (Y.isDeleted(all[at]!.deleted, id)) return all[at];
    return undefined;
  }

  #copiesIn(container: SharedType, isWanted: (row: Row) => boolean): Rivalry[] {
    const found: Rivalry[] = [];
    const seen: SeenClocks = new Map();
    for (const [identity, slots] of Map.groupBy(elementsOf(container), ({ value }) => identityOf(value))) {
      const ids =
        identity === NO_IDENTITY || slots.length === 1 || slots.length > COPIES_MAX ? [] : slots.map(({ id }) => id!);
      for (const later of ids) {
        const arrival = this.#arrivals.of(later);
        if (arrival === undefined || !isWanted(arrival.row)) continue;
        for (const earlier of ids) {
          if (earlier.client === later.client || this.#arrivals.indexOf(earlier) >= arrival.index) continue;
          if (hasSeen(this.#doc, later, earlier, seen)) continue;
          const sides = [sideOf([{ id: later, length: 1 }]), sideOf([{ id: earlier, length: 1 }])] as const;
          found.push({ container, sides, wasOnline: areSimultaneous(arrival, this.#arrivals.of(earlier)) });
        }
      }
    }
    return found;
  }
}

/** Whether a type is a visible array, or a visible text without formatting. */
export function isPlainSequence(type: SharedType): boolean {
  const isSequence =
    type._item === null
      ? ["array", "text"].includes(inferKind(type) ?? "")
      : !type._item.deleted && (type instanceof Y.Array || (type instanceof Y.Text && !(type instanceof Y.XmlText)));
  return (
    isSequence && ![...itemsOf(type)].some(({ deleted, content }) => !deleted && content instanceof Y.ContentFormat)
  );
}

function splitAtOrigins(transaction: Y.Transaction, candidates: readonly Candidate[]): void {
  for (const id of candidates.flatMap((one) => [one.origin ?? one.id, one.rightOrigin ?? one.id]))
    splitAt(transaction, idSetOf([{ id, length: 1 }]));
}

function identitiesIn({ content }: Y.Item): string[] {
  const values: unknown[] = content instanceof Y.ContentString ? [] : content.getContent();
  return values.map((value) => identityOf(value)).filter((identity) => identity !== NO_IDENTITY);
}

function hasFewDeletions({ store }: Y.Doc): boolean {
  return encodeIdSet(Y.createDeleteSetFromStructStore(store)).length < UNTRIMMED_CHARACTERS_MAX;
}

function sideOf(ranges: readonly IdRange[], isPartial = false): Side {
  return { ranges: ranges.map(({ id, length }) => ({ id, length })), isPartial };
}

function isDeleted({ deleted }: Y.Item): boolean {
  return deleted;
}

function takeWhile(start: Y.Item | null, direction: "left" | "right", test: (item: Y.Item) => boolean): Y.Item[] {
  const items: Y.Item[] = [];
  for (let item = start; item !== null && test(item); item = item[direction]) items.push(item);
  return items;
}
