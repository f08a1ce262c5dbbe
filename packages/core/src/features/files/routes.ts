/** What the routes use of this feature. It loads with the HTTP API. */
export { fatesUnder, stampOf } from "./copy-fates.ts";
export { ResumableError } from "./resumable-uploads.ts";
