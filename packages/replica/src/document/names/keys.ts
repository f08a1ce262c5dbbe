/** Validates document names, and derives document keys and cluster ids from names. */
import { digest as sha256 } from "lib0/hash/sha256";
import { encodeUtf8 } from "lib0/string";
import { NAME_BYTES_MAX, YarrowError, toHex, type ClusterId, type DocumentKey } from "@yarrow/protocol";
import { isReservedName } from "./reserved-names.ts";

/** Validates a name that a client or program gave. Like `checkStoredName`, but it also rejects reserved names. */
export function checkName(name: string): void {
  checkStoredName(name);
  if (isReservedName(name)) {
    throw new YarrowError(
      "YARROW_NAME_INVALID",
      `document name ${JSON.stringify(name)} is reserved for Yarrow's own data`,
    );
  }
}

/** Throws YARROW_NAME_INVALID unless the name is 1 to 256 bytes of well-formed text without NUL. */
export function checkStoredName(name: string): void {
  // Untyped callers may pass a missing route parameter.
  if (typeof name !== "string")
    throw new YarrowError("YARROW_NAME_INVALID", `a document name must be a string, not ${String(name)}`);
  const reason = complaintAbout(name);
  if (reason !== undefined) {
    // In any script, the reason must still fit into the 123 bytes of a WebSocket close frame.
    const shown = JSON.stringify(name.length > 24 ? `${name.slice(0, 24)}…` : name);
    throw new YarrowError("YARROW_NAME_INVALID", `document name ${shown} ${reason}`);
  }
}

/** Work on one document derives many companion names from its key. */
let latest: { readonly name: string; readonly key: DocumentKey } | undefined;

/** The first 8 bytes of SHA-256 of the name's UTF-8, in hex. */
export function documentKey(name: string): DocumentKey {
  if (latest?.name !== name) latest = { name, key: toHex(sha256(encodeUtf8(name)).subarray(0, 8)) as DocumentKey };
  return latest.key;
}

/** The first 16 bytes of SHA-256 of "yarrow cluster", a NUL, and the name, in hex. */
export function clusterIdOf(name: string): ClusterId {
  return toHex(sha256(encodeUtf8(`yarrow cluster\0${name}`)).subarray(0, 16)) as ClusterId;
}

function complaintAbout(name: string): string | undefined {
  if (name.length === 0) return "is empty";
  if (name.includes("\0")) return "contains NUL";
  // A lone surrogate cannot be encoded in UTF-8, so two different names could collide on disk.
  if (/\p{Surrogate}/u.test(name)) return "is not well-formed Unicode";
  // A UTF-16 unit is at most three bytes and at least one.
  if (3 * name.length <= NAME_BYTES_MAX) return undefined;
  const bytes = name.length > NAME_BYTES_MAX ? name.length : encodeUtf8(name).length;
  return bytes > NAME_BYTES_MAX ? `exceeds ${NAME_BYTES_MAX} bytes` : undefined;
}
