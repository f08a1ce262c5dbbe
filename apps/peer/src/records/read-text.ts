/** Decodes a file of records. Unlike other input it may be in a legacy code page, because Excel saves CSV that way. */
import { TextDecoder } from "node:util";
import { SavedTextDecoder } from "@yarrow/core/command";
import { usageError } from "../failure.ts";
import { headFirst } from "../transfer/read-objects.ts";
import { countLineEnds, excerpt, invalidFile, invalidLine } from "./source.ts";
import type { ReadOptions } from "./source.ts";

const SAVE_AS_CSV = 'Open it in the spreadsheet program, and save the sheet as "CSV UTF-8".';

/** The first bytes of files that are passed by mistake. */
const OTHER_FORMATS: readonly (readonly [head: string, what: string, hint: string])[] = [
  ["PK\u0003\u0004", "a workbook (.xlsx, .ods or .numbers) or a zip archive", SAVE_AS_CSV],
  ["\u00D0\u00CF\u0011\u00E0", "an Excel workbook (.xls)", SAVE_AS_CSV],
  ["\u001F\u008B", "compressed with gzip", "Unpack it first."],
  ["\u00FF\u00FE\0\0", "encoded in UTF-32", "Save it as UTF-8."],
  ["\0\0\u00FE\u00FF", "encoded in UTF-32", "Save it as UTF-8."],
];

const NOT_ASCII = /\P{ASCII}/u;

/**
 * What other code pages look like when they are read as Windows-1252: unassigned bytes, long runs of accents, and
 * symbols or capitals inside words.
 */
const NOT_WESTERN = /[\u0080-\u009F]|[^\p{ASCII}\s]{4}|[ƒ†‡ˆ‰˜¢-¦¨¬¯³¶¸¹¼-¾]\p{Ll}|\p{Ll}[ŠŒŽŸÀ-ÖØ-Þ]/u;

/** Errors: YARROW_CONTENT_INVALID, with the line; YARROW_USAGE. */
export async function* readText(bytes: AsyncIterable<Buffer>, options: ReadOptions): AsyncGenerator<string, void> {
  let decoder: FileDecoder | undefined;
  for await (const chunk of headFirst(bytes)) yield (decoder ??= new FileDecoder(chunk, options)).decode(chunk);
  if (decoder !== undefined) yield decoder.decode();
}

class FileDecoder {
  readonly #options: ReadOptions;
  readonly #unicode: SavedTextDecoder;
  #other: TextDecoder | undefined;
  /** Bytes that may begin a UTF-8 character. Undefined once the file has proved to be Unicode. */
  #undecided: Buffer | undefined = Buffer.alloc(0);
  #line = 1;
  #endsWithReturn = false;

  constructor(head: Buffer, options: ReadOptions) {
    const start = head.toString("latin1", 0, 4);
    const other = OTHER_FORMATS.find(([magic]) => start.startsWith(magic));
    if (other !== undefined) throw invalidFile(`${options.place} is ${other[1]}, which cannot be read`, other[2]);
    this.#options = options;
    this.#unicode = new SavedTextDecoder(head);
    if (/^(?:\u00EF\u00BB\u00BF|\u00FF\u00FE|\u00FE\u00FF)/.test(start) || start.includes("\0"))
      this.#undecided = undefined;
    else if (options.encoding !== undefined) this.#other = decoderFor(options.encoding);
  }

  /** Call it without bytes at the end. */
  decode(bytes?: Buffer): string {
    const text = this.#other === undefined ? this.#decodeUnicode(bytes) : this.#decodeOther(this.#other, bytes);
    this.#line = this.#lineAt(text, text.length);
    this.#endsWithReturn = text.endsWith("\r");
    return text;
  }

  #decodeUnicode(bytes: Buffer | undefined): string {
    const text = this.#unicode.decode(bytes);
    const undecided = this.#undecided && Buffer.concat([this.#undecided, bytes ?? Buffer.alloc(0)]);
    if (!this.#unicode.isGarbled) {
      this.#undecided = NOT_ASCII.test(text) ? undefined : undecided?.subarray(text.length);
      return text;
    }
    if (undecided === undefined || /[^\p{ASCII}\uFFFD]/u.test(text)) throw this.#garbled(text, text.indexOf("\uFFFD"));
    this.#other = decoderFor("windows-1252");
    const western = this.#decodeOther(this.#other, undecided);
    const at = western.search(NOT_ASCII);
    this.#options.note(
      `read as Windows-1252; if ${textAround(western, at)} on line ${this.#lineAt(western, at)} is wrong, set --encoding`,
    );
    return western;
  }

  #decodeOther(decoder: TextDecoder, bytes: Buffer | undefined): string {
    const text = decoder.decode(bytes, { stream: bytes !== undefined });
    const at = text.search(this.#options.encoding === undefined ? NOT_WESTERN : /\uFFFD/);
    if (at !== -1) throw this.#garbled(text, at);
    return text;
  }

  #lineAt(text: string, at: number): number {
    return this.#line + countLineEnds(text.slice(this.#endsWithReturn && text.startsWith("\n") ? 1 : 0, at));
  }

  #garbled(text: string, at: number): Error {
    return invalidLine(
      this.#options,
      this.#lineAt(text, at),
      `is not in the encoding ${this.#options.encoding ?? "UTF-8"}: ${textAround(text, at)}`,
      "Save the file as UTF-8, or name its encoding with --encoding, such as windows-1250, macintosh or shift_jis.",
    );
  }
}

function textAround(text: string, at: number): string {
  const parts = (from: number, to: number): string[] => text.slice(Math.max(0, from), to).split(/[",;\t\r\n]/);
  return excerpt(`${parts(at - 20, at).at(-1)}${parts(at, at + 20)[0]}`);
}

function decoderFor(encoding: string): TextDecoder {
  try {
    return new TextDecoder(encoding);
  } catch {
    throw usageError(`unknown encoding ${excerpt(encoding)}`, "Use a name such as windows-1250, gbk or shift_jis.");
  }
}
