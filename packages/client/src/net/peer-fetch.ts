/** The application's own requests. It gets each response as it is, and a write never goes to a second peer. */
import { abortWith, timeoutSignal } from "../base/signals.ts";
import { clientError } from "../base/store.ts";
import type { Peers } from "./peers.ts";
import { checkReady } from "./silence.ts";
import type { Token } from "./token.ts";

/** How long a peer may take to answer the readiness check before the next one is asked too. */
const NEXT_PEER_MS = 2_000;
/** How long it may take at most. A new connection needs three or four round trips. */
const READY_TIMEOUT_MS = 6_000;
/** How long a request without a signal of its own may take. */
const REQUEST_TIMEOUT_MS = 60_000;

export async function fetchFromPeers(peers: Peers, token: Token, path: string, init: RequestInit): Promise<Response> {
  // Any other path would become part of the host name, and the token would be sent there.
  if (!path.startsWith("/")) throw clientError("config", `the path must start with "/", got ${JSON.stringify(path)}`);
  const headers = new Headers(init.headers);
  for (let isRepeat = false; ; isRepeat = true) {
    const { value, rejected } = await token.lease();
    try {
      if (value) headers.set("authorization", `Bearer ${value}`);
    } catch (cause) {
      // It is probably an error message from the token's route, so the next request fetches another.
      token.discard();
      throw clientError("token", "the token has characters that an HTTP header cannot hold", cause);
    }
    const response = await sendToReadyPeer(peers, path, { ...init, headers });
    // A write that was refused after it had started may be stored.
    if (response.status !== 401 || !rejected() || isRepeat || response.headers.has("yarrow-write-started"))
      return response;
    response.body?.cancel().catch(() => {});
  }
}

async function sendToReadyPeer(peers: Peers, path: string, init: RequestInit): Promise<Response> {
  if (peers.error) throw peers.error;
  const isRead = /^(GET|HEAD)$/i.test(init.method ?? "GET");
  // A write gets one attempt, and the peer of the documents is known to take writes.
  const first = peers.current;
  const untried = new Set([...peers.urls.slice(first), ...peers.urls.slice(0, first)]);
  let cause: unknown;
  while (untried.size) {
    let url: string | undefined;
    try {
      // Once it has been sent to a dead or frozen peer, a write could not safely go to another.
      url = await takeReadyPeer(untried, init.signal);
      const response = await fetch(httpUrlOf(url) + path, { signal: timeoutSignal(REQUEST_TIMEOUT_MS), ...init });
      if (untried.size && (await lacksSpace(response))) continue;
      if (url !== peers.urls[first]) peers.current = peers.urls.indexOf(url);
      return response;
    } catch (failure) {
      if (init.signal?.aborted) throw init.signal.reason ?? failure;
      cause = failure;
      if (url && !isRead) break;
    }
  }
  throw clientError("unavailable", `no peer answered ${path}: ${String(cause)}`, cause);
}

/**
 * Resolves to the first peer that passes its readiness check. A slow check goes on while the next one runs, because the
 * peer may only be distant. It removes that peer from `untried`, and those that have failed.
 */
function takeReadyPeer(untried: Set<string>, signal: RequestInit["signal"]): Promise<string> {
  const unasked = [...untried];
  const found = new AbortController();
  let timer: ReturnType<typeof setTimeout> | undefined;
  return new Promise((resolve, reject) => {
    const askNext = async (): Promise<void> => {
      clearTimeout(timer);
      const url = unasked.shift();
      if (!url) return;
      if (unasked.length) timer = setTimeout(askNext, NEXT_PEER_MS);
      const check = new AbortController();
      const release = abortWith(check, found.signal, timeoutSignal(READY_TIMEOUT_MS), signal);
      try {
        await checkReady(httpUrlOf(url), check.signal).finally(release);
        if (found.signal.aborted) return;
        found.abort();
        clearTimeout(timer);
        untried.delete(url);
        resolve(url);
      } catch (error) {
        if (found.signal.aborted) return;
        untried.delete(url);
        if (untried.size) void askNext();
        else reject(error);
      }
    };
    void askNext();
  });
}

function httpUrlOf(url: string): string {
  return url.replace("ws", "http");
}

/** Whether the peer refused because it does not serve the space. It has then changed nothing, even for a write. */
async function lacksSpace(response: Response): Promise<boolean> {
  if (response.status !== 421 && response.status !== 503) return false;
  return /"code": ?"YARROW_SPACE_/.test(await response.clone().text());
}
