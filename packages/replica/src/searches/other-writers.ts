/**
 * The writers whose searches this one relies on. Only the writer that took an edit knows whether it was made offline, and a
 * writer that catches up gets merged states, in which it cannot find every conflict. They are stored, because one may stay away.
 */
import type { PeerId } from "@yarrow/protocol";
import type { ArrivalSequence } from "../store.ts";

/** Each writer whose search is awaited, with our log position after the last content that depends on it. */
export type AwaitedWriters = ReadonlyMap<PeerId, ArrivalSequence>;

export interface OtherWritersStore {
  /** Undefined if this peer has never been a writer with a link to another writer. */
  read(): AwaitedWriters | undefined;
  /** Stores them with the next transaction. */
  write(awaited: AwaitedWriters): void;
}

/** Stands for writers that are too many to name, or were rolled back. No peer has a link to it, so it is awaited until its history expires. */
export const FURTHER_WRITERS = "0".repeat(32) as PeerId;

const AWAITED_MAX = 256;
/** The store may await more than is needed. These two keep most commits from changing it. */
const STORED_AHEAD_ROWS = 1_000;
const STORE_RELEASES_MS = 10_000;

export class OtherWriters {
  readonly #store: OtherWritersStore;
  readonly #awaited = new Map<PeerId, ArrivalSequence>();
  #stored: AwaitedWriters | undefined;
  #releasesStoredAt = Number.NEGATIVE_INFINITY;

  constructor(store: OtherWritersStore, lastSequence: ArrivalSequence) {
    this.#store = store;
    this.#stored = store.read();
    for (const [id, through] of this.#stored ?? []) this.#awaited.set(id, Math.min(through, lastSequence));
  }

  /** Whether this writer has ever had a link to another one. */
  get exist(): boolean {
    return this.#stored !== undefined;
  }

  get awaited(): AwaitedWriters {
    return this.#awaited;
  }

  noteLink(): void {
    if (!this.exist) this.#save();
  }

  /** Call it before the content is committed. */
  add(id: PeerId, through: ArrivalSequence): void {
    const fits = this.#awaited.has(id) || this.#awaited.size < AWAITED_MAX;
    const key = fits ? id : FURTHER_WRITERS;
    this.#awaited.set(key, through);
    if (through > (this.#stored?.get(key) ?? 0)) this.#save();
  }

  /** Awaits these writers in the place of one whose own reports will tell no more. */
  replace(id: PeerId, successors: readonly PeerId[]): void {
    const through = this.#awaited.get(id);
    if (through === undefined) return;
    this.#awaited.delete(id);
    for (const successor of successors) this.add(successor, Math.max(through, this.#awaited.get(successor) ?? 0));
  }

  /** `doneThrough` gives the position up to which a writer no longer has to be awaited. */
  release(doneThrough: (id: PeerId) => ArrivalSequence): void {
    for (const [id, through] of this.#awaited) if (through <= doneThrough(id)) this.#awaited.delete(id);
  }

  wake(now: number): void {
    if ((this.#stored?.size ?? 0) <= this.#awaited.size || now < this.#releasesStoredAt + STORE_RELEASES_MS) return;
    this.#releasesStoredAt = now;
    this.#save();
  }

  #save(): void {
    const ahead = ([id, through]: [PeerId, ArrivalSequence]): [PeerId, ArrivalSequence] => {
      const stored = this.#stored?.get(id) ?? 0;
      return [id, through <= stored ? stored : through + STORED_AHEAD_ROWS];
    };
    this.#stored = new Map(Array.from(this.#awaited, ahead));
    this.#store.write(this.#stored);
  }
}
