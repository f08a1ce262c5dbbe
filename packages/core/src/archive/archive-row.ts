/** What an archive is made of: rows, each of which says something of one document. Their union, in any order, is the set. */
import { createHash, hash } from "node:crypto";
import type { DocumentKey, Incarnation } from "@yarrow/protocol";

export interface ArchiveRow {
  /** Of the name. Rows are sorted by it, as a replica's set is. */
  readonly key: DocumentKey;
  readonly name: string;
  /** Even: the document was deleted. */
  readonly incarnation: Incarnation;
  /** When it arrived at the peer that archived it, by that peer's clock, in ms since 1970. */
  readonly arrivedMs: number;
  /** Ids of clients whose content is dead, as the store encodes them. Empty in most rows. */
  readonly fence: Uint8Array;
  /** A Yjs update, encoding V1. Empty: the row only tells of the incarnation. */
  readonly update: Uint8Array;
}

const NOTHING = new Uint8Array(0);
const DIGEST_BYTES = 12;
export const KEY_DIGITS = 16;

export function createRow(
  row: Pick<ArchiveRow, "name" | "incarnation" | "arrivedMs"> & Partial<ArchiveRow>,
): ArchiveRow {
  return { fence: NOTHING, update: NOTHING, ...row, key: row.key ?? keyOf(row.name) };
}

/** The same as `documentKey`, at a sixth of its price: an archive tells names by the million, and no keys. */
export function keyOf(name: string): DocumentKey {
  return hash("sha256", name, "hex").slice(0, KEY_DIGITS) as DocumentKey;
}

/** By document, then in the order of what happened to it. */
export function compareRows(a: ArchiveRow, b: ArchiveRow): number {
  if (a.key !== b.key) return a.key < b.key ? -1 : 1;
  if (a.name !== b.name) return a.name < b.name ? -1 : 1;
  return a.incarnation - b.incarnation || a.arrivedMs - b.arrivedMs;
}

/** Equal for what says the same, wherever and whenever it arrived. */
export function digestOf({ name, incarnation, fence, update }: ArchiveRow): string {
  const hash = createHash("sha256").update(`${incarnation}\0${name}\0${fence.length}\0`).update(fence).update(update);
  return hash.digest().toString("latin1", 0, DIGEST_BYTES);
}
