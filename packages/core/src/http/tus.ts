/** The headers of tus 1.0, the protocol for resumable uploads: https://tus.io/protocols/resumable-upload. */
import { FILE_BYTES_MAX, RESUMABLE_METADATA_MAX } from "../features/files/limits.ts";
import type { CorsHeaders } from "./cors.ts";
import { HttpError } from "./error-reply.ts";
import type { HttpRequest } from "./guard.ts";

type Headers = Pick<HttpRequest, "header">;

export const TUS_PATH = "/uploads/";
export const TUS_VERSION = "1.0.0";

/** Every response has them, which covers what the protocol requires of OPTIONS and of a refused version. */
const TUS_HEADERS = {
  "tus-resumable": TUS_VERSION,
  "tus-version": TUS_VERSION,
  "tus-extension": "creation,expiration,termination",
  "tus-max-size": String(FILE_BYTES_MAX),
};

/** Additions to the CORS headers, which other responses need not carry. Some tus clients send the last two headers. */
const TUS_CORS: CorsHeaders = {
  "access-control-expose-headers": `${Object.keys(TUS_HEADERS).join(", ")}, location, upload-expires, upload-length, upload-metadata, upload-offset, yarrow-file`,
  "access-control-allow-methods": "HEAD",
  "access-control-allow-headers":
    "tus-resumable, upload-length, upload-metadata, upload-offset, x-http-method-override, x-request-id, x-requested-with",
};

/** The headers of every response below {@link TUS_PATH}, given the CORS headers that any other response would have. */
export function tusHeaders(cors: CorsHeaders): Record<string, string> {
  const headers: Record<string, string> = { ...TUS_HEADERS, ...cors };
  for (const [name, more] of Object.entries(TUS_CORS)) if (name in cors) headers[name] += `, ${more}`;
  return headers;
}

/**
 * An upload's address, relative to the request that created it. It has no path, because a proxy may have stripped or
 * decoded parts of that. It repeats the name, because Java's URL class drops the path's last segment in this case.
 */
export function uploadLocation(name: string, upload: string): string {
  return `?${String(new URLSearchParams({ name, upload }))}`;
}

/** The method and path that a request below {@link TUS_PATH} stands for. */
export function tusTarget(request: HttpRequest, path: string): Pick<HttpRequest, "method" | "path"> {
  return {
    method: request.header("x-http-method-override")?.toUpperCase() ?? request.method,
    path: request.search.has("upload") && request.search.has("name") ? TUS_PATH : path,
  };
}

export function checkTusVersion(request: Headers): void {
  if (request.header("tus-resumable") !== TUS_VERSION)
    throw new HttpError(412, `send the header "Tus-Resumable: ${TUS_VERSION}"; no other version of tus is supported`);
}

export function readByteCount(request: Headers, header: "Upload-Length" | "Upload-Offset"): number {
  const value = request.header(header.toLowerCase()) ?? "";
  if (!/^\d+$/.test(value)) throw new HttpError(400, `the header ${header} must be a whole number of bytes`);
  return Number(value);
}

/** Decodes Upload-Metadata as text. A key without a value maps to undefined. */
export function parseMetadata(header = ""): Map<string, string | undefined> {
  if (header.length > RESUMABLE_METADATA_MAX)
    throw new HttpError(400, `the header Upload-Metadata has more than ${RESUMABLE_METADATA_MAX} characters`);
  const metadata = new Map<string, string | undefined>();
  for (const pair of header === "" ? [] : header.split(",")) {
    const [, key, value] = /^([^ ]+)(?: ([A-Za-z0-9+/]+={0,2}))?$/.exec(pair.trim()) ?? [];
    if (key === undefined || metadata.has(key))
      throw new HttpError(400, "the header Upload-Metadata must list distinct keys, each with a value in Base64");
    metadata.set(key, value && Buffer.from(value, "base64").toString());
  }
  return metadata;
}
