/** The waits of one long poll. None of them lasts beyond its `waitMs`. */
import type { Wait } from "../../base/concurrency/waits.ts";
import type { ChangeFeed, FeedReader } from "./change-feed.ts";
import { deviceQueue } from "./device-queue.ts";
import type { Turns } from "./turns.ts";

export class LongPoll {
  readonly #turns: Turns;
  /** Undefined for a poll that does not wait. */
  readonly #timer: NodeJS.Timeout | undefined;
  #isLate: boolean;
  #wake: (() => void) | undefined;

  /** Call {@link close} when the poll has its answer. */
  constructor(turns: Turns, waitMs: number) {
    this.#turns = turns;
    this.#isLate = waitMs === 0;
    this.#timer = waitMs === 0 ? undefined : setTimeout(() => this.#expire(), waitMs);
  }

  /** Whether its time is up, so that it must be answered. */
  get isLate(): boolean {
    return this.#isLate;
  }

  /** Whether it has waited for its whole time. A poll that does not wait never is, because it must cover its backlog. */
  get isOverdue(): boolean {
    return this.#isLate && this.#timer !== undefined;
  }

  /** Waits for an event of the work that it shares with other polls, or until it is overdue. */
  async untilShared(event: Wait): Promise<void> {
    if (!this.isOverdue) await this.#turns.after(event, this.#whenLate);
  }

  /** Waits for the first of the events. */
  async until(...events: readonly Wait[]): Promise<void> {
    if (!this.#isLate) await this.#turns.after(...events, this.#whenLate);
  }

  /** Waits until the queue lets the poll be answered. */
  async turn(): Promise<void> {
    if (!this.#isLate) await this.#turns.next("poll", this.#whenLate);
  }

  /**
   * Call it between the steps of reading a backlog. Resolves to false if the poll should be answered with what it has,
   * because its time is up and other devices are waiting.
   */
  async mayContinue(): Promise<boolean> {
    if (!this.#turns.isOver) return true;
    if (!this.#isLate) await this.#turns.next("transfer", this.#whenLate);
    else if (this.isOverdue && deviceQueue().hasWaiting) return false;
    else await this.#turns.next("transfer");
    return true;
  }

  /** Whether the reader has a row. It is moved past the pages that have none. */
  async hasChange(feed: ChangeFeed, reader: FeedReader): Promise<boolean> {
    do {
      await feed.awaitSync();
      const { rows, end, isLast } = feed.nextPage(reader);
      if (rows.length > 0) return true;
      reader.after = end;
      if (isLast) return false;
    } while (await this.mayContinue());
    return false;
  }

  close(): void {
    clearTimeout(this.#timer);
  }

  readonly #whenLate: Wait = (wake) => {
    this.#wake = wake;
    return () => void (this.#wake = undefined);
  };

  #expire(): void {
    this.#isLate = true;
    this.#wake?.();
  }
}
