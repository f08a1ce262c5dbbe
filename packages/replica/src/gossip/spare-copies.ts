/**
 * Batches the awareness that a neighbour is getting by another path as well. In a triangle of peers, both receivers of a
 * cursor move forward it to each other, which would cost each a socket write and a step for every keystroke.
 *
 * 1. A copy is spare while its link keeps bringing duplicates of the same origin's awareness.
 * 2. Spare copies are late, but are all sent, in order. If the other path fails, cursors therefore keep moving.
 */
import type { Presence, ProcessId } from "@yarrow/protocol";
import type { Link } from "../links/link.ts";
import { BatchTimer } from "./batch-timer.ts";

/** How long spare copies of awareness gather. Higher: fewer writes, and later cursors just after a path has failed. */
export const SPARE_DELAY_MS = 100;
/** How long a duplicate shows that a neighbour has another path. */
export const OTHER_PATH_MS = 1_000;
/** Spare copies that wait on all links together. Beyond it, they are sent at once. */
const SPARE_BYTES_MAX = 64 * 1024;
/** Origins per link whose duplicates are remembered. */
const SPARE_ORIGINS_MAX = 64;

type Push = (link: Link, message: Presence, encoded: Uint8Array, now: number) => void;

export class SpareCopies {
  readonly #push: Push;
  readonly #duplicatedAt = new WeakMap<Link, Map<ProcessId, number>>();
  #waiting: { readonly link: Link; readonly message: Presence; readonly encoded: Uint8Array }[] = [];
  #bytes = 0;
  readonly #timer = new BatchTimer(SPARE_DELAY_MS);

  constructor(push: Push) {
    this.#push = push;
  }

  duplicated(link: Link, origin: ProcessId, now: number): void {
    const origins = this.#duplicatedAt.getOrInsertComputed(link, () => new Map());
    if (origins.size >= SPARE_ORIGINS_MAX) origins.clear();
    origins.set(origin, now);
  }

  /** Forwards a message now or later. Only a copy that came straight from its origin waits, so delays never add up. */
  forward(link: Link, message: Presence, encoded: Uint8Array, isFirstHop: boolean, now: number): void {
    const duplicatedAt = this.#duplicatedAt.get(link)?.get(message.origin) ?? Number.NEGATIVE_INFINITY;
    if (!isFirstHop || now - duplicatedAt >= OTHER_PATH_MS) {
      if (this.#waiting.some((one) => one.link === link && one.message.origin === message.origin)) this.#flush(now);
      return this.#push(link, message, encoded, now);
    }
    this.#waiting.push({ link, message, encoded });
    this.#bytes += encoded.length;
    this.#timer.added(now);
    if (this.#bytes > SPARE_BYTES_MAX) this.#flush(now);
  }

  wake(now: number): void {
    if (this.#timer.hasGathered(now)) this.#flush(now);
  }

  nextDeadline(): number {
    return this.#timer.dueAt;
  }

  #flush(now: number): void {
    for (const { link, message, encoded } of this.#waiting)
      if (link.state.kind === "open") this.#push(link, message, encoded, now);
    this.#waiting = [];
    this.#bytes = 0;
    this.#timer.sent(now);
  }
}
