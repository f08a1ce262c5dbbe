/** Notices a returning client that may have deleted text in a block which has been removed meanwhile. */
import type { ScannedUpdate } from "../encoding/scan-update.ts";
import type { Lattice } from "../lattice/lattice.ts";

/**
 * Returns the deletions of a state as an update, if one of them continues a deletion that its sender lacks. A block is
 * written before its text, so a deletion in a removed block looks like that. Call it before `absorb`.
 */
export function lateDeletionsIn(state: ScannedUpdate, lattice: Lattice): Uint8Array | undefined {
  const continuesDeletion = ({ client, ranges }: ScannedUpdate["deletes"][number]): boolean => {
    const known = lattice.deletes.get(client);
    if (known === undefined || known.equals(ranges)) return false;
    return ranges.some((start, at) => at % 2 === 0 && known.contains(start - 1, start + 1));
  };
  if (!state.deletes.some(continuesDeletion)) return undefined;
  // The leading zero is the number of clients with structs.
  const update = new Uint8Array(1 + state.bytes.length - state.deleteSetOffset);
  update.set(state.bytes.subarray(state.deleteSetOffset), 1);
  return update;
}
