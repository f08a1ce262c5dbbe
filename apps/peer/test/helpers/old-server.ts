/** A y-websocket server as its package has it, in the test's process, with a store that takes its time. */
import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { docs, setPersistence, setupWSConnection } from "@y/websocket-server/utils";
import { WebSocketServer } from "ws";
import * as Y from "yjs";

export class OldServer {
  /** What it keeps of each document, by the name that it knows. */
  readonly stored = new Map<string, Uint8Array>();
  /** It says that a document is there before it has loaded it. */
  loadMs = 0;
  port = 0;
  #server: WebSocketServer | undefined;

  constructor() {
    setPersistence({
      provider: undefined,
      bindState: (name, doc) => {
        const load = (): void => {
          const stored = this.stored.get(name);
          if (stored !== undefined) Y.applyUpdate(doc, stored);
          doc.on("update", (update: Uint8Array) => {
            const before = this.stored.get(name);
            this.stored.set(name, before === undefined ? update : Y.mergeUpdates([before, update]));
          });
        };
        if (this.loadMs === 0) load();
        else setTimeout(load, this.loadMs);
      },
      writeState: async () => {},
    });
  }

  get url(): string {
    return `ws://127.0.0.1:${this.port}`;
  }

  async start(): Promise<void> {
    this.#server = new WebSocketServer({ host: "127.0.0.1", port: this.port });
    this.#server.on("connection", (socket, request) => setupWSConnection(socket, request));
    await once(this.#server, "listening");
    this.port = (this.#server.address() as AddressInfo).port;
  }

  /** As a process that is killed: nobody is told, and memory is gone. */
  async stop(): Promise<void> {
    const server = this.#server;
    if (server === undefined) return;
    for (const client of server.clients) client.terminate();
    server.close();
    await once(server, "close");
    docs.clear();
  }
}
