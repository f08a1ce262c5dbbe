/**
 * The classes of the installed `ws` package. Create and extend sockets and servers with these.
 *
 * Bun answers an import of `ws` with a module of its own, which lacks the parser that sessions limit. There, the package
 * is loaded by its path. Bundling it would also work, but users could then neither audit nor override it.
 */
import path from "node:path";
import * as imported from "ws";
import { RUNTIME } from "../runtime.ts";

const ws = RUNTIME === "bun" ? requireByPath() : imported;

export type WebSocket = imported.WebSocket;
export const WebSocket: typeof imported.WebSocket = ws.WebSocket;

export type WebSocketServer = imported.WebSocketServer;
export const WebSocketServer: typeof imported.WebSocketServer = ws.WebSocketServer;

function requireByPath(): typeof imported {
  // Not a static import, because bundlers and file tracers would try to follow the computed path.
  const load = process.getBuiltinModule("node:module").createRequire(import.meta.url);
  return load(path.dirname(load.resolve("ws/package.json"))) as typeof imported;
}
