/**
 * A proxy for one document between the two servers. It forwards frames unchanged, so each server syncs with the other
 * as it would with a client. The bridge stores nothing and therefore cannot lose anything.
 *
 * 1. Frames from one side are queued in order until the other is connected. If either side disconnects, both
 *    connections are reopened and the handshake is repeated.
 * 2. The sides are equal when each has answered the other's SyncStep1 ("question") with nothing new. After changes, the
 *    handshake is repeated once the document has been idle for a second, which also repairs any loss. If users never
 *    pause, it is repeated anyway, and edits in transit count as delivered.
 */
import { createHash } from "node:crypto";
import { YarrowError, messageOf } from "@yarrow/core/command";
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
import type { ServerConnection, OtherServer } from "./other-server.ts";
import type { PeerClient } from "./peer-client.ts";
import { clocksOf, deletionsOf, readSyncFrame } from "./sync-frame.ts";
import type { SyncFrame } from "./sync-frame.ts";

type Side = "here" | "there";

export interface BridgedDocumentParts {
  readonly name: string;
  readonly server: OtherServer;
  /** The document's name or path on the other server. */
  readonly path: string;
  readonly peer: PeerClient;
  readonly changed: () => void;
  /**
   * An edit was forwarded. `isRecent` is false if it may be stored content that the other server sent as an update
   * while loading.
   */
  readonly passed: (to: Side, isRecent: boolean) => void;
  /** The other server has been idle for a second, so it has finished loading whatever it has. */
  readonly settled: () => void;
}

/** For `connecting`, `reason` is the last error, if any. `failed` is permanent. */
export interface DocumentState {
  readonly kind: "connecting" | "exchanging" | "equal" | "failed";
  readonly reason?: string;
}

const SILENT = "no response for this document; check --kind";
const CLOSE_NORMAL = 1000;
const CLOSE_DELETED = 4404;
const NOTHING = new Uint8Array([0, 0]);

export class BridgedDocument {
  readonly #parts: BridgedDocumentParts;
  state: DocumentState = { kind: "connecting" };
  #there: ServerConnection | undefined;
  #here: WebSocket | undefined;
  /** Frames from the other server that arrived before the peer was connected. */
  #early: Uint8Array[] = [];
  /** Each side's SyncStep2 in the current comparison. */
  readonly #answers = new Map<Side, Uint8Array>();
  /** The peer's latest SyncStep1. */
  #question: Uint8Array | undefined;
  /** The highest clock of each client that has passed in either direction. */
  readonly #clocks = new Map<number, number>();
  /** Hashes of the updates sent to each side, to recognise their echoes. */
  readonly #echoes: Readonly<Record<Side, Set<string>>> = { here: new Set(), there: new Set() };
  /** Timer for the next comparison. */
  #quiet: NodeJS.Timeout | undefined;
  /** Start of the current run of edits without a one-second pause. */
  #busySince: number | undefined;
  /** Users were editing when the current comparison began, so edits were in transit. */
  #isBusy = false;
  /** A SyncStep2 in the current comparison contained updates that had not been forwarded before. */
  #lacked = false;
  /** Consecutive comparisons that found a difference. */
  #differed = 0;
  /**
   * Set after the first idle second, or a long busy period. Until then, the other server may still be loading the
   * document.
   */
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

  async #openHere(there: ServerConnection): Promise<void> {
    const hear = (here: WebSocket): void => {
      // The other server may have disconnected while this connection was queued.
      if (this.#there === there) this.#here = here;
      here.on("message", (frame: Buffer) => {
        if (this.#here === here) this.#hear("here", frame);
      });
      here.on("error", () => undefined);
      here.on("close", (code, reason) => {
        // These codes are permanent, as they are for a browser.
        if (this.#here === here && code >= 4400 && code < 4500) this.#fail(code, reason.toString());
        else this.#lost(here, `the peer: ${closing(code, reason)}`);
      });
    };
    try {
      const here = await this.#parts.peer.connect(`/bridge/${encodeURIComponent(this.#parts.name)}`, hear);
      if (this.#there !== there) return here.terminate();
      this.#setState({ kind: "exchanging" });
      this.#unanswered = setTimeout(() => this.#lost(here, `the other server: ${SILENT}`), ANSWER_MS);
      for (const frame of this.#early.splice(0)) this.#hear("there", frame);
    } catch (error) {
      if (error instanceof YarrowError && error.code === "YARROW_NAME_INVALID") return this.#fail(0, error.message);
      this.#lost(there.webSocket, `the peer: ${messageOf(error)}`);
    }
  }

  /** Heartbeat: detects a server that vanished without closing the connection. */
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
      return this.#lost(here, `${from === "here" ? "the peer" : "the other server"} sent an invalid Yjs message`);
    }
    const to = from === "here" ? there : here;
    to.send(frame);
    const unsent = (from === "here" ? there.webSocket : here).bufferedAmount;
    if (unsent > UNSENT_BYTES_MAX)
      this.#lost(here, `${from === "here" ? "the other server" : "the peer"} reads too slowly`);
  }

  /** The other server's SyncStep1 starts a comparison: the peer replies with its own, so both sides answer again. */
  #noteQuestion(from: Side, frame: Uint8Array): void {
    if (from === "here") this.#question = frame;
    else this.#answers.clear();
  }

  /** Whether a frame is an echo. Both servers send each edit back to its author. */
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
    // One difference may be an edit in transit, which has arrived by the next comparison.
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
        // Retry if no answer arrives.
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
    // Stop delaying clients, because a deleted document may be created again.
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
  return reason.length > 0 ? reason.toString() : `connection closed (${code})`;
}
