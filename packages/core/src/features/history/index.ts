/** Reads earlier states of documents, and reverts to them. */
export { ArrivalTimes } from "./arrival-times.ts";
export { HistoryGoneError, formatInstant } from "./history-gone.ts";
export { PeerHistory } from "./peer-history.ts";
export type { DescribedPast, PastAspect } from "./peer-history.ts";
