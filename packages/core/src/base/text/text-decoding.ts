/**
 * Turns the files and bodies that users supply into text. A byte order mark decides the encoding, then a declared
 * encoding, and otherwise it is UTF-8. Nothing is guessed, because code pages cannot be told apart, and a wrong guess
 * would store wrong letters.
 */
// Node's own decoder departs from the Encoding Standard for Big5, EUC-KR and Shift_JIS, and gives other letters.
import { getBOMEncoding, TextDecoder } from "@exodus/bytes/encoding.js";
import { refusal, refuseNul, withLineFeeds } from "./text-source.ts";
import type { TextSource } from "./text-source.ts";

export { normalizeEncoding } from "@exodus/bytes/encoding.js";

type Decoder = InstanceType<typeof TextDecoder>;

const MARK_BYTES_MAX = 3;
/** No byte order mark starts with a lower byte. */
const MARK_START_MIN = 0xef;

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

function decoderFor(head: Uint8Array, source: TextSource): Decoder {
  const encoding = getBOMEncoding(head) ?? source.encoding ?? "utf-8";
  try {
    return new TextDecoder(encoding, { fatal: true });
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

/** Other short chunks are not held back, so that the first letter of a live stream shows at once. */
function mayBePartOfMark(head: Uint8Array): boolean {
  return head.length === 0 || (head.length < MARK_BYTES_MAX && head[0]! >= MARK_START_MIN);
}
