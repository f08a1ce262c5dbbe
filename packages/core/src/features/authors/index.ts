/** Records which user wrote which text. */
export { LEDGER_ROOT, MINUTE_MS, formatAttributions, ledgerName, parseAttributions } from "./attributions.ts";
export type { Attribution } from "./attributions.ts";
export { AuthorRecorder } from "./author-recorder.ts";
export type { Gathered } from "./author-recorder.ts";
export { attributionsIn, missingIn, readAttributions, withDeleters, writersBy } from "./authorship.ts";
