/**
 * Detects a follower that is ahead of its writer. This happens only if the writer's disk was restored to an older
 * state, or if a writer was demoted before its last writes were fetched. The follower keeps that content, so nothing is
 * lost. Writers never take changes from followers, though, so the operator is alerted.
 *
 * With several writers, a follower is often briefly ahead of each. A document therefore counts only after it is found
 * ahead in several consecutive rounds.
 */
import type { Effect } from "../effect.ts";
import type { LinkId } from "../event.ts";
import type { Link } from "../links/link.ts";

/** Maximum number of documents tracked per link. One is enough to raise the alarm. */
const NAMES_MAX = 1_000;

interface Watched {
  round: number;
  /** Documents found ahead in the current round, with their count of consecutive rounds. */
  current: Map<string, number>;
  previous: Map<string, number>;
  told: boolean;
}

export class Surplus {
  readonly #roundsAlarm: number;
  readonly #emit: (effect: Effect) => void;
  readonly #byLink = new Map<LinkId, Watched>();

  constructor(options: { readonly roundsAlarm: number; readonly emit: (effect: Effect) => void }) {
    this.#roundsAlarm = options.roundsAlarm;
    this.#emit = options.emit;
  }

  /** Records the documents on which the other side was ahead in one of its rounds. Call it also when there are none. */
  found(link: Link, round: number, names: readonly string[]): void {
    const watched = this.#watched(link, round);
    for (const name of names) {
      if (watched.current.size >= NAMES_MAX) break;
      watched.current.set(name, (watched.previous.get(name) ?? 0) + 1);
    }
    const lasting = [...watched.current.values()].filter((rounds) => rounds >= this.#roundsAlarm).length;
    if (lasting > 0) link.theyHoldMore = lasting;
    if (lasting === 0 || watched.told || link.peerId === undefined) return;
    watched.told = true;
    const fact = { kind: "follower-ahead", link: link.id, peerId: link.peerId, documents: lasting } as const;
    this.#emit({ type: "observe", fact });
  }

  /** The most consecutive rounds, up to the current or the previous one, that have found the same document ahead. */
  roundsAhead(link: Link): number {
    const watched = this.#byLink.get(link.id);
    return watched === undefined ? 0 : Math.max(0, ...watched.previous.values(), ...watched.current.values());
  }

  /** Both sides are equal. */
  settled(link: Link): void {
    this.#byLink.delete(link.id);
    link.theyHoldMore = 0;
    link.weHoldMore = 0;
  }

  linkEnded(link: Link): void {
    this.#byLink.delete(link.id);
  }

  #watched(link: Link, round: number): Watched {
    const watched = this.#byLink.getOrInsert(link.id, { round, current: new Map(), previous: new Map(), told: false });
    if (watched.round !== round) {
      watched.round = round;
      watched.previous = watched.current;
      watched.current = new Map();
    }
    return watched;
  }
}
