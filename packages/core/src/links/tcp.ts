/** The TCP connection below a link. A host name may resolve to several peers, so each dial starts with another address. */
import { lookup } from "node:dns";
import type { LookupAddress } from "node:dns";
import { connect } from "node:net";
import type { LookupFunction, Socket } from "node:net";
import { DIAL_HEAD_START_MS } from "../base/limits.ts";
import { raceAddresses } from "../base/network/address-race.ts";
import type { HostPort } from "../base/network/host-port.ts";

/** `turn` counts the earlier dials. Errors: those of {@link raceAddresses}. */
export function connectInTurn(to: HostPort, turn: number, signal: AbortSignal): Promise<Socket> {
  return raceAddresses({
    host: to.host,
    lookup: lookupInTurn(turn),
    headStartMs: turn === 0 ? undefined : DIAL_HEAD_START_MS,
    open: (lookup) => connect({ ...to, noDelay: true, lookup }),
    signal,
  });
}

/** Returns the host of a WebSocket or HTTP URL without brackets, and its port even if that is implicit. */
export function endpointOf({ hostname, port, protocol }: URL): HostPort {
  const usual = protocol === "wss:" || protocol === "https:" ? 443 : 80;
  return { host: hostname.replace(/^\[(.*)\]$/, "$1"), port: port === "" ? usual : Number(port) };
}

/** Returns the socket below any layers of TLS, whose byte counts include their overhead. */
export function tcpOf(socket: Socket): Socket {
  const { _parent: below } = socket as { _parent?: Socket | null };
  return below ? tcpOf(below) : socket;
}

/**
 * Uses the system's address order for the first dial, since it prefers what works here. Later dials rotate the first
 * address.
 */
function lookupInTurn(turn: number): LookupFunction {
  return (hostname, options, callback) => {
    lookup(hostname, { ...options, all: true }, (error, addresses) => {
      if (error !== null) return callback(error, []);
      callback(null, inTurn(addresses, turn));
    });
  };
}

/**
 * Moves the address for this turn to the front. DNS servers shuffle their answers, so without a fixed order some
 * addresses could go untried for a long time.
 */
export function inTurn(addresses: readonly LookupAddress[], turn: number): LookupAddress[] {
  if (turn === 0) return [...addresses];
  const first = addresses.toSorted((a, b) => (a.address < b.address ? -1 : 1))[turn % addresses.length];
  return addresses.toSorted((a, b) => Number(b === first) - Number(a === first));
}
