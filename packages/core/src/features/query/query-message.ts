/** Messages from the query process to the peer. */
import type { QueryOutcome } from "./run-query.ts";

/** The JSON line that precedes the rows of a result. */
export interface QueryReplyHead {
  readonly outcome: QueryOutcome;
  readonly bytes: number;
  /** The process exits after this result and must not be given another query. */
  readonly last: boolean;
}
