/**
 * Encoding detection and decoding for text files that users supply. All such files are decoded here.
 *
 * A byte-order mark determines the encoding. Without one, the file is assumed to start with an ASCII character, as
 * settings, lists and JSON do. A zero byte next to that character then means UTF-16 (YAML 1.2, 5.2; RFC 4627, 3), and
 * anything else is UTF-8. Legacy code pages cannot be told apart, so their characters become U+FFFD and `isGarbled` is
 * set. A caller must then reject any value that contains U+FFFD. In a comment it is harmless.
 */

import { TextDecoder } from "node:util";

export class SavedTextDecoder {
  readonly #lenient: TextDecoder;
  #strict: TextDecoder | undefined;

  /** `head` must contain at least the file's first two bytes, if it has that many. */
  constructor(head: Uint8Array) {
    const encoding = encodingOf(head);
    this.#lenient = new TextDecoder(encoding);
    this.#strict = new TextDecoder(encoding, { fatal: true });
  }

  /** True once any bytes were invalid in the encoding. */
  get isGarbled(): boolean {
    return this.#strict === undefined;
  }

  /** Decodes the next chunk. Call it without bytes at the end to flush. */
  decode(bytes?: Uint8Array): string {
    const options = { stream: bytes !== undefined };
    try {
      this.#strict?.decode(bytes, options);
    } catch {
      this.#strict = undefined;
    }
    return this.#lenient.decode(bytes, options);
  }
}

export interface SavedText {
  /** The text, with all line endings converted to line feeds. */
  readonly text: string;
  /** Whether some bytes were invalid in the encoding and were replaced by U+FFFD. */
  readonly isGarbled: boolean;
}

export function decodeSavedText(bytes: Uint8Array): SavedText {
  const decoder = new SavedTextDecoder(bytes);
  const text = decoder.decode(bytes) + decoder.decode();
  return { text: text.replaceAll(/\r\n?/g, "\n"), isGarbled: decoder.isGarbled };
}

function encodingOf([first, second]: Uint8Array): "utf-8" | "utf-16le" | "utf-16be" {
  if ((first === 0xff && second === 0xfe) || (first !== 0 && second === 0)) return "utf-16le";
  if ((first === 0xfe && second === 0xff) || (first === 0 && second !== 0 && second !== undefined)) return "utf-16be";
  return "utf-8";
}
