/**
 * Logs what the application's own code has thrown: its hooks, handlers, rules and listeners.
 *
 * Invariants
 * 1. The fields of a line have the error's stack and its causes, as text without secrets.
 * 2. The thrown value itself may hold secrets, so it is only in `LogLine.error`, which is not enumerable.
 * 3. Nothing here throws, although programs can throw anything, including values that cannot be inspected.
 */
import { inspect } from "node:util";
import { withError } from "./log.ts";
import type { LogLine } from "./log.ts";

/** Identical errors are logged once within this time, because they tend to come in bursts. */
const LOG_INTERVAL_MS = 60_000;
/** Distinct errors of one hook that are logged within that time. */
const LOGGED_MAX = 256;
/** An error and its causes, of which no more are described. */
const CHAIN_MAX = 8;
/** Characters of one error's message, and lines of its stack. */
const MESSAGE_LENGTH_MAX = 2_000;
const FRAMES_MAX = 30;
const UNPRINTABLE = "a value that cannot be printed";

/** Secrets that can be recognized by their form. The first group of each is kept. */
const SECRET_FORMS: readonly RegExp[] = [
  /(:\/\/[^\s/:@]{0,256}:)[^\s/]{1,1024}(?=@)/g,
  /\b((?:Bearer|Basic) )[\w+/=.~-]{16,}/g,
  /((?:password|secret|token|signature|api[_-]?key)=)[^\s&"']+/gi,
  /((?:password|secret|token|api[_-]?key|authorization|cookie)["']?: ?["'])[^"'\n]+/gi,
  /(?<![\w-])(eyJ)[\w-]+\.[\w-]+\.[\w-]+/g,
  /(whsec_)[\w+/=]{16,}/g,
  /(-----BEGIN [A-Z ]*PRIVATE KEY-----)[\s\S]+/g,
];

/** The log of one hook's errors, which leaves out repeats. */
export class HookErrors {
  readonly #log: (line: LogLine) => void;
  /** The errors that were logged since `#sinceMs`. */
  readonly #logged = new Set<unknown>();
  #sinceMs = Number.NEGATIVE_INFINITY;

  constructor(log: (line: LogLine) => void) {
    this.#log = log;
  }

  /** See {@link hookErrorLine}. */
  log(line: LogLine, thrown: unknown, secrets: readonly string[] = []): void {
    const now = performance.now();
    if (now >= this.#sinceMs + LOG_INTERVAL_MS) {
      this.#logged.clear();
      this.#sinceMs = now;
    }
    if (this.#logged.size >= LOGGED_MAX) return;
    const described = hookErrorLine(line, thrown, secrets);
    if (this.#logged.has(described.fields["error"])) return;
    this.#logged.add(described.fields["error"]);
    this.#log(described);
  }
}

/** Adds a thrown value to a line, with the fields `error` and `stack`. `secrets` are the credentials that the hook saw. */
export function hookErrorLine(line: LogLine, thrown: unknown, secrets: readonly string[] = []): LogLine {
  const chain = describeChain(thrown, secrets);
  const error = chain.map(({ headline }) => headline).join("; caused by ");
  const stack = chain.map(({ headline, frames }) => [headline, ...frames].join("\n")).join("\nCaused by: ");
  return withError({ ...line, fields: { error, ...line.fields, stack } }, thrown);
}

/** The message of a thrown value without secrets, for the status or for an error that a caller gets. */
export function hookErrorMessage(thrown: unknown): string {
  try {
    if (thrown instanceof Error) return withoutSecrets(thrown.message, []);
    return typeof thrown === "string" ? withoutSecrets(thrown, []) : "the hook threw a value";
  } catch {
    return UNPRINTABLE;
  }
}

interface Description {
  readonly headline: string;
  readonly frames: readonly string[];
}

function describeChain(thrown: unknown, secrets: readonly string[]): Description[] {
  const descriptions: Description[] = [];
  // A set visits what is added during the loop, and ends a cycle.
  const chain = new Set([thrown]);
  for (const value of chain) {
    try {
      // Secrets go first, because a part of one would no longer be recognized.
      const headline = withoutSecrets(headlineOf(value), secrets).slice(0, MESSAGE_LENGTH_MAX);
      const frames = framesOf(value).map((frame) => withoutSecrets(frame, secrets));
      for (const cause of causesOf(value)) if (chain.size < CHAIN_MAX) chain.add(cause);
      descriptions.push({ headline, frames });
    } catch {
      descriptions.push({ headline: UNPRINTABLE, frames: [] });
    }
  }
  return descriptions;
}

function headlineOf(value: unknown): string {
  if (!isError(value)) return inspect(value, { depth: 0, breakLength: Infinity, maxStringLength: Infinity });
  const { name, message, code } = value as NodeJS.ErrnoException;
  const headline = `${name}: ${message}`;
  return typeof code === "string" && !headline.includes(code) ? `${headline} (${code})` : headline;
}

/** A stack begins with the message, whose lines may look like frames. */
function framesOf(value: unknown): string[] {
  if (!isError(value) || typeof value.stack !== "string") return [];
  const lines = value.stack.replace(value.message, "").split("\n");
  return lines.filter((line) => /^\s+at /.test(line)).slice(0, FRAMES_MAX);
}

/** Node.js reports a failed connection to a host with several addresses as an AggregateError without a message. */
function causesOf(value: unknown): unknown[] {
  if (!isError(value)) return [];
  const { cause, errors } = value as AggregateError;
  const parts: unknown[] = value.name === "AggregateError" && Array.isArray(errors) ? errors.slice(0, CHAIN_MAX) : [];
  return cause === undefined ? parts : [cause, ...parts];
}

/** Test runners have errors of another realm, which fail `instanceof`. Bun's `DOMException` fails `Error.isError`. */
function isError(value: unknown): value is Error {
  return value instanceof Error || Error.isError(value);
}

function withoutSecrets(text: string, secrets: readonly string[]): string {
  // Longest first, because one secret may contain another.
  const known = secrets.filter((secret) => secret !== "").sort((one, other) => other.length - one.length);
  const rest = known.reduce((result, secret) => result.replaceAll(secret, "…"), text);
  return SECRET_FORMS.reduce((result, form) => result.replaceAll(form, "$1…"), rest);
}
