/**
 * Reserved document names, under which Yarrow stores its own replicated data, such as versions and authors.
 *
 * The engine treats them like any other document, so replication, backups, the archive and `verify` include them.
 * `checkName` rejects them, which makes them unreachable for clients, and everything that lists documents skips them.
 */
import type { DocumentRow, DocumentsQuery, Store } from "../../store.ts";

/** Starts with a control character, so that it does not collide with the names that applications choose. */
export const RESERVED_PREFIX = "\u0001yarrow/";

/** The content of files, which anti-entropy transfers after all other documents. */
export const PIECE_PREFIX = `${RESERVED_PREFIX}p/`;

/** Revocation records, which links carry before all other documents. */
export const REVOCATIONS_PREFIX = `${RESERVED_PREFIX}revocations/`;

/** Sorts after every reserved name that Yarrow creates, and before every ordinary name that follows them. */
const LAST_RESERVED = RESERVED_PREFIX + "\u{10ffff}".repeat(64);

export function isReservedName(name: string): boolean {
  return name.startsWith(RESERVED_PREFIX);
}

export function isPieceName(name: string): boolean {
  return name.startsWith(PIECE_PREFIX);
}

export function isRevocationsName(name: string): boolean {
  return name.startsWith(REVOCATIONS_PREFIX);
}

/** Like `store.listDocuments`, but without reserved names. They are adjacent, so one more query skips all of them. */
export function listVisible(store: Pick<Store, "listDocuments">, query: DocumentsQuery): DocumentRow[] {
  const rows = store.listDocuments(query);
  const first = rows.findIndex(({ name }) => isReservedName(name));
  if (first === -1) return rows;
  return [
    ...rows.slice(0, first),
    ...store.listDocuments({ ...query, after: LAST_RESERVED, limit: query.limit - first }),
  ];
}
