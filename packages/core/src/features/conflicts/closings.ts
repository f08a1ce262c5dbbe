/**
 * Dismisses one of many conflicts, or restores a word, without reading the others. A listing notes for each conflict which ids and ledger
 * entries it consists of, and the index keeps that. The functions run in the worker thread.
 */
import { decodeFinding, decodeIdSet, deletionOf, difference, encodeIdSet } from "@yarrow/content/conflicts";
import { idSetOf, idsOf, openWords, rangesOf } from "@yarrow/content/conflicts";
import type { WordConflict } from "@yarrow/content/conflicts";
import type { Incarnation } from "@yarrow/protocol";
import type { Store } from "@yarrow/replica";
import * as Y from "yjs";
import { findingItemsOf, readLedgers } from "../../companions/conflict-ledger.ts";
import { incarnationOf } from "../../documents/reader.ts";
import type { StateWrite } from "../../documents/writer.ts";
import { CLOSINGS_MIN } from "./limits.ts";
import { markResolved, presentOf, resolvedIn } from "./open-conflicts.ts";
import type { OpenConflict, Recorded } from "./open-conflicts.ts";

/** Sets of ids are encoded. The sides of one word have equal `ids`. */
export interface Closing {
  readonly incarnation: Incarnation;
  readonly ids: string;
  readonly entries: { readonly name: string; readonly incarnation: Incarnation; readonly id: string }[];
}

/** By the ids of the conflicts. Empty if closing one could change another, as with versions and shared findings. */
export function closingsOf(
  store: Store,
  name: string,
  open: readonly OpenConflict[],
  { ledgers, resolved }: Recorded,
): Map<string, Closing> {
  if (open.length < CLOSINGS_MIN || open.some(({ version }) => version !== undefined)) return new Map();
  const incarnation = incarnationOf(store, name);
  const groups = [
    ...Map.groupBy(
      open.filter(({ rival }) => rival === undefined),
      ({ ids }) => ids,
    ),
  ].map(([ids, conflicts]) => ({ conflicts, closing: { incarnation, ids: encodeIdSet(ids), entries: [] } as Closing }));
  const ranges = Map.groupBy(
    groups.flatMap((group) =>
      rangesOf(group.conflicts[0]!.ids).map(({ id, length }) => ({
        client: id.client,
        clock: id.clock,
        length,
        group,
      })),
    ),
    ({ client }) => client,
  );
  for (const ledger of ledgers)
    for (const [at, item] of findingItemsOf(ledger).entries()) {
      const ids = difference(idsOf(ledger.decoded[at]!.pieces), resolved);
      const [first] = rangesOf(ids);
      const owner =
        first &&
        ranges
          .get(first.id.client)
          ?.find(({ clock, length }) => clock <= first.id.clock && first.id.clock < clock + length)?.group;
      if (owner === undefined) continue;
      if (difference(ids, owner.conflicts[0]!.ids).clients.size > 0) return new Map();
      owner.closing.entries.push({
        name: ledger.row.name,
        incarnation: ledger.row.incarnation,
        id: encodeIdSet(idSetOf([item])),
      });
    }
  return new Map(groups.flatMap(({ conflicts, closing }) => conflicts.map(({ id }) => [id, closing] as const)));
}

/** Undefined unless the conflict is a word that is still open. */
export function readWord(store: Store, name: string, id: string, { entries }: Closing): WordConflict | undefined {
  const ledgers = readLedgers(store, name);
  const findings = ledgers.flatMap((ledger) => {
    const wanted = entries.filter((entry) => entry.name === ledger.row.name).map((entry) => decodeIdSet(entry.id));
    return findingItemsOf(ledger).flatMap((item, at) =>
      wanted.some((ids) => Y.isDeleted(ids, item.id)) ? decodeFinding(ledger.findings[at]!) : [],
    );
  });
  const doc = presentOf(store, name)();
  return doc && openWords(doc, findings, resolvedIn(ledgers)).find((word) => word.id === id);
}

/** Undefined if the document has been deleted, renamed or created since the listing. */
export function prepareClosing(
  store: Store,
  name: string,
  { incarnation, ids, entries }: Closing,
): StateWrite[] | undefined {
  if (incarnationOf(store, name) !== incarnation) return undefined;
  const removals = entries.map(({ id, ...ledger }) => ({ ...ledger, waiting: deletionOf(decodeIdSet(id)) }));
  return [markResolved(store, name, decodeIdSet(ids)), ...removals];
}
