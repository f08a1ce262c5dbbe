/** Prints the selected records as JSON lines, a JSON array or CSV. */
import { randomBytes } from "node:crypto";
import { listNames, RECORDS_PAGE_MAX, YarrowError } from "@yarrow/core/command";
import type { ControlClient } from "../control.ts";
import { usageError } from "../failure.ts";
import { printCopy } from "../stdout.ts";
import { note } from "../terminal/note.ts";
import { count } from "../terminal/quantity.ts";
import { withSpinner } from "../terminal/spinner.ts";
import { stdoutLines } from "../transfer/json-lines.ts";
import { csvLine } from "./csv-line.ts";
import { headerOf, leavesOf, NAME_COLUMN, STAMP_COLUMN } from "./fields.ts";
import { COLUMNS_MAX, STAMP_PADDED_BYTES_MAX } from "./limits.ts";
import { readPages } from "./read-pages.ts";
import type { Pages, Selection } from "./read-pages.ts";
import { readKeys } from "./record-keys.ts";
import { Spool } from "./spool.ts";
import { formatCell, KEY_BYTES, NO_SECRET } from "./stamp-cell.ts";
import type { KeySource } from "./stamp-cell.ts";
import { Stamp } from "./stamp.ts";

interface Table {
  /** Without that of the stamps. */
  readonly headers: string[];
  /** The length of the longest stamp. */
  stampBytes: number;
  /** Undefined if there are no rows. */
  source: KeySource | undefined;
}

const PRINTERS = { lines: printJsonLines, array: printJsonArray, csv: printCsv };

/** Errors: YARROW_DOCUMENT_QUARANTINED, after all readable records have been printed. */
export async function exportRecords(
  peer: ControlClient,
  selection: Selection,
  format: keyof typeof PRINTERS,
): Promise<void> {
  const leftOut: string[] = [];
  await PRINTERS[format](readPages(peer, selection, RECORDS_PAGE_MAX, leftOut), peer, selection.prefix);
  if (leftOut.length === 0) return;
  throw new YarrowError("YARROW_DOCUMENT_QUARANTINED", `the export lacks unreadable records: ${listNames(leftOut)}`, {
    hint: "`yarrow quarantine list` shows the causes.",
  });
}

async function printJsonLines(pages: Pages): Promise<void> {
  const lines = stdoutLines();
  for await (const page of pages) await lines.add(page);
  await lines.finish();
}

async function printJsonArray(pages: Pages): Promise<void> {
  let isEmpty = true;
  for await (const page of pages) {
    await printCopy(`${isEmpty ? "[" : ","}\n${page.map((record) => JSON.stringify(record)).join(",\n")}`);
    isEmpty = false;
  }
  await printCopy(isEmpty ? "[]\n" : "\n]\n");
}

/** The rows wait in a spool, because the header needs the fields of all records. */
async function printCsv(pages: Pages, peer: ControlClient, prefix: string): Promise<void> {
  using spool = new Spool();
  const { headers, stampBytes, source } = await withSpinner("reading records", spoolRows(pages, spool, peer, prefix));
  if (source?.id === NO_SECRET)
    note(
      "this peer has no key for the checksums and cannot store one, so an import of this file needs --all",
      "To import only the edited cells, export at a writer. Its followers then get the key too.",
    );
  // Without a byte order mark, Excel assumes a legacy code page.
  await printCopy(`\uFEFF${csvLine([...headers, STAMP_COLUMN])}`);
  for (const { text } of spool) {
    const [cells, encoded, key] = JSON.parse(text) as [unknown[], string, string];
    const stamp = Buffer.from(encoded, "base64");
    // Otherwise the cell's length would show which rows have a value in a column that was removed.
    const padded = Buffer.concat([stamp], Math.max(stamp.length, Math.min(stampBytes, STAMP_PADDED_BYTES_MAX)));
    const cell = formatCell(padded, Buffer.from(key, "base64"), source!);
    await printCopy(csvLine([...headers.map((_, at) => cells[at]), cell], { marksText: true }));
  }
}

async function spoolRows(pages: Pages, spool: Spool, peer: ControlClient, prefix: string): Promise<Table> {
  const table: Table = { headers: [NAME_COLUMN], stampBytes: 0, source: undefined };
  const { headers } = table;
  const columns = new Map<string, number>();
  for await (const page of pages) {
    const names = page.map(({ name }) => name);
    const { keys, ...source } = await readKeys(peer, prefix, names, table.source?.id);
    table.source = source;
    for (const { name, value } of page) {
      const cells: unknown[] = [name];
      for (const [path, leaf] of leavesOf(value)) {
        const key = JSON.stringify(path);
        const column = columns.getOrInsertComputed(key, () => headers.push(headerOf(path)) - 1);
        cells[column] = leaf;
      }
      if (headers.length >= COLUMNS_MAX)
        throw usageError(`the records need more than ${count(COLUMNS_MAX, "column")}`, "Export them without --csv.");
      const stamp = Stamp.encode(value);
      const key = keys.get(name) ?? randomBytes(KEY_BYTES);
      table.stampBytes = Math.max(table.stampBytes, stamp.length);
      spool.add({ name, line: 0, text: JSON.stringify([cells, stamp.toString("base64"), key.toString("base64")]) });
    }
  }
  return table;
}
