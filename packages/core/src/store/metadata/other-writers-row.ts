/** The other writers whose searches for conflicts this one relies on. It is kept in `meta`, so it rolls back with the log. */
import type { PeerId } from "@yarrow/protocol";
import type { AwaitedWriters, OtherWritersStore } from "@yarrow/replica";
import type { Connection } from "../connections/connection.ts";

const KEY = "other_writers";
const ENTRY = /([0-9a-f]{32}):(\d{1,15})/g;

export class OtherWritersRow implements OtherWritersStore {
  readonly #connection: Connection;

  constructor(connection: Connection) {
    this.#connection = connection;
  }

  read(): AwaitedWriters | undefined {
    const stored = this.#connection.meta.read(KEY);
    if (stored === undefined) return undefined;
    return new Map(Array.from(stored.matchAll(ENTRY), ([, id, through]) => [id as PeerId, Number(through)]));
  }

  write(awaited: AwaitedWriters): void {
    const value = Array.from(awaited, ([id, through]) => `${id}:${through}`).join(",");
    this.#connection.writeWithNext(() => this.#connection.meta.write(KEY, value));
  }
}
