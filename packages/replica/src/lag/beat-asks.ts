/** Sends this follower's requests for a beat upstream, with those of its own followers. Close requests become one. */
import type { BeatAsk } from "@yarrow/protocol";
import type { Link } from "../links/link.ts";

/** The followers in a chain that pass on a request. It ends a request that circles a ring. */
const HOPS_MAX = 16;

export class BeatAsks {
  readonly #sparesMetered: boolean;
  /** The shortest time between two requests. */
  readonly #intervalMs: number;
  #waiting: BeatAsk | undefined;
  #sentAt = Number.NEGATIVE_INFINITY;

  constructor({ sparesMetered, intervalMs }: { readonly sparesMetered: boolean; readonly intervalMs: number }) {
    this.#sparesMetered = sparesMetered;
    this.#intervalMs = intervalMs;
  }

  add(maxLagMs: number, hops: number = HOPS_MAX): void {
    this.#waiting = {
      type: "beat-ask",
      maxLagMs: Math.floor(Math.min(Math.max(maxLagMs, this.#waiting?.maxLagMs ?? 0), Number.MAX_SAFE_INTEGER)),
      hops: Math.max(Math.min(hops, HOPS_MAX), this.#waiting?.hops ?? 0),
      sparesMetered: this.#sparesMetered,
    };
  }

  sendDue(upstreams: readonly Link[], now: number): void {
    if (this.#waiting === undefined || now < this.nextDeadline()) return;
    for (const link of upstreams) {
      if (link.metered && this.#sparesMetered) continue;
      if (!link.isFull()) link.send(this.#waiting);
      link.meter?.use(now);
    }
    this.#waiting = undefined;
    this.#sentAt = now;
  }

  nextDeadline(): number {
    return this.#waiting === undefined ? Number.POSITIVE_INFINITY : Math.max(0, this.#sentAt + this.#intervalMs);
  }
}
