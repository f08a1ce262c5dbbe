/**
 * Makes and reads the findings of joined words. Each is a placeholder without `rivals`, so a peer that does not know `join`
 * keeps and moves it, and neither lists nor closes it.
 */
import * as Y from "yjs";
import { decodeIdSet, idSetOf } from "../../model/id-sets.ts";
import type { IdSet } from "../../model/id-sets.ts";
import type { Arrivals } from "../find/arrivals.ts";
import { placeholderFinding } from "../model/finding.ts";
import type { Finding } from "../model/finding.ts";
import { hasAlsoDeleted } from "./lone-edits.ts";
import type { StoredJoin, StoredSide } from "./stored-join.ts";

export type JoinFinding = Finding & { readonly join: StoredJoin };

/** Every peer that sees the same merged characters gives the finding the same id. */
export function joinFinding(join: StoredJoin, atMs: number): Finding {
  // A third side can add text between the same disputed characters.
  const name = `word ${join.start.join()} ${keyOf(mergedIds(join))} ${join.merged.length}`;
  return {
    ...placeholderFinding(name, name, atMs),
    users: [...new Set(join.sides.flatMap(({ users }) => users))],
    join,
  };
}

/** Stands for joins that exceed the limits of their document. */
export function surplusFinding(joins: readonly Finding[]): Finding {
  const name = `words ${joins.map(({ place }) => place.id).join()}`;
  return { ...placeholderFinding("words", name, joins[0]!.atMs), unlisted: joins.length };
}

/** Adds the authors that this log knows to the sides that have none, and removes the doubts that it settles. */
export function withAuthors(join: StoredJoin, arrivals: Arrivals): StoredJoin {
  const sides = join.sides.map((side) => {
    if (side.users.length > 0) return side;
    const ids = side.edits.map((id) => Y.createID(...id));
    const users = ids.flatMap((id) => (side.isDeletion ? arrivals.deleterOf(id) : arrivals.userOf(id)) ?? []);
    return { ...side, users: [...new Set(users)] };
  });
  const doubts = join.doubts.filter(
    ({ id, unlessDeleted }) =>
      unlessDeleted === undefined || !hasAlsoDeleted(arrivals, Y.createID(...id), decodeIdSet(unlessDeleted)),
  );
  return { ...join, sides, doubts };
}

export function mergedIds({ parts }: StoredJoin): IdSet {
  return idSetOf(parts.map(([id, , length]) => ({ id: Y.createID(...id), length })));
}

export function sideIds({ runs }: StoredSide): IdSet {
  return idSetOf(runs.map(({ id, text }) => ({ id: Y.createID(...id), length: text.length })));
}

/** Equal for equal sets, however their characters were cut into items. */
export function keyOf({ clients }: IdSet): string {
  return JSON.stringify([...clients].sort(([left], [right]) => left - right));
}
