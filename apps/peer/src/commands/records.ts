/** `yarrow records`: imports and exports records as CSV or JSON, and deletes them. */
import { Option } from "commander";
import type { Command } from "commander";
import { withPeer } from "../control.ts";
import { EXIT_CODES } from "../exit-code.ts";
import type { ExitCode } from "../exit-code.ts";
import { usageError } from "../failure.ts";
import { exportRecords } from "../records/export-records.ts";
import { importRecords } from "../records/import-records.ts";
import type { ImportOptions } from "../records/import-records.ts";
import { excerpt, showValue } from "../records/source.ts";
import { printJson, printLine } from "../stdout.ts";
import { note } from "../terminal/note.ts";
import { printable } from "../terminal/paint.ts";
import { createProgressBar } from "../terminal/progress-bar.ts";
import { count, formatNumber } from "../terminal/quantity.ts";
import { refuseEmptyPrefix } from "./empty-prefix.ts";
import { addHelp, examples } from "./help.ts";
import { choiceOption, collect, pathArgument, peerOptions } from "./options.ts";
import type { ControlOptions } from "./options.ts";
import { DELETE_EXAMPLE, defineDelete, whereOption } from "./records-delete.ts";

type ImportFlags = ControlOptions & Omit<ImportOptions, "place" | "note">;

interface ExportFlags extends ControlOptions {
  readonly prefix?: string;
  readonly where?: unknown;
  readonly sort?: string;
  readonly fold?: true;
  readonly csv?: true;
}

const IMPORT_EXAMPLE = "yarrow records import items.csv --into items/ --id-column sku --data ./a";
const EXPORT_EXAMPLE = "yarrow records export --prefix items/ --csv --data ./a > items.csv";

export function defineRecords(command: Command, end: (code: ExitCode) => void): void {
  command
    .description(
      "Import and export records as CSV or JSON, or delete them. A record is a document with JSON in its root `data`.",
    )
    // Options belong to the subcommands. An option here means that the subcommand is missing.
    .allowUnknownOption();
  const importing = command
    .command("import")
    .description("Create or update one record for each row of a file.")
    .argument("<file>", "CSV, a JSON array or JSON lines, or - for stdin", pathArgument)
    .option("--into <prefix>", "put this prefix before each id, such as items/")
    .option("--id-column <name>", "take each record's id from this column or field (not needed for an export)")
    .addOption(
      choiceOption("--decimal <mark>", "read numbers in CSV with this decimal mark", ["point", "comma"], {
        ".": "point",
        dot: "point",
        ",": "comma",
      }),
    )
    .addOption(
      choiceOption("--date-order <order>", "read 01/02/2026 in CSV with the day or month first", ["dmy", "mdy"]),
    )
    .option("--text <column>", "keep the cells of this CSV column as text; may be repeated", collect)
    .option("--skip <column>", "leave out this CSV column, by header or number; may be repeated", collect)
    .option(
      "--encoding <name>",
      "read a file without a byte order mark in this encoding, such as windows-1252 (default: UTF-8)",
    )
    .option("--all", "import every row of a CSV export, even if that undoes changes made since the export")
    .option("--dry-run", "check the file and count the changes without writing them")
    .action(async (file: string, flags: ImportFlags) => end(await importFile(file, flags)));
  const exporting = command
    .command("export")
    .description("Print records to stdout, sorted by name or by a field.")
    .option("--prefix <text>", "export only names that start with this prefix")
    .addOption(whereOption("export"))
    .option("--sort <path>", "order by this field, or with a leading - in reverse")
    .option("--fold", "sort without regard to case and accents")
    .addOption(new Option("--csv", "print CSV with a header line").conflicts("json"))
    .action(async (flags: ExportFlags) => end(await exportAll(flags)));
  defineDelete(command, end);
  for (const each of command.commands) peerOptions(each);
  addHelp(
    importing,
    "The whole file is checked first, and only differences are written, so an import is safe to repeat. Dotted headers are nested fields. An empty cell removes its field. Fields and records that the file does not have are kept.",
    "Of a CSV export, only the edited cells are imported, and their number is printed for each column. An edited row fails if its record has changed or gone since the export.",
    "With --json: {records, changed, failed, skipped, edits}. Exit code 1: the file is invalid, or a record failed.",
    examples(IMPORT_EXAMPLE),
  );
  addHelp(
    exporting,
    "Prints one {name, value} per line, or with --json an array of them. In CSV, the column _name has the names, and _yarrow has encrypted checksums by which an import finds the edited cells. An apostrophe precedes text that a spreadsheet would run as a formula.",
    examples(EXPORT_EXAMPLE),
  );
  addHelp(command, examples(IMPORT_EXAMPLE, EXPORT_EXAMPLE, DELETE_EXAMPLE));
}

async function importFile(file: string, flags: ImportFlags): Promise<ExitCode> {
  const bar = createProgressBar(flags.json ?? false);
  const options: ImportOptions = {
    ...flags,
    place: file === "-" ? "stdin" : file,
    note: (text) => {
      bar.end();
      note(text);
    },
  };
  const result = await withPeer(flags, (peer) => importRecords(file, { peer, options, bar })).finally(() => bar.end());
  const { records, changed, failed, skipped, edits } = result;
  // In a pipeline, this may be the only sign that the previous command failed.
  if (records === 0) options.note(`${options.place} contains no records`);
  if (skipped > 0 && skipped === records) options.note("no row was edited; --all restores the exported values");
  const parts = [
    `${flags.dryRun ? "would write" : "wrote"} ${count(changed, "record")}`,
    `${formatNumber(records - changed - failed - skipped)} unchanged`,
    ...(skipped === 0 ? [] : [`${formatNumber(skipped)} skipped as not edited`]),
    ...(failed === 0 ? [] : [`${formatNumber(failed)} failed`]),
  ];
  const columns = edits.map(
    ({ column, cells, line, old, new: value }) =>
      `${count(cells, "edited cell")} in ${excerpt(column)}: line ${line} changes ${showValue(old)} to ${showValue(value)}`,
  );
  await (flags.json ? printJson(result) : printLine([...columns.map(printable), parts.join(", ")].join("\n")));
  return failed === 0 ? EXIT_CODES.good : EXIT_CODES.failed;
}

async function exportAll(flags: ExportFlags): Promise<ExitCode> {
  const format = flags.csv ? "csv" : flags.json ? "array" : "lines";
  const { prefix = "", where, sort, fold } = flags;
  refuseEmptyPrefix(flags.prefix);
  if (fold && sort === undefined) throw usageError("--fold needs --sort", "Name the field to order by.");
  await withPeer(flags, (peer) => exportRecords(peer, { prefix, where, sort, fold }, format));
  return EXIT_CODES.good;
}
