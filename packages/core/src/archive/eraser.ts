/**
 * Erases content from every point in time of an archive. The name remains and reads as deleted. Its writers' client ids
 * remain too, so that a browser tab that still has the content cannot bring it back after a restore.
 *
 * This is the only operation that overwrites an existing object. A concurrent reader sees a checksum mismatch and
 * continues in the new object.
 *
 * Invariants
 * 1. An erasure is recorded as searched only after one search of all objects. Until then, any peer that finds its note or
 *    its row searches for it.
 * 2. A note is removed only after another search of all objects, because a write that has timed out or lost its peer may
 *    have put an earlier version of any object back. The sweeps before that read only recent and changed objects.
 */
import { isAlive } from "@yarrow/protocol";
import type { DocumentKey } from "@yarrow/protocol";
import { forEachConcurrently } from "../base/concurrency/concurrently.ts";
import { ArchiveReader } from "./archive-reader.ts";
import { keyOf } from "./archive-row.ts";
import { listKeys } from "./contents.ts";
import type { Piece } from "./contents.ts";
import { documentKeyOf, NOTE_KEPT_MS, rangesOf } from "./erasure-guard.ts";
import type { Erased, ErasureGuard, GuardedJob } from "./erasure-guard.ts";
import { noteKey, readLogKey, readPieceKey, searchedKey } from "./keys.ts";
import type { ErasedRange, ErasureNote } from "./keys.ts";
import type { ObjectStore } from "./object-store/object-store.ts";
import { searchObjects } from "./search-objects.ts";
import type { FoundRow, Search } from "./search-objects.ts";

/** An upload that arrives after a note began at most this long before the note's day, allowing for clock skew. */
const UPLOAD_MS_MAX = 24 * 3_600_000;

/** The job must have begun before the reader has read anything. */
export interface Pass {
  readonly job: GuardedJob;
  readonly reader: ArchiveReader;
}

export class Eraser {
  readonly #guard: ErasureGuard;
  /** The size of each object when it was last swept or rewritten, while the archive has notes. */
  #sizes = new Map<string, number>();
  /** The keys of the notes that the last sweep applied. */
  #sweptNotes: ReadonlySet<string> = new Set();
  /** Those of them that have had their last search. They stay if the credentials may not delete. */
  #finishedNotes: ReadonlySet<string> = new Set();
  #isErasing = false;

  constructor(guard: ErasureGuard) {
    this.#guard = guard;
  }

  begin(storage: ObjectStore, signal?: AbortSignal): Pass {
    return { job: this.#guard.begin(storage), reader: new ArchiveReader(storage, signal) };
  }

  /**
   * Applies erasures of different names in one search, and resolves to the number of objects that held each name. Errors:
   * those of the object store, and ObjectGoneError.
   */
  async erase(pass: Pass, erasures: readonly Erased[], signal?: AbortSignal): Promise<Map<string, number>> {
    const byName = new Map(erasures.map((erased) => [erased.name, erased]));
    const keys = erasures.map(({ name }) => keyOf(name)).sort();
    const counts = new Map<string, number>();
    const search: Search = {
      keysIn: () => keys,
      matches: (row) => isErasedBy(byName.get(row.name), row),
      onFound: async (object, rows) => {
        const found = [...new Set(rows.map(({ name }) => byName.get(name)!))];
        // Before each object, so that the notes stay recent however long this takes.
        await this.#guard.announce(found, signal);
        this.#sizes.set(object.key, await rewrite(pass, object, signal));
        for (const { name } of found) counts.set(name, (counts.get(name) ?? 0) + 1);
      },
    };
    this.#isErasing = true;
    await searchObjects(pass.reader, search, signal).finally(() => (this.#isErasing = false));
    await pass.reader.storage.removeLeftovers?.(signal);
    return counts;
  }

  /** Applies the archive's notes, and removes the old ones. Errors: those of the object store, and ObjectGoneError. */
  async sweep(storage: ObjectStore, nowMs: number, signal: AbortSignal): Promise<void> {
    const pass = this.begin(storage, signal);
    const notes = await this.#guard.listNotes(storage, signal);
    if (notes.length === 0) return this.#sizes.clear();
    const searched = await listSearched(storage, signal);
    const isOld = ({ dayMs }: ErasureNote): boolean => dayMs < nowMs - NOTE_KEPT_MS;
    // A running pass is about to record its notes, and would rewrite the same objects.
    const unsearched = notes.filter((note) => !searched.has(searchedKey(note)) && (isOld(note) || !this.#isErasing));
    const old = notes.filter(isOld);
    const unfinished = old.filter((note) => !this.#finishedNotes.has(noteKey(note)));
    const rewritten = new Map<string, number>();
    const search: Search = {
      keysIn: this.#keysToSweep(notes, [...unsearched, ...unfinished]),
      matches: (row) => this.#guard.covers(row),
      onFound: async (object) => void rewritten.set(object.key, await rewrite(pass, object, signal)),
    };
    const objects = await searchObjects(pass.reader, search, signal);
    if (unsearched.length > 0) await storage.removeLeftovers?.(signal);
    await recordSearched(storage, unsearched, signal);
    this.#sizes = new Map(objects.map(({ key, bytes }) => [key, rewritten.get(key) ?? bytes]));
    this.#sweptNotes = new Set(notes.map(noteKey));
    this.#finishedNotes = new Set(old.map(noteKey));
    await storage.remove([...this.#finishedNotes], signal);
  }

  /** `notes` are oldest first. Those in `everywhere` apply to all objects. */
  #keysToSweep(notes: readonly ErasureNote[], everywhere: readonly ErasureNote[]): Search["keysIn"] {
    const sinceMs = notes[0]!.dayMs - UPLOAD_MS_MAX;
    const forAll = keysOf(everywhere);
    const forRecent = keysOf([...everywhere, ...notes.filter((note) => !this.#sweptNotes.has(noteKey(note)))]);
    const forChanged = keysOf(notes);
    return ({ key, bytes }) => {
      const isRecent = ((readLogKey(key, bytes) ?? readPieceKey(key))?.writtenMs ?? 0) >= sinceMs;
      const knownBytes = this.#sizes.get(key);
      if (knownBytes === undefined ? isRecent : knownBytes !== bytes) return forChanged;
      return isRecent ? forRecent : forAll;
    };
  }
}

/** Resolves to the keys of the records of searches. */
export async function listSearched(storage: ObjectStore, signal: AbortSignal): Promise<ReadonlySet<string>> {
  return new Set(await listKeys(storage, "searched/", signal));
}

export function isSearched(searched: ReadonlySet<string>, erased: Erased): boolean {
  return rangesOf(erased).every((range) => searched.has(searchedKey(range)));
}

/** A search of a store that lists out of order does not count, so that it is repeated if the archive moves to another. */
export async function recordSearched(
  storage: ObjectStore,
  ranges: readonly ErasedRange[],
  signal?: AbortSignal,
): Promise<void> {
  if (storage.isUnordered?.() === true) return;
  await forEachConcurrently(ranges, (range) => storage.put(searchedKey(range), Buffer.from("\n"), signal));
}

/** The guard leaves out what its notes cover. Resolves to the object's new size. */
async function rewrite({ job, reader }: Pass, object: Piece, signal: AbortSignal | undefined): Promise<number> {
  return job.put(object.key, await reader.readAll(object), signal);
}

function keysOf(notes: readonly ErasureNote[]): DocumentKey[] {
  return notes.map(documentKeyOf).sort();
}

function isErasedBy(erased: Erased | undefined, { incarnation }: FoundRow): boolean {
  return (
    erased !== undefined && isAlive(incarnation) && (incarnation < erased.end || erased.also.includes(incarnation))
  );
}
