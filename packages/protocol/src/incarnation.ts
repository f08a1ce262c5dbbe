/** Incarnations, and the computations on them. The client imports this module alone. */

/**
 * Counts a name's creations and deletions: odd means it exists, even means deleted, and 0 never existed. The larger
 * value wins.
 */
export type Incarnation = number;

/** Whether a document exists in this incarnation. */
export function isAlive(incarnation: Incarnation): boolean {
  return incarnation % 2 === 1;
}

/** The incarnation to which a write belongs: the living one, or else the next. */
export function writtenIncarnation(incarnation: Incarnation): Incarnation {
  return isAlive(incarnation) ? incarnation : incarnation + 1;
}

/** The incarnation that ends a living one. */
export function deletionOf(living: Incarnation): Incarnation {
  return living + 1;
}

/** The living incarnation, or else the one that was deleted last. It is negative for a name that was never written. */
export function lastAlive(incarnation: Incarnation): Incarnation {
  return isAlive(incarnation) ? incarnation : incarnation - 1;
}

/** The latest incarnation in which the name had no document. It is 0 if the name has never been deleted. */
export function lastDeletion(incarnation: Incarnation): Incarnation {
  return isAlive(incarnation) ? incarnation - 1 : incarnation;
}

/** The incarnation that the last deletion has ended. It is negative if the name has never been deleted. */
export function lastEnded(incarnation: Incarnation): Incarnation {
  return lastDeletion(incarnation) - 1;
}

/**
 * An erasure advances the incarnation to the next multiple of this number. It therefore replicates like any deletion,
 * and a peer that was offline can detect it from the incarnation alone. A name that is deleted half a million times also reaches such a multiple.
 */
export const ERASURE_STEP = 2 ** 20;

/** The incarnation of the last erasure, or 0 if there was none. No disk may keep content from before it. */
export function lastErasure(incarnation: Incarnation): Incarnation {
  return incarnation - (incarnation % ERASURE_STEP);
}
