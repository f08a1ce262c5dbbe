/** Which log rows this peer has received as a follower. It is kept in `meta`, so it rolls back with the log. */
import type { ArrivalSequence } from "@yarrow/replica";
import type { Connection } from "../connections/connection.ts";

/** The rows that a promoted peer had received as a follower, and has not finished with. */
export interface Inherited {
  readonly after: ArrivalSequence;
  readonly through: ArrivalSequence;
  /** The rows that arrived from this time on were the last ones. */
  readonly recentMs: number;
}

export interface Followed {
  /** The log position at which this peer became a follower. Undefined on a writer. */
  readonly followsAfter: ArrivalSequence | undefined;
  readonly inherited: Inherited | undefined;
}

const KEY = "followed";
const FORMAT = /^(\d{1,15})?(?:,(\d{1,15}),(\d{1,15}),(\d{1,15}))?$/;

export class FollowedMark {
  readonly #connection: Connection;

  constructor(connection: Connection) {
    this.#connection = connection;
  }

  read(): Followed {
    const stored = this.#connection.meta.read(KEY);
    const [, followsAfter, after, through, recentMs] = FORMAT.exec(stored ?? "") ?? [];
    return {
      followsAfter: followsAfter === undefined ? undefined : Number(followsAfter),
      inherited:
        after === undefined
          ? undefined
          : { after: Number(after), through: Number(through), recentMs: Number(recentMs) },
    };
  }

  /** Stores it with the next transaction, and so before any later row. */
  write({ followsAfter, inherited }: Followed): void {
    const rows = inherited === undefined ? [] : [inherited.after, inherited.through, inherited.recentMs];
    const value = [followsAfter ?? "", ...rows].join(",");
    this.#connection.writeWithNext(() => this.#connection.meta.write(KEY, value));
  }
}
