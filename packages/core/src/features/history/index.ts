/** Reads earlier states of documents, and reverts to them. */
import type { Kernel } from "../../documents/kernel.ts";
import type { ArrivalTimes } from "./arrival-times.ts";
import { PeerHistory } from "./peer-history.ts";

export { ArrivalTimes } from "./arrival-times.ts";
export { HistoryGoneError, formatInstant } from "./history-gone.ts";
export type { DescribedPast, PastAspect, PeerHistory } from "./peer-history.ts";

export function createHistory(kernel: Kernel, times: ArrivalTimes): PeerHistory {
  return new PeerHistory({ ...kernel, times });
}
