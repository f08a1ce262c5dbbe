/**
 * Binds the admin and metrics addresses. With `serveRegardless`, a peer whose port is in use runs without it and
 * retries until the port is free.
 */
import { YarrowError } from "@yarrow/protocol";
import type { PeerOptions } from "../api/options.ts";
import type { Peer } from "../api/peer.ts";
import type { HostPort } from "../base/network/host-port.ts";
import type { LogLine } from "../base/monitoring/log.ts";
import type { Problems } from "../base/monitoring/problems.ts";
import { startAdminServer } from "./admin-server.ts";
import type { AdminKeys, AdminServer } from "./admin-server.ts";
import { scrape, startMetricsServer } from "./metrics-server.ts";
import type { MetricsServer } from "./metrics-server.ts";
import type { Api } from "./respond.ts";

const TRY_AGAIN_MS = 10_000;

export interface AdminAddressParts {
  readonly address: HostPort;
  /** Called when the address is opened. */
  readonly keys: () => AdminKeys;
  readonly sources: Api;
  readonly problems: Problems;
  readonly serveRegardless: boolean;
}

export interface MetricsSettings {
  readonly metricsListen: HostPort | undefined;
  readonly metrics: PeerOptions["metrics"];
  readonly serveRegardless: boolean;
  readonly log: (line: LogLine) => void;
}

interface AddressParts<Server> {
  readonly part: "admin" | "metrics";
  /** Resolves to undefined if the address is not configured. */
  readonly start: () => Promise<Server | undefined>;
  readonly problems: Problems;
  readonly serveRegardless: boolean;
}

class RetriedAddress<Server extends MetricsServer> {
  protected server: Server | undefined;
  readonly #parts: AddressParts<Server>;
  #timer: NodeJS.Timeout | undefined;
  #opening: Promise<void> | undefined;
  #isClosed = false;

  constructor(parts: AddressParts<Server>) {
    this.#parts = parts;
  }

  /** `http://host:port`, or undefined while the address is not bound. */
  get url(): string | undefined {
    return this.server?.url;
  }

  /** Errors: YARROW_LISTEN_FAILED. */
  open(): Promise<void> {
    this.#opening = this.#open();
    return this.#opening;
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    await this.#opening?.catch(() => undefined);
    await this.server?.close();
  }

  async #open(): Promise<void> {
    const { part, start, problems, serveRegardless } = this.#parts;
    try {
      this.server = await start();
      problems.end(part);
    } catch (error) {
      // Any other error comes from the configuration, so retrying would not help.
      if (!serveRegardless || !isTaken(error)) throw error;
      problems.report(part, error.message);
      if (!this.#isClosed) this.#timer = setTimeout(() => void this.open(), TRY_AGAIN_MS).unref();
    }
  }
}

export class AdminAddress extends RetriedAddress<AdminServer> {
  constructor({ address, keys, sources, problems, serveRegardless }: AdminAddressParts) {
    super({ part: "admin", start: () => startAdminServer(address, keys(), sources), problems, serveRegardless });
  }

  consoleUrl(author?: string): string | undefined {
    return this.server?.consoleUrl(author);
  }
}

export class MetricsAddress extends RetriedAddress<MetricsServer> {
  constructor({ metricsListen, metrics, serveRegardless, log }: MetricsSettings, peer: Peer, problems: Problems) {
    const start = async () => metricsListen && startMetricsServer(metricsListen, () => scrape({ peer, metrics, log }));
    super({ part: "metrics", start, problems, serveRegardless });
  }
}

function isTaken(error: unknown): error is YarrowError {
  return error instanceof YarrowError && (error.cause as NodeJS.ErrnoException | undefined)?.code === "EADDRINUSE";
}
