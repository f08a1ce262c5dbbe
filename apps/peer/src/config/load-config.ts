/**
 * Loads the configuration. Flags override `YARROW_*` variables, which override the file, which overrides the defaults.
 * All errors from all sources are reported together, so that the operator does not have to fix them one start at a
 * time.
 */
import { nearestName, YarrowError } from "@yarrow/core/command";
import { MultilineError } from "../failure.ts";
import { isSameKey, pathOf, readConfigFile } from "./config-file.ts";
import { CONFIG_KEYS, SETTINGS, VARIABLE_PREFIX, defaultSettings, variableOf } from "./config-schema.ts";
import type { ConfigKey, ServeConfig, Settings } from "./config-schema.ts";
import { settingCalled } from "./other-names.ts";
import { remarkOn } from "./remarks.ts";

export interface ConfigSources {
  /** The flags that were given on the command line, by key. */
  readonly flags: ReadonlyMap<ConfigKey, unknown>;
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** The value of `--config`. If undefined, `YARROW_CONFIG` is used. */
  readonly file: string | undefined;
}

export interface LoadedConfig {
  readonly config: ServeConfig;
  /** Likely mistakes that do not prevent a start, such as a misspelled variable. */
  readonly warnings: readonly string[];
}

/** Variables that are read elsewhere. */
const OTHER_VARIABLES = ["YARROW_CONFIG", "YARROW_DEBUG", "YARROW_WEBHOOK_SECRET", "YARROW_BACKEND_TOKEN"];

/** Errors: YARROW_CONFIG_INVALID, whose message lists every problem with its source. */
export function loadConfig(sources: ConfigSources): LoadedConfig {
  const findings: Findings = { problems: [], warnings: unknownVariables(sources.environment) };
  const switches = [variableOf("auth"), variableOf("authorize-url")];
  if (!switches.some((name) => sources.environment[name])) {
    for (const name of switches.filter((variable) => sources.environment[variable] === ""))
      findings.warnings.push(`${name} is empty and is ignored, so it does not turn on authentication`);
  }
  const flags = checkSource(sources.flags, (key) => `--${key}`, findings);
  const variables = checkSource(readVariables(sources.environment), variableOf, findings);
  const path = configFileOf(sources);
  const file = path === undefined ? {} : loadFile(path, findings);
  const given: Settings = { ...file, ...variables, ...flags };
  const problems = [...findings.problems, ...unmetDependencies(given)];
  if (given.auth !== undefined && given["authorize-url"] !== undefined)
    problems.push("auth and authorize-url exclude each other; remove one of them");
  if (problems.length > 0) throw configError(problems);
  return { config: { ...defaultSettings(), ...given }, warnings: findings.warnings };
}

/** The path of the configuration file, if there is one. */
export function configFileOf({ file, environment }: ConfigSources): string | undefined {
  const typed = file ?? environment["YARROW_CONFIG"];
  return typed === undefined || typed === "" ? undefined : pathOf(typed);
}

/** Problems and warnings from all sources, each prefixed with its source. */
interface Findings {
  readonly problems: string[];
  readonly warnings: string[];
}

/** Reports settings that have no effect without another one, because the operator would believe that they work. */
function unmetDependencies(given: Settings): string[] {
  const needing = (keys: readonly ConfigKey[], needed: ConfigKey, what: string): string[] => {
    if (given[needed] !== undefined && given[needed] !== "none") return [];
    const remedy = given[needed] === "none" ? `${what}; with none, remove it` : what;
    return keys.filter((key) => given[key] !== undefined).map((key) => `${key} needs ${needed}: ${remedy}`);
  };
  return [
    ...needing(["backup-every", "backup-keep", "backup-rate"], "backup-dir", "the folder to write to"),
    ...needing(["archive-keep", "restore-if-empty"], "archive", "the location to write to"),
    ...needing(["webhook-prefix", "webhook-group", "webhook-debounce"], "webhook", "the URL to send events to"),
  ];
}

/** A key without a value counts as not set. This happens when the value or the list items are commented out. */
function loadFile(path: string, findings: Findings): Settings {
  const file = readConfigFile(path);
  findings.problems.push(...file.problems);
  if (file.values.size === 0) findings.warnings.push(`${path} contains no settings`);
  const known = new Map<ConfigKey, unknown>();
  const placeOf = (name: string): string => file.places.get(name) ?? path;
  const places = new Map<ConfigKey, string>();
  for (const [name, value] of file.values) {
    const key = CONFIG_KEYS.find((known) => isSameKey(name, known));
    if (key === undefined) findings.problems.push(`${placeOf(name)}: unknown key "${name}"${suggestKey(name)}`);
    else if (places.has(key)) findings.problems.push(`${placeOf(name)}: ${key} is already set at ${places.get(key)}`);
    else if (value !== undefined && value !== "") known.set(key, value);
    // These are errors when empty, so that an oversight cannot turn off authentication or the check of names.
    else if (["auth", "authorize-url", "load-url", "store-url", "key", "spaces"].includes(key)) known.set(key, "");
    else if (key === "trust")
      findings.warnings.push(`${placeOf(name)}: trust names no file, so peer keys are not checked against a list`);
    if (key !== undefined) places.set(key, placeOf(name));
  }
  return checkSource(known, (key) => `${places.get(key) ?? path}: ${key}`, findings);
}

function checkSource(
  values: ReadonlyMap<ConfigKey, unknown>,
  placeOf: (key: ConfigKey) => string,
  { problems, warnings }: Findings,
): Settings {
  const checked: Record<string, unknown> = {};
  for (const [key, value] of values) {
    const result = SETTINGS[key].value.safeParse(value);
    if (!result.success) {
      problems.push(...result.error.issues.map((issue) => `${placeOf(key)}: ${issue.message}`));
      continue;
    }
    checked[key] = result.data;
    const remark = remarkOn(key, checked);
    if (remark !== undefined) warnings.push(`${placeOf(key)}: ${remark}`);
  }
  return checked;
}

/** An empty variable counts as not set, because that is how unit files and Compose files unset one. */
function readVariables(environment: Readonly<Record<string, string | undefined>>): Map<ConfigKey, unknown> {
  const values = new Map<ConfigKey, unknown>();
  for (const key of CONFIG_KEYS) {
    const value = environment[variableOf(key)];
    if (value !== undefined && value !== "") values.set(key, value);
  }
  return values;
}

/**
 * Warns about variables that resemble a known one or match another program's name for it. Unknown variables are not
 * errors, because container platforms inject their own (`YARROW_PORT=tcp://…`, `YARROW_SERVICE_HOST`) for a service
 * named yarrow.
 */
function unknownVariables(environment: Readonly<Record<string, string | undefined>>): string[] {
  const known = [...CONFIG_KEYS.map(variableOf), ...OTHER_VARIABLES];
  return Object.entries(environment).flatMap(([name, value]) => {
    if (!name.toUpperCase().startsWith(VARIABLE_PREFIX) || known.includes(name)) return [];
    if (/^YARROW_(?:PORT|SERVICE)(?:_|$)/.test(name) && !/^\d+$/.test(value ?? "")) return [];
    const short = name.slice(VARIABLE_PREFIX.length);
    const names = known.map((candidate) => candidate.slice(VARIABLE_PREFIX.length));
    const meant = settingCalled(short)?.toUpperCase().replaceAll("-", "_") ?? nearestName(short, names);
    return meant === undefined ? [] : [`unknown variable ${name}; did you mean ${VARIABLE_PREFIX}${meant}?`];
  });
}

function configError(problems: readonly string[]): YarrowError {
  const [first = "", ...others] = problems;
  if (others.length === 0) return new YarrowError("YARROW_CONFIG_INVALID", first);
  const list = problems.map((problem) => `  - ${problem}`);
  return new MultilineError("YARROW_CONFIG_INVALID", [`${problems.length} problems in the configuration:`, ...list]);
}

function suggestKey(name: string): string {
  if (/^webhook[-_]?secret$/i.test(name)) return "; set the variable YARROW_WEBHOOK_SECRET instead";
  if (/^no[-_]?discovery$/i.test(name)) return "; write `discovery: false`";
  if (/^no[-_]?compression$/i.test(name)) return "; write `compression: false`";
  const meant = CONFIG_KEYS.find((key) => key === settingCalled(name)) ?? nearestName(name, CONFIG_KEYS);
  return meant === undefined ? `; valid keys are ${CONFIG_KEYS.join(", ")}` : `; did you mean "${meant}"?`;
}
