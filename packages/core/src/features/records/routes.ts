/** What the routes use of this feature. It loads with the HTTP API. */
export { countRecords } from "./count-records.ts";
export { exportKeys } from "./export-keys.ts";
