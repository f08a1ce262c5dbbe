/**
 * The control client, which commands use to talk to a running peer over its control socket or a URL. It wraps
 * {@link HttpClient} in methods with the types of `Peer`.
 */
import { Agent } from "node:http";
import type { ClientRequestArgs } from "node:http";
import type { Socket } from "node:net";
import path from "node:path";
import type { Duplex } from "node:stream";
import { YarrowError } from "@yarrow/protocol";
import type { Role } from "@yarrow/protocol";
import type { QuarantinedDocument } from "@yarrow/replica";
import { assertNew } from "../backup/assert-new.ts";
import type { BackupOptions, BackupManifest } from "../api/backup.ts";
import { fetchBackup, lookAtFolder } from "../backup/hand-over.ts";
import type { DocumentHistory, HistoryOptions, PastDetail, RevertOptions, RevertResult } from "../api/history.ts";
import type { CompactReport, ReleaseReport } from "../api/peer.ts";
import type { QueryOptions, QueryParams, QueryResult } from "../api/query.ts";
import type { DocumentDetail, DocumentInfo, ListOptions, ShowOptions } from "../api/documents.ts";
import type { PeerStatus } from "../api/status.ts";
import { createAgent } from "../base/network/racing-agent.ts";
import { defaultAuthorities } from "../base/network/trusted-authorities.ts";
import { shellQuote } from "../base/errors/shell-quote.ts";
import { scopedTimeout } from "../base/time/scoped-timeout.ts";
import { HttpClient } from "./client.ts";
import { busy, connectToPeer, CONTROL_ANSWER_MS } from "./control-connect.ts";
import { API_MARK, assertSupportedRelease } from "./peer-release.ts";

/**
 * A connection to a running peer. Each method throws the peer's error, YARROW_PEER_NOT_RUNNING if the peer stops, or
 * YARROW_PROTOCOL_UNSUPPORTED if its release is too old.
 */
export type ControlClient = Omit<PeerClient, never>;

/**
 * Connects to the peer that runs on a data folder. Requests are sent in order, unless `atOnce` allows several at a
 * time. Errors: YARROW_PEER_NOT_RUNNING, YARROW_PEER_UNREACHABLE, YARROW_PEER_BUSY. The first request can also fail
 * with YARROW_PEER_BUSY. With `space`, every request goes to that space.
 */
export async function connectControl(folder: string, atOnce = 1, space?: string): Promise<ControlClient> {
  const agent = new ControlAgent(folder, await connectToPeer(folder), atOnce);
  const lost = (cause: Error): Error => agent.lost(cause);
  const http = new HttpClient({ url: "http://localhost", agent, space, lost });
  return new PeerClient(http, agent, () => agent.lost(busy(folder, SILENT)));
}

/**
 * Creates a client for the HTTP API at a URL, which may have a sub-path. Errors: YARROW_USAGE. Connection errors come
 * with the first request.
 */
export function connectUrl(url: string, token?: string, space?: string): ControlClient {
  if (!/^https?:\/\//i.test(url) || !URL.canParse(url))
    throw new YarrowError("YARROW_USAGE", `invalid peer URL: "${url}"`, {
      hint: "Use the form http://HOST:PORT or https://HOST/PATH.",
    });
  const { protocol } = new URL(url);
  const agent =
    protocol === "https:"
      ? createAgent(true, { keepAlive: true, secureContext: defaultAuthorities().context })
      : createAgent(false, { keepAlive: true });
  const lost = (cause: Error): Error =>
    new YarrowError("YARROW_PEER_UNREACHABLE", `no peer responds at ${url}: ${cause.message}`, {
      cause,
    });
  const http = new HttpClient({ url: url.replace(/\/+$/, ""), agent, token, space, lost });
  return new PeerClient(http, agent, () => lost(new Error(SILENT)));
}

const SILENT = `it has been silent for ${CONTROL_ANSWER_MS / 1_000} s`;

type Timeout = { readonly timeoutMs?: number };

class PeerClient implements AsyncDisposable {
  readonly #http: HttpClient;
  readonly #agent: Agent;
  readonly #silent: () => Error;
  #probed: Promise<void> | undefined;

  /** `silent` creates the error for a peer that does not respond. */
  constructor(http: HttpClient, agent: Agent, silent: () => Error) {
    this.#http = http;
    this.#agent = agent;
    this.#silent = silent;
  }

  /** Calls any route. `GET /openapi.json` lists them. */
  readonly ask: HttpClient["ask"] = async (...asked) => {
    await (this.#probed ??= this.#probe());
    return this.#http.ask(...asked);
  };

  /** Calls a route whose response is not JSON. */
  readonly open: HttpClient["open"] = async (...asked) => {
    await (this.#probed ??= this.#probe());
    return this.#http.open(...asked);
  };

  async status(): Promise<PeerStatus> {
    return withoutNulls(await this.ask("GET /status")) as PeerStatus;
  }

  async documents(options: ListOptions = {}): Promise<DocumentInfo[]> {
    const { documents } = await this.ask("GET /documents", { query: options });
    return documents.map((one) => ({ ...one, changedAt: new Date(one.changedAt) }));
  }

  async show(name: string, { as }: ShowOptions = {}): Promise<DocumentDetail | undefined> {
    const shown = await this.ask("GET /documents/{name}", { name, query: { ...as, update: true } }).catch(
      unlessMissing,
    );
    return shown === undefined ? undefined : { ...shown, update: bytesOf(shown.update) };
  }

  async query(sql: string, params: QueryParams = [], options: Omit<QueryOptions, "signal"> = {}): Promise<QueryResult> {
    const result = await this.ask("POST /query", { body: { sql, params, ...options } });
    return { ...result, replicaLagMs: result.replicaLagMs };
  }

  async rebuildProjection(): Promise<void> {
    await this.ask("POST /query/rebuild");
  }

  /** See `Peer.waitFor`. */
  async waitFor(token: string, options: Timeout = {}): Promise<void> {
    await this.ask("POST /wait", { query: { token, ...options } });
  }

  /** `at` is a time or the id of a version. */
  async showAt(name: string, at: number | string, { as }: ShowOptions = {}): Promise<PastDetail> {
    const past = await this.ask("GET /past/{name}", {
      name,
      query: { ...(typeof at === "string" ? { version: at } : { at }), ...as },
    });
    return {
      ...past,
      at: new Date(past.at),
      changedAt: dateOf(past.changedAt),
      firstAt: dateOf(past.firstAt),
      update: bytesOf(past.update),
    };
  }

  async history(name: string, options: HistoryOptions = {}): Promise<DocumentHistory | undefined> {
    const history = await this.ask("GET /history/{name}", { name, query: options });
    if (history === null) return undefined;
    const entries = history.entries.map((entry) => ({ ...entry, at: new Date(entry.at), from: new Date(entry.from) }));
    return { entries, next: history.next ?? undefined, since: dateOf(history.since) };
  }

  /** Closing the client stops the wait. */
  revert(name: string, atMs: number, options: Omit<RevertOptions, "signal"> = {}): Promise<RevertResult> {
    return this.ask("POST /revert/{name}", { name, query: { at: atMs, ...options } });
  }

  async delete(name: string, query: Pick<RevertOptions, "copies" | "timeoutMs"> = {}): Promise<boolean> {
    return (await this.ask("DELETE /documents/{name}", { name, query })).deleted;
  }

  compact(): Promise<CompactReport> {
    return this.ask("POST /compact");
  }

  /** `file` must be an absolute path. Closing the client cancels the backup. */
  async backup(file: string, options: Omit<BackupOptions, "signal"> = {}): Promise<BackupManifest> {
    const { onProgress, maxBytesPerSecond, toldAs, force = false } = options;
    const seen = lookAtFolder(path.dirname(file));
    assertNew(file, force);
    // A remote peer cannot write to a local path, so the backup is downloaded instead.
    const where = this.#agent instanceof ControlAgent ? { file, seen, force, toldAs } : {};
    // JSON cannot represent Infinity.
    const rate = maxBytesPerSecond === Infinity ? Number.MAX_SAFE_INTEGER : maxBytesPerSecond;
    const body = { ...where, ...(rate === undefined ? {} : { maxBytesPerSecond: rate }) };
    const { offered, ...manifest } = await this.ask("POST /backup", { body, onProgress });
    if (offered === undefined) return manifest;
    const bytes = await this.#http.open("GET /backup/{name}", { name: offered });
    await fetchBackup({ bytes, size: Number(bytes.headers["content-length"]), file, force, onProgress });
    return manifest;
  }

  async setRole(role: Role): Promise<void> {
    await this.ask("PUT /role", { query: { role } });
  }

  async pauseLinks(paused: boolean, peer?: string): Promise<void> {
    await this.ask(paused ? "POST /links/pause" : "POST /links/resume", { query: { peer } });
  }

  /** See `Peer.limitLink`. */
  async limitLink(peer: string, bytesPerSecond: number | undefined): Promise<void> {
    await this.ask("POST /links/limit", { query: { peer, bytesPerSecond } });
  }

  /** See `Peer.forgetPeer`. */
  async forgetPeer(peer: string): Promise<void> {
    await this.ask("POST /links/forget", { query: { peer } });
  }

  async quarantined(): Promise<readonly QuarantinedDocument[]> {
    const found = await this.ask("GET /quarantine");
    return found.map(({ sinceMs, retryAtMs, ...rest }) => ({ ...rest, sinceMs, retryAtMs }));
  }

  release(name: string): Promise<ReleaseReport> {
    return this.ask("POST /quarantine/{name}", { name });
  }

  /** Asks the peer to shut down. Resolves when the request is accepted, before the peer has exited. */
  async stop(): Promise<void> {
    await this.ask("POST /stop");
  }

  async close(): Promise<void> {
    this.#agent.destroy();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }

  /** Checks that the peer responds, and its release. Only this has a timeout, because real requests may take long. */
  async #probe(): Promise<void> {
    const silent = new AbortController();
    using _timer = scopedTimeout(() => silent.abort(this.#silent()), CONTROL_ANSWER_MS);
    const headers = await this.#http.probe(silent.signal);
    if (headers[API_MARK.header] !== API_MARK.value) await this.#checkRelease(silent.signal);
  }

  async #checkRelease(signal: AbortSignal): Promise<void> {
    // A token or a proxy may allow the command's own request and not this one. That request reports any other failure.
    const status = await this.#http.ask("GET /status", { signal }).catch(() => undefined);
    signal.throwIfAborted();
    if (typeof status?.version === "string") assertSupportedRelease(status.version);
  }
}

/**
 * An HTTP agent for the control socket. After a connection is lost during a request it does not reconnect, because a
 * different peer process might answer.
 */
class ControlAgent extends Agent {
  readonly folder: string;
  #first: Socket | undefined;
  #failure: Error | undefined;

  constructor(folder: string, socket: Socket, atOnce: number) {
    super({ keepAlive: true, maxSockets: atOnce });
    this.folder = folder;
    this.#first = socket.on("error", () => undefined);
  }

  override createConnection(
    _options: ClientRequestArgs,
    callback?: (error: Error | null, socket: Duplex) => void,
  ): Duplex | undefined {
    void this.#connect(callback);
    return undefined;
  }

  async #connect(callback?: (error: Error | null, socket: Duplex) => void): Promise<void> {
    const first = this.#first;
    this.#first = undefined;
    try {
      if (this.#failure !== undefined) throw this.#failure;
      callback?.(null, first?.destroyed === false ? first : await connectToPeer(this.folder));
    } catch (error) {
      callback?.(error as Error, undefined as never);
    }
  }

  override destroy(): void {
    this.#first?.destroy();
    super.destroy();
  }

  /** Records the failure, which this and all later requests report. */
  lost(cause: Error): Error {
    this.#failure ??= cause instanceof YarrowError ? cause : wentAway(this.folder, cause);
    return this.#failure;
  }
}

function wentAway(folder: string, cause: Error): YarrowError {
  return new YarrowError("YARROW_PEER_NOT_RUNNING", `the peer on ${folder} stopped before it responded`, {
    cause,
    hint: `\`yarrow status --data ${shellQuote(folder)}\` shows whether it is running again.`,
  });
}

function unlessMissing(error: unknown): undefined {
  if (error instanceof YarrowError && error.code === "YARROW_DOCUMENT_NOT_FOUND") return undefined;
  throw error;
}

function bytesOf(base64 = ""): Uint8Array {
  return new Uint8Array(Buffer.from(base64, "base64"));
}

function dateOf(text: string | null): Date | undefined {
  return text === null ? undefined : new Date(text);
}

/** Drops null values, which the HTTP API uses where the types of `Peer` have undefined. */
function withoutNulls(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withoutNulls);
  if (typeof value !== "object" || value === null) return value;
  const known = Object.entries(value).filter(([, inner]) => inner !== null);
  return Object.fromEntries(known.map(([key, inner]) => [key, withoutNulls(inner)]));
}
