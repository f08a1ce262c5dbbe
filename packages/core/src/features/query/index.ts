/** SQL queries, search, and the projection that they read. */
import type { PeerOptions } from "../../api/options.ts";
import type { Erasures } from "../../documents/erasures.ts";
import type { Kernel } from "../../documents/kernel.ts";
import { Queries } from "./queries.ts";
import type { QueriesOptions } from "./queries.ts";

export { checkText } from "./check-search.ts";
export { checkIndexes, checkSort, checkWhere } from "./check-where.ts";
export { PROJECTION_FILE, PROJECTION_SCHEMA } from "./projection-schema.ts";
export { hasProjection, removeProjection, storedVersion } from "./projection-table.ts";
export type { Queries } from "./queries.ts";
export type { QueryAnswer } from "./query-message.ts";
export { Ranking } from "./ranking.ts";
export type { Order } from "./ranking.ts";
export type { CountedFind, SortedFind } from "./run-find.ts";
export { headOf, isLong, keyReaderOf } from "./sort-key.ts";
export type { Position } from "./sort-key.ts";
export { markUnfilled, readVersion } from "./text-indexes.ts";

interface Used extends Pick<QueriesOptions, "peer"> {
  readonly options: Pick<QueriesOptions, "folder" | "indexes" | "config" | "ephemeral"> & Pick<PeerOptions, "query">;
  readonly erasures: Erasures;
}

export function createQueries(kernel: Kernel, { options, peer, erasures }: Used): Queries {
  const hasArrived = (): boolean => kernel.replica.notYet() === undefined;
  const queries = new Queries({ ...options, ...kernel, enabled: options.query, hasArrived, peer });
  erasures.register({ kind: "scrubbed", scrub: () => queries.wipe() });
  return queries;
}
