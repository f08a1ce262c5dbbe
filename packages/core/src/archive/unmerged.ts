/**
 * Finds the documents in which a restore is the first to merge the edits of two sites. The new peer searches them for
 * conflicts, as a promoted follower does.
 *
 * An archive does not say which peer has had which row. So the rows are replayed by their arrival times, and edits that
 * arrived together count as a race between connected editors, unless both of their peers were cut off then.
 */
import type { Hidden, Row } from "@yarrow/content/conflicts";
import { MERGED_LIMITS, mergeUpdates, scanUpdate } from "@yarrow/replica";
import { compareRows } from "./archive-row.ts";
import type { ArchiveRow } from "./archive-row.ts";

/** A document with more rows than this is searched without a replay here, so its old races are listed too. */
const REPLAYED_BYTES_MAX = 8 * 1024 * 1024;

/**
 * `merged` is the union of the rows. Returns undefined if the document needs no search. Otherwise returns its state.
 * If a cut-off peer has written to it, that state names as deleted what the races have hidden, so that the search passes
 * over it. Any other state stays as it is, because it must keep the fingerprint that it had in the cluster.
 */
export async function stateToSearch(rows: readonly ArchiveRow[], merged: Uint8Array): Promise<Uint8Array | undefined> {
  const { sections, deletes } = scanUpdate(merged, MERGED_LIMITS);
  if (sections.length < 2 && deletes.length === 0) return undefined;
  if (rows.reduce((bytes, { update }) => bytes + update.length, 0) > REPLAYED_BYTES_MAX) return merged;
  const { ONLINE_MS, Replay, deletionOf, idSetOf } = await import("@yarrow/content/conflicts");
  const sorted = rows.toSorted(compareRows);
  const apart = writtenApart(sorted, ONLINE_MS);
  const rowOf = (row: ArchiveRow): Row => ({
    arrivedMs: row.arrivedMs,
    segments: [{ update: row.update, principal: "", source: "broadcast" }],
    isLive: !apart.has(row),
    isUnexamined: true,
  });
  let hidden: Hidden[];
  try {
    hidden = new Replay([]).applyAll(sorted.map(rowOf));
  } catch {
    // Yjs throws errors of any kind for content that it cannot read. The document is still restored.
    return undefined;
  }
  const raced = hidden.filter(({ wasOnline }) => wasOnline);
  if (raced.length === hidden.length) return undefined;
  const hadOutage = rows.some(({ cutOffPeer }) => cutOffPeer !== undefined);
  return raced.length > 0 && hadOutage ? mergeUpdates([merged, deletionOf(idSetOf(raced))]) : merged;
}

/** The rows of a cut-off peer that follow one of another such peer within `ms`. `rows` are in the order of arrival. */
function writtenApart(rows: readonly ArchiveRow[], ms: number): Set<ArchiveRow> {
  const apart = new Set<ArchiveRow>();
  const latest = new Map<string, ArchiveRow>();
  for (const row of rows) {
    if (row.cutOffPeer === undefined) continue;
    latest.set(row.cutOffPeer, row);
    if ([...latest.values()].some((other) => other !== row && row.arrivedMs - other.arrivedMs <= ms)) apart.add(row);
  }
  return apart;
}
