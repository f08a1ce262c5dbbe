/** Gives a new peer a copy of this peer's databases. */
import type { Erasures } from "../documents/erasures.ts";
import type { Kernel } from "../documents/kernel.ts";
import type { Queries } from "../features/query/index.ts";
import { TransferGiver } from "./giver.ts";
import type { GiverParts } from "./giver.ts";

export type { TransferGiver } from "./giver.ts";
export { DECLINED, readRequest } from "./messages.ts";
export { clearStaging } from "./staging.ts";

interface Uses extends Pick<GiverParts, "options" | "credentials"> {
  readonly queries: Queries;
  readonly erasures: Erasures;
}

export function createTransfers(kernel: Kernel, { queries, erasures, ...uses }: Uses): TransferGiver {
  const giver = new TransferGiver({ ...kernel, ...uses, mayCopyProjection: () => queries.mayBeCopied });
  erasures.register({ kind: "discarded", discard: () => giver.stop("it is erasing a document") });
  return giver;
}
