/**
 * Holds client sessions back while their document is being loaded. It sits between the sockets and the engine, so it
 * covers every protocol and transport.
 *
 * Invariants
 * 1. The engine learns nothing of a session until its document is loaded. The client is therefore never shown an empty
 *    document, and its edits cannot create one.
 * 2. The frames of a session that closes while it waits are discarded. They were not acknowledged, and the client sends
 *    them again when it reconnects.
 * 3. The load starts with the first frame. Until then, the connection may turn out to carry other documents.
 */
import { buildBinaryFrame } from "@yarrow/relay";
import type { SessionEvent } from "@yarrow/relay";
import type { SubscriberId } from "@yarrow/replica";
import { CLOSE_TRY_LATER } from "../sessions/rejections.ts";
import { LOAD_BUFFER_BYTES_MAX, LOAD_KEEPALIVE_MS, LOAD_SESSION_BYTES_MAX } from "./load-limits.ts";
import type { Loader } from "./loader.ts";

/** The engine's inputs for sessions. */
export interface SessionInput {
  readonly submit: (event: SessionEvent) => void;
  readonly receive: (event: SessionEvent, bytes: number) => void;
}

export interface HeldSessionsParts extends SessionInput {
  readonly loader: () => Pick<Loader, "isNeeded" | "isJoining" | "load">;
  /** Writes a WebSocket frame at once. */
  readonly send: (session: SubscriberId, frame: Uint8Array) => void;
  readonly close: (session: SubscriberId, code: number, reason: string) => void;
}

interface Held {
  readonly name: string;
  readonly events: SessionEvent[];
  bytes: number;
  isLoading: boolean;
  /** The client is `@yarrow/core/client`, which leaves a peer that is silent for a few seconds. */
  readonly needsKeepalive: boolean;
  keepalive?: NodeJS.Timeout;
}

/** Estimated memory per buffered frame, in addition to its bytes. */
const FRAME_OVERHEAD_BYTES = 256;
/** An awareness message without states, which changes nothing. */
const KEEPALIVE = buildBinaryFrame(Uint8Array.of(1, 1, 0));

export class HeldSessions implements SessionInput {
  readonly #parts: HeldSessionsParts;
  readonly #held = new Map<SubscriberId, Held>();
  #bytes = 0;

  constructor(parts: HeldSessionsParts) {
    this.#parts = parts;
  }

  readonly submit: SessionInput["submit"] = (event) => {
    if (!this.#holds(event)) this.#parts.submit(event);
  };

  readonly receive: SessionInput["receive"] = (event, bytes) => {
    if (!this.#holds(event)) this.#parts.receive(event, bytes);
  };

  #holds(event: SessionEvent): boolean {
    if (event.type === "session-opened") {
      // A bridge imports another server's documents.
      if (event.isBridge === true || !this.#parts.loader().isNeeded(event.name)) return false;
      const needsKeepalive = event.backsOff === true && event.acknowledges !== true;
      this.#held.set(event.session, { name: event.name, events: [event], bytes: 0, isLoading: false, needsKeepalive });
      return true;
    }
    if (!("session" in event)) return false;
    const held = this.#held.get(event.session);
    if (held === undefined) return false;
    if (event.type === "session-closed") this.#take(event.session);
    else if (event.type === "session-frame") this.#buffer(event.session, held, event.bytes);
    else held.events.push(event);
    return true;
  }

  #buffer(session: SubscriberId, held: Held, frame: Uint8Array): void {
    const bytes = frame.length + FRAME_OVERHEAD_BYTES;
    if (!held.isLoading) void this.#load(session, held);
    held.isLoading = true;
    if (held.bytes + bytes > LOAD_SESSION_BYTES_MAX || this.#bytes + bytes > LOAD_BUFFER_BYTES_MAX)
      return this.#turnAway(session, "too much data was sent while the document was loading; try again");
    // Copied, because a view would keep the socket's whole chunk in memory.
    held.events.push({ type: "session-frame", session, bytes: new Uint8Array(frame) });
    held.bytes += bytes;
    this.#bytes += bytes;
  }

  async #load(session: SubscriberId, held: Held): Promise<void> {
    const loader = this.#parts.loader();
    const keepAlive = (): void => {
      if (!loader.isJoining) this.#parts.send(session, KEEPALIVE);
    };
    if (held.needsKeepalive) held.keepalive = setInterval(keepAlive, LOAD_KEEPALIVE_MS).unref();
    try {
      await loader.load(held.name);
    } catch {
      return this.#turnAway(session, "the document could not be loaded; try again later");
    }
    for (const event of this.#take(session)?.events ?? []) this.#parts.submit(event);
  }

  /** The engine ignores the session's later events, because it has never seen the session open. */
  #turnAway(session: SubscriberId, reason: string): void {
    if (this.#take(session) !== undefined) this.#parts.close(session, CLOSE_TRY_LATER, reason);
  }

  #take(session: SubscriberId): Held | undefined {
    const held = this.#held.get(session);
    this.#held.delete(session);
    clearInterval(held?.keepalive);
    this.#bytes -= held?.bytes ?? 0;
    return held;
  }
}
