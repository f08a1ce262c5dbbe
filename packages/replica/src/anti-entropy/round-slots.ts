/**
 * Decides which rounds may start, and which link may take over another's work. `roundsAtOnceMax` bounds processor time
 * and duplicate transfers. A round that waits for the network uses no processor, so it gives up its slot, and a slow link
 * cannot hold up the others. It still counts against peers with the same root, which would send the same documents
 * again, probably over the same line.
 */
import type { LinkRounds } from "./link-rounds.ts";

/** A round that has waited this long for one answer no longer counts towards `roundsAtOnceMax`. */
const SLOT_WAIT_MS = 100;
/** A faster link may take over the key ranges of one that has waited this long for one answer. */
const TAKEOVER_WAIT_MS = 1_000;
/** A link counts as faster than another if it answers this many times sooner. */
const FASTER_FACTOR = 4;

export class RoundSlots {
  readonly #slots: number;
  readonly #holders = new Set<LinkRounds>();
  /** Rounds with peers that had more documents than this one, and the root of each peer. */
  readonly #downloads = new Map<LinkRounds, string>();

  constructor(slots: number) {
    this.#slots = slots;
  }

  get used(): number {
    return this.#holders.size;
  }

  /** The earliest time at which a round can start on this link, unless another one ends before. */
  freeAt(state: LinkRounds): number {
    if (this.#holders.size < this.#slots || isDistant(state)) return 0;
    return Math.min(...[...this.#holders].map(({ round }) => round!.askedAt + SLOT_WAIT_MS));
  }

  /** Whether enough rounds already fetch the same documents, over links that are not much slower. */
  isRedundant({ theirRoot, link }: LinkRounds, now: number): boolean {
    let rounds = 0;
    for (const [other, root] of this.#downloads) {
      const isSlower = other.link.line.delayMs(now) > Math.max(SLOT_WAIT_MS, FASTER_FACTOR * link.line.delayMs(now));
      if (root === theirRoot && !isSlower && ++rounds === this.#slots) return true;
    }
    return false;
  }

  started(state: LinkRounds, isDownload: boolean): void {
    if (!isDistant(state)) this.#holders.add(state);
    if (isDownload) this.#downloads.set(state, state.theirRoot);
  }

  ended(state: LinkRounds): void {
    this.#holders.delete(state);
    this.#downloads.delete(state);
  }

  /** Frees the slots of the rounds that wait for the network. */
  wake(now: number): void {
    for (const state of this.#holders) if (now >= state.round!.askedAt + SLOT_WAIT_MS) this.#holders.delete(state);
  }
}

/** Whether a link may take over the key ranges that `holder` streams. */
export function outpaces(state: LinkRounds, holder: LinkRounds, now: number): boolean {
  const waitMs = Math.max(holder.longestWaitMs, now - (holder.round?.askedAt ?? now));
  return (
    waitMs > Math.max(TAKEOVER_WAIT_MS, FASTER_FACTOR * Math.max(state.longestWaitMs, state.link.line.delayMs(now)))
  );
}

/** Whether a round on this link spends most of its time waiting. */
function isDistant({ link }: LinkRounds): boolean {
  return link.line.baseMs >= SLOT_WAIT_MS / 2;
}
