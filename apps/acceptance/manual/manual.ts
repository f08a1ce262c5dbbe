/**
 * Finds the commands and settings that a page shows, and checks them with the real parsers. Nothing is executed.
 *
 * A value is a placeholder, and is not checked, if it contains `…`, a shell variable, `<name>` or a word in capitals
 * (`TIME`, `ws://HOST:PORT`). A command within a sentence may leave out required arguments; one in a block may not.
 */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { COMMAND_GROUPS } from "@yarrow/peer/src/commands/all.ts";
import { givenFlags } from "@yarrow/peer/src/commands/serve.ts";
import { isSameKey } from "@yarrow/peer/src/config/config-file.ts";
import { CONFIG_KEYS, SETTINGS, variableOf } from "@yarrow/peer/src/config/config-schema.ts";
import { loadConfig } from "@yarrow/peer/src/config/load-config.ts";
import { createProgram } from "@yarrow/peer/src/program.ts";
import { readAuth } from "@yarrow/peer/src/serve/read-auth.ts";

export const COMMANDS = Object.values(COMMAND_GROUPS).flatMap((group) => Object.keys(group));

const PLACEHOLDER = /…|\.\.\.|\$|<[\w:-]+>|^[A-Z]$|(?<![\dA-Za-z])(?!UTC|GMT)[A-Z]{2,}(?![\da-z])/;
const SKIPPED = Symbol("placeholder");
/** Signature contexts of the peer protocol, which only look like commands. */
const NOT_A_COMMAND = /^yarrow (?:peer|member|invitation|link proof|local) /;
/** What may come before the program's name in a command. */
const PREFIX = /^(?:\w+=.*|\$|!|if|until|while|do|then|exec|sudo|time|npx)$/;
const SHELL_LANGUAGES = ["sh", "bash", "shell", "text", "ini", "dockerfile", ""];

/** Returns what is wrong with a Markdown page, and how many examples were checked. `folder` is for scratch files. */
export async function checkPage(markdown, folder) {
  const fence = /^( *)```(\w*).*\n([^]*?)^\1```$/gm;
  const checks = [];
  for (const [block, indent, language, indented] of markdown.matchAll(fence)) {
    const body = indented.replaceAll(new RegExp(`^${indent}`, "gm"), "");
    // The chart's tests check Helm values.
    if (language === "yaml" && !block.startsWith("```yaml values.yaml")) checks.push(...settingsFile(body, folder));
    if (SHELL_LANGUAGES.includes(language)) checks.push(...blockCommands(body, language, folder));
    checks.push(...variables(body));
  }
  const text = markdown.replaceAll(fence, (block, _, language) => (/^(?:text|console)$/.test(language) ? block : ""));
  for (const [, span] of text.replaceAll(/^ *```.*$/gm, "").matchAll(/`([^`]+)`/g)) {
    const code = span.replaceAll(/\s+/g, " ").replaceAll("\\|", "|");
    if (!NOT_A_COMMAND.test(code)) checks.push(...commands(code, false, folder), ...flags(code), ...variables(code));
  }
  const faults = [];
  for (const [shown, check] of checks) {
    try {
      await check();
    } catch (error) {
      faults.push(`${shown}: ${error.message}`);
    }
  }
  return { faults, checked: checks.length };
}

function blockCommands(body, language, folder) {
  return body
    .replaceAll("\\\n", " ")
    .split("\n")
    .filter((line) => language !== "text" || /^(?: {2})?(?!-)\S/.test(line))
    .map((line) =>
      line
        .replace(/^Exec\w+=|^RUN /, "")
        .replace(/^(?:CMD|ENTRYPOINT) \[(.*)\]$/, (_, list) => list.replaceAll(",", " ")),
    )
    .flatMap((line) =>
      language === "text" && !/^(?: {2}|yarrow [a-z])/.test(line) ? [] : commands(line, true, folder),
    );
}

function commands(line, isComplete, folder) {
  return splitShell(line).flatMap((words) => {
    const at = words.findIndex(
      (word, index) =>
        /(?:^|\/)yarrow(?:\.js)?$/.test(word) &&
        (words.slice(0, index).every((before) => PREFIX.test(before)) ||
          COMMANDS.includes(words[index + (words[index + 1] === "--" ? 2 : 1)])),
    );
    const rest = words.slice(at + (words[at + 1] === "--" ? 2 : 1));
    if (at < 0 || rest.length === 0 || PLACEHOLDER.test(rest[0])) return [];
    const given = rest.filter((word) => isComplete || word !== "…");
    return [[`yarrow ${rest.join(" ")}`, () => parseCommand(given, isComplete, folder)]];
  });
}

/** Splits a line of shell into simple commands, including those in `$(…)`, without redirections and comments. */
function splitShell(line) {
  const inner = [];
  const outer = line.replaceAll(/\$\(([^()]*)\)/g, (_, command) => (inner.push(...splitShell(command)), "$OUTPUT"));
  const all = [[]];
  for (const [token] of outer.matchAll(/#.*|<[\w-]+>|\d?[<>]+&? *\S+|[|&;]+|(?:"[^"]*"|'[^']*'|\\.|[^\s|&;])+/g)) {
    if (/^[|&;]/.test(token)) all.push([]);
    else if (!/^(?:#|\d?[<>](?![\w-]+>))/.test(token))
      all.at(-1).push(token.replaceAll(/"([^"]*)"|'([^']*)'|\\(.)/g, "$1$2$3"));
  }
  return [...all, ...inner];
}

async function parseCommand(words, isComplete, folder) {
  const program = await createProgram(words, () => {});
  const emptyConfig = join(folder, "empty.yaml");
  writeFileSync(emptyConfig, "");
  const disarm = (command) => {
    command.configureOutput({ writeOut: () => {}, writeErr: () => {} });
    for (const part of command.commands) disarm(part);
    if (command.commands.length === 0)
      command.action(() => command.name() === "serve" && checkSettings(givenFlags(command), isComplete));
    for (const parameter of [...command.options, ...command.registeredArguments]) {
      if (!isComplete) parameter.mandatory = false;
      if (!isComplete && parameter.flags === undefined) parameter.required = false;
      if (parameter.isBoolean?.() || parameter.negate) continue;
      const parse =
        parameter.parseArg ?? ((value, previous) => (parameter.variadic ? [...(previous ?? []), value] : value));
      parameter.parseArg = (value, previous) => {
        if (parameter.long === "--config") return emptyConfig;
        if (!PLACEHOLDER.test(value)) return parse(value, previous === SKIPPED ? undefined : previous);
        return parameter.long === "--data" ? folder : parameter.variadic ? [] : SKIPPED;
      };
    }
  };
  disarm(program);
  const mayOmit = ["commander.help", "commander.optionMissingArgument"];
  await program.parseAsync(words, { from: "user" }).catch((error) => {
    if (error.exitCode !== 0 && (isComplete || !mayOmit.includes(error.code))) throw error;
  });
}

function checkSettings(settings, isComplete) {
  const known = [...settings].filter(([, value]) => value !== SKIPPED);
  for (const [key, value] of known) {
    const issue = SETTINGS[key].value.safeParse(value).error?.issues[0];
    if (issue !== undefined) throw new Error(`${key}: ${issue.message}`);
  }
  if (isComplete && known.length === settings.size) loadConfig({ flags: settings, environment: {}, file: undefined });
}

/** Settings within a sentence: `--copies 1 --when-missing degrade`. */
function flags(code) {
  if (!code.startsWith("--")) return [];
  return [...code.matchAll(/--([\w-]+)[ =](?!--)(\S+)/g)].flatMap(([shown, key, value]) => setting(shown, key, value));
}

/** `YARROW_HISTORY=7d`, and its forms in Compose and Kubernetes files. */
function variables(code) {
  const assignment = /\b(YARROW_[A-Z_]+)(?:=|: +|,?\s+value: +)("[^"]*"|[^\s"`]+)/g;
  return [...code.matchAll(assignment)].flatMap(([shown, name, value]) =>
    setting(
      shown,
      CONFIG_KEYS.find((key) => variableOf(key) === name),
      value,
    ),
  );
}

function setting(shown, key, value) {
  if (!CONFIG_KEYS.includes(key) || PLACEHOLDER.test(value) || value.includes("|")) return [];
  return [[shown, () => checkSettings(new Map([[key, value]]), false)]];
}

/** A YAML block is ours if one of its top-level keys is a setting or `issuers`. */
function settingsFile(body, folder) {
  const keys = body.match(/^[\w-]+(?=:)/gm) ?? [];
  const isAuth = keys.includes("issuers");
  const isConfig = !keys.includes("apiVersion") && keys.some((name) => CONFIG_KEYS.some((key) => isSameKey(name, key)));
  if (!isAuth && !isConfig) return [];
  const check = () => {
    const file = join(folder, "shown.yaml");
    writeFileSync(file, body);
    if (isAuth) readAuth([file]);
    else loadConfig({ flags: new Map(), environment: {}, file });
  };
  return [[`the file with ${keys.join(", ")}`, check]];
}
