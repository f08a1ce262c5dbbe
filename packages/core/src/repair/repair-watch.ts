/**
 * The running peer's part in repairs. It records that the peer has a neighbour, stops the peer when any of its threads
 * finds damage, reports the problem `repair` after one, and removes the old file that it has retained.
 */
import fs from "node:fs";
import { documentKey, StoreCorruptError } from "@yarrow/replica";
import type { Fact, ReplicaStatus } from "@yarrow/replica";
import { messageOf } from "../base/errors/error-message.ts";
import type { Erasures } from "../documents/erasures.ts";
import type { Kernel } from "../documents/kernel.ts";
import { mayRepairItself, onDamage, recordNeighbour } from "../store/damage/damage-mark.ts";
import { findRetained, removeRetained } from "../store/damage/old-files.ts";
import { readRepairRecord, writeRepairRecord } from "./repair-record.ts";
import type { RepairRecord } from "./repair-record.ts";

/** A repair stays a problem for at least this long, so that an operator sees it and checks the disk. */
const REPORTED_MS = 7 * 24 * 60 * 60_000;
/** How often the problem is reviewed while a link is open and the peer is not equal yet, and otherwise. */
const UNEQUAL_REVIEW_MS = 1_000;
const REVIEW_MS = 60 * 60_000;
/** While its links stay the same, a peer that has only followers looks this often for one that has been promoted. */
const NEIGHBOUR_SEARCH_MS = 1_000;

type RepairWatchParts = Pick<Kernel, "store" | "replica" | "log" | "clock" | "problems" | "fail">;

export class RepairWatch {
  readonly #parts: RepairWatchParts;
  readonly #openLinks = new Set<number>();
  #record: RepairRecord;
  #hasNeighbour: boolean;
  #nextSearchMs = 0;
  #timer: NodeJS.Timeout | undefined;

  constructor(parts: RepairWatchParts, erasures: Erasures) {
    this.#parts = parts;
    erasures.register({ kind: "discarded", discard: () => this.#erased() });
    this.#record = readRepairRecord(parts.store.folder);
    this.#hasNeighbour = mayRepairItself(parts.store.folder);
  }

  /** The number of finished repairs of this folder. */
  get count(): number {
    return this.#record.count;
  }

  /** Returns a function that stops it. */
  start(): () => void {
    const stop = onDamage(this.#parts.store.folder, (detail) => this.#parts.fail(new StoreCorruptError(detail)));
    this.#review();
    return () => {
      stop();
      clearTimeout(this.#timer);
    };
  }

  observe(fact: Fact): void {
    if (fact.kind === "link-down") this.#openLinks.delete(fact.link);
    if (fact.kind === "link-up") {
      this.#openLinks.add(fact.link);
      this.#nextSearchMs = 0;
      if (this.#record.isUnequal) this.#schedule(UNEQUAL_REVIEW_MS);
    }
    if (this.#hasNeighbour || this.#openLinks.size === 0 || !isChange(fact)) return;
    const now = this.#parts.clock();
    if (now < this.#nextSearchMs) return;
    this.#nextSearchMs = now + NEIGHBOUR_SEARCH_MS;
    if (!this.#parts.replica.status(now).links.some(({ feedsUs }) => feedsUs)) return;
    try {
      recordNeighbour(this.#parts.store.folder);
      this.#hasNeighbour = true;
    } catch {
      // The disk is full. The next change tries again.
    }
  }

  /** Whether a repair has lost a document of this name together with the name. Ask it if the store has no such document. */
  hasLostName(name: string): boolean {
    const { lostKeys } = this.#record;
    return lostKeys.length > 0 && lostKeys.includes(documentKey(name));
  }

  /** Lets such a name count as one that never existed. Returns false if it was not lost. */
  releaseName(name: string): boolean {
    if (!this.hasLostName(name)) return false;
    const released = documentKey(name);
    this.#update({ lostKeys: this.#record.lostKeys.filter((key) => key !== released) });
    return true;
  }

  /** The retained file cannot be scrubbed. */
  #erased(): void {
    if (this.#parts.store.isErasing && this.#removeRetained("it may contain erased content")) this.#review();
  }

  #review(): void {
    const { store, replica, clock, problems } = this.#parts;
    if (this.#record.isUnequal && this.#openLinks.size > 0 && replica.status(clock()).links.some(isEqual))
      this.#update({ isUnequal: false, mayLackDocuments: false, lostKeys: [] });
    const { times, summary, isUnequal, mayLackDocuments } = this.#record;
    const retained = this.#reviewRetained();
    const lastMs = times.at(-1);
    const isWaiting = isUnequal && this.#hasNeighbour;
    if (!retained && !isWaiting && Date.now() - (lastMs ?? 0) >= REPORTED_MS) return problems.end("repair");
    const details = [
      lastMs !== undefined && `repaired at ${new Date(lastMs).toISOString()}: ${summary}`,
      mayLackDocuments &&
        store.isAccessControlled &&
        "lost revocations apply only if a `revocations-DAY` file has them",
      isWaiting && "this peer has not been equal to another since",
      retained && `the old file is kept as ${retained.file} for the history window, or until an erasure`,
    ];
    problems.report("repair", details.filter(Boolean).join("; "));
    const delayMs = isUnequal && this.#openLinks.size > 0 ? UNEQUAL_REVIEW_MS : REVIEW_MS;
    this.#schedule(Math.min(delayMs, retained?.leftMs ?? delayMs));
  }

  /** Removes the retained file if it has expired, and otherwise describes it. */
  #reviewRetained(): { readonly file: string; readonly leftMs: number } | undefined {
    const { store, replica, log } = this.#parts;
    let file: string | undefined;
    try {
      file = findRetained(store.folder);
      if (file === undefined) return undefined;
      const leftMs = (this.#record.retainedMs ?? fs.statSync(file).mtimeMs) + replica.config.historyMs - Date.now();
      if (leftMs > 0) return { file, leftMs };
      this.#removeRetained("it is older than the history window");
      return undefined;
    } catch (error) {
      const message = "could not remove the old database file; retrying later";
      log({ level: "warn", message, fields: { error: messageOf(error) } });
      return file === undefined ? undefined : { file, leftMs: REVIEW_MS };
    }
  }

  #removeRetained(reason: string): boolean {
    const file = removeRetained(this.#parts.store.folder);
    if (file === undefined) return false;
    this.#parts.log({ level: "warn", message: "removed the old database file of a repair", fields: { file, reason } });
    return true;
  }

  #update(change: Partial<RepairRecord>): void {
    this.#record = { ...this.#record, ...change };
    try {
      writeRepairRecord(this.#parts.store.folder, this.#record);
    } catch {
      // The change then lasts only until a restart, after which the peer waits to be equal once more.
    }
  }

  #schedule(delayMs: number): void {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#review(), delayMs).unref();
  }
}

function isEqual({ state, equal, feedsUs, verifiedMs }: ReplicaStatus["links"][number]): boolean {
  return state === "open" && feedsUs && (equal || verifiedMs !== undefined);
}

function isChange(fact: Fact): boolean {
  if (fact.kind === "broadcast-received") return !fact.duplicate;
  if (fact.kind === "round-ended") return fact.documents > 0;
  // The side that answers a round learns of its result only from the commit.
  return fact.kind === "merged" && !fact.isLive;
}
