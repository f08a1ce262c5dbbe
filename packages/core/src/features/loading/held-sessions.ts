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
 * 4. If the peer has the document and no session has it open, only the frames wait, and briefly, for a reload. None is
 *    discarded unless the application refuses the document.
 */
import { buildBinaryFrame } from "@yarrow/relay";
import type { SessionEvent } from "@yarrow/relay";
import type { SubscriberId } from "@yarrow/replica";
import { CLOSE_DENIED, CLOSE_TRY_LATER } from "../../sessions/rejections.ts";
import { isRefusal } from "./hook-calls.ts";
import { LOAD_BUFFER_BYTES_MAX, LOAD_KEEPALIVE_MS, LOAD_SESSION_BYTES_MAX } from "./load-limits.ts";
import type { Loader } from "./loader.ts";

/** The engine's inputs for sessions. */
export interface SessionInput {
  readonly submit: (event: SessionEvent) => void;
  readonly receive: (event: SessionEvent, bytes: number) => void;
}

export interface HeldSessionsParts extends SessionInput {
  readonly loader: () => Pick<Loader, "isNeededToEdit" | "isJoining" | "loadToEdit" | "reloader">;
  /** Writes a WebSocket frame at once. */
  readonly send: (session: SubscriberId, frame: Uint8Array) => void;
  readonly close: (session: SubscriberId, code: number, reason: string) => void;
}

interface Held {
  readonly name: string;
  readonly events: SessionEvent[];
  bytes: number;
  isLoading: boolean;
  /** The engine already knows the session. */
  readonly isReload: boolean;
  /** The client is `@yarrow/client`, which leaves a peer that is silent for a few seconds. */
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
  /** The sessions that have got past the wait, by name and the other way round. */
  readonly #open = new Map<string, Set<SubscriberId>>();
  readonly #names = new Map<SubscriberId, string>();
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
      if (event.isBridge === true) return false;
      const { session, name } = event;
      const isReload = !this.#parts.loader().isNeededToEdit(name);
      const needsKeepalive = event.backsOff === true && event.acknowledges !== true;
      this.#held.set(session, {
        name,
        events: isReload ? [] : [event],
        bytes: 0,
        isLoading: false,
        isReload,
        needsKeepalive,
      });
      return !isReload;
    }
    if (!("session" in event)) return false;
    const { session } = event;
    const held = this.#held.get(session);
    if (event.type === "session-closed") {
      if (held?.isReload) this.#admit(session);
      this.#take(session);
      this.#leave(session);
      return held?.isReload === false;
    }
    if (held === undefined) return false;
    if (event.type === "session-frame") return this.#buffer(session, held, event.bytes);
    if (held.events.length === 0) return false;
    held.events.push(event);
    return true;
  }

  /** Returns false if the session no longer waits, so that the frame goes to the engine. */
  #buffer(session: SubscriberId, held: Held, frame: Uint8Array): boolean {
    const bytes = frame.length + FRAME_OVERHEAD_BYTES;
    const isFull = held.bytes + bytes > LOAD_SESSION_BYTES_MAX || this.#bytes + bytes > LOAD_BUFFER_BYTES_MAX;
    const waits = held.isLoading || this.#begin(session, held);
    if (held.isReload && (isFull || !waits)) {
      this.#admit(session);
      return false;
    }
    if (isFull) {
      this.#turnAway(session, CLOSE_TRY_LATER, "too much data was sent while the document was loading; try again");
      return true;
    }
    // Copied, because a view would keep the socket's whole chunk in memory.
    held.events.push({ type: "session-frame", session, bytes: new Uint8Array(frame) });
    held.bytes += bytes;
    this.#bytes += bytes;
    return true;
  }

  /** Returns false if there is nothing to wait for. */
  #begin(session: SubscriberId, held: Held): boolean {
    const { name, isReload } = held;
    const loader = this.#parts.loader();
    const reload = isReload && !this.#open.has(name) ? loader.reloader.reload(name) : undefined;
    if (isReload && reload === undefined) return false;
    held.isLoading = true;
    // A refusal can arrive after the wait has ended.
    reload?.done.catch(({ message }: Error) => {
      for (const admitted of [...(this.#open.get(name) ?? [])]) {
        this.#leave(admitted);
        this.#parts.close(admitted, CLOSE_DENIED, message);
      }
    });
    const keepAlive = (): void => {
      if (!loader.isJoining) this.#parts.send(session, KEEPALIVE);
    };
    if (held.needsKeepalive) held.keepalive = setInterval(keepAlive, LOAD_KEEPALIVE_MS).unref();
    (reload?.ready ?? loader.loadToEdit(name)).then(
      () => this.#admit(session),
      (error: unknown) => {
        if (isRefusal(error)) this.#turnAway(session, CLOSE_DENIED, error.message);
        else this.#turnAway(session, CLOSE_TRY_LATER, "the document could not be loaded; try again later");
      },
    );
    return true;
  }

  #admit(session: SubscriberId): void {
    const held = this.#take(session);
    if (held === undefined) return;
    this.#names.set(session, held.name);
    this.#open.getOrInsertComputed(held.name, () => new Set()).add(session);
    for (const event of held.events) this.#parts.submit(event);
  }

  #leave(session: SubscriberId): void {
    const name = this.#names.get(session);
    if (name === undefined) return;
    this.#names.delete(session);
    const sessions = this.#open.get(name)!;
    sessions.delete(session);
    if (sessions.size === 0) this.#open.delete(name);
  }

  /** Discards the frames that have waited. The engine ignores the later events of a session that it has not seen open. */
  #turnAway(session: SubscriberId, code: number, reason: string): void {
    if (this.#take(session) !== undefined) this.#parts.close(session, code, reason);
  }

  #take(session: SubscriberId): Held | undefined {
    const held = this.#held.get(session);
    this.#held.delete(session);
    clearInterval(held?.keepalive);
    this.#bytes -= held?.bytes ?? 0;
    return held;
  }
}
