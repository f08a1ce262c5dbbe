/** `yarrow conflicts`: lists, restores and dismisses conflicts. */
import { YarrowError, listNames } from "@yarrow/core/command";
import type { ResultOf } from "@yarrow/core/command";
import { Option } from "commander";
import type { Command } from "commander";
import { withPeer } from "../control.ts";
import { EXIT_CODES } from "../exit-code.ts";
import type { ExitCode } from "../exit-code.ts";
import { printJson, printLine } from "../stdout.ts";
import { note } from "../terminal/note.ts";
import { printable } from "../terminal/paint.ts";
import { formatTable } from "../terminal/table.ts";
import type { Column } from "../terminal/table.ts";
import { addHelp, examples } from "./help.ts";
import type { Block } from "./help.ts";
import { durationArgument, peerOptions } from "./options.ts";
import type { ControlOptions } from "./options.ts";
import { userName } from "./revert.ts";

interface ListOptions extends ControlOptions {
  readonly prefix?: string;
}

interface DismissOptions extends ListOptions {
  readonly field?: string;
}

interface RestoreOptions extends ControlOptions {
  readonly timeout: number;
}

type Conflicts = ResultOf<"GET /conflicts">["conflicts"];

const COLUMNS: readonly Column[] = ["NAME", "ID", "KIND", "BY", "FOUND", "PLACE", "TEXT", "CHANGES"].map((title) => ({
  title,
}));
/** Characters of the hidden text in the table. */
const TEXT_SHOWN = 60;
/** Changes that are printed for one conflict. */
const CHANGES_SHOWN = 5;

export function defineConflicts(command: Command, end: (code: ExitCode) => void): void {
  command
    .description("List, restore and dismiss edits that a merge has hidden or mixed with others.")
    // Options belong to the subcommands.
    .allowUnknownOption();
  command
    .command("list", { isDefault: true })
    .description("List the open conflicts. This is the default.")
    .argument("[name]", "list only those of this document")
    .option("--prefix <text>", "list only names that start with this prefix")
    .action(async (name: string | undefined, options: ListOptions) => end(await list(name, options)));
  command
    .command("restore")
    .description("Put the conflict's content back, as a new edit.")
    .argument("<name>", "document name (not URL-encoded)")
    .argument("<id>", "conflict id")
    .addOption(
      new Option(
        "--timeout <duration>",
        "wait this long for the write and for the copies that `serve --copies` requires",
      )
        .argParser(durationArgument)
        .default(10_000, "10s"),
    )
    .action(async (name: string, id: string, options: RestoreOptions) => end(await restore(name, id, options)));
  command
    .command("dismiss")
    .description("Discard the conflict's content on all peers.")
    .argument("[name]", "document name (not URL-encoded)")
    .argument("[id]", "conflict id")
    .option("--field <key>", "dismiss all overwritten values of this field instead")
    .option("--prefix <text>", "with --field: only in names that start with this prefix")
    .action(async (name: string | undefined, id: string | undefined, options: DismissOptions) => {
      const { field, prefix } = options;
      if (name === undefined && field !== undefined) return end(await dismissField(field, options));
      if (name === undefined || id === undefined || (field ?? prefix) !== undefined)
        throw new YarrowError("YARROW_CONFIG_INVALID", "give either a name and an id, or --field");
      end(await dismiss(name, id, options));
    });
  for (const each of command.commands) peerOptions(each);
  addHelp(command, ...helpText);
}

const helpText: readonly Block[] = [
  "With --json: list prints {conflicts[]}, each with id, name, kind, root, path, value, current, changes, text, by and at, and with word for one side of a joined word; restore prints {name, id, restored}; dismiss {name, id, dismissed}, or with --field {dismissed}. A list or a dismissal by field adds {unreadable[]} if the peer cannot read the conflicts of some documents. Exit code 1: there is no such conflict, it cannot be restored, or documents are unreadable.",
  examples(
    "yarrow conflicts --data ./a",
    "yarrow conflicts notes/today --data ./a",
    "yarrow conflicts restore notes/today c3f9a1c07be52d8a6410c7e9b --data ./a",
    "yarrow conflicts dismiss --prefix pumps/ --field updatedAt --data ./a",
  ),
];

async function list(name: string | undefined, options: ListOptions): Promise<ExitCode> {
  if (name !== undefined && options.prefix !== undefined)
    throw new YarrowError("YARROW_CONFIG_INVALID", "give either a name or --prefix, not both");
  return withPeer(options, async (peer) => {
    const pages = name === undefined ? [] : [await peer.ask("GET /conflicts/{name}", { name })];
    for (let after = name === undefined ? "" : null; after !== null;) {
      const query = { prefix: options.prefix, after: after || undefined };
      const page: ResultOf<"GET /conflicts"> = await peer.ask("GET /conflicts", { query });
      pages.push(page);
      after = page.next;
    }
    const conflicts = pages.flatMap((page) => page.conflicts);
    const unreadable = pages.flatMap((page) => page.unreadable ?? []);
    if (options.json) await printJson({ conflicts, ...(unreadable.length > 0 && { unreadable }) });
    else if (conflicts.length > 0) await printLine(formatTable(COLUMNS, conflicts.map(rowOf)));
    else if (unreadable.length === 0) await printLine("no open conflicts");
    return reportUnreadable(unreadable);
  });
}

function reportUnreadable(names: readonly string[] = []): ExitCode {
  if (names.length === 0) return EXIT_CODES.good;
  note(`cannot read all conflicts of ${printable(listNames(names))}; \`yarrow status\` shows the cause`);
  return EXIT_CODES.failed;
}

function rowOf({ name, id, kind, by, at, root, path, text, changes, word }: Conflicts[number]): string[] {
  const line = (word?.text ?? text).replaceAll(/\s+/g, " ").trim();
  const place = root === null ? "-" : [root, ...(path ?? [])].join("/");
  const effect =
    word === undefined || word.text === null ? describeChanges(changes) : describeChange(word.current, word.text);
  return [name, id, kind, by ?? "-", at, place, shorten(line), effect].map(printable);
}

function describeChange(current: unknown, value: unknown): string {
  const show = (one: unknown): string => (one === undefined ? "(none)" : shorten(JSON.stringify(one)));
  return `${show(current)} -> ${show(value)}`;
}

function describeChanges(changes: Conflicts[number]["changes"] = []): string {
  const shown = changes
    .slice(0, CHANGES_SHOWN)
    .map(({ path, value, current }) => `${path.join("/")}: ${describeChange(current, value)}`);
  if (changes.length > CHANGES_SHOWN) shown.push(`${changes.length - CHANGES_SHOWN} more with --json`);
  return shown.join("; ") || "-";
}

function shorten(text: string): string {
  return text.length > TEXT_SHOWN ? `${text.slice(0, TEXT_SHOWN)}…` : text;
}

async function restore(name: string, id: string, options: RestoreOptions): Promise<ExitCode> {
  return withPeer(options, async (peer) => {
    const query = { conflict: id, principal: userName(), timeoutMs: options.timeout };
    const { restored } = await peer.ask("POST /conflicts/{name}", { name, query });
    if (options.json) await printJson({ name, id, restored });
    else await printLine(`restored conflict ${id} of ${printable(name)}`);
    return EXIT_CODES.good;
  });
}

async function dismiss(name: string, id: string, options: ControlOptions): Promise<ExitCode> {
  return withPeer(options, async (peer) => {
    const { dismissed } = await peer.ask("DELETE /conflicts/{name}", { name, query: { conflict: id } });
    if (!dismissed) {
      throw new YarrowError("YARROW_CONFLICT_NOT_FOUND", `${printable(name)} has no conflict "${printable(id)}"`, {
        hint: "`yarrow conflicts NAME` shows the ids.",
      });
    }
    if (options.json) await printJson({ name, id, dismissed });
    else await printLine(`dismissed conflict ${id} of ${printable(name)}`);
    return EXIT_CODES.good;
  });
}

async function dismissField(field: string, options: DismissOptions): Promise<ExitCode> {
  return withPeer(options, async (peer) => {
    const { dismissed, unreadable } = await peer.ask("DELETE /conflicts", { query: { prefix: options.prefix, field } });
    if (options.json) await printJson({ dismissed, unreadable });
    else await printLine(`dismissed ${dismissed} ${dismissed === 1 ? "conflict" : "conflicts"}`);
    return reportUnreadable(unreadable);
  });
}
