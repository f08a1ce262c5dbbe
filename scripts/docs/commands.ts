/** Generates the command reference from the command-line program's own definitions. */
import { COMMAND_GROUPS } from "../../apps/peer/src/commands/all.ts";
import { createProgram } from "../../apps/peer/src/program.ts";
import { code, page, sentence, table } from "./markdown.ts";

type Command = Awaited<ReturnType<typeof createProgram>>;
type Option = Command["options"][number];

const ABOUT =
  "This page collects the output of `yarrow COMMAND --help`. The " +
  "[guide](../guides/configuration.md#use-the-command-line-cli) says how commands reach the running peer.";

const EXIT_CODES = [
  "## Exit codes",
  table(
    ["Code", "Meaning"],
    [
      ["0", "Success"],
      ["1", "The command failed, the requested item does not exist, or the peer is running but cannot be reached"],
      ["2", "The command line, the configuration or a SQL query is invalid"],
      [
        "3",
        "`verify` and `wait --equal`: the peers differ, or for `verify`, were being written to during the comparison",
      ],
      ["4", "No peer is running on that data folder"],
      ["5", "`restore` found no archive at the URL"],
    ],
  ),
  "A command's `--help` lists any further exit codes that it has.",
];

/** Loads one command with its options and subcommands. */
export async function loadCommand(name: string): Promise<Command> {
  const program = await createProgram([name], () => undefined);
  const command = program.commands.find((one) => one.name() === name);
  if (command === undefined) throw new Error(`unknown command ${name}`);
  return command;
}

export async function commandsPage(): Promise<string> {
  const shared = (await loadCommand("compact")).options;
  const parts = [table(["Options of every command that contacts a peer", "Description"], shared.map(optionRow))];
  parts.push(...EXIT_CODES);
  const common = new Set(shared.map(({ description }) => description));
  for (const [group, commands] of Object.entries(COMMAND_GROUPS)) {
    parts.push(`## ${group.replace(/:$/, "")}`);
    for (const name of Object.keys(commands))
      parts.push(...describe(await loadCommand(name), `yarrow ${name}`, common));
  }
  return page("Commands", ABOUT, ...parts);
}

/** `common` holds the descriptions of options that are listed once at the top of the page. */
function describe(command: Command, path: string, common: ReadonlySet<string>): string[] {
  const parts = [`### ${path}`, command.description()];
  // The settings have a page of their own.
  if (command.name() === "serve") parts.push("Its options are listed under [Settings](settings.md).");
  else if (command.commands.length === 0) parts.push(...tableOf(path, parameterRows(command, common)));
  else parts.push(...subcommands(command, path, common));
  const extraHelp = extraHelpOf(command);
  if (extraHelp !== "") parts.push(`\`\`\`text\n${extraHelp}\n\`\`\``);
  return parts;
}

/** An argument or option that several subcommands have is described once, above them. */
function subcommands(command: Command, path: string, common: ReadonlySet<string>): string[] {
  const all = command.commands.flatMap((part) => parameterRows(part, common));
  const isShared = (row: string[]): boolean => all.filter((other) => other.join() === row.join()).length > 1;
  const shared = new Map(all.filter(isShared).map((row) => [row.join(), row]));
  const parts = command.commands.flatMap((part) => {
    const rows = parameterRows(part, common);
    const own = rows.filter((row) => !isShared(row));
    const options = rows.filter((row) => isShared(row) && row[0]!.startsWith("`-")).map(([flags]) => flags);
    const usage = [path, part.name(), ...part.registeredArguments.map(placeholderOf)].join(" ");
    const taken = options.length === 0 ? "" : ` Takes ${options.join(" and ")}.`;
    return [`**${code(usage)}**: ${part.description()}${taken}`, ...tableOf(`${path} ${part.name()}`, own)];
  });
  return [...tableOf(`${path} …`, [...shared.values()]), ...parts];
}

function parameterRows(command: Command, common: ReadonlySet<string>): string[][] {
  const positions = command.registeredArguments.map((one) => [code(placeholderOf(one)), sentence(one.description)]);
  const own = command.options.filter((option) => !option.hidden && !common.has(option.description));
  return [...positions, ...own.map(optionRow)];
}

function placeholderOf(argument: Command["registeredArguments"][number]): string {
  return argument.required ? `<${argument.name()}>` : `[${argument.name()}]`;
}

function tableOf(path: string, rows: readonly string[][]): string[] {
  return rows.length === 0 ? [] : [table([code(path), "Description"], rows)];
}

function optionRow(option: Option): string[] {
  const choices = option.argChoices === undefined ? "" : ` (${option.argChoices.join(", ")})`;
  // Prefer the human-readable default, because durations are stored in milliseconds.
  const byDefault: unknown = option.defaultValueDescription ?? option.defaultValue;
  const stated = typeof byDefault === "string" || typeof byDefault === "number" ? ` (default: ${byDefault})` : "";
  return [code(option.flags), sentence(`${option.description}${choices}${stated}`)];
}

/** The help text that follows the options. */
function extraHelpOf(command: Command): string {
  let help = "";
  command.configureOutput({
    writeOut: (text) => void (help += text),
    getOutHelpWidth: () => 100,
    getOutHasColors: () => false,
  });
  command.outputHelp();
  return help.slice(command.helpInformation().length).trim();
}
