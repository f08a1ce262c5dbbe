/** An adapter between the HTTP API and the Fetch API, for frameworks that use `Request` and `Response`. */
import { ChildController } from "../base/concurrency/child-controller.ts";
import type { HttpRequest } from "./guard.ts";
import type { Reply } from "./reply.ts";

export async function answerFetch(
  request: Request,
  respond: (request: HttpRequest, done: AbortSignal) => Promise<Reply>,
): Promise<Response> {
  const { pathname, searchParams } = new URL(request.url);
  const done = new ChildController(request.signal);
  const converted: HttpRequest = {
    method: request.method,
    path: pathname,
    search: searchParams,
    header: (name) => request.headers.get(name) ?? undefined,
    body: request.body ?? undefined,
    wasRead: () => request.bodyUsed || request.body?.locked === true,
    source: { headers: Object.fromEntries(request.headers), url: request.url },
  };
  const { status, headers, body } = await respond(converted, done.signal);
  const isEmpty = status === 204 || status === 304 || request.method === "HEAD";
  if (!isEmpty && typeof body !== "string" && !(body instanceof Uint8Array))
    return new Response(streamOf(body, done), { status, headers });
  done.abort();
  // Bytes are copied because they may be a view into a larger buffer that the peer still uses.
  const content = isEmpty ? null : body instanceof Uint8Array ? new Uint8Array(body) : (body as string);
  return new Response(content, { status, headers });
}

/** Aborts `done` when the stream ends, fails or is cancelled. */
function streamOf(body: AsyncIterable<string | Uint8Array>, done: AbortController): ReadableStream<Uint8Array> {
  const parts: AsyncIterator<string | Uint8Array, unknown> = body[Symbol.asyncIterator]();
  const encoder = new TextEncoder();
  return new ReadableStream<Uint8Array>({
    pull: async (controller) => {
      const part = await parts.next().catch((error: unknown) => {
        done.abort();
        throw error;
      });
      if (part.done !== true)
        return controller.enqueue(typeof part.value === "string" ? encoder.encode(part.value) : part.value);
      done.abort();
      controller.close();
    },
    cancel: async () => {
      done.abort();
      await parts.return?.();
    },
  });
}
