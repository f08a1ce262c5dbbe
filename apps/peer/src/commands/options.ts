/** Command-line options that several commands share, and parsers for option values. */
import { readAuthorities, setDefaultAuthorities, spaceNameProblem, UNLISTED } from "@yarrow/core/command";
import { InvalidArgumentError, Option } from "commander";
import type { Command } from "commander";
import { findDataFolder } from "../config/data-folder.ts";
import { isArchiveUrl, parseArchiveUrl } from "../config/archive-url.ts";
import { parseDuration } from "../config/duration.ts";
import { parseInstant } from "../config/instant.ts";
import { parseRate } from "../config/size.ts";
import type { Parsed } from "../config/parsed.ts";
import { parsePath } from "../config/path.ts";
import { plainWords } from "../config/plain-text.ts";
import { usageError } from "../failure.ts";

export interface ControlOptions {
  /** The resolved data folder. It is set even without `--data`. */
  readonly data: string;
  /** The HTTP API address of a remote peer, used instead of the folder. */
  readonly url?: string;
  readonly adminToken?: string;
  readonly space?: string;
  readonly json?: true;
}

/** Adds the options of a command that talks to a running peer. For `instead`, see {@link folderOptions}. */
export function peerOptions(command: Command, ...instead: readonly string[]): void {
  folderOptions(command, "url", ...instead);
  tlsCaOption(command);
  command
    .option(
      "--url <url>",
      "connect to this URL instead of a data folder: the peer's --admin address, or its client address if it uses --auth",
    )
    .addOption(
      new Option(
        "--admin-token <token>",
        "authenticate at --url with the contents of admin.token in the data folder, or with an access token",
      ).env("YARROW_ADMIN_TOKEN"),
    );
}

/**
 * Adds the options of a command that reads the data folder. If one of the options in `instead` is given, the command
 * needs no folder, and no configuration is read.
 */
export function folderOptions(command: Command, ...instead: readonly string[]): void {
  command
    .option("--data <dir>", "use the peer in this data folder (default: from its configuration, or ./yarrow-data)")
    .option("--config <file>", "find the data folder in this configuration file (default: YARROW_CONFIG, if set)")
    .addOption(spaceOption())
    .addOption(jsonOption())
    .hook("preAction", async () => {
      if (instead.some((option) => command.getOptionValue(option) !== undefined)) return;
      const { data, config } = command.opts<{ readonly data?: string; readonly config?: string }>();
      command.setOptionValue("data", await findDataFolder({ data, config, environment: process.env }));
    });
}

/** Adds `--tls-ca` to a command that may open TLS connections. The file is read only if the command is given a URL. */
export function tlsCaOption(command: Command): void {
  const option = new Option("--tls-ca <file>", "also trust the certificate authorities in this file");
  command.addOption(option.env("YARROW_TLS_CA")).hook("preAction", () => {
    const file: unknown = command.getOptionValue("tlsCa");
    const words: readonly unknown[] = [...command.args, ...Object.values(command.opts<Record<string, unknown>>())];
    if (typeof file !== "string" || file === "" || !words.some((word) => String(word).includes("://"))) return;
    const path = parsePath(file);
    if ("problem" in path) throw usageError(`option '--tls-ca': ${path.problem}`);
    setDefaultAuthorities(readAuthorities(path.value));
  });
}

export function spaceOption(
  description = "use only this space of a peer that has spaces, or _unlisted for its other documents",
): Option {
  return new Option("--space <name>", description).argParser(
    asArgument((text): Parsed<string> => {
      // Shell completion and document prefixes leave a trailing slash.
      const value = plainWords(text).replace(/\/$/, "");
      const problem = value === UNLISTED ? undefined : spaceNameProblem(value);
      return problem === undefined ? { value } : { problem };
    }),
  );
}

export function jsonOption(): Option {
  return new Option("--json", "print JSON");
}

/**
 * Creates an option for a point in time, which the command receives in ms since 1970. With `whose` set to `peer`, a
 * relative time (`-2h`) becomes a negative number of ms instead, so that the peer can resolve it with its own clock.
 */
export function instantOption(
  command: Command,
  flags: string,
  description: string,
  whose: "machine" | "peer" = "machine",
): Option {
  const option = new Option(flags, description);
  const name = option.attributeName();
  command.hook("preAction", async () => {
    const text: unknown = command.getOptionValue(name);
    if (typeof text !== "string") return;
    const now = Date.now();
    const parsed = await parseInstant(text, now);
    if ("problem" in parsed) throw usageError(`option '${flags}': ${parsed.problem}`);
    // A time is relative if its value moves with the clock.
    const later = await parseInstant(text, now + 1);
    const isAgo = "value" in later && later.value === parsed.value + 1;
    command.setOptionValue(name, whose === "peer" && isAgo ? Math.min(-1, parsed.value - now) : parsed.value);
  });
  return option;
}

/** Adapts a parser for Commander, which reports the problem as a usage error. */
function asArgument<T>(parse: (text: string) => Parsed<T>): (text: string) => T {
  return (text) => {
    const parsed = parse(text);
    if ("value" in parsed) return parsed.value;
    throw new InvalidArgumentError(parsed.problem);
  };
}

/** A file or folder. It may still contain `~` or quotes if no shell has processed it. */
export const pathArgument = asArgument(parsePath);

/** A file, a folder or an archive URL. */
export const sourceArgument = asArgument((text) => (isArchiveUrl(text) ? { value: text } : parsePath(text)));

export const archiveArgument = asArgument(parseArchiveUrl);

export const durationArgument = asArgument(parseDuration);

export const rateArgument = asArgument(parseRate);

/** Creates an option with a fixed set of values. `others` maps the synonyms that other programs use. */
export function choiceOption<const T extends string>(
  flags: string,
  description: string,
  choices: readonly T[],
  others: Readonly<Record<string, T>> = {},
): Option {
  return new Option(flags, description).choices(choices).argParser(
    asArgument((text): Parsed<T> => {
      const word = plainWords(text).toLowerCase();
      const value = choices.find((choice) => choice === word) ?? others[word];
      return value === undefined ? { problem: `Allowed choices are ${choices.join(", ")}.` } : { value };
    }),
  );
}

/** A whole number within bounds. */
export function wholeArgument(min: number, max: number): (text: string) => number {
  return asArgument((text): Parsed<number> => {
    const words = plainWords(text);
    const value = Number(words);
    if (/^\d+$/.test(words) && value >= min && value <= max) return { value };
    return { problem: `"${text}" is not a whole number from ${min} to ${max}` };
  });
}

/** Collects the values of a repeatable option. */
export function collect(value: string, previous: readonly string[] | undefined): string[] {
  return [...(previous ?? []), value];
}
