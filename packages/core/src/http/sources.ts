/** The parts of a peer that route handlers use. */
import type { RevokeOptions } from "../api/revoke.ts";
import type { Revoker } from "../auth/revoker.ts";
import type { HandOvers } from "../backup/index.ts";
import type { LogLine } from "../base/monitoring/log.ts";
import type { Operation } from "../scopes/operations.ts";
import type { ServedNames } from "../scopes/served-names.ts";
import type { DocumentCopier } from "../documents/copy.ts";
import type { ChangeFeed } from "../documents/feed/change-feed.ts";
import type { WaitingDevices } from "../documents/feed/waiting-devices.ts";
import type { CursorCipher } from "./prefix-cursors.ts";
import type { PeerConflicts } from "../features/conflicts/index.ts";
import type { PeerContent } from "../features/content/index.ts";
import type { MemberAdmin } from "../members/member-admin.ts";
import type { Peer } from "../api/peer.ts";
import type { LagDemand } from "../engine/lag-meter.ts";
import type { PeerOptions } from "../api/options.ts";
import type { Queries } from "../features/query/index.ts";
import type { PeerHistory } from "../features/history/index.ts";
import type { PeerVersions } from "../features/versions/index.ts";
import type { Usage } from "../features/usage/index.ts";
import type { Kernel } from "../documents/kernel.ts";
import type { Collections } from "../features/collections/index.ts";
import type { Deletions } from "../features/deletions/index.ts";
import type { Files } from "../features/files/index.ts";
import type { Loader } from "../features/loading/index.ts";
import type { Moves } from "../features/moves/index.ts";
import type { Records } from "../features/records/index.ts";

/** The parts that a host of several spaces can provide as well as a single peer. */
export interface HostSources {
  readonly peer: Peer;
  readonly revoke: (options: RevokeOptions, revoker: Revoker) => Promise<string>;
  readonly metrics: PeerOptions["metrics"];
  readonly log: (line: LogLine) => void;
  /** The replicas that the request covers: one, or all of a host. Errors: YARROW_SPACE_UNAVAILABLE. */
  readonly replicas: () => readonly Pick<Sources, "peer" | "names">[];
  /** The recent activity and the limits of those among them that are running. */
  readonly usages: () => readonly Usage[];
  /** Resolves when the store can be read without blocking on a disk sync. Never rejects. */
  readonly awaitSync: () => Promise<void>;
  /** Whether a disk sync has been running for so long that callers should use another peer. */
  readonly isStalled: () => boolean;
  /** Why an ephemeral peer serves only operators: it lacks documents and revocations, or is leaving. */
  readonly refusesUsers: () => string | undefined;
  /** Call it before the replication lag is read. Never rejects. */
  readonly measureLag: (demand: LagDemand) => Promise<void>;
  /** Pings every open link. */
  readonly probeLinks: () => void;
  /** Returns a URL that opens the console, or undefined if the peer is not listening on an admin address. */
  readonly consoleUrl: (author?: string) => string | undefined;
  /** Shuts the peer down. Undefined for a space, which stops with its process. */
  readonly stop: (() => void) | undefined;
}

/**
 * The parts of a peer with one replica. A request loads its document before the handler runs, so handlers call the
 * features directly. The methods of `peer` would ask the `load` hook again.
 */
export interface Sources extends HostSources {
  readonly kernel: Kernel;
  readonly features: RouteFeatures;
  readonly names: ServedNames;
  /** How a device is told of this user and cluster; see `identity.ts` of the client's wire formats. */
  readonly identityOf: (user: string | undefined) => string;
  readonly activity: Usage["activity"];
  readonly feed: ChangeFeed;
  readonly devices: WaitingDevices;
  readonly cursors: CursorCipher;
  readonly members: MemberAdmin;
  /** Makes the checks that precede an operation; see `PeerContext.enter`. */
  readonly enter: (operation: Operation, name: string) => void;
  /** Errors: YARROW_PEER_BUSY if the operation needs documents that the initial sync has yet to bring. */
  readonly assertSynced: (operation: Operation) => void;
  /** Why a client's request is refused because this start lacks the folder's rules or its `load` hook. */
  readonly missingProtection: (name: string | undefined, isWrite: boolean) => string | undefined;
}

/** The features of `peer/features.ts` that have routes. */
interface RouteFeatures {
  readonly history: PeerHistory;
  readonly versions: PeerVersions;
  readonly files: Files;
  readonly copier: DocumentCopier;
  readonly queries: Queries;
  readonly content: PeerContent;
  readonly conflicts: PeerConflicts;
  readonly loader: Loader | undefined;
  readonly deletions: Deletions;
  readonly moves: Moves;
  readonly records: Records;
  readonly collections: Collections;
  readonly handOvers: HandOvers;
}
