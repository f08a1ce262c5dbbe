/**
 * The event emitter for an embedding program's listeners. A listener that throws or rejects is reported, and affects
 * neither the peer nor other listeners.
 */
import { YarrowError } from "@yarrow/protocol";
import type { InternalEvents } from "../api/internal.ts";
import { hookErrorLine } from "../base/monitoring/hook-errors.ts";
import { withError } from "../base/monitoring/log.ts";
import type { LogLine } from "../base/monitoring/log.ts";

type Listener<K extends keyof InternalEvents> = (value: InternalEvents[K]) => unknown;

export class PeerListeners {
  readonly #log: (line: LogLine) => void;
  readonly #listeners: { readonly [K in keyof InternalEvents]: Set<Listener<K>> } = {
    fact: new Set(),
    failed: new Set(),
    closed: new Set(),
    "session-opened": new Set(),
    "session-closed": new Set(),
    stateless: new Set(),
    conflict: new Set(),
    space: new Set(),
  };

  constructor(log: (line: LogLine) => void) {
    this.#log = log;
  }

  /** Returns a function that removes the listener. Errors: YARROW_CONFIG_INVALID. */
  add<K extends keyof InternalEvents>(event: K, listener: Listener<K>): () => void {
    if (!Object.hasOwn(this.#listeners, event)) {
      const events = Object.keys(this.#listeners).filter((name) => name !== "fact");
      throw new YarrowError("YARROW_CONFIG_INVALID", `peer.on has no event ${JSON.stringify(event)}`, {
        hint: `Its events are ${events.join(", ")}. To follow changes of documents, use peer.changes or peer.consume.`,
      });
    }
    const listeners: Set<Listener<K>> = this.#listeners[event];
    listeners.add(listener);
    return () => listeners.delete(listener);
  }

  emit<K extends keyof InternalEvents>(event: K, value: InternalEvents[K]): void {
    const listeners: Set<Listener<K>> = this.#listeners[event];
    for (const listener of listeners) {
      try {
        const result = listener(value);
        if (result instanceof Promise) result.catch((error: unknown) => this.report(error, `a listener of "${event}"`));
      } catch (error) {
        this.report(error, `a listener of "${event}"`);
      }
    }
  }

  /**
   * Reports an exception from the embedder's code that has no caller to propagate to, in the log and as a process
   * warning.
   */
  report(error: unknown, where: string): void {
    const line = hookErrorLine({ level: "error", message: `${where} threw`, fields: {} }, error);
    const stack = String(line.fields["stack"]);
    // Programs read the stack of a listener's error from the field `error`.
    this.#log(withError({ ...line, fields: { error: stack, stack } }, error));
    process.emitWarning(`${where} threw: ${stack}`, "YarrowListenerWarning");
  }
}
