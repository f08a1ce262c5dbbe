/** "Did you mean" hints for misspelled commands and options, and for the names that other tools use. */
import { existsSync } from "node:fs";
import { nearestName, shellQuote } from "@yarrow/core/command";
import type { Command } from "commander";
import { COMMAND_GROUPS } from "./commands/all.ts";
import { settingCalled } from "./config/other-names.ts";

/** Other tools' names for our commands. */
const COMMANDS = byName({
  ...Object.fromEntries(
    Object.values(COMMAND_GROUPS)
      .flatMap((group) => Object.entries(group))
      .flatMap(([name, { others }]) => (others === undefined ? [] : [[name, others]])),
  ),
  "--version": "version ver",
});

/** Synonyms for the subcommands of `link` and `quarantine`. */
const PARTS = byName({
  list: "ls show get status all",
  pause: "stop cut disconnect disable down close",
  resume: "start enable up open unpause heal",
  limit: "rate throttle speed bandwidth",
  release: "retry free remove rm clear unquarantine",
});

/** Synonyms for options that are not `serve` settings. One synonym may match options of several commands. */
const OPTIONS: Readonly<Record<string, string>> = {
  json: "format j",
  at: "time when date since before until asof",
  to: "time when date at",
  prefix: "filter match startswith pattern starting",
  timeout: "wait t",
  "wait-for": "after",
  force: "overwrite replace yes y f",
  watch: "follow w f live",
  limit: "n lines max count",
  rate: "limit speed bwlimit",
  root: "field type key",
  param: "params bind value arg",
};

/** Returns the hint for an unknown command. */
export function hintForCommand(word: string, program: Command): string {
  if (/^(?:stop|kill|shutdown|quit|exit|restart|reload)$/i.test(word))
    return "Stop a peer with Ctrl-C, SIGTERM or its service manager.";
  if (/^logs?$/i.test(word)) return "`yarrow serve` writes its log to stderr.";
  const names = program.commands.map((command) => command.name());
  const called = (program.parent === null ? COMMANDS : PARTS).get(word.toLowerCase());
  const isOurs = called !== undefined && (called.startsWith("-") || names.includes(called));
  const meant = isOurs ? called : nearestName(word, names);
  if (program.parent !== null && /^(?:add|new|create|connect|join)$/i.test(word))
    return "Set the peers to link with at start-up: yarrow serve --peer URL";
  return meant === undefined ? helpOf(program) : `Did you mean ${meant}?`;
}

/** Returns the hint for an unknown option. `words` is the command line, which may contain the option's value. */
export function hintForOption(given: string, command: Command, words: readonly string[]): string {
  const [name = "", ownValue] = given.replace(/^-+/, "").split("=", 2);
  const value = ownValue ?? words[words.indexOf(given) + 1];
  const known = command.options.filter((option) => !option.hidden).flatMap((option) => option.long?.slice(2) ?? []);
  if (/^-\d|\s/.test(given)) return `Put -- before an argument that starts with a hyphen: ${usageOf(command, "--")}`;
  if (value !== undefined && known.includes(value)) return `Did you mean --${value}?`;
  const ours = Object.keys(OPTIONS).filter((option) => OPTIONS[option]?.split(" ").includes(name.toLowerCase()));
  const called = [...ours, settingCalled(name)].find((other) => other !== undefined && known.includes(other));
  const meant = called ?? nearestName(name, known);
  if (meant === "listen" && value !== undefined && /^\d+$/.test(value))
    return `Did you mean --listen 127.0.0.1:${value}?`;
  if (meant !== undefined) return `Did you mean --${meant}?`;
  const setting = command.parent === null ? settingCalled(name) : undefined;
  if (setting !== undefined) return `Did you mean yarrow serve --${setting}?`;
  const [argument] = command.registeredArguments;
  const isPlace = /^(?:file|out|output|o|path|place|name|doc|document|input|in|i|from|to)$/i.test(name);
  if (argument !== undefined && isPlace) return `Pass it as an argument, without an option: ${usageOf(command)}`;
  return helpOf(command);
}

/** Returns the hint for a surplus argument. */
export function hintForExcess(extra: string, command: Command): string {
  const known = command.options.map((option) => option.long);
  if (/^[–—−]/.test(extra)) return `Write two plain hyphens: --${extra.replace(/^[–—−-]+/, "")}`;
  if (command.registeredArguments.length > 0)
    return `Put quotes around an argument that contains spaces: ${usageOf(command)}`;
  if (known.includes("--listen") && /^\d+$/.test(extra)) return `Did you mean --listen 127.0.0.1:${extra}?`;
  if (known.includes("--peer") && extra.includes("://")) return `Did you mean --peer ${extra}?`;
  if (known.includes("--data") && existsSync(extra)) return `Did you mean --data ${shellQuote(extra)}?`;
  return known.includes("--prefix") ? `Did you mean --prefix ${extra}?` : helpOf(command);
}

/** The fallback hint, which points to `--help`. */
export function helpOf(command: Command): string {
  return `See \`${usageOf(command).replace(/ [<[].*/, "")} --help\`.`;
}

/** `before` is inserted between the command and its arguments. */
function usageOf(command: Command, ...before: readonly string[]): string {
  const names = [command.name()];
  for (let parent = command.parent; parent !== null; parent = parent.parent) names.unshift(parent.name());
  const places = command.registeredArguments.map((argument) =>
    argument.required ? `<${argument.name()}>` : `[${argument.name()}]`,
  );
  return [...names, ...before, ...places].join(" ");
}

function byName(namesByMeaning: Readonly<Record<string, string>>): ReadonlyMap<string, string> {
  return new Map(
    Object.entries(namesByMeaning).flatMap(([meant, names]) => names.split(" ").map((name) => [name, meant] as const)),
  );
}
