/**
 * Uploads that arrive in several requests. They are local to this peer, and become files when their last byte arrives.
 *
 * Invariants
 * 1. The offset reaches the declared size only when the file is committed and has its replica acknowledgements. If that
 *    fails, the offset stays one byte short, so that any client repeats the commit by sending that byte.
 * 2. One request at a time works on an upload. A later one interrupts the reception of an earlier one, whose connection
 *    may be dead, but waits for a commit.
 * 3. Only the user who created an upload can see or affect it.
 * 4. An unfinished upload leaves disk space for edits, and is removed if they need more (`store/disk-space/disk-space.ts`).
 */
import { randomBytes } from "node:crypto";
import type { FileHandle } from "node:fs/promises";
import { ChildController } from "../../base/concurrency/child-controller.ts";
import { nextTurn } from "../../base/time/background.ts";
import type { LogLine } from "../../base/monitoring/log.ts";
import { NameLocks } from "../../base/concurrency/name-locks.ts";
import { hashId } from "../../companions/stored-file.ts";
import { checkUploadFits, checkUploadMayGrow } from "../../store/disk-space/disk-space.ts";
import { expendables } from "../../store/disk-space/expendable-files.ts";
import type { Expendable } from "../../store/disk-space/expendable-files.ts";
import { sideSync } from "../../store/durability/sync-pool.ts";
import { rethrowDiskError } from "./errors.ts";
import {
  RESUMABLE_FINISHED_MAX,
  RESUMABLE_IDLE_MS,
  RESUMABLE_MAX,
  RESUMABLE_PER_USER_BYTES_MAX,
  RESUMABLE_PER_USER_MAX,
  RESUMABLE_STALLED_MS,
  RESUMABLE_SYNC_BYTES,
} from "./limits.ts";
import { chunksOf } from "./spool.ts";
import type { FileSource } from "./spool.ts";
import { sourceOf } from "./upload-folder.ts";
import type { UploadFolder, UploadRecord } from "./upload-folder.ts";
import type { FileTarget } from "./write-file.ts";

export interface ResumableParts {
  readonly folder: UploadFolder;
  readonly peerId: string;
  readonly closing: AbortSignal;
  readonly log: (line: LogLine) => void;
  /** Resolves when the store may be read, as the next three functions do. */
  readonly ready: () => Promise<void>;
  /** Throws if a file of this size cannot be added now. */
  readonly check: (target: FileTarget, bytes: number) => void;
  readonly isErased: (target: FileTarget) => boolean;
  readonly isStored: (target: FileTarget) => boolean;
  readonly commit: (target: FileTarget, source: FileSource, signal: AbortSignal) => Promise<unknown>;
}

/** The upload that a request names, and its caller. */
export interface UploadAddress extends Pick<UploadRecord, "key" | "user"> {
  readonly name: string;
}

export interface UploadPart {
  readonly offset: number;
  /** Undefined if the request does not declare its size. */
  readonly bytes: number | undefined;
  readonly chunks: AsyncIterable<Uint8Array> | Uint8Array;
}

/** A refusal that concerns the upload rather than its file. Any caller may see the message. */
export class ResumableError extends Error {
  readonly reason: "unknown" | "other-peer" | "offset" | "too-long" | "too-many";
  readonly offset: number | undefined;

  constructor(reason: ResumableError["reason"], message: string, offset?: number) {
    super(message);
    this.reason = reason;
    this.offset = offset;
  }
}

interface Entry extends Expendable {
  readonly record: UploadRecord;
  /** The bytes in its file, including those that are not synced yet. */
  bytes: number;
  readonly removed: AbortController;
  /** Interrupts the latest request. */
  latest?: AbortController;
}

const SWEEP_INTERVAL_MS = 10 * 60_000;
/** The hash of a peer's id, followed by a random number. */
const KEY = /^[0-9a-f]{56}$/;

export class ResumableUploads {
  /** Resolves when the uploads of earlier processes are known. */
  readonly loaded: Promise<void>;
  readonly #parts: ResumableParts;
  readonly #prefix: string;
  readonly #entries = new Map<string, Entry>();
  readonly #locks = new NameLocks();
  readonly #timer: NodeJS.Timeout;

  constructor(parts: ResumableParts) {
    this.#parts = parts;
    this.#prefix = hashId(parts.peerId);
    // An unreadable folder must not disable all files. The next upload that writes to it reports the cause.
    const stored = parts.folder.load(this.#prefix).catch(() => []);
    this.loaded = stored.then((records) => records.forEach((record) => this.#enter(record)));
    this.#timer = setInterval(() => this.sweep().catch(() => undefined), SWEEP_INTERVAL_MS).unref();
  }

  /** The uploads that count towards limits. */
  get unfinished(): UploadRecord[] {
    const isOpen = ({ record, removed }: Entry): boolean =>
      record.sha256 === undefined && !removed.signal.aborted && !hasExpired(record);
    return [...this.#entries.values()].filter(isOpen).map(({ record }) => record);
  }

  /** It replaces the user's unfinished upload of the same file, whose client must have lost its address. */
  async create(wanted: Pick<UploadRecord, "user" | "target" | "bytes" | "metadata">): Promise<UploadRecord> {
    const { user, target, bytes } = wanted;
    const isSame = (other: UploadRecord): boolean =>
      other.user === user && other.target.id === target.id && other.target.home.name === target.home.name;
    for (const { key } of this.unfinished.filter(isSame)) await this.#remove(key);
    if (bytes > 0) await checkUploadMayGrow(this.#parts.folder.dataFolder, 1);
    await this.#parts.ready();
    this.#parts.check(target, bytes);
    this.#checkShare(user, bytes);
    const key = this.#prefix + randomBytes(16).toString("hex");
    const entry = this.#enter({ ...wanted, key, offset: 0, expiresAtMs: Date.now() + RESUMABLE_IDLE_MS });
    try {
      await this.#inTurn(entry, undefined, () => this.#parts.folder.save(entry.record));
      // A client sends no part for an empty file.
      if (bytes === 0) await this.#append(entry, { offset: 0, bytes, chunks: new Uint8Array() });
    } catch (error) {
      await this.#remove(key);
      throw error;
    }
    return entry.record;
  }

  async status(address: UploadAddress, signal: AbortSignal): Promise<UploadRecord> {
    return this.#inTurn(this.#find(address), signal, () => Promise.resolve());
  }

  /** The bytes that have arrived are kept even if the part is cut off. */
  async append(address: UploadAddress, part: UploadPart, signal: AbortSignal): Promise<UploadRecord> {
    return this.#append(this.#find(address), part, signal);
  }

  /** A file that is already committed stays. */
  async terminate(address: UploadAddress): Promise<void> {
    await this.#remove(this.#find(address).record.key);
  }

  /** Removes the uploads that have expired, and those of erased documents. */
  async sweep(): Promise<void> {
    for (const { record } of [...this.#entries.values()]) {
      await nextTurn().then(this.#parts.ready);
      if (hasExpired(record) || this.#parts.isErased(record.target)) await this.#remove(record.key);
    }
  }

  /** Resolves when the requests that `closing` has interrupted have saved their progress. */
  async close(): Promise<void> {
    clearInterval(this.#timer);
    for (const key of this.#entries.keys()) await this.#locks.hold(key, undefined, () => Promise.resolve());
    for (const entry of this.#entries.values()) expendables.delete(entry);
  }

  #enter(record: UploadRecord): Entry {
    const entry: Entry = {
      record,
      removed: new AbortController(),
      folder: this.#parts.folder.dataFolder,
      bytes: record.offset,
      get progressAtMs() {
        return lastProgressOf(record);
      },
      evict: () => this.#evict(entry),
    };
    this.#entries.set(record.key, entry);
    if (record.sha256 === undefined) expendables.add(entry);
    return entry;
  }

  #evict({ record, bytes }: Entry): void {
    this.#remove(record.key).catch(() => undefined);
    this.#parts.folder.discard(record.key);
    const fields = { name: record.target.home.name, user: record.user, bytes };
    this.#parts.log({ level: "warn", message: "removed an unfinished upload to free disk space for edits", fields });
  }

  #find({ key, name, user }: UploadAddress): Entry {
    if (KEY.test(key) && !key.startsWith(this.#prefix))
      throw new ResumableError("other-peer", "another peer has this upload; send the request there, or start again");
    const entry = this.#entries.get(key);
    if (entry === undefined || hasExpired(entry.record)) throw unknownUpload();
    if (entry.record.user !== user || entry.record.target.home.name !== name) throw unknownUpload();
    return entry;
  }

  #checkShare(user: string | undefined, bytes: number): void {
    const all = this.unfinished;
    const own = all.filter((record) => record.user === user);
    const ownBytes = own.reduce((sum, record) => sum + record.bytes, bytes);
    if (own.length >= RESUMABLE_PER_USER_MAX || ownBytes > RESUMABLE_PER_USER_BYTES_MAX) {
      const limit = `${RESUMABLE_PER_USER_MAX} unfinished uploads of ${RESUMABLE_PER_USER_BYTES_MAX} bytes in all`;
      throw new ResumableError("too-many", `you have reached the limit of ${limit}; finish or delete some of them`);
    }
    if (all.length >= RESUMABLE_MAX)
      throw new ResumableError("too-many", "the peer has too many unfinished uploads; try again later");
  }

  /** See invariant 2. `signal` cancels only the wait. Returns the record as `work` has left it. */
  async #inTurn(
    entry: Entry,
    signal: AbortSignal | undefined,
    work: (interrupted: AbortSignal) => Promise<void>,
  ): Promise<UploadRecord> {
    const { record, removed } = entry;
    // A request whose client has already left must not interrupt that client's next one.
    signal?.throwIfAborted();
    entry.latest?.abort(new ResumableError("offset", "a later request has taken over this upload"));
    const latest = (entry.latest = new AbortController());
    return this.#locks.hold(record.key, signal, async () => {
      await this.#parts.ready();
      removed.signal.throwIfAborted();
      // A client that resumes by the file's fingerprint must not be told that a removed file is there.
      if (record.sha256 !== undefined && !this.#parts.isStored(record.target)) throw unknownUpload();
      await work(latest.signal).catch((error: unknown) => {
        // An eviction truncates the file under the request.
        removed.signal.throwIfAborted();
        rethrowDiskError(error);
      });
      return { ...record };
    });
  }

  async #append(entry: Entry, part: UploadPart, signal?: AbortSignal): Promise<UploadRecord> {
    const { folder, closing, check, commit } = this.#parts;
    const { record } = entry;
    using ended = new ChildController(closing, entry.removed.signal);
    const result = await this.#inTurn(entry, signal, async (interrupted) => {
      const { offset, bytes, target } = record;
      if (part.offset !== offset)
        throw new ResumableError("offset", `the upload continues at offset ${offset}, not ${part.offset}`, offset);
      if (offset + (part.bytes ?? 0) > bytes) throw tooLong(record);
      // Both signals go away with this call, so there is nothing to release.
      const reading = new ChildController(ended.signal, interrupted);
      const chunks = chunksOf(part.chunks, reading.signal);
      if (record.sha256 !== undefined) {
        for await (const chunk of chunks) if (chunk.length > 0) throw tooLong(record);
        return;
      }
      check(target, bytes);
      const file = await folder.open(record);
      if (file === undefined) {
        record.expiresAtMs = 0;
        throw unknownUpload();
      }
      try {
        if ((await this.#receive(entry, file, chunks)) < bytes) return;
        await checkUploadFits(folder.dataFolder, bytes);
        const source = await sourceOf(file, bytes);
        await commit(target, source, ended.signal);
        expendables.delete(entry);
        record.offset = bytes;
        record.sha256 = source.sha256;
      } finally {
        await file.close();
      }
      await folder.save(record);
    });
    if (result.sha256 !== undefined) await this.#forgetOldest();
    return result;
  }

  /** Returns the number of bytes that the file now has. */
  async #receive(entry: Entry, file: FileHandle, chunks: AsyncIterable<Uint8Array>): Promise<number> {
    const { record } = entry;
    const start = (entry.bytes = record.offset);
    let end = start;
    const save = async (): Promise<void> => {
      await sideSync(() => file.datasync());
      record.offset = Math.max(0, Math.min(end, record.bytes - 1));
      await this.#parts.folder.save(record);
    };
    try {
      for await (const chunk of chunks) {
        if (end + chunk.length > record.bytes) {
          end = start;
          throw tooLong(record);
        }
        await checkUploadMayGrow(entry.folder, chunk.length);
        await file.appendFile(chunk);
        entry.bytes = end += chunk.length;
        record.expiresAtMs = Date.now() + RESUMABLE_IDLE_MS;
        if (end - record.offset >= RESUMABLE_SYNC_BYTES) await save();
      }
    } finally {
      await save();
    }
    return end;
  }

  async #forgetOldest(): Promise<void> {
    const finished = [...this.#entries.values()].flatMap(({ record }) => (record.sha256 === undefined ? [] : record));
    finished.sort((a, b) => b.expiresAtMs - a.expiresAtMs);
    for (const { key } of finished.slice(RESUMABLE_FINISHED_MAX)) await this.#remove(key);
  }

  async #remove(key: string): Promise<void> {
    const entry = this.#entries.get(key);
    entry?.removed.abort(unknownUpload());
    await this.#locks.hold(key, undefined, () => this.#parts.folder.remove(key));
    if (entry !== undefined) expendables.delete(entry);
    this.#entries.delete(key);
  }
}

/** The size with which an unfinished upload counts towards its document's limit. */
export function claimedBytes(record: UploadRecord): number {
  return Date.now() - lastProgressOf(record) < RESUMABLE_STALLED_MS ? record.bytes : record.offset;
}

function lastProgressOf({ expiresAtMs }: UploadRecord): number {
  return expiresAtMs - RESUMABLE_IDLE_MS;
}

function hasExpired({ expiresAtMs }: UploadRecord): boolean {
  return expiresAtMs <= Date.now();
}

function unknownUpload(): ResumableError {
  return new ResumableError("unknown", "you have no such upload, or it has expired; start a new one");
}

function tooLong({ bytes }: UploadRecord): ResumableError {
  return new ResumableError("too-long", `the part ends after the upload's ${bytes} bytes; nothing was changed`);
}
