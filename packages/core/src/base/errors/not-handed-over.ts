import { YarrowError } from "@yarrow/protocol";
import { messageOf } from "./error-message.ts";

const NOT_HANDED_OVER = "this ephemeral peer has not handed over its data: ";
/** The parts of a host whose reasons an error gives. It names the others, and the log has all. */
const REASONS_MAX = 3;

/** The error of an ephemeral peer that has closed although its data may exist nowhere else. */
export function notHandedOver(reason: string, folder: string): YarrowError {
  return new YarrowError("YARROW_HANDOVER_FAILED", NOT_HANDED_OVER + reason, {
    hint: `The folder ${folder} is intact. Keep it, and start a peer on it once a writer is reachable.`,
  });
}

/** Joins the errors of a host's parts. */
export function partsNotHandedOver(failures: ReadonlyMap<string, unknown>, folder: string): YarrowError {
  const reasons = [...failures].map(([part, error], index) =>
    index < REASONS_MAX ? `${part}: ${messageOf(error).replace(NOT_HANDED_OVER, "")}` : part,
  );
  return notHandedOver(reasons.join("; "), folder);
}
