/** `@yarrow/client/extras`: optional functions for a client. A page that does not import them does not load them. */
import type { Client, Deletion, TokenScope } from "./base/api.ts";
import type { OpenDocument } from "./document/document.ts";
import { listCopies } from "./storage/database.ts";
import type { ClientInternals } from "./document/internals.ts";
import { fetchFromPeers } from "./net/peer-fetch.ts";
import { Token } from "./net/token.ts";

export { HttpSocket } from "./net/http-socket.ts";

/** Like `fetch`, for a path of the HTTP API such as `/search?q=plan`. The body must not be a stream. */
export type PeerFetch = (path: string, init?: RequestInit) => Promise<Response>;

/**
 * Returns a `fetch` that uses the client's peers and token function, which receives `scope`. It resolves to a peer's
 * response with any status. Errors: config, token, unavailable, or the reason of an aborted signal.
 */
export function createFetch(client: Client, scope: TokenScope = {}): PeerFetch {
  const { peers, token: source } = client as ClientInternals;
  const token = new Token(source, scope);
  return (path, init = {}) => fetchFromPeers(peers, token, path, init);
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
