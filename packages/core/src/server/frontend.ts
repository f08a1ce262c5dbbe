/** Everything through which a process is reached: its port, an embedding server, and the endpoints for operators. */
import type { IncomingMessage, ServerResponse } from "node:http";
import type { Duplex } from "node:stream";
import type { InternalPeer } from "../api/internal.ts";
import type { UpgradeOptions } from "../api/sessions.ts";
import type { HostPort } from "../base/network/host-port.ts";
import { AdminAddress, MetricsAddress } from "../http/admin-address.ts";
import type { MetricsSettings } from "../http/admin-address.ts";
import { LAG_FOR_DISPLAY } from "../engine/lag-meter.ts";
import type { AdminKeys } from "../http/admin-server.ts";
import { readAdminToken } from "../http/admin-token.ts";
import { loadApi } from "../http/api.ts";
import { openControlSocket } from "../http/control-server.ts";
import type { ControlServer } from "../http/control-server.ts";
import { PeerMetrics } from "../metrics/peer-metrics.ts";
import type { Backend } from "./backend.ts";
import { Endpoints } from "./endpoints.ts";
import type { EndpointParts } from "./endpoints.ts";

/** What a peer needs of its endpoints. A space has a small one that refers to its host's. */
export interface Frontend {
  readonly adminUrl: string | undefined;
  readonly metricsUrl: string | undefined;
  /** See `Peer.metrics`. */
  metrics(): Promise<string>;
  consoleUrl(author?: string): string | undefined;
  /** Opens the endpoints for operators. Errors: YARROW_LISTEN_FAILED. */
  openToOperators(): Promise<void>;
  /** Starts accepting clients and links. */
  openToClients(): void;
  /** Stops accepting connections, and leaves the open ones alone. */
  stopAccepting(): void;
  close(): Promise<void>;
  handleUpgrade(request: IncomingMessage, socket: Duplex, head: Buffer, options?: UpgradeOptions): void;
  handleRequest(request: IncomingMessage, response: ServerResponse): void;
  fetch(request: Request): Promise<Response>;
}

export interface FrontendParts extends EndpointParts {
  readonly options: EndpointParts["options"] &
    MetricsSettings & {
      readonly folder: string;
      readonly earlyWorker: boolean;
      readonly admin: HostPort | undefined;
    };
}

export class ProcessFrontend implements Frontend {
  readonly #parts: FrontendParts;
  readonly #backend: Backend;
  readonly #endpoints: Endpoints;
  readonly #admin: AdminAddress | undefined;
  readonly #metrics: PeerMetrics;
  readonly #metricsAddress: MetricsAddress;
  #control: ControlServer | undefined;

  constructor(parts: FrontendParts, backend: Backend, peer: InternalPeer) {
    this.#parts = parts;
    this.#backend = backend;
    this.#endpoints = new Endpoints(parts, backend, peer);
    const { admin: address, folder, serveRegardless } = parts.options;
    const { operatorApi: sources, problems } = backend;
    const keys = (): AdminKeys => ({ token: readAdminToken(folder), isOpen: () => !backend.isProtected() });
    this.#admin = address && new AdminAddress({ address, keys, sources, problems, serveRegardless });
    this.#metrics = new PeerMetrics(peer);
    this.#metricsAddress = new MetricsAddress(parts.options, peer, problems);
  }

  get adminUrl(): string | undefined {
    return this.#admin?.url;
  }

  get metricsUrl(): string | undefined {
    return this.#metricsAddress.url;
  }

  async metrics(): Promise<string> {
    await this.#backend.measureLag(LAG_FOR_DISPLAY);
    return this.#metrics.text();
  }

  consoleUrl(author?: string): string | undefined {
    return this.#admin?.consoleUrl(author);
  }

  async openToOperators(): Promise<void> {
    // A long-running server may get its first request after an upgrade has replaced the program's files.
    if (this.#parts.options.earlyWorker) await loadApi();
    const { operatorApi: api, bridge, problems } = this.#backend;
    this.#control = await openControlSocket(this.#parts.options.folder, { api, bridge, problems });
    await this.#admin?.open();
    await this.#metricsAddress.open();
  }

  openToClients(): void {
    this.#endpoints.open();
  }

  stopAccepting(): void {
    this.#parts.listener.stopAccepting();
    this.#endpoints.stopAccepting();
  }

  async close(): Promise<void> {
    this.#endpoints.close();
    await Promise.all([
      this.#admin?.close(),
      this.#metricsAddress.close(),
      this.#control?.close(),
      this.#parts.listener.close(),
    ]);
  }

  /** In this and the next two methods, `space` confines the request to that space. */
  handleUpgrade(
    request: IncomingMessage,
    socket: Duplex,
    head: Buffer,
    options?: UpgradeOptions,
    space?: string,
  ): void {
    this.#parts.listener.handleUpgrade(request, socket, head, options, space);
  }

  handleRequest(request: IncomingMessage, response: ServerResponse, space?: string): void {
    this.#endpoints.handleRequest(request, response, space);
  }

  fetch(request: Request, space?: string): Promise<Response> {
    return this.#endpoints.fetch(request, space);
  }
}
