/** `@yarrow/client/extras`: optional functions for a client. A page that does not import them does not load them. */
import type { Client, Deletion, TokenScope } from "./base/api.ts";
import { unsentRecords } from "./collection/views/unsent.ts";
import type { ConflictList } from "./conflicts/api.ts";
import { LiveConflicts } from "./conflicts/live-conflicts.ts";
import type { OpenDocument } from "./document/document.ts";
import type { ClientInternals } from "./document/internals.ts";
import { filesOf } from "./files/client-files.ts";
import { fetchFromPeers } from "./net/peer-fetch.ts";
import { namesByUrgency, releaseWhenLoaded } from "./outbox/documents.ts";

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

/**
 * Sends the documents, records and files that wait in the offline store, including those that the application does not
 * open. Resolves when the store has been read; sending goes on until they are saved. If a document turns out to be
 * deleted, `onDeleted` receives its content.
 */
export async function sendOfflineEdits(
  client: Client,
  onDeleted?: (name: string, deletion: Deletion) => void,
): Promise<void> {
  const internals = client as ClientInternals;
  if (!internals.offline || internals.isClosed) return;
  const others = Promise.all([sendRecords(internals), filesOf(internals).queue.scan()]);
  // Load one copy at a time, so that memory does not grow with the number of saved copies.
  for (const name of await namesByUrgency(internals.storage!).catch(() => [])) {
    if (internals.isClosed) return;
    const document = client.open(name) as OpenDocument;
    document.on("deleted", (deletion: Deletion) => onDeleted?.(document.name, deletion));
    await releaseWhenLoaded(document);
  }
  await others;
}

/** Resolves when the store has been read, and goes on until only refused changes are left. */
async function sendRecords(client: ClientInternals): Promise<void> {
  let check: (() => void) | undefined;
  const records = unsentRecords(client, () => check?.());
  const close = (): void => {
    check = undefined;
    stopWatching();
    records.close();
  };
  const stopWatching = client.on("closed", close);
  await records.refresh();
  if (client.isClosed) return;
  check = () => records.isLoaded && records.items().every((item) => item.error && !records.isRetrying(item)) && close();
  check();
}
