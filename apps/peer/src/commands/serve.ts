/** `yarrow serve`: defines a command-line flag for each of a peer's settings. */
import { Option } from "commander";
import type { Command } from "commander";
import { SETTINGS, SETTING_GROUPS, shownDefault, variableOf } from "../config/config-schema.ts";
import type { ConfigKey, Setting } from "../config/config-schema.ts";
import type { ExitCode } from "../exit-code.ts";
import type { StartOptions } from "../serve/run-peer.ts";
import { collect } from "./options.ts";
import { examples, addHelp } from "./help.ts";
import type { Block } from "./help.ts";

const ABOUT = "Run a peer. It keeps a full replica in its data folder, and serves clients and other peers on one port.";

export function defineServe(command: Command, end: (code: ExitCode) => void): void {
  for (const [heading, settings] of Object.entries(SETTING_GROUPS)) {
    command.optionsGroup(`${heading}:`);
    for (const [key, setting] of Object.entries(settings))
      for (const option of flagsOf(key, setting)) command.addOption(option);
  }
  command
    .description(ABOUT)
    .optionsGroup("This peer:")
    .option("--config <file>", "read settings from this YAML file (default: YARROW_CONFIG, if set)")
    .addOption(new Option("--end-with-parent").hideHelp())
    .action(async () => {
      // Imported on demand, because `--help` needs neither the logger nor the metrics.
      const { runPeer } = await import("../serve/run-peer.ts");
      end(await runPeer(givenFlags(command), command.opts<StartOptions>()));
    });
  addHelp(command, ...helpText);
}

const helpText: readonly Block[] = [
  `Every option is also an environment variable (${variableOf("log-level")}) and a key of the configuration file (log-level). Flags override variables, variables override the file, and the file overrides the defaults.`,
  "Once it is listening, the peer prints its addresses as one JSON line on stdout. Logs go to stderr. SIGINT and SIGTERM shut it down gracefully.",
  examples(
    ["yarrow serve --data ./a", "start a peer on 127.0.0.1:4321"],
    "yarrow serve --data ./b --listen 127.0.0.1:4322 --peer ws://127.0.0.1:4321",
    ["yarrow serve --data ./a --copies 1 --when-missing degrade", "acknowledge an edit once a second peer has it"],
    "yarrow serve --data ./c --listen 127.0.0.1:4323 --peer ws://127.0.0.1:4321 --role follower",
    ["yarrow serve --data ./hq --cluster acme --spaces shop-7,shop-8", "host two spaces"],
    "yarrow serve --config /etc/yarrow.yaml",
  ),
  {
    verbatim: `  # /etc/yarrow.yaml
  data: /var/lib/yarrow
  listen: 127.0.0.1:4321
  peer: [ws://site-b:4321, ws://site-c:4321]
  history: 7d`,
  },
];

/** Returns the settings that were actually given on the command line, by configuration key. */
export function givenFlags(command: Command): Map<ConfigKey, unknown> {
  const given = new Map<ConfigKey, unknown>();
  for (const option of command.options) {
    const name = option.attributeName();
    const key = option.name().replace(/^no-/, "");
    if (key in SETTINGS && command.getOptionValueSource(name) === "cli") {
      given.set(key as ConfigKey, command.getOptionValue(name));
    }
  }
  return given;
}

function flagsOf(key: string, setting: Setting): Option[] {
  const { argument, repeats, help, off } = setting;
  const negated = off === undefined ? [] : [new Option(`--no-${key}`, inLowerCase(off))];
  // A switch that is on by default shows only its negated form.
  if (off !== undefined && argument === undefined) return [...negated, new Option(`--${key} <yes|no>`).hideHelp()];
  const byDefault = typeof setting.default === "boolean" ? "" : shownDefault(setting);
  const description =
    inLowerCase(help) + (repeats ? "; may be repeated" : "") + (byDefault && ` (default: ${byDefault})`);
  const option = new Option(argument === undefined ? `--${key}` : `--${key} ${argument}`, description);
  return [repeats ? option.argParser(collect) : option, ...negated];
}

/** The descriptions in a list of flags begin with a lower-case letter. */
function inLowerCase(text: string): string {
  return text.replace(/^[A-Z](?=[a-z])/, (letter) => letter.toLowerCase());
}
