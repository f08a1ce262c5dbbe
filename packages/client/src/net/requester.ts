/**
 * Sends the client's requests to the HTTP API. It owns their tokens, timeouts and error codes, and notes which peers
 * are silent.
 *
 * Invariants
 *
 * 1. Only JSON with `error` is a peer's refusal. Any other failure, such as a proxy's page, is an outage. The exceptions
 *    are a 413, which a proxy would give again, and the application's own check of the login: a 401, or a 403 that is no page.
 * 2. Only the time spent waiting for the peer counts, so a long transfer or a busy page causes no timeout. Where `fetch`
 *    shows no progress, readiness checks tell a slow line from a dead one.
 * 3. An expired token is a refusal only once the token function has had some seconds to give a new one. A login library
 *    may count the lifetime from later than the peer does. Meanwhile the same token is not sent again.
 */
import type { ClientError } from "../base/api.ts";
import { abortWith } from "../base/signals.ts";
import { clientError, corsHint, foreignAnswer } from "../base/store.ts";
import { CLAIM_PARAMETER, IDENTITY_HEADER, mismatchOf } from "../wire/identity.ts";
import { BUFFERED_TIMEOUTS_MAX, EXPIRED_REPEATS, UPLOAD_MS_PER_BYTE } from "../wire/limits.ts";
import type { Peers } from "./peers.ts";
import { checkReady, watchSilence } from "./silence.ts";
import { Tokens } from "./token.ts";
import type { Token } from "./token.ts";

export interface Call extends RequestInit {
  readonly query?: object;
  /** How much longer the answer may take to begin, because the peer holds the request. */
  readonly waitMs?: number;
  readonly body?: string | Uint8Array<ArrayBuffer>;
  /** How long the body may take to reach a live peer, if the caller can go on with a smaller one. */
  readonly uploadMsMax?: number;
  /** The caller repeats the request with a smaller body if its token expires, because the next one may not last either. */
  readonly canShrink?: boolean;
  /** The answer may take long to arrive in full. After a timeout, that is assumed of any answer. */
  readonly isLarge?: boolean;
  /**
   * Marks a response that stays open, and `lines` calls it for each chunk. The peer may take `waitMs` for each. If the
   * connection is cut, as a proxy's timeout does, `lines` ends after the last whole line, and the peer is not blamed.
   */
  readonly onStreamed?: () => void;
}

type Chunk = Uint8Array<ArrayBuffer>;

export interface Answer extends Pick<Response, "status" | "headers"> {
  readonly chunks: AsyncIterable<Chunk>;
}

export interface RequestError extends ClientError {
  /** Undefined if there was no response. */
  readonly status?: number;
  readonly isTimeout?: boolean;
  readonly headers?: Headers;
  /** The body of the response, if that is a peer's. */
  readonly reply?: { readonly error: string; readonly code?: string; readonly [field: string]: unknown };
}

const DENIED = [401, 403];
/** What a proxy answers for a peer that it cannot reach. */
const GATEWAY_FAILURES = [502, 503, 504];
/** By the peer's error code, or else by its status. Anything else is `unavailable`. */
const CODES: Readonly<Record<string, ClientError["code"]>> = {
  YARROW_DOCUMENT_DELETED: "deleted",
  YARROW_FILE_EXISTS: "too-large",
  YARROW_FILE_LIMIT: "too-large",
  YARROW_FOLLOWER: "read-only",
  YARROW_SPACE_AWAY: "unavailable",
  400: "invalid",
  401: "denied",
  403: "denied",
  404: "invalid",
  405: "invalid",
  413: "too-large",
  415: "invalid",
  421: "invalid",
  426: "invalid",
};

/** The origins of the peers that have let this page read a response to a request with cookies. */
const allowsCookies = new Set<string>();

/** One series of requests, which stays with a peer until that fails. */
export class Requester {
  /** The index of the peer to ask. */
  declare peer: number;
  /** Since the last success. A request that fails at once, as without a network, says nothing about the speed of the line. */
  protected timeouts = 0;
  readonly #peers: Peers;
  readonly #token: Token;
  readonly #silenceMs: number;
  readonly #closed: (AbortSignal | undefined)[];
  /** The silence of a check is not noted. It may be due to one prefix, and would keep the others from the peer. */
  #isCheck = false;
  /** Invariant 3. The token function has had its time, and no request has succeeded since. */
  #staysExpired = false;

  /** A peer may be silent for `silenceMs`, and for as much more whenever all peers have timed out. */
  constructor(peers: Peers, token: Token, silenceMs: number, ...closed: (AbortSignal | undefined)[]) {
    this.peer = peers.skipSilent(0);
    this.#peers = peers;
    this.#token = token;
    this.#silenceMs = silenceMs;
    this.#closed = closed;
  }

  /** The peer's WebSocket URL. */
  get url(): string {
    return this.#peers.urls[this.peer]!;
  }

  get peers(): Peers {
    return this.#peers;
  }

  /** Returns false, and changes nothing, unless the URL is that of one of the peers. */
  select(url: string): boolean {
    const peer = this.#peers.urls.indexOf(url);
    if (peer >= 0) this.peer = peer;
    return peer >= 0;
  }

  /** Resolves when a successful answer begins. `path` has no leading slash. Errors: a {@link RequestError}. */
  async send(path: string, call: Call = {}): Promise<Answer> {
    let refusal: RequestError | undefined;
    let refusedToken: string | undefined;
    for (let pauses = 0; ;) {
      const isFirst = !refusal;
      const [token] = await Promise.all([this.#token.lease(), this.#peers.owner?.loaded]);
      this.#staysExpired ||= pauses === EXPIRED_REPEATS;
      const mayWait = this.#token.canRenew && !this.#isCheck && !this.#staysExpired;
      // The application may have prolonged the token without changing it, so the wait ends with a request in any case.
      if (!refusal?.reply?.expired || token.value !== refusedToken || !mayWait) {
        try {
          const answer = await this.#sendOnce(path, call, token.value);
          this.#staysExpired = false;
          return answer;
        } catch (error) {
          refusal = error as RequestError;
          refusedToken = token.value;
          if (!DENIED.includes(refusal.status!)) throw error;
        }
      }
      const mayRepeat = token.rejected() && isFirst;
      if (call.canShrink && refusal.reply?.expired) throw refusal;
      if (mayRepeat) continue;
      if (!refusal.reply?.expired || !mayWait) throw refusal;
      await this.#token.pause();
      pauses++;
      // The token function must not be called for a request that nothing waits for.
      if ([...this.#closed, call.signal].some((canceller) => canceller?.aborted))
        throw clientError("unavailable", `${this.url}/${path}: cancelled`, refusal);
    }
  }

  async #sendOnce(path: string, call: Call, token: string | undefined): Promise<Answer> {
    const { query, waitMs = 0, isLarge, onStreamed, uploadMsMax = Infinity, ...init } = call;
    const url = `${this.url}/${path}`;
    const base = `http${this.url.slice(2)}`;
    const { peer } = this;
    const abort = new AbortController();
    const { signal } = abort;
    const cancellers = [...this.#closed, init.signal];
    const silenceMs = this.#silenceMs * (1 + Math.floor(this.timeouts / this.#peers.urls.length));
    const isAnswerHidden = this.#peers.isBuffered && (isLarge || this.timeouts);
    const check = (): Promise<void> => checkReady(base, signal);
    const inTime = async <Result>(wait: () => Promise<Result>, heldMs = 0, uploadMs = 0): Promise<Result> => {
      const timeoutMs = silenceMs + heldMs;
      const extraMs = uploadMs + (isAnswerHidden ? timeoutMs * BUFFERED_TIMEOUTS_MAX : 0);
      // A small body needs no checks. One of them gets most of the time, because it may need a new connection.
      const hidden = extraMs > silenceMs ? { extraMs, check, checkAfterMs: heldMs + silenceMs / 4 } : undefined;
      const stopWatching = watchSilence(timeoutMs, () => abort.abort(new Error("timeout")), hidden);
      // Only for each wait, because a caller need not read the body, and nothing else marks the end of the request.
      const release = abortWith(abort, ...cancellers);
      try {
        return await wait();
      } catch (cause) {
        const isCancelled = cancellers.some((canceller) => canceller?.aborted);
        const isTimeout = signal.aborted && !isCancelled;
        abort.abort();
        if (!this.#isCheck && !isCancelled) this.#peers.noteSilence(peer);
        const error = clientError("unavailable", `${url}: ${corsHint(url, cause) || String(cause)}`, cause);
        throw Object.assign(error, { isTimeout });
      } finally {
        release();
        stopWatching();
      }
    };
    const { owner } = this.#peers;
    const claim = owner?.claim;
    const params = new URLSearchParams(query as never);
    const sent = { ...init, headers: new Headers(init.headers), signal };
    addCredentials(params, sent.headers, token, claim);
    const uploadMs = Math.min((init.body?.length ?? 0) * UPLOAD_MS_PER_BYTE, uploadMsMax);
    const response = await inTime(() => fetchAsUser(`${base}/${path}?${String(params)}`, sent), waitMs, uploadMs);
    const { status, headers, body } = response;
    this.#peers.isBuffered = body === undefined;
    const identity = headers.get(IDENTITY_HEADER);
    const isOtherOwner = claim && identity && mismatchOf(claim, identity);
    const { prefix } = (query ?? {}) as { prefix?: string };
    // Every request for a prefix needs the right to read it.
    if (identity && !isOtherOwner) owner?.accepts(identity, status < 400 ? prefix : undefined);
    if (status >= 400) {
      const error = refusal(url, prefix, response, await inTime(() => response.text()).finally(() => abort.abort()));
      if (error.reply) this.#peers.noteAnswer(peer);
      else if (GATEWAY_FAILURES.includes(status)) this.#peers.noteSilence(peer);
      if (!isOtherOwner) throw error;
      const withheld = await owner.judge(identity);
      if (withheld) throw Object.assign(error, { message: `${url}: ${withheld.message}` });
      return this.#sendOnce(path, call, token);
    }
    this.#peers.noteAnswer(peer);
    async function* chunks(): AsyncGenerator<Chunk> {
      try {
        // React Native's `fetch` has no streams.
        if (body === undefined) yield new Uint8Array(await inTime(() => response.arrayBuffer()));
        const reader = body?.getReader();
        const read = () => (onStreamed ? readUnlessCut(reader!, signal) : reader!.read());
        if (reader) for (let part; !(part = await inTime(read, onStreamed && waitMs)).done;) yield part.value;
      } finally {
        abort.abort();
      }
    }
    return { status, headers, chunks: chunks() };
  }

  /** Yields the lines of an answer in NDJSON. */
  async *lines<Line>(path: string, call?: Call): AsyncGenerator<Line> {
    const decoder = new TextDecoder();
    let rest = "";
    for await (const chunk of (await this.send(path, call)).chunks) {
      call?.onStreamed?.();
      const lines = decoder.decode(chunk, { stream: true }).split("\n");
      lines[0] = rest + lines[0]!;
      rest = lines.pop()!;
      for (const line of lines) yield this.#parse(line) as Line;
    }
    if (rest && !call?.onStreamed) yield this.#parse(rest) as Line;
  }

  /** Reads an answer that is one JSON object. */
  async json<Body>(answer: Answer): Promise<Body> {
    const decoder = new TextDecoder();
    let text = "";
    for await (const chunk of answer.chunks) text += decoder.decode(chunk, { stream: true });
    return this.#parse(text) as Body;
  }

  /** Tries a read at another peer. A refusal there does not discard the token. */
  async check(peer: number, path: string, call?: Call): Promise<"served" | "refused" | "unavailable"> {
    if (!this.#peers.claimCheck(peer)) return "unavailable";
    const token = new Tokens(() => this.#token.get() as Promise<string>).forScope({});
    const checker = new Requester(this.#peers, token, this.#silenceMs, ...this.#closed);
    checker.peer = peer;
    checker.#isCheck = true;
    try {
      for await (const _ of checker.lines(path, call)) return "served";
      return "unavailable";
    } catch (error) {
      return ["unavailable", "token"].includes((error as RequestError).code) ? "unavailable" : "refused";
    }
  }

  /** The login page of a captive portal has the status 200 too. */
  #parse(text: string): unknown {
    const value = parseJson(text);
    if (value) return value;
    throw notFromPeer(this.url);
  }
}

/** For a single task: selects each peer in turn. Errors: config. */
export function* eachPeer(requester: Requester): Generator<void> {
  const { urls, error } = requester.peers;
  if (error) throw error;
  for (let left = urls.length; left > 0; left--) {
    yield;
    requester.peer = (requester.peer + 1) % urls.length;
  }
}

export function notFromPeer(url: string): ClientError {
  return clientError("unavailable", `${url}: the response is not a peer's`);
}

async function readUnlessCut(
  reader: ReadableStreamDefaultReader<Chunk>,
  signal: AbortSignal,
): Promise<ReadableStreamReadResult<Chunk>> {
  try {
    return await reader.read();
  } catch (error) {
    if (signal.aborted) throw error;
    return { done: true, value: undefined };
  }
}

function addCredentials(params: URLSearchParams, headers: Headers, token?: string, claim?: string): void {
  // Proxies log URLs, so the token goes there only if a header cannot hold its characters.
  if (token && /[^ -~]/.test(token.trim())) params.set("token", token);
  else if (token) headers.set("authorization", `Bearer ${token.trim()}`);
  if (claim) params.set(CLAIM_PARAMETER, claim);
}

/** Invariant 1. */
function refusal(url: string, prefix: string | undefined, { status, headers }: Response, sent: string): RequestError {
  // The client uses only parameters and fields that a peer of its own release accepts.
  const text = status === 400 ? sent.replace(/unknown parameter|Unrecognized key/, "upgrade the peer: $&") : sent;
  const body = parseJson(text) as RequestError["reply"];
  const reply = typeof body?.error === "string" ? body : undefined;
  const isMeant = reply || status === 413 || status === 401 || (status === 403 && !/^\s*</.test(text));
  const code = isMeant ? (CODES[reply?.code ?? ""] ?? CODES[status]) : undefined;
  let message = `${url}: ${reply ? `${status} ${text.trim()}` : foreignAnswer(status)}`;
  if (prefix !== undefined && code === "denied") message = `the prefix ${JSON.stringify(prefix)} is denied: ${message}`;
  // The routes for a prefix find something even if it has no documents.
  if (prefix !== undefined && status === 404) message = `no HTTP API at this URL; check its path in peers: ${message}`;
  return Object.assign(clientError(code ?? "unavailable", message), { status, headers, reply });
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/**
 * Repeats a request without a token with cookies, if a peer on another origin refuses it. They are not sent at once,
 * because the browser would hide every response of a peer that does not allow them.
 */
async function fetchAsUser(url: string, init: RequestInit & { readonly headers: Headers }): Promise<Response> {
  if (init.credentials || init.headers.has("authorization")) return fetch(url, init);
  const { origin } = new URL(url);
  const first = allowsCookies.has(origin) ? undefined : await fetch(url, init);
  if (first && !(first.type === "cors" && DENIED.includes(first.status))) return first;
  try {
    const response = await fetch(url, { ...init, credentials: "include" });
    allowsCookies.add(origin);
    return response;
  } catch (error) {
    allowsCookies.delete(origin);
    if (first) return first;
    throw error;
  }
}
