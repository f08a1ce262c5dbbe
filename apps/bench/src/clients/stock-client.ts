/** A client like a browser's: the unmodified `y-websocket` provider on a Y.Doc, over `ws`. */
import { WebsocketProvider } from "y-websocket";
import { WebSocket } from "ws";
import * as Y from "yjs";
import { within } from "../waiting.ts";

/** The provider's backoff limit. It must reconnect between two kills, or a chaos run would write nothing. */
const BACKOFF_MAX_MS = 300;

export interface StockClient {
  readonly doc: Y.Doc;
  readonly provider: WebsocketProvider;
  /** Disconnects cleanly. */
  close(): void;
  /** Disconnects without a close frame, like a killed process. */
  vanish(): void;
}

/** Opens a document through `url` (`ws://host:port`). A custom `socket` class may observe traffic but not change it. */
export function openStockClient(url: string, name: string, socket: typeof WebSocket = WebSocket): StockClient {
  const doc = new Y.Doc();
  const provider = new WebsocketProvider(url, name, doc, {
    WebSocketPolyfill: socket as unknown as typeof globalThis.WebSocket,
    disableBc: true,
    maxBackoffTime: BACKOFF_MAX_MS,
  });
  return {
    doc,
    provider,
    close: () => {
      provider.destroy();
      doc.destroy();
    },
    vanish: () => {
      const open = provider.ws as unknown as WebSocket | null;
      provider.shouldConnect = false;
      open?.terminate();
      provider.destroy();
    },
  };
}

/** Resolves when the provider has completed its initial sync. */
export async function synced(client: StockClient, timeoutMs = 30_000): Promise<void> {
  if (client.provider.synced) return;
  const event = new Promise<void>((resolve) => {
    client.provider.on("sync", (state) => {
      if (state) resolve();
    });
  });
  await within(event, timeoutMs, `the first sync of ${client.provider.url}`);
}

/** Reads a document from a peer with a new client. The caller must destroy the Y.Doc. */
export async function readThroughClient(url: string, name: string): Promise<Y.Doc> {
  const client = openStockClient(url, name);
  await synced(client);
  const copy = new Y.Doc();
  Y.applyUpdate(copy, Y.encodeStateAsUpdate(client.doc));
  client.close();
  return copy;
}
