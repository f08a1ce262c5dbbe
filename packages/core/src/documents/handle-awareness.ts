/**
 * Awareness (presence) for an embedded document handle. It joins the relay as a session without a socket, so it sees
 * browsers on all peers and is seen by them under the usual rules.
 *
 * The session sends the Y.Doc's state vector to keep the initial sync small, and ignores all content messages, because
 * the handle receives the content separately.
 */
import { awarenessMessage, awarenessOf, stateVectorMessage } from "@yarrow/relay";
import { Awareness, applyAwarenessUpdate, encodeAwarenessUpdate, removeAwarenessStates } from "y-protocols/awareness";
import * as Y from "yjs";
import { clearTimeout, setTimeout } from "../base/time/background.ts";
import type { VirtualSession } from "../sessions/session-sockets.ts";

/** The delay before reconnecting after the peer has closed the session. */
const AGAIN_MS = 1_000;

export interface AwarenessHost {
  readonly openVirtual: (name: string, heard: (frame: Uint8Array) => void, closed: () => void) => VirtualSession;
  onListenerError(error: unknown, where: string): void;
}

export class HandleAwareness {
  readonly awareness: Awareness;
  readonly #host: AwarenessHost;
  readonly #name: string;
  #line: VirtualSession | undefined;
  #again: NodeJS.Timeout | undefined;
  /**
   * Whether the program has set a local state. Until then it is not announced, so it does not appear as a nameless
   * user.
   */
  #isShown = false;

  constructor(host: AwarenessHost, name: string, doc: Y.Doc) {
    this.#host = host;
    this.#name = name;
    this.awareness = new Awareness(doc);
    // Watching awareness must not keep the process alive.
    (this.awareness._checkInterval as NodeJS.Timeout).unref();
    this.awareness.on("update", ({ added, updated, removed }: Record<"added" | "updated" | "removed", number[]>) => {
      if ([...added, ...updated, ...removed].includes(this.awareness.clientID)) this.#say();
    });
    this.#open();
  }

  /** Moves to the handle's new Y.Doc, which has a new client id, and announces the local state again. */
  moveTo(doc: Y.Doc): HandleAwareness {
    const state = this.awareness.getLocalState();
    this.end();
    const next = new HandleAwareness(this.#host, this.#name, doc);
    if (this.#isShown) next.awareness.setLocalState(state);
    return next;
  }

  /** Leaves the document and stops receiving other clients' states. */
  end(): void {
    clearTimeout(this.#again);
    this.#line?.close();
    this.#line = undefined;
    this.#guard(() => this.awareness.destroy());
    // If a listener threw, `destroy` stopped halfway, and destroying the Y.Doc would run it again.
    this.awareness._observers.clear();
    clearInterval(this.awareness._checkInterval as NodeJS.Timeout);
  }

  #open(): void {
    const line = this.#host.openVirtual(
      this.#name,
      (frame) => this.#hear(frame),
      () => this.#onClosed(),
    );
    this.#line = line;
    line.say(stateVectorMessage(Y.encodeStateVector(this.awareness.doc)));
    if (this.#isShown) this.#say();
  }

  #say(): void {
    const state = this.awareness.getLocalState();
    this.#isShown ||= state === null || Object.keys(state).length > 0;
    const { clientID } = this.awareness;
    if (this.#isShown) this.#line?.say(awarenessMessage(encodeAwarenessUpdate(this.awareness, [clientID])));
  }

  #hear(frame: Uint8Array): void {
    const update = awarenessOf(frame);
    if (update !== undefined) this.#guard(() => applyAwarenessUpdate(this.awareness, update, this));
  }

  /** The peer closed the session, as it might close a browser's. */
  #onClosed(): void {
    this.#line = undefined;
    const others = [...this.awareness.getStates().keys()].filter((clientId) => clientId !== this.awareness.clientID);
    this.#guard(() => removeAwarenessStates(this.awareness, others, this));
    this.#again = setTimeout(() => this.#open(), AGAIN_MS).unref();
  }

  /** Runs a change that calls the program's listeners, which may throw. */
  #guard(change: () => void): void {
    try {
      change();
    } catch (error) {
      this.#host.onListenerError(error, `an awareness listener of document ${this.#name}`);
    }
  }
}
