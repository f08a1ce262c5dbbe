/**
 * Binds an HTTP server to every address of a host name. A name such as `localhost` has both an IPv4 and an IPv6
 * address, and a server on only one would be unreachable for clients that pick the other.
 */
import { lookup } from "node:dns/promises";
import { createServer as createHttpServer } from "node:http";
import type { Server as HttpServer } from "node:http";
import { createServer, isIP } from "node:net";
import type { AddressInfo, Server } from "node:net";
import { YarrowError } from "@yarrow/protocol";
import { codeOf, messageOf } from "../errors/error-message.ts";
import { RUNTIME } from "../runtime.ts";
import { formatHostPort } from "./host-port.ts";
import type { HostPort } from "./host-port.ts";

export interface Binding {
  /** The host as it was given, and the port that was bound. */
  readonly address: HostPort;
  /** The addresses that the host resolves to on this machine. */
  readonly addresses: readonly string[];
  /** Stops accepting connections. Resolves when the last connection has closed and the port is free. */
  readonly stop: () => Promise<void>;
}

/** The error codes for an address that this machine does not have. */
const NOT_HERE = ["EADDRNOTAVAIL", "EAFNOSUPPORT"];
const HINTS: Readonly<Record<string, string>> = {
  EADDRINUSE: "Another process is using this port. Choose another port, or port 0 for any free one.",
  EACCES:
    "Ports below 1024 are reserved for root. Choose another port, or add AmbientCapabilities=CAP_NET_BIND_SERVICE to the service's systemd unit.",
};
/**
 * Connections that may wait to be accepted. The system lowers this to its own limit (`net.core.somaxconn` on Linux).
 * With Node's default of 511, most of a wave of returning clients is dropped and retries only after 1 s or more.
 */
const BACKLOG = 65_535;
/** Attempts to find a free port. A port that is free in one address family may be taken in the other. */
const FREE_PORTS_TRIED_MAX = 20;
/**
 * On a port of its own, Bun's HTTP server reads each connection at once, so the peer could never detect TLS there. In
 * older versions of Bun, it cannot take a connection from another server.
 */
const ONLY_FEEDERS_LISTEN = RUNTIME === "bun" && createHttpServer().listenerCount("connection") > 0;

/** `purpose` identifies the listener in the error message. Errors: YARROW_LISTEN_FAILED. */
export async function bind(server: HttpServer, asked: HostPort, purpose = ""): Promise<Binding> {
  let failure: unknown;
  for (let tried = 0; tried < FREE_PORTS_TRIED_MAX; tried++) {
    try {
      return await bindAll(server, asked, await addressesOf(asked.host));
    } catch (error) {
      failure = error;
      if (asked.port !== 0 || codeOf(error) !== "EADDRINUSE") break;
    }
  }
  const hint = HINTS[codeOf(failure) ?? ""];
  const reason = messageOf(failure);
  const message = `cannot listen on ${formatHostPort(asked)}${purpose}: ${reason}`;
  throw new YarrowError("YARROW_LISTEN_FAILED", message, { cause: failure, hint });
}

async function addressesOf(host: string): Promise<readonly string[]> {
  if (isIP(host) !== 0) return [host];
  // Use both loopback addresses, whatever the hosts file says.
  if (host === "localhost") return ["127.0.0.1", "::1"];
  return [...new Set((await lookup(host, { all: true })).map(({ address }) => address))];
}

async function bindAll(server: HttpServer, { host, port }: HostPort, addresses: readonly string[]): Promise<Binding> {
  const bound: Server[] = [];
  let free = port;
  let missing: unknown;
  for (const address of addresses) {
    const next = bound.length === 0 && !ONLY_FEEDERS_LISTEN ? server : feeder(server);
    try {
      await listen(next, free, address);
      bound.push(next);
      free = (next.address() as AddressInfo).port;
    } catch (error) {
      if (NOT_HERE.includes(codeOf(error) ?? "")) missing = error;
      else {
        await stopAll(bound);
        throw error;
      }
    }
  }
  // `::` stands for every address of both families. Where the kernel has no IPv6, that leaves those of IPv4.
  if (bound.length === 0 && host === "::") return bindAll(server, { host: "0.0.0.0", port }, ["0.0.0.0"]);
  if (bound.length === 0) throw missing;
  if (ONLY_FEEDERS_LISTEN) {
    // The event starts the server's timeouts for requests. Closing it ends them and its idle connections.
    server.emit("listening");
    bound.push(server);
  }
  let stopped: Promise<void> | undefined;
  return { address: { host, port: free }, addresses, stop: () => (stopped ??= stopAll(bound)) };
}

/** Creates a TCP server that passes its connections to the HTTP server. */
function feeder(server: HttpServer): Server {
  const made = createServer({ allowHalfOpen: true, noDelay: true }, (socket) => void server.emit("connection", socket));
  made.maxConnections = server.maxConnections;
  return made;
}

function listen(server: Server, port: number, host: string): Promise<void> {
  return new Promise((resolve, reject) => {
    server.once("error", reject);
    server.listen({ port, host, backlog: BACKLOG }, () => {
      // Once the server listens, an error (such as running out of descriptors) affects one connection, which the client
      // retries.
      server.off("error", reject).on("error", () => undefined);
      resolve();
    });
  });
}

async function stopAll(servers: readonly Server[]): Promise<void> {
  await Promise.all(servers.map((server) => new Promise<void>((resolve) => server.close(() => resolve()))));
}
