/** Finds damage in the database, and reports repairs and losses. */
export { FileWatch } from "./file-watch.ts";
export { LossWatch } from "./loss-watch.ts";
export { openRepaired } from "./open-repaired.ts";
export { readRepairRecord } from "./repair-record.ts";
export { RepairWatch } from "./repair-watch.ts";
