/**
 * Records in `meta` that this peer has created its cluster in an empty folder, so that no restore has made it, and which
 * clusters' records devices have since brought into it. The value names the cluster, because a backup takes it along.
 */
import type { ClusterId } from "@yarrow/protocol";
import type { Connection } from "../connections/connection.ts";

const KEY = "refills";

/** A collection's prefix, and the tag of the cluster from which a device had its records. */
export type Refill = readonly [prefix: string, cluster: string];

export class RefillMark {
  readonly #connection: Connection;

  constructor(connection: Connection) {
    this.#connection = connection;
  }

  /** Undefined if the cluster was not created here, or the value is damaged. */
  read(clusterId: ClusterId | undefined): readonly Refill[] | undefined {
    const stored = this.#connection.meta.read(KEY);
    try {
      const [owner, ...refills] = JSON.parse(stored ?? "") as [ClusterId, ...Refill[]];
      return owner === clusterId ? refills : undefined;
    } catch {
      return undefined;
    }
  }

  write(clusterId: ClusterId, refills: readonly Refill[]): void {
    const connection = this.#connection;
    connection.transaction(() => connection.meta.write(KEY, JSON.stringify([clusterId, ...refills])));
  }
}
