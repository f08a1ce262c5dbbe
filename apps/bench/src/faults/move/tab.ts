/** Simulates a typing browser tab with an unmodified provider and one Y.Doc for the whole run. */
import { HocuspocusProvider } from "@hocuspocus/provider";
import { WebSocket } from "ws";
import { WebsocketProvider } from "y-websocket";
import * as Y from "yjs";
import type { TypedText } from "./typed-text.ts";

export type Dialect = "y-websocket" | "hocuspocus";

interface Provider {
  readonly isSynced: () => boolean;
  readonly awareness: { setLocalStateField(field: string, value: unknown): void; getStates(): Map<number, unknown> };
  readonly destroy: () => void;
}

export class Tab {
  readonly text: Y.Text;
  readonly typed: TypedText;
  private readonly doc = new Y.Doc();
  private readonly firstClientId = this.doc.clientID;
  private readonly provider: Provider;
  private timer: NodeJS.Timeout | undefined;

  constructor(dialect: Dialect, url: string, typed: TypedText) {
    this.typed = typed;
    this.text = this.doc.getText("text");
    this.text.observe(({ changes }, { local }) => {
      if (local) return;
      for (const { insert } of changes.delta) if (typeof insert === "string") typed.arrived(insert);
    });
    this.provider = OPEN[dialect](url, typed.name, this.doc);
    this.provider.awareness.setLocalStateField("user", { name: String(this.firstClientId) });
  }

  /** Appends one character. */
  type(): void {
    this.text.insert(this.text.length, this.typed.next());
  }

  /** Types one character every `paceMs`, connected or not. */
  start(paceMs: number): void {
    this.timer = setInterval(() => this.type(), paceMs);
  }

  rest(): void {
    clearInterval(this.timer);
  }

  /** Whether the tab is connected and still has its original identity. */
  get isAlive(): boolean {
    return this.provider.isSynced() && this.doc.clientID === this.firstClientId;
  }

  /** The number of users in this tab's awareness, including itself. */
  get people(): number {
    return this.provider.awareness.getStates().size;
  }

  close(): void {
    this.rest();
    this.provider.destroy();
    this.doc.destroy();
  }
}

/**
 * A Hocuspocus provider removes its error listener when it is destroyed. If its socket is still connecting, `ws` then
 * emits an error, which without a listener would end the process.
 */
class ProviderSocket extends WebSocket {
  constructor(url: string) {
    super(url);
    this.on("error", () => undefined);
  }
}

/** Providers use their default options, so that reconnect delays are realistic. */
const OPEN: Readonly<Record<Dialect, (url: string, name: string, doc: Y.Doc) => Provider>> = {
  "y-websocket": (url, name, doc) => {
    const provider = new WebsocketProvider(url, name, doc, {
      WebSocketPolyfill: WebSocket as unknown as typeof globalThis.WebSocket,
      // Otherwise the tabs would sync with each other directly and bypass the server.
      disableBc: true,
    });
    return { isSynced: () => provider.synced, awareness: provider.awareness, destroy: () => provider.destroy() };
  },
  hocuspocus: (url, name, doc) => {
    const options = { url, name, document: doc, WebSocketPolyfill: ProviderSocket };
    const provider = new HocuspocusProvider(options);
    const { awareness } = provider;
    if (awareness === null) throw new Error("A provider without awareness was opened.");
    return { isSynced: () => provider.isSynced, awareness, destroy: () => provider.destroy() };
  },
};
