/**
 * Archive retention: deletes objects older than the retention period. It keeps the last base before the cutoff and
 * everything that base does not include, so every later time can still be restored. Two peers that run it at once
 * delete the same objects.
 */
import { sourcesAt } from "./contents.ts";
import type { Contents } from "./contents.ts";
import type { KeyMaker } from "./keys.ts";
import { writeManifest } from "./manifest.ts";
import type { ObjectStore } from "./object-store/object-store.ts";
import { PIECE_KEPT_MS, removeUnusedPieces } from "./pieces.ts";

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
  await storage.put(keys.retainedSince(sinceMs), Buffer.from("\n"), signal);
  const before = contents.since.filter((since) => since.ms < sinceMs).map(({ key }) => key);
  await storage.remove(before, signal);
  // The pieces go first, so that the next turn repeats an interrupted removal.
  const pieces = await removeUnusedPieces(storage, { nowMs, writtenSinceMs: 0, expired: new Set(old) }, signal);
  // A concurrent base may list these objects, and outlast the bases that show them to have expired.
  await writeManifest(storage, keys, { retired: old }, signal);
  await storage.remove(old, signal);
  return old.length + before.length + pieces;
}
