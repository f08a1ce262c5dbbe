/**
 * Archive maintenance: merges small objects, writes bases, and applies the retention period. One of the peers that
 * share the archive does this. There is no lock, so two may do the same work; that duplicates rows for a while but
 * loses nothing.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { ClusterId } from "@yarrow/protocol";
import { Slots } from "../base/concurrency/shared-slots.ts";
import { ArchiveReader } from "./archive-reader.ts";
import { isBaseDue } from "./base-schedule.ts";
import { listAbout, listContents, sourcesAt } from "./contents.ts";
import type { Contents } from "./contents.ts";
import type { DeletionWindow } from "./deleted-content.ts";
import { MERGED_AFTER_MS } from "./keys.ts";
import type { KeyMaker, LogObject } from "./keys.ts";
import { writeManifest } from "./manifest.ts";
import { chooseMerges, mergeLog } from "./merge-log.ts";
import { ObjectGoneError } from "./object-errors.ts";
import type { WrittenObject } from "./object-writer.ts";
import type { ObjectStore } from "./object-store/object-store.ts";
import { applyRetention } from "./retention.ts";
import { writeBase } from "./write-base.ts";

const TURN_MS = 2 * 60_000;
/**
 * The first retry delay, doubled after each failure. Higher: objects are rarely merged on an unreliable object store.
 */
const RETRY_MS = 10_000;
/** The interval while nothing changes. Objects still expire then. */
const IDLE_TURN_MS = 6 * 3_600_000;
/** Without a retention period, how long bases hold edits that a rename or a deletion had not seen. */
const ENDED_KEPT_MS = 90 * 24 * 3_600_000;
/** A peer that has written within this time is a candidate for doing the maintenance. */
const PRESENT_MS = 10 * 60_000;

/** How long merged objects are kept, so that a concurrent listing sees either them or their replacement. */
const REPLACED_KEPT_MS = 5 * 60_000;

/** The spaces of a process start together, so their rounds would coincide. Each holds several objects in memory. */
const rounds = new Slots(4, RETRY_MS);

export interface MaintenanceParts {
  readonly storage: ObjectStore;
  readonly keys: KeyMaker;
  readonly clusterId: ClusterId;
  readonly keepMs: number | undefined;
  /** The peer's history window, for which bases keep deleted content. Without it, they keep all of it. */
  readonly historyMs?: number | undefined;
  readonly written: (object: WrittenObject) => void;
  /** Returns ms since the Unix epoch. */
  readonly now: () => number;
  /** Returns true if anything has changed since the last call. */
  readonly hasChanged: () => boolean;
}

export class Maintenance {
  readonly #parts: MaintenanceParts;
  /** Objects that have been merged and await deletion, with the time of the merge. */
  readonly #replaced = new Map<string, number>();

  constructor(parts: MaintenanceParts) {
    this.#parts = parts;
  }

  /**
   * Runs until the signal aborts. Calls `ended` after each round, with the error if it failed. Failed work is retried.
   */
  async run(signal: AbortSignal, ended: (error?: unknown) => void): Promise<void> {
    let [due, idleMs, failures] = [0, 0, 0];
    while (!signal.aborted) {
      const pauseMs = failures === 0 ? TURN_MS : Math.min(TURN_MS, RETRY_MS * 2 ** (failures - 1));
      await sleep(pauseMs, undefined, { signal }).catch(() => undefined);
      // New objects become old enough to merge two turns later.
      if (this.#parts.hasChanged()) due = 3;
      idleMs += pauseMs;
      if (signal.aborted || (due === 0 && failures === 0 && this.#replaced.size === 0 && idleMs < IDLE_TURN_MS))
        continue;
      due = Math.max(0, due - 1);
      idleMs = 0;
      try {
        await rounds.run(() => this.turn(signal), signal);
        failures = 0;
        ended();
      } catch (error) {
        failures++;
        // A vanished object means that another peer did the same work first.
        if (!signal.aborted && !(error instanceof ObjectGoneError)) ended(error);
      }
    }
  }

  /**
   * Does one round of maintenance. Errors: those of the object store, and ObjectGoneError if another peer is doing the
   * same.
   */
  async turn(signal: AbortSignal): Promise<void> {
    const { storage, keys, keepMs, now } = this.#parts;
    await this.#removeReplaced(signal);
    const contents = await listContents(storage, signal);
    if (!this.#isOurs(contents)) return;
    const current = { ...contents, log: contents.log.filter(({ key }) => !this.#replaced.has(key)) };
    const sources = await sourcesAt(storage, current, Infinity, signal);
    // Use a new reader each time, because its cache could bring back content that has been erased since.
    const reader = new ArchiveReader(storage, signal);
    if (isBaseDue(contents, sources, { nowMs: now(), keepMs, deletions: this.#deletionWindow(contents) })) {
      // A peer may have marked the archive and uploaded its first object while the first listing was under way.
      const deletions = this.#deletionWindow(await listAbout(storage, signal));
      const endedSinceMs = now() - (keepMs ?? ENDED_KEPT_MS);
      const base = await writeBase(reader, keys, current, sources, signal, { endedSinceMs, deletions });
      await writeManifest(storage, keys, { objects: [base] }, signal);
    } else {
      const settled = sources.log.filter(({ writtenMs }) => writtenMs < now() - MERGED_AFTER_MS);
      for (const objects of chooseMerges(settled)) await this.#merge(reader, objects, signal);
    }
    if (keepMs !== undefined) await applyRetention(storage, keys, contents, { nowMs: now(), keepMs }, signal);
  }

  #deletionWindow({ keepsDeleted }: Pick<Contents, "keepsDeleted">): DeletionWindow | undefined {
    const { historyMs, keepMs = Infinity, now } = this.#parts;
    if (historyMs === undefined || keepsDeleted) return undefined;
    const lengthMs = Math.min(historyMs, keepMs);
    return { sinceMs: now() - lengthMs, lengthMs };
  }

  /** The manifest comes before any deletion; otherwise the merged objects would look lost. */
  async #merge(reader: ArchiveReader, small: readonly LogObject[], signal: AbortSignal): Promise<void> {
    const { storage, keys, written, now } = this.#parts;
    const objects: string[] = [];
    const onWritten = (object: WrittenObject): void => {
      objects.push(object.key);
      written(object);
    };
    await mergeLog(reader, keys, small, onWritten, signal);
    const retired = small.map(({ key }) => key);
    await writeManifest(storage, keys, { objects, retired }, signal);
    for (const key of retired) this.#replaced.set(key, now());
  }

  async #removeReplaced(signal: AbortSignal): Promise<void> {
    const due = [...this.#replaced].filter(([, sinceMs]) => sinceMs <= this.#parts.now() - REPLACED_KEPT_MS);
    const keys = due.map(([key]) => key);
    if (keys.length === 0) return;
    await this.#parts.storage.remove(keys, signal);
    for (const key of keys) this.#replaced.delete(key);
  }

  /**
   * Among the peers that wrote recently, the one with the smallest id does the maintenance. Once retention has removed
   * the whole log, any peer of its cluster does, because the bases may still have deleted content to drop.
   */
  #isOurs({ log, clusterId }: Contents): boolean {
    const present = log.filter(({ writtenMs }) => writtenMs > this.#parts.now() - PRESENT_MS);
    const [first] = (present.length === 0 ? log : present).map(({ peer }) => peer).sort();
    return first === undefined ? clusterId === this.#parts.clusterId : first === this.#parts.keys.peer;
  }
}
