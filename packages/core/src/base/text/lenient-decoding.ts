/**
 * Turns keys, certificates and settings into text. A stray byte in their comments is harmless. They declare no encoding,
 * so a peer that starts needs only the small build of the decoder; see `text-decoding.ts` for all other text.
 */
import { getBOMEncoding, TextDecoder } from "@exodus/bytes/encoding-lite.js";
import { refuseNul, withLineFeeds } from "./text-source.ts";
import type { TextSource } from "./text-source.ts";

const COMMENT = /[#;].*/g;

/** Invalid bytes become U+FFFD, and line endings line feeds. */
export function decodeLeniently(bytes: Uint8Array): string {
  return withLineFeeds(new TextDecoder(getBOMEncoding(bytes) ?? "utf-8").decode(bytes));
}

/** Like {@link decodeLeniently}, but throws if there is a U+0000 outside the comments, which start with `#` or `;`. */
export function decodeCommentedText(bytes: Uint8Array, source: TextSource): string {
  const text = decodeLeniently(bytes);
  refuseNul(text.replaceAll(COMMENT, ""), source);
  return text;
}
