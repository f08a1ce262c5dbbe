/** How close documents are to their limits. */
export { LimitWatch } from "./limit-watch.ts";
export { LIMIT_NAMES } from "./gauge.ts";
export { WATCHED_DOCUMENTS_MAX } from "./limit-watch.ts";
export type { Usage } from "./top-report.ts";
