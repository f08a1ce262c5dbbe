/** Decodes a stored document into readable content. It builds a whole Y.Doc, so it runs in the worker thread. */
import { contentDigest, encodeCopy, readRoots, skipTombstones } from "@yarrow/replica/content";
import type { DescribeWork, DescribeResult } from "../engine/jobs.ts";

/** Throws the error of Yjs if the content cannot be read. */
export function describe({ parts, deleteSet, keepDeleted, as }: DescribeWork): DescribeResult {
  const visible = skipTombstones(parts, deleteSet);
  return {
    kind: "describe",
    // Copy into a plain object, which is what the transfer between threads would produce anyway.
    roots: { ...readRoots(visible, deleteSet, as) },
    contentDigest: contentDigest(visible, deleteSet),
    update: encodeCopy(parts, deleteSet, keepDeleted),
  };
}
