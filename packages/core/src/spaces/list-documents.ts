/** Lists documents across spaces, in the order that a single set would have. */
import type { DocumentInfo, ListOptions } from "../api/documents.ts";
import type { PastDocumentInfo } from "../api/history.ts";
import { checkPageLimit } from "../documents/document-detail.ts";
import { UNLISTED } from "../scopes/space-name.ts";
import type { Audience, Directory } from "./directory.ts";

/**
 * Reads at most two pages: one of the root set, and one from the spaces, whose names follow each other.
 * Errors: YARROW_SPACE_UNAVAILABLE if the page would lack the documents of a hosted space.
 */
export function listAcrossSpaces(directory: Directory, audience: Audience, options: ListOptions = {}): DocumentInfo[] {
  const limit = checkPageLimit(options.limit);
  const { prefix = "", after = "" } = options;
  const outside = directory.root?.peer.documents(options) ?? [];
  const inside: DocumentInfo[] = [];
  for (const start of directory.hosted.map(({ name }) => `${name}/`).toSorted(compareNames)) {
    const isPassed = compareNames(start, after) < 0 && !after.startsWith(start);
    if (isPassed || !start.startsWith(prefix)) continue;
    if (inside.length + outside.filter(({ name }) => compareNames(name, start) < 0).length >= limit) break;
    const { peer } = directory.ofSpace(start.slice(0, -1), audience);
    inside.push(...peer.documents({ ...options, limit: limit - inside.length }));
  }
  return [...outside, ...inside].toSorted((a, b) => compareNames(a.name, b.name)).slice(0, limit);
}

/** Like {@link listAcrossSpaces}, at an earlier time. It reads one page of each replica that the prefix covers. */
export async function listPastAcrossSpaces(
  directory: Directory,
  at: Date,
  options: ListOptions = {},
): Promise<PastDocumentInfo[]> {
  const limit = checkPageLimit(options.limit);
  let page: PastDocumentInfo[] = [];
  for (const space of directory.choices) {
    if (space !== UNLISTED && !space.startsWith(options.prefix ?? "")) continue;
    const found = await directory.ofSpace(space, "operator").peer.at(at).documents(options);
    page = [...page, ...found].toSorted((a, b) => compareNames(a.name, b.name)).slice(0, limit);
  }
  return page;
}

function compareNames(a: string, b: string): number {
  return Buffer.from(a).compare(Buffer.from(b));
}
