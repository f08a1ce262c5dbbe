/** Streaming responses as newline-delimited JSON (NDJSON): the change feed, and the progress of long requests. */
import { performance } from "../base/time/performance.ts";
import type { ErrorBody } from "./error-reply.ts";
import { Reply } from "./reply.ts";

export const NDJSON = "application/x-ndjson";
/** The second header stops nginx from holding lines back in its buffer. */
export const NDJSON_HEADERS = { "content-type": NDJSON, "x-accel-buffering": "no" };

type Lines = string | Uint8Array;

/** The longest silence during a long request before a heartbeat line is sent. */
const HEARTBEAT_MS = 5_000;

/**
 * Waits for the first value before responding, so that an early failure gets its own status code. A later failure cuts
 * the connection. `beforeLine` runs before each line is sent and may throw. Bytes are taken as encoded lines.
 */
export async function streamLines(values: AsyncIterable<unknown>, beforeLine?: () => Promise<void>): Promise<Reply> {
  const lines = linesOf(values, beforeLine);
  return new Reply(200, NDJSON_HEADERS, resume(await lines.next(), lines));
}

// These generators are not nested in `streamLines`, because V8 would create a prototype and a shape for each request.
async function* linesOf(values: AsyncIterable<unknown>, beforeLine?: () => Promise<void>): AsyncGenerator<Lines> {
  for await (const value of values) {
    await beforeLine?.();
    yield value instanceof Uint8Array ? value : `${JSON.stringify(value)}\n`;
  }
}

async function* resume(first: IteratorResult<Lines>, lines: AsyncGenerator<Lines>): AsyncGenerator<Lines> {
  try {
    for (let next = first; next.done !== true; next = await lines.next()) yield next.value;
  } finally {
    await lines.return(undefined);
  }
}

/** Yields progress reports and heartbeats while `work` runs, then `{"result"}` or an error body. */
export async function* progressLines(
  work: Promise<unknown>,
  progress: LatestProgress,
  describe: (error: unknown) => ErrorBody,
): AsyncGenerator<object> {
  const startedAt = performance.now();
  const ended = work.then(
    (result) => ({ result }),
    (error: unknown) => ({ error }),
  );
  for (let hasBegun = false; ; hasBegun = true) {
    const news = await Promise.race([ended, progress.next()]);
    if (news === undefined) yield { elapsedMs: Math.round(performance.now() - startedAt) };
    else if ("progress" in news) yield news;
    else if ("error" in news && !hasBegun) throw news.error;
    else {
      yield "error" in news ? describe(news.error) : news;
      return;
    }
  }
}

/** Holds the most recent progress report that has not been sent yet. */
export class LatestProgress {
  #latest: object | undefined;
  #wake: () => void = () => undefined;

  report(progress: object): void {
    this.#latest = progress;
    this.#wake();
  }

  /** Resolves to undefined when a heartbeat is due. */
  async next(): Promise<{ readonly progress: object } | undefined> {
    if (this.#latest === undefined) {
      await new Promise<void>((resolve) => {
        const timer = setTimeout(resolve, HEARTBEAT_MS).unref();
        this.#wake = () => {
          clearTimeout(timer);
          resolve();
        };
      });
    }
    const progress = this.#latest;
    this.#latest = undefined;
    return progress === undefined ? undefined : { progress };
  }
}
