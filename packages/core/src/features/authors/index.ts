/** Records which user wrote which text. */
import type { Kernel } from "../../documents/kernel.ts";
import { AuthorRecorder } from "./author-recorder.ts";

export { LEDGER_ROOT, MINUTE_MS, formatAttributions, ledgerName, parseAttributions } from "./attributions.ts";
export type { Attribution } from "./attributions.ts";
export type { AuthorRecorder, Gathered } from "./author-recorder.ts";
export { attributionsIn, missingIn, readAttributions, withDeleters, writersBy } from "./authorship.ts";

export function createAuthors(kernel: Kernel, isEnabled: boolean): AuthorRecorder {
  const stateVectorOf = (name: string): Uint8Array => kernel.replica.stateVector(name, kernel.clock());
  return new AuthorRecorder({ ...kernel, isEnabled, stateVectorOf });
}
