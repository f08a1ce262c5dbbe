/** The interface between a process's endpoints and what they serve: one peer, or the spaces of a host. */
import type { Socket } from "node:net";
import type { PeerStatus } from "../api/status.ts";
import { isEncrypted } from "../base/network/http-messages.ts";
import type { Problems } from "../base/monitoring/problems.ts";
import type { LagDemand } from "../engine/lag-meter.ts";
import type { BridgeUpgrade } from "../http/control-server.ts";
import type { Api } from "../http/respond.ts";
import type { IncomingEndpoint, LinkGuard } from "../links/link-guard.ts";
import type { LinkSockets } from "../links/link-sockets.ts";
import type { PeerCredentials } from "../members/credentials.ts";
import { peerKeyOf } from "../members/peer-tls.ts";
import type { Authentication } from "../sessions/authentication.ts";
import type { ClientRouter, LinkTargets, UpgradeTargets } from "./upgrades.ts";

/** A `space` parameter is the space that the request or the program has named, if any. */
export interface Backend {
  readonly problems: Problems;
  /** Undefined if clients are not authenticated. */
  readonly authentication: Authentication | undefined;
  /** Whether the documents outside spaces have had a login that this start lacks. Such a space is closed instead. */
  readonly lacksLogin: () => boolean;
  /** Whether any replica needs a login, so that reading at the admin address needs a token. */
  readonly isProtected: () => boolean;
  readonly sessions: UpgradeTargets["sessionSockets"];
  /** Undefined without spaces. */
  readonly router: ClientRouter | undefined;
  /** Why a stalled or full disk keeps clients out, if it does. Absent with spaces, each of which answers for itself. */
  readonly diskRefusal?: () => string | undefined;
  readonly identityOf: UpgradeTargets["identityOf"];
  readonly linkTargets: UpgradeTargets["linkTargets"];
  /** The HTTP API for applications. */
  readonly api: (space: string | undefined) => Api;
  /** The HTTP API for the control socket and the admin address. */
  readonly operatorApi: Api;
  readonly bridge: BridgeUpgrade;
  /** Returns why clients should go elsewhere, or undefined if they can be served. */
  readonly notReady: (maxLagMs: number | undefined, space: string | undefined) => string | undefined;
  /** Call it before the replication lag is read. Without a space, it measures all. Never rejects. */
  readonly measureLag: (demand: LagDemand, space?: string) => Promise<void>;
  readonly writers: (space: string | undefined) => Pick<PeerStatus, "role" | "writers" | "upstream">;
}

interface LinkParts {
  readonly options: { readonly tls: unknown; readonly trust: unknown; readonly isForPeersOnly: boolean };
  readonly credentials: PeerCredentials;
  readonly guard: LinkGuard;
  readonly links: LinkSockets;
  readonly transfers: LinkTargets["transfers"];
  readonly isStalled: () => boolean;
}

/** Admits incoming links for one peer. */
export function createLinkTargets({
  options,
  credentials,
  guard,
  links,
  transfers,
  isStalled,
}: LinkParts): LinkTargets {
  const needsPeerTls = (socket: Socket, endpoint: IncomingEndpoint): boolean => {
    if (peerKeyOf(socket) !== undefined) return false;
    if (credentials.demandsTls() || (options.isForPeersOnly && endpoint === "listener")) return true;
    return options.tls !== undefined && options.trust === undefined && !isEncrypted(socket);
  };
  return {
    admitLink: (request, endpoint) => guard.incoming(request, endpoint),
    openLink: (...link) => links.accept(...link),
    transfers,
    needsPeerTls,
    isStalled,
  };
}
