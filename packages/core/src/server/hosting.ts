/** The interface between a peer and a host that runs it next to others; see `spaces/host.ts`. */
import type { Replica, SubscriberId } from "@yarrow/replica";
import type { EraseReport } from "../api/documents.ts";
import type { InternalPeer } from "../api/internal.ts";
import type { Peer } from "../api/peer.ts";
import type { Counters } from "../base/monitoring/counters.ts";
import type { Problem } from "../base/monitoring/problems.ts";
import type { Awaited } from "../base/concurrency/wait-until-ready.ts";
import type { ServedNames } from "../scopes/served-names.ts";
import type { Erasures } from "../documents/erasures.ts";
import type { Revocations } from "../features/revocations/index.ts";
import type { Sources } from "../http/sources.ts";
import type { Authentication } from "../sessions/authentication.ts";
import type { SessionSockets } from "../sessions/session-sockets.ts";
import type { Backend } from "./backend.ts";
import type { Frontend } from "./frontend.ts";
import type { Listener } from "./listener.ts";

type EraseOptions = NonNullable<Parameters<Peer["erase"]>[1]>;

/** What a host provides in place of the parts that a peer would create for itself. */
export interface Hosting {
  /** Already bound. The peer only reads its address. */
  readonly listener: Listener;
  /** Follows the address in the peer's URLs: `/NAME` for a space. */
  readonly path: string;
  /** Whether this is a space that has been added after another set of the host had completed its initial sync. */
  readonly isAdded: () => boolean;
  readonly names: ServedNames;
  readonly counters: Counters;
  /** The problems of the process itself, without those of any space. */
  readonly problems: () => readonly Problem[];
  /** Whether that is true of any of the host's peers; see {@link PeerBackend.lacksSpace}. */
  readonly lacksSpace: () => boolean;
  readonly authentication: Authentication | undefined;
  /** Returns an id that is unique among the subscribers of all peers of the host. */
  readonly nextSubscriber: () => SubscriberId;
  readonly sessionClosed: (id: SubscriberId) => void;
  /** Called once the peer has locked its folder, and before it reads its key. */
  readonly prepareFolder: (folder: string) => void;
  /** The folder for the copy of a space's members. Undefined for the unlisted documents. */
  readonly memberCopy: string | undefined;
  /** Erases a document together with its copy from before a split. Returns undefined if it has no such copy. */
  readonly eraseWithOldCopy: (name: string, options: EraseOptions) => Promise<EraseReport | undefined>;
  /** Called once the peer is built, and before its links have brought anything. */
  readonly built: (backend: PeerBackend, revocations: Revocations) => void;
  readonly createFrontend: (backend: PeerBackend) => Frontend;
}

/** The backend of a single peer, with the parts that a host routes to. */
export interface PeerBackend extends Backend {
  readonly peer: InternalPeer;
  readonly sources: Sources;
  readonly sessions: SessionSockets;
  readonly diskRefusal: () => string | undefined;
  /** See `FullDiskFailover.lacksSpace`. */
  readonly lacksSpace: () => boolean;
  /** Whether a document with this name has ever existed. */
  readonly isKnown: (name: string) => boolean;
  /** This and `finishErasure` also accept hidden names. */
  readonly erasures: Pick<Erasures, "erase" | "read" | "adopt">;
  /** With the `load` hook: an erasure that also covers a name that was never loaded, and settles the row. */
  readonly eraseWithRow: ((name: string, expects?: string) => ReturnType<Erasures["erase"]>) | undefined;
  /** Waits until an erased document has left the files and the archive. */
  readonly finishErasure: (name: string, options: EraseOptions) => Promise<Omit<EraseReport, "was">>;
  /** Call after changing `Hosting.names`. Ends all access to hidden documents, and updates the query index. */
  readonly namesChanged: () => void;
  /** Closes the sessions and delivers the waiting events. Returns undefined if there is nothing to wait for. */
  readonly drain: () => Promise<void> | undefined;
  /** Hands over the data of an ephemeral peer while it still accepts links. Resolves to the error that `close` will have. */
  readonly handOver: () => Promise<Error | undefined>;
  /** Makes `close` skip the hand-over, because this process will open the folder again. */
  readonly keepFolder: () => void;
  /** What `Peer.ready` is waiting for, if anything. */
  readonly awaited: () => Awaited | undefined;
  /** In which process the initial sync with configured peers was completed, if in any. */
  readonly syncedIn: () => Replica["initialSync"]["completedIn"];
  /** The addresses of the linked writers that are ephemeral. */
  readonly ephemeralWriters: () => readonly string[];
  /** Replaces the addresses that are dialled and awaited like configured ones, but are not trusted like them. */
  readonly setSiblings: (urls: readonly string[]) => void;
  /** Replaces the configured addresses of other peers. Sessions are not affected. */
  readonly setPeers: (peers: readonly string[]) => void;
}
