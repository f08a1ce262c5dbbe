/** Merges the outcomes of an operation that ran in every replica of a host: its spaces and its unlisted documents. */
import { createHash } from "node:crypto";
import { YarrowError } from "@yarrow/protocol";
import type { CompactReport } from "../api/peer.ts";
import type { PeerVerifyReport } from "../api/spaces.ts";

/** The result of one replica. */
export interface Part<Value> {
  readonly space: string;
  readonly value: Value;
}

export type Outcome<Value> = Part<Value> | { readonly space: string; readonly error: unknown };

/** The most spaces or failures that one message names. */
const NAMES_SHOWN = 10;

/** Returns the results if every replica succeeded. Otherwise throws an error that names those that did not. */
export function requireAll<Value>(outcomes: readonly Outcome<Value>[]): Part<Value>[] {
  const parts = outcomes.filter((outcome) => "value" in outcome);
  const failures = outcomes.filter((outcome) => "error" in outcome);
  if (failures.length === 0) return parts;
  // Anything but an operating error is the reason of the caller's signal, or a bug.
  const other = failures.find(({ error }) => !(error instanceof YarrowError));
  if (other !== undefined) throw other.error;
  const errors = failures.map(({ error }) => error as YarrowError);
  const first = errors[0]!;
  if (parts.length === 0 && errors.every(({ message }) => message === first.message)) throw first;
  const causes = failures.map(({ space }, index) => `${space} (${errors[index]!.message})`);
  const done = parts.length === 0 ? "" : `; done in ${listNames(parts.map(({ space }) => space))}`;
  throw new YarrowError(first.code, `not done in ${listNames(causes)}${done}`, {
    cause: first,
    hint: first.hint ?? "Remove the cause and try again, or choose one space with --space NAME.",
  });
}

export function listNames(names: readonly string[]): string {
  const more = names.length > NAMES_SHOWN ? ` and ${names.length - NAMES_SHOWN} more` : "";
  return `${names.slice(0, NAMES_SHOWN).join(", ") || "none"}${more}`;
}

export function combineVerified(parts: readonly Part<PeerVerifyReport>[]): PeerVerifyReport {
  const reports = parts.map(({ value }) => value);
  const spaces = parts.map(({ space: name, value: { equal, root } }) => ({ name, equal, root }));
  const isCutShort = reports.some(({ local }) => local.unchecked !== undefined);
  return {
    equal: reports.every(({ equal }) => equal),
    root: combineRoots(spaces),
    local: {
      checked: sum(parts, ({ local }) => local.checked),
      ...(isCutShort && { unchecked: sum(parts, ({ local }) => local.unchecked ?? 0) }),
      bad: reports.flatMap(({ local }) => local.bad),
      past: {
        damaged: reports.flatMap(({ local }) => local.past.damaged),
        complete: reports.every(({ local }) => local.past.complete),
      },
    },
    peers: reports.flatMap(({ peers }) => peers),
    missing: reports.flatMap(({ missing }) => missing),
    spaces,
  };
}

/** Equal on hosts that run the same spaces with the same content. */
export function combineRoots(spaces: readonly { readonly name: string; readonly root: string | undefined }[]): string {
  const hash = createHash("sha256");
  for (const { name, root } of spaces) if (root !== undefined) hash.update(`${name} ${root}\n`);
  return hash.digest("hex").slice(0, 32);
}

export function combineCompacted(parts: readonly Part<CompactReport>[]): CompactReport {
  return {
    documents: sum(parts, ({ documents }) => documents),
    bytesBefore: sum(parts, ({ bytesBefore }) => bytesBefore),
    bytesAfter: sum(parts, ({ bytesAfter }) => bytesAfter),
    fileBytesBefore: sum(parts, ({ fileBytesBefore }) => fileBytesBefore),
    fileBytesAfter: sum(parts, ({ fileBytesAfter }) => fileBytesAfter),
    warnings: parts.flatMap(({ value }) => value.warnings),
  };
}

export function combineLists<Item>(parts: readonly Part<readonly Item[]>[]): Item[] {
  return parts.flatMap(({ value }) => value);
}

export function combineNothing(): undefined {}

function sum<Value>(parts: readonly Part<Value>[], of: (value: Value) => number): number {
  return parts.reduce((total, { value }) => total + of(value), 0);
}
