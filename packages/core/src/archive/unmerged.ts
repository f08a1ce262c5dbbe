/**
 * Finds the documents in which a restore is the first to merge the edits of two sites. The new peer searches them for
 * conflicts, as a promoted follower does.
 *
 * An archive does not say which peer has had which row. So the rows are replayed by their arrival times, and edits that
 * arrived together count as a race between connected editors, unless both of their peers were cut off then.
 */
import type { Hidden, Row } from "@yarrow/content/conflicts";
import { MERGED_LIMITS, scanUpdate } from "@yarrow/replica";
import { compareRows } from "./archive-row.ts";
import type { ArchiveRow } from "./archive-row.ts";

/** A document with more rows than this is searched without a replay here. */
const REPLAYED_BYTES_MAX = 8 * 1024 * 1024;

/**
 * `merged` is the union of the rows. The search also lists a document's old races. Naming their losers as deleted would
 * prevent that, but the document would no longer have the fingerprint that it had in the cluster.
 */
export async function needsSearch(rows: readonly ArchiveRow[], merged: Uint8Array): Promise<boolean> {
  const { sections, deletes } = scanUpdate(merged, MERGED_LIMITS);
  if (sections.length < 2 && deletes.length === 0) return false;
  if (rows.reduce((bytes, { update }) => bytes + update.length, 0) > REPLAYED_BYTES_MAX) return true;
  const { ONLINE_MS, Replay } = await import("@yarrow/content/conflicts");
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
    return false;
  }
  return hidden.some(({ wasOnline }) => !wasOnline);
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
