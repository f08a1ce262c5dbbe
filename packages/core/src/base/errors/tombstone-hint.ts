/** The remedy for a document that is too large because of its past. Deleting content would only add tombstones. */
export const TOMBSTONE_HINT =
  "If the content is small, the space is taken by tombstones of earlier changes: continue in a copy made with " +
  "`yarrow copy`. Edits of users who are still offline stay behind in the original.";
