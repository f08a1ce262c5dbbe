/**
 * A name can have several documents in turn, and an *incarnation* says which one is meant. It counts the name's creations
 * and deletions, so a document begins in an even one and lives in the next.
 */

/** Whether two incarnations are certainly those of different documents. */
export function areApart(one: number | undefined, other: number | undefined): boolean {
  return one !== undefined && other !== undefined && documentNumber(one) !== documentNumber(other);
}

/** The id to which an empty copy changes for a document. Tabs that shared the copy get the same id for the same document. */
export function copyIdFor(id: string, incarnation: number): string {
  return id.slice(0, -8) + (documentNumber(incarnation) >>> 0).toString(16).padStart(8, "0");
}

function documentNumber(incarnation: number): number {
  return Math.floor(incarnation / 2);
}
