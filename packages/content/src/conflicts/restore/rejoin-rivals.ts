/**
 * Restores a further side of a text or an array after one was chosen. A program may restore everything that it has listed,
 * and must lose no content by that. The sides are then joined again, and so are rivals again.
 */
import * as Y from "yjs";
import { recordUpdate } from "../../merge/derived-edit.ts";
import { idSetOf, rangesOf, splitAt } from "../../model/id-sets.ts";
import type { IdSet } from "../../model/id-sets.ts";
import { findItem, itemsOf } from "../../model/items.ts";
import type { SharedType } from "../../model/items.ts";
import type { Tree } from "../model/assemble.ts";
import type { Finding, Id, Rival } from "../model/finding.ts";
import { isVisible, nameOf, rivalFinding } from "../model/rivals.ts";
import type { RivalConflict } from "../model/rivals.ts";
import { treesOf } from "../model/trees.ts";
import { Writer } from "./writer.ts";

/** A copy of one side, which outlasts the deletion of its items. */
export interface SavedRival {
  readonly runs: readonly { readonly after: Id; readonly trees: readonly Tree[] }[];
  readonly user: string;
  readonly isPartial: boolean;
}

export function saveRival({ container, authored, users, isPartial }: RivalConflict): SavedRival {
  return container.doc!.transact((transaction) => {
    splitAt(transaction, authored);
    const runs: Y.Item[][] = [[]];
    for (const item of itemsOf(container)) {
      if (Y.isDeleted(authored, item.id)) runs.at(-1)!.push(item);
      else if (!item.deleted && runs.at(-1)!.length > 0) runs.push([]);
    }
    const saved = runs.flatMap((run) => {
      const last = run.at(-1)?.lastId;
      return last === undefined ? [] : { after: [last.client, last.clock] as const, trees: treesOf(run) };
    });
    return { runs: saved, user: users[0] ?? "", isPartial };
  });
}

/**
 * Replaces `chosen`, the content that the last restore wrote, by all the sides. Each gets one of the unused `clients`.
 * Undefined if a user has changed that content since.
 */
export function rejoinRivals(
  doc: Y.Doc,
  chosen: IdSet,
  sides: readonly SavedRival[],
  clients: readonly number[],
  atMs: number,
): { readonly update: Uint8Array; readonly container: SharedType; readonly findings: Finding[] } | undefined {
  if (!rangesOf(chosen).every((range) => isVisible(doc, range))) return undefined;
  const container = findItem(doc, rangesOf(chosen)[0]!.id)!.parent as SharedType;
  const update = recordUpdate(doc, (transaction) => {
    Y.iterateDeletedStructs(transaction, chosen, (item) => (item as Y.Item).delete(transaction));
    for (const [at, { runs }] of sides.entries()) {
      const writer = new Writer(transaction, { fence: new Set(), client: clients[at] });
      for (const { after, trees } of runs)
        writer.write({ parent: container, left: writer.isolate(Y.createID(...after)) }, trees);
    }
  })!;
  const rivals = sides.map(({ user, isPartial }, at): Rival => {
    const own = idSetOf([...itemsOf(container)].filter(({ id }) => id.client === clients[at]));
    return [clients[at]!, rangesOf(own).map(({ id, length }) => [id.clock, length]), user, isPartial];
  });
  const findings = rivals.flatMap((one) =>
    rivals.flatMap((other) =>
      one[0] < other[0] ? rivalFinding(`${nameOf(container)} ${one[0]} ${other[0]}`, [[one, other]], atMs) : [],
    ),
  );
  return { update, container, findings: findings.map((finding) => ({ ...finding, isRejoined: true })) };
}
