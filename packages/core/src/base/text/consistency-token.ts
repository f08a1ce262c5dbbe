/** Recognises a consistency token where another text is expected. */
import { YarrowError } from "@yarrow/protocol";
import { decodeToken } from "@yarrow/replica";

/**
 * Refuses a consistency token that is given as `after`. The read would not wait for that write, and a list would skip all
 * names that sort before the token. Errors: YARROW_CONFIG_INVALID.
 */
export function refuseTokenAsAfter(after: unknown): void {
  if (typeof after !== "string" || !isConsistencyToken(after)) return;
  throw new YarrowError("YARROW_CONFIG_INVALID", "a consistency token belongs in waitFor, but was given as after", {
    hint: "Pass it as waitFor to an HTTP read, a query or a search. Before any other method, call peer.waitFor(token).",
  });
}

/** Whether a text is a consistency token, or several that dots join. Each has a checksum, so none occurs by chance. */
export function isConsistencyToken(text: string): boolean {
  if (!/^[A-Za-z0-9_.-]+$/.test(text)) return false;
  try {
    for (const part of text.split(".")) decodeToken(new Uint8Array(Buffer.from(part, "base64url")));
    return true;
  } catch (error) {
    if (error instanceof YarrowError && error.code === "YARROW_TOKEN_INVALID") return false;
    throw error;
  }
}
