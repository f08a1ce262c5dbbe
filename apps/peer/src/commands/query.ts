/** `yarrow query`: runs SQL over the documents of a running peer. */
import { setTimeout as sleep } from "node:timers/promises";
import { UNLISTED, YarrowError } from "@yarrow/core/command";
import type { QueryCell, QueryResult, QueryValue } from "@yarrow/core";
import { Argument, Option } from "commander";
import type { Command } from "commander";
import { replicasOf, withPeer } from "../control.ts";
import { EXIT_CODES } from "../exit-code.ts";
import type { ExitCode } from "../exit-code.ts";
import { csvLine } from "../records/csv-line.ts";
import { print, printJson, printLine } from "../stdout.ts";
import { ink, printable } from "../terminal/paint.ts";
import { createProgressBar } from "../terminal/progress-bar.ts";
import { count } from "../terminal/quantity.ts";
import { formatTable } from "../terminal/table.ts";
import { collect, durationArgument, peerOptions, wholeArgument } from "./options.ts";
import type { ControlOptions } from "./options.ts";
import { waitForOption } from "./wait-for-option.ts";
import { examples, addHelp } from "./help.ts";
import type { Block } from "./help.ts";

interface QueryOptions extends ControlOptions {
  readonly param?: readonly string[];
  readonly csv?: true;
  readonly timeout?: number;
  readonly maxRows?: number;
  readonly waitFor?: string;
  readonly rebuild?: true;
  readonly allSpaces?: true;
}

const ROWS_DEFAULT = 1_000;
const ROWS_MAX = 100_000;
/** Tables truncate longer cells. JSON and CSV print them in full. */
const CELL_LENGTH_MAX = 80;
const PROGRESS_INTERVAL_MS = 500;

export function defineQuery(command: Command, end: (code: ExitCode) => void): void {
  command
    .description(
      "Run one read-only SQL statement on the tables documents and documents_fts of a running peer. Queries do not block writers or readers.",
    )
    .addArgument(new Argument("[sql]", "SQL statement"))
    .option(
      "--param <value>",
      "bind a value to the next ? in the statement, or NAME=VALUE to :NAME; may be repeated",
      collect,
    )
    .option(
      "--timeout <duration>",
      "cancel the query after this time (default: 5s, once the index is built)",
      durationArgument,
    )
    .option(
      "--max-rows <n>",
      "return at most this many rows (default: 1000, or 100000 with --csv)",
      wholeArgument(1, ROWS_MAX),
    )
    .addOption(
      new Option("--all-spaces", "run the statement in each space of this peer, and concatenate the rows").conflicts([
        "space",
        "after",
      ]),
    )
    .option("--csv", "print CSV with a header line")
    .option("--rebuild", "first rebuild the query index from the stored documents")
    .action(async (sql: string | undefined, options: QueryOptions) => end(await query(sql, options)));
  waitForOption(command);
  peerOptions(command);
  addHelp(command, ...helpText);
}

const helpText: readonly Block[] = [
  "Integers above 2^53 are returned as strings of digits, and blobs as base64. The line below the result shows how far the query index is behind this peer, and at most how far this peer is behind its writers. The two lags add up.",
  "With --json: {columns, rows, truncated, projectionLagMs, replicaLagMs, ms}. Exit codes: 1 the query hit a limit or the index is not ready; 2 the input is not a single read-only statement.",
  "With --csv, an apostrophe precedes text that a spreadsheet would run as a formula, except amounts and telephone numbers. The command fails if rows are left out, unless a lower --max-rows asks for that.",
  "--all-spaces adds a first column, space. Sorting, LIMIT, aggregates and --timeout apply to each space separately, and --max-rows to the total. The command fails if a hosted space is not running.",
  "The table documents has the columns name, body (the content as JSON), text, kinds, bytes, changed_at (ms since 1970), incarnation, fingerprint and error; documents_fts has name and text, for MATCH.",
  examples(
    `yarrow query "SELECT name, json_extract(body, '$.data.sku') FROM documents" --data ./a`,
    'yarrow query "SELECT name FROM documents_fts WHERE documents_fts MATCH ?" --param oranges --data ./a',
    'yarrow query "SELECT sum(bytes) FROM documents WHERE name LIKE :p" --param "p=notes/%" --json --data ./a',
    'yarrow query "SELECT count(*) FROM documents" --all-spaces --data ./hq',
    "yarrow query --rebuild --data ./a",
  ),
];

async function query(sql: string | undefined, options: QueryOptions): Promise<ExitCode> {
  const { rebuild, json, csv, allSpaces } = options;
  if (sql === undefined && rebuild === undefined)
    throw new YarrowError("YARROW_USAGE", "missing SQL statement; pass one, or use --rebuild");
  if (json && csv) throw new YarrowError("YARROW_USAGE", "--json and --csv cannot be combined");
  const isForAll = allSpaces ?? (sql === undefined && options.space === undefined);
  const spaces = isForAll ? replicasOf(await withPeer(options, (peer) => peer.ask("GET /status"))) : [options.space];
  if (rebuild) for (const space of spaces) await withPeer({ ...options, space }, (peer) => peer.rebuildProjection());
  if (sql === undefined) {
    if (json) await printJson({ rebuilding: true });
    else await printLine("rebuilding the query index; queries wait until it is ready");
    return EXIT_CODES.good;
  }
  const limited = csv ? { maxRows: ROWS_MAX, ...options } : options;
  const result = await (allSpaces ? queryEach(sql, spaces, limited) : queryOne(sql, options.space, limited));
  if (json) await printJson({ ...result, replicaLagMs: result.replicaLagMs ?? null });
  else if (csv) await printAsCsv(result, options.maxRows);
  else await printAsTable(result);
  return EXIT_CODES.good;
}

async function queryOne(sql: string, space: string | undefined, options: QueryOptions): Promise<QueryResult> {
  const { param = [], timeout, maxRows, waitFor } = options;
  const target = { ...options, space };
  const answered = new AbortController();
  const shown = showProgress(target, answered.signal);
  try {
    return await withPeer(target, async (peer) => {
      for (let built = 0; ;) {
        try {
          return await peer.query(sql, paramsFor(sql, param), { timeoutMs: timeout, maxRows, waitFor });
        } catch (error) {
          const isNotReady = error instanceof YarrowError && error.code === "YARROW_QUERY_NOT_READY";
          if (!isNotReady || timeout !== undefined) throw error;
          // One request waits for a minute at most. The command waits for as long as the build advances.
          const { state, progress } = (await peer.ask("GET /status")).query;
          const reached = state === "ready" ? 1 : (progress ?? 0);
          // The progress starts again when a full-text index is filled.
          if (reached === 0 || reached === built) throw error;
          built = reached;
        }
      }
    });
  } finally {
    answered.abort();
    await shown;
  }
}

/** Shows how far the index is built, until the signal is aborted. Never rejects, because the query reports failures. */
async function showProgress(target: QueryOptions, signal: AbortSignal): Promise<void> {
  const bar = createProgressBar(target.json === true);
  const poll = async (): Promise<void> => {
    for (;;) {
      await sleep(PROGRESS_INTERVAL_MS, undefined, { signal });
      const { progress } = (await withPeer(target, (peer) => peer.ask("GET /status", { signal }))).query;
      if (progress) bar.at("building the query index", Math.floor(100 * progress), 100);
    }
  };
  await poll().catch(() => bar.end());
}

/** Queries one space at a time, because they share the peer's query processes. Reports the highest lags. */
async function queryEach(
  sql: string,
  spaces: readonly (string | undefined)[],
  options: QueryOptions,
): Promise<QueryResult> {
  let all: QueryResult = { columns: ["space"], rows: [], truncated: false, projectionLagMs: 0, replicaLagMs: 0, ms: 0 };
  for (const space of spaces) {
    const left = (options.maxRows ?? ROWS_DEFAULT) - all.rows.length;
    // When no more rows fit, asking for one shows whether any are left out.
    const part = await queryOne(sql, space, { ...options, maxRows: Math.max(1, left) });
    const lags = [all.replicaLagMs, part.replicaLagMs];
    all = {
      columns: ["space", ...part.columns],
      rows: [
        ...all.rows,
        ...part.rows.slice(0, left).map((row) => [space === UNLISTED ? null : (space ?? null), ...row]),
      ],
      truncated: part.truncated || part.rows.length > left,
      projectionLagMs: Math.max(all.projectionLagMs, part.projectionLagMs),
      replicaLagMs: lags.every((lag) => lag !== undefined) ? Math.max(...lags) : undefined,
      ms: all.ms + part.ms,
    };
    if (all.truncated) break;
  }
  return all;
}

/** Binds by name if every value starts with a name that occurs in the statement, and by position otherwise. */
function paramsFor(sql: string, values: readonly string[]): readonly QueryValue[] | Record<string, QueryValue> {
  const named = values.map((value) => /^([A-Za-z_]\w*)=([\s\S]*)$/.exec(value));
  const isNamed = (match: RegExpExecArray | null): boolean =>
    match !== null && new RegExp(`[:@$]${match[1] ?? ""}\\b`).test(sql);
  if (values.length === 0 || !named.every(isNamed)) return values.map(valueOf);
  return Object.fromEntries(named.map((match) => [match?.[1] ?? "", valueOf(match?.[2] ?? "")]));
}

/** Converts numeric text to a number, because SQLite distinguishes 7 from '7'. */
function valueOf(text: string): QueryValue {
  return /^-?(?:0|[1-9]\d{0,14})(?:\.\d+)?$/.test(text) ? Number(text) : text;
}

/**
 * The summary goes to stderr, so that stdout contains only CSV. CSV cannot say that it is incomplete, so the command
 * fails unless the user has asked for just these rows.
 */
async function printAsCsv(result: QueryResult, maxRows: number | undefined): Promise<void> {
  for (const row of [result.columns, ...result.rows]) await print(csvLine(row, { keepsSigns: true }));
  process.stderr.write(`${describe(result)}\n`);
  if (!result.truncated || (result.rows.length === maxRows && maxRows < ROWS_MAX)) return;
  throw new YarrowError("YARROW_QUERY_TOO_LARGE", `the CSV has only the first ${count(result.rows.length, "row")}`, {
    hint: "Read the result in parts with WHERE and LIMIT, or use `yarrow records export --csv`.",
  });
}

async function printAsTable(result: QueryResult): Promise<void> {
  const { columns, rows } = result;
  const aligned = columns.map((title, at) => {
    const isNumber = rows.length > 0 && rows.every((row) => typeof row[at] === "number" || row[at] === null);
    return { title: printable(title), ...(isNumber ? { align: "right" as const } : {}) };
  });
  if (rows.length > 0)
    await printLine(
      formatTable(
        aligned,
        rows.map((row) => row.map(tableCell)),
      ),
    );
  await printLine(ink(describe(result), "dim"));
}

function describe(result: QueryResult): string {
  const more = result.truncated ? " (truncated; raise --max-rows)" : "";
  return `${count(result.rows.length, "row")}${more}; ${freshness(result)}, ${result.ms} ms`;
}

/** Describes two lags that add up: the query index behind this peer, and this peer behind its writers. */
function freshness({ projectionLagMs, replicaLagMs }: QueryResult): string {
  const ages: string[] = [];
  if (projectionLagMs > 0) ages.push(`index ${projectionLagMs} ms behind this peer`);
  if (replicaLagMs === undefined) ages.push("replication lag unknown");
  else if (replicaLagMs > 0) ages.push(`replication lag at most ${replicaLagMs} ms`);
  return ages.length === 0 ? "up to date" : ages.join(", ");
}

function tableCell(cell: QueryCell): string {
  if (cell === null) return ink("null", "dim");
  const text = printable(String(cell));
  return text.length > CELL_LENGTH_MAX ? `${text.slice(0, CELL_LENGTH_MAX - 1)}…` : text;
}
