/** Recognises a consistency token where another text is expected. */
import { YarrowError } from "@yarrow/protocol";
import { decodeToken } from "@yarrow/replica";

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
