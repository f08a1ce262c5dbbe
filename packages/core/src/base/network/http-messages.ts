/** Low-level helpers for Node's HTTP server: request targets, upgrade offers and small JSON responses. */
import { ServerResponse } from "node:http";
import type { IncomingMessage, Server } from "node:http";
import type { Socket } from "node:net";
import { TLSSocket } from "node:tls";
import { LINGER_IDLE_MS, LINGER_MAX_MS } from "../limits.ts";

export interface Target {
  /** Exactly as in the request, without percent-decoding or resolving dot segments. */
  readonly path: string;
  readonly search: URLSearchParams;
  /** The host that the request is addressed to. */
  readonly host: string | undefined;
}

/** Parses a request's target, including the absolute form that proxies use: `GET http://HOST/PATH`. */
export function targetOf({ url = "/", headers }: Pick<IncomingMessage, "url" | "headers">): Target {
  const absolute = /^https?:\/\/([^/?#]*)(.*)$/is.exec(url);
  const rest = absolute?.[2] ?? url;
  const query = rest.indexOf("?");
  const path = query === -1 ? rest : rest.slice(0, query);
  const search = new URLSearchParams(query === -1 ? "" : rest.slice(query + 1));
  return { path: path === "" ? "/" : path, search, host: absolute?.[1] ?? headers.host };
}

export function isEncrypted(socket: Socket): boolean {
  return socket instanceof TLSSocket;
}

export function asksForWebSocket({ method, headers }: IncomingMessage): boolean {
  return method === "GET" && headers.upgrade?.trim().toLowerCase() === "websocket";
}

/** The fields that Node's HTTP server keeps on each of its sockets. */
type ServerSocket = Socket & { readonly server?: Server; readonly _httpMessage?: ServerResponse | null };

/**
 * Serves a request with an `Upgrade` offer, such as `h2c`, as ordinary HTTP on the server that received it (RFC 9110,
 * section 7.8). The answer ends the connection, because Node parses nothing after that request's body. Declining in
 * `shouldUpgradeCallback` would keep the connection, but silently drop the requests that are pipelined behind it.
 */
export function declineUpgrade(request: IncomingMessage, socket: Socket): void {
  const { server } = request.socket as ServerSocket;
  if (server === undefined || server.listenerCount("request") === 0) {
    const headers = { upgrade: "websocket", connection: "Upgrade" };
    return answerPlainly(request, socket, (_asked, response) =>
      answerJson(response, 426, { error: "this address accepts only WebSocket connections" }, headers),
    );
  }
  answerPlainly(request, request.socket, (_asked, response) => {
    if (request.headers.expect?.toLowerCase() === "100-continue") response.writeContinue();
    server.emit("request", request, response);
  });
}

/** Node removes its own error listener when it hands over a socket. An error is followed by `close`. */
export function ignoreSocketError(): void {}

/** Answers an upgrade request with an ordinary HTTP response, and then closes the connection. */
export function answerPlainly(
  request: IncomingMessage,
  socket: Socket,
  respond: (request: IncomingMessage, response: ServerResponse) => void,
): void {
  // A socket that is still answering a pipelined request cannot take a second response.
  if (!socket.writable || (socket as ServerSocket)._httpMessage) return void socket.destroy();
  socket.on("error", ignoreSocketError);
  const response = new ServerResponse(request);
  response.shouldKeepAlive = false;
  response.assignSocket(socket);
  response.once("finish", () => {
    response.detachSocket(socket);
    socket.destroySoon();
  });
  respond(request, response);
}

export function answerJson(
  response: ServerResponse,
  status: number,
  body: unknown,
  headers: Readonly<Record<string, string>> = {},
): void {
  answer(response, status, `${JSON.stringify(body)}\n`, "application/json", headers);
}

/** Always sets `Content-Length`, so that `HEAD` reports the size and old clients need no chunked encoding. */
function answer(
  response: ServerResponse,
  status: number,
  body: string | Uint8Array,
  contentType: string,
  headers: Readonly<Record<string, string>> = {},
): void {
  const length = Buffer.byteLength(body);
  const common = { "content-type": contentType, "content-length": length, "cache-control": "no-store" };
  response.writeHead(status, { ...common, ...headers });
  endResponse(response, body);
}

/**
 * Sends a whole body. After a refusal, the connection stays open until the request has arrived. Many clients read only
 * after they have sent everything, and closing earlier would show them a broken pipe instead (RFC 9112, section 9.6).
 */
export function endResponse(response: ServerResponse, body: string | Uint8Array): void {
  const { req: request } = response;
  const hasBody = Number(request.headers["content-length"]) > 0 || request.headers["transfer-encoding"] !== undefined;
  const isArriving = hasBody && !request.complete && !request.destroyed;
  if (response.statusCode < 400 || !isArriving || response.shouldKeepAlive) return void response.end(body);
  response.write(body);
  const idle = setTimeout(() => response.destroy(), LINGER_IDLE_MS).unref();
  const total = setTimeout(() => response.destroy(), LINGER_MAX_MS).unref();
  request.on("data", () => idle.refresh()).once("end", () => response.end());
  request.resume();
  response.once("close", () => [idle, total].forEach(clearTimeout));
}
