/** The archive row: one change to one document. The union of all rows, in any order, gives the set of documents. */
import { createHash, hash } from "node:crypto";
import type { DocumentKey, Incarnation } from "@yarrow/protocol";

export interface ArchiveRow {
  /** The hash of the name. Rows are sorted by it, like the documents of a replica. */
  readonly key: DocumentKey;
  readonly name: string;
  /** An even number means that the document was deleted. */
  readonly incarnation: Incarnation;
  /** When the change arrived at the peer that archived it, by that peer's clock, in ms since the Unix epoch. */
  readonly arrivedMs: number;
  /**
   * The ids of clients whose content was deleted with an earlier incarnation, in the store's encoding. Usually empty.
   */
  readonly fence: Uint8Array;
  /** A Yjs update in V1 encoding. Empty if the row only records the incarnation. */
  readonly update: Uint8Array;
  /** The peer that has accepted it while it was cut off. Only its first object says so, and no merged one. */
  readonly cutOffPeer?: string;
}

const NOTHING = new Uint8Array(0);
const DIGEST_BYTES = 12;
export const KEY_DIGITS = 16;

export function createRow(
  row: Pick<ArchiveRow, "name" | "incarnation" | "arrivedMs"> & Partial<ArchiveRow>,
): ArchiveRow {
  return { fence: NOTHING, update: NOTHING, ...row, key: row.key ?? keyOf(row.name) };
}

/**
 * Equivalent to `documentKey` but six times faster. Objects store names, not keys, so readers hash millions of them.
 */
export function keyOf(name: string): DocumentKey {
  return hash("sha256", name, "hex").slice(0, KEY_DIGITS) as DocumentKey;
}

/** Orders by document, then chronologically. */
export function compareRows(a: ArchiveRow, b: ArchiveRow): number {
  if (a.key !== b.key) return a.key < b.key ? -1 : 1;
  if (a.name !== b.name) return a.name < b.name ? -1 : 1;
  return a.incarnation - b.incarnation || a.arrivedMs - b.arrivedMs;
}

/** A digest for deduplication. It is the same for the same change, wherever and whenever it arrived. */
export function digestOf({ name, incarnation, fence, update }: ArchiveRow): string {
  const hash = createHash("sha256").update(`${incarnation}\0${name}\0${fence.length}\0`).update(fence).update(update);
  return hash.digest().toString("latin1", 0, DIGEST_BYTES);
}
