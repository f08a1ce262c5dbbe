type DemotionState = "sending" | "confirmed" | "unconfirmed";

/** A demotion is confirmed only if all of its parts are. Undefined stands for a part that was not demoted. */
export function overallState(parts: readonly ({ readonly state: DemotionState } | undefined)[]): DemotionState {
  if (parts.some((part) => part?.state === "sending")) return "sending";
  return parts.every((part) => part?.state === "confirmed") ? "confirmed" : "unconfirmed";
}
