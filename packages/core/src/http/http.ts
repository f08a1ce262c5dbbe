/** An adapter between Node's HTTP server and the HTTP API, and responses for requests that cannot be parsed. */
import { once } from "node:events";
import type { IncomingMessage, ServerResponse } from "node:http";
import type { Duplex } from "node:stream";
import type { HttpRequest } from "./guard.ts";
import { pusherOf } from "./push.ts";
import type { Reply } from "./reply.ts";
import { progressCounter } from "./request-timeout.ts";
import { endResponse, targetOf } from "../base/network/http-messages.ts";
import type { Target } from "../base/network/http-messages.ts";
import { LINGER_IDLE_MS } from "../base/limits.ts";
import { DOWNLOAD_SMALL_BYTES, DOWNLOAD_STALL_MS } from "../base/memory/download-budget.ts";

/** The default reason of an abort. All requests share it, because a new one would capture a stack trace. */
const ENDED: unknown = AbortSignal.abort().reason;

/** Routes without a document name also match with a trailing slash. */
export function withoutLastSlash(path: string): string {
  return path.length > 1 && path.endsWith("/") ? path.slice(0, -1) : path;
}

/**
 * Serves one request and never rejects. If a response fails after it has begun, the connection is cut so that the
 * client sees it as incomplete. Pass `target` if it has already been parsed.
 */
export async function serve(
  message: IncomingMessage,
  response: ServerResponse,
  respond: (request: HttpRequest, done: AbortSignal) => Promise<Reply>,
  target?: Target,
): Promise<void> {
  const done = new AbortController();
  response.once("close", () => done.abort(ENDED));
  // Middleware may have kept the request until after the client disconnected, and then there is no further event.
  if (response.closed) done.abort(ENDED);
  response.on("error", () => undefined);
  try {
    const reply = await respond(requestOf(message, response, target ?? targetOf(message)), done.signal);
    await send(response, reply, done.signal);
  } catch {
    response.destroy();
  }
  // Drain an unread body, so that it does not block the next request on this connection. The listener also
  // makes it flow after a read that is still pending.
  if (!message.complete) message.on("data", () => undefined).resume();
}

async function send(response: ServerResponse, { status, headers, body }: Reply, done: AbortSignal): Promise<void> {
  if (typeof body === "string" || body instanceof Uint8Array) {
    // Content-Length lets HEAD report the size, and spares old clients chunked encoding.
    const length = status === 204 || status === 304 ? {} : { "content-length": Buffer.byteLength(body) };
    response.writeHead(status, { ...headers, ...length });
    if (body.length > DOWNLOAD_SMALL_BYTES) response.setTimeout?.(DOWNLOAD_STALL_MS, () => response.destroy());
    return endResponse(response, body);
  }
  response.writeHead(status, headers);
  for await (const part of body) if (!response.write(part)) await once(response, "drain", { signal: done });
  response.end();
}

function requestOf(message: IncomingMessage, response: ServerResponse, { path, search }: Target): HttpRequest {
  return {
    method: message.method ?? "GET",
    path,
    search,
    header: (name) => {
      const value = message.headers[name];
      return Array.isArray(value) ? value.join(", ") : value;
    },
    body: bodyOf(message),
    takeArrived: (length) => takeArrived(message, length),
    progressed: progressCounter(message),
    // After `setEncoding` the stream yields decoded text, from which the original bytes cannot be recovered.
    wasRead: () => message.readableDidRead || message.readableEncoding !== null,
    push: pusherOf(response),
    source: message,
  };
}

function takeArrived(message: IncomingMessage, length: number): Uint8Array | undefined {
  if (message.readableLength !== length || message.destroyed || message.aborted) return undefined;
  const bytes = message.read(length) as Buffer;
  // The stream ends only when it is read beyond its last byte.
  message.resume();
  return bytes;
}

async function* bodyOf(message: IncomingMessage): AsyncGenerator<Uint8Array> {
  let isEmpty = true;
  // Rejecting a body must not destroy the connection, because the error response still has to be sent on it.
  for await (const chunk of message.iterator({ destroyOnReturn: false })) {
    isEmpty = false;
    yield chunk as Uint8Array;
  }
  // Node ends the stream of an Upgrade request without its body, and a chunked body has no length to reveal that.
  const { upgrade } = message as { readonly upgrade?: boolean };
  const isLost = isEmpty && upgrade === true && message.headers["transfer-encoding"] !== undefined;
  // Node's HTTP/2 server ends the stream of a cancelled request normally and only sets `aborted`.
  if (isLost || message.aborted) throw new Error("incomplete body");
}

/** The `Allow` header of a read-only resource. */
export const READ_METHODS = "GET, HEAD, OPTIONS";

/** Responds to an OPTIONS request. */
export function answerOptions(
  response: ServerResponse,
  allow: string,
  headers: Readonly<Record<string, string>> = {},
): void {
  response.writeHead(204, { allow, ...headers });
  response.end();
}

/** Responses by parser error code. Any other code gets 400. */
const UNREADABLE: Readonly<Record<string, readonly [status: string, reason: string]>> = {
  HPE_HEADER_OVERFLOW: ["431 Request Header Fields Too Large", "the headers have more than 16 KiB"],
  HPE_CHUNK_EXTENSIONS_OVERFLOW: ["413 Payload Too Large", "the body is too large"],
  ERR_HTTP_REQUEST_TIMEOUT: ["408 Request Timeout", "the request was not received in time"],
  HPE_PAUSED_H2_UPGRADE: ["505 HTTP Version Not Supported", "this server speaks HTTP/1.1"],
};

/** Responds to a request that could not be parsed, and closes the connection. */
export function refuseUnreadable(error: Error & { readonly code?: string }, socket: Duplex): void {
  if (!socket.writable || error.code === "ECONNRESET") return void socket.destroy();
  const [status, reason] = UNREADABLE[error.code ?? ""] ?? ["400 Bad Request", "not an HTTP request"];
  const body = `${JSON.stringify({ error: reason })}\n`;
  const head = ["Connection: close", "Content-Type: application/json", `Content-Length: ${Buffer.byteLength(body)}`];
  socket.end(`HTTP/1.1 ${status}\r\n${head.join("\r\n")}\r\n\r\n${body}`);
  // A client that never closes its side would otherwise keep the connection.
  setTimeout(() => socket.destroy(), LINGER_IDLE_MS).unref();
}
