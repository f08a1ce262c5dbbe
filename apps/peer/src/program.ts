/** Builds the Commander program with its list of commands and the top-level `--help`. */
import { styleText } from "node:util";
import { Command } from "commander";
import { COMMAND_GROUPS, commandIn } from "./commands/all.ts";
import { helpWidth, addHelp } from "./commands/help.ts";
import type { ExitCode } from "./exit-code.ts";
import { VERSION } from "./version.ts";

/**
 * Registers every command by name, and fully loads only the one that `words` selects. `end` receives the command's exit
 * code. Usage errors are thrown, not printed.
 */
export async function createProgram(words: readonly string[], end: (code: ExitCode) => void): Promise<Command> {
  const program = new Command("yarrow")
    .description("Yarrow: a multi-master sync server for Yjs documents.")
    .usage("COMMAND [options]")
    .version(VERSION, "-V, --version", "print the version")
    .helpOption("-h, --help", "show help")
    .configureHelp({
      showGlobalOptions: false,
      // Hides the `help` command, which duplicates `--help`.
      visibleCommands: (command) => [...command.commands],
      subcommandTerm: (command) => command.name(),
      styleTitle: (text) => styleText("bold", text),
      styleCommandText: (text) => styleText("cyan", text),
      styleSubcommandText: (text) => styleText("cyan", text),
      styleOptionText: (text) => styleText("cyan", text),
    })
    .configureOutput({ writeErr: () => {}, getOutHelpWidth: helpWidth })
    .showSuggestionAfterError(false)
    .exitOverride();
  const wanted = commandIn(words);
  for (const [group, commands] of Object.entries(COMMAND_GROUPS)) {
    for (const [name, { summary, load }] of Object.entries(commands)) {
      const command = program.command(name).summary(summary).helpGroup(group);
      if (name === wanted) (await load())(command, end);
    }
  }
  return addHelp(
    program,
    "Run `yarrow COMMAND --help` for a command's options and examples.",
    { title: "Start here:", examples: [["yarrow demo", "run three peers and a playground"]] },
    {
      title: "Run your own cluster:",
      examples: [
        ["yarrow serve --data ./a", "start a peer on 127.0.0.1:4321"],
        ["yarrow serve --data ./b --listen 127.0.0.1:4322 --peer ws://127.0.0.1:4321", "start a second peer"],
        ["yarrow status --data ./a", "show its status"],
        ["yarrow verify --data ./a --deep", "check that both have the same data"],
      ],
    },
    'Editors connect with y-websocket:\n  new WebsocketProvider("ws://127.0.0.1:4321", "notes/today", doc)',
    "Exit codes: 0 success, 1 failed or not found, 2 invalid usage, 3 peers differ, 4 no peer is running, 5 no archive to restore. A closed stdout changes no exit code, except that an export or download to it fails. YARROW_DEBUG=1 adds stack traces to errors; NO_COLOR=1 turns colours off.",
  );
}
