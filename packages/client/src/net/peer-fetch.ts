/** The application's own requests. It gets each response as it is, and a write never goes to a second peer. */
import { abortWith, timeoutSignal } from "../base/signals.ts";
import { clientError } from "../base/store.ts";
import type { Peers } from "./peers.ts";
import { Requester } from "./requester.ts";
import { checkReady } from "./silence.ts";
import type { Token } from "./token.ts";

/** How long a peer may take to answer the readiness check. */
const READY_TIMEOUT_MS = 2_000;
/** How long a request without a signal of its own may take. */
const REQUEST_TIMEOUT_MS = 60_000;

export async function fetchFromPeers(peers: Peers, token: Token, path: string, init: RequestInit): Promise<Response> {
  // Any other path would become part of the host name, and the token would be sent there.
  if (!path.startsWith("/")) throw clientError("config", `the path must start with "/", got ${JSON.stringify(path)}`);
  const requester = new Requester(peers, token, REQUEST_TIMEOUT_MS);
  // A write gets one attempt, and the peer of the documents is known to take writes.
  const first = peers.current;
  requester.peer = first;
  const headers = new Headers(init.headers);
  const send = (value: string | undefined): Promise<Response> => {
    try {
      if (value) headers.set("authorization", `Bearer ${value}`);
    } catch (cause) {
      // It is probably an error message from the token's route, so the next request fetches another.
      token.discard();
      throw clientError("token", "the token has characters that an HTTP header cannot hold", cause);
    }
    return sendToReadyPeer(requester, path, { ...init, headers });
  };
  // A write that was refused after it had started may be stored.
  const response = await requester.withToken([401], send, (refusal) => refusal.headers.has("yarrow-write-started"));
  if (requester.peer !== first) peers.current = requester.peer;
  return response;
}

async function sendToReadyPeer(requester: Requester, path: string, init: RequestInit): Promise<Response> {
  const isRead = /^(GET|HEAD)$/i.test(init.method ?? "GET");
  let cause: unknown;
  for (const isLast of requester.eachPeer()) {
    const base = requester.url.replace("ws", "http");
    let isSent = false;
    try {
      // Once it has been sent to a dead or frozen peer, a write could not safely go to another.
      const check = new AbortController();
      const release = abortWith(check, timeoutSignal(READY_TIMEOUT_MS), init.signal);
      await checkReady(base, check.signal).finally(release);
      isSent = true;
      const response = await fetch(base + path, { signal: timeoutSignal(REQUEST_TIMEOUT_MS), ...init });
      if (isLast || !(await lacksSpace(response))) return response;
    } catch (failure) {
      if (init.signal?.aborted) throw init.signal.reason ?? failure;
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
