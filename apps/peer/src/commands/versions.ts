/** `yarrow versions`: saves, lists, shows, compares, restores and removes named versions. */
import { YarrowError } from "@yarrow/core/command";
import { Option } from "commander";
import type { Command } from "commander";
import { withPeer } from "../control.ts";
import { EXIT_CODES } from "../exit-code.ts";
import type { ExitCode } from "../exit-code.ts";
import { printJson, printLine } from "../stdout.ts";
import { printable } from "../terminal/paint.ts";
import { formatBytes } from "../terminal/quantity.ts";
import { formatTable } from "../terminal/table.ts";
import type { Column } from "../terminal/table.ts";
import { printAuthors } from "./authors.ts";
import type { AuthorsOptions } from "./authors.ts";
import { choiceOption, durationArgument, peerOptions } from "./options.ts";
import type { ControlOptions } from "./options.ts";
import { userName } from "./revert.ts";
import { show } from "./show.ts";
import { examples, addHelp } from "./help.ts";
import type { Block } from "./help.ts";

interface WriteOptions extends ControlOptions {
  readonly timeout: number;
}

const COLUMNS: readonly Column[] = [
  { title: "ID" },
  { title: "SAVED" },
  { title: "BY" },
  { title: "SIZE", align: "right" },
  { title: "LABEL" },
];

export function defineVersions(command: Command, end: (code: ExitCode) => void): void {
  command
    .description(
      "Save and restore named versions of a document. Versions replicate to all peers and outlive the history window.",
    )
    // Options belong to the subcommands. An option here means that the subcommand is missing.
    .allowUnknownOption();
  const part = (name: string, description: string): Command =>
    command.command(name).description(description).argument("<name>", "document name (not URL-encoded)");
  const timeout = (): Option =>
    new Option("--timeout <duration>", "wait this long for the write and for the copies that `serve --copies` requires")
      .argParser(durationArgument)
      .default(10_000, "10s");
  part("save", "Save the current content as a version.")
    .argument("<label>", "a name for the version, which need not be unique")
    .addOption(timeout())
    .action(async (name: string, label: string, options: WriteOptions) => end(await save(name, label, options)));
  part("list", "List the versions, newest first.").action(async (name: string, options: ControlOptions) =>
    end(await list(name, options)),
  );
  part("show", "Show the content of a version.")
    .argument("<id>", "version id")
    .option("--root <name>", "show only this root")
    .addOption(
      choiceOption(
        "--format <format>",
        "print in this format, as `yarrow show` does",
        ["json", "text", "update", "markdown", "prosemirror", "delta"],
        {},
      ),
    )
    .action(async (name: string, version: string, options: WriteOptions) =>
      end(await show(name, { ...options, version })),
    );
  part("compare", "Show the text that was added or removed since a version.")
    .argument("<id>", "version id")
    .argument("[other]", "compare with this version instead of the current content")
    .option("--root <name>", "compare this root, if the document has several")
    .action(async (name: string, since: string, version: string | undefined, options: AuthorsOptions) =>
      end(await printAuthors(name, options, { since, version })),
    );
  part("restore", "Restore the content of a version, as a new edit.")
    .argument("<id>", "version id")
    .addOption(timeout())
    .action(async (name: string, id: string, options: WriteOptions) => end(await restore(name, id, options)));
  part("remove", "Remove a version on all peers.")
    .argument("<id>", "version id")
    .action(async (name: string, id: string, options: ControlOptions) => end(await remove(name, id, options)));
  for (const each of command.commands) peerOptions(each);
  addHelp(command, ...helpText);
}

const helpText: readonly Block[] = [
  "With --json: save prints {name, id, label, by, at, fingerprint, bytes, kept}; list {name, versions[]}; restore {name, id, changed, recreated}; remove {name, id, removed}. show prints the same as `yarrow show`, and compare the same as `yarrow authors`. Exit code 1: there is no such document or version.",
  examples(
    'yarrow versions save notes/today "sent to the editor" --data ./a',
    "yarrow versions list notes/today --data ./a",
    "yarrow versions compare notes/today v3f9a1c07be52d8a6410c7e9b --data ./a",
    "yarrow versions restore notes/today v3f9a1c07be52d8a6410c7e9b --data ./a",
  ),
];

async function save(name: string, label: string, options: WriteOptions): Promise<ExitCode> {
  return withPeer(options, async (peer) => {
    const query = { principal: userName(), timeoutMs: options.timeout };
    const version = await peer.ask("POST /versions/{name}", { name, query, body: { label } });
    if (options.json) await printJson({ name, ...version });
    else await printLine(`saved version ${version.id} of ${printable(name)}`);
    return EXIT_CODES.good;
  });
}

async function list(name: string, options: ControlOptions): Promise<ExitCode> {
  return withPeer(options, async (peer) => {
    const { versions } = await peer.ask("GET /versions/{name}", { name });
    const rows = versions.map(({ id, at, by, bytes, label }) =>
      [id, at, by ?? "-", formatBytes(bytes), label].map(printable),
    );
    if (options.json) await printJson({ name, versions });
    else await printLine(rows.length === 0 ? `${printable(name)} has no versions` : formatTable(COLUMNS, rows));
    return EXIT_CODES.good;
  });
}

async function restore(name: string, id: string, options: WriteOptions): Promise<ExitCode> {
  return withPeer(options, async (peer) => {
    const query = { version: id, principal: userName(), timeoutMs: options.timeout };
    const { changed, recreated } = await peer.ask("POST /revert/{name}", { name, query });
    const done = recreated ? "was recreated with" : changed ? "now has" : "already has";
    if (options.json) await printJson({ name, id, changed, recreated });
    else await printLine(`${printable(name)} ${done} the content of version ${id}`);
    return EXIT_CODES.good;
  });
}

async function remove(name: string, id: string, options: ControlOptions): Promise<ExitCode> {
  return withPeer(options, async (peer) => {
    const { removed } = await peer.ask("DELETE /versions/{name}", { name, query: { version: id } });
    if (!removed) {
      throw new YarrowError("YARROW_VERSION_NOT_FOUND", `${printable(name)} has no version "${printable(id)}"`, {
        hint: "`yarrow versions list NAME` shows the ids.",
      });
    }
    if (options.json) await printJson({ name, id, removed });
    else await printLine(`removed version ${id} of ${printable(name)}`);
    return EXIT_CODES.good;
  });
}
