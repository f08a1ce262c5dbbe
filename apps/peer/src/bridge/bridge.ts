/**
 * Live migration: two-way sync between this peer and a y-websocket or Hocuspocus server. It covers listed documents and
 * every document that a client opens here. The number of connections is limited, so documents that clients have open
 * take priority, and the rest take turns.
 */
import type { BridgeFinding, BridgeNews } from "@yarrow/core/command";
import { YarrowError, percentDecoded } from "@yarrow/core/command";
import type { WebSocket } from "ws";
import { BridgedDocument } from "./bridged-document.ts";
import type { DocumentState } from "./bridged-document.ts";
import { AGAIN_MS_MAX, CONNECTED_MAX, STALLED_MS, TURN_MS, UNUSED_MS, VISIT_MS } from "./limits.ts";
import { PeerClient } from "./peer-client.ts";
import type { OtherServer } from "./other-server.ts";
import { leadsTo, pathOfName, pathOfRoom } from "./room.ts";

export interface BridgeOptions {
  readonly folder: string;
  readonly server: OtherServer;
  /** Document names, as the other server's clients write them. */
  readonly rooms: readonly string[];
  /** Documents in the other server's store, each with its name there and its name here. */
  readonly stored?: readonly { readonly storedName: string; readonly name: string }[];
  /** Called whenever the report may have changed. */
  readonly changed: () => void;
  /** Documents connected at once. Default {@link CONNECTED_MAX}. */
  readonly documentsMax?: number;
}

export interface BridgeReport {
  readonly documents: number;
  readonly equal: number;
  /** Documents that have not been compared yet, have changed since, or have a side that is unreachable. */
  readonly waiting: number;
  readonly failed: readonly { readonly name: string; readonly reason: string }[];
  /** Edits received from the other server (`came`) and sent to it (`went`). */
  readonly came: number;
  readonly went: number;
  /** The last error, while one side is unreachable. */
  readonly trouble: string | null;
  /** All documents are equal, and no client has written on the other server for a minute. */
  readonly mayEnd: boolean;
}

interface Entry {
  readonly name: string;
  /** The document's URL path on the other server. */
  readonly path: string;
  browsers: number;
  /** Set while the document is connected. */
  document: BridgedDocument | undefined;
  /** The current state, or the last one before it was disconnected. */
  state: DocumentState;
  leftAt: number;
}

export class Bridge {
  readonly #options: BridgeOptions;
  readonly #peer: PeerClient;
  /** By name, with the longest-waiting document first. */
  readonly #entries = new Map<string, Entry>();
  #line: WebSocket | undefined;
  #lineTrouble: string | undefined;
  #again: NodeJS.Timeout | undefined;
  readonly #turns = setInterval(() => this.#connect(), TURN_MS).unref();
  /** Delays the next connection of a document that no client has open here. */
  #visit: NodeJS.Timeout | undefined;
  #came = 0;
  #went = 0;
  #cameAt = performance.now();
  /** When a document last became equal, or the bridge began to end. */
  #decidedAt = 0;
  #phase: "running" | "ending" | "closed" = "running";

  constructor(options: BridgeOptions) {
    this.#options = options;
    this.#peer = new PeerClient(options.folder);
    for (const room of options.rooms) {
      // Hocuspocus names are not part of a URL, so they need no encoding.
      const path = options.server.kind === "hocuspocus" ? room : pathOfRoom(room);
      this.#add(options.server.kind === "hocuspocus" ? room : percentDecoded(path), path);
    }
    for (const { name, storedName } of options.stored ?? []) this.#add(name, storedName);
  }

  /** Errors: YARROW_PEER_NOT_RUNNING and related codes; YARROW_USAGE if the peer refuses the bridge. */
  async start(): Promise<void> {
    this.#line = await this.#peer.connect("/bridge", (line) => {
      line.on("message", (news: Buffer) => this.#hear(JSON.parse(news.toString()) as BridgeNews));
      line.on("error", () => undefined);
      line.on("close", () => this.#lineLost(line));
    });
    this.#lineTrouble = undefined;
    this.#connect();
  }

  #lineLost(line: WebSocket): void {
    if (this.#phase === "closed" || line !== this.#line) return;
    this.#line = undefined;
    this.#lineTrouble = "the connection to the peer was lost";
    // The peer reports all open documents again after a reconnect.
    for (const entry of this.#entries.values()) entry.browsers = 0;
    this.#options.changed();
    this.#comeBack(0);
  }

  #comeBack(waitMs: number): void {
    this.#again = setTimeout(() => {
      this.start().catch((error: Error) => {
        if (this.#phase === "closed") return;
        this.#lineTrouble = error.message;
        this.#options.changed();
        this.#comeBack(Math.min(AGAIN_MS_MAX, 2 * waitMs + 50));
      });
    }, waitMs);
  }

  #hear({ type, name, path }: BridgeNews): void {
    if (this.#phase !== "running") return type === "opened" ? this.#release(name) : undefined;
    const isNamed = this.#options.server.kind === "hocuspocus";
    const spelt = path !== undefined && leadsTo(path, name) ? path : undefined;
    const entry = this.#add(name, isNamed ? name : (spelt ?? this.#entries.get(name)?.path ?? pathOfName(name)));
    entry.browsers += type === "opened" ? 1 : -1;
    if (entry.state.kind === "failed") this.#options.changed();
    this.#connect();
  }

  /** Adds a document. It fails if two documents on the other server map to this name, since either could be meant. */
  #add(name: string, path: string): Entry {
    const known = this.#entries.get(name);
    if (known === undefined) {
      const state: DocumentState =
        this.#options.server.kind === "hocuspocus" || leadsTo(path, name)
          ? { kind: "connecting" }
          : { kind: "failed", reason: "in a URL, this name would address a different document" };
      const entry: Entry = { name, path, browsers: 0, document: undefined, state, leftAt: 0 };
      this.#entries.set(name, entry);
      return entry;
    }
    if (known.path !== path && known.state.kind !== "failed") {
      this.#disconnect(known);
      const reason = `"${known.path}" and "${path}" are different documents on the other server but have the same name here; rename one of them there`;
      known.state = { kind: "failed", reason };
      this.#options.changed();
    }
    return known;
  }

  /** Connects waiting documents up to the limit, and disconnects idle ones to make space. */
  #connect(): void {
    if (this.#line === undefined || this.#phase === "closed") return;
    const { documentsMax = CONNECTED_MAX } = this.#options;
    const all = [...this.#entries.values()];
    const connected = all.filter(({ document }) => document !== undefined);
    const needsTurn = this.#phase === "running" ? isDue : isUndecided;
    const waiting = all.filter((entry) => entry.document === undefined && needsTurn(entry));
    const idle = connected.filter(
      ({ browsers, state }) => browsers === 0 && (state.kind === "equal" || state.reason !== undefined),
    );
    let room = documentsMax - connected.length;
    for (const entry of waiting.toSorted((one, other) => Math.sign(other.browsers) - Math.sign(one.browsers))) {
      if (entry.browsers === 0 && !this.#mayVisit()) return;
      if (room > 0) room -= 1;
      else {
        const leaving = idle.shift();
        if (leaving === undefined) return;
        this.#disconnect(leaving);
        // Move it to the end of the queue.
        this.#entries.delete(leaving.name);
        this.#entries.set(leaving.name, leaving);
      }
      this.#open(entry);
    }
  }

  /** Rate-limits documents that no client has open here, so that the other server can keep serving its users. */
  #mayVisit(): boolean {
    if (this.#visit !== undefined) return false;
    this.#visit = setTimeout(() => {
      this.#visit = undefined;
      this.#connect();
    }, VISIT_MS);
    return true;
  }

  #open(entry: Entry): void {
    const { name, path } = entry;
    const document = new BridgedDocument({
      name,
      server: this.#options.server,
      path,
      peer: this.#peer,
      changed: () => {
        if (entry.document !== document) return;
        entry.state = document.state;
        if (entry.state.kind === "equal") this.#decidedAt = performance.now();
        if (entry.state.kind === "failed") this.#disconnect(entry);
        this.#options.changed();
        if (entry.state.kind === "equal" || entry.state.kind === "failed") this.#connect();
      },
      passed: (to, isRecent) => {
        if (to === "there") this.#went += 1;
        else this.#came += 1;
        if (to === "here" && isRecent) this.#cameAt = performance.now();
        this.#options.changed();
      },
      settled: () => this.#release(name),
    });
    entry.document = document;
  }

  /** Tells the peer that the document's clients need not wait for the other server. */
  #release(name: string): void {
    this.#line?.send(JSON.stringify({ empty: name } satisfies BridgeFinding));
  }

  #disconnect(entry: Entry): void {
    const { document } = entry;
    entry.document = undefined;
    entry.leftAt = performance.now();
    document?.close();
  }

  report(): BridgeReport {
    const states = [...this.#entries.values()].map(({ name, state }) => ({ name, ...state }));
    const failed = states.flatMap(({ kind, name, reason = "" }) => (kind === "failed" ? [{ name, reason }] : []));
    const equal = states.filter(({ kind }) => kind === "equal").length;
    const away = states.find(({ kind, reason }) => kind === "connecting" && reason !== undefined);
    const trouble = this.#lineTrouble ?? away?.reason ?? null;
    return {
      documents: states.length,
      equal,
      waiting: states.length - equal - failed.length,
      failed,
      came: this.#came,
      went: this.#went,
      trouble,
      mayEnd: equal === states.length && trouble === null && performance.now() - this.#cameAt >= UNUSED_MS,
    };
  }

  /**
   * Releases the waiting clients, and begins to compare the documents that are not connected, because the other server
   * may have changed them since their last turn. The control connection stays, or the peer would refuse them.
   */
  beginToEnd(): void {
    this.#phase = "ending";
    this.#decidedAt = performance.now();
    for (const entry of this.#entries.values()) {
      if (entry.browsers > 0) this.#release(entry.name);
      entry.browsers = 0;
      if (entry.state.kind !== "failed") entry.state = entry.document?.state ?? { kind: "connecting" };
    }
    this.#connect();
  }

  /** After {@link beginToEnd}, whether waiting longer may change the report. */
  get isComparing(): boolean {
    const isStalled = this.#line === undefined || performance.now() - this.#decidedAt >= STALLED_MS;
    return !isStalled && [...this.#entries.values()].some(isUndecided);
  }

  /** Ends the bridge cleanly, so that the peer stops waiting for it. */
  async close(): Promise<void> {
    this.#phase = "closed";
    clearTimeout(this.#again);
    clearInterval(this.#turns);
    clearTimeout(this.#visit);
    for (const entry of this.#entries.values()) this.#disconnect(entry);
    const line = this.#line;
    this.#line = undefined;
    if (line === undefined) return;
    await new Promise<void>((resolve) => {
      line.once("close", () => resolve());
      line.close(1000);
    });
  }
}

/** Whether a document needs a connection. One that was equal can wait for its next turn, unless a client opens it. */
function isDue({ browsers, state, leftAt }: Entry): boolean {
  if (state.kind === "failed") return false;
  return browsers > 0 || state.kind !== "equal" || performance.now() - leftAt >= TURN_MS;
}

/** Whether a document has been neither found equal nor stopped by an error. */
function isUndecided({ state }: Entry): boolean {
  return state.kind !== "equal" && state.reason === undefined;
}

/** Errors: YARROW_USAGE. */
export function checkServer(server: string): string {
  const { protocol } = URL.canParse(server) ? new URL(server) : { protocol: "" };
  if (protocol === "ws:" || protocol === "wss:") return server;
  throw new YarrowError("YARROW_USAGE", "the URL of the other server must start with ws:// or wss://", {
    hint: "Use the URL that its clients connect to, such as ws://localhost:1234.",
  });
}
