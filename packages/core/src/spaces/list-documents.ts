/** Lists documents across spaces, in the order that a single set would have. */
import type { DocumentInfo, ListOptions } from "../api/documents.ts";
import { checkPageLimit } from "../documents/document-detail.ts";
import type { PeerBackend } from "../server/hosting.ts";

/** Reads at most two pages: one of the root set, and one from the spaces, whose names follow each other. */
export function listAcrossSpaces(running: readonly PeerBackend[], options: ListOptions = {}): DocumentInfo[] {
  const limit = checkPageLimit(options.limit);
  const { prefix = "" } = options;
  let outside: DocumentInfo[] = [];
  const spaces: { readonly start: string; readonly backend: PeerBackend }[] = [];
  for (const backend of running) {
    const { scope } = backend.sources.names;
    if ("only" in scope) spaces.push({ start: `${scope.only}/`, backend });
    else outside = backend.peer.documents(options);
  }
  const inside: DocumentInfo[] = [];
  for (const { start, backend } of spaces.toSorted((a, b) => compareNames(a.start, b.start))) {
    if (inside.length < limit && start.startsWith(prefix))
      inside.push(...backend.peer.documents({ ...options, limit: limit - inside.length }));
  }
  return [...outside, ...inside].toSorted((a, b) => compareNames(a.name, b.name)).slice(0, limit);
}

function compareNames(a: string, b: string): number {
  return Buffer.from(a).compare(Buffer.from(b));
}
