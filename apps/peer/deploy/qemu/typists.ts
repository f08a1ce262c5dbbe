/** Stock y-websocket clients that type into one document, and measure how long each edit takes to reach all of them. */
import { WebSocket } from "ws";
import { WebsocketProvider } from "y-websocket";
import * as Y from "yjs";
import type { Timeline } from "./timeline.ts";

const CLIENTS = 4;
const TYPE_EVERY_MS = 2_000;
/** Edits that take longer are recorded in the timeline. */
const SLOW_MS = 3_000;

export class Typists {
  /** Every line that was typed. Each is unique. */
  readonly lines: string[] = [];
  readonly #timeline: Timeline;
  readonly #providers: WebsocketProvider[] = [];
  /** The lines that some client has not seen yet. */
  readonly #underway = new Map<string, { typedAt: number; missing: number }>();
  readonly #timer: NodeJS.Timeout;
  #longestWaitMs = 0;

  constructor(server: string, name: string, token: string, timeline: Timeline) {
    this.#timeline = timeline;
    for (let index = 0; index < CLIENTS; index++) {
      const doc = new Y.Doc();
      // Without disableBc, the clients would exchange their edits inside this process.
      const options = { params: { token }, WebSocketPolyfill: WebSocket as never, disableBc: true };
      const provider = new WebsocketProvider(server, name, doc, options);
      const note = (message: string): void => timeline.add(`client-${index}`, message);
      provider.on("status", ({ status }) => note(status));
      provider.on("sync", (isSynced) => isSynced && note("synced"));
      provider.on("connection-error", (event) => note(`error: ${(event as ErrorEvent).message}`));
      provider.on("connection-close", (event) => note(event === null ? "gave up" : `closed with ${event.code}`));
      doc.getText("text").observe(({ delta }) => {
        for (const { insert = "" } of delta) for (const line of (insert as string).split("\n")) this.#seen(line);
      });
      this.#providers.push(provider);
    }
    this.#timer = setInterval(() => this.#type(), TYPE_EVERY_MS);
  }

  /** Whether all clients are connected, and have seen the first `count` lines. */
  haveSeen(count: number): boolean {
    const isMissing = count > this.lines.length || this.lines.slice(0, count).some((line) => this.#underway.has(line));
    return !isMissing && this.#providers.every(({ synced }) => synced);
  }

  /** Returns the longest time that an edit took to reach all clients since the last call. */
  takeLongestWaitMs(): number {
    const longest = this.#longestWaitMs;
    this.#longestWaitMs = 0;
    return longest;
  }

  stopTyping(): void {
    clearInterval(this.#timer);
  }

  close(): void {
    this.stopTyping();
    for (const provider of this.#providers.splice(0)) {
      provider.destroy();
      provider.doc.destroy();
    }
  }

  #type(): void {
    for (const { doc } of this.#providers) {
      const line = `line ${this.lines.length}`;
      this.lines.push(line);
      this.#underway.set(line, { typedAt: performance.now(), missing: CLIENTS });
      const text = doc.getText("text");
      text.insert(text.length, `${line}\n`);
    }
  }

  #seen(line: string): void {
    const edit = this.#underway.get(line);
    if (edit === undefined || --edit.missing > 0) return;
    this.#underway.delete(line);
    const waitMs = Math.round(performance.now() - edit.typedAt);
    if (waitMs > Math.max(SLOW_MS, this.#longestWaitMs)) this.#timeline.add("clients", `${line} took ${waitMs} ms`);
    this.#longestWaitMs = Math.max(this.#longestWaitMs, waitMs);
  }
}
