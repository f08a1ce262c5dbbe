/**
 * Writes text that arrives in pieces, such as a language model's answer.
 *
 * A stream works as an editor does: it has a live copy of the document, one client id, and no lock. It runs on the main
 * thread, because a batch takes less time than sending it to another. Its parser is loaded by the first stream.
 * The copies share one memory budget (`stream-budget.ts`).
 */
import { CONTENT_BYTES_MAX } from "@yarrow/content";
import type { RootStream, StreamRequest } from "@yarrow/content/algorithms";
import type { IdSet } from "@yarrow/content/conflicts";
import { DOCUMENT_BYTES_MAX, YarrowError, isAlive, unlessInvalid } from "@yarrow/protocol";
import { checkName } from "@yarrow/replica";
import { applyParts } from "@yarrow/replica/content";
import * as Y from "yjs";
import type { ContentWriteOptions, WriteResult } from "../../api/content.ts";
import { clearTimeout, nextTurn, setTimeout } from "../../base/time/background.ts";
import { randomClientId } from "../../documents/client-id.ts";
import type { LiveDocument } from "../../documents/document-handle.ts";
import { emptyDocumentUpdate } from "../../documents/empty-document.ts";
import { storedBytesOf } from "../../documents/reader.ts";
import { EMPTY_STATE, EMPTY_UPDATE } from "../../documents/writer.ts";
import {
  STREAMS_MAX,
  STREAM_BATCH_CHARACTERS,
  STREAM_LATE_EDITS_MS,
  STREAM_LOAD_BYTES,
  STREAM_SILENCE_MS,
  STREAM_TEXT_BATCH_CHARACTERS,
} from "./limits.ts";
import { StreamShareError, streamBudget } from "./stream-budget.ts";
import type { Lease } from "./stream-budget.ts";
import { StreamMemory } from "./stream-memory.ts";
import { StreamSource, isAsyncIterable } from "./stream-source.ts";
import type { TASKS } from "./stream-tasks.ts";
import type { Acting } from "../../documents/actor.ts";
import { WriteRefusedError } from "../../documents/evicted.ts";
import type { Kernel } from "../../documents/kernel.ts";

export interface ContentStreamsParts extends Pick<Kernel, "store" | "replica" | "writer" | "tasks" | "assertOpen"> {
  readonly editorSchema: string | undefined;
}

/** A stream's copy of its document. */
interface Copy {
  readonly handle: LiveDocument;
  readonly lease: Lease;
  readonly memory: StreamMemory;
  unwatch?: () => void;
}

/**
 * Whether the arguments of `peer.write` ask for a stream. Appending a string is a stream of one piece. Errors:
 * YARROW_CONTENT_INVALID for a synchronous source.
 */
export function isStream(content: unknown, options: ContentWriteOptions): boolean {
  const text = options.format === "replace" ? replacementIn(content).replace : content;
  if (["markdown", "text", "replace"].includes(options.format) && isSyncIterable(text)) {
    const message = "the text must be an async iterable or a string, not a synchronous iterable";
    throw new YarrowError("YARROW_CONTENT_INVALID", message, { hint: "Declare a generator with `async function*`." });
  }
  return options.append === true || isAsyncIterable(content) || isAsyncIterable(replacementIn(content).replace);
}

export class ContentStreams {
  readonly #parts: ContentStreamsParts;
  /** The number of streams of each user. */
  readonly #running = new Map<string, number>();

  constructor(parts: ContentStreamsParts) {
    this.#parts = parts;
  }

  /** See `Peer.write`. The source is closed on every error. */
  async write(name: string, content: unknown, options: Acting<ContentWriteOptions>): Promise<WriteResult> {
    const { format, signal, principal = "", timeoutMs: silenceMs = STREAM_SILENCE_MS } = options;
    const sizes =
      format === "text"
        ? { bytesMax: DOCUMENT_BYTES_MAX, batchCharacters: STREAM_TEXT_BATCH_CHARACTERS }
        : { bytesMax: CONTENT_BYTES_MAX };
    const given = replacementIn(content).replace ?? content;
    const source = new StreamSource(isAsyncIterable(given) ? given : once(given), { ...sizes, silenceMs });
    const abort = (): void => source.stop(signal?.reason);
    signal?.addEventListener("abort", abort, { once: true });
    this.#count(principal, 1);
    try {
      const request = { ...requestOf(content, options), schema: this.#parts.editorSchema };
      await this.#admit(name, options);
      return await this.#run(name, source, request, options);
    } catch (error) {
      source.stop(error);
      throw error;
    } finally {
      this.#count(principal, -1);
      signal?.removeEventListener("abort", abort);
    }
  }

  #count(user: string, change: number): void {
    const count = (this.#running.get(user) ?? 0) + change;
    if (count === 0) this.#running.delete(user);
    else this.#running.set(user, count);
  }

  async #admit(name: string, options: Acting<ContentWriteOptions>): Promise<void> {
    const { writer, assertOpen } = this.#parts;
    assertOpen();
    checkName(name);
    writer.check(name, options);
    if (this.#running.get(options.principal ?? "")! > STREAMS_MAX)
      throw new StreamShareError(`this user is already running ${STREAMS_MAX} streams`);
    const { by, expects, signal } = options;
    const nothing = { update: EMPTY_UPDATE, incarnation: undefined, stateVector: EMPTY_STATE };
    if (expects !== undefined) await writer.submit(name, nothing, { by, expects, signal, copies: 0 });
  }

  async #load(name: string, options: Acting<ContentWriteOptions>, onLost: (reason: Error) => void): Promise<Copy> {
    const { store, writer, assertOpen } = this.#parts;
    assertOpen();
    const lease = streamBudget.lease(options.principal ?? "");
    try {
      const memory = new StreamMemory(lease, storedBytesOf(store, name));
      const handle = await writer.open(name, options, (empty) => {
        empty.onLost = onLost;
        memory.watch(empty);
        empty.build = (update, isWanted) =>
          update.length > 2 * STREAM_LOAD_BYTES ? this.#buildInParts(name, update, memory, isWanted) : undefined;
      });
      memory.adopt(handle.doc);
      lease.start();
      return { handle, lease, memory };
    } catch (error) {
      lease.release();
      throw error;
    }
  }

  async #buildInParts(name: string, update: Uint8Array, memory: StreamMemory, isWanted: () => boolean): Promise<Y.Doc> {
    const { parts, objects } = await this.#parts.tasks.of<typeof TASKS>("streams")("divide", name, update);
    const doc = new Y.Doc({ gc: false });
    if (isWanted()) memory.addDocument(objects);
    for (const part of parts) {
      if (!isWanted()) break;
      applyParts(doc, [part]);
      await nextTurn();
    }
    return doc;
  }

  async #run(
    name: string,
    source: StreamSource,
    request: StreamRequest,
    options: Acting<ContentWriteOptions>,
  ): Promise<WriteResult> {
    const { openStream, withParseMemory } = await import("@yarrow/content/algorithms");
    const limited = <T>(work: () => T): T => withParseMemory(streamBudget.parseBytesMax, work);
    const { copies, timeoutMs, signal } = options;
    let [changed, lost]: [boolean, Error | undefined] = [false, undefined];
    let opened: RootStream | undefined;
    const copy = await this.#load(name, options, (reason) => source.stop((lost ??= reason)));
    const { handle, memory } = copy;
    const { doc } = handle;
    // If this fails, the typing is both in the text and listed as a conflict.
    const onCarried = (typing: IdSet): void => void this.#resolve(handle, typing).catch(() => undefined);
    doc.on("update", (_update, origin) => (changed ||= origin === null));
    try {
      // Loading a long document, searching it and writing take separate turns, so that keystrokes pass between them.
      await nextTurn();
      if (lost !== undefined) throw lost;
      const { root, others, stream } = limited(() =>
        openStream(doc, { ...request, onCarried, reserve: memory.reserveItems }),
      );
      opened = stream;
      this.#watch(copy, stream);
      memory.addItems(stream.parsedItems);
      await nextTurn();
      let unsaved = 0;
      for await (const batch of source.batches()) {
        if (lost !== undefined) throw lost;
        memory.addText(batch);
        limited(() => stream.write(batch));
        if ((unsaved += batch.length) < STREAM_BATCH_CHARACTERS) continue;
        await handle.saved({ copies: 0 });
        unsaved = 0;
      }
      if (lost !== undefined) throw lost;
      const warnings = limited(() => stream.finish());
      // Empty text makes no edit, but must still create the document.
      if (!changed && !isAlive(handle.incarnation)) Y.applyUpdate(doc, emptyDocumentUpdate(randomClientId()));
      const token = await handle.saved({
        ...(copies !== undefined && { copies }),
        ...(timeoutMs !== undefined && { timeoutMs }),
        ...(signal && { signal }),
      });
      return { root, changed, token, others, ...((options.lossy === true || warnings.length > 0) && { warnings }) };
    } catch (error) {
      source.stop(error);
      if (lost === undefined) await keepArrived(() => limited(() => opened?.stop()), handle);
      throw changed && error !== signal?.reason ? stopped(name, error, lost !== undefined) : error;
    } finally {
      if (lost === undefined && opened?.hasRemovedText === true) closeLater(copy);
      else close(copy);
    }
  }

  #watch(copy: Copy, { follower }: RootStream): void {
    if (follower === undefined) return;
    const { handle } = copy;
    const { admit } = handle;
    copy.unwatch = this.#parts.replica.watchEdits(handle.name, (edit) => follower.noteSent(edit));
    handle.admit = (update) => {
      admit?.(update);
      follower.noteUpdate(update);
    };
  }

  async #resolve(handle: LiveDocument, typing: IdSet): Promise<void> {
    const { store, writer } = this.#parts;
    const { resolve } = await import("../conflicts/open-conflicts.ts");
    await handle.saved({ copies: 0 });
    await Promise.all(
      resolve(store, handle.name, typing).map((write) => writer.merge(write, { by: "peer", copies: 0 }, handle.name)),
    );
  }
}

function close({ handle, lease, unwatch }: Copy): void {
  unwatch?.();
  lease.release();
  // Updates that are already on their way would no longer be charged.
  handle.abandon();
}

/** Keeps the copy for late typing, unless its memory is needed sooner. */
function closeLater(copy: Copy): void {
  const end = (): void => {
    clearTimeout(timer);
    close(copy);
  };
  const timer = setTimeout(end, STREAM_LATE_EDITS_MS).unref();
  copy.lease.finish(end);
  // The handle is in the middle of replacing its Y.Doc when it calls this.
  copy.handle.onLost = () => queueMicrotask(end);
}

function replacementIn(content: unknown): { readonly find?: unknown; readonly replace?: unknown } {
  return typeof content === "object" && content !== null && !isAsyncIterable(content) ? content : {};
}

function isSyncIterable(value: unknown): boolean {
  return typeof value === "object" && value !== null && Symbol.iterator in value && !isAsyncIterable(value);
}

async function* once(text: unknown): AsyncGenerator {
  yield text;
}

function requestOf(content: unknown, options: ContentWriteOptions): Omit<StreamRequest, "schema"> {
  const { format, root, append, check = true, lossy } = options;
  const invalid = (message: string): YarrowError => new YarrowError("YARROW_CONFIG_INVALID", message);
  if (options.base !== undefined || options.dryRun === true)
    throw invalid(`${options.base === undefined ? "dryRun" : "base"} cannot be used with a stream or with append`);
  if (append === true && (format === "markdown" || format === "text"))
    return { format, root, check, lossy, find: undefined };
  if (append === true) throw invalid(`append needs the format markdown or text, not ${format}`);
  if (format !== "replace" || isAsyncIterable(content))
    throw invalid('a stream must be the "replace" of a replacement, or Markdown or text with append: true');
  const { find, replace: _replace, ...others } = replacementIn(content);
  if (typeof find === "string" && Object.keys(others).length === 0) return { format, root, check, lossy, find };
  throw new YarrowError("YARROW_CONTENT_INVALID", 'a replacement must have only the string "find" and "replace"');
}

/** The caller reports the error that ended the stream, and not a second one. */
async function keepArrived(stop: () => void, handle: LiveDocument): Promise<void> {
  unlessInvalid(stop);
  await handle.saved({ copies: 0 }).catch(() => undefined);
}

/** Says that a part of the text has been written. */
function stopped(name: string, error: unknown, isLost: boolean): unknown {
  const outcome = isLost ? "the text that was saved until then is not taken back" : "the text that had arrived stays";
  const note = `the stream into ${name} has stopped, and ${outcome}`;
  if (!(error instanceof YarrowError) || error.code === "YARROW_COPIES_MISSING") return error;
  if (error instanceof WriteRefusedError) return new WriteRefusedError(`${error.message}; ${note}`, error.reason);
  // Clients repeat a request that a busy peer has refused, which would write that part twice.
  const code =
    error.code === "YARROW_PEER_BUSY" || error instanceof StreamShareError ? "YARROW_UPDATE_TOO_LARGE" : error.code;
  return new YarrowError(code, `${error.message}; ${note}`, {
    cause: error.cause,
    ...(error.hint && { hint: error.hint }),
  });
}
