/**
 * Protocol detection on the peer's port, which serves plain HTTP, peer TLS and client TLS. The first bytes of a
 * connection show which one it is: a peer's ClientHello asks for a reserved server name (SNI) that no browser uses.
 */
import type { Server as HttpServer } from "node:http";
import type { Socket } from "node:net";
import type { Server as TlsServer } from "node:tls";
import { LINK_SUBPROTOCOL } from "@yarrow/protocol";
import { ignoreSocketError } from "../base/network/http-messages.ts";
import { inTurn } from "../base/concurrency/turns.ts";
import { PEER_SERVER_NAME } from "../members/peer-certificate.ts";
import type { EarlyRequests } from "./early-requests.ts";

const TLS_HANDSHAKE = 0x16;
/** Far larger than a real ClientHello. Buffering stops at this size. */
const CLIENT_HELLO_BYTES_MAX = 16 * 1024;
/** How long a connection may take to send its first bytes. It matches Node's timeout for request headers. */
const SILENT_MS = 60_000;

type Protocol = "http" | "websocket" | "peers" | "others";

export class ProtocolSniffer {
  readonly #accept: (socket: Socket) => void;
  readonly #early: EarlyRequests | undefined;
  readonly #tls = new Map<Protocol, TlsServer>();
  /** Connections that are still undetected or use TLS. The HTTP server does not track these. */
  readonly #held = new Set<Socket>();

  /** Create this before any other `connection` listener is added to the server. */
  constructor(server: HttpServer, early?: EarlyRequests) {
    this.#early = early;
    const asHttp = server.listeners("connection");
    this.#accept = (socket) => {
      for (const listener of asHttp) Reflect.apply(listener, server, [socket]);
    };
    server.removeAllListeners("connection");
    server.on("connection", (socket: Socket) => this.#take(socket));
  }

  /**
   * Routes connections to a TLS server that does not listen itself, and serves the HTTP inside them as usual. Until
   * this is called, clients' TLS is treated as malformed HTTP.
   */
  open(to: "peers" | "others", tls: TlsServer): void {
    tls.on("secureConnection", this.#accept);
    tls.on("tlsClientError", (_error, socket) => socket.destroy());
    this.#tls.set(to, tls);
  }

  /** Destroys the remaining connections, including TLS handshakes in progress. */
  close(): void {
    for (const socket of this.#held) socket.destroy();
  }

  #take(socket: Socket): void {
    this.#held.add(socket);
    socket.once("close", () => this.#held.delete(socket));
    detect(socket, (protocol) => {
      if (protocol === undefined) return void socket.destroy();
      if (protocol === "websocket") return this.#acceptInTurn(socket);
      if (protocol === "http" || !this.#early?.isStarting) return this.#route(socket, protocol);
      // The TLS servers do not exist yet.
      socket.on("error", ignoreSocketError);
      this.#early.hold(() => socket.destroyed || this.#route(socket, protocol));
    });
  }

  #route(socket: Socket, protocol: Protocol): void {
    const tls = this.#tls.get(protocol);
    // An HTTP error from a peer that is still starting would tell the other peer to go on without TLS.
    if (tls === undefined && protocol === "peers") return void socket.destroy();
    if (tls === undefined) {
      this.#held.delete(socket);
      return this.#accept(socket);
    }
    // As in any TLS server. Otherwise a client that leaves during the handshake would leave the connection half-open
    // forever.
    socket.allowHalfOpen = false;
    tls.emit("connection", socket);
  }

  /** Parsing thousands of handshakes at once would stall connected users. Links and other requests do not wait. */
  #acceptInTurn(socket: Socket): void {
    const ignore = (): void => {};
    socket.on("error", ignore);
    inTurn(() => {
      if (socket.destroyed) return;
      this.#held.delete(socket.off("error", ignore));
      this.#accept(socket);
    });
  }
}

/** Detects the protocol without consuming any bytes. Reports undefined if the connection ended or timed out. */
function detect(socket: Socket, tell: (protocol: Protocol | undefined) => void): void {
  let bytes: Buffer = Buffer.alloc(0);
  const end = (protocol: Protocol | undefined): void => {
    clearTimeout(timer);
    socket.off("readable", look).off("end", giveUp).off("error", giveUp).off("close", giveUp);
    if (protocol !== undefined) socket.unshift(bytes);
    tell(protocol);
  };
  const giveUp = (): void => end(undefined);
  const look = (): void => {
    const more = socket.read() as Buffer | null;
    if (more === null) return;
    bytes = bytes.length === 0 ? more : Buffer.concat([bytes, more]);
    if (bytes[0] !== TLS_HANDSHAKE) return end(isClientUpgrade(bytes.toString("latin1")) ? "websocket" : "http");
    const isWhole = bytes.length >= 5 && bytes.length >= 5 + bytes.readUInt16BE(3);
    if (isWhole || bytes.length > CLIENT_HELLO_BYTES_MAX) end(bytes.includes(PEER_SERVER_NAME) ? "peers" : "others");
  };
  const timer = setTimeout(giveUp, SILENT_MS);
  socket.on("readable", look).on("end", giveUp).on("error", giveUp).on("close", giveUp);
}

/** This only decides whether the request waits for its turn, so it may miss a header that arrives in a later packet. */
function isClientUpgrade(request: string): boolean {
  return /^upgrade: *websocket/im.test(request) && !request.includes(LINK_SUBPROTOCOL);
}
