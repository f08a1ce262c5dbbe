/** How close documents are to their limits. */
export { LimitWatch } from "./limit-watch.ts";
