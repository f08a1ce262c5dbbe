/** What worker threads use of this feature. */
export { capture, captureState } from "./version-tasks.ts";
