/** Finds the separator and the header of a CSV file, and splits the file into rows. */
import { pipeline, Readable } from "node:stream";
import { RECORDS_BYTES_MAX } from "@yarrow/core/command";
import { CsvError, parse } from "csv-parse";
import { usageError } from "../failure.ts";
import { foldHeader, NAME_COLUMN, unguardFormulas } from "./fields.ts";
import { HEADER_ROWS_MAX } from "./limits.ts";
import { countLineEnds, excerpt, invalidLine } from "./source.ts";
import type { ReadOptions } from "./source.ts";

export interface CsvRow {
  /** The line on which the row begins. */
  readonly line: number;
  readonly cells: readonly string[];
}

export interface Header extends CsvRow {
  readonly separator: string;
}

const SEPARATORS = [",", ";", "\t", "|"];

/** The first line with which a file can tell Excel its separator. */
const SEPARATOR_LINE = /^"?sep=(.)"?[,;\t]*(?=[\r\n])/i;

/** The header is the fullest row near the top that has the id column, so titles above it are passed over. */
export async function findHeader(head: string, options: ReadOptions): Promise<Header> {
  const { idColumn, place } = options;
  const declared = SEPARATOR_LINE.exec(head)?.[1];
  const rows: Header[] = [];
  for (const separator of declared === undefined ? SEPARATORS : [declared]) {
    const reader = createReader(separator, { to: HEADER_ROWS_MAX, relax_quotes: true, skip_records_with_error: true });
    for await (const row of reader.read([head.replace(SEPARATOR_LINE, "")])) rows.push({ ...row, separator });
  }
  const byWidth = rows.toSorted((a, b) => filled(b).length - filled(a).length);
  const having = (name: string): Header | undefined => byWidth.find(({ cells }) => findColumn(cells, name) !== -1);
  const header = having(idColumn ?? NAME_COLUMN) ?? having(NAME_COLUMN);
  if (header === undefined) {
    const [widest = { line: 1, cells: [] }] = byWidth;
    throw usageError(
      idColumn === undefined ? `${place} needs --id-column` : `${place} has no column ${excerpt(idColumn)}`,
      `Set --id-column to the header of the column that identifies a record. Line ${widest.line} has ` +
        `${filled(widest).slice(0, 20).map(excerpt).join(", ") || "no headers"}.`,
    );
  }
  const title = rows.find((row) => row.separator === header.separator && filled(row).length > 0);
  if (title !== header) options.note(`the header is on line ${header.line}; the rows above it are ignored`);
  return header;
}

/** Returns the index of a header, or -1. Letter case and spaces count only if they tell two headers apart. */
export function findColumn(headers: readonly string[], name: string): number {
  const folded = foldHeader(name);
  return headers.includes(name) ? headers.indexOf(name) : headers.findIndex((each) => foldHeader(each) === folded);
}

/** Yields the rows below the header that are not empty. Errors: YARROW_CONTENT_INVALID, with the line. */
export async function* readRows(
  text: AsyncIterable<string>,
  header: Header,
  options: ReadOptions,
): AsyncGenerator<CsvRow, void> {
  // Quotes are strict here, because one that is left open would silently swallow the following rows.
  const reader = createReader(header.separator, { max_record_size: RECORDS_BYTES_MAX });
  try {
    for await (const row of reader.read(text)) if (row.line > header.line && filled(row).length > 0) yield row;
  } catch (error) {
    if (!(error instanceof CsvError)) throw error;
    const problem =
      error.code === "CSV_MAX_RECORD_SIZE"
        ? "is larger than a record may be, or has a quote that is never closed"
        : "has a quote that is misplaced or never closed";
    const hint = 'Put a cell that contains quotes in quotes, and double those inside it, as in "5"" nail".';
    throw invalidLine(options, reader.line(), problem, hint);
  }
}

interface Reader {
  read(text: Iterable<string> | AsyncIterable<string>): AsyncIterable<CsvRow>;
  /** The line on which the next row begins. */
  line(): number;
}

function createReader(separator: string, settings: object): Reader {
  // The parser's own count takes a CRLF inside quotes for two lines.
  let line = 1;
  const parser = parse({
    ...settings,
    delimiter: separator,
    record_delimiter: ["\r\n", "\n", "\r"],
    relax_column_count: true,
    trim: true,
    on_record: (cells) => {
      const row: CsvRow = { line, cells: cells.map(unguardFormulas) };
      line += 1 + countLineEnds(cells.join());
      return row as never;
    },
  });
  // An error in either stream ends the iteration over the parser.
  return { read: (text) => pipeline(Readable.from(text), parser, () => {}), line: () => line };
}

function filled({ cells }: CsvRow): string[] {
  return cells.filter((cell) => cell.trim() !== "");
}
