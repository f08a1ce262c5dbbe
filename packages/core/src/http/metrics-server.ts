/**
 * The metrics server: `GET /metrics` without a token, on an address that other machines may reach. It has no access to
 * the peer's routes, so no request can reach a document or the status.
 */
import { createServer } from "node:http";
import type { IncomingMessage, ServerResponse } from "node:http";
import type { PeerOptions } from "../api/options.ts";
import type { Peer } from "../api/peer.ts";
import { bind } from "../base/network/bind.ts";
import { hookErrorLine } from "../base/monitoring/hook-errors.ts";
import { formatHostPort } from "../base/network/host-port.ts";
import type { HostPort } from "../base/network/host-port.ts";
import { answerJson, targetOf } from "../base/network/http-messages.ts";
import type { LogLine } from "../base/monitoring/log.ts";
import { refuseUnreadable, withoutLastSlash } from "./http.ts";

type Scrape = NonNullable<PeerOptions["metrics"]>;

interface ScrapeParts {
  readonly peer: Peer;
  readonly metrics: Scrape | undefined;
  readonly log: (line: LogLine) => void;
}

export interface MetricsServer {
  /** `http://host:port`. */
  readonly url: string;
  close(): Promise<void>;
}

const TEXT_FORMAT = "text/plain; version=0.0.4; charset=utf-8";
/** Callers are anonymous, so they get few connections and little time to send a request. */
const CONNECTIONS_MAX = 64;
const TIMEOUTS = { headersTimeout: 5_000, requestTimeout: 5_000, connectionsCheckingInterval: 5_000 };
const IDLE_MS = 30_000;

/** The response to `GET /metrics` on any address: that of the program's `metrics` option, or else the peer's own. */
export async function scrape({ peer, metrics, log }: ScrapeParts): ReturnType<Scrape> {
  try {
    return metrics === undefined ? { contentType: TEXT_FORMAT, body: await peer.metrics() } : await metrics();
  } catch (error) {
    log(hookErrorLine({ level: "error", message: "cannot collect the metrics", fields: {} }, error));
    throw error;
  }
}

/** Errors: YARROW_LISTEN_FAILED. */
export async function startMetricsServer(address: HostPort, collect: Scrape): Promise<MetricsServer> {
  // Concurrent requests share one scrape.
  let running: ReturnType<Scrape> | undefined;
  const shared: Scrape = () => (running ??= collect().finally(() => (running = undefined)));
  const server = createServer(TIMEOUTS, (request, response) => {
    respond(request, response, shared).catch(() => {
      answerJson(response, 500, { error: "cannot collect the metrics; see the peer's log" });
    });
  });
  server.maxConnections = CONNECTIONS_MAX;
  server.timeout = IDLE_MS;
  server.on("clientError", refuseUnreadable);
  const binding = await bind(server, address, " (metrics)");
  const close = async (): Promise<void> => {
    const stopped = binding.stop();
    server.closeAllConnections();
    await stopped;
  };
  return { url: `http://${formatHostPort(binding.address)}`, close };
}

async function respond(request: IncomingMessage, response: ServerResponse, collect: Scrape): Promise<void> {
  if (withoutLastSlash(targetOf(request).path) !== "/metrics")
    return answerJson(response, 404, { error: "this address serves only /metrics" });
  if (request.method !== "GET" && request.method !== "HEAD")
    return answerJson(response, 405, { error: "method not allowed" }, { allow: "GET, HEAD" });
  const { contentType, body } = await collect();
  const length = Buffer.byteLength(body);
  response.writeHead(200, { "content-type": contentType, "content-length": length, "cache-control": "no-store" });
  response.end(body);
}
