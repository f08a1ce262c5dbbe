/** The order and the pace of indexing, on a simulated clock. */
import { expect, it } from "vitest";
import { IndexBudget } from "../../../src/features/query/index-budget.ts";
import { IndexDemand } from "../../../src/features/query/index-demand.ts";
import { PassPlanner } from "../../../src/features/query/pass-planner.ts";
import {
  AWAITED_PREFIXES_MAX,
  DEFERRAL_MS_MAX,
  IMPORT_DOCUMENTS_MIN,
  STALE_DOCUMENTS_MAX,
} from "../../../src/features/query/query-limits.ts";
import { StaleDocuments } from "../../../src/features/query/stale-documents.ts";

const memoryOf = (small, large) => ({ small: Float64Array.of(small), large: Float64Array.of(large) });

/** Runs passes over a log with these names, each of which begins with its kind, while large ones have no budget. */
function projected(names, demand, perPass = 1) {
  const log = names.map((name, index) => ({ name, sequence: index + 1, incarnation: 1 }));
  const store = { listArrivals: (after, limit) => log.slice(after, after + limit) };
  const stale = new StaleDocuments(0);
  const planner = new PassPlanner(new IndexBudget(memoryOf(0, Infinity), () => 0));
  planner.demand({ prefixes: new Map(), awaitedThrough: 0, offeredThrough: log.length, overdueThrough: 0, ...demand });
  const order = [];
  do {
    stale.readLog(store, log.length);
    for (const { name } of planner.plan(stale, (each) => each.split("/")[0]).documents.slice(0, perPass)) {
      order.push(name);
      stale.delete(name);
    }
  } while (planner.finish(stale).more);
  return { order, position: stale.currentThrough("") };
}

it("[QRY3] small, new and overdue documents pass those that are deferred, which hold the position back", () => {
  expect(projected(["large/1", "large/2", "new/1", "small/1", "large/1"], { overdueThrough: 1 })).toEqual({
    order: ["small/1", "large/1", "new/1"],
    position: 1,
  });
});

it("[QRY34] an awaited prefix takes turns with a query that waits for everything", () => {
  const names = ["large/a1", "large/a2", "large/b1", "large/b2"];
  const { order } = projected(names, { prefixes: new Map([["large/b", 4]]), awaitedThrough: 4 });
  expect(order).toEqual(["large/b1", "large/a1", "large/b2", "large/a2"]);
});

it.each([IMPORT_DOCUMENTS_MIN, 3 * STALE_DOCUMENTS_MAX])(
  "[QRY35] a change of %i documents is not deferred",
  (length) => {
    const names = Array.from({ length }, (_, index) => `large/${index}`);
    expect(projected(names, {}, 512).position).toBe(length);
  },
);

it("[QRY35] all spaces together spend a tenth of the time, and small documents never wait for large ones", () => {
  let nowMs = 0;
  const memory = memoryOf(0, 0);
  const spaces = [1, 2, 3].map(() => new IndexBudget(memory, () => nowMs));
  const spentMs = { small: 0, large: 0 };
  for (; nowMs < 100_000; nowMs += 500) {
    for (const budget of spaces) {
      for (const [size, ms] of Object.entries({ small: 5, large: 40 })) {
        if (!budget.allows(size)) continue;
        budget.spend(size, ms);
        spentMs[size] += ms;
      }
    }
  }
  // The rest of the tenth goes to the threads of V8, which the budget cannot count.
  expect((spentMs.small + spentMs.large) / nowMs).toBeCloseTo(0.08, 2);
  expect(spentMs.small / nowMs).toBeCloseTo(0.03, 3);

  for (let overdue = 0; overdue < 10_000; overdue++) spaces[0].spend("large", 40);
  nowMs += DEFERRAL_MS_MAX + 400;
  expect(spaces[0].allows("large")).toBe(true);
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
