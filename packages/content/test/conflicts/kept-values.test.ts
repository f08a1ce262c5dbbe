import { expect, it } from "vitest";
import * as Y from "yjs";
import { idSetOf, withWholeValues } from "../../src/conflicts.ts";

/** The key that restoring sets, after a late edit has replaced one character of a text with this length. */
function keySetFor(length) {
  const kept = Object.assign(new Y.Doc(), { clientID: 1 });
  const note = kept.getMap("data").set("note", new Y.Text("a".repeat(length)));
  kept.clientID = 2;
  note.applyDelta([{ delete: 1 }, { insert: "b" }]);
  const unseen = idSetOf([{ id: Y.createID(2, 0), length: 1 }]);
  const route = [{ id: [1, 0], at: "note", shape: { type: "text", name: "" } }];
  const part = { place: { root: "data", route }, key: null, runs: [] };
  return withWholeValues([part], { kept, unseen, deleted: undefined }, new Y.Doc())[0].key;
}

// Two releases that decided this differently would restore one edit twice.
it("[CNT5] kept edits set a text of up to 200 characters as a whole, and are inserted into a longer one", () => {
  expect([keySetFor(200), keySetFor(201)]).toEqual(["note", null]);
});
