/** Applies the admission policy and the origin check to client requests, before they are authenticated. */
import { describeMissing } from "@yarrow/protocol";
import { isLoopback } from "../base/network/host-port.ts";
import type { LogLine } from "../base/monitoring/log.ts";
import { admit } from "./admission.ts";
import type { AdmissionSettings, Connection, Visitor } from "./admission.ts";
import { isLocalHost } from "./origins.ts";
import type { OriginGuard } from "./origins.ts";
import type { Proxies } from "./proxies.ts";

export interface ClientGuardParts {
  readonly endpoint: "listener" | "embedded";
  readonly settings: () => AdmissionSettings;
  readonly lacksLogin: () => boolean;
  readonly origins: OriginGuard;
  readonly proxies: Proxies;
  readonly log: (line: LogLine) => void;
}

/** Headers that proxies add to a forwarded request. */
const PROXY_HEADERS = [
  "cf-connecting-ip",
  "forwarded",
  "true-client-ip",
  "via",
  "x-client-ip",
  "x-forwarded-for",
  "x-forwarded-host",
  "x-forwarded-proto",
  "x-real-ip",
];

const REMOTE_CLIENT =
  "this peer has no authentication and accepts only local clients, without a proxy and at a name such as localhost; " +
  "pass --auth (option authorize), or --insecure (option insecure) on a trusted network";

export class ClientGuard {
  readonly #parts: ClientGuardParts;
  #hasLogged = false;

  constructor(parts: ClientGuardParts) {
    this.#parts = parts;
  }

  /** Returns why the request is rejected, or undefined if it may go on to authentication. */
  refusal(request: Visitor): string | undefined {
    const { endpoint, settings, lacksLogin, origins, proxies } = this.#parts;
    if (lacksLogin()) return this.#refuse(describeMissing("auth"));
    // A TCP forwarder adds no header, but leaves the public name that its caller has asked for.
    const host = request.headers.host ?? request.headers[":authority"];
    const source = host === undefined || isLocalHost(host) ? sourceOf(request, proxies) : "proxy";
    const admission = admit({ kind: "client", endpoint, source, proof: "none" }, settings());
    return admission === "refused" ? this.#refuse(REMOTE_CLIENT) : origins.refusal(request.headers);
  }

  #refuse(reason: string): string {
    if (!this.#hasLogged) this.#parts.log({ level: "warn", message: `rejected a client: ${reason}`, fields: {} });
    this.#hasLogged = true;
    return reason;
  }
}

export function sourceOf(request: Visitor, proxies: Proxies): Connection["source"] {
  const address = request.socket?.remoteAddress;
  const isForwarded = PROXY_HEADERS.some((name) => request.headers[name] !== undefined);
  if (address === undefined || isForwarded || proxies.isProxy(address)) return "proxy";
  return isLoopback(address) ? "loopback" : "network";
}
