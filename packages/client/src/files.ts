/** `@yarrow/client/files`: adds files to documents and shows them, with or without a network. */
import type { Client } from "./base/api.ts";
import type { ClientInternals } from "./document/internals.ts";
import type { FileBytes, Uploads } from "./files/api.ts";
import { filesOf } from "./files/client-files.ts";

export type * from "./files/api.ts";

/**
 * Adds a file to a document, and returns its id at once. The file is kept in the offline store until a peer has it;
 * {@link uploads} reports its progress. Its name is that of the `File`, if it is one. Errors: config, too-large, closed.
 */
export function addFile(client: Client, name: string, content: Blob | FileBytes): string {
  return filesOf(client as ClientInternals).queue.add(name, content);
}

/**
 * Resolves to a URL for a file's content, which contains no token and is valid only in this page. Offline, it has the
 * files that the device has added or shown. In React Native, it is a `data:` URL.
 * Errors: unavailable, denied, invalid, token, config, closed.
 */
export async function fileUrl(client: Client, name: string, id: string): Promise<string> {
  const { queue, cache } = filesOf(client as ClientInternals);
  return cache.url(name, id, await queue.blobOf(id));
}

/** The files that no peer has yet. Like the other calls here, it starts to send those of earlier visits. Errors: closed. */
export function uploads(client: Client): Uploads {
  return filesOf(client as ClientInternals).queue;
}
