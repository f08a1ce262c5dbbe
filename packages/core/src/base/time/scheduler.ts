/**
 * The deadlines and the pending work of one peer's background parts. `settled` and the status ask here what is left to
 * do, and a test can hold a part's deadlines or advance the clock. Socket timeouts and the engine's own deadlines are
 * not kept here.
 *
 * 1. A deadline runs in a later turn of the event loop, outside the async context of the caller that set it.
 * 2. A part reports work as pending from the end of the step that made it due until its results are committed.
 */
import { clearImmediate, clearTimeout, setImmediate, setTimeout } from "./background.ts";
import { performance } from "./performance.ts";

export type PartName =
  | "authors"
  | "conflicts"
  | "lineage"
  | "erasures"
  | "files"
  | "consumers"
  | "projection"
  | "archive";

export interface PendingWork {
  /** Describes what is left to do, or returns undefined. Only `withNames` may the text name a document. */
  pending(withNames: boolean): string | undefined;
  /** Starts the work that only waits for a deadline. With `retries`, that includes work that has failed. */
  hurry?(retries: boolean): void;
}

export class Scheduler {
  readonly #work = new Map<PendingWork, PartName>();
  readonly #deadlines = new Set<Deadline>();
  readonly #held = new Set<PartName>();
  #advancedMs = 0;

  /** The monotonic clock of all deadlines, in milliseconds. */
  now(): number {
    return performance.now() + this.#advancedMs;
  }

  /** Returns a deadline that is not set yet. */
  deadline(part: PartName, run: () => void): Deadline {
    return new Deadline({ now: () => this.now(), isHeld: () => this.#held.has(part), all: this.#deadlines, run });
  }

  /** Returns a function that ends the registration. */
  register(part: PartName, work: PendingWork): () => void {
    this.#work.set(work, part);
    return () => void this.#work.delete(work);
  }

  /** One line for each part that has work left. */
  pending(withNames = true): string[] {
    return [...this.#work].flatMap(([work, part]) => {
      const detail = work.pending(withNames);
      return detail === undefined ? [] : `${part}: ${detail}`;
    });
  }

  /** See {@link PendingWork.hurry}. */
  hurry(retries: boolean): void {
    for (const work of this.#work.keys()) if (work.pending(false) !== undefined) work.hurry?.(retries);
  }

  /** For tests: none of the part's deadlines runs, even if it is hurried, until the returned function is called. */
  hold(part: PartName): () => void {
    this.#held.add(part);
    return () => {
      this.#held.delete(part);
      this.advance(0);
    };
  }

  /** For tests: moves the clock forward. */
  advance(ms: number): void {
    this.#advancedMs += ms;
    for (const deadline of this.#deadlines) deadline.arm();
  }
}

interface DeadlineParts {
  readonly now: () => number;
  readonly isHeld: () => boolean;
  /** The scheduler's deadlines that are set. */
  readonly all: Set<Deadline>;
  readonly run: () => void;
}

/** A timer that runs once each time it is set. It does not keep the process alive. */
export class Deadline {
  readonly #parts: DeadlineParts;
  #atMs = Infinity;
  #timer: NodeJS.Timeout | undefined;
  #immediate: NodeJS.Immediate | undefined;

  constructor(parts: DeadlineParts) {
    this.#parts = parts;
  }

  get isSet(): boolean {
    return this.#atMs !== Infinity;
  }

  /** Sets the deadline, unless it is set to an earlier time. */
  within(ms: number): void {
    const atMs = this.#parts.now() + ms;
    if (atMs >= this.#atMs) return;
    this.#atMs = atMs;
    this.#parts.all.add(this);
    this.arm();
  }

  /** Sets the deadline, even to a later time. Postponing it costs no new timer. */
  after(ms: number): void {
    this.within(ms);
    this.#atMs = this.#parts.now() + ms;
  }

  clear(): void {
    this.#atMs = Infinity;
    this.#parts.all.delete(this);
    this.#disarm();
  }

  /** The scheduler calls this when its clock or its holds have changed. */
  arm(): void {
    this.#disarm();
    const waitMs = Math.ceil(this.#atMs - this.#parts.now());
    if (waitMs <= 0) this.#immediate = setImmediate(() => this.#expire());
    else this.#timer = setTimeout(() => this.#expire(), waitMs).unref();
  }

  #disarm(): void {
    clearTimeout(this.#timer);
    clearImmediate(this.#immediate);
    this.#timer = this.#immediate = undefined;
  }

  #expire(): void {
    if (this.#parts.isHeld()) return;
    if (this.#parts.now() < this.#atMs) return this.arm();
    this.clear();
    this.#parts.run();
  }
}
