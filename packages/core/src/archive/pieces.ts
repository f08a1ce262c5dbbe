/**
 * Removes the pieces that no base needs. A base that is being written names its pieces only at its end, however long it
 * takes. They are kept for as long as their writer adds more, and a writer that stalls gives up (`write-base.ts`).
 */
import { listBases, listKeys, readBase } from "./contents.ts";
import { readPieceKey } from "./keys.ts";
import type { ObjectStore } from "./object-store/object-store.ts";

/** A writer that has begun no piece for this long has given its base up. It exceeds the longest upload. */
export const PIECE_KEPT_MS = 24 * 3_600_000;

export interface PieceRemoval {
  readonly nowMs: number;
  /** Older pieces are left alone, so that older bases usually need not be read. */
  readonly writtenSinceMs: number;
  /** Bases that are about to be removed. */
  readonly expired: ReadonlySet<string>;
}

/** Returns the number of pieces removed. */
export async function removeUnusedPieces(
  storage: ObjectStore,
  { nowMs, writtenSinceMs, expired }: PieceRemoval,
  signal: AbortSignal,
): Promise<number> {
  const listed = (await listKeys(storage, "piece/", signal)).flatMap((key) => readPieceKey(key) ?? []);
  const unnamed = new Map(listed.filter(({ writtenMs }) => writtenMs >= writtenSinceMs).map((one) => [one.key, one]));
  const isYoung = ({ writtenMs }: { readonly writtenMs: number }): boolean => writtenMs >= nowMs - PIECE_KEPT_MS;
  if ([...unnamed.values()].every(isYoung)) return 0;
  // Listed after the pieces, because a base may have been finished since this turn began.
  for (const { key } of (await listBases(storage, signal)).toReversed()) {
    if (unnamed.size === 0) break;
    if (expired.has(key)) continue;
    for (const piece of (await readBase(storage, key, signal)).pieces) unnamed.delete(piece.key);
  }
  const working = new Set([...unnamed.values()].filter(isYoung).map(({ writer }) => writer));
  const unused = [...unnamed.values()].filter(({ writer }) => !working.has(writer)).map(({ key }) => key);
  await storage.remove(unused, signal);
  return unused.length;
}
