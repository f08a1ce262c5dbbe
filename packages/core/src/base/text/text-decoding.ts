/**
 * Turns the files and bodies that users supply into text. A byte order mark decides the encoding, then a declared
 * encoding, and otherwise it is UTF-8. Nothing is guessed, because code pages cannot be told apart, and a wrong guess
 * would store wrong letters.
 */
// Node's own decoder takes Windows-1252 for Latin-1 in some versions.
import { getBOMEncoding, TextDecoder } from "@exodus/bytes/encoding.js";
import { YarrowError } from "@yarrow/protocol";

export { normalizeEncoding } from "@exodus/bytes/encoding.js";

/** Where bytes come from, and how to report that they are not text. */
export interface TextSource {
  /** The subject of an error message, such as a file's path. */
  readonly name: string;
  /** The declared encoding. */
  readonly encoding?: string | undefined;
  /** Ends an error message. Default: "save it as UTF-8". */
  readonly remedy?: string;
  /** Default: a `YarrowError` with the code YARROW_CONTENT_INVALID. */
  readonly toError?: (message: string) => Error;
}

type Decoder = InstanceType<typeof TextDecoder>;

const MARK_BYTES_MAX = 3;
/** No byte order mark starts with a lower byte. */
const MARK_START_MIN = 0xef;
const COMMENT = /[#;].*/g;

/** Keeps the line endings. Throws if the encoding is unknown, a byte is invalid in it, or the text contains U+0000. */
export function decodeText(bytes: Uint8Array, source: TextSource): string {
  return decodePart(decoderFor(bytes, source), bytes, source, { stream: false });
}

/** Like {@link decodeText}, for bytes that arrive in chunks. */
export async function* decodeChunks(
  chunks: AsyncIterable<Uint8Array>,
  source: TextSource,
): AsyncGenerator<string, void> {
  let decoder: Decoder | undefined;
  let held: Uint8Array = new Uint8Array();
  for await (const chunk of chunks) {
    held = held.length === 0 ? chunk : Buffer.concat([held, chunk]);
    if (decoder === undefined && mayBePartOfMark(held)) continue;
    decoder ??= decoderFor(held, source);
    yield decodePart(decoder, held, source, { stream: true });
    held = new Uint8Array();
  }
  yield decodePart(decoder ?? decoderFor(held, source), held, source, { stream: false }, "is truncated, or is not");
}

/** Like {@link decodeText}, but converts all line endings to line feeds. */
export function decodeSavedText(bytes: Uint8Array, source: TextSource): string {
  return withLineFeeds(decodeText(bytes, source));
}

/** For a file in which only ASCII matters, such as PEM. Invalid bytes become U+FFFD, and line endings line feeds. */
export function decodeLeniently(bytes: Uint8Array): string {
  return withLineFeeds(decoderFor(bytes, { name: "the file" }, { fatal: false }).decode(bytes));
}

/** Like {@link decodeLeniently}, but throws if there is a U+0000 outside the comments, which start with `#` or `;`. */
export function decodeCommentedText(bytes: Uint8Array, source: TextSource): string {
  const text = decodeLeniently(bytes);
  refuseNul(text.replaceAll(COMMENT, ""), source);
  return text;
}

function decoderFor(head: Uint8Array, source: TextSource, options = { fatal: true }): Decoder {
  const encoding = getBOMEncoding(head) ?? source.encoding ?? "utf-8";
  try {
    return new TextDecoder(encoding, options);
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    throw refusal(source, `has the unknown encoding ${JSON.stringify(encoding.slice(0, 40))}`);
  }
}

function decodePart(
  decoder: Decoder,
  bytes: Uint8Array,
  source: TextSource,
  options: { readonly stream: boolean },
  verb = "is not",
): string {
  let text: string;
  try {
    text = decoder.decode(bytes, options);
  } catch (error) {
    if (!(error instanceof TypeError)) throw error;
    throw refusal(source, `${verb} valid ${decoder.encoding.replace("utf", "UTF")}`);
  }
  refuseNul(text, source);
  return text;
}

/** ASCII in UTF-16 is also valid UTF-8, with a U+0000 next to each character. */
function refuseNul(text: string, source: TextSource): void {
  if (text.includes("\0"))
    throw refusal(source, "contains NUL characters, so it may be UTF-16 without a byte order mark");
}

function refusal({ name, remedy = "save it as UTF-8", toError }: TextSource, cause: string): Error {
  const message = `${name} ${cause}; ${remedy}`;
  return toError?.(message) ?? new YarrowError("YARROW_CONTENT_INVALID", message);
}

/** Other short chunks are not held back, so that the first letter of a live stream shows at once. */
function mayBePartOfMark(head: Uint8Array): boolean {
  return head.length === 0 || (head.length < MARK_BYTES_MAX && head[0]! >= MARK_START_MIN);
}

function withLineFeeds(text: string): string {
  return text.replaceAll(/\r\n?/g, "\n");
}
