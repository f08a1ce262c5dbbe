import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import * as Y from "yjs";
import { REAL_DELETIONS, RIVALS, rivalUpdates } from "@yarrow/replica/test/engine/rivals.ts";
import { Acknowledgements } from "../../src/document/acknowledgements.ts";

it("settles exactly the edits before the first one that has not been echoed, in any order of echoes", async () => {
  const edits = fc.array(fc.record({ deletes: fc.boolean(), at: fc.nat(), rank: fc.nat() }), { maxLength: 30 });
  const holds = fc.property(edits, (script) => {
    const doc = new Y.Doc();
    const text = doc.getText();
    const acknowledgements = new Acknowledgements();
    const updates: Uint8Array[] = [];
    doc.on("beforeObserverCalls", (transaction) => acknowledgements.track(transaction, false));
    doc.on("update", (update) => updates.push(update));
    for (const { deletes, at } of script) {
      if (deletes && text.length > 0) text.delete(at % text.length, 2);
      else text.insert(at % (text.length + 1), "abc");
    }
    const missing = new Set(updates.keys());
    for (const index of [...missing].sort((a, b) => script[a]!.rank - script[b]!.rank)) {
      missing.delete(index);
      // Merging with the first echo leaves gaps in the update, which must not count.
      acknowledgements.addUpdate(Y.mergeUpdates(missing.has(0) ? [updates[index]!] : [updates[0]!, updates[index]!]));
      expect(acknowledgements.settled).toBe(Math.min(updates.length, ...missing));
    }
  });
  await fc.assert(holds);
});

/** A copy of what a peer has stored. Nothing that it does by itself is acknowledged. */
function copyOf(updates: readonly Uint8Array[], { knowsPeer = true } = {}) {
  const doc = new Y.Doc();
  const acknowledgements = new Acknowledgements();
  doc.getText("t");
  doc.on("beforeObserverCalls", (transaction) => acknowledgements.track(transaction, false));
  for (const update of updates) {
    if (knowsPeer) acknowledgements.addUpdate(update);
    Y.applyUpdate(doc, update);
  }
  return { doc, acknowledgements };
}

describe.each(Object.keys(RIVALS))("after %s", (kind) => {
  it("[ROL19] the deletions that Yjs makes are no edits, whenever the acknowledgements arrive", () => {
    const updates = rivalUpdates(kind);
    expect(copyOf(updates).acknowledgements.queued).toBe(0);
    const { acknowledgements } = copyOf(updates, { knowsPeer: false });
    for (const update of updates) {
      expect(acknowledgements.isSaved).toBe(false);
      acknowledgements.addUpdate(update);
    }
    expect(acknowledgements.isSaved).toBe(true);
  });

  it.each(Object.keys(REAL_DELETIONS))("[ROL19] another tab's deletion of %s is unsaved", (what) => {
    const updates = rivalUpdates(kind);
    const [tab, other] = [copyOf(updates), copyOf(updates)];
    other.doc.on("update", (update) => Y.applyUpdate(tab.doc, update));
    REAL_DELETIONS[what](other.doc);
    for (const update of updates) tab.acknowledgements.addUpdate(update);
    expect([tab.acknowledgements.isSaved, other.acknowledgements.isSaved]).toEqual([false, false]);
  });
});

it("[ROL19] a deletion that only an unsaved edit makes invisible is unsaved", () => {
  const updates = rivalUpdates("two values of one key");
  const { doc, acknowledgements } = copyOf(updates);
  doc.getMap("m").delete("key");
  doc.getMap("m").set("key", "again");
  acknowledgements.addUpdate(updates[0]);
  expect(acknowledgements.settled).toBe(0);
});
