/** The `load` hook, which fetches documents from the application. */
export { HeldSessions } from "./held-sessions.ts";
export type { SessionInput } from "./held-sessions.ts";
export { isRefusal } from "./hook-calls.ts";
export type { FirstLoad, LoadHook, Storing } from "./hook-calls.ts";
export { onProgress } from "./load-progress.ts";
export { withWaiting } from "./loaded-update.ts";
export { Loader } from "./loader.ts";
export type { Loading } from "./reloader.ts";
export { isRevision } from "./row.ts";
export type { FilledRow, Row } from "./row.ts";
export { rememberStored } from "./stored-states.ts";
export { UNMERGED_LABEL } from "./template-check.ts";
