/** Reads JSON objects from a byte stream, detecting its layout and compression. */
import { pipeline, Readable } from "node:stream";
import { createGunzip } from "node:zlib";
import { decodeChunks, YarrowError } from "@yarrow/core/command";
import { JsonObjects, JsonTextError } from "./json-objects.ts";
import type { FoundObject } from "./json-objects.ts";

export interface ReadObject {
  readonly value: Readonly<Record<string, unknown>>;
  /** The line on which the object begins. */
  readonly line: number;
  /** The stored (still compressed) bytes read so far. */
  readonly done: number;
}

const RECORDS_COMMAND = "yarrow records import FILE --into PREFIX --id-column NAME";

export const FORM_HINT =
  'Each line has the form {"name":"notes/today","update":"…"}, where update is a Yjs V1 update in base64. ' +
  `For CSV or plain JSON, use: ${RECORDS_COMMAND}`;

/** Enough bytes to identify the file type. */
const HEAD_BYTES = 16;

/** Magic numbers of formats that cannot be imported directly, with advice for each. */
const OTHERS: readonly (readonly [head: string, advice: string])[] = [
  [
    "SQLite format 3\0",
    "is a SQLite file that cannot be imported directly. " +
      "If another program wrote it, save each document's Yjs update as NAME.yupdate in a folder, and import the folder. " +
      "If Yarrow wrote it, use: yarrow export - --from FILE | yarrow import -",
  ],
  [
    "PK\u0003\u0004",
    "is a zip archive; unpack it, and import the file or folder that was in it. " +
      `If it is a spreadsheet, save it as CSV and use: ${RECORDS_COMMAND}`,
  ],
  ["\u00FD7zXZ\0", "is compressed with xz; unpack it with: xz -dc FILE | yarrow import -"],
  ["\u0028\u00B5\u002F\u00FD", "is compressed with zstd; unpack it with: zstd -dc FILE | yarrow import -"],
  ["BZh", "is compressed with bzip2; unpack it with: bzip2 -dc FILE | yarrow import -"],
];

/** `place` names the source in error messages. Errors: YARROW_UPDATE_INVALID, with the line. */
export async function* readObjects(source: AsyncIterable<Buffer>, place: string): AsyncGenerator<ReadObject, void> {
  const read = { bytes: 0 };
  const objects = new JsonObjects();
  const texts = decodeChunks(unpacked(counted(source, read), place), {
    name: place,
    toError: (message) => new YarrowError("YARROW_UPDATE_INVALID", message),
  });
  try {
    for await (const text of texts)
      for (const found of objects.read(text)) yield { ...found, value: parseObject(found), done: read.bytes };
    objects.end();
  } catch (error) {
    if (error instanceof JsonTextError)
      throw new YarrowError("YARROW_UPDATE_INVALID", `line ${error.line} of ${place} ${error.message}`, {
        cause: error,
        hint: FORM_HINT,
      });
    if (error instanceof Error && "code" in error && String(error.code).startsWith("Z_"))
      throw new YarrowError("YARROW_UPDATE_INVALID", `${place} cannot be unpacked: ${error.message}`, { cause: error });
    throw error;
  }
}

/** Errors: {@link JsonTextError}. */
export function parseObject({ text, line }: FoundObject): Record<string, unknown> {
  try {
    return JSON.parse(text) as Record<string, unknown>;
  } catch (error) {
    // Drop the excerpt and the position, which counts from the start of the object instead of the file.
    const reason = error instanceof Error ? error.message.replace(/(?: in JSON| at position|, ").*$/s, "") : "";
    throw new JsonTextError(`is not JSON: ${reason}`, line);
  }
}

async function* counted(source: AsyncIterable<Buffer>, read: { bytes: number }): AsyncGenerator<Buffer, void> {
  for await (const chunk of source) {
    read.bytes += chunk.length;
    yield chunk;
  }
}

/** Decompresses gzip. */
async function* unpacked(source: AsyncIterable<Buffer>, place: string): AsyncGenerator<Buffer, void> {
  const chunks = headFirst(source);
  const first = await chunks.next();
  if (first.done) return;
  const head = first.value.toString("latin1", 0, HEAD_BYTES);
  const other = OTHERS.find(([start]) => head.startsWith(start));
  if (other !== undefined) throw new YarrowError("YARROW_UPDATE_INVALID", `${place} ${other[1]}`);
  const all = joined(first.value, chunks);
  if (!head.startsWith("\u001F\u008B")) return yield* all;
  // An error in either stream ends the iteration over the second.
  yield* pipeline(Readable.from(all), createGunzip(), () => {});
}

/** Makes the first chunk long enough to identify the file type. */
export async function* headFirst(source: AsyncIterable<Buffer>): AsyncGenerator<Buffer, void> {
  let head: Buffer | undefined = Buffer.alloc(0);
  for await (const chunk of source) {
    if (head === undefined) yield chunk;
    else {
      head = Buffer.concat([head, chunk]);
      if (head.length < HEAD_BYTES) continue;
      yield head;
      head = undefined;
    }
  }
  if (head !== undefined && head.length > 0) yield head;
}

async function* joined(first: Buffer, rest: AsyncIterable<Buffer>): AsyncGenerator<Buffer, void> {
  yield first;
  yield* rest;
}
