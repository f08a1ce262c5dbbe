/** What the routes use of this feature. It loads with the HTTP API. */
export { joinWrites } from "./join-writes.ts";
export { withoutPositions } from "./pull/changed-names.ts";
export { TooManyRecordsError } from "./pull/compare.ts";
export { pull } from "./pull/pull.ts";
export { contentLength, readRecords } from "./read-records.ts";
export { admitRefill } from "./refill.ts";
export { writeRecord } from "./write-record.ts";
