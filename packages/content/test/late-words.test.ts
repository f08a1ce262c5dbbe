/** Which late typing joins an older word, where restores put it, and what a write keeps of its users' deletions. */
import { describe, expect, it } from "vitest";
import * as Y from "yjs";
import { idSetOf, restoreHidden, textOf } from "../src/conflicts.ts";
import { KEPT_RANGES_MAX } from "../src/limits.ts";
import { AuthorDeletions } from "../src/merge/author-deletions.ts";
import { joinsWord } from "../src/merge/late-words.ts";
import { kindOf } from "../src/words/split-words.ts";
import { conflictsOf, docOf, edited, restore, search } from "./conflicts/sites.ts";
import { FULL, node, paragraph, read, type, typed } from "./editor.ts";

it.each([
  ["Give 10[25] mg", true],
  ["Give [2]10 mg", true],
  ["one tablet[s]", true],
  ["don['t]", true],
  ["1[,]5", true],
  ["Mon[ ]day", true],
  ["Done.[!]", true],
  ["Done.[Next]", true],
  ["毎日十[二]錠", true],
  ["👍[👎]", true],
  ["Give[ only] 10", false],
  ["Give [only ]10", false],
  ["Give[,] then", false],
  ["one day[ more].", false],
  ["Done.[ Next one.]", false],
])("[EDT300] whether the late typing in %s joins an older word: %s", (text, joins) => {
  const parts = text
    .split(/[[\]]/)
    .flatMap((run, at) => run.split("").map((one) => ({ kind: kindOf(one), role: at === 1 ? "bare" : "kept" })));
  expect(joinsWord(parts)).toBe(joins);
});

it("[EDT301] a write keeps only the deletions in its blocks, and none beyond the limit", () => {
  const range = (clock, length) => idSetOf([{ id: Y.createID(1, clock), length }]);
  const deletions = new AuthorDeletions(range(0, 1), range(10, 4 * KEPT_RANGES_MAX));
  const remove = (...ranges) => deletions.note({ inserted: [], deletes: [{ client: 1, ranges }] });
  remove(2, 4, 8, 11);
  expect(deletions.known.deleted).toEqual(range(10, 1));
  for (let count = 1; count < KEPT_RANGES_MAX; count++) remove(10 + 2 * count, 11 + 2 * count);
  expect(deletions.size).toBe(KEPT_RANGES_MAX);
  remove(3 * KEPT_RANGES_MAX, 3 * KEPT_RANGES_MAX + 1);
  expect(deletions.known).toBeUndefined();
});

describe("restoring a correction whose deletion the log lacks", () => {
  const DOSE = "Give 10 mg until Monday evening.";
  const firstText = (doc) => doc.getXmlFragment("default").get(0).get(0);
  const restoreAll = (log) => restore(log, conflictsOf(search(log)), FULL).doc;
  const base = [Y.encodeStateAsUpdate(typed(paragraph(DOSE)))];
  const restyled = [...base, ...edited(base, (doc) => type(doc, [node("heading", [DOSE], { level: 1 })]))];

  it("[CNF300] gives it a block of its own", () => {
    const log = [...restyled, ...edited(base, (doc) => firstText(doc).insert(7, "25"))];
    expect(read(restoreAll(log)).trim().split("\n\n").sort()).toEqual([`# ${DOSE}`, "25"]);
  });

  it("[CNF300] still joins it to the letters that another conflict of its block has restored", () => {
    const first = edited(base, (doc) => firstText(doc).insert(4, " on"), 1);
    const log = [...restyled, ...first, ...edited([...base, ...first], (doc) => firstText(doc).insert(7, "ly"), 2)];
    const [on, ly] = [" on", "ly"].map((text) => conflictsOf(search(log)).find((one) => textOf(one) === text));
    const doc = docOf([...log, restore(log, [on], FULL).update]);
    restoreHidden(doc, [ly], { schema: FULL, fence: new Set(), settled: on.ids });
    expect(read(doc).trim()).toBe(`# ${DOSE.replace("Give", "Give only")}`);
  });

  const step = (dose) =>
    new Y.Map([
      ["id", "a"],
      ["unit", "mg"],
      ["dose", dose],
    ]);
  it.each([
    ["moved", (steps) => steps.push([step(new Y.Text(DOSE))])],
    ["removed", () => {}],
  ])("[CNF300] puts it after the shared text of an object that was %s", (_what, addCopy) => {
    const created = edited([], (doc) => doc.getArray("steps").push([step(new Y.Text(DOSE))]));
    const change = edited(created, (doc) => {
      doc.getArray("steps").delete(0);
      addCopy(doc.getArray("steps"));
    });
    const typing = edited(created, (doc) => doc.getArray("steps").get(0).get("dose").insert(7, "25"));
    const steps = restoreAll([...created, ...change, ...typing]).getArray("steps");
    expect(steps.toJSON()).toEqual([{ id: "a", unit: "mg", dose: `${DOSE} 25` }]);
  });

  it.each([
    ["refuses a value that has replaced another", true, [10, 7]],
    ["adds a value that has replaced none", false, [10, 7, 25]],
  ])("[CNF300] %s at its author's peer", (_what, replaces, expected) => {
    const created = edited([], (doc) => doc.getArray("steps").push([step(Y.Array.from([10, 7]))]));
    const typing = edited(created, (doc) => {
      const dose = doc.getArray("steps").get(0).get("dose");
      if (replaces) dose.delete(0);
      dose.insert(0, [25]);
    });
    const move = edited(created, (doc) => {
      doc.getArray("steps").delete(0);
      doc.getArray("steps").push([step(Y.Array.from([10, 7]))]);
    });
    expect(
      restoreAll([...created, ...typing, ...move])
        .getArray("steps")
        .toJSON()[0].dose,
    ).toEqual(expected);
  });
});
