/**
 * Tells a peer whether the archive at its URL is still the one that it has been writing to. An unmounted disk looks like
 * an archive that was emptied on purpose, so the peer fills the place, and remembers the earlier archive in case it returns.
 */
import type { ArrivalSequence } from "@yarrow/replica";
import type { Contents } from "./contents.ts";

/** How many archives are remembered. One that has been forgotten counts as a replacement if it returns. */
const KNOWN_MAX = 8;

export interface Position {
  readonly own: ArrivalSequence;
  readonly others: ArrivalSequence;
}

export interface KnownArchive {
  /** Undefined if the archive had no id when this peer last saw it. */
  readonly id?: string | undefined;
  /** If it has replaced another archive: the epoch of the run that found this. */
  readonly foundIn?: string;
  /** If another archive has replaced it: how much of the log it has. */
  readonly position?: Position | undefined;
}

/** `known` is oldest first, and ends with the archive that is in the place now. */
export type Recognition = { readonly known: readonly KnownArchive[] } & (
  | { readonly kind: "same" }
  | { readonly kind: "replaced" }
  | { readonly kind: "returned"; readonly position: Position | undefined }
);

/** `about` is what the place held, and `id` one of its ids, or the one that this peer has given it since. */
export function recognize(
  known: readonly KnownArchive[],
  about: Pick<Contents, "clusterId" | "ids">,
  { id, epoch, position }: { readonly id: string; readonly epoch: string; readonly position: Position },
): Recognition {
  const last = known.at(-1);
  if (last === undefined) return { kind: "same", known: [{ id }] };
  // The oldest wins, because an archive that is copied back into a refilled bucket leaves both ids.
  const index = known.findIndex((one) =>
    one.id === undefined
      ? about.clusterId !== undefined && (one === last || about.ids.length === 0)
      : about.ids.includes(one.id),
  );
  const found = known[index];
  if (found === undefined) {
    const earlier = [...known.slice(0, -1), { ...last, position }];
    return { kind: "replaced", known: [...earlier, { id, foundIn: epoch }].slice(-KNOWN_MAX) };
  }
  if (found === last && last.id !== undefined) return { kind: "same", known };
  const current = [...known.slice(0, index), { ...found, id: found.id ?? id, position: undefined }];
  return found === last
    ? { kind: "same", known: current }
    : { kind: "returned", known: current, position: found.position };
}
