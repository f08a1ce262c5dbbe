/**
 * One document on both servers. Each is told what the other says, word for word, so that the two greet each other as a client and a server do:
 * who lacks something asks for it. Nothing is kept here, and nothing can be lost here.
 *
 * 1. What comes from one side while the other is not connected yet waits, in order. When either goes away, both are left and greeted anew.
 * 2. The sides are equal when each has answered the other's question and neither had anything to give. After changes the question is put again,
 *    once a second has been quiet, which also mends whatever went wrong. Where people do not pause for so long, it is put nevertheless, and what
 *    was on its way counts as given.
 */
import { createHash } from "node:crypto";
import { YarrowError } from "@yarrow/core/command";
import { WebSocket } from "ws";
import {
  AGAIN_MS,
  AGAIN_MS_MAX,
  ANSWER_MS,
  BUSY_MS,
  ECHOES_MAX,
  QUIET_MS,
  SILENT_MS,
  UNSENT_BYTES_MAX,
} from "./limits.ts";
import { connectTo } from "./other-server.ts";
import type { Line, OtherServer } from "./other-server.ts";
import type { PeerDoor } from "./peer-door.ts";
import { clocksOf, deletionsOf, readSyncFrame } from "./sync-frame.ts";
import type { SyncFrame } from "./sync-frame.ts";

type Side = "here" | "there";

export interface BridgedDocumentParts {
  readonly name: string;
  readonly server: OtherServer;
  /** What the other server calls it. */
  readonly path: string;
  readonly door: PeerDoor;
  readonly changed: () => void;
  /** An edit was passed on. `isRecent`: the other side had lacked it; an old server also tells as an edit what it has just loaded. */
  readonly passed: (to: Side, isRecent: boolean) => void;
  /** It was quiet there for a second, and whatever has not come by then is not there. */
  readonly settled: () => void;
}

/** `connecting`: `reason` says what is missing, if anything was tried; `failed`: it will not work, whatever is tried. */
export interface DocumentState {
  readonly kind: "connecting" | "exchanging" | "equal" | "failed";
  readonly reason?: string;
}

const SILENT = "it says nothing of this document; is it of another --kind?";
const CLOSE_NORMAL = 1000;
const CLOSE_DELETED = 4404;
const NOTHING = new Uint8Array([0, 0]);

export class BridgedDocument {
  readonly #parts: BridgedDocumentParts;
  state: DocumentState = { kind: "connecting" };
  #there: Line | undefined;
  #here: WebSocket | undefined;
  /** Of the other server, before the peer is connected. */
  #early: Uint8Array[] = [];
  /** What each side answered last, since the last question. */
  readonly #answers = new Map<Side, Uint8Array>();
  /** What the peer last said that it has. */
  #question: Uint8Array | undefined;
  /** How far each client's edits have come by, from wherever. */
  readonly #clocks = new Map<number, number>();
  /** Of what was sent to a side, and may come back from it. */
  readonly #echoes: Readonly<Record<Side, Set<string>>> = { here: new Set(), there: new Set() };
  /** Until the next comparison. */
  #quiet: NodeJS.Timeout | undefined;
  /** Since when nobody has paused for a second. */
  #busySince: number | undefined;
  /** People were writing when the sides were last asked, and what they wrote was on its way. */
  #isBusy = false;
  /** One of the answers to that brought what had not come by before. */
  #lacked = false;
  /** Comparisons in a row that found a difference. */
  #differed = 0;
  /** A second was quiet since both sides were greeted, or they were busy for long: until then the other server may not have loaded the document. */
  #isSettled = false;
  #unanswered: NodeJS.Timeout | undefined;
  #again: NodeJS.Timeout | undefined;
  #againMs = AGAIN_MS;
  #heartbeat: NodeJS.Timeout | undefined;
  #closed = false;

  constructor(parts: BridgedDocumentParts) {
    this.#parts = parts;
    this.#open();
  }

  #open(): void {
    const line = connectTo(this.#parts.server, this.#parts.path, {
      hear: (frame) => {
        if (this.#there !== line) return;
        if (this.#here?.readyState === WebSocket.OPEN) this.#hear("there", frame);
        else this.#early.push(frame);
      },
      refused: (reason) => this.#lost(line.webSocket, `the other server: ${reason}`),
    });
    this.#there = line;
    const { webSocket } = line;
    webSocket.on("open", () => void this.#openHere(line));
    webSocket.on("error", (error) => this.#lost(webSocket, `the other server: ${error.message}`));
    webSocket.on("close", (code, reason) => this.#lost(webSocket, `the other server: ${closing(code, reason)}`));
    this.#keepAlive(webSocket);
  }

  async #openHere(there: Line): Promise<void> {
    const hear = (here: WebSocket): void => {
      // The other server may have been lost while this waited for its turn.
      if (this.#there === there) this.#here = here;
      here.on("message", (frame: Buffer) => {
        if (this.#here === here) this.#hear("here", frame);
      });
      here.on("error", () => undefined);
      here.on("close", (code, reason) => {
        // What a browser would not try again either.
        if (this.#here === here && code >= 4400 && code < 4500) this.#fail(code, reason.toString());
        else this.#lost(here, `the peer: ${closing(code, reason)}`);
      });
    };
    try {
      const here = await this.#parts.door.connect(`/bridge/${encodeURIComponent(this.#parts.name)}`, hear);
      if (this.#there !== there) return here.terminate();
      this.#setState({ kind: "exchanging" });
      this.#unanswered = setTimeout(() => this.#lost(here, `the other server: ${SILENT}`), ANSWER_MS);
      for (const frame of this.#early.splice(0)) this.#hear("there", frame);
    } catch (error) {
      if (error instanceof YarrowError && error.code === "YARROW_NAME_INVALID") return this.#fail(0, error.message);
      this.#lost(there.webSocket, `the peer: ${error instanceof Error ? error.message : String(error)}`);
    }
  }

  /** A server whose machine is gone says no goodbye. */
  #keepAlive(there: WebSocket): void {
    let heard = true;
    const hear = (): void => void (heard = true);
    there.on("message", hear).on("pong", hear);
    clearInterval(this.#heartbeat);
    this.#heartbeat = setInterval(() => {
      if (!heard) there.terminate();
      else if (there.readyState === WebSocket.OPEN) there.ping();
      heard = false;
    }, SILENT_MS);
  }

  #hear(from: Side, frame: Uint8Array): void {
    const [here, there] = [this.#here, this.#there];
    if (here === undefined || there === undefined) return;
    try {
      const sync = readSyncFrame(frame);
      if (sync?.kind === "question") this.#noteQuestion(from, frame);
      else if (sync !== undefined) {
        if (this.#isEcho(from, sync)) return;
        this.#note(from, sync);
      }
    } catch {
      return this.#lost(here, `${from === "here" ? "the peer" : "the other server"} says what is no message of Yjs`);
    }
    const to = from === "here" ? there : here;
    to.send(frame);
    const unsent = (from === "here" ? there.webSocket : here).bufferedAmount;
    if (unsent > UNSENT_BYTES_MAX)
      this.#lost(here, `${from === "here" ? "the other server" : "the peer"} reads too slowly`);
  }

  /** What the other server has goes to the peer, which then asks in turn: so both answer anew. */
  #noteQuestion(from: Side, frame: Uint8Array): void {
    if (from === "here") this.#question = frame;
    else this.#answers.clear();
  }

  /** Both servers tell an edit to its author, too. */
  #isEcho(from: Side, { kind, bytes }: SyncFrame): boolean {
    if (kind !== "edit") return false;
    const digest = createHash("sha1").update(bytes).digest("base64");
    if (this.#echoes[from].delete(digest)) return true;
    const echoes = this.#echoes[from === "here" ? "there" : "here"];
    echoes.add(digest);
    for (const oldest of echoes) {
      if (echoes.size <= ECHOES_MAX) break;
      echoes.delete(oldest);
    }
    return false;
  }

  #note(from: Side, { kind, bytes }: SyncFrame): void {
    const clocks = clocksOf(bytes);
    let isNew = kind === "edit" && clocks.size === 0;
    for (const [client, clock] of clocks) {
      if (clock <= (this.#clocks.get(client) ?? 0)) continue;
      this.#clocks.set(client, clock);
      isNew = true;
    }
    if (isNew) this.#parts.passed(from === "here" ? "there" : "here", kind === "answer" || this.#isSettled);
    if (kind === "edit") return this.#compareSoon();
    this.#lacked = isNew || (this.#lacked && this.#answers.size > 0);
    this.#answers.set(from, bytes);
    if (this.#answers.size === 2) this.#compare();
  }

  #compare(): void {
    clearTimeout(this.#unanswered);
    const isEqual = this.#isSettled && (this.#isEqual() || (this.#isBusy && !this.#lacked));
    this.#answers.clear();
    if (isEqual) {
      this.#differed = 0;
      return this.#setState({ kind: "equal" });
    }
    this.#differed += 1;
    // What was on its way when they were asked has arrived by the next time.
    if (this.#differed > 1) this.#setState({ kind: "exchanging" });
    this.#compareSoon();
  }

  #isEqual(): boolean {
    const [here = NOTHING, there = NOTHING] = [this.#answers.get("here"), this.#answers.get("there")];
    return clocksOf(here).size === 0 && clocksOf(there).size === 0 && deletionsOf(here) === deletionsOf(there);
  }

  #compareSoon(): void {
    clearTimeout(this.#unanswered);
    clearTimeout(this.#quiet);
    this.#busySince ??= performance.now();
    const leftMs = this.#busySince + BUSY_MS - performance.now();
    this.#quiet = setTimeout(
      () => {
        this.#busySince = undefined;
        this.#isBusy = leftMs < QUIET_MS;
        if (!this.#isSettled) this.#parts.settled();
        this.#isSettled = true;
        this.#againMs = AGAIN_MS;
        this.#there?.ask(this.#question);
        // Where no answer comes, it is asked again.
        this.#unanswered = setTimeout(() => this.#compareSoon(), ANSWER_MS);
      },
      Math.max(0, Math.min(QUIET_MS, leftMs)),
    );
  }

  #lost(side: WebSocket, reason: string): void {
    if (this.#closed || (side !== this.#here && side !== this.#there?.webSocket)) return;
    this.#leave();
    this.#setState({ kind: "connecting", reason });
    this.#again = setTimeout(() => this.#open(), this.#againMs);
    this.#againMs = Math.min(2 * this.#againMs, AGAIN_MS_MAX);
  }

  #fail(code: number, reason: string): void {
    this.#leave();
    // What was deleted may be begun anew.
    if (code === CLOSE_DELETED) this.#parts.settled();
    this.#setState({ kind: "failed", reason });
  }

  #leave(): void {
    const sides = [this.#here, this.#there?.webSocket];
    this.#here = undefined;
    this.#there = undefined;
    this.#early = [];
    this.#answers.clear();
    for (const echoes of Object.values(this.#echoes)) echoes.clear();
    clearTimeout(this.#quiet);
    this.#busySince = undefined;
    this.#differed = 0;
    clearTimeout(this.#unanswered);
    this.#isSettled = false;
    clearTimeout(this.#again);
    clearInterval(this.#heartbeat);
    for (const side of sides) {
      if (side?.readyState === WebSocket.CONNECTING) side.terminate();
      else side?.close(CLOSE_NORMAL);
    }
  }

  #setState(state: DocumentState): void {
    if (state.kind === this.state.kind && state.reason === this.state.reason) return;
    this.state = state;
    this.#parts.changed();
  }

  close(): void {
    this.#closed = true;
    this.#leave();
  }
}

function closing(code: number, reason: Buffer): string {
  return reason.length > 0 ? reason.toString() : `it closed the connection (${code})`;
}
