/** Reads the source of a stream, gathers its pieces, and stops a source that misbehaves. */
import { YarrowError } from "@yarrow/protocol";
import * as background from "../../base/time/background.ts";
import { performance } from "../../base/time/performance.ts";
import { TIMER_MS_MAX } from "../../engine/loop.ts";
import { STREAM_BATCH_CHARACTERS, STREAM_GATHER_MS, STREAM_MS_MAX, STREAM_PIECES_PER_TURN } from "./limits.ts";

export interface SourceLimits {
  readonly bytesMax: number;
  readonly silenceMs: number;
  readonly batchCharacters?: number;
}

/** The clock by which pieces are gathered. It keeps running under an application's fake timers. */
const CLOCK = {
  setTimeout: background.setTimeout,
  clearTimeout: background.clearTimeout,
  now: () => performance.now(),
};

export function isAsyncIterable(value: unknown): value is AsyncIterable<unknown> {
  return typeof (value as Partial<AsyncIterable<unknown>> | null)?.[Symbol.asyncIterator] === "function";
}

export class StreamSource {
  readonly #source: AsyncIterable<unknown>;
  readonly #limits: SourceLimits;
  readonly #batchCharacters: number;
  readonly #clock: typeof CLOCK;
  /** A pending read of a web stream can be cancelled only through its reader. */
  #iterator: AsyncIterator<unknown> | undefined;
  #gathered = "";
  #bytes = 0;
  #ending: { readonly error: unknown } | "complete" | undefined;
  #isDue = false;
  /** Pieces are gathered until this time. One that arrives later is written at once. */
  #nextDueMs = 0;
  #wake: (() => void) | undefined;
  #resume: (() => void) | undefined;
  #gathering: NodeJS.Timeout | undefined;
  #silence: NodeJS.Timeout | undefined;
  #deadline: NodeJS.Timeout | undefined;

  constructor(source: AsyncIterable<unknown>, limits: SourceLimits, clock: typeof CLOCK = CLOCK) {
    this.#source = source;
    this.#limits = limits;
    this.#batchCharacters = limits.batchCharacters ?? STREAM_BATCH_CHARACTERS;
    this.#clock = clock;
  }

  /** Yields all text that arrived before the end, and then throws the error that ended the source, if any. */
  async *batches(): AsyncGenerator<string> {
    if (this.#ending === undefined) this.#read().catch((error: unknown) => this.stop(sourceError(error)));
    for (;;) {
      if (!this.#isDue && this.#ending === undefined) await new Promise<void>((wake) => (this.#wake = wake));
      const batch = this.#take();
      if (/\p{Surrogate}/u.test(batch)) {
        yield batch.slice(0, batch.search(/\p{Surrogate}/u));
        throw unpaired();
      }
      if (batch !== "") yield batch;
      else if (this.#ending === "complete" && this.#gathered !== "") throw unpaired();
      else if (this.#ending === "complete") return;
      else if (this.#ending !== undefined) throw this.#ending.error;
    }
  }

  /** Ends the stream with an error unless it has ended, and closes the source so that it stops producing. */
  stop(error: unknown): void {
    if (this.#ending !== undefined) return;
    this.#end({ error });
    // A generator finishes its pending step first, which may never happen, so nothing waits for this.
    void this.#close();
  }

  async #close(): Promise<void> {
    try {
      (this.#source as { readonly destroy?: () => void }).destroy?.();
      await this.#open().return?.();
    } catch {
      // The stream reports the error that stopped it, and not this one.
    }
  }

  #open(): AsyncIterator<unknown> {
    if (this.#iterator !== undefined) return this.#iterator;
    if (!(this.#source instanceof ReadableStream)) return (this.#iterator = this.#source[Symbol.asyncIterator]());
    const reader = (this.#source as ReadableStream<unknown>).getReader();
    return (this.#iterator = {
      next: () => reader.read() as Promise<IteratorResult<unknown>>,
      return: () => reader.cancel().then(() => ({ done: true, value: undefined })),
    });
  }

  async #read(): Promise<void> {
    const { silenceMs } = this.#limits;
    const stopAfter = (ms: number, message: string): NodeJS.Timeout =>
      setTimeout(() => this.stop(new YarrowError("YARROW_TIMEOUT", message)), Math.min(ms, TIMER_MS_MAX));
    const listen = (): NodeJS.Timeout => stopAfter(silenceMs, `the stream's source sent no text for ${silenceMs} ms`);
    this.#deadline = stopAfter(STREAM_MS_MAX, `the stream's source did not end within ${STREAM_MS_MAX} ms`);
    this.#silence = listen();
    const iterator = this.#open();
    for (let pieces = 1; this.#ending === undefined; pieces++) {
      const next = await iterator.next();
      if (this.#ending !== undefined) return;
      if (next.done === true) return this.#end("complete");
      this.#add(next.value);
      if (this.#gathered.length >= this.#batchCharacters) {
        // The source is not silent while it waits for the peer.
        clearTimeout(this.#silence);
        await new Promise<void>((resume) => (this.#resume = resume));
        if (this.#ending === undefined) this.#silence = listen();
      } else if (pieces % STREAM_PIECES_PER_TURN === 0) await background.nextTurn();
    }
  }

  #add(piece: unknown): void {
    if (typeof piece !== "string") {
      const kind = piece instanceof Uint8Array ? "bytes" : piece === null ? "null" : typeof piece;
      throw new YarrowError("YARROW_CONTENT_INVALID", `a stream must yield strings, not ${kind}`, {
        hint: "Yield the text of each event, and decode bytes with a TextDecoderStream.",
      });
    }
    if (piece === "") return;
    const { bytesMax } = this.#limits;
    if ((this.#bytes += Buffer.byteLength(piece)) > bytesMax)
      throw new YarrowError("YARROW_UPDATE_TOO_LARGE", `the stream is longer than the limit of ${bytesMax} bytes`);
    this.#silence?.refresh();
    this.#gathered += piece;
    if (this.#gathered.length >= this.#batchCharacters) this.#setDue();
    else
      this.#gathering ??= this.#clock.setTimeout(
        () => this.#setDue(),
        Math.max(0, this.#nextDueMs - this.#clock.now()),
      );
  }

  /** Leaves the first half of a surrogate pair for the next batch. */
  #take(): string {
    const batch = this.#gathered.slice(0, this.#batchCharacters);
    const length = batch.length - ((batch.charCodeAt(batch.length - 1) & 0xfc00) === 0xd800 ? 1 : 0);
    this.#gathered = this.#gathered.slice(length);
    this.#isDue = this.#gathered.length > batch.length - length;
    if (this.#gathered.length < this.#batchCharacters) this.#resume?.();
    return batch.slice(0, length);
  }

  #setDue(): void {
    this.#clock.clearTimeout(this.#gathering);
    this.#gathering = undefined;
    this.#isDue = true;
    this.#nextDueMs = this.#clock.now() + STREAM_GATHER_MS;
    this.#wake?.();
  }

  #end(ending: { readonly error: unknown } | "complete"): void {
    this.#ending = ending;
    clearTimeout(this.#silence);
    clearTimeout(this.#deadline);
    this.#resume?.();
    this.#setDue();
  }
}

function sourceError(error: unknown): YarrowError {
  if (error instanceof YarrowError) return error;
  const detail = error instanceof Error ? error.message : String(error);
  return new YarrowError("YARROW_STREAM_STOPPED", `the stream's source failed: ${detail}`, { cause: error });
}

function unpaired(): YarrowError {
  return new YarrowError("YARROW_CONTENT_INVALID", "the text contains an unpaired surrogate");
}
