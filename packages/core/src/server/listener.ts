/**
 * The peer's network listener. It accepts connections on the peer's own port, if it has one, and upgrade requests from
 * an embedding program's server. WebSocket requests go to `upgrades.ts`, and plain HTTP to the health checks and the
 * HTTP API.
 */
import { createServer } from "node:http";
import type { IncomingMessage, Server, ServerResponse } from "node:http";
import type { Socket } from "node:net";
import type { Duplex } from "node:stream";
import type { Server as TlsServer } from "node:tls";
import { YarrowError } from "@yarrow/protocol";
import { bind } from "../base/network/bind.ts";
import type { Binding } from "../base/network/bind.ts";
import { HELD_MAX } from "../sessions/rejections.ts";
import { FileLimit } from "../base/files/file-limit.ts";
import { formatHostPort, isLoopback, isWildcard } from "../base/network/host-port.ts";
import type { HostPort } from "../base/network/host-port.ts";
import type { LogLine } from "../base/monitoring/log.ts";
import { refuseUnreadable } from "../http/http.ts";
import { answerJson, ignoreSocketError, isEncrypted, targetOf } from "../base/network/http-messages.ts";
import type { Target } from "../base/network/http-messages.ts";
import { OTHER_CONNECTIONS_MAX, PROXY_IDLE_MS, REQUEST_GRACE_MS } from "../base/limits.ts";
import { PendingConnections } from "../base/network/pending-connections.ts";
import { DEFAULT_DELAYS } from "../base/time/delays.ts";
import type { Delays } from "../base/time/delays.ts";
import { tcpOf } from "../links/tcp.ts";
import { corsOfRefusal, isHealthCheck, isProbe, respondOpen } from "../http/open-routes.ts";
import type { OpenTargets } from "../http/open-routes.ts";
import { closeIfIdle } from "../http/idle-connections.ts";
import { unlessProgressing } from "../http/request-timeout.ts";
import { SessionLimit } from "../sessions/session-limit.ts";
import { ArrivingDevices } from "./arriving-devices.ts";
import { EarlyRequests } from "./early-requests.ts";
import { isSessionRequest } from "./http-sessions.ts";
import { LateRequests } from "./late-requests.ts";
import { ProtocolSniffer } from "./protocol-sniffer.ts";
import { Upgrades } from "./upgrades.ts";
import type { UpgradeTargets } from "./upgrades.ts";
import type { UpgradeOptions } from "../api/sessions.ts";

export interface ListenerTargets extends OpenTargets, UpgradeTargets {
  /** Called when a connection is rejected because of the open file limit. */
  readonly crowded?: (detail: string) => void;
  /** Whether the operator has named this address as a proxy. */
  readonly isProxy?: (address: string) => boolean;
  /** Serves a request if it is part of a client's sync, with or without authentication. Returns whether it is. */
  readonly respondToClient?: (request: IncomingMessage, response: ServerResponse, target: Target) => boolean;
}

export class Listener {
  readonly #address: HostPort | undefined;
  readonly #server: Server;
  readonly #tls: ProtocolSniffer;
  readonly #upgrades = new Upgrades();
  readonly #arrivals = new ArrivingDevices();
  readonly #early: EarlyRequests;
  readonly #requests: LateRequests;
  readonly #files: FileLimit;
  /**
   * Connections that arrived when too few file descriptors were left for clients. This is decided on arrival, because a
   * whole burst of connections is open before the first one sends its request.
   */
  readonly #late = new WeakSet<Socket>();
  /** Connections that have not sent a complete request yet. */
  readonly #pending = new PendingConnections<Socket>();
  #connections = 0;
  /** Node's `maxConnections` would drop a new connection before it could take the place of a pending one. */
  #connectionsMax = 0;
  readonly #onClose: (this: Socket) => void;
  #isForPeersOnly = false;
  #hasServedProxy = false;
  /** Whether clients must use TLS. Only health checks are then served without it. */
  #demandsTls = false;
  #targets: ListenerTargets | undefined;
  #binding: Binding | undefined;

  /** With an undefined `address`, the peer has no port of its own. */
  constructor(address: HostPort | undefined, limits: { readonly delays?: Delays; readonly files?: FileLimit } = {}) {
    const { delays = DEFAULT_DELAYS, files = new FileLimit() } = limits;
    this.#early = new EarlyRequests(delays.earlyRequestMs);
    this.#requests = new LateRequests(delays.lateRequestMs);
    this.#address = address;
    this.#files = files;
    const closed = (socket: Socket): void => {
      this.#connections--;
      this.#pending.delete(socket);
      this.#requests.delete(socket);
    };
    // One function serves all sockets, which saves a closure per client.
    this.#onClose = function () {
      closed(this);
    };
    this.#server = createServer((request, response) => this.#onRequest(request, response));
    this.#tls = new ProtocolSniffer(this.#server, this.#early);
    this.limitSessions(new SessionLimit());
    this.#server.on("connection", (socket) => this.#onConnection(socket));
    this.#server.on("upgrade", (request, socket, head) => this.#onUpgrade(request, socket, head));
    this.#server.on("timeout", closeIfIdle);
    this.#server.on("clientError", unlessProgressing(this.#server, refuseUnreadable));
  }

  /** Binds the port. Requests wait briefly for {@link serve}, and then get 503. Errors: YARROW_LISTEN_FAILED. */
  async listen(log?: (line: LogLine) => void): Promise<void> {
    if (this.#address !== undefined) this.#binding = await bind(this.#server, this.#address);
    if (this.isHidden) log?.({ level: "warn", message: HIDDEN, fields: { host: this.bound?.host } });
  }

  /** Enables TLS on the port, for other peers or for clients. The given server must not be listening itself. */
  openTls(to: "peers" | "others", server: TlsServer): void {
    this.#tls.open(to, server);
    if (to === "others") this.#demandsTls = true;
  }

  /** Refuses everything on the port but links and health checks. Loopback is no exception, since it may be a forwarder. */
  reserveForPeers(log: (line: LogLine) => void): void {
    this.#isForPeersOnly = true;
    log({ level: "info", message: PEERS_ONLY, fields: {} });
  }

  /** The bound address. Undefined before {@link listen}, or if the peer has no port. */
  get bound(): HostPort | undefined {
    return this.#binding?.address;
  }

  /** The URL for clients. Undefined if there is no bound address. */
  urlFor(hasTls: boolean): string | undefined {
    return this.bound && `${hasTls ? "wss" : "ws"}://${formatHostPort(this.bound)}`;
  }

  /** The default advertised address. A wildcard address cannot be advertised. */
  get ownAddresses(): readonly string[] {
    return this.bound === undefined || isWildcard(this.bound.host) ? [] : [`ws://${formatHostPort(this.bound)}`];
  }

  /**
   * Whether a host name other than localhost resolved only to loopback, as Debian's hosts file does for the machine's
   * own name.
   */
  get isHidden(): boolean {
    const { address, addresses = [] } = this.#binding ?? {};
    return address !== undefined && !isLoopback(address.host) && addresses.every(isLoopback);
  }

  /** Overrides the default session limit. Call it before {@link serve}. `others` allows further connections. */
  limitSessions(limit: SessionLimit, others = 0): void {
    this.#upgrades.limitSessions(limit);
    this.#connectionsMax = limit.max + HELD_MAX + OTHER_CONNECTIONS_MAX + others;
  }

  serve(targets: ListenerTargets): void {
    this.#targets = targets;
    this.#upgrades.serve(targets);
    this.#early.end();
  }

  /** Takes over an upgrade request from the embedding program's server. Errors: YARROW_CONFIG_INVALID. */
  handleUpgrade(
    request: IncomingMessage,
    socket: Duplex,
    head: Buffer,
    { name }: UpgradeOptions = {},
    space?: string,
  ): void {
    if (name !== undefined && typeof name !== "string")
      throw new YarrowError("YARROW_CONFIG_INVALID", "name of handleUpgrade must be a string");
    this.#upgrades.handle(request, socket, head, {
      endpoint: name === undefined ? "embedded" : "single-document",
      isCrowded: () => this.isCrowded(),
      name,
      space,
    });
  }

  /** Whether too few file descriptors are left to accept a client. Pass the socket if it arrived at this port. */
  isCrowded(socket?: Socket): boolean {
    if (socket !== undefined) return this.#late.has(socket);
    const isCrowded = this.#files.admits() !== "everybody";
    if (isCrowded) this.#targets?.crowded?.(this.#files.description);
    return isCrowded;
  }

  /** Starts a shared connection whose transport is not a WebSocket. Returns undefined if the peer has stopped. */
  share(...connection: Parameters<Upgrades["share"]>): ReturnType<Upgrades["share"]> {
    return this.#upgrades.share(...connection);
  }

  /** Closes the port, and resolves when the latest requests are answered. Returns undefined if it need not wait. */
  finishRequests(): Promise<void> | undefined {
    if (this.#targets === undefined) return undefined;
    if (this.#hasServedProxy) return this.#requests.accepted().then(() => this.#answerLatest());
    return this.#requests.hasUnanswered ? this.#answerLatest() : undefined;
  }

  /** Resolves when the latest requests are answered, and leaves the port open. */
  answerRequests(): Promise<void> {
    return this.#requests.answered(true);
  }

  #answerLatest(): Promise<void> {
    void this.#binding?.stop();
    return this.#requests.answered(this.#hasServedProxy);
  }

  /** Stops accepting connections, and leaves the open ones alone. */
  stopAccepting(): void {
    this.#targets = undefined;
    void this.#binding?.stop();
    this.#upgrades.stop();
    this.#early.end();
  }

  /** Closes the HTTP connections, and resolves when the port is free. */
  async close(): Promise<void> {
    const stopped = this.#binding?.stop();
    this.#early.end();
    this.#tls.close();
    this.#server.closeAllConnections();
    await stopped;
  }

  #onConnection(socket: Socket): void {
    this.#arrivals.noteConnection(socket);
    const admitted = this.#files.admits();
    const isFull = ++this.#connections > this.#connectionsMax || admitted === "nobody";
    if (isFull) (this.#pending.evict(REQUEST_GRACE_MS) ?? socket).destroy();
    this.#pending.add(socket.on("close", this.#onClose), socket.remoteAddress);
    this.#requests.add(socket);
    if (admitted === "everybody") return;
    this.#late.add(socket);
    this.#targets?.crowded?.(this.#files.description);
  }

  #onRequest(request: IncomingMessage, response: ServerResponse): void {
    const tcp = tcpOf(request.socket);
    this.#pending.delete(tcp);
    const target = targetOf(request);
    // A client that syncs over HTTP always has a poll open, and reconnects by itself.
    if (isSessionRequest(request.method, target.search)) this.#requests.delete(tcp);
    else this.#requests.add(tcp, response);
    const respond = (): void => this.#respond(request, response, target);
    if (this.#early.isStarting && !isProbe(request)) this.#early.hold(respond);
    else this.#arrivals.admit(tcp, target, respond);
  }

  #respond(request: IncomingMessage, response: ServerResponse, target: Target): void {
    if (this.#isForPeersOnly && !isHealthCheck(request, this.#targets?.hasSpaces))
      return answerJson(response, 403, { error: PEERS_ONLY }, corsOfRefusal(request, this.#targets));
    const { remoteAddress } = request.socket;
    if (remoteAddress !== undefined && this.#targets?.isProxy?.(remoteAddress)) {
      this.#hasServedProxy = true;
      keepAliveForProxy(request, response);
    }
    if (this.#lacksTls(request) && !isHealthCheck(request)) {
      // A preflight fails too, so that the browser does not go on to send a token in the clear.
      const headers = { upgrade: "TLS/1.3", connection: "Upgrade", ...corsOfRefusal(request, this.#targets) };
      return answerJson(response, 426, { error: TLS_REQUIRED }, headers);
    }
    if (this.#targets?.respondToClient?.(request, response, target) !== true)
      respondOpen(request, response, target, this.#targets);
  }

  #lacksTls({ socket }: IncomingMessage): boolean {
    return this.#demandsTls && !isEncrypted(socket);
  }

  #onUpgrade(request: IncomingMessage, socket: Duplex, head: Buffer): void {
    this.#pending.delete(tcpOf(request.socket));
    this.#requests.delete(tcpOf(request.socket));
    // Node has removed its own error listener by now.
    if (this.#early.isStarting) socket.on("error", ignoreSocketError);
    this.#early.hold(() => this.#upgrade(request, socket, head));
  }

  #upgrade(request: IncomingMessage, socket: Duplex, head: Buffer): void {
    this.#upgrades.handle(request, socket, head, {
      endpoint: "listener",
      clientRefusal: this.#isForPeersOnly ? PEERS_ONLY : this.#lacksTls(request) ? TLS_REQUIRED : undefined,
      isCrowded: (tcp) => this.isCrowded(tcp),
    });
  }
}

/**
 * A proxy answers 502 if the peer closes an idle connection just as it is reused, so the proxy must be the one to close
 * it. Other callers keep Node's five seconds, because their idle connections would take the place of sessions.
 */
function keepAliveForProxy({ socket }: IncomingMessage, response: ServerResponse): void {
  if (!response.shouldKeepAlive) return;
  response.setHeader("keep-alive", `timeout=${PROXY_IDLE_MS / 1_000}`);
  // Node's own listener runs first. It sets a timeout if the connection is now idle, and clears it at the next request.
  response.once("finish", () => {
    if (socket.timeout) socket.setTimeout(PROXY_IDLE_MS);
  });
}

const HIDDEN =
  "the listen host name resolves to a loopback address, which other machines cannot reach; use this machine's IP address or 0.0.0.0";
const PEERS_ONLY =
  "this port serves only other peers and health checks, because clients need authentication and TLS; to serve clients, use --auth with --tls-cert or --behind-proxy (options authorize, tls, behindProxy)";
const TLS_REQUIRED = "this address requires TLS; use https:// or wss://";
