/**
 * Records the `keepDeleted` setting in `meta`. Exports read it, because they run without the peer's options. The peer
 * reads it to learn whether snapshots from earlier runs may contain deleted content.
 */
import type { KeepDeletedState } from "@yarrow/replica";
import type { Connection } from "../connections/connection.ts";

const KEY = "keep_deleted";

export class KeepDeletedMark {
  readonly #connection: Connection;
  #state: KeepDeletedState;

  constructor(connection: Connection) {
    this.#connection = connection;
    const stored = connection.meta.read(KEY);
    this.#state = stored === undefined ? "never" : stored === "now" ? "now" : "formerly";
  }

  get state(): KeepDeletedState {
    return this.#state;
  }

  record(enabled: boolean): void {
    if (enabled === (this.#state === "now")) return;
    this.#state = enabled ? "now" : "formerly";
    this.#connection.writeWithNext(() => this.#connection.meta.write(KEY, this.#state));
  }
}
