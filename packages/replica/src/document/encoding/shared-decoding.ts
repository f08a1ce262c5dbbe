/**
 * Decodes the large messages of returning tabs once for all of them. Each tab sends a state vector and a delete set that
 * name every client of the document's past, and tabs that were disconnected together send equal bytes.
 */
import { equalBytes } from "@yarrow/protocol";
import { scanUpdate } from "./scan-update.ts";
import type { ScannedUpdate } from "./scan-update.ts";
import { decodeStateVector } from "./state-vector.ts";

/** Smaller messages are decoded each time. */
const SHARED_BYTES_MIN = 4 * 1024;
/** The latest messages of each kind that are remembered, and their total size. Decoded, they take up to 15 times that. */
const SHARED_MESSAGES_MAX = 8;
const SHARED_BYTES_MAX = 512 * 1024;

/** Like `decodeStateVector`. */
export const sharedClocks: (bytes: Uint8Array) => ReadonlyMap<number, number> =
  /* @__PURE__ */ shared(decodeStateVector);

/** Like `scanUpdate`, for a client's update without structs. */
export const sharedDeletions: (bytes: Uint8Array) => ScannedUpdate = /* @__PURE__ */ shared(scanUpdate);

function shared<T>(decode: (bytes: Uint8Array) => T): (bytes: Uint8Array) => T {
  const recent: { readonly bytes: Uint8Array; readonly decoded: T }[] = [];
  let recentBytes = 0;
  return (bytes) => {
    if (bytes.length < SHARED_BYTES_MIN || bytes.length > SHARED_BYTES_MAX) return decode(bytes);
    const known = recent.findLast((one) => equalBytes(one.bytes, bytes));
    if (known !== undefined) return known.decoded;
    // The caller may use its buffer again.
    const copy = new Uint8Array(bytes);
    const decoded = decode(copy);
    recent.push({ bytes: copy, decoded });
    recentBytes += copy.length;
    while (recent.length > SHARED_MESSAGES_MAX || recentBytes > SHARED_BYTES_MAX)
      recentBytes -= recent.shift()!.bytes.length;
    return decoded;
  };
}
