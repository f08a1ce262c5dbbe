/** Finds damage in the database, and reports repairs and losses. */
import type { Erasures } from "../documents/erasures.ts";
import type { Kernel } from "../documents/kernel.ts";
import { FileWatch } from "./file-watch.ts";
import type { FileWatchParts } from "./file-watch.ts";
import { LossWatch } from "./loss-watch.ts";
import { RepairWatch } from "./repair-watch.ts";

export { openRepaired } from "./open-repaired.ts";
export { readRepairRecord } from "./repair-record.ts";

export interface Damage {
  readonly repairs: RepairWatch;
  readonly losses: LossWatch;
  readonly fileCheck: FileWatch;
}

interface Uses extends Pick<FileWatchParts, "options" | "hosting"> {
  readonly erasures: Erasures;
}

export function createDamageWatches(kernel: Kernel, { erasures, ...uses }: Uses): Damage {
  const { store, problems } = kernel;
  const repairs = new RepairWatch(kernel);
  erasures.register({ kind: "discarded", discard: () => (store.isErasing ? repairs.erased() : undefined) });
  return { repairs, losses: new LossWatch(store, problems), fileCheck: new FileWatch({ ...kernel, ...uses }) };
}
