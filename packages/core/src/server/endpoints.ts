/**
 * Wires the peer's public endpoints: its own port, and the entry points for an embedding program's server. Each gets
 * its admission guard, origin check and TLS here. The policy itself is in `auth/admission.ts`.
 */
import type { IncomingMessage, ServerResponse } from "node:http";
import { describeMissing, MARK_NAMES, PROTECTIONS, YarrowError } from "@yarrow/protocol";
import { REPLICA_DEFAULTS } from "@yarrow/replica";
import type { ReplicaConfig } from "@yarrow/replica";
import type { Authorize } from "../api/auth.ts";
import type { Peer } from "../api/peer.ts";
import type { PeerStatus } from "../api/status.ts";
import { ClientGuard } from "../auth/admission-guard.ts";
import { OriginGuard } from "../auth/origins.ts";
import type { Proxies } from "../auth/proxies.ts";
import type { Certificate } from "../base/network/certificate.ts";
import type { Target } from "../base/network/http-messages.ts";
import type { LogLine } from "../base/monitoring/log.ts";
import { SPACES_MAX } from "../scopes/space-name.ts";
import { corsHeaders } from "../http/cors.ts";
import { errorReply, jsonReply } from "../http/error-reply.ts";
import { answerFetch } from "../http/fetch.ts";
import { serve } from "../http/http.ts";
import { respond } from "../http/api.ts";
import type { HttpRequest } from "../http/respond.ts";
import { Reply } from "../http/reply.ts";
import { ServiceGuard } from "../http/service-guard.ts";
import { splitSpacePath } from "../http/space-path.ts";
import type { PeerTls } from "../members/peer-tls.ts";
import { SessionLimit } from "../sessions/session-limit.ts";
import type { Backend } from "./backend.ts";
import { HttpSessions, isSessionRequest } from "./http-sessions.ts";
import type { Listener } from "./listener.ts";
import type { LinkTargets } from "./upgrades.ts";
import { serveWebTls } from "./web-tls.ts";

interface EndpointOptions {
  readonly authorize: Authorize | undefined;
  readonly allowOrigins: readonly string[] | undefined;
  readonly insecure: boolean;
  readonly insecureLinks: boolean;
  readonly isForPeersOnly: boolean;
  readonly config: Partial<ReplicaConfig>;
  readonly proxies: Proxies;
  readonly tls: Certificate | undefined;
  readonly maxSessions: number;
  readonly hocuspocus: boolean;
  readonly log: (line: LogLine) => void;
}

export interface EndpointParts {
  readonly options: EndpointOptions;
  readonly listener: Listener;
  readonly credentials: { readonly tls: PeerTls };
  readonly clock: () => number;
}

interface Guards {
  readonly endpoint: "listener" | "embedded";
  readonly origins: OriginGuard;
  readonly clients: ClientGuard;
  readonly http: ServiceGuard;
}

const HTTP_SYNC_DISABLED = "sync over HTTP is disabled on this peer, together with the Hocuspocus protocol";

/** Rejected connections come in bursts. A burst is reported as one problem, which ends after this much quiet. */
const BURST_MS = 60_000;

/** Further connections that the port accepts with spaces, each of which has its own links. */
const SPACE_LINKS_MAX = 8 * SPACES_MAX;

const UPGRADE_LOST =
  "WebSocket requests arrive without their Upgrade and Connection headers; configure the proxy to forward them";

export class Endpoints {
  readonly #parts: EndpointParts;
  readonly #backend: Backend;
  readonly #peer: Peer;
  /** Guards HTTP requests from the embedding program's server. Undefined until {@link open}. */
  #embedded: Guards | undefined;
  readonly #httpSessions = new HttpSessions();
  #stopTls: (() => void) | undefined;

  constructor(parts: EndpointParts, backend: Backend, peer: Peer) {
    this.#peer = peer;
    this.#backend = backend;
    this.#parts = parts;
  }

  /** Starts accepting clients and links. Call it once the engine can serve them. */
  open(): void {
    const { options, listener, clock } = this.#parts;
    const backend = this.#backend;
    const { problems, authentication, router } = backend;
    const { log, proxies } = options;
    const links = (options.config.linksMax ?? REPLICA_DEFAULTS.linksMax) + (router === undefined ? 0 : SPACE_LINKS_MAX);
    listener.limitSessions(new SessionLimit({ ...options, clock }), links);
    if (options.isForPeersOnly) listener.reserveForPeers(log);
    this.#openTls();
    const own = this.#guards("listener");
    const embedded = this.#guards("embedded");
    this.#embedded = embedded;
    const serveOwn = (request: IncomingMessage, response: ServerResponse, target: Target): void =>
      void serve(request, response, (asked, gone) => this.#respond(own, asked, gone, undefined), target);
    listener.serve({
      refusal: (headers) => own.origins.refusal(headers),
      clientRefusal: (request, endpoint) => (endpoint === "listener" ? own : embedded).clients.refusal(request),
      linkTargets: (request, via) => {
        const targets = backend.linkTargets(request, via);
        const { origins } = via.endpoint === "listener" ? own : embedded;
        return typeof targets !== "object" ? targets : checkingOrigin(targets, origins);
      },
      clientOf: (request) => proxies.clientOf(request),
      isProxy: (address) => proxies.isProxy(address),
      authentication,
      router,
      hasSpaces: router !== undefined,
      notReady: (maxLagMs, space) => backend.notReady(maxLagMs, space) ?? this.#missingProtection(space),
      loginRefusal: () => (backend.lacksLogin() ? describeMissing("auth") : undefined),
      measureLag: backend.measureLag,
      diskRefusal: backend.diskRefusal,
      identityOf: backend.identityOf,
      writers: (space) => describeWriters(backend.writers(space)),
      // Without authentication, the port lets a client open a document by name, but not list all documents.
      respond: authentication === undefined ? undefined : serveOwn,
      respondToClient: (request, response, target) => {
        const { path, search } = target;
        // A client that may open a document by name may also learn its new name.
        const isRead = request.method === "GET" || request.method === "OPTIONS";
        const isAboutRename =
          isRead && (router === undefined ? path : splitSpacePath(path).path).startsWith("/rename/");
        const isOfClient = isAboutRename || isSessionRequest(request.method, search);
        if (isOfClient) serveOwn(request, response, target);
        return isOfClient;
      },
      sessionSockets: backend.sessions,
      hocuspocus: options.hocuspocus,
      nameRefused: (reason, address) =>
        log({ level: "warn", message: "a client requested an invalid document name", fields: { reason, address } }),
      upgradeLost: () => problems.report("proxy", UPGRADE_LOST, BURST_MS),
      crowded: (detail) => problems.report("files", detail, BURST_MS),
    });
  }

  handleRequest(request: IncomingMessage, response: ServerResponse, space?: string): void {
    const guards = this.#embedded;
    void serve(request, response, (asked, gone) => this.#respond(guards, asked, gone, space));
  }

  fetch(request: Request, space?: string): Promise<Response> {
    return answerFetch(request, (asked, gone) => this.#respond(this.#embedded, asked, gone, space));
  }

  stopAccepting(): void {
    this.#httpSessions.stop();
  }

  /** Stops watching the certificate files. */
  close(): void {
    this.#stopTls?.();
  }

  /** One space that lacks a protection is enough, because a rolling update must stop at the first such process. */
  #missingProtection(space: string | undefined): string | undefined {
    const isOfSpace = space !== undefined && this.#backend.router !== undefined;
    const { problems } = (isOfSpace ? this.#peer.space(space) : this.#peer).status();
    const missing = MARK_NAMES.map((name) => PROTECTIONS[name]).find(
      (mark) => "refusesClients" in mark && problems.some(({ part }) => part === mark.problem),
    );
    return missing && `the ${missing.noun} is missing`;
  }

  #guards(endpoint: Guards["endpoint"]): Guards {
    const { options } = this.#parts;
    const { authentication, lacksLogin } = this.#backend;
    const { log, proxies } = options;
    // Peer keys play no part in admitting clients.
    const settings = { ...options, authenticates: options.authorize !== undefined, checksKeys: false };
    const origins = new OriginGuard({ ...options, authorizes: options.authorize !== undefined }, log);
    const clients = new ClientGuard({ endpoint, settings: () => settings, lacksLogin, origins, proxies, log });
    const http = new ServiceGuard({
      authentication,
      allowOrigins: options.allowOrigins,
      origins,
      clientOf: (request) => proxies.clientOf(request),
      refusal: (request) => clients.refusal(request),
    });
    return { endpoint, origins, clients, http };
  }

  #openTls(): void {
    const { options, listener, credentials } = this.#parts;
    const { problems } = this.#backend;
    listener.openTls("peers", credentials.tls.createServer());
    if (options.tls === undefined) return;
    const web = serveWebTls(options.tls, { problems, log: options.log });
    listener.openTls("others", web.server);
    this.#stopTls = web.stop;
  }

  async #respond(
    guards: Guards | undefined,
    request: HttpRequest,
    gone: AbortSignal,
    space: string | undefined,
  ): Promise<Reply> {
    if (guards === undefined) return errorReply(new YarrowError("YARROW_PEER_CLOSED", "the peer is closed"));
    if (isSessionRequest(request.method, request.search)) return this.#respondInSession(guards, request, gone, space);
    return respond(request, guards.http, this.#backend.api(space), gone);
  }

  /** Applies the checks of a WebSocket's upgrade to each request of a connection over HTTP. */
  async #respondInSession(
    { endpoint, origins, clients }: Guards,
    request: HttpRequest,
    gone: AbortSignal,
    space: string | undefined,
  ): Promise<Reply> {
    const { options, listener } = this.#parts;
    const { source } = request;
    // An allowed origin may use cookies here, as it may with a WebSocket.
    const cors = origins.refusal(source.headers) === undefined ? corsHeaders(source.headers, true) : {};
    const error = clients.refusal(source) ?? (options.hocuspocus ? undefined : HTTP_SYNC_DISABLED);
    if (error !== undefined) return jsonReply(403, { error }, cors);
    const address = options.proxies.clientOf(source) ?? "";
    const { status, headers, body } = await this.#httpSessions.respond(request, gone, {
      address,
      isCrowded: () => listener.isCrowded(endpoint === "listener" ? (source as IncomingMessage).socket : undefined),
      open: (transport) => listener.share(source, address, { endpoint, space }, transport),
    });
    return new Reply(status, { "cache-control": "no-store", ...cors, ...headers }, body);
  }
}

/** A web page can request the link subprotocol too. */
function checkingOrigin(targets: LinkTargets, origins: OriginGuard): LinkTargets {
  return {
    ...targets,
    admitLink: async (request, endpoint) => {
      const refusal = origins.refusal(request.headers);
      return refusal === undefined ? targets.admitLink(request, endpoint) : { refusal };
    },
  };
}

/** The response to `GET /writers`, which tells a client of a follower where it can write. */
function describeWriters({ role, writers, upstream }: Pick<PeerStatus, "role" | "writers" | "upstream">): object {
  const present = writers.map(({ peerId, url }) => ({ peerId, url: url ?? null }));
  return { role, writers: present, upstream: upstream.map(({ peerId, url }) => ({ peerId, url: url ?? null })) };
}
