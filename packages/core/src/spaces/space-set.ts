/** Applies a list of spaces: starts the new ones, stops the removed ones, and updates or restarts the changed ones. */
import { atMost } from "../base/concurrency/at-most.ts";
import { nextTurn } from "../base/time/background.ts";
import type { Delays } from "../base/time/delays.ts";
import type { Directory } from "./directory.ts";
import type { Space, SpacePlan } from "./space.ts";

/** A space that takes longer to start, such as one that is being restored, lets the next one begin. */
const START_ALONE_MS = 250;

/** In order of name. */
export type Plans = ReadonlyMap<string, SpacePlan | "away">;

export interface SpaceSetParts {
  readonly directory: Directory;
  readonly delays: Delays;
  readonly create: (name: string, plan: SpacePlan) => Space;
  /** Called in the same turn in which the directory has changed. */
  readonly listed: () => void;
}

export class SpaceSet {
  /** The spaces that did not close cleanly the last time, also those that are no longer listed. */
  readonly closeFailures = new Map<string, unknown>();
  readonly #parts: SpaceSetParts;
  /** Spaces that are no longer listed and have not finished closing. */
  readonly #stopping = new Set<Promise<void>>();
  /** The first attempts that have not ended. */
  readonly #starting = new Set<Promise<void>>();
  #changing: Promise<void> = Promise.resolve();

  constructor(parts: SpaceSetParts) {
    this.#parts = parts;
  }

  /** Routing changes at once. Resolves when the spaces have stopped, and have started or failed. */
  apply(plans: Plans): Promise<void> {
    const { directory, create, listed } = this.#parts;
    const removed = new Set(directory.hosted);
    const added: Space[] = [];
    const next = new Map<string, Space | "away">();
    for (const [name, plan] of plans) {
      if (plan === "away") {
        next.set(name, plan);
        continue;
      }
      const old = directory.listed.get(name);
      const space = old !== "away" && old?.adopt(plan) === true ? old : create(name, plan);
      if (!removed.delete(space)) added.push(space);
      next.set(name, space);
    }
    directory.listed = next;
    for (const space of removed) {
      if (added.some(({ name }) => name === space.name)) space.backend?.keepFolder();
      this.#stop(space);
    }
    listed();
    this.#changing = this.#changing.then(() => this.#start(added));
    return this.#changing;
  }

  /** Resolves when the slow spaces, for which {@link apply} has stopped waiting, have started or failed too. */
  async waitForSlow(): Promise<void> {
    await Promise.all(this.#starting);
  }

  /** Stops every space. */
  async close(): Promise<void> {
    for (const space of this.#parts.directory.hosted) this.#stop(space);
    await Promise.all([...this.#stopping, this.#changing]);
  }

  #stop(space: Space): void {
    const stopped = space.stop().then((failure) => {
      this.#stopping.delete(stopped);
      if (failure === undefined) this.closeFailures.delete(space.name);
      else this.closeFailures.set(space.name, failure);
    });
    this.#stopping.add(stopped);
  }

  async #start(spaces: readonly Space[]): Promise<void> {
    const { slowSpaceMs } = this.#parts.delays;
    // A space that restarts needs the lock that its predecessor holds.
    await atMost(slowSpaceMs, Promise.all(this.#stopping));
    const attempts: Promise<void>[] = [];
    for (const space of spaces) {
      const attempt = space.start().finally(() => this.#starting.delete(attempt));
      this.#starting.add(attempt);
      attempts.push(attempt);
      await atMost(START_ALONE_MS, attempt);
      // Opening a store is synchronous, and the running spaces must be served in between.
      await nextTurn();
    }
    await atMost(slowSpaceMs, Promise.all(attempts));
  }
}
