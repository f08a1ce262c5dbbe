/** Which changes are indexed, and in which order. */
import { expect, it } from "vitest";
import { IndexDemand } from "../../../src/features/query/index-demand.ts";
import { PassPlanner } from "../../../src/features/query/pass-planner.ts";
import {
  AWAITED_PREFIXES_MAX,
  IMPORT_DOCUMENTS_MIN,
  IMPORT_NEW_DOCUMENTS_MIN,
  STALE_DOCUMENTS_MAX,
} from "../../../src/features/query/query-limits.ts";
import { StaleDocuments } from "../../../src/features/query/stale-documents.ts";

const namesOf = (length, folder) => Array.from({ length }, (_, index) => `${folder}/${index}`);

/** Runs passes over a log with these names, of which the projection lacks those under `new/`. */
function projected(names, demand, perPass = 1) {
  const log = names.map((name, index) => ({ name, sequence: index + 1, incarnation: 1 }));
  const store = { listArrivals: (after, limit) => log.slice(after, after + limit) };
  const stale = new StaleDocuments(0);
  const planner = new PassPlanner();
  planner.demand({ prefixes: new Map(), awaitedThrough: 0, overdueThrough: 0, ...demand });
  const order = [];
  do {
    stale.readLog(store, log.length);
    for (const { name } of planner.plan(stale, (each) => each.startsWith("new/")).documents.slice(0, perPass)) {
      order.push(name);
      stale.delete(name);
    }
  } while (planner.finish(stale).more);
  return { order, position: stale.currentThrough("") };
}

it("[QRY3] only overdue documents are indexed unasked, and the others hold the position back", () => {
  expect(projected(["old/1", "new/1", "old/2", "new/2", "old/1"], { overdueThrough: 2 })).toEqual({
    order: ["old/1", "new/1"],
    position: 2,
  });
});

it("[QRY34] an awaited prefix takes turns with a query that waits for everything", () => {
  const names = ["old/a1", "old/a2", "old/b1", "old/b2"];
  const { order } = projected(names, { prefixes: new Map([["old/b", 4]]), awaitedThrough: 4 });
  expect(order).toEqual(["old/b1", "old/a1", "old/b2", "old/a2"]);
});

it.each([IMPORT_DOCUMENTS_MIN, 3 * STALE_DOCUMENTS_MAX])(
  "[QRY35] a change of %i documents is not deferred",
  (length) => {
    expect(projected(namesOf(length, "old"), {}, 512).position).toBe(length);
  },
);

it("[QRY35] an import of new documents is not deferred, and the edits beside it still are", () => {
  const edited = namesOf(IMPORT_NEW_DOCUMENTS_MIN, "old");
  const created = namesOf(IMPORT_NEW_DOCUMENTS_MIN, "new");
  expect(projected([...edited, ...created], {})).toEqual({ order: created, position: 0 });
  expect(projected([...edited, ...created.slice(1)], {}).order).toEqual([]);
});

it("[QRY34] a prefix that has caught up needs no further pass while other changes are deferred", () => {
  const demand = new IndexDemand();
  demand.confirm(2, new Map([["a/", 5]]), 0);
  const isDone = (prefix, through) => demand.wait(prefix, through, 2).isDone();
  expect({ same: isDone("a/", 5), later: isDone("a/", 6), other: isDone("b/", 5) }).toEqual({
    same: true,
    later: false,
    other: false,
  });
});

it("[QRY34] a query waits for an earlier repair, which is requested until a pass has confirmed it", () => {
  const demand = new IndexDemand();
  demand.touch("a/1");
  const { isDone } = demand.wait("a/", 5, 5);
  demand.confirm(5, new Map(), 0);
  expect({ isDone: isDone(), touched: demand.touched }).toEqual({ isDone: false, touched: [["a/1", 1]] });
  demand.touch("a/1");
  demand.confirm(5, new Map(), 1);
  expect({ isDone: isDone(), touched: demand.touched }).toEqual({ isDone: true, touched: [["a/1", 2]] });
});

it("[QRY34] the awaited prefixes are bounded, and those of cancelled queries are dropped", () => {
  const demand = new IndexDemand();
  const waits = Array.from({ length: AWAITED_PREFIXES_MAX + 1 }, (_, index) => demand.wait(`${index}/`, 5, 0));
  expect(demand.awaited.prefixes.size).toBe(AWAITED_PREFIXES_MAX);
  expect(demand.awaited.awaitedThrough).toBe(5);
  for (const { cancel } of waits) cancel();
  expect(demand.awaited).toEqual({ prefixes: new Map(), awaitedThrough: 0 });
});
