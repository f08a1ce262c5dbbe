/**
 * Lets an upload outlast Node's `requestTimeout` while it makes progress. The timeout stays on, so it still ends every
 * request that is not authorized, has been refused, or has stalled.
 */
import type { IncomingMessage, Server } from "node:http";
import type { Duplex } from "node:stream";
import { REQUEST_PROGRESS_BYTES } from "../base/limits.ts";
import { performance } from "../base/time/performance.ts";

type ClientErrorListener = (error: Error & { readonly code?: string }, socket: Duplex) => void;

/** The latest request of each connection that has made progress, and when it last did. */
const progress = new WeakMap<Duplex, { readonly message: IncomingMessage; readonly atMs: number }>();

/** Returns the function that counts the bytes of this request's body once it is authorized. */
export function progressCounter(message: IncomingMessage): (bytes: number) => void {
  let uncounted = 0;
  return (bytes) => {
    uncounted += bytes;
    if (uncounted < REQUEST_PROGRESS_BYTES || !message.socket) return;
    uncounted = 0;
    progress.set(message.socket, { message, atMs: performance.now() });
  };
}

/** Wraps a `clientError` listener. Node reports each request's timeout once, and leaves the connection to the listener. */
export function unlessProgressing(server: Server, refuse: ClientErrorListener): ClientErrorListener {
  return function onError(error, socket) {
    const latest = error.code === "ERR_HTTP_REQUEST_TIMEOUT" ? progress.get(socket) : undefined;
    if (latest === undefined || latest.message.complete) return refuse(error, socket);
    const leftMs = latest.atMs + server.requestTimeout - performance.now();
    if (leftMs <= 0) return refuse(error, socket);
    setTimeout(() => {
      if (!latest.message.complete) onError(error, socket);
    }, leftMs).unref();
  };
}
