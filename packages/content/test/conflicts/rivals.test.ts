/** Yjs appends after deleted elements, so an addition has the same origin as a replacement. */
import { describe, expect, it } from "vitest";
import * as Y from "yjs";
import { Replay } from "../../src/conflicts.ts";
import { applySharedPatch } from "../../src/shared-patch.ts";
import { edited } from "./sites.ts";

const tagsOf = (doc) => doc.getMap("data").get("tags");

describe.each([
  ["a Yjs client", (doc) => doc.getMap("data").set("tags", Y.Array.from(["a", "b"]))],
  ["a shared write", (doc) => applySharedPatch(doc, { tags: ["a", "b"] }, { name: "a", incarnation: 1 })],
])("two additions after a deleted element, in an array of %s", (_what, create) => {
  it.each([
    ["are rivals if one directly follows its user's deletion", "local", "local", 10, 1],
    ["are no rivals if the deletion is older", "local", "local", 60_000, 0],
    ["are no rivals if the deletion came from another site", "repair", "local", 10, 0],
    ["are no rivals at the site that has only deleted", "local", "repair", 10, 0],
  ])("[CNF12] %s", (_result, deleter, adder, afterMs, expected) => {
    const base = edited([], create, 9);
    const deletion = edited(base, (doc) => tagsOf(doc).delete(1));
    const add = (client) => edited([...base, ...deletion], (doc) => tagsOf(doc).push([client]), client);
    const replay = new Replay([]);
    for (const [updates, source, arrivedMs] of [
      [base, "local", 1],
      [deletion, deleter, 10_000],
      [add(1), adder, 10_000 + afterMs],
      [add(2), "repair", 100_000],
    ])
      replay.apply({
        arrivedMs,
        isLive: false,
        segments: updates.map((update) => ({ update, principal: "", source })),
      });
    expect(replay.rivals.find(() => true)).toHaveLength(expected);
  });
});
