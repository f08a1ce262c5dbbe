/**
 * Archive retention: deletes objects older than the retention period. It keeps the last base before the cutoff and
 * everything that base does not include, so every later time can still be restored. Two peers that run it at once
 * delete the same objects.
 */
import { readBase, sourcesAt } from "./contents.ts";
import type { Contents } from "./contents.ts";
import { readPieceKey } from "./keys.ts";
import type { KeyMaker } from "./keys.ts";
import type { ObjectStore } from "./object-store/object-store.ts";

/**
 * The minimum age of an unreferenced piece before it is deleted. A younger one may belong to a base that is being
 * written.
 */
const PIECE_KEPT_MS = 24 * 3_600_000;

/** Returns the number of objects deleted. */
export async function applyRetention(
  storage: ObjectStore,
  keys: KeyMaker,
  contents: Contents,
  { nowMs, keepMs }: { readonly nowMs: number; readonly keepMs: number },
  signal: AbortSignal,
): Promise<number> {
  const { bases } = await sourcesAt(storage, { bases: contents.bases, log: [] }, nowMs - keepMs, signal);
  // Pieces are removed only together with other objects, so a base stays until its pieces are old enough to go with it.
  const oldBases = contents.bases.filter(({ writtenMs }) => writtenMs < nowMs - PIECE_KEPT_MS);
  const there = new Set([...oldBases, ...contents.log].map(({ key }) => key));
  const old = [...new Set(bases.flatMap(({ base }) => [...base.log, ...base.bases]))].filter((key) => there.has(key));
  if (old.length === 0) return 0;
  const newestOf = new Map(contents.bases.map(({ key, newestMs }) => [key, newestMs]));
  const sinceMs = Math.max(...bases.map(({ key }) => newestOf.get(key) ?? 0));
  // Advance the earliest restorable time first, so that no reader gets a partly deleted history.
  await storage.put(keys.since(sinceMs), Buffer.from("\n"), signal);
  const before = contents.since.filter((since) => since.ms < sinceMs).map(({ key }) => key);
  await storage.remove(before, signal);
  const removed = new Set(old);
  const left = { bases: contents.bases.filter(({ key }) => !removed.has(key)), log: [] };
  // The pieces go first, so that the next turn repeats an interrupted removal.
  const pieces = await removePieces(storage, left, nowMs - PIECE_KEPT_MS, signal);
  await storage.remove(old, signal);
  return old.length + before.length + pieces;
}

async function removePieces(
  storage: ObjectStore,
  { bases }: Pick<Contents, "bases">,
  writtenBeforeMs: number,
  signal: AbortSignal,
): Promise<number> {
  const named = new Set<string>();
  for (const { key } of bases) {
    for (const piece of (await readBase(storage, key, signal)).pieces) named.add(piece.key);
  }
  const unused: string[] = [];
  for await (const { key } of storage.list("piece/", undefined, signal)) {
    const writtenMs = readPieceKey(key);
    if (writtenMs !== undefined && writtenMs < writtenBeforeMs && !named.has(key)) unused.push(key);
  }
  await storage.remove(unused, signal);
  return unused.length;
}
