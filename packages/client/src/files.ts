/** `@yarrow/client/files`: adds files to documents and shows them, with or without a network. */
import type { Client } from "./base/api.ts";
import type { Uploads } from "./files/api.ts";
import { FileCache } from "./files/cache.ts";
import { FileRequests } from "./files/requests.ts";
import type { ClientInternals } from "./files/requests.ts";
import { FileStore } from "./files/store.ts";
import { UploadQueue } from "./files/uploads.ts";

export type * from "./files/api.ts";

interface ClientFiles {
  readonly queue: UploadQueue;
  readonly cache: FileCache;
}

const started = new WeakMap<Client, ClientFiles>();

/**
 * Adds a file to a document, and returns its id at once. The file is kept in the offline store until a peer has it;
 * {@link uploads} reports its progress. Its name is that of the `File`, if it is one. Errors: config, too-large, closed.
 */
export function addFile(client: Client, name: string, blob: Blob): string {
  return filesOf(client).queue.add(name, blob);
}

/**
 * Resolves to a URL for a file's content, which contains no token and is valid only in this page. Offline, it has the
 * files that the device has added or shown. Errors: unavailable, denied, invalid, token, config, closed.
 */
export async function fileUrl(client: Client, name: string, id: string): Promise<string> {
  const { queue, cache } = filesOf(client);
  return cache.url(name, id, queue.blobOf(id));
}

/** The files that no peer has yet. Call it when the page starts, to send those of earlier visits. Errors: closed. */
export function uploads(client: Client): Uploads {
  return filesOf(client).queue;
}

function filesOf(client: Client): ClientFiles {
  const files = started.get(client) ?? start(client as ClientInternals);
  started.set(client, files);
  return files;
}

function start(client: ClientInternals): ClientFiles {
  // This throws if the client is closed, before anything has been opened.
  client.watch(() => {})();
  const store = client.offline === undefined ? undefined : new FileStore(client.offline);
  const requests = new FileRequests(client);
  const cache = new FileCache(requests, store);
  const queue = new UploadQueue(client, requests, store, cache);
  client.watch((document) => {
    queue.follow(document);
    document.on("closed", () => document.exchange.handOver === "erased" && cache.forgetDocument(document.name));
  });
  client.on("closed", () => [queue, cache, requests, store].forEach((part) => part?.close()));
  return { queue, cache };
}
