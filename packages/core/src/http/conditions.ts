/**
 * ETags and conditional requests (RFC 9110, section 13). A document's ETag is its fingerprint.
 *
 * There is one deliberate deviation: If-Match also accepts a weak tag. Compressing proxies weaken the ETag (nginx) or
 * append the content coding to it (Apache, Caddy), and the tag still identifies the exact state of the document.
 * Documents have no Last-Modified date, so the date conditions are ignored, as the RFC requires.
 */
import { YarrowError } from "@yarrow/protocol";
import type { DocumentInfo } from "../api/documents.ts";
import type { Peer } from "../api/peer.ts";
import { HttpError } from "./error-reply.ts";
import type { HttpRequest } from "./guard.ts";
import { Reply } from "./reply.ts";

/** A list of ETags, with their quotes and without a proxy's additions, or `*`. */
type Tags = readonly string[] | "*";

/** A deleted document has no content to fingerprint, so its ETag identifies the deletion. */
const DELETED = '"deleted-';
/** An `expects` value that no document has. The replica then rejects the write, after its other checks. */
const NEVER = "never";
const CODING_SUFFIX = /(?:--?|[;:])(?:gzip|br|zstd|deflate)"$/;

export function etagOf(document: Pick<DocumentInfo, "state" | "incarnation" | "fingerprint">): string {
  return document.state === "alive" ? `"${document.fingerprint}"` : `${DELETED}${document.incarnation}"`;
}

/**
 * Translates the preconditions of a write into `WriteOptions.expects`. The replica checks that value in the step that
 * commits the write, so a change between this call and the commit also fails the write.
 */
export function expectationOf(request: HttpRequest, peer: Pick<Peer, "documents">, name: string): string | undefined {
  const [match, noneMatch] = [strictTags(request, "If-Match"), strictTags(request, "If-None-Match")];
  if (match === undefined && noneMatch === undefined) return undefined;
  // These two hold for many states of the document, so they must not be tied to the current one.
  if (match === "*" && noneMatch === undefined) return "*";
  if (match === undefined && noneMatch === "*") return "";
  const [first] = peer.documents({ prefix: name, limit: 1, deleted: true });
  const current = first?.name === name ? first : undefined;
  const etag = current && etagOf(current);
  const exists = current?.state === "alive";
  if (match !== undefined && !matches(match, etag, exists)) return NEVER;
  if (noneMatch !== undefined && matches(noneMatch, etag, exists)) return NEVER;
  return exists ? current.fingerprint : "";
}

/** Checks the result of {@link expectationOf} for a request that may commit nothing to the document itself. */
export function checkExpectation(expects: string | undefined, peer: Pick<Peer, "documents">, name: string): void {
  if (expects === undefined) return;
  const [first] = peer.documents({ prefix: name, limit: 1 });
  const found = first?.name === name ? first.fingerprint : "";
  if (expects === "*" ? found === "" : found !== expects)
    throw new YarrowError("YARROW_DOCUMENT_CHANGED", `${name}: the document is not in the expected state`);
}

/** A write that cannot check a precondition must not go through without it. */
export function refuseConditions(request: Pick<HttpRequest, "header">): void {
  for (const header of ["If-Match", "If-None-Match"]) {
    if (request.header(header.toLowerCase()) !== undefined)
      throw new HttpError(400, `this route cannot check ${header}; send the request without it`);
  }
}

/** Applies the preconditions of a GET or HEAD request to its successful response. */
export function conditionalRead(request: Pick<HttpRequest, "header">, reply: Reply): Reply {
  const { etag } = reply.headers;
  const exists = etag?.startsWith(DELETED) !== true;
  const [match, noneMatch] = [request.header("if-match"), request.header("if-none-match")];
  if (match !== undefined && !matches(parseTags(match) ?? [], etag, exists))
    throw new HttpError(412, "If-Match does not contain the current ETag", etag === undefined ? {} : { etag });
  if (noneMatch === undefined || !matches(parseTags(noneMatch) ?? [], etag, exists)) return reply;
  return new Reply(304, etag === undefined ? {} : { etag });
}

function matches(tags: Tags, etag: string | undefined, exists: boolean): boolean {
  return tags === "*" ? exists : etag !== undefined && tags.includes(etag);
}

/** A write with a malformed condition is rejected, because treating it as "no match" could let the write through. */
function strictTags(request: HttpRequest, header: string): Tags | undefined {
  const value = request.header(header.toLowerCase());
  if (value === undefined) return undefined;
  const tags = parseTags(value);
  if (tags !== undefined) return tags;
  throw new HttpError(400, `${header} must be * or a comma-separated list of ETags, each in double quotes`);
}

/** Returns undefined for a malformed value. A tag may contain commas, and a list may have empty elements. */
function parseTags(value: string): Tags | undefined {
  if (value.trim() === "*") return "*";
  const element = /[\s,]*(?:W\/)?("[^"]*")\s*(?:,[\s,]*|$)/y;
  const tags: string[] = [];
  do {
    const tag = element.exec(value)?.[1];
    if (tag === undefined) return undefined;
    tags.push(tag.replace(CODING_SUFFIX, '"'));
  } while (element.lastIndex < value.length);
  return tags;
}
