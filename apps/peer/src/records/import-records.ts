/**
 * Imports a file of records in three passes: it reads the file, compares it with the stored records, and writes the
 * differences. Every fault of the file shows in the first two, so a bad file writes nothing. A repeated import finds
 * no differences where an earlier one has written, so it needs no saved position.
 *
 * Of a row that was exported from the same record, only the edited cells count, and only if the record has not changed.
 */
import { loadRecordChecks, RECORDS_BYTES_MAX, RECORDS_PAGE_MAX, spaceOf, YarrowError } from "@yarrow/core/command";
import type { ControlClient } from "../control.ts";
import type { ProgressBar } from "../terminal/progress-bar.ts";
import { count, formatBytes } from "../terminal/quantity.ts";
import { CellTally } from "./cell-tally.ts";
import type { ColumnChanges } from "./cell-tally.ts";
import type { Fields } from "./fields.ts";
import { BATCH_BYTES, SAMPLE_RECORDS } from "./limits.ts";
import { readFile } from "./read-file.ts";
import { StampReader } from "./read-stamps.ts";
import { Samples } from "./samples.ts";
import { excerpt, invalidLine } from "./source.ts";
import type { ReadOptions, Source } from "./source.ts";
import { Spool } from "./spool.ts";
import type { Spooled } from "./spool.ts";

export interface ImportOptions extends ReadOptions {
  readonly dryRun?: true;
  /** Ignores the stamps of an export. */
  readonly all?: true;
}

export interface Imported {
  readonly records: number;
  /** Records that were created or changed. */
  changed: number;
  /** Records that the peer has rejected, or that have changed since their edited row was exported. */
  failed: number;
  /** Rows of an export that were not edited. */
  skipped: number;
  /** The cells of an export that change a stored record. */
  edits: readonly ColumnChanges[];
}

interface Job {
  readonly peer: ControlClient;
  readonly options: ImportOptions;
  readonly bar: ProgressBar;
}

export async function importRecords(file: string, job: Job): Promise<Imported> {
  using rows = new Spool();
  using patches = new Spool();
  const source = await readFile(file, rows, job.options, job.bar);
  const result: Imported = { records: rows.size, changed: 0, failed: 0, skipped: 0, edits: [] };
  await compare(source, rows, patches, result, job);
  if (job.options.dryRun) return { ...result, changed: patches.size };
  try {
    await write(patches, result, job);
    return result;
  } catch (error) {
    job.options.note(
      `stopped after writing at least ${count(result.changed, "record")}; run the import again to continue`,
    );
    throw error;
  }
}

async function compare(source: Source, rows: Spool, patches: Spool, result: Imported, job: Job): Promise<void> {
  const { peer, options, bar } = job;
  const { checkValue } = await loadRecordChecks();
  const samples = new Samples(peer, source, options);
  const stampReader = options.all ? undefined : new StampReader(peer, source, options);
  const edits = new CellTally();
  let done = 0;
  for (const batch of batchesOf(rows)) {
    const prefix = prefixOf(batch, options);
    const stamps = await stampReader?.read(batch, prefix);
    for await (const [row, stored] of withStored(peer, prefix, batch)) {
      const { name, line, text } = row;
      const toChange = await samples.converterFor(name, prefix);
      const stamp = stamps?.get(name);
      const change = toChange(text, line, stored, stamp);
      if (change.kind === "unedited") result.skipped += 1;
      else if (change.kind === "outdated") {
        const what = stored === undefined ? "has been deleted or renamed" : "has changed";
        options.note(
          `line ${line} of ${options.place} is not imported: ${excerpt(name)} ${what} since the export; ` +
            "repeat the edit in a new export",
        );
        result.failed += 1;
      } else if (stored === undefined || Object.keys(change.patch).length > 0) {
        checkValue(change.patch, `line ${line} of ${options.place}`);
        // `exists` keeps a record deleted that goes between this comparison and the write.
        const record = JSON.stringify({ name, value: change.patch, ...(stamp && { exists: true }) });
        if (Buffer.byteLength(`{"records":[${record}]}`) > RECORDS_BYTES_MAX)
          throw invalidLine(options, line, `is larger than ${formatBytes(RECORDS_BYTES_MAX)}`, "Split the record.");
        patches.add({ name, line, text: record });
        for (const edit of change.edits ?? []) edits.add(edit);
      }
    }
    bar.at("checking records", (done += batch.length), rows.size);
  }
  source.noteRespelled?.();
  result.edits = edits.columns;
}

async function write(patches: Spool, result: Imported, { peer, options, bar }: Job): Promise<void> {
  let done = 0;
  for (const batch of batchesOf(patches)) {
    const records = batch.map(({ text }) => JSON.parse(text) as { name: string; value: Fields; exists?: true });
    const query = { prefix: prefixOf(batch, options), import: true };
    const { results } = await peer.ask("POST /records", { query, body: { records } });
    const failures = results.flatMap((each, at) =>
      "error" in each ? [{ code: each.code, text: `line ${batch[at]!.line} of ${options.place}: ${each.error}` }] : [],
    );
    // The cause is then not in the records: the disk is full, other peers are missing, or a quota is used up.
    if (failures.length === RECORDS_PAGE_MAX) throw new YarrowError(failures[0]!.code, failures[0]!.text);
    for (const { code, text } of failures) options.note(`${code} ${text}`);
    result.failed += failures.length;
    result.changed += results.filter((each) => "changed" in each && each.changed).length;
    bar.at("writing records", (done += batch.length), patches.size);
  }
}

/** Splits the records into requests, each of which stays within one space. */
function* batchesOf(spool: Spool): Generator<readonly Spooled[], void> {
  let batch: Spooled[] = [];
  let bytes = 0;
  for (const row of spool) {
    const size = Buffer.byteLength(row.text);
    const isFull = batch.length === RECORDS_PAGE_MAX || bytes + size > BATCH_BYTES;
    if (batch[0] !== undefined && (isFull || spaceOf(batch[0].name) !== spaceOf(row.name))) {
      yield batch;
      [batch, bytes] = [[], 0];
    }
    batch.push(row);
    bytes += size;
  }
  if (batch.length > 0) yield batch;
}

/** The prefix selects the space, and must be long enough for a token that is limited to one. */
function prefixOf(batch: readonly Spooled[], { into = "" }: ReadOptions): string {
  if (into.includes("/")) return into;
  const [first, last] = [batch[0]!.name, batch.at(-1)!.name];
  let length = 0;
  while (length < first.length && first[length] === last[length]) length += 1;
  return first.slice(0, first.slice(0, length).lastIndexOf("/") + 1) || into;
}

/** Pairs each row with its stored record. It skips the parts of the peer's list in which the batch has no name. */
async function* withStored(
  peer: ControlClient,
  prefix: string,
  batch: readonly Spooled[],
): AsyncGenerator<readonly [Spooled, Fields | undefined], void> {
  let page = new Map<string, Fields>();
  let listedTo: string | null = "";
  for (const [at, row] of batch.entries()) {
    while (listedTo !== null && isBefore(listedTo, row.name)) {
      const start = [...row.name].slice(0, -1).join("");
      const after: string = isBefore(listedTo, start) ? start : listedTo;
      const query = { prefix, after: after || undefined, limit: Math.max(SAMPLE_RECORDS, batch.length - at) };
      const { records, next } = await peer.ask("GET /records", { query });
      page = new Map(records.map(({ name, value }) => [name, value]));
      listedTo = next;
    }
    yield [row, page.get(row.name)];
  }
}

function isBefore(a: string, b: string): boolean {
  return Buffer.compare(Buffer.from(a), Buffer.from(b)) < 0;
}
