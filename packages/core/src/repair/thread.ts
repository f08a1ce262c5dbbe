/** What worker threads use of this feature. */
export { checkFile } from "./file-check.ts";
export type { FileCheckJob } from "./file-check.ts";
export { repairFolder } from "./repair-folder.ts";
export type { RepairJob } from "./repair-folder.ts";
