import { describe, expect, it } from "vitest";
import * as Y from "yjs";
import { revertUpdate } from "../../../src/document/revert/revert.ts";

function load(...updates) {
  const doc = new Y.Doc();
  for (const update of updates) Y.applyUpdate(doc, update);
  return doc;
}

function edited(state, edit) {
  const doc = load(state);
  edit(doc.getText("t"));
  return Y.encodeStateAsUpdate(doc);
}

function restored(past, state) {
  const { update } = revertUpdate({ past: [past], present: { incarnation: "same", parts: [state] }, fence: new Set() });
  return Y.mergeUpdates([state, update]);
}

const textOf = (...updates) =>
  load(...updates)
    .getText("t")
    .toJSON();
const written = (text) => edited(Uint8Array.of(0, 0), (t) => t.insert(0, text));

describe("[VER4] two sites that restore the same state get the text once", () => {
  const original = "one two three four five";
  const past = written(original);
  const damaged = edited(past, (t) => t.delete(4, 4));

  it.each([
    ["nothing else", () => {}],
    ["typing elsewhere", (t) => t.insert(0, "x")],
    ["typing at the same place", (t) => t.insert(4, "new")],
    ["typing that happens to start like the lost text", (t) => t.insert(4, "ten")],
    ["another deletion", (t) => t.delete(10, 4)],
  ])("[VER90] after %s at one of them", (_, edit) => {
    const [a, b] = [restored(past, damaged), restored(past, edited(damaged, edit))];
    expect([textOf(a, b), textOf(b, a)]).toEqual([original, original]);
  });

  it("[VER90] with more changes than client ids", () => {
    const long = written("ab".repeat(500));
    const holed = edited(long, (t) => {
      for (let at = 0; at < 500; at++) t.delete(at, 1);
    });
    const [a, b] = [
      restored(long, holed),
      restored(
        long,
        edited(holed, (t) => t.insert(7, "x")),
      ),
    ];
    expect(textOf(a, b)).toBe("ab".repeat(500));
    expect(load(a).store.clients.size).toBeLessThanOrEqual(2 + 64);
  });

  it("again, after the restored text was deleted", () => {
    const again = edited(restored(past, damaged), (t) => t.delete(4, 4));
    expect(textOf(restored(past, again), restored(past, again))).toBe(original);
  });

  it("[VER90] except for a correction of text that one has deleted, which another revert removes", () => {
    const line = written("n = 1\n");
    const retyped = edited(line, (t) => t.applyDelta([{ delete: 6 }, { insert: "n = 2\n" }]));
    const emptied = edited(retyped, (t) => t.delete(0, 6));
    const joined = Y.mergeUpdates([restored(line, retyped), restored(line, emptied)]);
    expect([textOf(joined), textOf(restored(line, joined))]).toEqual(["n = 1\n1", "n = 1\n"]);
  });

  it("but different words never share a client id", () => {
    const longer = edited(past, (t) => t.insert(5, "-"));
    const empty = edited(longer, (t) => t.delete(0, t.length));
    const [a, b] = [restored(past, empty), restored(longer, empty)];
    expect(textOf(a, b)).toBe(textOf(b, a));
    // Equal words are the same items, and words that differ are both there.
    expect(textOf(a, b).split(" ").sort()).toEqual([...original.split(" "), "t-wo"].sort());
  });
});
