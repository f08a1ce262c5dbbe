/** Validates the answer of the `load` hook, and describes the application's row. */
import type { Revision } from "../../api/load.ts";
import { EMPTY_UPDATE } from "../../documents/writer.ts";
import { LOAD_REFUSAL_LENGTH_MAX, REVISION_LENGTH_MAX } from "./load-limits.ts";
import type { LoadMemory } from "./load-memory.ts";
import { checkUpdate, convertRoot, convertRoots } from "./loaded-update.ts";
import type { Converters, LoadedUpdate } from "./loaded-update.ts";

export type Row = EmptyRow | FilledRow;

interface EmptyRow {
  readonly kind: "empty";
  readonly revision: Revision | undefined;
}

/** `yjs` has the application's own items, and `converted` those that the peer has made from another format. */
export interface FilledRow {
  readonly kind: "yjs" | "converted";
  readonly revision: Revision | undefined;
  readonly state: LoadedUpdate;
}

type Fields = Partial<Record<"format" | "content" | "root" | "revision" | "refusal", unknown>>;

/** Throws an error whose message is for the operator. */
export async function rowOf(converters: Converters, name: string, answer: unknown, memory: LoadMemory): Promise<Row> {
  if (answer === "empty") return { kind: "empty", revision: undefined };
  if (typeof answer !== "object" || answer === null)
    throw new Error(`load must return "empty" or { format, content }, not ${answer === null ? "null" : typeof answer}`);
  const { format, content, root, revision: given } = answer as Fields;
  const revision = isRevision(given) ? given : undefined;
  switch (format) {
    case "empty":
      return { kind: "empty", revision };
    case "update":
      return { kind: "yjs", revision, state: await checkUpdate(converters, name, content, memory) };
    case "roots":
      return { kind: "converted", revision, state: await convertRoots(converters, name, content, memory) };
    case "markdown":
    case "prosemirror":
      return {
        kind: "converted",
        revision,
        state: await convertRoot(converters, name, { format, content, root }, memory),
      };
    default:
      throw new Error("format must be update, markdown or prosemirror, or else roots or empty");
  }
}

/** Undefined if the row has nothing to import. */
export function stateOf(row: Row): LoadedUpdate | undefined {
  return row.kind === "empty" || row.state.update === EMPTY_UPDATE ? undefined : row.state;
}

export function isRevision(value: unknown): value is Revision {
  return Number.isFinite(value) || (typeof value === "string" && value.length <= REVISION_LENGTH_MAX);
}

/** A row that does not exist has no revision, which `null` may also say. */
export function hasInvalidRevision(answer: unknown): boolean {
  const { revision } = (answer ?? {}) as Fields;
  return revision !== undefined && revision !== null && !isRevision(revision);
}

export function refusalOf(answer: unknown): string | undefined {
  const { refusal } = (answer ?? {}) as Fields;
  if (refusal === undefined || refusal === null) return undefined;
  if (typeof refusal !== "string" || refusal === "") throw new Error("refusal must be a non-empty string");
  return refusal.slice(0, LOAD_REFUSAL_LENGTH_MAX).toWellFormed();
}

export function formatOf(answer: unknown): unknown {
  return answer === "empty" ? answer : (answer as Fields | null | undefined)?.format;
}

export function isConverted(answer: unknown): boolean {
  const format = formatOf(answer);
  return format === "markdown" || format === "prosemirror" || format === "roots";
}
