/**
 * What the main thread still needs from the projection thread: the changes that queries wait for, and the documents
 * that have changed without a log row. Both are repeated until a report confirms them, so a thread may die at any time.
 */
import type { ArrivalSequence } from "@yarrow/replica";
import { Cache } from "../../base/caches/cache.ts";
import type { Demand, PrefixSequences } from "./pass-planner.ts";
import { AWAITED_PREFIXES_MAX } from "./query-limits.ts";

/** One query's wait for the changes under its prefix. */
export interface CatchUp {
  readonly isDone: () => boolean;
  /** Call it when the query no longer waits. */
  readonly cancel: () => void;
}

/** A document whose rows changed without a log row. Touches are numbered from 1. */
export type Touch = readonly [name: string, number: number];

interface Wait {
  readonly prefix: string;
  readonly through: ArrivalSequence;
  /** The number of the last touch before the query. */
  readonly touch: number;
}

/** Whether it is known that no document under the prefix has changed after this sequence. */
export type IsUnchanged = (prefix: string, after: ArrivalSequence) => boolean;

export class IndexDemand {
  readonly #isUnchanged: IsUnchanged;
  readonly #waits = new Set<Wait>();
  readonly #touched = new Map<string, number>();
  /** How far recently awaited prefixes are projected. Deferred changes elsewhere hold the projection's position back. */
  readonly #reached = new Cache<string, ArrivalSequence>({ sizeMax: AWAITED_PREFIXES_MAX });
  #lastTouch = 0;
  #hurriedThrough: ArrivalSequence = 0;

  constructor(isUnchanged: IsUnchanged = () => false) {
    this.#isUnchanged = isUnchanged;
  }

  /** The touches that no report has confirmed yet. */
  get touched(): Touch[] {
    return [...this.#touched];
  }

  get hasTouched(): boolean {
    return this.#touched.size > 0;
  }

  get awaited(): Pick<Demand, "prefixes" | "awaitedThrough"> {
    const prefixes = new Map<string, ArrivalSequence>();
    let awaitedThrough = this.#hurriedThrough;
    for (const { prefix, through } of this.#waits) {
      const fits = prefixes.has(prefix) || prefixes.size < AWAITED_PREFIXES_MAX;
      if (prefix !== "" && fits) prefixes.set(prefix, Math.max(through, prefixes.get(prefix) ?? 0));
      else awaitedThrough = Math.max(awaitedThrough, through);
    }
    return { prefixes, awaitedThrough };
  }

  touch(name: string): void {
    this.#lastTouch++;
    this.#touched.set(name, this.#lastTouch);
  }

  /** Asks for all changes up to this sequence. Returns false if they were already asked for. */
  hurry(through: ArrivalSequence): boolean {
    if (through <= this.#hurriedThrough) return false;
    this.#hurriedThrough = through;
    return true;
  }

  /** `projected` is the projection's position. */
  wait(prefix: string, through: ArrivalSequence, projected: ArrivalSequence): CatchUp {
    const wait: Wait = { prefix, through, touch: this.hasTouched ? this.#lastTouch : 0 };
    if (this.hasTouched || !this.#isCurrent(prefix, through, projected)) this.#waits.add(wait);
    return { isDone: () => !this.#waits.has(wait), cancel: () => void this.#waits.delete(wait) };
  }

  /** Ends the waits that a pass has satisfied. */
  confirm(projected: ArrivalSequence, reached: PrefixSequences, lastTouch: number): void {
    for (const [name, number] of this.#touched) if (number <= lastTouch) this.#touched.delete(name);
    for (const [prefix, sequence] of reached) this.#reached.set(prefix, sequence);
    for (const wait of this.#waits) {
      const hasTouches = wait.touch <= lastTouch || !this.hasTouched;
      if (hasTouches && (reached.get(wait.prefix) ?? projected) >= wait.through) this.#waits.delete(wait);
    }
  }

  /** While one user types, the position always lags. Queries under other prefixes need no message to the thread for that. */
  #isCurrent(prefix: string, through: ArrivalSequence, projected: ArrivalSequence): boolean {
    const reached = Math.max(projected, this.#reached.get(prefix) ?? 0);
    if (reached >= through) return true;
    if (!this.#isUnchanged(prefix, reached)) return false;
    this.#reached.set(prefix, through);
    return true;
  }
}
