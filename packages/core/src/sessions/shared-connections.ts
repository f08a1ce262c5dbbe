/** All shared connections of a process. It bounds those without a session, and runs the heartbeat of WebSockets. */
import { CLOSE_TIMEOUT_MS, SESSION_HEARTBEAT_MS } from "../base/limits.ts";
import { IDLE_CONNECTIONS_MAX, IDLE_CONNECTION_MS } from "./connection-limits.ts";
import type { SessionWebSocket } from "./session-web-socket.ts";
import { SharedConnection } from "./shared-connection.ts";
import type { SharedConnectionParts, Transport } from "./shared-connection.ts";

export class SharedConnections {
  readonly #all = new Set<SharedConnection>();
  /** Oldest first. */
  readonly #idle = new Map<SharedConnection, NodeJS.Timeout>();

  open(parts: SharedConnectionParts, transport: Transport): SharedConnection {
    const connection = new SharedConnection(parts, transport, (state) => {
      clearTimeout(this.#idle.get(connection));
      this.#idle.delete(connection);
      if (state === "closed") this.#all.delete(connection);
      else if (state === "idle") this.#markIdle(connection);
    });
    this.#all.add(connection);
    this.#markIdle(connection);
    return connection;
  }

  /** The WebSocket keeps its size limit for unauthenticated messages, because large ones arrive in fragments. */
  openWebSocket(parts: SharedConnectionParts, webSocket: SessionWebSocket): void {
    let timer: NodeJS.Timeout | undefined;
    let isHeard = true;
    const connection = this.open(parts, {
      get bufferedAmount() {
        return webSocket.bufferedAmount;
      },
      send: (bytes) => webSocket.send(bytes),
      close: () => {
        webSocket.close();
        timer = setTimeout(() => webSocket.terminate(), CLOSE_TIMEOUT_MS).unref();
      },
    });
    const heartbeat = setInterval(() => {
      if (isHeard) webSocket.ping();
      else webSocket.terminate();
      isHeard = false;
    }, SESSION_HEARTBEAT_MS).unref();
    webSocket.on("pong", () => (isHeard = true));
    webSocket.arriving = (bytes) => {
      if (connection.arriving(bytes)) isHeard = true;
    };
    webSocket.on("message", (bytes: Buffer, isBinary: boolean) => {
      isHeard = true;
      if (isBinary && !webSocket.isTruncated) connection.receive(bytes);
      else connection.close();
    });
    webSocket.on("close", (code: number) => {
      connection.close(code);
      clearInterval(heartbeat);
      clearTimeout(timer);
    });
  }

  stop(): void {
    for (const connection of this.#all) connection.stop();
  }

  #markIdle(connection: SharedConnection): void {
    this.#idle.set(connection, setTimeout(() => connection.close(), IDLE_CONNECTION_MS).unref());
    if (this.#idle.size > IDLE_CONNECTIONS_MAX) this.#idle.keys().next().value?.close();
  }
}
