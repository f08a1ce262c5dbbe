/**
 * Trusted reverse proxies: finds a client's address in `X-Forwarded-For`. Any client can send that header, so an entry
 * counts only if it was added by a proxy that the operator has named.
 */
import { isIP } from "node:net";
import { YarrowError } from "@yarrow/protocol";
import proxyaddr from "proxy-addr";
import { messageOf } from "../base/errors/error-message.ts";
import type { Visitor } from "./admission.ts";

export class Proxies {
  readonly #isKnown: (address: string, index: number) => boolean;

  /**
   * `known` lists addresses (10.0.0.7), ranges (10.0.0.0/24), or the names loopback, linklocal and uniquelocal. It is
   * empty if there is no proxy. Errors: YARROW_CONFIG_INVALID.
   */
  constructor(known: readonly string[]) {
    try {
      this.#isKnown = known.length === 0 ? () => false : proxyaddr.compile([...known]);
    } catch (error) {
      const detail = messageOf(error);
      throw new YarrowError(
        "YARROW_CONFIG_INVALID",
        `--behind-proxy (option behindProxy) must name addresses of proxies: ${detail}`,
      );
    }
  }

  /** Returns the client's address. Undefined on a Unix socket, or if the framework provides no socket. */
  clientOf({ headers, socket }: Visitor): string | undefined {
    const nearest = socket?.remoteAddress;
    if (nearest === undefined || !this.isProxy(nearest)) return nearest;
    const told = proxyaddr({ headers, socket: { remoteAddress: nearest } } as never, this.#isKnown);
    // Some proxies append the port, or write "unknown" to hide the address.
    const address = /^\[(.+)\](?::\d+)?$/.exec(told)?.[1] ?? /^([\d.]+):\d+$/.exec(told)?.[1] ?? told;
    return isIP(address) === 0 ? nearest : address;
  }

  /** Whether the operator named this address as a proxy. */
  isProxy(address: string): boolean {
    return this.#isKnown(address, 0);
  }
}
