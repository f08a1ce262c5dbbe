/** Messages from the query process to the peer. */
import type { QueryOutcome } from "./run-query.ts";

/** A query is answered with its rows, and then with its outcome. */
export type QueryAnswer =
  | Buffer
  | {
      readonly outcome: QueryOutcome;
      /** The process has grown large, and must be ended. */
      readonly isSpent: boolean;
    };
