/** Runs the functions of the `validate` option for the engine, which is protected from whatever they return or throw. */
import { isPromise } from "node:util/types";
import { YarrowError } from "@yarrow/protocol";
import type { Rules } from "@yarrow/replica";
import type { ProposedWrite, WriteRule } from "../api/validate.ts";
import { HookErrors } from "../base/monitoring/hook-errors.ts";
import { REASON_CHARACTERS_MAX } from "../base/limits.ts";
import { loadedDocuments, watchHeap } from "../base/memory/loaded-documents.ts";
import type { LogLine } from "../base/monitoring/log.ts";
import type { Problems } from "../base/monitoring/problems.ts";
import { runWithTimeout } from "../base/time/run-with-timeout.ts";

export type RuleList = readonly (readonly [prefix: string, rule: WriteRule])[];

/** As Zod, Valibot and other libraries of the Standard Schema report it. */
interface SchemaIssue {
  readonly message?: unknown;
  readonly path?: readonly (PropertyKey | { readonly key: PropertyKey })[];
}

const NO_REASON = "the write is not allowed";
const FAULTY = "the rule for this document is faulty: it must return nothing or a string, and cannot be asynchronous";
const CRASHED = "a rule of validate failed and has refused a write";
/** How often the fault of one rule is logged. */
const FAULT_LOGGED_MS = 60_000;
const ISSUES_SHOWN = 10;
/** How long the problem `rules` lasts after its last cause. */
const SHORTAGE_MS = 15 * 60_000;

/** Errors: YARROW_CONFIG_INVALID. */
export function checkRules(validate: unknown): RuleList {
  if (validate === undefined || validate === "none") return [];
  const invalid = (message: string): YarrowError =>
    new YarrowError("YARROW_CONFIG_INVALID", message, {
      hint: 'Pass an object such as { "orders/": (write) => … }. The prefix "" covers every document.',
    });
  // A Map, a promise or an instance of a class has no entries of its own, and would silently check nothing.
  const isObject = typeof validate === "object" && validate !== null;
  if (!isObject || Object.getPrototypeOf(Object.getPrototypeOf(validate) ?? Object.prototype) !== null)
    throw invalid("validate must be a plain object with a function for each prefix");
  const rules = Object.entries(validate as Record<string, WriteRule>);
  for (const [prefix, rule] of rules) {
    if (typeof rule !== "function") throw invalid(`validate[${JSON.stringify(prefix)}] must be a function`);
    // Tokens have such patterns, but here one would silently match nothing.
    if (prefix.endsWith("*"))
      throw invalid(`the keys of validate are prefixes; remove the * from ${JSON.stringify(prefix)}`);
  }
  return rules;
}

/** Whether any rule can apply to a name that starts with `prefix`. */
export function hasRulesUnder(list: RuleList, prefix: string): boolean {
  return list.some(([other]) => prefix.startsWith(other) || other.startsWith(prefix));
}

export function createRules(list: RuleList, log: (line: LogLine) => void, clock: () => number): Rules | undefined {
  if (list.length === 0) return undefined;
  const loggedAt = new Map<string, number>();
  const fault = (prefix: string, name: string, result: unknown): string => {
    // Its rejection would otherwise end the process.
    if (isPromise(result)) result.catch(() => undefined);
    if (clock() < (loggedAt.get(prefix) ?? -Infinity) + FAULT_LOGGED_MS) return FAULTY;
    loggedAt.set(prefix, clock());
    const returned = isPromise(result) ? "promise" : result === null ? "null" : typeof result;
    const message = "a rule of validate is faulty and has refused a write; it must return nothing or a string";
    log({ level: "error", message, fields: { prefix, name, returned } });
    return FAULTY;
  };
  const errors = new HookErrors(log);
  watchHeap();
  return {
    covers: (name) => list.some(([prefix]) => name.startsWith(prefix)),
    timed: runWithTimeout,
    budget: loadedDocuments,
    judge: ({ name, by: { user, access }, before, after }) => {
      const write: ProposedWrite = Object.freeze({ name, user: user || undefined, access, before, after });
      for (const [prefix, rule] of list) {
        try {
          const result: unknown = name.startsWith(prefix) ? rule(write) : undefined;
          if (result !== undefined) return typeof result === "string" ? asLine(result) : fault(prefix, name, result);
        } catch (error) {
          if (isBug(error)) errors.log({ level: "warn", message: CRASHED, fields: { prefix, name } }, error);
          return asLine(describeThrown(error));
        }
      }
      return undefined;
    },
  };
}

/** The detail names no document, because each new one is logged. */
export function reportRulesMemory(problems: Problems): void {
  const mib = Math.floor(loadedDocuments.bytesMax / 2 ** 20);
  const detail = `the documents in use need more than ${mib} MiB, or than the heap has free, so their edits wait or are refused`;
  problems.report("rules", detail, SHORTAGE_MS);
}

/** A rule also throws to refuse a write. That is no failure, and the reason may quote content that no log should keep. */
function isBug(error: unknown): boolean {
  return error instanceof TypeError || error instanceof ReferenceError;
}

/** The message of a Zod error is a page of JSON, so its issues are listed instead. */
function describeThrown(error: unknown): string {
  if (typeof error === "string") return error;
  try {
    const { message, issues } = error as { readonly message?: unknown; readonly issues?: unknown };
    const shown = Array.isArray(issues) ? (issues.slice(0, ISSUES_SHOWN) as SchemaIssue[]) : [];
    if (typeof shown[0]?.message === "string") return shown.map(describeIssue).join("; ");
    return typeof message === "string" ? message : "";
  } catch {
    return "";
  }
}

function describeIssue({ message, path = [] }: SchemaIssue): string {
  const field = Array.from(path, (step) => String(typeof step === "object" ? step.key : step)).join(".");
  return field === "" ? String(message) : `${field}: ${String(message)}`;
}

/** A reason may quote content, which must not control a terminal or reorder the text around it. */
function asLine(reason: string): string {
  const cut = reason.length > REASON_CHARACTERS_MAX ? `${reason.slice(0, REASON_CHARACTERS_MAX - 1)}…` : reason;
  return (
    cut
      .toWellFormed()
      .replaceAll(/[\p{Cc}\u2028-\u202e\u2066-\u2069]+/gu, " ")
      .trim() || NO_REASON
  );
}
