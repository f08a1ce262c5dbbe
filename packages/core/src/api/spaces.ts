/** Public types: spaces, which let one process host several independent clusters. See docs/guides/spaces.md. */
import type { ClusterId, PeerId, Role } from "@yarrow/protocol";
import type { VerifyReport } from "@yarrow/replica";

/** The spaces of a peer, by name. `away` marks a space that is hosted elsewhere, and null means default options. */
export type SpaceList = Readonly<Record<string, SpaceOptions | "away" | null>>;

export interface SpaceOptions {
  /**
   * Addresses of other peers that host this space. The space's name is appended to each as a path. Default: the `peers`
   * of the process. An empty list dials no one.
   */
  readonly peer?: string | readonly string[] | undefined;
  /** Another spelling of `peer`. */
  readonly peers?: string | readonly string[] | undefined;
  /** Default: the `role` of the process. */
  readonly role?: Role | undefined;
  /**
   * Admits peers, commands and the embedding program, but no WebSocket clients and no application HTTP requests.
   * Clients are told to retry. Default false.
   */
  readonly closed?: boolean | undefined;
  /** An invitation to this space, from `yarrow invite --space`. */
  readonly join?: string | undefined;
  /** Path of the list of peer keys that may link to this space. Default: the `trust` of the process. */
  readonly trust?: string | undefined;
}

/**
 * - `starting`: its folder is being opened or restored.
 * - `joining`: it is open and waits for its initial sync.
 * - `read-only`: its disk is full.
 * - `failed`: it could not be opened, or stopped after an error. It is retried.
 * - `away`: it is hosted elsewhere.
 */
export type SpaceState = "starting" | "joining" | "ready" | "read-only" | "failed" | "away";

/** A summary of one space. `peer.space(name).status()` and `GET /status?space=NAME` have the details. */
export interface SpaceStatus {
  readonly name: string;
  readonly state: SpaceState;
  /** Whether clients are refused: by the setting, or because a new space lacks the unlisted documents of its prefix. */
  readonly closed: boolean;
  /** The `role` in the space's own entry, if it has one. */
  readonly configuredRole: Role | undefined;
  /** Why the space has failed. Undefined in any other state. */
  readonly failure: { readonly code: string | undefined; readonly detail: string } | undefined;
  /** This and the next three fields are undefined while the space is not running, and the counts are 0. */
  readonly role: Role | undefined;
  readonly peerId: PeerId | undefined;
  readonly clusterId: ClusterId | undefined;
  /** Fingerprint of all its documents. */
  readonly root: string | undefined;
  /** Documents that exist. */
  readonly documents: number;
  /** Open conflicts. */
  readonly conflicts: number;
  readonly bytes: number;
  readonly sessions: number;
  /** Open links, and how many of them were equal at the last comparison. */
  readonly links: number;
  readonly equalLinks: number;
  /** Addresses that should have a link, and whose last connection attempt failed. */
  readonly downLinks: number;
}

/** The result of `verify`. On a peer with spaces it merges the reports of all of them, and `spaces` lists them. */
export interface PeerVerifyReport extends VerifyReport {
  /** The peers that should be linked but are not, and were therefore not compared. They do not affect `equal`. */
  readonly missing: readonly MissingPeer[];
  readonly spaces?: readonly { readonly name: string; readonly equal: boolean; readonly root: string }[] | undefined;
}

/** A field is null if it is unknown. */
export interface MissingPeer {
  readonly peerId: PeerId | null;
  readonly name: string | null;
  readonly url: string | null;
  readonly reason: string;
}
