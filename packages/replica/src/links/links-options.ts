/** The settings and callbacks that the link manager needs from the rest of the replica. */
import type { ClusterId, Hello, PeerId, ProcessId, Role, LinkPriority } from "@yarrow/protocol";
import type { ReplicaConfig } from "../config.ts";
import type { Effect } from "../effect.ts";
import type { Directory, MayDial } from "../addresses/directory.ts";
import type { Compression } from "./compression.ts";
import type { Credentials } from "./credentials.ts";
import type { Link } from "./link.ts";

export interface LinksOptions {
  readonly config: ReplicaConfig;
  readonly directory: Directory;
  readonly peerId: PeerId;
  readonly processId: ProcessId;
  readonly addresses: readonly string[];
  readonly release?: string;
  readonly peerName?: string;
  readonly metered?: boolean | undefined;
  readonly role: () => Role;
  readonly clusterId: () => ClusterId | undefined;
  /** Returns the store's last arrival sequence number. */
  readonly lastSequence: () => number;
  /** Returns the feature flags for this peer's hello. */
  readonly features: () => number;
  /** Returns the sum of the revocation documents for the handshake, if this peer has any. */
  readonly revocationsSum: () => Uint8Array | undefined;
  /** Returns false if the cluster id cannot be stored. */
  readonly adoptCluster: (id: ClusterId) => boolean;
  readonly credentials?: Credentials | undefined;
  readonly compression?: Compression | undefined;
  readonly emit: (effect: Effect) => void;
  /** Returns the priority of a dial to this address. */
  readonly wish: (url: string) => LinkPriority;
  /** Whether a peer that dialled us becomes a neighbour. */
  readonly admits: (link: Link, now: number) => boolean;
  /** Returns the addresses to dial now. */
  readonly takeDials: (now: number, mayDial: MayDial) => string[];
  readonly dialDeadline: () => number;
  /** Called for every hello, before it is checked. */
  readonly greeted?: (link: Link, hello: Hello, now: number) => void;
  /** Called when a dialled peer has sent its hello, whether or not a link results. */
  readonly answered: (url: string, hello: Hello, now: number) => void;
  /**
   * Called when a dial, or the link it opened, has ended. `declined`: the peer has enough links and has suggested
   * others.
   */
  readonly undialled: (url: string, how: { readonly declined: boolean; readonly now: number }) => void;
  /** Called when paused links are resumed. */
  readonly hurry: (now: number) => void;
  readonly opened: (link: Link, now: number) => void;
  /** Called when the other peer of an open link has told its name. */
  readonly named: (link: Link, name: string) => void;
  /** Called when a link is declined or dropped because that peer has enough other links. */
  readonly spared: (peerId: PeerId) => void;
  /** Called when a fragment has arrived that does not complete its message. It may stage changes. */
  readonly arriving: (link: Link, now: number) => void;
  /** Called just before an open link ends through no fault of the other peer. It may stage changes. */
  readonly interrupted: (link: Link, now: number) => void;
  readonly ended: (link: Link, now: number) => void;
  /** Called when the other peer of an open link starts following this one. */
  readonly followed: (link: Link) => void;
  /** Called when a congested link has drained, so that dropped updates can be repaired. */
  readonly drained: (link: Link, now: number) => void;
  /** Called when the periodic messages of a metered link are due, to leave with its ping. */
  readonly exchange: (link: Link) => void;
  /** Called when a peer that is admitted here admits this writer only as a follower. */
  readonly roleRefused: (peerId: PeerId, now: number) => void;
  /** Called when a ping has been answered. */
  readonly timed: (link: Link, now: number) => void;
}
