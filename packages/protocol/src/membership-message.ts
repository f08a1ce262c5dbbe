/** Peer sampling (HyParView) messages, which decide the links between peers. docs/PROTOCOL.md describes their use. */
import type { PeerId } from "./ids.ts";
import type { Role } from "./message.ts";

export type MembershipMessage = Neighbour | Disconnect | ForwardJoin | Shuffle | ShuffleReply;

/**
 * The priority of a link request. `low`: the dialling peer's view has space. `high`: its view is nearly empty. `join`:
 * it has no links. `keep`: the operator configured this link, which counts towards no view.
 */
export type LinkPriority = "low" | "high" | "join" | "keep";

/**
 * The dialled peer accepts the link with this message after the handshake. Only then is the link open on both sides.
 */
interface Neighbour {
  readonly type: "neighbour";
  /** See `Hello.revocations`. */
  readonly revocations?: Uint8Array | undefined;
}

/**
 * The sender has too many neighbours and asks the receiver to close this link. A receiver that needs it does not reply.
 */
export interface Disconnect {
  readonly type: "disconnect";
  /** Some of the sender's other neighbours. If the receiver shares one, the two stay connected through it. */
  readonly neighbours: readonly PeerId[];
}

/** What the sender knows about another peer. */
export interface MemberEntry {
  readonly peerId: PeerId;
  readonly role: Role;
  /** Whole milliseconds since any peer last had a link to it, as far as the sender knows. */
  readonly ageMs: number;
  /** Addresses at which it was reached; empty for a peer that only dials out. */
  readonly urls: readonly string[];
  /** Its disk goes with its process, so it is not awaited once it has gone. */
  readonly ephemeral?: true;
}

/** The byte that introduces the positions of a message's ephemeral members. */
export const EPHEMERAL_TAG = 8;

/** Announces a newly joined peer along a random walk. The peer at the end of the walk dials it. */
export interface ForwardJoin {
  readonly type: "forward-join";
  readonly peer: MemberEntry;
  /** Remaining hops. */
  readonly walk: number;
}

/**
 * A sample of the peers that the origin knows, sent along a random walk. The last peer replies with an equal number.
 */
export interface Shuffle {
  readonly type: "shuffle";
  readonly walk: number;
  /** The peers visited, starting with the origin. The reply takes this path back. */
  readonly path: readonly PeerId[];
  readonly peers: readonly MemberEntry[];
}

/** The reply to a shuffle; an empty path means that it has arrived. Also sent to new neighbours and with a refusal. */
export interface ShuffleReply {
  readonly type: "shuffle-reply";
  readonly path: readonly PeerId[];
  readonly peers: readonly MemberEntry[];
}
