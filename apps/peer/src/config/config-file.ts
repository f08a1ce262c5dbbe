/**
 * Reads the YAML configuration file, a map with the keys of the schema.
 *
 * Scalars are kept as the text that was written. A cluster can therefore be named 2026 or `no`, and a value means the
 * same in the file as on the command line.
 */
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { inspect } from "node:util";
import { decodeCommentedText, YarrowError } from "@yarrow/core/command";
import type * as Yaml from "yaml";
import type { Document, Node } from "yaml";
import type { Parsed } from "./parsed.ts";
import { parsePath } from "./path.ts";

/** Shows all of a value, which an alias can make circular. */
const WHOLE = { depth: null, maxArrayLength: null, maxStringLength: null };

export interface ConfigFile {
  readonly path: string;
  /** Strings, or lists and maps of values. A key without a value maps to `undefined`. */
  readonly values: ReadonlyMap<string, unknown>;
  /** The location of each key, as `FILE:LINE`. */
  readonly places: ReadonlyMap<string, string>;
  /** YAML errors, each with its location. */
  readonly problems: readonly string[];
}

/** The `spaces` setting is a map of maps. They are read as text, so that a space can be named 007 or `null`. */
const SPACES_LEVELS = 2;

/** Loaded on demand, because most peers have no file and start faster without the library. */
const loadYaml = (): typeof Yaml => createRequire(import.meta.url)("yaml") as typeof Yaml;

/**
 * Reads the file and returns errors in its content as `problems`. `advise` supplies the message for a file that is not
 * a map. Errors: YARROW_CONFIG_INVALID if the file cannot be read.
 */
export function readConfigFile(typed: string, advise = adviceFor): ConfigFile {
  const { isMap, isScalar, LineCounter } = loadYaml();
  const path = pathOf(typed);
  const text = decodeCommentedText(readBytes(path), {
    name: `configuration file ${path}`,
    toError: (message) => new YarrowError("YARROW_CONFIG_INVALID", message),
  });
  const lines = new LineCounter();
  // Text copied from a web page can have a non-breaking space after the colon, which YAML does not accept as the end of
  // a key.
  const source = text.replaceAll(/^[ \u00a0-]*[\w-]+:\u00a0+/gm, (key) => key.replaceAll("\u00a0", " "));
  const { document, errors } = parseYaml(source, lines);
  const placeOf = (offset: number): string => `${path}:${lines.linePos(offset).line}`;
  const problems = errors.map(({ offset, message }) => `${placeOf(offset)}: ${message}`);
  const values = new Map<string, unknown>();
  const places = new Map<string, string>();
  const { contents } = document;
  if (isMap(contents)) {
    for (const { key, value } of contents.items) {
      const name = String(isScalar(key) ? key.value : key);
      const place = isScalar(key) && key.range ? placeOf(key.range[0]) : path;
      const written = asWritten(value, document, isSameKey(name, "spaces") ? SPACES_LEVELS : 0);
      places.set(name, place);
      // An invalid byte was decoded as U+FFFD. It is harmless only in a comment.
      if (inspect([name, written], WHOLE).includes("\uFFFD"))
        problems.push(`${place}: ${name} contains characters that are not UTF-8; save the file as UTF-8`);
      else values.set(name, written);
    }
  } else if (contents !== null && problems.length === 0) {
    problems.push(`${placeOf(contents.range?.[0] ?? 0)}: ${advise(source)}`);
  }
  return { path, values, places, problems };
}

/** Parses the `spaces` setting from a flag or variable, as YAML or JSON. */
export function parseSpacesText(text: string): Parsed<unknown> {
  const { document, errors } = parseYaml(text);
  return errors[0] === undefined
    ? { value: asWritten(document.contents, document, SPACES_LEVELS) }
    : { problem: errors[0].message };
}

/** Compares keys loosely: `log-level` may be written `Log_Level`, `logLevel` or `YARROW_LOG_LEVEL`. */
export function isSameKey(written: string, key: string): boolean {
  const simple = (text: string): string => text.toLowerCase().replaceAll(/[-_ ]/g, "");
  return simple(written).replace(/^yarrow/, "") === simple(key);
}

function parseYaml(
  source: string,
  lineCounter?: Yaml.LineCounter,
): { readonly document: Document.Parsed; readonly errors: readonly { offset: number; message: string }[] } {
  const document = loadYaml().parseDocument(source, { lineCounter });
  // An unknown tag (`!prod`) would swallow the value, so treat it as an error.
  const tags = document.warnings.filter(({ code }) => code === "TAG_RESOLVE_FAILED");
  const errors = [...document.errors, ...tags].map(({ code, message, pos: [offset] }) => {
    const key = code === "DUPLICATE_KEY" ? /^[^\s:,}]+/.exec(source.slice(offset))?.[0] : undefined;
    return { offset, message: firstLine(message) + (key === undefined ? "" : `, but ${key} appears twice`) };
  });
  return { document, errors };
}

/** Errors: YARROW_CONFIG_INVALID. */
export function pathOf(typed: string): string {
  const parsed = parsePath(typed);
  if ("value" in parsed) return parsed.value;
  throw new YarrowError("YARROW_CONFIG_INVALID", `configuration file ${parsed.problem}`);
}

function readBytes(path: string): Uint8Array {
  try {
    return readFileSync(path);
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    const reason = code === "ENOENT" ? "does not exist" : `cannot be read: ${message}`;
    throw new YarrowError("YARROW_CONFIG_INVALID", `configuration file ${path} ${reason}`, { cause: error });
  }
}

/** The keys and values of maps are kept as text too, down to `mapLevels` levels. Deeper ones have YAML's types. */
function asWritten(node: Node | null | undefined, document: Document, mapLevels = 0): unknown {
  const { isAlias, isMap, isScalar, isSeq } = loadYaml();
  if (isAlias(node)) {
    // YAML reads `listen: *:4321` as an alias to an undefined anchor.
    const meant = node.resolve(document);
    return meant === undefined ? `*${node.source}` : asWritten(meant, document, mapLevels);
  }
  if (isSeq(node)) return node.items.map((item) => asWritten(item as Node | null, document, mapLevels));
  if (isMap(node) && mapLevels > 0) {
    const entries = node.items.map(({ key, value }) => [
      isScalar(key) ? key.source : String(key),
      asWritten(value as Node | null, document, mapLevels - 1),
    ]);
    return Object.fromEntries(entries);
  }
  if (!isScalar(node)) return node?.toJS(document) ?? undefined;
  if (node.value === null) return undefined;
  return typeof node.value === "string" ? node.value : (node.source ?? JSON.stringify(node.value));
}

function adviceFor(source: string): string {
  const [, name, value] = /^\s*(?:export\s+|-\s+)?([\w-]+)\s*[=:]\s*(\S.*)$/m.exec(source) ?? [];
  return name === undefined
    ? "must be a map of settings, for example `listen: 127.0.0.1:4321`"
    : `must be a map of settings; write \`${name
        .replace(/^YARROW_/, "")
        .toLowerCase()
        .replaceAll("_", "-")}: ${value}\``;
}

/** Drops the source excerpt that the library appends to its message. */
function firstLine(message: string): string {
  return (message.split("\n")[0] ?? "").replace(/ at line \d+.*$|; please use .*$/, "");
}
