/**
 * Keeps documents equal with another server: those that are open here, from the first time on, and those of a list. At most so many are
 * connected at once; beyond that those that somebody has open go first, and the others take turns.
 */
import type { BridgeFinding, BridgeNews } from "@yarrow/core/command";
import { YarrowError } from "@yarrow/core/command";
import type { WebSocket } from "ws";
import { BridgedDocument } from "./bridged-document.ts";
import type { DocumentState } from "./bridged-document.ts";
import { AGAIN_MS_MAX, CONNECTED_MAX, TURN_MS, UNUSED_MS, VISIT_MS } from "./limits.ts";
import { PeerDoor } from "./peer-door.ts";
import type { OtherServer } from "./other-server.ts";
import { leadsTo, nameOfPath, pathOfName, pathOfRoom } from "./room.ts";

export interface BridgeOptions {
  readonly folder: string;
  readonly server: OtherServer;
  /** Documents as clients of the other server name them. */
  readonly rooms: readonly string[];
  /** Documents that it has stored, by what it calls them and by their names here. */
  readonly stored?: readonly { readonly storedName: string; readonly name: string }[];
  /** Something is otherwise than it was. */
  readonly changed: () => void;
  /** Connected at once. Default {@link CONNECTED_MAX}. */
  readonly documentsMax?: number;
}

export interface BridgeReport {
  readonly documents: number;
  readonly equal: number;
  /** Not compared yet, or changed since, or one of the sides is away. */
  readonly waiting: number;
  readonly failed: readonly { readonly name: string; readonly reason: string }[];
  /** Edits that came from the other server, and that went there. */
  readonly came: number;
  readonly went: number;
  /** What is missing where a side is away. */
  readonly trouble: string | null;
  /** All is equal, and for a minute nobody has written at the other server. */
  readonly mayEnd: boolean;
}

interface Entry {
  readonly name: string;
  /** Of its address at the other server. */
  readonly path: string;
  browsers: number;
  /** While it is connected. */
  document: BridgedDocument | undefined;
  /** As it is, or was when it was left. */
  state: DocumentState;
  leftAt: number;
}

export class Bridge {
  readonly #options: BridgeOptions;
  readonly #door: PeerDoor;
  /** By name, whoever waits longest for his turn first. */
  readonly #entries = new Map<string, Entry>();
  #line: WebSocket | undefined;
  #lineTrouble: string | undefined;
  #again: NodeJS.Timeout | undefined;
  readonly #turns = setInterval(() => this.#connect(), TURN_MS).unref();
  /** Until the next document that nobody has open here. */
  #visit: NodeJS.Timeout | undefined;
  #came = 0;
  #went = 0;
  #cameAt = performance.now();
  #closed = false;

  constructor(options: BridgeOptions) {
    this.#options = options;
    this.#door = new PeerDoor(options.folder);
    for (const room of options.rooms) {
      // Hocuspocus has no names in addresses.
      const path = options.server.kind === "hocuspocus" ? room : pathOfRoom(room);
      this.#add(options.server.kind === "hocuspocus" ? room : nameOfPath(path), path);
    }
    for (const { name, storedName } of options.stored ?? []) this.#add(name, storedName);
  }

  /** Errors: YARROW_PEER_NOT_RUNNING and its like; YARROW_USAGE where the peer takes no bridge. */
  async start(): Promise<void> {
    this.#line = await this.#door.connect("/bridge", (line) => {
      line.on("message", (news: Buffer) => this.#hear(JSON.parse(news.toString()) as BridgeNews));
      line.on("error", () => undefined);
      line.on("close", () => this.#lineLost(line));
    });
    this.#lineTrouble = undefined;
    this.#connect();
  }

  #lineLost(line: WebSocket): void {
    if (this.#closed || line !== this.#line) return;
    this.#line = undefined;
    this.#lineTrouble = "the peer is away";
    // It tells anew who has what open.
    for (const entry of this.#entries.values()) entry.browsers = 0;
    this.#options.changed();
    this.#comeBack(0);
  }

  #comeBack(waitMs: number): void {
    this.#again = setTimeout(() => {
      this.start().catch((error: Error) => {
        if (this.#closed) return;
        this.#lineTrouble = error.message;
        this.#options.changed();
        this.#comeBack(Math.min(AGAIN_MS_MAX, 2 * waitMs + 50));
      });
    }, waitMs);
  }

  #hear({ type, name, path }: BridgeNews): void {
    const isNamed = this.#options.server.kind === "hocuspocus";
    const spelt = path !== undefined && leadsTo(path, name) ? path : undefined;
    const entry = this.#add(name, isNamed ? name : (spelt ?? this.#entries.get(name)?.path ?? pathOfName(name)));
    entry.browsers += type === "opened" ? 1 : -1;
    if (entry.state.kind === "failed") this.#options.changed();
    this.#connect();
  }

  /** The other server may know two documents that are one here. Which of them is meant, nobody can tell. */
  #add(name: string, path: string): Entry {
    const known = this.#entries.get(name);
    if (known === undefined) {
      const state: DocumentState =
        this.#options.server.kind === "hocuspocus" || leadsTo(path, name)
          ? { kind: "connecting" }
          : { kind: "failed", reason: "in an address this name would lead to another document" };
      const entry: Entry = { name, path, browsers: 0, document: undefined, state, leftAt: 0 };
      this.#entries.set(name, entry);
      return entry;
    }
    if (known.path !== path && known.state.kind !== "failed") {
      this.#disconnect(known);
      const reason = `"${known.path}" and "${path}" are two documents there, and one here: give one of them another name there`;
      known.state = { kind: "failed", reason };
      this.#options.changed();
    }
    return known;
  }

  /** Connects as many as may be, and lets others have their turn. */
  #connect(): void {
    if (this.#line === undefined || this.#closed) return;
    const { documentsMax = CONNECTED_MAX } = this.#options;
    const all = [...this.#entries.values()];
    const connected = all.filter(({ document }) => document !== undefined);
    const waiting = all.filter((entry) => entry.document === undefined && isDue(entry));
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
        // To the end of the queue.
        this.#entries.delete(leaving.name);
        this.#entries.set(leaving.name, leaving);
      }
      this.#open(entry);
    }
  }

  /** Those that nobody has open here come one after the other, for the other server has people to serve. */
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
      door: this.#door,
      changed: () => {
        if (entry.document !== document) return;
        entry.state = document.state;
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
      settled: () => this.#line?.send(JSON.stringify({ empty: name } satisfies BridgeFinding)),
    });
    entry.document = document;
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

  /** Ends it for good: the peer waits for nothing more. */
  async close(): Promise<void> {
    this.#closed = true;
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

/** What was equal when it was left can wait, unless somebody opens it. */
function isDue({ browsers, state, leftAt }: Entry): boolean {
  if (state.kind === "failed") return false;
  return browsers > 0 || state.kind !== "equal" || performance.now() - leftAt >= TURN_MS;
}

/** Errors: YARROW_USAGE. */
export function checkServer(server: string): string {
  const { protocol } = URL.canParse(server) ? new URL(server) : { protocol: "" };
  if (protocol === "ws:" || protocol === "wss:") return server;
  throw new YarrowError("YARROW_USAGE", "the address of the other server begins with ws:// or wss://", {
    hint: "Give what its clients have, as in ws://localhost:1234.",
  });
}
