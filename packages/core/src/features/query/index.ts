/** SQL queries, search, and the projection that they read. */
import type { Erasures } from "../../documents/erasures.ts";
import type { Kernel } from "../../documents/kernel.ts";
import { Queries } from "./queries.ts";
import type { QueriesOptions } from "./queries.ts";

interface Uses extends Pick<QueriesOptions, "peer"> {
  readonly options: Pick<QueriesOptions, "folder" | "indexes" | "config" | "ephemeral"> & {
    readonly query: boolean | undefined;
  };
  readonly erasures: Erasures;
}

export function createQueries(kernel: Kernel, { options, peer, erasures }: Uses): Queries {
  const hasArrived = (): boolean => kernel.replica.notYet() === undefined;
  const queries = new Queries({ ...options, ...kernel, enabled: options.query, hasArrived, peer });
  erasures.register({ kind: "scrubbed", scrub: () => queries.wipe() });
  return queries;
}
