/** Reads a whole file of records into a spool, and checks that each has a valid name of its own. */
import { createReadStream } from "node:fs";
import { stat } from "node:fs/promises";
import { loadRecordChecks, messageOf } from "@yarrow/core/command";
import { usageError } from "../failure.ts";
import type { ProgressBar } from "../terminal/progress-bar.ts";
import { findHeader, readRows } from "./csv-rows.ts";
import { CsvSource } from "./csv-source.ts";
import { NAME_COLUMN } from "./fields.ts";
import { jsonSource } from "./json-source.ts";
import { HEAD_CHARACTERS } from "./limits.ts";
import { readText } from "./read-text.ts";
import { excerpt, invalidLine } from "./source.ts";
import type { ReadOptions, Source, SourceRow } from "./source.ts";
import type { Spool } from "./spool.ts";

/** `file` may be "-" for stdin. Errors: YARROW_CONTENT_INVALID, with the line; YARROW_USAGE. */
export async function readFile(file: string, spool: Spool, options: ReadOptions, bar: ProgressBar): Promise<Source> {
  const { nameProblem } = await loadRecordChecks();
  const text = readText(readBytes(file, bar), options);
  const source = await openSource(text, options).catch(async (error: unknown) => {
    await text.return();
    throw error;
  });
  for await (const row of source.rows) {
    const name = nameOf(row, options);
    const problem = nameProblem(name);
    if (problem !== undefined) throw invalidLine(options, row.line, `has an invalid id: ${problem}`, "Change the id.");
    const earlier = spool.add({ ...row, name });
    if (earlier === undefined) continue;
    const id = excerpt(name.slice(options.into?.length));
    throw invalidLine(options, row.line, `repeats the id ${id} of line ${earlier}`, "Give each record its own id.");
  }
  return source;
}

async function* readBytes(file: string, bar: ProgressBar): AsyncGenerator<Buffer, void> {
  try {
    const total = file === "-" ? 0 : (await stat(file)).size;
    let done = 0;
    for await (const chunk of (file === "-" ? process.stdin : createReadStream(file)) as AsyncIterable<Buffer>) {
      bar.at("reading the file", (done += chunk.length), total);
      yield chunk;
    }
  } catch (error) {
    throw usageError(`cannot read ${file}: ${messageOf(error)}`);
  }
}

async function openSource(text: AsyncGenerator<string, void>, options: ReadOptions): Promise<Source> {
  let head = "";
  while (head.length < HEAD_CHARACTERS) {
    const next = await text.next();
    if (next.done) break;
    head += next.value;
  }
  async function* textFrom(start: number): AsyncGenerator<string, void> {
    yield head.slice(start);
    yield* text;
  }
  if (/^\s*(?:$|\{|\[\s*[{\]])/.test(head) || /\.(?:nd)?jsonl?$/i.test(options.place))
    return jsonSource(textFrom(0), (await loadRecordChecks()).parseJson, options);
  const header = findHeader(head, options);
  return new CsvSource(header, readRows(textFrom(header.start), header, options), options);
}

/** An exported record keeps its name if that lies under `--into`, whatever its id column says. */
function nameOf({ name, id, line }: SourceRow, options: ReadOptions): string {
  const { into = "", idColumn = NAME_COLUMN } = options;
  if (name?.startsWith(into)) return name;
  const rest = id?.trim().normalize("NFC") || name;
  if (rest !== undefined) return into + rest;
  const hint = "Give the row an id, or remove it if it holds units, totals or notes.";
  throw invalidLine(options, line, `has no id in ${excerpt(idColumn)}`, hint);
}
