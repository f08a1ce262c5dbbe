/** `@yarrow/client/extras`: optional functions for a client. A page that does not import them does not load them. */
import type { Client, TokenScope } from "./base/api.ts";
import type { ConflictList } from "./conflicts/api.ts";
import { LiveConflicts } from "./conflicts/live-conflicts.ts";
import type { ClientInternals } from "./document/internals.ts";
import { fetchFromPeers } from "./net/peer-fetch.ts";

export type * from "./conflicts/api.ts";
export { HttpSocket } from "./net/http-socket.ts";

/**
 * Lists the open conflicts of a document or record, keeps the list current, and restores or dismisses them. It keeps the
 * document open until you close the list. The peer must have authentication. Errors: closed.
 */
export function conflicts(client: Client, name: string): ConflictList {
  return new LiveConflicts(client as ClientInternals, name);
}

/** Like `fetch`, for a path of the HTTP API such as `/search?q=plan`. The body must not be a stream. */
export type PeerFetch = (path: string, init?: RequestInit) => Promise<Response>;

/**
 * Returns a `fetch` that uses the client's peers and token function, which receives `scope`. It resolves to a peer's
 * response with any status. Errors: config, token, unavailable, or the reason of an aborted signal.
 */
export function createFetch(client: Client, scope: TokenScope = {}): PeerFetch {
  const { peers, tokens } = client as ClientInternals;
  const token = tokens.forScope(scope);
  // The request is sent only once it has a token, and the caller may reuse its object.
  return (path, init) => fetchFromPeers(peers, token, path, { ...init });
}
