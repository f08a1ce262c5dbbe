/** `yarrow records delete`: deletes the records that a prefix and conditions select. */
import { listNames } from "@yarrow/core/command";
import { InvalidArgumentError, Option } from "commander";
import type { Command } from "commander";
import { withPeer } from "../control.ts";
import type { ControlClient } from "../control.ts";
import { EXIT_CODES } from "../exit-code.ts";
import type { ExitCode } from "../exit-code.ts";
import { usageError } from "../failure.ts";
import { deleteRecords, findRecords } from "../records/delete-records.ts";
import { printJson, printLine } from "../stdout.ts";
import { canConfirm, confirm } from "../terminal/confirm.ts";
import { note } from "../terminal/note.ts";
import { printable } from "../terminal/paint.ts";
import { createProgressBar } from "../terminal/progress-bar.ts";
import { count, formatNumber } from "../terminal/quantity.ts";
import { withSpinner } from "../terminal/spinner.ts";
import { addHelp, examples } from "./help.ts";
import type { ControlOptions } from "./options.ts";

interface DeleteFlags extends ControlOptions {
  readonly prefix: string;
  readonly where?: unknown;
  readonly yes?: true;
  readonly dryRun?: true;
}

export const DELETE_EXAMPLE = `yarrow records delete --prefix items/ --where '{"stock":0}' --data ./a`;

export function defineDelete(records: Command, end: (code: ExitCode) => void): void {
  const command = records
    .command("delete")
    .description("Delete the records under a prefix, or those that meet conditions.")
    .requiredOption("--prefix <text>", "delete only names that start with this prefix")
    .addOption(whereOption("delete"))
    .option("--yes", "delete without asking")
    .option("--dry-run", "count the records without deleting them")
    .action(async (flags: DeleteFlags) => {
      // An unset shell variable must not select every record.
      if (flags.prefix === "") throw usageError("--prefix must not be empty");
      end(await withPeer(flags, (peer) => deleteSelected(peer, flags)));
    });
  addHelp(
    command,
    "It shows the count and asks first. A record that no longer matches when its turn comes is kept, and so is every document without a root `data`.",
    "With --json: {records, deleted, failed}. Exit code 1: you declined, or a record could not be read or deleted.",
    examples(DELETE_EXAMPLE),
  );
}

export function whereOption(verb: string): Option {
  return new Option("--where <json>", `${verb} only records that meet these conditions`).argParser((text) => {
    try {
      const where: unknown = JSON.parse(text);
      // Commander would turn null into a missing option, which selects everything.
      if (typeof where === "object" && where !== null) return where;
    } catch {
      // The message below covers this too.
    }
    throw new InvalidArgumentError(`Write a JSON object, such as '{"price":{"$lt":10}}'.`);
  });
}

async function deleteSelected(peer: ControlClient, flags: DeleteFlags): Promise<ExitCode> {
  const selection = { prefix: flags.prefix, where: flags.where };
  const { names, unreadable } = await withSpinner("finding records", findRecords(peer, selection));
  const found = `${count(names.size, "record")} under ${printable(flags.prefix)}`;
  if (unreadable.length > 0) note(`these records cannot be read, and are kept: ${listNames(unreadable)}`);
  const deletes = names.size > 0 && !flags.dryRun;
  if (deletes && !flags.yes) {
    if (!canConfirm()) throw usageError(`this would delete ${found}`, "Add --yes to delete them.");
    if (!(await confirm(`Delete ${found}?`))) {
      note("nothing was deleted");
      return EXIT_CODES.failed;
    }
  }
  const bar = createProgressBar(flags.json ?? false);
  const { deleted, failures } = deletes
    ? await deleteRecords(peer, selection, names, bar).finally(() => bar.end())
    : { deleted: 0, failures: [] };
  const [first] = failures;
  if (first !== undefined) note(`cannot delete ${listNames(failures.map(({ name }) => name))}: ${first.error}`);
  const changed = deletes ? names.size - deleted - failures.length : 0;
  const failed = failures.length + unreadable.length;
  const parts = [
    flags.dryRun ? `would delete ${count(names.size, "record")}` : `deleted ${count(deleted, "record")}`,
    ...(changed === 0 ? [] : [`${formatNumber(changed)} no longer matched`]),
    ...(failed === 0 ? [] : [`${formatNumber(failed)} failed`]),
  ];
  await (flags.json ? printJson({ records: names.size, deleted, failed }) : printLine(parts.join(", ")));
  return failed === 0 ? EXIT_CODES.good : EXIT_CODES.failed;
}
