/**
 * Schedules periodic work on whole seconds of the clock. The links of a peer, and the spaces of a process, then share
 * their wake-ups, which cost an idle process more than the messages do.
 *
 * Each link has one second in every five for its periodic messages. They therefore share their packets, also after a
 * late timer, and a peer with many links serves a fifth of them at a time.
 */
import type { Link } from "./link.ts";

const SECOND_MS = 1_000;
const CYCLE_SECONDS = 5;
const CYCLE_MS = CYCLE_SECONDS * SECOND_MS;

/** When work with this interval is due next. It is never later than `now + intervalMs`. */
export function nextPeriod(now: number, intervalMs: number): number {
  const dueAt = now + intervalMs;
  // Rounding would change a shorter interval too much.
  return intervalMs < CYCLE_MS ? dueAt : Math.floor(dueAt / SECOND_MS) * SECOND_MS;
}

/** The same for a message on an open link. */
export function nextPeriodOn(link: Link, now: number, intervalMs: number): number {
  if (intervalMs % CYCLE_MS !== 0) return nextPeriod(now, intervalMs);
  const offsetMs = secondOf(link) * SECOND_MS;
  return Math.floor((now + intervalMs - offsetMs) / CYCLE_MS) * CYCLE_MS + offsetMs;
}

/** The timers of one periodic message on the links that are not metered. */
export class LinkTimers {
  readonly #intervalMs: number;
  readonly #dueAt = new WeakMap<Link, number>();
  #open: readonly Link[] = [];
  #firstDueAt = Number.POSITIVE_INFINITY;

  constructor(intervalMs: number) {
    this.#intervalMs = intervalMs;
  }

  /** The links on which the message is due. `open` is from `Links.open`, which returns one array until a link changes. */
  takeDue(open: readonly Link[], now: number): Link[] {
    const due: Link[] = [];
    if (open === this.#open && now < this.#firstDueAt) return due;
    this.#open = open;
    this.#firstDueAt = Number.POSITIVE_INFINITY;
    for (const link of open) {
      if (link.metered) continue;
      // The first interval is a whole one, because a link sends the message when it opens.
      let dueAt = this.#dueAt.get(link) ?? nextPeriod(now, this.#intervalMs);
      if (now >= dueAt) {
        due.push(link);
        dueAt = nextPeriodOn(link, now, this.#intervalMs);
      }
      this.#dueAt.set(link, dueAt);
      this.#firstDueAt = Math.min(this.#firstDueAt, dueAt);
    }
    return due;
  }

  nextDeadline(): number {
    return this.#firstDueAt;
  }
}

/**
 * Both ends choose the same second, so that one's pong can carry the other's ping if their clocks agree. A follower has
 * one second for all its upstream peers, because its lag is that behind the one that answered longest ago.
 */
function secondOf({ beatsIn, beatsOut, sentHello, hello }: Link): number {
  const ours = Number.parseInt(sentHello!.processId.slice(-4), 16);
  const theirs = Number.parseInt(hello!.processId.slice(-4), 16);
  if (beatsIn === beatsOut) return (ours + theirs) % CYCLE_SECONDS;
  return (beatsIn ? ours : theirs) % CYCLE_SECONDS;
}
