/** The CORS headers of responses to pages. Only an origin that has passed the origin check may receive them. */
import type { IncomingHttpHeaders } from "node:http";

export type CorsHeaders = Readonly<Record<string, string>>;

/** How long a browser may reuse a preflight. With its default of 5 s, each long poll would take two requests. */
const PREFLIGHT_SECONDS = 600;

/**
 * Lets the page read the response and send a bearer token. With `allowsCookies`, it can also read the response to a
 * request with cookies. Empty if the caller is not a page.
 */
export function corsHeaders(headers: IncomingHttpHeaders, allowsCookies: boolean): CorsHeaders {
  const { origin } = headers;
  if (origin === undefined) return {};
  return {
    "access-control-allow-origin": origin,
    ...(allowsCookies && { "access-control-allow-credentials": "true" }),
    "access-control-allow-headers": "authorization, content-type, if-match, if-none-match, if-range, range",
    "access-control-allow-methods": "GET, POST, PUT, PATCH, DELETE",
    "access-control-expose-headers":
      "accept-ranges, content-disposition, content-range, etag, retry-after, www-authenticate, yarrow-base, yarrow-cluster, yarrow-identity, yarrow-incomplete, yarrow-stamp, yarrow-write-started",
    ...(headers["access-control-request-method"] && { "access-control-max-age": String(PREFLIGHT_SECONDS) }),
    // Without it, the browser does not tell the client whether it has HTTP/2, and so how many polls it may hold.
    "timing-allow-origin": origin,
    vary: "origin",
  };
}
