/** What others have changed in a document since the base of a write. */
import * as Y from "yjs";
import type { Draft } from "../model/draft.ts";
import { difference, idSetOf, intersection, rangesOf, union } from "../model/id-sets.ts";
import type { IdSet } from "../model/id-sets.ts";
import { counterpart, descendantsOf, findItem, itemsIn, itemsOf, parentOf, typeIn } from "../model/items.ts";
import type { IdRange, SharedType } from "../model/items.ts";
import { canonicalJson } from "../model/nodes.ts";
import { formatsAfter, unitsOf } from "../model/units.ts";
import type { Formats, Unit } from "../model/units.ts";
import { judgeWords } from "./late-words.ts";
import type { Role } from "./late-words.ts";
import type { LateContent } from "./removed-content.ts";

/** A unit of the current document, and how it differs from the base. */
export interface CurrentUnit extends Unit {
  readonly isNew: boolean;
  readonly isLive: boolean;
  readonly formats: Formats;
  readonly baseFormats: Formats;
}

export interface States {
  readonly draft: Draft;
  /** The client id that replaces the draft's in the write's update. */
  readonly writer: number;
  /** The base with the write's edit. It has all content of the base, including what has been deleted since. */
  readonly edited: Y.Doc;
  readonly base: Y.Snapshot;
  readonly current: Y.Doc;
  readonly currentParts: readonly Uint8Array[];
  /** The current document already has the write, so the write's deletions cannot be told from other users'. */
  readonly isRepeat: boolean;
  /** That is certain. A write that only deletes also looks repeated if a user has moved all that it deletes. */
  readonly isApplied: boolean;
  /** The base is a named version. */
  readonly isVersion: boolean;
  /** What is known about edits in the removed blocks of a repeated write. */
  readonly late?: LateContent | undefined;
}

/** The formats that differ, with their new values. */
export function changedFormats(before: Formats, after: Formats): Formats {
  const keys = Object.keys({ ...before, ...after });
  const changed = keys.filter((key) => canonicalJson(before[key]) !== canonicalJson(after[key])).sort();
  return Object.fromEntries(changed.map((key) => [key, after[key] ?? null]));
}

export class ConcurrentEdits {
  readonly states: States;
  /** Content of the base that has been deleted. For a repeated write, only what is known from `late`. */
  readonly deleted: readonly IdRange[];
  /** The types of `edited` whose own children or entries have changed, or that hold a new type that has. */
  readonly changed = new Set<SharedType>();
  /** Those that the write changes too. Empty for a repeated write. */
  readonly contested: readonly SharedType[];
  /** Everything that the current document has deleted, before the write is merged into it. */
  readonly currentDeletions: IdSet;
  /** For a repeated write: the words whose late edits stay conflicts. */
  readonly #withheld: IdSet;
  #listed: IdSet | undefined;

  constructor(states: States) {
    this.states = states;
    const { draft, current, edited, base, isRepeat, late } = states;
    const hosts = new Set<SharedType>();
    for (const [client, structs] of current.store.clients) {
      const known = base.sv.get(client) ?? 0;
      if (Y.getState(current.store, client) <= known) continue;
      for (const struct of structs.slice(Y.findIndexSS(structs, known))) {
        let type = struct instanceof Y.Item ? (struct.parent as SharedType) : undefined;
        if (isRepeat && type?._item?.deleted === true) hosts.add(type);
        while (type?._item && this.isNew(type._item.id)) type = parentOf(type);
        const ours = type && counterpart(type, edited);
        if (ours !== undefined) this.changed.add(ours);
      }
    }
    this.currentDeletions = Y.createDeleteSetFromStructStore(current.store);
    const written = idSetOf([...base.sv].map(([client, length]) => ({ id: Y.createID(client, 0), length })));
    const joined = this.#joinedIn([...hosts]);
    this.#withheld = joined;
    let deleted = isRepeat ? idSetOf([]) : this.currentDeletions;
    if (isRepeat && late !== undefined) {
      deleted = difference(late.deleted, joined);
      late.added = difference(late.added, joined);
    }
    this.deleted = rangesOf(difference(intersection(deleted, written), base.ds));
    for (const range of this.deleted)
      for (const item of itemsIn(edited, range)) this.changed.add(item.parent as SharedType);
    this.contested = isRepeat ? [] : [...draft.transaction.changed.keys()].filter((type) => this.changed.has(type));
  }

  isNew({ client, clock }: Y.ID): boolean {
    return clock >= (this.states.base.sv.get(client) ?? 0);
  }

  /** The id that a unit of the edited document has in the write's update. */
  readonly finalId = (id: Y.ID): Y.ID =>
    id.client === this.states.edited.clientID ? Y.createID(this.states.writer, id.clock) : id;

  isInBase(id: Y.ID): boolean {
    return !this.isNew(id) && !Y.isDeleted(this.states.base.ds, id);
  }

  /**
   * Whether nobody but the write has deleted a unit. Content that arrives after its parent was deleted is deleted only
   * by implication, so no update lists it.
   */
  isLive(item: Y.Item, id: Y.ID = item.lastId): boolean {
    if (!this.states.isRepeat) return !item.deleted;
    if (!this.isNew(id)) return this.isInBase(id);
    if (item.content instanceof Y.ContentDeleted) return false;
    if (this.states.late !== undefined && Y.isDeleted(this.states.late.added, id)) return true;
    this.#listed ??= idSetOf(this.states.currentParts.flatMap((part) => rangesOf(Y.decodeUpdate(part).ds)));
    const type = typeIn(item);
    return (
      !Y.isDeleted(this.#listed, id) || (type !== undefined && [...itemsOf(type)].some((child) => this.isLive(child)))
    );
  }

  /** The new units of a current type, and the characters and elements that it had at the base. */
  unitsOf(type: SharedType): CurrentUnit[] {
    const units: CurrentUnit[] = [];
    let [formats, baseFormats]: [Formats, Formats] = [{}, {}];
    for (const { id, item, text } of unitsOf(type, () => true)) {
      const isNew = this.isNew(id);
      if (!isNew && !this.isInBase(id)) continue;
      const isLive = this.isLive(item, id);
      if (isNew && isLive && Y.isDeleted(this.#withheld, id)) continue;
      const original = isNew || !item.deleted ? item : findItem(this.states.edited, id)!;
      const isFormat = original.content instanceof Y.ContentFormat;
      if (isLive) formats = formatsAfter(formats, original);
      if (!isNew) baseFormats = formatsAfter(baseFormats, original);
      if (isNew || !isFormat) units.push({ id, item, text, isNew, isLive: isLive && !isFormat, formats, baseFormats });
    }
    return units;
  }

  /** The words of removed texts and arrays in which new content may have replaced something. */
  #joinedIn(types: readonly SharedType[]): IdSet {
    const { current, late } = this.states;
    const sequences = types.map((type) => [...unitsOf(type, ({ countable }) => countable)]);
    const { joined } = judgeWords(sequences, (unit) => this.#roleOf(unit));
    const items = rangesOf(joined).flatMap((range) => [...itemsIn(current, range)]);
    // The id of a copy depends on what precedes it, and a client's retry has no guard against copying typing twice.
    const others = late === undefined ? [...new Set(items.map(({ parent }) => (parent as SharedType)._item!))] : items;
    return union(joined, idSetOf(descendantsOf(others)));
  }

  #roleOf({ item, id }: Unit): Role | undefined {
    const { late } = this.states;
    if (late !== undefined) {
      const role = late.roleOf(id);
      // Only deletions of the base's content are repeated.
      return role === "removed" && this.isNew(id) ? "doubtful" : role;
    }
    if (!this.isNew(id)) return this.isInBase(id) ? "kept" : undefined;
    return this.isLive(item, id) ? "bare" : "doubtful";
  }
}
