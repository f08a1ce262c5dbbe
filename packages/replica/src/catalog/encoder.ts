/**
 * Encodes the part of a document that a reader or peer is missing, from stored rows and without a Y.Doc. Small
 * documents, and those that only need concatenating, are encoded inline. The rest go to a worker. An answer is cached
 * by document version and state vector, and shared by all readers that wait for it. Only one is encoded at a time for
 * each document and state vector. Otherwise every keystroke during a rush on a large document would start another job.
 *
 * Call only when nothing is staged, because the encoded content must be committed.
 */
import { equalBytes, toHex } from "@yarrow/protocol";
import type { Incarnation } from "@yarrow/protocol";
import type { ReplicaConfig } from "../config.ts";
import { concatenateUpdates } from "../document/updates/concatenate-updates.ts";
import { sharedClocks } from "../document/encoding/shared-decoding.ts";
import { doWork } from "../work/do-work.ts";
import { scanUpdate } from "../document/encoding/scan-update.ts";
import { SPARSE_ABOVE_BYTES } from "../document/structs/stored-structs.ts";
import { updateOfDeletes } from "../document/updates/merge.ts";
import { joinWithoutDeleted } from "../document/updates/strip-deleted.ts";
import { MERGED_LIMITS } from "../document/encoding/update-limits.ts";
import type { DocumentId, SnapshotHeader, Store } from "../store.ts";
import type { EncodeWork, WorkResult } from "../work/work.ts";
import type { WorkQueue } from "../work/work-queue.ts";
import type { Entry } from "./entry.ts";
import { idleDeadline } from "./idle-deadline.ts";
import { MISSING_ROWS, lacksRows, readUpdates } from "./stored-updates.ts";

/** Called with the update, or with undefined when the content cannot be encoded. */
export type Encoded = (update: Uint8Array | undefined) => void;

/** The memory that an answer will take. Before it is encoded, this is the size of the rows that it is made from. */
export interface AnswerSize {
  readonly bytes: number;
  /** The same object for all readers that get the same update. */
  readonly identity: object;
}

/** A reader gets one call of `done` or `askAgain`, unless `admits` returns false. */
interface Reader {
  readonly done: Encoded;
  /** It had to wait its turn. */
  readonly askAgain: () => void;
  readonly admits: (answer: AnswerSize) => boolean;
}

interface CachedAnswer extends AnswerSize {
  /** Undefined if the cache only remembers that one reader has asked; see {@link KEPT_WHEN_REPEATED_BYTES}. */
  readonly update: Uint8Array | undefined;
  usedAt: number;
}

/** An answer that is being encoded. */
interface RunningAnswer {
  readonly version: string;
  readonly size: AnswerSize;
  readonly waiters: Encoded[];
  /** Readers that need a newer version. They ask again when this answer is done, and then share the next one. */
  readonly latecomers: (() => void)[];
}

/** Longer state vectors are almost always unique, so their answers are not cached. */
const CACHED_STATE_VECTOR_BYTES_MAX = 1024;

/**
 * An answer of this size that was encoded inline is cached only when a second reader asks for it. Most have one reader,
 * and would fill the cache, although encoding them again is cheap. Smaller answers take too little memory to matter.
 */
const KEPT_WHEN_REPEATED_BYTES = { min: 4 * 1024, max: 128 * 1024 } as const;

type EncodeRequest = Required<Omit<EncodeWork, "parts">>;

export class Encoder {
  readonly #store: Store;
  readonly #config: ReplicaConfig;
  readonly #workQueue: WorkQueue;
  /** Least recently used first. */
  readonly #answers = new Map<string, CachedAnswer>();
  #answerBytes = 0;
  readonly #running = new Map<string, RunningAnswer>();

  readonly #rebuild: (entry: Entry, damage: string) => boolean;

  constructor(parts: {
    readonly store: Store;
    readonly config: ReplicaConfig;
    readonly workQueue: WorkQueue;
    /** Called when damage is found. Returns true if the entry was rebuilt from its intact rows and saved. */
    readonly rebuild: (entry: Entry, damage: string) => boolean;
  }) {
    this.#store = parts.store;
    this.#config = parts.config;
    this.#workQueue = parts.workQueue;
    this.#rebuild = parts.rebuild;
  }

  /**
   * Encodes what a session or handle with this state vector is missing, with the whole delete set. Deleted content is
   * left out unless `keepDeleted` is set.
   */
  answer(entry: Entry, stateVector: Uint8Array, now: number, { done, askAgain, admits }: Reader): void {
    // Most returning clients lack no struct, which the lattice shows without reading a row. They all get one answer.
    const { lattice } = entry;
    const hasAll = lattice.isKnownStateVector(stateVector) || covers(sharedClocks(stateVector), lattice.stateVector);
    if (!hasAll && stateVector.length > CACHED_STATE_VECTOR_BYTES_MAX) {
      if (admits(this.#estimate(entry, stateVector))) this.#encodeForReader(entry, stateVector, done);
      return;
    }
    const question = `${hasAll ? "all" : toHex(stateVector)} ${entry.name}`;
    const version = `${entry.version} ${question}`;
    const cached = this.#answers.get(version);
    if (cached?.update !== undefined) {
      cached.usedAt = now;
      if (hasAll || admits({ bytes: cached.bytes, identity: cached.identity })) done(cached.update);
      return;
    }
    if (hasAll) {
      const update = updateOfDeletes(entry.lattice.encodeDeleteSet());
      this.#keep(version, update, {}, now);
      return done(update);
    }
    const earlier = this.#running.get(question);
    if (earlier?.version === version) {
      if (admits(earlier.size)) earlier.waiters.push(done);
      return;
    }
    if (earlier !== undefined) return void earlier.latecomers.push(askAgain);
    const size = this.#estimate(entry, stateVector);
    if (!admits(size)) return;
    const running: RunningAnswer = { version, size, waiters: [done], latecomers: [] };
    let isDone = false;
    let isInline = true;
    this.#encodeForReader(entry, stateVector, (update) => {
      isDone = true;
      this.#running.delete(question);
      const isDeferred = isInline && cached === undefined && isKeptWhenRepeated(update);
      if (update !== undefined) this.#keep(version, isDeferred ? undefined : update, size.identity, now);
      for (const waiter of running.waiters) waiter(update);
      for (const latecomer of running.latecomers) latecomer();
    });
    isInline = false;
    // Recorded last, because an exception above must not leave later readers waiting for a job that never started.
    if (!isDone) this.#running.set(question, running);
  }

  /**
   * Encodes what another peer with this state vector is missing, with the given delete set. Deleted content is kept.
   */
  difference(entry: Entry, stateVector: Uint8Array, deleteSet: Uint8Array, done: Encoded): void {
    this.#encode(entry, { kind: "encode", stateVector, deleteSet, stripDeleted: false }, done);
  }

  #estimate({ row, incarnation, alive }: Entry, stateVector: Uint8Array): AnswerSize {
    if (row === undefined || !alive) return { bytes: 0, identity: {} };
    const hasHead =
      row.headBytes === 0 || this.#knownHead(row.id, incarnation, sharedClocks(stateVector)) !== undefined;
    return { bytes: row.tailBytes + (hasHead ? 0 : row.headBytes), identity: {} };
  }

  #encodeForReader(entry: Entry, stateVector: Uint8Array, done: Encoded): void {
    const deleteSet = entry.lattice.encodeDeleteSet();
    this.#encode(entry, { kind: "encode", stateVector, deleteSet, stripDeleted: this.#config.keepDeleted === 0 }, done);
  }

  #encode(entry: Entry, job: EncodeRequest, done: Encoded): void {
    const beyond = sharedClocks(job.stateVector);
    const parts = this.parts(entry, { beyond });
    if (parts === undefined) return done(undefined);
    const ready = beyond.size === 0 ? this.#putTogether(entry, parts, job) : undefined;
    if (ready !== undefined) return done(ready);
    const finish = (result: WorkResult): void => done(result.kind === "encode" ? result.update : undefined);
    if (sizeOf(parts) <= this.#config.inlineWorkBytes) return finish(doWork({ ...job, parts }));
    // A queued job holds no bytes. It reads them again when it starts.
    const held = this.#workQueue.hasCapacity ? parts : undefined;
    const read = (): Uint8Array[] => this.parts(entry, { beyond: sharedClocks(job.stateVector) }) ?? [];
    this.#workQueue.run(() => ({ ...job, parts: held ?? read() }), finish, entry.name, sizeOf(parts));
  }

  /**
   * Returns the current incarnation's stored updates that contain anything past `beyond` (default: all), oldest first.
   * Returns undefined if damage was found, in which case the entry has been rebuilt with less content. If the disk is
   * too full to save the rebuild, readers get the intact parts. Callers that pass `whole` get undefined, because a
   * snapshot that replaces the rows must be complete.
   */
  parts(
    entry: Entry,
    { beyond, whole = false }: { readonly beyond?: ReadonlyMap<number, number>; readonly whole?: boolean } = {},
  ): Uint8Array[] | undefined {
    const { row } = entry;
    if (row === undefined || !entry.alive) return [];
    const { incarnation } = entry;
    const known = this.#knownHead(row.id, incarnation, beyond);
    const head = known === undefined ? this.#store.readSnapshot(row.id, incarnation, "head") : undefined;
    const stored = readUpdates(this.#store, { id: row.id, incarnation }, head ?? known?.sequence ?? 0);
    const parts = beyond
      ? stored.parts.filter((part) => part === head?.update || bringsNew(part, beyond))
      : stored.parts;
    const headBytes = known === undefined ? (head?.update?.length ?? 0) : row.headBytes;
    const damage = stored.damage ?? (lacksRows(row, headBytes, stored.tailBytes) ? MISSING_ROWS : undefined);
    if (damage === undefined) return parts;
    const rebuilt = this.#rebuild(entry, damage);
    return rebuilt || whole ? undefined : parts;
  }

  /** Evicts idle answers, and the oldest ones while the cache is over budget. */
  wake(now: number): void {
    for (const [version, answer] of this.#answers) {
      const idle = now - answer.usedAt >= this.#config.answerIdleMs;
      if (!idle && this.#answerBytes <= this.#config.answerCacheBytesMax) return;
      this.#answers.delete(version);
      this.#answerBytes -= answer.bytes;
    }
  }

  nextDeadline(): number {
    for (const answer of this.#answers.values()) return idleDeadline(answer.usedAt, this.#config.answerIdleMs);
    return Number.POSITIVE_INFINITY;
  }

  /** The head snapshot's header, if the asker has all of its content. Most returning clients do, so it is not read. */
  #knownHead(
    document: DocumentId,
    incarnation: Incarnation,
    known: ReadonlyMap<number, number> | undefined,
  ): SnapshotHeader | undefined {
    if (known === undefined || known.size === 0) return undefined;
    const header = this.#store.readSnapshotHeader(document, incarnation, "head");
    return header?.stateVector !== undefined && covers(known, sharedClocks(header.stateVector)) ? header : undefined;
  }

  /**
   * Fast path for a whole document: the stored head snapshot, or the snapshot joined with the later rows. Returns
   * undefined if that is not possible or would block the loop for too long.
   */
  #putTogether(entry: Entry, parts: readonly Uint8Array[], job: EncodeRequest): Uint8Array | undefined {
    const { deleteSet } = job;
    const [first] = parts;
    // With no later rows, its delete set equals the lattice's, unless the lattice was rebuilt.
    if (parts.length === 1 && first !== undefined && endsWith(first, deleteSet)) {
      if (!job.stripDeleted || this.#needsNoStripping(entry, first)) return first;
    }
    if (sizeOf(parts) > this.#config.inlineJoinBytes) return undefined;
    return job.stripDeleted
      ? joinWithoutDeleted(parts, deleteSet, entry.lattice.deletes)
      : concatenateUpdates(parts, deleteSet);
  }

  /**
   * Compaction has already removed deleted content from a head snapshot, unless it ran with `keepDeleted`. Small
   * snapshots are still searched for implicit deletions, which compaction must leave in.
   */
  #needsNoStripping({ row, lattice }: Entry, only: Uint8Array): boolean {
    if (only.length <= SPARSE_ABOVE_BYTES) return false;
    return lattice.deletes.size === 0 || (only.length === row?.headBytes && this.#store.readKeepDeleted() === "never");
  }

  #keep(version: string, update: Uint8Array | undefined, identity: object, now: number): void {
    const bytes = (update ?? version).length;
    if (bytes > this.#config.answerCacheBytesMax) return;
    this.#answerBytes += bytes - (this.#answers.get(version)?.bytes ?? 0);
    this.#answers.delete(version);
    this.#answers.set(version, { update, bytes, identity, usedAt: now });
    this.wake(now);
  }
}

function isKeptWhenRepeated(update: Uint8Array | undefined): boolean {
  const { min, max } = KEPT_WHEN_REPEATED_BYTES;
  return update !== undefined && update.length >= min && update.length <= max;
}

function sizeOf(parts: readonly Uint8Array[]): number {
  return parts.reduce((bytes, part) => bytes + part.length, 0);
}

function endsWith(bytes: Uint8Array, end: Uint8Array): boolean {
  return bytes.length >= end.length && equalBytes(bytes.subarray(bytes.length - end.length), end);
}

function covers(known: ReadonlyMap<number, number>, clocks: ReadonlyMap<number, number>): boolean {
  for (const [client, clock] of clocks) if ((known.get(client) ?? 0) < clock) return false;
  return true;
}

function bringsNew(update: Uint8Array, beyond: ReadonlyMap<number, number>): boolean {
  // Any struct is new to a reader that has nothing. An update begins with the number of clients with structs.
  if (beyond.size === 0) return update[0] !== 0;
  return scanUpdate(update, MERGED_LIMITS).sections.some((section) => section.end > (beyond.get(section.client) ?? 0));
}
