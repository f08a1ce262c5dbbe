/** Updates that follow each other are merged by their bytes, to the same document that Yjs makes of them. */
import { describe, expect, it } from "vitest";
import * as Y from "yjs";
import { seeds } from "@yarrow/testing/rounds";
import { concatenateUpdates } from "../../src/document/updates/concatenate-updates.ts";
import { encodeDeleteSet } from "../../src/document/encoding/delete-set.ts";
import { Ranges } from "../../src/document/encoding/ranges.ts";
import { scanUpdate } from "../../src/document/encoding/scan-update.ts";
import { createRandom, randomSession, visibleContent } from "./random-edits.ts";

function docOf(updates: readonly Uint8Array[]): Y.Doc {
  const doc = new Y.Doc();
  for (const update of updates) Y.applyUpdate(doc, update);
  return doc;
}

describe("merging consecutive updates", () => {
  it("preserves the content of all updates, whatever they hold", () => {
    for (const seed of seeds(100)) {
      const { updates } = randomSession(createRandom(seed), 3, 25);
      const joined = concatenateUpdates(updates)!;
      scanUpdate(joined);
      const [mine, theirs] = [docOf([joined]), docOf(updates)];
      expect(visibleContent(mine)).toEqual(visibleContent(theirs));
      expect(Y.equalSnapshots(Y.snapshot(mine), Y.snapshot(theirs))).toBe(true);
    }
  });

  it("replaces their deletions with the given ones", () => {
    const { updates } = randomSession(createRandom(1), 2, 20);
    const deletes = new Map([[7, Ranges.from([1, 4])]]);
    expect(scanUpdate(concatenateUpdates(updates, encodeDeleteSet(deletes))!).deletes).toEqual([
      { client: 7, ranges: [1, 4] },
    ]);
  });

  it("leaves repeated, overlapping, early and gapped updates to Yjs", () => {
    const doc = new Y.Doc();
    const updates: Uint8Array[] = [];
    doc.on("update", (update: Uint8Array) => updates.push(update));
    for (const word of ["one", "two", "three"]) doc.getArray("words").push([word]);
    const [first, second, third] = updates as [Uint8Array, Uint8Array, Uint8Array];
    for (const parts of [
      [first, first],
      [Y.encodeStateAsUpdate(doc), third],
      [second, first],
      [first, third],
    ]) {
      expect(concatenateUpdates(parts)).toBeUndefined();
    }
    expect(concatenateUpdates([first, second, third])).toEqual(Y.mergeUpdates(updates));
  });
});
