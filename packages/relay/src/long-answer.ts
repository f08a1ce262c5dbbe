/**
 * Plans the messages of a large answer for a stock provider. Such a provider disconnects after 30 s without a complete
 * message, so an answer that takes longer than that must come in parts.
 *
 *   padding ──fast line──▶ the whole answer
 *      └──slow line──▶ part ──▶ part … ──▶ the closing SyncStep2
 *
 * The I/O layer times the delivery of each round, and the next one is sent only then.
 *
 * Parts are not used on a fast line, for two reasons. Yjs merges all pending parts again for each new one, which makes
 * opening slower. And a tab that loads its offline copy during the transfer may be able to apply them too early. For
 * that reason the line is measured with padding, and not with a first part.
 */
import { unlessInvalid } from "@yarrow/protocol";
import { MERGED_LIMITS, WithheldUpdate, scanUpdate } from "@yarrow/replica";
import { sharedClocks } from "@yarrow/replica/content";
import type { RelayConfig } from "./relay-limits.ts";
import { PADDING_FRAME, updateFrame } from "./server-frame.ts";

/** Frames whose delivery is to be timed, or the update for SyncStep2. */
export type Round = { readonly frames: readonly Uint8Array[] } | { readonly last: Uint8Array };

/** The padding as a share of the answer. Lower: a traffic shaper's burst makes more slow lines look fast. */
const PADDING_SHARE = 1 / 16;
const PADDING_BYTES_MAX = 256 * 1024;
const PART_BYTES_MIN = 8 * 1024;
/** A part is at most this many times the round before it, because one round may have been faster than the line. */
const PART_GROWTH_MAX = 2;
/** A state vector with up to this many clients is copied whole, which saves a pass over the answer. */
const COPIED_CLIENTS_MAX = 1_024;

export class LongAnswer {
  readonly update: Uint8Array;
  readonly #config: RelayConfig;
  readonly #known: Uint8Array;
  /** Made on first use, because a fast line needs none. */
  #withheld: WithheldUpdate | undefined;
  #mayGoWhole: boolean;
  /** The size of the round in transit, and the size that was planned for it. */
  #sentBytes = 0;
  #plannedBytes = 0;

  /** `known` is the state vector that the update answers. `isKnownSlow` rules out the single message. */
  constructor(config: RelayConfig, update: Uint8Array, known: Uint8Array, isKnownSlow: boolean) {
    this.update = update;
    this.#config = config;
    this.#known = known;
    this.#mayGoWhole = !isKnownSlow;
  }

  first(): Round {
    // Deletions cannot be sent in parts.
    if (!hasStructs(this.update)) return { last: this.update };
    const bytes = Math.min(PADDING_BYTES_MAX, this.update.length * PADDING_SHARE);
    const frames = Array.from({ length: Math.ceil(bytes / PADDING_FRAME.length) }, () => PADDING_FRAME);
    this.#sentBytes = this.#plannedBytes = frames.length * PADDING_FRAME.length;
    return { frames };
  }

  /** `ms` is how long the last round took, or undefined if the client does not answer pings. */
  next(ms: number | undefined): Round {
    const { answerWholeMs, answerPartMs } = this.#config;
    if (ms === undefined) return { last: this.update };
    const bytesPerMs = this.#sentBytes / Math.max(ms, 0.001);
    if (this.#mayGoWhole && this.update.length <= bytesPerMs * answerWholeMs) return { last: this.update };
    this.#mayGoWhole = false;
    const bytes = Math.min(bytesPerMs * answerPartMs, this.#plannedBytes * PART_GROWTH_MAX);
    this.#plannedBytes = Math.max(PART_BYTES_MIN, bytes);
    const part = this.#parts.nextPart(this.#plannedBytes);
    if (part === undefined) return { last: this.#parts.closing() };
    this.#sentBytes = part.length;
    return { frames: [updateFrame(part)] };
  }

  /** The client has repeated its SyncStep1. Returns whether this answer is one to that as well. */
  covers(stateVector: Uint8Array): boolean {
    // The replica gets the same input, and it is the one to close the session.
    const clocks = unlessInvalid(() => sharedClocks(stateVector));
    if (clocks === undefined) return false;
    for (const [client, clock] of this.#knownClocks) if ((clocks.get(client) ?? 0) < clock) return false;
    return this.#parts.receiverHas(clocks);
  }

  /** The client has sent an update, which may be the offline copy that it has just loaded. */
  heard(update: Uint8Array): void {
    if (hasStructs(update)) unlessInvalid(() => this.#parts.receiverSent(update));
  }

  get #knownClocks(): ReadonlyMap<number, number> {
    return unlessInvalid(() => sharedClocks(this.#known)) ?? new Map<number, number>();
  }

  get #parts(): WithheldUpdate {
    this.#withheld ??= new WithheldUpdate(this.update, clocksFor(this.update, this.#knownClocks));
    return this.#withheld;
  }
}

/** Of a long state vector, a session keeps only the clients whose structs it is sent. */
function clocksFor(update: Uint8Array, known: ReadonlyMap<number, number>): Map<number, number> {
  if (known.size <= COPIED_CLIENTS_MAX) return new Map(known);
  const sections = scanUpdate(update, MERGED_LIMITS).sections.filter(({ client }) => known.has(client));
  return new Map(sections.map(({ client }) => [client, known.get(client)!]));
}

function hasStructs(update: Uint8Array): boolean {
  return update[0] !== 0;
}
