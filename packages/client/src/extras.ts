/** `@yarrow/client/extras`: optional functions for a client. A page that does not import them does not load them. */
import type { Client, ClientOptions, Deletion, TokenScope } from "./base/api.ts";
import type { OpenDocument } from "./document/document.ts";
import { listCopies } from "./document/offline-copy.ts";
import type { Peers } from "./net/peers.ts";
import { clientError } from "./base/store.ts";
import { Token } from "./net/token.ts";

export { HttpSocket } from "./net/http-socket.ts";

/** Like `fetch`, for a path of the HTTP API such as `/search?q=plan`. The body must not be a stream. */
export type PeerFetch = (path: string, init?: RequestInit) => Promise<Response>;

/** What `connect` returns, beyond its public type. */
interface ClientInternals extends Client {
  readonly peers: Peers;
  readonly token: ClientOptions["token"];
  readonly offline: string | undefined;
}

/** How long a peer may take to answer the readiness check. */
const READY_TIMEOUT_MS = 2_000;
/** How long a request without a signal of its own may take. */
const REQUEST_TIMEOUT_MS = 60_000;

/**
 * Returns a `fetch` that uses the client's peers and token function, which receives `scope`. It resolves to a peer's
 * response with any status. Errors: config, token, unavailable, or the reason of an aborted signal.
 */
export function createFetch(client: Client, scope: TokenScope = {}): PeerFetch {
  const { peers, token: source } = client as ClientInternals;
  const token = new Token(source, scope);
  const send: PeerFetch = async (path, init = {}) => {
    // Any other path would become part of the host name, and the token would be sent there.
    if (!path.startsWith("/")) throw clientError("config", `the path must start with "/", got ${JSON.stringify(path)}`);
    const headers = new Headers(init.headers);
    const value = await token.get();
    try {
      if (value) headers.set("authorization", `Bearer ${value}`);
    } catch (cause) {
      // It is probably an error message from the token's route, so the next request fetches another.
      token.discard();
      throw clientError("token", "the token has characters that an HTTP header cannot hold", cause);
    }
    return sendToAnyPeer(peers, path, { ...init, headers });
  };
  return async (path, init) => {
    const response = await send(path, init);
    // A request with a rejected token has changed nothing, so even a write can be repeated.
    if (response.status !== 401 || !token.discard()) return response;
    await response.body?.cancel();
    return send(path, init);
  };
}

/**
 * Sends the unsaved edits of all offline copies, including documents that the application does not open. Resolves when
 * every copy has been checked; those with unsaved edits stay connected until they are saved. If one of them turns out
 * to be deleted, `onDeleted` receives its content.
 */
export async function sendOfflineEdits(
  client: Client,
  onDeleted?: (name: string, deletion: Deletion) => void,
): Promise<void> {
  const { offline: namespace } = client as ClientInternals;
  if (!namespace) return;
  // Load one copy at a time, so that memory does not grow with the number of saved copies.
  for (const key of await listCopies(namespace)) {
    const name = key.slice(namespace.length);
    let document: OpenDocument;
    try {
      document = client.open(name) as OpenDocument;
    } catch {
      // The client has been closed.
      return;
    }
    document.on("deleted", (deletion: Deletion) => onDeleted?.(document.name, deletion));
    await untilLoaded(document);
    document.close();
    // End it now instead of at its next tick, before it connects.
    if (document.users === 0 && document.state.saved) document.end();
  }
}

async function sendToAnyPeer(peers: Peers, path: string, init: RequestInit): Promise<Response> {
  const { urls, current, error } = peers;
  if (error) throw error;
  const isRead = /^(GET|HEAD)$/i.test(init.method ?? "GET");
  let cause: unknown;
  for (let tried = 0; tried < urls.length; tried++) {
    const index = (current + tried) % urls.length;
    const base = urls[index]!.replace("ws", "http");
    let isSent = false;
    try {
      await checkReady(base, init.signal);
      isSent = true;
      const response = await fetch(base + path, { signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS), ...init });
      if (tried + 1 < urls.length && (await lacksSpace(response))) continue;
      if (tried > 0) peers.current = index;
      return response;
    } catch (failure) {
      init.signal?.throwIfAborted();
      cause = failure;
      if (isSent && !isRead) break;
    }
  }
  throw clientError("unavailable", `no peer answered ${path}: ${String(cause)}`, cause);
}

/** Whether the peer refused because it does not serve the space. It has then changed nothing, even for a write. */
async function lacksSpace(response: Response): Promise<boolean> {
  if (response.status !== 421 && response.status !== 503) return false;
  return /"code": ?"YARROW_SPACE_/.test(await response.clone().text());
}

/** Detects a dead or frozen peer before the request is sent. Afterwards, a write could not safely go to another peer. */
async function checkReady(base: string, signal: AbortSignal | null | undefined): Promise<void> {
  const signals = [AbortSignal.timeout(READY_TIMEOUT_MS), ...(signal ? [signal] : [])];
  // This route has no CORS headers. A page on another origin sees status 0, and learns only that the peer answers.
  const response = await fetch(`${base}/readyz`, { method: "HEAD", mode: "no-cors", signal: AbortSignal.any(signals) });
  // A service that embeds a peer may not have this route. Its 404 shows that it is running.
  if (response.status >= 500) throw new Error(`${base} is not ready (HTTP ${response.status})`);
}

function untilLoaded(document: OpenDocument): Promise<void> {
  return new Promise((resolve) => {
    const check = (): void => {
      if (document.state.storage === "loading" && !document.state.error) return;
      unsubscribe();
      resolve();
    };
    const unsubscribe = document.subscribe(check);
    check();
  });
}
