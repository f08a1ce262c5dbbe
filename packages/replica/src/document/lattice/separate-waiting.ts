/** Separates the updates of an ended incarnation into its content and the rest, whose dependencies are missing. */
import type { ClusterId } from "@yarrow/protocol";
import { absorb } from "./absorb.ts";
import type { ClocksAndDeletes } from "./contribution.ts";
import { createFingerprintKey, toBytes } from "./fingerprint.ts";
import { Lattice } from "./lattice.ts";
import { mergeWaiting } from "../updates/merge.ts";
import { scanUpdate } from "../encoding/scan-update.ts";
import { MERGED_LIMITS } from "../encoding/update-limits.ts";

export interface SeparatedState extends ClocksAndDeletes {
  /** Updates that form a whole document. All fields except `waiting` describe it. */
  readonly parts: readonly Uint8Array[];
  readonly fingerprint: Uint8Array;
  readonly deleteSet: Uint8Array;
  /** Everything else, as one update. */
  readonly waiting: Uint8Array | undefined;
}

export function separateWaiting(updates: readonly Uint8Array[], clusterId: ClusterId): SeparatedState {
  const lattice = new Lattice(createFingerprintKey(clusterId));
  const parts: Uint8Array[] = [];
  const take = (update: Uint8Array): Uint8Array | undefined => {
    const { accepted, remainder } = absorb(lattice, scanUpdate(update, MERGED_LIMITS));
    if (accepted !== undefined) parts.push(accepted);
    return remainder;
  };
  const remainders = updates.flatMap((update) => take(update) ?? []);
  // Dependencies within one update resolve in a single pass, whatever the order of the updates was.
  const waiting = remainders.length === 0 ? undefined : take(mergeWaiting(remainders));
  const [fingerprint, deleteSet] = [toBytes(lattice.fingerprint), lattice.encodeDeleteSet()];
  return { parts, fingerprint, deleteSet, clocks: lattice.stateVector, deletes: lattice.deletes, waiting };
}
