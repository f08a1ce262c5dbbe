/** A client in a chaos run: an unmodified provider that inserts a unique token with every edit. */
import type { WebSocket } from "ws";
import * as Y from "yjs";
import type { ChaosRecorder } from "./chaos-recorder.ts";
import type { PeerProcess } from "../../servers/processes.ts";
import { type StockClient, openStockClient } from "../../clients/stock-client.ts";

export class ChaosWriter {
  readonly peer: PeerProcess;
  private readonly client: StockClient;
  private readonly recorder: ChaosRecorder;
  private readonly document: string;
  private readonly random: () => number;
  private count = 0;
  private timer: NodeJS.Timeout | undefined;

  constructor(peer: PeerProcess, document: string, recorder: ChaosRecorder, random: () => number) {
    this.peer = peer;
    this.document = document;
    this.recorder = recorder;
    this.random = random;
    let clientId = -1;
    this.client = openStockClient(
      peer.url,
      document,
      recorder.socketFor(() => clientId),
    );
    clientId = this.client.doc.clientID;
  }

  /** Edits at a steady rate, connected or not. */
  start(intervalMs: number): void {
    this.timer = setInterval(() => this.edit(), intervalMs);
  }

  /** Stops editing but stays connected. */
  rest(): void {
    clearInterval(this.timer);
  }

  /** One edit: an array element, a map entry or a piece of text, in turn. */
  edit(): void {
    const { doc } = this.client;
    this.record((token) => {
      if (this.count % 3 === 0) doc.getArray("list").push([token]);
      else if (this.count % 3 === 1) doc.getMap("map").set(token, 1);
      else {
        const text = doc.getText("text");
        // Insert only at either end, so that one token never splits another.
        text.insert(this.random() < 0.5 ? 0 : text.length, token);
      }
    });
  }

  /** Makes an edit padded with this many characters. It replaces the previous large edit. */
  editLarge(characters: number): void {
    const { doc } = this.client;
    this.record((token) =>
      doc.transact(() => {
        doc.getArray("list").push([token]);
        doc.getMap("large").set(String(doc.clientID), "x".repeat(characters));
      }),
    );
  }

  private record(change: (token: string) => void): void {
    const { doc } = this.client;
    const clientId = doc.clientID;
    const token = `<${clientId}.${this.count++}>`;
    const from = Y.getState(doc.store, clientId);
    change(token);
    this.recorder.edits.push({ clientId, from, to: Y.getState(doc.store, clientId), token, document: this.document });
  }

  /** Whether the client is connected and synced. */
  get isServed(): boolean {
    return this.client.provider.synced;
  }

  /** Whether the peer has yet to acknowledge some of this client's edits. */
  get hasInFlight(): boolean {
    return this.recorder.isInFlight(this.client.provider.ws as unknown as WebSocket | null);
  }

  /** Disconnects without a close frame. Edits that only this client had are lost. */
  vanish(): void {
    this.rest();
    this.client.vanish();
    this.client.doc.destroy();
  }
}

/** All tokens in a document, from all of its shared types. */
export function tokensOf(doc: Y.Doc): Set<string> {
  const tokens = new Set<string>(doc.getMap("map").keys());
  for (const token of doc.getArray<string>("list").toArray()) tokens.add(token);
  for (const [token] of doc
    .getText("text")
    .toString()
    .matchAll(/<[^<>]*>/gu))
    tokens.add(token);
  return tokens;
}
