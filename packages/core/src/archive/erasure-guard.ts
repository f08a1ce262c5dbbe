/**
 * Keeps uploads from bringing erased content back. Every object with rows is written through it.
 *
 * An upload may hold rows that were read before an erasure, and arrive after the eraser has searched the archive.
 *
 * Invariants
 * 1. An eraser writes a note of what it erases before it rewrites any object, and searches again after a pause.
 * 2. An upload that arrives within a fraction of that pause after its rows were read is found by that search.
 * 3. Any slower upload lists the notes after it has arrived, and repeats itself without what they cover. A note that it
 *    misses was written after its arrival, so the eraser's next search finds the object.
 * 4. That listing may fail, or the writer may stop before it. Maintenance therefore applies every note to the
 *    objects before it removes the note (`eraser.ts`).
 */
import { hash } from "node:crypto";
import { deletionOf, isAlive, YarrowError } from "@yarrow/protocol";
import type { DocumentKey, Incarnation } from "@yarrow/protocol";
import { decodeFence, encodeFence, MERGED_LIMITS, scanUpdate } from "@yarrow/replica";
import { forEachConcurrently } from "../base/concurrency/concurrently.ts";
import { DEFAULT_DELAYS } from "../base/time/delays.ts";
import { encodeObject } from "./archive-object.ts";
import { createRow, KEY_DIGITS } from "./archive-row.ts";
import type { ArchiveRow } from "./archive-row.ts";
import { listKeys } from "./contents.ts";
import { NAME_HASH_DIGITS, noteKey, readNoteKey } from "./keys.ts";
import type { ErasedRange, ErasureNote } from "./keys.ts";
import type { ObjectStore, UploadHints } from "./object-store/object-store.ts";

const DAY_MS = 24 * 3_600_000;
/** How long notes are kept, from the start of their day. It exceeds the longest upload. */
export const NOTE_KEPT_MS = 3 * DAY_MS;
/** The fraction of the eraser's pause within which work is quick (invariant 2), and needs no further request. */
const QUICK_SHARE = 1 / 10;

/** The incarnations of a name below `end` are erased, and those in `also`. */
export interface Erased {
  readonly name: string;
  readonly end: Incarnation;
  readonly also: readonly Incarnation[];
}

export interface GuardOptions {
  /** Returns ms since the Unix epoch. */
  readonly now?: () => number;
  /** The pause before an eraser's next search. */
  readonly againMs?: number;
}

/** Work that reads rows and then uploads them. */
export interface GuardedJob {
  /** Whether so much time has passed since the job began that other peers may have overtaken it. */
  isSlow(): boolean;
  /** Whether the job began so long ago that a note may have come and gone during one of its uploads. */
  mayHaveMissedNotes(): boolean;
  /** See `ObjectStore.uploadBytesMax`. */
  uploadBytesMax(): number;
  /**
   * Uploads sorted rows without erased content, and resolves to the object's size. Without `hints`, it is a bulk upload.
   * Errors: those of the store.
   */
  put(key: string, rows: readonly ArchiveRow[], signal?: AbortSignal, hints?: UploadHints): Promise<number>;
}

export class ErasureGuard {
  readonly #storage: ObjectStore;
  readonly #now: () => number;
  readonly #quickMs: number;
  /** The notes of the last few days that this guard has written or listed, by document and object key. */
  readonly #notes = new Map<DocumentKey, Map<string, ErasureNote>>();
  /** The notes that it knows to be in the archive. */
  #stored = new WeakSet<ErasureNote>();
  readonly #uploads = new Map<Promise<number>, readonly ArchiveRow[]>();

  constructor(storage: ObjectStore, options: GuardOptions = {}) {
    const { now = Date.now, againMs = DEFAULT_DELAYS.archive.erasureAgainMs } = options;
    this.#storage = storage;
    this.#now = now;
    this.#quickMs = againMs * QUICK_SHARE;
  }

  /** Call it before the job reads anything. `storage` must be the guard's store, or wrap it. */
  begin(storage: ObjectStore = this.#storage): GuardedJob {
    const startedMs = this.#now();
    // A clock that was set back may hide any delay.
    const isSlow = (): boolean => Math.abs(this.#now() - startedMs) >= this.#quickMs;
    return {
      isSlow,
      mayHaveMissedNotes: () => this.#now() - startedMs >= NOTE_KEPT_MS - DAY_MS,
      uploadBytesMax: () => this.#storage.uploadBytesMax?.() ?? Infinity,
      put: (key, rows, signal, hints = { isBulk: true }) => {
        const upload = this.#upload({ storage, isSlow }, key, rows, signal, hints);
        this.#uploads.set(upload, rows);
        return upload.finally(() => this.#uploads.delete(upload));
      },
    };
  }

  /** Writes the notes of erasures, and waits for this guard's uploads that hold their content. */
  async announce(erasures: readonly Erased[], signal?: AbortSignal): Promise<void> {
    const dayMs = this.#now() - (this.#now() % DAY_MS);
    const notes = erasures.flatMap(rangesOf).map((range) => this.#remember({ dayMs, ...range }));
    const stored = this.#stored;
    await forEachConcurrently(notes, async (note) => {
      if (!stored.has(note)) await this.#storage.put(noteKey(note), Buffer.from("\n"), signal);
      stored.add(note);
    });
    const names = new Set(erasures.map(({ name }) => name));
    const holding = [...this.#uploads].filter(([, rows]) =>
      rows.some((row) => names.has(row.name) && this.covers(row)),
    );
    await Promise.allSettled(holding.map(([upload]) => upload));
  }

  /** Call it when another archive has taken the place, which has none of the notes. */
  forgetStored(): void {
    this.#stored = new WeakSet();
  }

  /** Lists the archive's notes, and applies them to all further uploads. */
  async listNotes(storage: ObjectStore, signal?: AbortSignal): Promise<ErasureNote[]> {
    const notes = (await listKeys(storage, "erased/", signal)).flatMap((key) => readNoteKey(key) ?? []);
    this.#forgetOld();
    for (const note of notes) this.#stored.add(this.#remember(note));
    return notes;
  }

  /** Whether a known note erases this row's content. */
  covers({ key, name, incarnation }: ArchiveRow): boolean {
    const notes = this.#notes.get(key);
    if (notes === undefined || !isAlive(incarnation)) return false;
    const nameHash = hashOf(name);
    return [...notes.values()].some(
      (note) => note.nameHash === nameHash && note.from <= incarnation && incarnation < note.until,
    );
  }

  /** Each repetition erases at least one more row, which bounds the loop. */
  async #upload(
    { storage, isSlow }: { readonly storage: ObjectStore; readonly isSlow: () => boolean },
    key: string,
    read: readonly ArchiveRow[],
    signal: AbortSignal | undefined,
    hints: UploadHints,
  ): Promise<number> {
    if (isSlow()) await this.listNotes(storage, signal);
    for (let rows = read, isFirst = true; ; isFirst = false) {
      rows = rows.map((row) => (this.covers(row) ? withoutContent(row) : row));
      const bytes = encodeObject(rows);
      // A repetition must replace the object that has arrived.
      await storage.put(key, bytes, signal, isFirst ? hints : { ...hints, isDivisible: false });
      if (isSlow()) await this.listNotes(storage, signal).catch(unlessOfStore);
      if (!rows.some((row) => this.covers(row))) return bytes.length;
    }
  }

  #remember(note: ErasureNote): ErasureNote {
    const document = documentKeyOf(note);
    return this.#notes.getOrInsertComputed(document, () => new Map()).getOrInsert(noteKey(note), note);
  }

  #forgetOld(): void {
    const beforeMs = this.#now() - NOTE_KEPT_MS;
    for (const [document, notes] of this.#notes) {
      for (const [key, { dayMs }] of notes) if (dayMs < beforeMs) notes.delete(key);
      if (notes.size === 0) this.#notes.delete(document);
    }
  }
}

export function rangesOf({ name, end, also }: Erased): ErasedRange[] {
  const nameHash = hashOf(name);
  const singles = also.filter((one) => one >= end).map((one) => ({ nameHash, from: one, until: one + 1 }));
  return end === 0 ? singles : [{ nameHash, from: 0, until: end }, ...singles];
}

export function documentKeyOf({ nameHash }: ErasureNote): DocumentKey {
  return nameHash.slice(0, KEY_DIGITS) as DocumentKey;
}

/** Failing reads must not make a peer send a large upload again and again (invariant 4). */
function unlessOfStore(error: unknown): void {
  if (!(error instanceof YarrowError)) throw error;
}

/** It begins with the document's key, which is too short to tell all names apart. */
function hashOf(name: string): string {
  return hash("sha256", name, "hex").slice(0, NAME_HASH_DIGITS);
}

function withoutContent({ key, name, incarnation, arrivedMs, update, fence }: ArchiveRow): ArchiveRow {
  const header = { key, name, incarnation: deletionOf(incarnation), arrivedMs };
  if (update.length === 0) return createRow({ ...header, fence });
  const writers = scanUpdate(update, MERGED_LIMITS).sections.map(({ client }) => client);
  return createRow({ ...header, fence: encodeFence(new Set([...decodeFence(fence), ...writers])) });
}
