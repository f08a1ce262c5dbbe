/** The text with which a peer describes itself to the operators of other peers. */
import { encodeUtf8 } from "lib0/string";
import { APP_VERSION_BYTES_MAX, PEER_NAME_LENGTH_MAX } from "./limits.ts";

/** Characters with which a label could move a cursor, break a line or reorder the text around it. */
const UNPRINTABLE = /[\p{Cc}\p{Cs}\p{Zl}\p{Zp}\p{Bidi_Control}]/u;

export function isPeerName(name: unknown): boolean {
  return isLabel(name) && name.length <= PEER_NAME_LENGTH_MAX;
}

export function isAppVersion(version: unknown): boolean {
  return isLabel(version) && encodeUtf8(version).length <= APP_VERSION_BYTES_MAX;
}

function isLabel(text: unknown): text is string {
  return typeof text === "string" && text !== "" && !UNPRINTABLE.test(text);
}
