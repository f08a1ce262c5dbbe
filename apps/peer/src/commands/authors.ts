/** `yarrow authors`: shows who wrote which text and which field. */
import type { Command } from "commander";
import { withPeer } from "../control.ts";
import { EXIT_CODES } from "../exit-code.ts";
import type { ExitCode } from "../exit-code.ts";
import { printJson, printLine } from "../stdout.ts";
import { ink, printable } from "../terminal/paint.ts";
import { formatTable } from "../terminal/table.ts";
import { peerOptions } from "./options.ts";
import type { ControlOptions } from "./options.ts";
import { examples, addHelp } from "./help.ts";
import type { Block } from "./help.ts";

export interface AuthorsOptions extends ControlOptions {
  readonly root?: string;
}

const COLUMNS = [{ title: "BY" }, { title: "AT" }, { title: "TEXT" }];
const FIELD_COLUMNS = [{ title: "BY" }, { title: "AT" }, { title: "FIELD" }];

const NOT_RECORDING =
  "this peer does not record authors; start every writer with --authors to record those of later edits";

export function defineAuthors(command: Command, end: (code: ExitCode) => void): void {
  command
    .description(
      "Show the text and fields of a document with the user who wrote each part. Peers record this with serve --authors.",
    )
    .argument("<name>", "document name (not URL-encoded)")
    .option("--root <name>", "show this root, if the document has several")
    .action(async (name: string, options: AuthorsOptions) => end(await printAuthors(name, options)));
  peerOptions(command);
  addHelp(command, ...helpText);
}

const helpText: readonly Block[] = [
  "With --json: {name, root, recording, runs[{text, by, at, change, path, offset, start, end}], fields[{path, by, at}]}. by is null if the author is not known for certain.",
  examples("yarrow authors notes/today --data ./a", "yarrow authors notes/today --root default --json --data ./a"),
];

/** With `since`, the table has only the text that was added or removed since that version. */
export async function printAuthors(
  name: string,
  options: AuthorsOptions,
  versions: { readonly since?: string; readonly version?: string | undefined } = {},
): Promise<ExitCode> {
  return withPeer(options, async (peer) => {
    const answer = await peer.ask("GET /authors/{name}", { name, query: { root: options.root, ...versions } });
    if (options.json) {
      await printJson({ name, ...answer });
      return EXIT_CODES.good;
    }
    const isComparison = versions.since !== undefined;
    const rows = answer.runs.flatMap(({ text, by, at, change }) => {
      const cells = [printable(by ?? "-"), at ?? "-", printable(JSON.stringify(text))];
      if (!isComparison) return [cells];
      return change === null ? [] : [[ink(change, change === "added" ? "green" : "red"), ...cells]];
    });
    const fields = (isComparison ? [] : answer.fields)?.map(({ path, by, at }) => [
      printable(by ?? "-"),
      at ?? "-",
      printable(path.map(formatKey).join(".")),
    ]);
    const parts: string[] = [];
    if (rows.length > 0) parts.push(formatTable(isComparison ? [{ title: "CHANGE" }, ...COLUMNS] : COLUMNS, rows));
    if (fields === undefined) parts.push("the peer lists no fields, because there are too many");
    else if (fields.length > 0) parts.push(formatTable(FIELD_COLUMNS, fields));
    await printLine(parts.join("\n\n") || (isComparison ? "the text is the same" : "there is no text"));
    const hasUnknown = [...answer.runs, ...(answer.fields ?? [])].some(({ by }) => by === null);
    if (hasUnknown && !answer.recording) await printLine(`\n${ink(NOT_RECORDING, "yellow")}`);
    return EXIT_CODES.good;
  });
}

/** Quotes a key that could be mistaken for an index or for several keys. */
function formatKey(key: number | string): string {
  return typeof key === "string" && /^\d*$|[."\s]/.test(key) ? JSON.stringify(key) : String(key);
}
