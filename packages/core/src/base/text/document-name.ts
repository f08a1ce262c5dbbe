/** Parsing and validation of document names in URLs and frames. */
import { YarrowError } from "@yarrow/protocol";
import { checkName } from "@yarrow/replica";
import { percentDecoded } from "./percent-decoding.ts";

/**
 * Extracts the unvalidated document name from a request path: the text between the first slash and the query. It is
 * percent-decoded, or taken literally if decoding fails.
 */
export function nameFromPath(requestPath: string): string {
  const query = requestPath.indexOf("?");
  const path = query === -1 ? requestPath : requestPath.slice(0, query);
  // Node exposes the path's bytes as Latin-1, but clients that do not percent-encode send UTF-8.
  const literal = Buffer.from(path.startsWith("/") ? path.slice(1) : path, "latin1").toString("utf8");
  return percentDecoded(literal);
}

/** Returns why a name is invalid, or undefined if it is valid. */
export function nameProblem(name: string): string | undefined {
  try {
    checkName(name);
    return undefined;
  } catch (error) {
    if (error instanceof YarrowError) return error.message;
    throw error;
  }
}
