/**
 * Takes joined values apart in a state that is about to be restored. Restoring writes them under new ids, by which they
 * would no longer be listed. So one side stays, and each other one becomes an ordinary hidden value of its key.
 */
import * as Y from "yjs";
import { deletionOf, difference, intersection, rangesOf, splitAt } from "../../model/id-sets.ts";
import type { IdSet } from "../../model/id-sets.ts";
import type { Tree } from "../model/assemble.ts";
import { lengthOf } from "../model/finding.ts";
import type { Finding, Piece } from "../model/finding.ts";
import { elementsOf, jsonTextOf } from "../model/locate.ts";
import { openRivals, showRival } from "../model/rivals.ts";
import type { RivalConflict } from "../model/rivals.ts";
import { treesOf } from "../model/trees.ts";
import { describeField } from "./plain-fields.ts";

export interface Separation {
  readonly findings: readonly Finding[];
  readonly resolved: IdSet;
  /** The edits that are being restored. Their side stays. */
  readonly wanted: IdSet;
  /** Whether values without any of those edits are left alone. */
  readonly isOnlyWanted: boolean;
}

/** Changes `doc`, and returns the findings for the sides that it has removed. */
export function separateRivals(doc: Y.Doc, { findings, resolved, wanted, isOnlyWanted }: Separation): Finding[] {
  const rank = ({ authored, isPartial }: RivalConflict): number =>
    2 * Number(isPartial) + Number(intersection(authored, wanted).clients.size === 0);
  const all = openRivals(doc, findings, resolved).sort(
    (one, other) => rank(one) - rank(other) || (one.id < other.id ? -1 : 1),
  );
  return [...Map.groupBy(all, ({ container }) => container)].flatMap(([container, sides]) => {
    if (typeof container._item?.parentSub !== "string") return [];
    if (isOnlyWanted && elementsOf(container, wanted).length === 0) return [];
    const described = sides.map((side) => ({ side, ...describeSide(doc, side) }));
    for (const { authored, rivals } of sides) {
      const isVisible = difference(authored, Y.createDeleteSetFromStructStore(doc.store)).clients.size > 0;
      if (isVisible) Y.applyUpdate(doc, deletionOf(rivals));
    }
    const hidden = described.filter(({ side }) => elementsOf(container, side.authored).length === 0);
    const byValue = new Map(hidden.map(({ value, finding }) => [jsonTextOf(value), finding]));
    byValue.delete(jsonTextOf(container));
    return [...byValue.values()];
  });
}

function describeSide(doc: Y.Doc, side: RivalConflict): { readonly value: unknown; readonly finding: Finding } {
  const { container, authored, rivals, users, atMs } = side;
  const { root, path, value } = showRival(side);
  const { place, pieces, ...rest } = describeField(
    doc,
    { root, path, value, id: rangesOf(authored)[0]!.id },
    users[0],
    atMs,
  );
  const [tree] = doc.transact((transaction) => {
    splitAt(transaction, rivals);
    return treesOf([container._item!], ({ deleted, id }) => !deleted && !Y.isDeleted(rivals, id));
  });
  const own = piecesOf(tree!, pieces[0]!.id[0], pieces[0]!.key);
  return { value, finding: { ...rest, place: { ...place, isChange: false }, pieces: own } };
}

/** The pieces of a tree, as if one client had written it from clock 0. */
function piecesOf(top: Tree, client: number, topKey: string | null): Piece[] {
  const pieces: Piece[] = [];
  let next = 0;
  const add = ({ content, entries, children }: Tree, links: Pick<Piece, "key" | "parent" | "after">): number => {
    const clock = next;
    next += lengthOf(content);
    pieces.push({ id: [client, clock], content, ...links, before: null, clues: [] });
    for (const [key, entry] of entries) add(entry, { key, parent: clock, after: null });
    children.reduce<number | null>((after, child) => add(child, { key: null, parent: clock, after }), null);
    return clock + lengthOf(content) - 1;
  };
  add(top, { key: topKey, parent: null, after: null });
  return pieces;
}
