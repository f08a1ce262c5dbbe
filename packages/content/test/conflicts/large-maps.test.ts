/** A conflict in a large map is previewed and restored without copies of the other keys. */
import { narrowToKeys } from "@yarrow/replica/content";
import { expect, it, onTestFinished, vi } from "vitest";
import * as Y from "yjs";
import { Preview, Replay, removedObjectsIn } from "../../src/conflicts.ts";
import { conflictsOf, docOf, edited, restore, rowOf, search } from "./sites.ts";

/** One user removes an object of a large map, while another adds a field to it. */
function removedWhileEdited() {
  const start = edited([], (doc) =>
    doc.transact(() => {
      const data = doc.getMap("data");
      for (let at = 0; at < 600; at++) {
        data.set(`row-${at % 300}`, new Y.Map([["text", "x".repeat(2_000)]]));
        if (at === 100) data.set("pump", new Y.Map([["site", "A"]]));
      }
      doc.getText("notes").insert(0, "Another root");
    }),
  );
  const removal = edited(start, (doc) => doc.getMap("data").delete("pump"));
  const edit = edited(start, (doc) => doc.getMap("data").get("pump").set("status", "worn"));
  return [...start, ...removal, ...edit];
}

it("[CNF1650] narrowing keeps the wanted keys, the other roots and every clock", () => {
  const log = removedWhileEdited();
  const whole = docOf(log);
  const inner = whole.getMap("data").get("row-7")._map.get("text").id;
  const narrow = docOf(narrowToKeys(log, [inner]));
  expect(narrow.getMap("data").toJSON()).toEqual({ "row-7": whole.getMap("data").get("row-7").toJSON() });
  expect(narrow.getText("notes").toString()).toBe("Another root");
  expect(Y.encodeStateVector(narrow)).toEqual(Y.encodeStateVector(whole));
  expect(narrowToKeys(log, [whole.getText("notes")._start.id])).toBeUndefined();
});

it("[CNF1650] a removed object comes back whole, and only its key is replayed", () => {
  const log = removedWhileEdited();
  const conflicts = conflictsOf(search(log));
  const replays = vi.spyOn(Replay.prototype, "applyAll");
  onTestFinished(() => replays.mockRestore());
  const value = { site: "A", status: "worn" };
  const removed = removedObjectsIn(log.map((update) => rowOf(update)));
  const changes = new Preview(docOf(log)).ofParts(conflicts, { removed, fence: new Set() });
  expect(changes).toEqual([{ root: "data", path: ["pump"], value }]);
  expect(restore(log, conflicts).doc.getMap("data").get("pump").toJSON()).toEqual(value);
  const replayedKeys = replays.mock.contexts.map(({ doc }) => [...doc.share.get("data")._map.keys()]);
  expect(replayedKeys).toEqual([["pump"], ["pump"]]);
});
