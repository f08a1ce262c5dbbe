/** Turns the content of the `load` hook's answer into a Yjs update. Errors have messages for the operator. */
import { isUint8Array } from "node:util/types";
import { CONTENT_BYTES_MAX, stringifyJson } from "@yarrow/content";
import { DOCUMENT_BYTES_MAX } from "@yarrow/protocol";
import { doWork, mergeUpdates } from "@yarrow/replica";
import type { Contribution } from "@yarrow/replica";
import type { LoadedRoot } from "../../api/load.ts";
import type { CONTENT_TASKS } from "../content/index.ts";
import { asEncodingV1 } from "../../documents/convert-update.ts";
import type { Kernel } from "../../documents/kernel.ts";
import { EMPTY_UPDATE } from "../../documents/writer.ts";
import { LOAD_ROOTS_MAX } from "./load-limits.ts";
import type { LoadMemory } from "./load-memory.ts";
import { recognizeStored } from "./stored-states.ts";

export interface Converters extends Pick<Kernel, "store" | "pool" | "tasks"> {
  readonly editorSchema: string | undefined;
}

export interface LoadedUpdate {
  /** A whole document. */
  readonly update: Uint8Array;
  /** The edits behind a gap. Yjs carries them along in every state, although no editor shows them. */
  readonly waiting?: Uint8Array;
  /** The clocks and deletions of `update`, if this peer has stored it. Nothing is waiting then. */
  readonly contribution?: Contribution;
}

/** Larger updates are checked in the worker thread. */
const INLINE_BYTES_MAX = 32 * 1024;

interface Source {
  readonly root: string | undefined;
  readonly format: LoadedRoot["format"];
  readonly source: string;
}

export async function convertRoot(
  converters: Converters,
  name: string,
  { format, content, root }: { readonly format: "markdown" | "prosemirror"; content: unknown; root: unknown },
  memory: LoadMemory,
): Promise<LoadedUpdate> {
  if (root !== undefined && typeof root !== "string") throw new Error("root must be a string");
  if (format === "markdown" && content === "")
    throw new Error('the Markdown is empty; return "empty" for a document without content');
  return convert(converters, name, [sourceOf(root, format, content)], memory);
}

export async function convertRoots(
  converters: Converters,
  name: string,
  roots: unknown,
  memory: LoadMemory,
): Promise<LoadedUpdate> {
  const entries = typeof roots === "object" && !Array.isArray(roots) ? Object.entries(roots ?? {}) : [];
  if (entries.length === 0 || entries.length > LOAD_ROOTS_MAX)
    throw new Error(`the content of roots must be an object with 1 to ${LOAD_ROOTS_MAX} roots`);
  const sources = entries.map(([root, given]: [string, unknown]) => {
    const { format, content } = (given ?? {}) as Partial<Record<keyof LoadedRoot, unknown>>;
    return sourceOf(root, format, content);
  });
  return convert(converters, name, sources, memory);
}

/** The state as the application has it. */
export function withWaiting({ update, waiting }: LoadedUpdate): Uint8Array {
  return waiting === undefined ? update : mergeUpdates([update, waiting]);
}

/** The update keeps its client ids. New ones would double the content when a browser has an offline copy. */
export async function checkUpdate(
  { pool, store }: Converters,
  name: string,
  content: unknown,
  memory: LoadMemory,
): Promise<LoadedUpdate> {
  if (!isUint8Array(content) || content.length === 0) throw new Error("an update must be a non-empty Uint8Array");
  if (content.length > DOCUMENT_BYTES_MAX) throw new Error(`the update is larger than ${DOCUMENT_BYTES_MAX} bytes`);
  await memory.complete(content.length);
  const update = await asEncodingV1(pool, name, new Uint8Array(content));
  const isEmptyDocument = update.length === 2 && update.every((byte) => byte === 0);
  if (isEmptyDocument) return { update: EMPTY_UPDATE };
  if (update[0] === 0) throw new Error("the update is not a whole document: it has no content");
  const contribution = recognizeStored(store.caches, name, update);
  if (contribution !== undefined) return { update, contribution };
  const job = { kind: "check", update } as const;
  const result = update.length <= INLINE_BYTES_MAX ? doWork(job) : await pool.runWhileOpen(job, name);
  if (result.kind === "failed") throw new Error(result.detail);
  return (result.kind === "check" ? result.separated : undefined) ?? { update };
}

/** Each root's client id is a hash of its content, so two peers that load the same content write the same items. */
async function convert(
  { tasks, editorSchema }: Converters,
  name: string,
  sources: readonly Source[],
  memory: LoadMemory,
): Promise<LoadedUpdate> {
  const bytes = sources.reduce((sum, { source }) => sum + Buffer.byteLength(source), 0);
  if (bytes > CONTENT_BYTES_MAX) throw new Error(`the content is larger than ${CONTENT_BYTES_MAX} bytes`);
  await memory.complete(bytes);
  // JSON comes from the application's own editor, and so it fits that editor's schema, and has links that it accepts.
  const rules = { schema: editorSchema, lossy: false, allowsAnyLink: true, base: undefined };
  const requests = sources.map((source) => ({ ...source, ...rules, check: source.format === "markdown" }));
  return { update: await tasks.of<typeof CONTENT_TASKS>("content")("convert", name, ...requests) };
}

function sourceOf(root: string | undefined, format: unknown, content: unknown): Source {
  switch (format) {
    case "markdown":
    case "text":
      return { root, format, source: checkText(format === "text" ? "text" : "Markdown", content) };
    case "prosemirror":
      if (typeof content !== "object" || content === null)
        throw new Error('ProseMirror JSON must be an object with the type "doc"');
      return { root, format, source: wellFormedJson(content) };
    case "json":
      return { root, format, source: wellFormedJson(JSON.parse(stringifyJson(content, true))) };
    default:
      throw new Error(`the format of the root ${JSON.stringify(root)} must be markdown, prosemirror, text or json`);
  }
}

function checkText(format: string, content: unknown): string {
  if (typeof content !== "string") throw new Error(`${format} must be a string`);
  if (content.includes("\0")) throw new Error(`the ${format} contains NUL characters`);
  return content;
}

/**
 * Sorts the keys, because databases reorder them and the order of attributes changes the update. Half of a surrogate
 * pair is replaced, as it would be on its way from the editor to Yjs.
 */
function wellFormedJson(content: unknown): string {
  return JSON.stringify(content, (_key, value: unknown) => {
    if (typeof value === "string") return value.toWellFormed();
    if (typeof value !== "object" || value === null || Array.isArray(value)) return value;
    return Object.fromEntries(Object.entries(value).sort(([one], [other]) => (one < other ? -1 : 1)));
  });
}
