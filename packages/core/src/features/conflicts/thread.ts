/** What worker threads use of this feature. */
export { readRecorded, resolve } from "./open-conflicts.ts";
export { recordWrite } from "./record-write.ts";
