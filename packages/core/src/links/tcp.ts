/** The TCP connection below a link. A host name may resolve to several peers, so each dial starts with another address. */
import { lookup } from "node:dns";
import type { LookupAddress } from "node:dns";
import { connect } from "node:net";
import type { LookupFunction, Socket } from "node:net";
import type { HostPort } from "../base/network/host-port.ts";

/** Starts connecting. `turn` counts the earlier dials, and each address but the last gets `addressTimeoutMs`. */
export function connectInTurn(to: HostPort, turn: number, addressTimeoutMs: number): Socket {
  return connect({
    ...to,
    noDelay: true,
    lookup: lookupInTurn(turn),
    autoSelectFamily: true,
    autoSelectFamilyAttemptTimeout: addressTimeoutMs,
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
      const ordered = inTurn(addresses, turn);
      if (options.all === true) callback(null, ordered);
      else callback(null, ordered[0]!.address, ordered[0]!.family);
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
