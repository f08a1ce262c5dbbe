/**
 * Builds a round's next request for differing documents: summaries of those we have, and just the keys of those we
 * lack.
 */
import type { DocumentKey, DocumentSummary } from "@yarrow/protocol";
import { BATCH_BYTES, isAlive } from "@yarrow/protocol";
import type { Catalog } from "../catalog/catalog.ts";
import type { ReplicaConfig } from "../config.ts";
import { isPieceName } from "../document/names/reserved-names.ts";
import type { Store } from "../store.ts";
import { summariseFor, summaryBytes } from "./difference.ts";
import type { Round } from "./round.ts";

export interface Question {
  readonly summaries: readonly DocumentSummary[];
  readonly keys: readonly DocumentKey[];
  readonly mayPostpone: boolean;
}

/** Removes the requested documents from the round. Skips busy documents if the round allows it. */
export function gatherQuestion(
  round: Round,
  parts: { readonly store: Store; readonly catalog: Catalog; readonly config: ReplicaConfig },
  now: number,
): Question {
  const { store, catalog, config } = parts;
  const summaries: DocumentSummary[] = [];
  const keys: DocumentKey[] = [];
  let bytes = 0;
  for (const key of round.differing) {
    if (bytes >= BATCH_BYTES || summaries.length + keys.length >= round.width) break;
    round.differing.delete(key);
    const row = store.readDocumentByKey(key);
    if (row === undefined) {
      keys.push(key);
      continue;
    }
    const entry = catalog.entry(row.name, now);
    if (round.skipBusy && now - entry.changedAt < config.busyMs) {
      round.skipped++;
      continue;
    }
    if (isPieceName(row.name) && isAlive(row.incarnation)) {
      round.postpone(row.name);
      continue;
    }
    const summary = summariseFor(round.link, entry);
    summaries.push(summary);
    bytes += summaryBytes(summary);
  }
  return { summaries, keys, mayPostpone: summaries.length + keys.length > 1 || round.hasMore };
}

/** Removes the requested documents from the round's backlog. */
export function gatherBacklog(round: Round, catalog: Catalog, now: number): Question {
  const summaries = round.backlog.take().map((name) => summariseFor(round.link, catalog.entry(name, now)));
  return { summaries, keys: [], mayPostpone: false };
}
