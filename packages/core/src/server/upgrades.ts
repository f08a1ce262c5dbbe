/**
 * Handles WebSocket upgrade requests, from the peer's own port or from an embedding program's server. A request with
 * the link subprotocol is a peer link, and one with the channels subprotocol is a shared connection. Any other is a client session, whose document name is the path unless the
 * program has chosen one.
 *
 * No session or link is created before the connection has been admitted.
 */
import type { IncomingMessage } from "node:http";
import type { Socket } from "node:net";
import type { Duplex } from "node:stream";
import { CHANNELS_SUBPROTOCOL } from "@yarrow/client/wire";
import { LINK_SUBPROTOCOL } from "@yarrow/protocol";
import type { WebSocket } from "ws";
import {
  answerJson,
  answerPlainly,
  asksForWebSocket,
  declineUpgrade,
  ignoreSocketError,
  targetOf,
} from "../base/network/http-messages.ts";
import { WebSocketServer } from "../base/network/ws-library.ts";
import { LINK_SOCKET_FRAME_BYTES_MAX, SESSION_FRAME_BYTES_MAX } from "../base/limits.ts";
import type { AskingRequest } from "../api/auth.ts";
import { inTurn } from "../base/concurrency/turns.ts";
import { readToken, SESSION_SUBPROTOCOL } from "../auth/authorize.ts";
import type { Grant, Refused } from "../auth/authorize.ts";
import { HeldReports } from "../auth/held-reports.ts";
import {
  backsOff,
  CLOSE_DENIED,
  CLOSE_EXPIRED,
  CLOSE_GOING_AWAY,
  CLOSE_NAME_INVALID,
  CLOSE_TRY_LATER,
  Denials,
  refusalByDisk,
} from "../sessions/rejections.ts";
import type { Denial, Refusal } from "../sessions/rejections.ts";
import type { TransferGiver } from "../database-transfer/index.ts";
import { DECLINED, readRequest } from "../database-transfer/index.ts";
import { LINK_REFUSED, TLS_DEMAND } from "../links/dial-failure.ts";
import type { IncomingEndpoint, LinkVerdict } from "../links/link-guard.ts";
import { nameFromPath, nameProblem } from "../base/text/document-name.ts";
import { speaksHocuspocus } from "../sessions/hocuspocus-frames.ts";
import { HocuspocusSocket } from "../sessions/hocuspocus-socket.ts";
import { SessionLimit } from "../sessions/session-limit.ts";
import type { Authentication } from "../sessions/authentication.ts";
import { TOO_MANY_ATTEMPTS } from "../auth/failed-attempts.ts";
import { SessionWebSocket } from "../sessions/session-web-socket.ts";
import { FirstFrames } from "../sessions/first-frame.ts";
import type { SharedConnection, SharedConnectionParts, Transport } from "../sessions/shared-connection.ts";
import { SharedConnections } from "../sessions/shared-connections.ts";
import { DISK_STALLED } from "../store/durability/disk-stall.ts";
import type { SessionSockets } from "../sessions/session-sockets.ts";

/** The parts of a peer that admit links and take them over. */
export interface LinkTargets {
  readonly admitLink: (request: IncomingMessage, endpoint: IncomingEndpoint) => Promise<LinkVerdict>;
  readonly openLink: (webSocket: WebSocket, socket: Socket, verdict: LinkVerdict) => void;
  readonly transfers: Pick<TransferGiver, "refusal" | "give">;
  /** Whether a link must use peer TLS but this socket does not. */
  readonly needsPeerTls?: (socket: Socket, endpoint: IncomingEndpoint) => boolean;
  /** Whether the peer's disk is stalled. */
  readonly isStalled?: () => boolean;
}

/** Decides which documents a client connection can reach, on a peer with spaces. */
export interface ClientRouter {
  /** Finds the document that a request names, and the space to which its connection is confined, if any. */
  locate(request: AskingRequest, via: Place): { readonly name: string; readonly space: string | undefined };
  /** Returns why a document cannot be opened. It reveals which spaces exist, so call it only after authentication. */
  refusal(name: string, space: string | undefined): Refusal | undefined;
}

/** The parts of the peer that admit connections and take them over. */
export interface UpgradeTargets {
  readonly sessionSockets: Pick<SessionSockets, "size" | "open" | "receive" | "end" | "allow" | "rejectTooLarge">;
  /** Returns the peer that a link is for, or why there is none. Undefined while that peer is not running. */
  readonly linkTargets: (request: IncomingMessage, via: Endpoint) => LinkTargets | string | undefined;
  /** Undefined without spaces. */
  readonly router?: ClientRouter | undefined;
  /** Why the peer's disk keeps clients out, if it does. With spaces, the router refuses their documents instead. */
  readonly diskRefusal?: (() => string | undefined) | undefined;
  /** A connection that was admitted during the initial sync may ask for documents after a login has become known. */
  readonly loginRefusal?: () => string | undefined;
  /** What a device is told when it opens a document that is not refused. */
  readonly identityOf: (user: string | undefined, name: string, space: string | undefined) => string;
  /** Returns why a client is rejected before authentication, or undefined. */
  readonly clientRefusal: (request: IncomingMessage, endpoint: IncomingEndpoint) => string | undefined;
  /** Returns the client's address. */
  readonly clientOf: (request: IncomingMessage) => string | undefined;
  /** Reports an invalid document name to the operator, since a web page does not show the reason. */
  readonly nameRefused?: (problem: string, address: string) => void;
  /** Undefined if clients are not authenticated. */
  readonly authentication?: Authentication | undefined;
  /** False rejects the Hocuspocus protocol and shared connections, which name documents inside the connection. */
  readonly hocuspocus?: boolean;
}

/** Describes the endpoint at which a request arrived. */
export interface Endpoint {
  readonly endpoint: IncomingEndpoint;
  /** Set if the endpoint accepts no client on this connection. Links are unaffected. */
  readonly clientRefusal?: string | undefined;
  /** Whether too few file descriptors are left to accept a client. */
  readonly isCrowded: (socket: Socket) => boolean;
  /** The document name. If undefined, it is taken from the path. */
  readonly name?: string | undefined;
  /** Set if the program has confined the connection to one space. */
  readonly space?: string | undefined;
}

/** The part of an endpoint that decides which documents a client can reach. */
export type Place = Pick<Endpoint, "endpoint" | "name" | "space">;

/** A client connection that may become a session. */
interface PendingClient {
  readonly request: IncomingMessage;
  readonly socket: Socket;
  readonly head: Buffer;
  readonly name: string;
  /** Set if the program has restricted the connection to this document. */
  readonly onlyName: string | undefined;
  /** Set if the connection is confined to this space. */
  readonly space: string | undefined;
  /** What the answer of `authorize` for `name` has to report, if the client turns out to use that name. */
  reports?: HeldReports;
  readonly address: string;
}

export class Upgrades {
  readonly #sessions: WebSocketServer;
  readonly #links: WebSocketServer;
  readonly #channels: WebSocketServer;
  readonly #connections = new SharedConnections();
  readonly #denials = new Denials();
  /** Clients that are waiting for `authorize`. They count towards the session limit. */
  readonly #asking = new Set<PendingClient>();
  /** Connections that will be rejected, unless their first frame shows that a token will follow. */
  readonly #undecided = new FirstFrames();
  /** Hocuspocus connections, each of which multiplexes many documents. */
  readonly #shared = new Set<HocuspocusSocket>();
  /** The proof header for the response to each admitted link request. */
  readonly #replies = new WeakMap<IncomingMessage, readonly string[]>();
  #limit = new SessionLimit();
  #targets: UpgradeTargets | undefined;

  constructor() {
    const common = { noServer: true, perMessageDeflate: false, clientTracking: false } as const;
    this.#sessions = new WebSocketServer({
      ...common,
      WebSocket: SessionWebSocket,
      maxPayload: SESSION_FRAME_BYTES_MAX,
      handleProtocols: ([...offered]) => (offered.includes(SESSION_SUBPROTOCOL) ? SESSION_SUBPROTOCOL : offered[0]!),
    });
    this.#channels = new WebSocketServer({
      ...common,
      WebSocket: SessionWebSocket,
      maxPayload: SESSION_FRAME_BYTES_MAX,
      handleProtocols: () => CHANNELS_SUBPROTOCOL,
    });
    this.#links = new WebSocketServer({
      ...common,
      maxPayload: LINK_SOCKET_FRAME_BYTES_MAX,
      handleProtocols: () => LINK_SUBPROTOCOL,
    });
    this.#links.on("headers", (headers, request) => {
      const reply = this.#replies.get(request);
      if (reply !== undefined) headers.push(...reply);
    });
  }

  limitSessions(limit: SessionLimit): void {
    this.#limit = limit;
  }

  serve(targets: UpgradeTargets): void {
    this.#targets = targets;
  }

  /** Stops admitting connections, and rejects those that are still being admitted. */
  stop(): void {
    this.#targets = undefined;
    this.#denials.close();
    this.#undecided.close();
    this.#connections.stop();
    for (const shared of this.#shared) shared.stop();
    for (const { request, socket } of this.#asking) refuseForNow(request, socket, "the peer is stopping");
    this.#asking.clear();
  }

  handle(request: IncomingMessage, duplex: Duplex, head: Buffer, via: Endpoint): void {
    // An HTTP/1.1 server only has `net` and `tls` sockets.
    const socket = duplex as Socket;
    // An HTTP/1.1 client may offer another protocol, such as HTTP/2, with any request.
    if (!asksForWebSocket(request)) return declineUpgrade(request, socket);
    socket.on("error", ignoreSocketError);
    const targets = this.#targets;
    if (targets === undefined) return refuseForNow(request, socket, "the peer is starting or stopping");
    const protocols = (request.headers["sec-websocket-protocol"] ?? "").split(",").map((protocol) => protocol.trim());
    if (protocols.includes(LINK_SUBPROTOCOL)) return void this.#openLink(request, socket, head, via, targets);
    inTurn(() => this.#openClient(request, socket, head, via, protocols));
  }

  #openClient(
    request: IncomingMessage,
    socket: Socket,
    head: Buffer,
    via: Endpoint,
    protocols: readonly string[],
  ): void {
    const targets = this.#targets;
    if (targets === undefined) return refuseForNow(request, socket, "the peer is stopping");
    const error = via.clientRefusal ?? targets.clientRefusal(request, via.endpoint);
    if (error !== undefined)
      return answerPlainly(request, socket, (_asked, response) => answerJson(response, 403, { error }));
    const diskRefusal = targets.diskRefusal?.();
    // An HTTP error makes a provider back off, whereas it reconnects at once after a close code.
    if (diskRefusal !== undefined) return refuseForNow(request, socket, diskRefusal);
    if (via.isCrowded(socket)) return refuseForNow(request, socket, "too many files are open");
    if (!this.#limit.admits(targets.sessionSockets.size + this.#asking.size))
      return refuseForNow(request, socket, "too many sessions");
    const address = targets.clientOf(request) ?? "";
    // Otherwise the client sees another subprotocol, and opens a WebSocket for each document.
    if (protocols.includes(CHANNELS_SUBPROTOCOL) && via.name === undefined && targets.hocuspocus !== false) {
      return this.#channels.handleUpgrade(request, socket, head, (webSocket) => {
        socket.off("error", ignoreSocketError);
        this.#connections.openWebSocket(this.#partsOf(request, address, via, targets), webSocket as SessionWebSocket);
      });
    }
    const { name, space } = locate(request, via, targets);
    this.#receive({ request, socket, head, name, onlyName: via.name, space, address }, targets);
  }

  /** Starts a shared connection on another transport, for a request that has passed the origin and address checks. */
  share(request: AskingRequest, address: string, via: Place, transport: Transport): SharedConnection | undefined {
    return this.#targets && this.#connections.open(this.#partsOf(request, address, via, this.#targets), transport);
  }

  #partsOf(request: AskingRequest, address: string, via: Place, targets: UpgradeTargets): SharedConnectionParts {
    const { sessionSockets: sessions, authentication } = targets;
    const { name, space } = locate(request, via, targets);
    return {
      request,
      name,
      address,
      authentication,
      sessions,
      hasRoom: () => this.#limit.admits(sessions.size + this.#asking.size),
      refusal: (asked) => refusalOf(asked, space, targets),
      identityOf: (user, asked) => targets.identityOf(user, asked, space),
      nameRefused: (problem) => targets.nameRefused?.(problem, address),
    };
  }

  async #openLink(
    request: IncomingMessage,
    socket: Socket,
    head: Buffer,
    via: Endpoint,
    all: UpgradeTargets,
  ): Promise<void> {
    const targets = all.linkTargets(request, via);
    if (targets === undefined) return refuseForNow(request, socket, "the space is not running");
    if (typeof targets === "string") return refuseLinkForNow(request, socket, targets);
    const verdict = await targets.admitLink(request, via.endpoint);
    const { refusal, reply } = verdict;
    if (this.#targets === undefined) return refuseForNow(request, socket, "the peer is stopping");
    if (refusal !== undefined) return refuseLink(request, socket, refusal);
    if (targets.isStalled?.()) return refuseForNow(request, socket, DISK_STALLED);
    if (targets.needsPeerTls?.(socket, via.endpoint) === true) return demandTls(request, socket);
    const transfer = readRequest(request);
    const asked = transfer && { request: transfer, upgrade: request, verdict };
    const declined = asked && targets.transfers.refusal(asked);
    if (declined !== undefined) return refuseLinkForNow(request, socket, DECLINED + declined);
    if (reply !== undefined) this.#replies.set(request, reply);
    this.#links.handleUpgrade(request, socket, head, (webSocket) => {
      socket.off("error", ignoreSocketError);
      if (asked === undefined) targets.openLink(webSocket, socket, verdict);
      else targets.transfers.give(webSocket, asked);
    });
  }

  #receive(client: PendingClient, { authentication, nameRefused }: UpgradeTargets): void {
    const problem = nameProblem(client.name);
    // Repeats are grouped by address alone. Another client behind that address is rejected anyway, only with a delay.
    if (problem !== undefined)
      return this.#deny(
        client,
        { code: CLOSE_NAME_INVALID, reason: problem, same: [client.address] },
        (isNews) => isNews && nameRefused?.(problem, client.address),
      );
    if (authentication === undefined) return this.#denyMisrouted(client) ? undefined : this.#admit(client, undefined);
    const { request, socket, name, address } = client;
    const { grants, attempts, users } = authentication;
    if (!attempts.mayTry(address)) return refuseForNow(request, socket, TOO_MANY_ATTEMPTS, 429);
    this.#asking.add(client);
    const reports = new HeldReports(request);
    client.reports = reports;
    void grants.ask(request, name, (answer) => {
      reports.answered();
      // The peer has stopped in the meantime and has already answered.
      if (!this.#asking.delete(client)) return;
      if (!answer.granted) return this.#deny(client, denialOf(answer, client), () => attempts.refused(answer, address));
      if (this.#denyMisrouted(client)) return;
      const tooMuch = users.refuseSession(answer, name);
      if (tooMuch === undefined) this.#admit(client, answer);
      else refuseForNow(request, socket, tooMuch, 429);
    });
  }

  /** Rejects a client whose document cannot be served here. Returns whether it did. */
  #denyMisrouted(client: PendingClient): boolean {
    const { name, space, address } = client;
    const refusal = this.#targets && refusalOf(name, space, this.#targets);
    if (refusal !== undefined) this.#deny(client, { ...refusal, same: [name, address] });
    return refusal !== undefined;
  }

  #admit(client: PendingClient, grant: Grant | undefined): void {
    const { request, socket, head, name, address } = client;
    this.#sessions.handleUpgrade(request, socket, head, (webSocket) => {
      socket.off("error", ignoreSocketError);
      if (this.#targets === undefined) return webSocket.close(CLOSE_GOING_AWAY);
      const { sessionSockets, authentication } = this.#targets;
      // Registered before the session's own listener, so the session has ended before it would see a Hocuspocus frame.
      webSocket.once("message", (first: Buffer, isBinary: boolean) => {
        if (!isBinary || !speaksHocuspocus(first)) return client.reports?.release();
        sessionSockets.end(id);
        this.#serveHocuspocus(client, webSocket, first);
      });
      const path = targetOf(request).path.slice(1);
      if (nameFromPath(`/${path}`) === name) (webSocket as SessionWebSocket).path = path;
      (webSocket as SessionWebSocket).backsOff = backsOff(request);
      const id = sessionSockets.open(webSocket, socket, name, address, grant);
      if (grant !== undefined) authentication?.grants.hold(id, request, name, grant);
    });
  }

  /** Switches the connection to the Hocuspocus protocol, where each document has its own token. */
  #serveHocuspocus(
    { request, socket, address, onlyName, space }: PendingClient,
    webSocket: WebSocket,
    first: Buffer,
  ): void {
    const targets = this.#targets;
    if (targets === undefined) return webSocket.close(CLOSE_GOING_AWAY);
    if (targets.hocuspocus === false) {
      const reason = "the Hocuspocus protocol is disabled on this peer";
      return void this.#denials.deny(webSocket, { code: CLOSE_DENIED, reason, same: [address, reason] });
    }
    const { sessionSockets: sessions, authentication } = targets;
    const hasRoom = (): boolean => this.#limit.admits(sessions.size + this.#asking.size);
    const shared = new HocuspocusSocket({
      webSocket: webSocket as SessionWebSocket,
      socket,
      request,
      address,
      onlyName,
      authentication,
      sessions,
      hasRoom,
      refusal: (name) => refusalOf(name, space, targets),
    });
    this.#shared.add(shared);
    webSocket.once("close", () => this.#shared.delete(shared));
    shared.receive(first);
  }

  /**
   * Rejects a client. One without a token or a name may be a Hocuspocus provider, which sends both in its first frame,
   * so the rejection waits for that. A path that is only a space counts as no name.
   */
  #deny(client: PendingClient, denial: Denial, told: (isNews: boolean) => unknown = () => undefined): void {
    const { request, socket, head, space } = client;
    const name = space !== undefined && [space, `${space}/`].includes(client.name) ? "" : client.name;
    const isDecided = name !== "" && readToken(request) !== undefined;
    // The client may have given up on a slow hook, in which case there is no upgrade.
    if (isDecided) client.reports?.release();
    const deny = (webSocket: WebSocket): void => {
      client.reports?.release();
      told(this.#denials.deny(webSocket, denial));
    };
    this.#sessions.handleUpgrade(request, socket, head, (webSocket) => {
      socket.off("error", ignoreSocketError);
      (webSocket as SessionWebSocket).backsOff = backsOff(request);
      if (isDecided) return deny(webSocket);
      const isUnlikely = this.#targets?.hocuspocus === false || (name !== "" && denial.code === CLOSE_NAME_INVALID);
      this.#undecided.await(webSocket, isUnlikely, (first) =>
        speaksHocuspocus(first) ? this.#serveHocuspocus(client, webSocket, first) : deny(webSocket),
      );
    });
  }
}

function locate(request: AskingRequest, via: Place, { router }: UpgradeTargets): ReturnType<ClientRouter["locate"]> {
  return router?.locate(request, via) ?? { name: via.name ?? nameFromPath(targetOf(request).path), space: undefined };
}

function refusalOf(name: string, space: string | undefined, targets: UpgradeTargets): Refusal | undefined {
  const reason = targets.loginRefusal?.();
  if (reason !== undefined) return { code: CLOSE_TRY_LATER, reason };
  return refusalByDisk(targets.diskRefusal?.()) ?? targets.router?.refusal(name, space);
}

function denialOf({ because, reason }: Refused, { request, name, address }: PendingClient): Denial {
  const { authorization, cookie, "sec-websocket-protocol": protocol } = request.headers;
  const same = [name, address, request.url, authorization, cookie, protocol];
  return { code: because === "denied" ? CLOSE_DENIED : CLOSE_EXPIRED, reason, same };
}

/** Dialling peers log only the status line, so it names the cause too. */
function refuseLink(request: IncomingMessage, socket: Socket, error: string): void {
  answerPlainly(request, socket, (_asked, response) => {
    response.statusMessage = LINK_REFUSED.message;
    answerJson(response, LINK_REFUSED.status, { error });
  });
}

/** The explanation is in the status line, for the same reason. */
function refuseLinkForNow(request: IncomingMessage, socket: Socket, error: string): void {
  answerPlainly(request, socket, (_asked, response) => {
    response.statusMessage = error;
    answerJson(response, 421, { error });
  });
}

/** The explanation is in the status line, because many clients print only that. */
function demandTls(request: IncomingMessage, socket: Socket): void {
  answerPlainly(request, socket, (_asked, response) => {
    response.statusMessage = "this peer requires peer TLS for links; upgrade the connecting peer";
    const error = response.statusMessage;
    answerJson(response, TLS_DEMAND.status, { error }, { upgrade: TLS_DEMAND.upgrade, connection: "Upgrade" });
  });
}

/** Rejects a request temporarily. Clients retry after any HTTP error status. */
function refuseForNow(request: IncomingMessage, socket: Socket, error: string, status: 429 | 503 = 503): void {
  const headers = { "retry-after": status === 429 ? "30" : "1" };
  answerPlainly(request, socket, (_asked, response) => answerJson(response, status, { error }, headers));
}
