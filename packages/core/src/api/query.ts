/** Public types: SQL queries. */

export interface QueryOptions {
  /**
   * The timeout in milliseconds, including time spent waiting; at most 60,000. By default a query waits up to a minute
   * for the projection to be built, and then has 5,000. The wait for this peer's recent writes does not count. It ends
   * after half of this time, or by default 30 seconds, and the query then runs without them. Before that, it waits up to
   * 30 seconds for writes whose indexing the peer has deferred. For a firm deadline, pass `AbortSignal.timeout(ms)` as
   * `signal`.
   */
  readonly timeoutMs?: number | undefined;
  /** A consistency token from `saved`. The query waits, within its timeout, until its result includes that write. */
  readonly waitFor?: string | undefined;
  /** The most rows to return. Default 1,000, at most 100,000. */
  readonly maxRows?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

export interface QueryResult {
  readonly columns: readonly string[];
  /** Each row has its values in column order. Integers beyond 2^53 are strings of digits, and blobs are Base64. */
  readonly rows: readonly (readonly QueryCell[])[];
  /** True if rows were left out because of `maxRows` or the 4 MiB limit on a result. */
  readonly truncated: boolean;
  /** How far the queried data lagged behind this replica when the query ran; 0 if it was up to date. */
  readonly projectionLagMs: number;
  /** An upper bound on this replica's replication lag, as in `status().lag`. Undefined if unknown. */
  readonly replicaLagMs: number | undefined;
  /** SQLite's execution time in milliseconds. */
  readonly ms: number;
}

export type QueryCell = string | number | null;

export interface QueryStatus {
  /**
   * The state of the projection, which is the index that queries read. `off`: disabled by option. `idle`: no query has
   * run yet. `building`: queries wait for it. `failing`: it keeps being retried, and the log has the cause.
   */
  readonly state: "off" | "idle" | "building" | "ready" | "failing";
  /** How far the projection lags behind the replica. Undefined unless it is ready. */
  readonly lagMs: number | undefined;
  /** From 0 to 1 while the projection is being built. */
  readonly progress: number | undefined;
}

export type QueryValue = string | number | boolean | null;

/**
 * A list for positional parameters (either `?` or `?1`, not both in one statement), or an object for `:name`, `@name`
 * and `$name`.
 */
export type QueryParams = readonly QueryValue[] | Readonly<Record<string, QueryValue>>;
