/**
 * Tracks announced broadcasts that have not arrived, and schedules grafts for them. The tree first gets time to deliver
 * a broadcast. Then its announcers are asked in turn, at intervals of half that time.
 */
import type { ProcessId } from "@yarrow/protocol";
import type { ReplicaConfig } from "../config.ts";
import type { LinkId } from "../event.ts";

interface Want {
  /** The links that announced it, in order. */
  readonly announcers: LinkId[];
  readonly waitMs: number;
  readonly since: number;
  at: number;
  tries: number;
}

export interface DueWant {
  readonly origin: ProcessId;
  readonly ordinal: number;
  readonly announcers: readonly LinkId[];
  /** Number of earlier requests for it. */
  readonly tries: number;
}

/** Announcers remembered per broadcast. More are not needed to obtain it. */
const ANNOUNCERS_MAX = 8;

export class Wanted {
  readonly #config: ReplicaConfig;
  readonly #byOrigin = new Map<ProcessId, Map<number, Want>>();
  #size = 0;
  /** No request is due before this time. */
  #dueAt = Number.POSITIVE_INFINITY;

  constructor(config: ReplicaConfig) {
    this.#config = config;
  }

  get size(): number {
    return this.#size;
  }

  has(origin: ProcessId, ordinal: number): boolean {
    return this.#byOrigin.get(origin)?.has(ordinal) ?? false;
  }

  /** Returns false if `wantedMax` is reached. */
  add(
    origin: ProcessId,
    ordinal: number,
    from: { readonly link: LinkId; readonly waitMs: number },
    now: number,
  ): boolean {
    const wants = this.#byOrigin.get(origin) ?? new Map<number, Want>();
    const known = wants.get(ordinal);
    if (known !== undefined) {
      const { announcers } = known;
      if (announcers.length < ANNOUNCERS_MAX && !announcers.includes(from.link)) announcers.push(from.link);
      return true;
    }
    if (this.#size >= this.#config.wantedMax) return false;
    this.#byOrigin.set(origin, wants);
    const at = now + from.waitMs;
    wants.set(ordinal, { announcers: [from.link], waitMs: from.waitMs, since: now, at, tries: 0 });
    this.#size++;
    this.#dueAt = Math.min(this.#dueAt, at);
    return true;
  }

  /** Call when the broadcast has arrived, or no link can supply it. */
  delete(origin: ProcessId, ordinal: number): void {
    const wants = this.#byOrigin.get(origin);
    if (wants === undefined || !wants.delete(ordinal)) return;
    this.#size--;
    if (wants.size === 0) this.#byOrigin.delete(origin);
  }

  /** Records that a link cannot supply the broadcast. Returns true if it was the last announcer. */
  refused(origin: ProcessId, ordinal: number, link: LinkId): boolean {
    const want = this.#byOrigin.get(origin)?.get(ordinal);
    if (want === undefined) return false;
    remove(want.announcers, link);
    if (want.announcers.length > 0) return false;
    this.delete(origin, ordinal);
    return true;
  }

  forget(origin: ProcessId): void {
    this.#size -= this.#byOrigin.get(origin)?.size ?? 0;
    this.#byOrigin.delete(origin);
  }

  linkEnded(link: LinkId): void {
    for (const [origin, wants] of this.#byOrigin) {
      for (const ordinal of wants.keys()) this.refused(origin, ordinal, link);
    }
  }

  /**
   * Returns the broadcasts to request now. Each becomes due again after half its initial wait. `isBacklogged` tells
   * whether the missing broadcast of an origin may be queued behind bulk traffic. First requests then wait for it, for up to
   * `roundTimeoutMs`.
   */
  takeDue(now: number, isBacklogged: (origin: ProcessId) => boolean): DueWant[] {
    if (now < this.#dueAt) return [];
    const due: DueWant[] = [];
    let next = Number.POSITIVE_INFINITY;
    for (const [origin, wants] of this.#byOrigin) {
      const mayBeQueued = isBacklogged(origin);
      for (const [ordinal, want] of wants) {
        const patient = mayBeQueued && want.tries === 0 && now - want.since < this.#config.roundTimeoutMs;
        if (want.at <= now && patient) want.at = now + want.waitMs / 2;
        else if (want.at <= now) {
          due.push({ origin, ordinal, announcers: want.announcers, tries: want.tries });
          want.tries++;
          want.at = now + want.waitMs / 2;
        }
        next = Math.min(next, want.at);
      }
    }
    this.#dueAt = next;
    return due;
  }

  nextDeadline(): number {
    return this.#dueAt;
  }
}

function remove<T>(list: T[], item: T): void {
  const at = list.indexOf(item);
  if (at >= 0) list.splice(at, 1);
}
