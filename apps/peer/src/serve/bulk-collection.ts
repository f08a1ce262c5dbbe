/**
 * Collects the young generation while large updates, such as the pieces of a file, are being committed.
 *
 * Each of them is copied about a dozen times on its way to the disk and the links. The copies lie outside the heap and
 * hardly fill the young generation, so V8 would let 64 MB of them gather, and then run a full collection.
 */
import type { Fact } from "@yarrow/core/command";

/** Commits with smaller updates, on average, allocate enough on the heap to cause collections themselves. */
const LARGE_UPDATE_BYTES = 16 * 1024;
/** Bytes of large updates between two collections. */
const COLLECTION_BYTES = 1024 * 1024;

/** Returns a listener for the peer's facts. */
export function collectDuringBulk(collect: NodeJS.GCFunction): (fact: Fact) => void {
  let bytes = 0;
  return (fact) => {
    if (fact.kind !== "committed" || fact.bytes < LARGE_UPDATE_BYTES * fact.updates) return;
    bytes += fact.bytes;
    if (bytes < COLLECTION_BYTES) return;
    bytes = 0;
    // The step still holds its buffers, which would survive and reach the old generation.
    setImmediate(() => collect({ type: "minor" }));
  };
}
