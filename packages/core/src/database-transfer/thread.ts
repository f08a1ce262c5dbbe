/** What worker threads use of this feature. */
export { checkCopy } from "./check-copy.ts";
export type { CheckCopy } from "./check-copy.ts";
export { writeCopy } from "./write-copy.ts";
export type { WriteCopy } from "./write-copy.ts";
