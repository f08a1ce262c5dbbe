/** Notices a returning client that may have deleted a block, or text in it, which has also been deleted here meanwhile. */
import { encodeDeleteSet } from "../encoding/delete-set.ts";
import { Ranges } from "../encoding/ranges.ts";
import type { ScannedUpdate } from "../encoding/scan-update.ts";
import type { Lattice } from "../lattice/lattice.ts";

export interface LateDeletions {
  /** The client's deletions that this replica has too. */
  readonly update: Uint8Array;
  readonly clocks: {
    /** The client's clocks, where they are lower than this replica's. */
    readonly lacked: ReadonlyMap<number, number>;
    /** One of the ids that the client brings, if any. */
    readonly brought: { readonly client: number; readonly clock: number } | undefined;
  };
}

/**
 * Undefined unless the two share a deletion, and one of them has content that the other lacks, which may be a copy of what
 * was deleted. `had` is the state vector that the client came with. Call it before `absorb`.
 */
export function lateDeletionsIn(
  state: ScannedUpdate,
  had: ReadonlyMap<number, number>,
  { stateVector, deletes }: Lattice,
): LateDeletions | undefined {
  if (state.deletes.length === 0) return undefined;
  const ends = new Map(state.sections.map(({ client, end }) => [client, end]));
  const lacked = new Map<number, number>();
  for (const [client, clock] of stateVector) {
    const reached = Math.max(had.get(client) ?? 0, ends.get(client) ?? 0);
    if (reached < clock) lacked.set(client, reached);
  }
  const section = state.sections.find(({ client, end }) => end > (stateVector.get(client) ?? 0));
  if (lacked.size === 0 && section === undefined) return undefined;

  const shared = new Map<number, Ranges>();
  for (const { client, ranges } of state.deletes) {
    const known = deletes.get(client);
    const sent = Ranges.from(ranges);
    if (known !== undefined) shared.set(client, Ranges.from(sent.minus(Ranges.from(sent.minus(known)))));
  }
  if ([...shared.values()].every(({ size }) => size === 0)) return undefined;
  const deleteSet = encodeDeleteSet(shared);
  // The leading zero is the number of clients with structs.
  const update = new Uint8Array(1 + deleteSet.length);
  update.set(deleteSet, 1);
  const brought = section && { client: section.client, clock: stateVector.get(section.client) ?? 0 };
  return { update, clocks: { lacked, brought } };
}
