/** A running peer as its methods, its status and its backend see it. `peer.ts` implements it. */
import type { InternalPeer } from "../api/internal.ts";
import type { PeerEvents } from "../api/peer.ts";
import type { Arrival } from "./peer-arrival.ts";
import type { SyncWait } from "./sync-wait.ts";
import type { PeerParts, PeerServices } from "./peer-services.ts";
import type { Operation } from "../scopes/operations.ts";
import type { Frontend } from "../server/frontend.ts";

/**
 * Only an ephemeral peer passes through `draining`, in which it refuses users, and `leaving`, in which it also refuses the
 * application's calls.
 */
export type Lifecycle = "starting" | "ready" | "draining" | "leaving" | "closing" | "closed" | "failed";

export interface PeerContext {
  readonly parts: PeerParts;
  readonly services: PeerServices;
  readonly peer: InternalPeer;
  readonly arrival: Arrival;
  readonly syncWait: SyncWait;
  readonly frontend: Frontend;
  readonly lifecycle: Lifecycle;
  /** Whether the store is closed. */
  readonly isOver: boolean;
  /**
   * Checks a call before it runs. Every method passes here unless its scope is `process`, and so does every route that
   * names a document. Errors: YARROW_PEER_CLOSED, YARROW_SPACE_MISMATCH, YARROW_NAME_INVALID.
   */
  enter(operation: Operation, name?: unknown, target?: unknown): void;
  /** Unlike `Kernel.assertOpen`, this already throws while an ephemeral peer hands over. Errors: YARROW_PEER_CLOSED. */
  assertAcceptsCalls(): void;
  /** See `PeerBackend` for these three. */
  drain(): Promise<void> | undefined;
  handOver(): Promise<Error | undefined>;
  keepFolder(): void;
  close(by: PeerEvents["closed"]): Promise<void>;
}
