/**
 * Makes clients wait after a repair that may have lost whole documents, or after an ephemeral peer was restored. A
 * client would otherwise find a document empty and insert its template again. Unlike the initial sync, this is not
 * stored or announced, and always has its time limits, because the peer has most of its documents and
 * may be cut off for weeks.
 */
import type { ReplicaConfig } from "../config.ts";
import type { Link } from "../links/link.ts";
import type { Links } from "../links/links.ts";
import type { HighWater } from "../membership/high-water.ts";

export interface RefillParts {
  readonly config: ReplicaConfig;
  readonly links: Links;
  readonly highWater: HighWater;
  readonly mayLackDocuments?: boolean | undefined;
}

export class Refill {
  readonly #parts: RefillParts;
  #isWaiting: boolean;
  #hasLinked = false;
  /** When a peer that can supply documents was last linked, and when data last arrived. */
  #reachedAt: number;
  #movedAt: number;
  #committed: number;

  constructor(parts: RefillParts, now: number) {
    this.#parts = parts;
    this.#isWaiting = parts.mayLackDocuments === true;
    this.#reachedAt = now;
    this.#movedAt = now;
    this.#committed = parts.highWater.own;
  }

  get isWaiting(): boolean {
    return this.#isWaiting;
  }

  /** Records that we have everything that the other side had at some time since we started. */
  held(link: Link): void {
    if (link.feedsUs) this.#isWaiting = false;
  }

  wake(now: number): void {
    if (!this.#isWaiting) return;
    const { links, highWater } = this.#parts;
    const feeding = links.open().filter(({ feedsUs }) => feedsUs);
    if (feeding.length > 0) {
      if (!this.#hasLinked || highWater.own !== this.#committed) this.#movedAt = now;
      // A large document arrives in fragments before anything is committed.
      for (const { pieceAt } of feeding) this.#movedAt = Math.max(this.#movedAt, pieceAt);
      this.#reachedAt = now;
      this.#hasLinked = true;
    }
    this.#committed = highWater.own;
    this.#isWaiting = now < this.nextDeadline();
  }

  nextDeadline(): number {
    const { fillAloneMs, fillStuckMs } = this.#parts.config;
    return this.#isWaiting
      ? Math.min(this.#reachedAt + fillAloneMs, this.#movedAt + fillStuckMs)
      : Number.POSITIVE_INFINITY;
  }
}
