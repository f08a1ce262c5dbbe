/** Decodes a file of records, and names the formats that users pass by mistake. */
import { decodeChunks } from "@yarrow/core/command";
import { headFirst } from "../transfer/read-objects.ts";
import { invalidFile } from "./source.ts";
import type { ReadOptions } from "./source.ts";

const SAVE_AS_UTF8 = 'In Excel, choose the format "CSV UTF-8".';
const SAVE_AS_CSV = 'Open it in the spreadsheet program, and save the sheet as "CSV UTF-8".';

/** The first bytes of files that are passed by mistake. */
const OTHER_FORMATS: readonly (readonly [head: string, what: string, hint: string])[] = [
  ["PK\u0003\u0004", "a workbook (.xlsx, .ods or .numbers) or a zip archive", SAVE_AS_CSV],
  ["\u00D0\u00CF\u0011\u00E0", "an Excel workbook (.xls)", SAVE_AS_CSV],
  ["\u001F\u008B", "compressed with gzip", "Unpack it first."],
  ["\u00FF\u00FE\0\0", "encoded in UTF-32", "Save it as UTF-8."],
  ["\0\0\u00FE\u00FF", "encoded in UTF-32", "Save it as UTF-8."],
];

/** Errors: YARROW_CONTENT_INVALID. */
export function readText(bytes: AsyncIterable<Buffer>, { place, encoding }: ReadOptions): AsyncGenerator<string, void> {
  return decodeChunks(refuseOtherFormats(bytes, place), {
    name: place,
    encoding,
    remedy:
      "save it as UTF-8, or name its encoding with --encoding, such as windows-1252, windows-1250, shift_jis or utf-16le",
    toError: (message) => invalidFile(message, SAVE_AS_UTF8),
  });
}

async function* refuseOtherFormats(bytes: AsyncIterable<Buffer>, place: string): AsyncGenerator<Buffer, void> {
  let isFirst = true;
  for await (const chunk of headFirst(bytes)) {
    const other = isFirst && OTHER_FORMATS.find(([head]) => chunk.toString("latin1", 0, head.length) === head);
    if (other) throw invalidFile(`${place} is ${other[1]}, which cannot be read`, other[2]);
    isFirst = false;
    yield chunk;
  }
}
