/**
 * Daily limits on revocations, for one peer and space. Operators have a quota that no user can touch. Users share
 * another, of which each can take only a part of what is left, so that busy users cannot exhaust it for the others.
 */
import { YarrowError } from "@yarrow/protocol";
import type { Revocation } from "../../auth/revocation-list.ts";

/** Records per day from operators, and from users whose revocations are not confined to some documents. */
const OPERATOR_RECORDS_MAX = 10_000;
/** Units per day that users share. */
const SHARED_UNITS = 50_000;
/** A user may have used one part in this many of the units that are left. A single user thus gets 10,000. */
const SHARE_DIVISOR = 4;
/** Units per day that a user gets although the shared ones have run out. */
const USER_UNITS_MIN = 10;
/** Units per day for all users together. It keeps their document below the size limit. */
const ALL_USERS_UNITS_MAX = 60_000;
/** A user's record costs one unit for each started block of this size. */
const UNIT_BYTES = 256;

/** The use of one day's document. It holds the records either of operators or of users. */
export class Quota {
  readonly #byUser = new Map<string, number>();
  readonly #earlier: Quota | undefined;
  #total: number;

  /** Continues from the counts of `earlier`, without changing them. */
  constructor(earlier?: Quota) {
    this.#earlier = earlier;
    this.#total = earlier === undefined ? 0 : earlier.#total;
  }

  /** Returns the error for a record that does not fit. */
  refusal({ by }: Revocation): YarrowError | undefined {
    if (by === undefined) {
      if (this.#total < OPERATOR_RECORDS_MAX) return undefined;
      return tooMany(`this peer has reached its limit of ${OPERATOR_RECORDS_MAX} revocations per day`);
    }
    const share = Math.max(USER_UNITS_MIN, (SHARED_UNITS - this.#total) / SHARE_DIVISOR);
    if (this.#usedBy(by) < share && this.#total < ALL_USERS_UNITS_MAX) return undefined;
    return tooMany("you have used your share of this peer's revocations for today");
  }

  count(record: Revocation): void {
    const { by } = record;
    const units = by === undefined ? 1 : Math.ceil(Buffer.byteLength(JSON.stringify(record)) / UNIT_BYTES);
    this.#total += units;
    if (by !== undefined) this.#byUser.set(by, this.#usedBy(by) + units);
  }

  #usedBy(user: string): number {
    return this.#byUser.get(user) ?? (this.#earlier === undefined ? 0 : this.#earlier.#usedBy(user));
  }
}

function tooMany(message: string): YarrowError {
  return new YarrowError("YARROW_REVOCATION_LIMIT", message, { hint: "Send further revocations to another peer." });
}
