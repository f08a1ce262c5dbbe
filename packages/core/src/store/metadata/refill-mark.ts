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
    const stored = this.#connection.query<[string]>(`SELECT value FROM meta WHERE key = '${KEY}'`).get()?.[0];
    try {
      const [owner, ...refills] = JSON.parse(stored ?? "") as [ClusterId, ...Refill[]];
      return owner === clusterId ? refills : undefined;
    } catch {
      return undefined;
    }
  }

  write(clusterId: ClusterId, refills: readonly Refill[]): void {
    const connection = this.#connection;
    const sql = `INSERT INTO meta (key, value) VALUES ('${KEY}', ?) ON CONFLICT DO UPDATE SET value = excluded.value`;
    connection.transaction(() => connection.command(sql).run(JSON.stringify([clusterId, ...refills])));
  }
}
