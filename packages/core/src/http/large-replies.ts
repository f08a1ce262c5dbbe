/** Counts the large replies to clients' reads against the budget for downloads, until the client has received them. */
import { unlessAborted } from "../base/concurrency/unless-aborted.ts";
import { DOWNLOAD_SMALL_BYTES, downloads } from "../base/memory/download-budget.ts";
import type { Content } from "../base/memory/download-budget.ts";
import { HttpError } from "./error-reply.ts";
import type { Reply } from "./reply.ts";

/** A read that has waited this long for memory is refused. Higher: proxies time out first. */
const DOWNLOAD_WAIT_MS = 20_000;

/** A reply that has to wait is dropped, and `read` is called again. `done` aborts when the response has ended. */
export async function withinBudget(read: () => Promise<Reply>, user: string, done: AbortSignal): Promise<Reply> {
  let reply: Reply | undefined = await read();
  const content = contentOf(reply);
  if (content.bytes <= DOWNLOAD_SMALL_BYTES || done.aborted) return reply;
  const started = Promise.withResolvers<void>();
  const download = downloads.begin(user, content, started.resolve);
  done.addEventListener("abort", () => download.release(), { once: true });
  if (!download.isWaiting) return reply;
  // The suspended call would otherwise keep the body in memory.
  reply = undefined;
  const message = "too many large responses are waiting for slow clients; try again later";
  const timer = setTimeout(
    () => started.reject(new HttpError(503, message, { "retry-after": "10" })),
    DOWNLOAD_WAIT_MS,
  );
  await unlessAborted(started.promise, done).finally(() => clearTimeout(timer));
  reply = await read();
  download.replace(contentOf(reply));
  return reply;
}

/** A streamed body has backpressure of its own. */
function contentOf({ body }: Reply): Content {
  const isWhole = typeof body === "string" || body instanceof Uint8Array;
  return { bytes: isWhole ? body.length : 0, identity: {} };
}
