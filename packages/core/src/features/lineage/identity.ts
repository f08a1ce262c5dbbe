/** Says which document a state belongs to, when disconnected sites have used one name for different documents. */
import { beganWith, originsAt, showCommonHistory } from "@yarrow/replica";
import type { Origin, Store } from "@yarrow/replica";
import { fenceOf } from "../../companions/records.ts";
import type { NamedIncarnation } from "../../companions/records.ts";

export interface Identity {
  /** Every origin that the state may have; see `origins.ts` in the replica package. */
  readonly origins: readonly Origin[];
  /** The state vector. It decides if the state or the rename comes from a release without origins. */
  readonly clocks?: ReadonlyMap<number, number> | undefined;
}

/** The identity of this peer's own state of an incarnation. */
export function ownIdentity(
  store: Pick<Store, "readDocument" | "readPeerId">,
  { name, incarnation }: NamedIncarnation,
  clocks?: ReadonlyMap<number, number>,
): Identity {
  const origins = originsAt(store.readPeerId(), fenceOf(store.readDocument(name)), incarnation);
  return { origins: narrow(origins, [...(clocks?.keys() ?? [])]), clocks };
}

/** The origins that a state with these clients can have. A part of a state may lack the first edit, and keeps all. */
export function narrow(origins: readonly Origin[], clients: readonly number[]): readonly Origin[] {
  const matching = origins.filter((origin) => clients.some((client) => beganWith(origin, client)));
  return matching.length > 0 ? matching : origins;
}

/** Whether a rename that copied the clocks in `copied` has all of a state, or a writer of it that is not derived. */
export function sharesHistory(clocks: ReadonlyMap<number, number>, copied: (client: number) => number): boolean {
  if ([...clocks].every(([client, clock]) => copied(client) >= clock)) return true;
  return showCommonHistory([...clocks.keys()].filter((client) => copied(client) > 0));
}

/** Whether two documents may be the same, at least in part. Unknown origins match all. */
export function overlap(left: readonly Origin[], right: readonly Origin[]): boolean {
  return left.length === 0 || right.length === 0 || left.some((origin) => right.includes(origin));
}
