/** Applies the admission policy and the origin check to client requests, before they are authenticated. */
import { isLoopback } from "../base/network/host-port.ts";
import type { LogLine } from "../base/monitoring/log.ts";
import { admit } from "./admission.ts";
import type { AdmissionSettings, Connection, Visitor } from "./admission.ts";
import { cameThroughProxy } from "./origins.ts";
import type { OriginGuard } from "./origins.ts";
import type { Proxies } from "./proxies.ts";

export interface ClientGuardParts {
  readonly endpoint: "listener" | "embedded";
  readonly settings: () => AdmissionSettings;
  readonly origins: OriginGuard;
  readonly proxies: Proxies;
  readonly log: (line: LogLine) => void;
}

const REMOTE_CLIENT =
  "this peer has no authentication and accepts only local clients; pass the option authorize to createPeer, " +
  "or insecure: true on a trusted network";

export class ClientGuard {
  readonly #parts: ClientGuardParts;
  #hasLogged = false;

  constructor(parts: ClientGuardParts) {
    this.#parts = parts;
  }

  /** Returns why the request is rejected, or undefined if it may go on to authentication. */
  refusal(request: Visitor): string | undefined {
    const { endpoint, settings, origins, proxies, log } = this.#parts;
    const admission = admit(
      { kind: "client", endpoint, source: sourceOf(request, proxies), proof: "none" },
      settings(),
    );
    if (admission !== "refused") return origins.refusal(request.headers);
    if (!this.#hasLogged) log({ level: "warn", message: `rejected a client: ${REMOTE_CLIENT}`, fields: {} });
    this.#hasLogged = true;
    return REMOTE_CLIENT;
  }
}

export function sourceOf(request: Visitor, proxies: Proxies): Connection["source"] {
  const address = request.socket?.remoteAddress;
  if (address === undefined || cameThroughProxy(request.headers) || proxies.isProxy(address)) return "proxy";
  return isLoopback(address) ? "loopback" : "network";
}
