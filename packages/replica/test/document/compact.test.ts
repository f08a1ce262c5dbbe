import { expect, test } from "vitest";
import * as Y from "yjs";
import { LONG, seeds } from "@yarrow/testing/rounds";
import { collectUpdates } from "../../src/document/updates/compact.ts";
import { contentDigest } from "../../src/document/values/content-digest.ts";
import { createRandom, editRandomly, randomSession } from "./random-edits.ts";

const digestOf = (...parts: Uint8Array[]) => contentDigest(parts, Uint8Array.of(0));

/** The updates of one client's edits, which keep all deleted content. */
function updatesOf(edit: (doc: Y.Doc) => void): Uint8Array[] {
  const doc = new Y.Doc({ gc: false });
  const updates: Uint8Array[] = [];
  doc.on("update", (update: Uint8Array) => updates.push(update));
  edit(doc);
  return updates;
}

function collectedByYjs(updates: readonly Uint8Array[]): Uint8Array {
  const doc = new Y.Doc();
  doc.transact((transaction) => {
    for (const update of updates) Y.applyUpdate(doc, update);
    transaction.local = true;
  });
  return Y.encodeStateAsUpdate(doc);
}

test("a snapshot is no larger than what a Y.Doc makes of the same edits", () => {
  for (const seed of seeds(200)) {
    const random = createRandom(seed * 23);
    const updates = updatesOf((doc) => {
      for (let step = 0; step < 60; step++) editRandomly(doc, random);
    });
    expect(collectUpdates(updates).length, `seed ${seed}`).toBeLessThanOrEqual(collectedByYjs(updates).length);
  }
});

test("edits that were concurrent with a snapshot merge into it as they would into its updates", LONG, () => {
  for (const seed of seeds(300)) {
    const random = createRandom(seed * 29);
    const { updates } = randomSession(random, 2 + random.below(3), 60);
    const early = 1 + random.below(updates.length);
    const snapshot = collectUpdates(updates.slice(0, early));
    expect(digestOf(snapshot, ...updates.slice(early)), `seed ${seed}`).toBe(digestOf(...updates));
  }
});

test.each<[string, (doc: Y.Doc, step: number) => void, number]>([
  ["overwrites of one key", (doc, step) => doc.getMap("m").set("x", step), 2],
  [
    "values pushed one by one",
    (doc, step) => (step < 99 ? doc.getArray("a").push([step]) : doc.getArray("a").delete(0)),
    2,
  ],
  [
    "the keys of a deleted map",
    (doc, step) => {
      const shapes = doc.getMap<Y.Map<number>>("m");
      (shapes.get("shape") ?? shapes.set("shape", new Y.Map())).set(`key ${step}`, step);
      if (step === 99) shapes.delete("shape");
    },
    2,
  ],
])("%s are joined", (_title, edit, structs) => {
  const updates = updatesOf((doc) => {
    for (let step = 0; step < 100; step++) edit(doc, step);
  });
  expect(Y.decodeUpdate(collectUpdates(updates)).structs).toHaveLength(structs);
});

test("content that many clients have added to a deleted container is collected, and other content stays", () => {
  const doc = new Y.Doc({ gc: false });
  const updates: Uint8Array[] = [];
  doc.on("update", (update: Uint8Array) => updates.push(update));
  const texts = ["kept", "gone"].map((key) => doc.getMap<Y.Text>("m").set(key, new Y.Text()));
  for (let session = 1; session <= 100; session++) {
    // The ids are in no order, so that origins lead to both earlier and later sections.
    doc.clientID = 2 ** 32 - ((session * 37) % 101);
    for (const text of texts) for (const letter of "ab") text.insert(text.length, letter);
  }
  doc.getMap("m").delete("gone");
  const { structs } = Y.decodeUpdate(collectUpdates(updates));
  expect(structs.filter((struct) => struct instanceof Y.GC)).toHaveLength(100);
  expect(structs).toHaveLength(202);
  expect(digestOf(collectUpdates(updates))).toBe(digestOf(...updates));
});
