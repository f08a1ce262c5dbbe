/** Validates the answer of the `load` hook, and turns it into the Yjs update that creates the document. */
import { isUint8Array } from "node:util/types";
import { CONTENT_BYTES_MAX } from "@yarrow/content";
import { DOCUMENT_BYTES_MAX, isAlive } from "@yarrow/protocol";
import { doWork, mergeUpdates } from "@yarrow/replica";
import type { LoadedContent } from "../../api/load.ts";
import type { TASKS } from "../content/content-jobs.ts";
import { asEncodingV1 } from "../../documents/convert-update.ts";
import type { TaskRunner } from "../../engine/tasks.ts";
import type { WorkerPool } from "../../engine/worker-pool.ts";
import type { LoadMemory } from "./load-memory.ts";

export interface Converters {
  readonly pool: WorkerPool;
  readonly tasks: TaskRunner;
  readonly editorSchema: string | undefined;
}

export interface LoadedUpdate {
  /** A whole document. */
  readonly update: Uint8Array;
  /** The edits behind a gap. Yjs carries them along in every state, although no editor shows them. */
  readonly waiting?: Uint8Array;
}

/** Larger updates are checked in the worker thread. */
const INLINE_BYTES_MAX = 32 * 1024;

/** Resolves to undefined if there is nothing to store. Throws an error whose message is for the operator. */
export async function updateOf(
  converters: Converters,
  name: string,
  answer: unknown,
  memory: LoadMemory,
): Promise<LoadedUpdate | undefined> {
  if (answer === "empty") return undefined;
  if (typeof answer !== "object" || answer === null)
    throw new Error(`load must return "empty" or { format, content }, not ${answer === null ? "null" : typeof answer}`);
  const { format, content, root } = answer as Partial<Record<keyof LoadedContent, unknown>>;
  if (format === "update") return checkUpdate(converters.pool, name, content, memory);
  if (format !== "markdown" && format !== "prosemirror")
    throw new Error("format must be update, markdown or prosemirror");
  if (root !== undefined && typeof root !== "string") throw new Error("root must be a string");
  const source = format === "markdown" ? checkMarkdown(content) : wellFormedJson(content);
  if (Buffer.byteLength(source) > CONTENT_BYTES_MAX)
    throw new Error(`the content is larger than ${CONTENT_BYTES_MAX} bytes`);
  await memory.complete(source.length);
  // The update's client id is a hash of the content, so two peers that load the same content write the same items.
  // JSON comes from the application's own editor, and so it fits that editor's schema, and has links that it accepts.
  const rules = { schema: converters.editorSchema, check: format === "markdown", lossy: false, allowsAnyLink: true };
  const run = converters.tasks.of<typeof TASKS>("content");
  const { update, incarnation } = await run("edit", name, { root, format, source, base: undefined, ...rules });
  return isAlive(incarnation) || update === undefined ? undefined : { update };
}

/** The state as the application has it. */
export function withWaiting({ update, waiting }: LoadedUpdate): Uint8Array {
  return waiting === undefined ? update : mergeUpdates([update, waiting]);
}

/** The update keeps its client ids. New ones would double the content when a browser has an offline copy. */
async function checkUpdate(
  pool: WorkerPool,
  name: string,
  content: unknown,
  memory: LoadMemory,
): Promise<LoadedUpdate | undefined> {
  if (!isUint8Array(content) || content.length === 0) throw new Error("an update must be a non-empty Uint8Array");
  if (content.length > DOCUMENT_BYTES_MAX) throw new Error(`the update is larger than ${DOCUMENT_BYTES_MAX} bytes`);
  await memory.complete(content.length);
  const update = await asEncodingV1(pool, name, new Uint8Array(content));
  const isEmptyDocument = update.length === 2 && update.every((byte) => byte === 0);
  if (isEmptyDocument) return undefined;
  if (update[0] === 0) throw new Error("the update is not a whole document: it has no content");
  const job = { kind: "check", update } as const;
  const result = update.length <= INLINE_BYTES_MAX ? doWork(job) : await pool.runWhileOpen(job, name);
  if (result.kind === "failed") throw new Error(result.detail);
  return (result.kind === "check" ? result.separated : undefined) ?? { update };
}

function checkMarkdown(content: unknown): string {
  if (typeof content !== "string") throw new Error("Markdown must be a string");
  if (content === "") throw new Error('the Markdown is empty; return "empty" for a document without content');
  if (content.includes("\0")) throw new Error("the Markdown contains NUL characters");
  return content;
}

/**
 * Sorts the keys, because databases reorder them and the order of attributes changes the update. Half of a surrogate
 * pair is replaced, as it would be on its way from the editor to Yjs.
 */
function wellFormedJson(content: unknown): string {
  if (typeof content !== "object" || content === null)
    throw new Error('ProseMirror JSON must be an object with the type "doc"');
  return JSON.stringify(content, (_key, value: unknown) => {
    if (typeof value === "string") return value.toWellFormed();
    if (typeof value !== "object" || value === null || Array.isArray(value)) return value;
    return Object.fromEntries(Object.entries(value).sort(([one], [other]) => (one < other ? -1 : 1)));
  });
}
