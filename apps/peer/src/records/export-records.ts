/** Prints the selected records as JSON lines, a JSON array or CSV. */
import { listNames, RECORDS_PAGE_MAX, YarrowError } from "@yarrow/core/command";
import type { ControlClient } from "../control.ts";
import { usageError } from "../failure.ts";
import { printCopy } from "../stdout.ts";
import { count } from "../terminal/quantity.ts";
import { withSpinner } from "../terminal/spinner.ts";
import { stdoutLines } from "../transfer/json-lines.ts";
import { readClusterIds } from "./cluster-ids.ts";
import type { ClusterIdOf } from "./cluster-ids.ts";
import { csvLine } from "./csv-line.ts";
import { headerOf, leavesOf, NAME_COLUMN, STAMP_COLUMN } from "./fields.ts";
import { COLUMNS_MAX } from "./limits.ts";
import { readPages } from "./read-pages.ts";
import type { Pages, Selection } from "./read-pages.ts";
import { Spool } from "./spool.ts";
import { Stamp } from "./stamp.ts";

const PRINTERS = { lines: printJsonLines, array: printJsonArray, csv: printCsv };

/** Errors: YARROW_DOCUMENT_QUARANTINED, after all readable records have been printed. */
export async function exportRecords(
  peer: ControlClient,
  selection: Selection,
  format: keyof typeof PRINTERS,
): Promise<void> {
  const leftOut: string[] = [];
  await PRINTERS[format](readPages(peer, selection, RECORDS_PAGE_MAX, leftOut), peer);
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
async function printCsv(pages: Pages, peer: ControlClient): Promise<void> {
  using spool = new Spool();
  const headers = await withSpinner("reading records", spoolRows(pages, spool, await readClusterIds(peer)));
  // Without a byte order mark, Excel assumes a legacy code page.
  await printCopy(`\uFEFF${csvLine([...headers, STAMP_COLUMN])}`);
  for (const { text } of spool) {
    const [cells, stamp] = JSON.parse(text) as [unknown[], string];
    await printCopy(csvLine([...headers.map((_, at) => cells[at]), stamp], { marksText: true }));
  }
}

/** Returns the headers, without that of the stamps. */
async function spoolRows(pages: Pages, spool: Spool, clusterIdOf: ClusterIdOf): Promise<string[]> {
  const headers = [NAME_COLUMN];
  const columns = new Map<string, number>();
  for await (const page of pages) {
    for (const { name, value } of page) {
      const cells: unknown[] = [name];
      for (const [path, leaf] of leavesOf(value)) {
        const key = JSON.stringify(path);
        const column = columns.getOrInsertComputed(key, () => headers.push(headerOf(path)) - 1);
        cells[column] = leaf;
      }
      if (headers.length >= COLUMNS_MAX)
        throw usageError(`the records need more than ${count(COLUMNS_MAX, "column")}`, "Export them without --csv.");
      const stamp = Stamp.of(name, value, clusterIdOf(name)).toString();
      spool.add({ name, line: 0, text: JSON.stringify([cells, stamp]) });
    }
  }
  return headers;
}
