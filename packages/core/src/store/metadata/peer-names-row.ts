/** The names of other peers, as one value in `meta`. They are only labels, and are learned again with the next link. */
import type { PeerId } from "@yarrow/protocol";
import type { Connection } from "../connections/connection.ts";

const KEY = "peer_names";

type NamedPeer = readonly [peerId: PeerId, name: string];

export class PeerNamesRow {
  readonly #connection: Connection;

  constructor(connection: Connection) {
    this.#connection = connection;
  }

  /** Empty if the value is damaged. */
  read(): NamedPeer[] {
    const stored = this.#connection.meta.read(KEY);
    try {
      return Object.entries(JSON.parse(stored ?? "{}") as Record<PeerId, string>) as [PeerId, string][];
    } catch {
      return [];
    }
  }

  /** Stores the names with the engine's next step. A failure loses only labels, and the engine reports its cause. */
  write(names: readonly NamedPeer[]): void {
    const connection = this.#connection;
    const value = JSON.stringify(Object.fromEntries(names));
    connection.syncs.write(() => connection.transaction(() => connection.meta.write(KEY, value))).catch(() => {});
  }
}
