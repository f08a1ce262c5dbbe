/** The messages that replace repeated announcements where a link is metered, with their encoding. */
import * as read from "./decode-fields.ts";
import type { Encoder } from "./encode-fields.ts";
import { list, raw, uint } from "./encode-fields.ts";
import type { DocumentKey, ProcessId } from "./ids.ts";
import { INTEREST_KEYS_MAX } from "./limits.ts";
import type { Reader } from "./reader.ts";
import { fromHex } from "./reader.ts";

export type MeteredMessage = BeatAsk | InterestOffer;

/** Asks an upstream peer for a beat as soon as its own lag is at most `maxLagMs`. */
export interface BeatAsk {
  readonly type: "beat-ask";
  readonly maxLagMs: number;
  /** How many more times a follower may pass the request on. */
  readonly hops: number;
  /** The request must not be passed on over a metered link. */
  readonly sparesMetered?: boolean;
}

/** Changes the documents for which the sender takes awareness to `origin`. The offer lasts as long as the link. */
export interface InterestOffer {
  readonly type: "interest-offer";
  readonly origin: ProcessId;
  /** The metered links on the way to the origin, including this one. 0 withdraws the offer. */
  readonly hops: number;
  /** The sender has other links, and so needs offers for documents that it does not have open itself. */
  readonly relays: boolean;
  readonly everything: boolean;
  readonly added: readonly DocumentKey[];
  readonly removed: readonly DocumentKey[];
}

/** Precedes the hops of a request that spares metered links. Other trailing bytes belong to a later version. */
const UNMETERED_MARKER = 11;

export function encodeMetered(encoder: Encoder, message: MeteredMessage): void {
  if (message.type === "beat-ask") return encodeBeatAsk(encoder, message);
  uint(encoder, message.hops);
  raw(encoder, fromHex(message.origin));
  uint(encoder, message.relays ? 1 : 0);
  uint(encoder, message.everything ? 1 : 0);
  for (const keys of [message.added, message.removed]) list(encoder, keys, (_, key) => raw(encoder, fromHex(key)));
}

export function decodeMetered(type: string, reader: Reader): MeteredMessage | undefined {
  if (type === "beat-ask") return decodeBeatAsk(reader);
  if (type !== "interest-offer") return undefined;
  const keys = (): DocumentKey[] => read.list(reader, 8, INTEREST_KEYS_MAX, () => reader.hex(8) as DocumentKey);
  return {
    type,
    hops: reader.varUint(),
    origin: reader.hex(8) as ProcessId,
    relays: read.flag(reader),
    everything: read.flag(reader),
    added: keys(),
    removed: keys(),
  };
}

/** To a peer that ignores the last field, a request that spares metered links has no hops left. */
function encodeBeatAsk(encoder: Encoder, { hops, maxLagMs, sparesMetered }: BeatAsk): void {
  uint(encoder, sparesMetered ? 0 : hops);
  uint(encoder, maxLagMs);
  if (!sparesMetered) return;
  uint(encoder, UNMETERED_MARKER);
  uint(encoder, hops);
}

function decodeBeatAsk(reader: Reader): BeatAsk {
  const hops = reader.varUint();
  const maxLagMs = reader.varUint();
  if (reader.remaining < 2 || reader.byte() !== UNMETERED_MARKER) return { type: "beat-ask", hops, maxLagMs };
  return { type: "beat-ask", hops: reader.varUint(), maxLagMs, sparesMetered: true };
}
