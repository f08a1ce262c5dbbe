/**
 * Finds text that a user has deleted in a block, and that is back because another side has moved or restyled the block.
 *
 * Yjs moves a block by deleting and copying it, so the merged state has no trace of the user's deletion. Only a peer at
 * which the two met knows it: from its log if the deletion came first, and from the returning client's state otherwise.
 */
import { isLate } from "@yarrow/replica/content";
import * as Y from "yjs";
import { judgeWords } from "../../merge/late-words.ts";
import { difference, idSetOf, intersection, overlaps, rangesOf, union } from "../../model/id-sets.ts";
import type { IdSet } from "../../model/id-sets.ts";
import { itemsIn, itemsOf, offsetId, parentOf, typeIn } from "../../model/items.ts";
import type { SharedType } from "../../model/items.ts";
import { keyOf, unitsOf } from "../../model/units.ts";
import type { Unit } from "../../model/units.ts";
import type { StoredJoin } from "../words/stored-join.ts";
import { WordPlaces } from "../words/word-places.ts";
import type { Arrival, Row } from "./arrivals.ts";
import { CopiedText, readShownText } from "./copied-text.ts";
import type { OldCharacter, ShownText } from "./copied-text.ts";
import { describeReturned } from "./describe-returned.ts";
import { isSameSender, namedBy } from "./late-side.ts";
import type { Replay } from "./replay.ts";

/** What a returning client had. Its state may have changed nothing, and is then not in the log. */
export interface SentDeletions {
  /** Its deletions that this peer had too. */
  readonly update: Uint8Array;
  readonly user: string;
  readonly clocks: SenderClocks;
}

export interface SenderClocks {
  /** The sender's clocks, where they were lower than this peer's. */
  readonly lacked: ReadonlyMap<number, number>;
  /** One of the ids that it has brought, if any. */
  readonly brought: Y.ID | undefined;
}

/** The removed blocks in which one side may have deleted something. */
interface Suspect {
  readonly removal: Arrival;
  readonly blocks: readonly SharedType[];
  /** Undefined unless that side has deleted the unit. `arrival` is the one that has deleted it here. */
  readonly deletionOf: (id: Y.ID, arrival: Arrival) => OldCharacter["deletion"];
}

/** A text that may be a copy, with the index of the last update that has written into it. */
interface WrittenText extends ShownText {
  readonly writtenAt: number;
}

/**
 * Whether a new update has removed a block that lacked some of its text already, or has deleted what was gone. The replay
 * need not be whole.
 */
export function mayHaveLateDeletions(replay: Replay, isNew: (row: Row) => boolean): boolean {
  const isEdited = (text: SharedType, { deleted }: Arrival): boolean =>
    difference(idSetOf([...itemsOf(text)]), deleted).clients.size > 0;
  const removesEditedBlock = (removal: Arrival): boolean =>
    blocksRemovedBy(replay.doc, removal).some((block) => textsIn(block).some((text) => isEdited(text, removal)));
  return lateArrivals(replay, isNew).some(removesEditedBlock) || heldDeletions(replay, isNew).length > 0;
}

/** The replay must have the whole log. */
export function findLateDeletions(
  replay: Replay,
  isNew: (row: Row) => boolean,
  sent: readonly SentDeletions[],
): StoredJoin[] {
  const suspects = [
    ...lateArrivals(replay, isNew).map((removal) => deletedBefore(replay, removal)),
    ...sent.flatMap(({ update, user }) => deletedAfter(replay, union(Y.decodeUpdate(update).ds), user)),
    ...heldDeletions(replay, isNew).flatMap(({ ids, user }) => deletedAfter(replay, ids, user)),
  ].filter(({ blocks }) => blocks.length > 0);
  if (suspects.length === 0) return [];
  // A line that hangs delivers each move as an update of its own, so the document is read once for all of them.
  const deleters = deletersIn(replay, [...new Set(suspects.flatMap(({ blocks }) => blocks))]);
  const firstRemoval = suspects.reduce((least, { removal }) => Math.min(least, removal.index), Infinity);
  const written = new Map<SharedType, WrittenText[]>();
  const returned = suspects.flatMap((suspect) => {
    const texts = [...new Set(suspect.blocks.map(rootOf))].flatMap((root) =>
      written.getOrInsertComputed(root, () => textsWrittenSince(replay, root, firstRemoval)),
    );
    const copies = new CopiedText(texts.filter(({ writtenAt }) => writtenAt >= suspect.removal.index));
    return suspect.blocks.flatMap((block) =>
      copies.findReturned(textsIn(block).flatMap((text) => charactersOf(replay, suspect, text, deleters))),
    );
  });
  return describeReturned(new WordPlaces(replay.doc), returned);
}

/** The new updates whose senders may have lacked deletions of this peer. */
export function lateArrivals({ arrivals }: Replay, isNew: (row: Row) => boolean): Arrival[] {
  return arrivals.all.filter(
    ({ row, segment, isFirst }) => !isFirst && isNew(row) && (segment.source === "repair" || isLate(segment)),
  );
}

/** For each user with new late keystrokes, what those keystrokes have deleted although it was gone here. */
function heldDeletions(replay: Replay, isNew: (row: Row) => boolean): { ids: IdSet; user: string }[] {
  const held = lateArrivals(replay, isNew).filter(({ segment }) => segment.behind && !segment.unseen);
  const byUser = Map.groupBy(held, ({ segment }) => `${segment.sender} ${segment.principal}`);
  return [...byUser.values()].flatMap((own) => {
    const first = own[0]!;
    const { behind, principal: user } = first.segment;
    const burst = replay.arrivals.all.filter(
      (one) => isSameSender(one, first) && one.segment.principal === user && one.row.sequence! > behind!.position,
    );
    const ids = idSetOf(burst.flatMap((one) => rangesOf(difference(namedBy(one), one.deleted))));
    return ids.clients.size === 0 ? [] : { ids, user };
  });
}

function deletedBefore({ doc }: Replay, removal: Arrival): Suspect {
  return {
    removal,
    blocks: blocksRemovedBy(doc, removal),
    deletionOf: (_id, { index, segment }) => (index < removal.index ? { index, user: segment.principal } : undefined),
  };
}

function deletedAfter({ doc, arrivals }: Replay, sent: IdSet, user: string): Suspect[] {
  return arrivals.all
    .filter(({ isFirst, deleted }) => !isFirst && overlaps(deleted, sent))
    .map((removal) => ({
      removal,
      blocks: blocksRemovedBy(doc, removal).filter(({ _item }) => !Y.isDeleted(sent, _item!.id)),
      deletionOf: (id, arrival) =>
        arrival === removal && Y.isDeleted(sent, id) ? { index: removal.index, user } : undefined,
    }));
}

/** The outermost elements that an update has deleted. A value that is removed from a map has no copy. */
function blocksRemovedBy(doc: Y.Doc, { deleted }: Arrival): SharedType[] {
  const isOutermost = ({ parent, parentSub }: Y.Item): boolean => {
    const above = (parent as SharedType)._item;
    return parentSub === null && (above === null || !Y.isDeleted(deleted, above.id));
  };
  return rangesOf(deleted).flatMap((range) =>
    [...itemsIn(doc, range)].filter(isOutermost).flatMap((item) => typeIn(item) ?? []),
  );
}

/** The visible texts that the update with this index, or a later one, has written into. */
function textsWrittenSince({ arrivals }: Replay, root: SharedType, index: number): WrittenText[] {
  return textsIn(root).flatMap((text) => {
    const writtenAt = [...itemsOf(text)].reduce((last, { id }) => Math.max(last, arrivals.indexOf(id)), -1);
    return text._item!.deleted || writtenAt < index ? [] : { ...readShownText(text), writtenAt };
  });
}

/** The update that has deleted each unit of these blocks. */
function deletersIn({ arrivals }: Replay, blocks: readonly SharedType[]): Map<string, Arrival> {
  const ids = idSetOf(blocks.flatMap(textsIn).flatMap((text) => [text._item!, ...itemsOf(text)]));
  const deleters = new Map<string, Arrival>();
  for (const arrival of arrivals.all.filter(({ deleted }) => overlaps(deleted, ids)))
    for (const { id, length } of rangesOf(intersection(arrival.deleted, ids)))
      for (let at = 0; at < length; at++) deleters.set(keyOf(offsetId(id, at)), arrival);
  return deleters;
}

/** What the removing side may have copied of a text, with a line feed at its end. */
function charactersOf(
  { arrivals }: Replay,
  { removal, deletionOf }: Suspect,
  text: SharedType,
  deleters: ReadonlyMap<string, Arrival>,
): OldCharacter[] {
  const units = [...unitsOf(text, ({ content }) => content instanceof Y.ContentString)];
  const isTyped = ({ id }: Unit): boolean =>
    arrivals.indexOf(id) >= removal.index || (deleters.get(keyOf(id)) === removal && !Y.isDeleted(removal.listed, id));
  // Typing that touches an older word is a conflict of its own, unless it is merged together with its deletions.
  const { joined } = judgeWords([units], (unit) => (isTyped(unit) ? "bare" : "kept"));
  const end: Unit = { id: text._item!.id, item: text._item!, text: "\n" };
  return [...units, end].flatMap((unit) => {
    const deleter = deleters.get(keyOf(unit.id));
    if (deleter === undefined || isTyped(unit)) return [];
    const deletion = Y.isDeleted(joined, unit.id) ? undefined : deletionOf(unit.id, deleter);
    if (deletion === undefined && deleter !== removal) return [];
    return { text: unit.text, addedAt: arrivals.indexOf(unit.id), deletion };
  });
}

/** Includes the deleted ones. */
function textsIn(type: SharedType): SharedType[] {
  const children = [...itemsOf(type), ...type._map.values()].flatMap((item) => typeIn(item) ?? []);
  return [...(type instanceof Y.Text && type._item !== null ? [type] : []), ...children.flatMap(textsIn)];
}

function rootOf(type: SharedType): SharedType {
  const parent = parentOf(type);
  return parent === undefined ? type : rootOf(parent);
}
