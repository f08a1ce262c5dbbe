/** A store that remembers many lists: what its use costs, how they expire, and how two releases share it. */
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { useIndexedDb } from "@yarrow/core/test/indexed-db.ts";
import { engineOf } from "../../src/collection/engine/engine.ts";
import { selectionOf } from "../../src/collection/model/selection.ts";
import { findPrefixes } from "../../src/collection/store/prefixes.ts";
import { STORE_PAGE_ROWS, WRITE_SELECTIONS_MAX } from "../../src/wire/collection-limits.ts";
import { CURRENT, DAY_MS, PREVIOUS, startDevice } from "../storage/aging.ts";
import { BACKENDS, fail, faulty } from "../storage/backends.ts";
import { put, stored } from "./collections.ts";

useIndexedDb();

const [A, B] = [{ order: "a" }, { order: "b" }];
const ALL_OF_A = { loaded: true, names: ["lines/a/1", "lines/a/2"] };
const times = (length, make) => Array.from({ length }, (_, index) => make(index));

async function startShop(backend) {
  const device = await startDevice(backend);
  const names = ["lines/a/1", "lines/a/2", "lines/b/1"];
  await device.peer.writeRecords(names.map((name) => ({ name, value: { order: name.split("/")[1] } })));
  return device;
}

/** Stores lists without rows, in the layout that has all selections in one map. */
function remember({ inStore }, selections, prefixes = []) {
  return inStore(async ({ rows, complete }) => {
    const map = (await rows.get(1)) ?? new Map();
    for (const [prefix, where] of selections)
      map.set(selectionOf(prefix, where).id, { prefix, where, usedAt: Date.now(), isComplete: true });
    rows.put(map, 1);
    for (const prefix of prefixes) complete.put(true, prefix);
  });
}

/** Resolves when the page's expiry has no further step. */
async function finishExpiry({ inStore }, { client }) {
  await expect.poll(() => inStore(async ({ rows }) => (await rows.get(4)).position.phase)).toBe("done");
  await engineOf(client).offline.rows.flush();
}

it("[COL97] the search finds exactly the stored prefixes of the names, also if one comes many times", async () => {
  const text = fc.string({ unit: fc.constantFrom("a", "b", "/", "\uffff"), maxLength: 5 });
  const keys = fc.array(text, { maxLength: 200, size: "max" });
  const property = fc.property(keys, fc.array(text), async (all, names) => {
    const sorted = all.toSorted();
    const read = async (low, high, count) => sorted.filter((key) => low <= key && key <= high).slice(0, count);
    const expected = new Set(sorted.filter((key) => names.some((name) => name.startsWith(key))));
    expect(await findPrefixes(names, read)).toEqual([...expected]);
  });
  await fc.assert(property);
});

describe.each(BACKENDS.slice(0, 2))("%s", (_, create) => {
  it("[COL97] a write and a new list cost the same after 50 and after 500 remembered lists", LONG, async () => {
    const device = await startShop(create());
    const page = device.openPage(CURRENT);
    const lines = await page.open("lines/", A);
    const costs = [];
    for (const count of [50, 500]) {
      const family = (index) => `families/${index}/`;
      const selections = times(count, (order) => [
        ["lines/", { order }],
        [family(order), A],
      ]);
      await remember(device, selections.flat(), times(count, family));
      await page.visit("lines/", { converts: count });
      device.traffic.bytes = 0;
      await lines.patch(`lines/new/${count}`, { order: "none" });
      await lines.saved();
      await page.visit("lines/", { order: `new ${count}` });
      await page.visit(`visits/${count}/`);
      await engineOf(page.client).offline.rows.flush();
      costs.push(device.traffic.bytes);
    }
    // The 1,350 further lists have over 100 kB, and the prefixes of the whole collections alone 7 kB.
    expect(costs[1]).toBeLessThan(1.25 * costs[0]);
    expect(await device.readOffline(CURRENT, "lines/", { order: 499 })).toEqual({ loaded: true, names: [] });
    expect(await device.readOffline(CURRENT, "families/499/x")).toEqual({ loaded: true, names: [] });
  });

  it("[COL97] with many selections, a row stays in case one needs it, until the next expiry", async () => {
    const device = await startShop(create());
    const orders = times(2 * WRITE_SELECTIONS_MAX, (order) => ({ order }));
    await remember(
      device,
      orders.map((where) => ["lines/", where]),
    );
    const page = device.openPage(CURRENT);
    const lines = await page.open("lines/", A);
    await Promise.all([...orders, { order: "none" }].map((value) => lines.patch(`lines/new/${value.order}`, value)));
    await lines.saved();
    lines.close();
    device.pass(DAY_MS);
    await page.visit("other/");
    await finishExpiry(device, page);
    const needed = [...ALL_OF_A.names, ...orders.map(({ order }) => `lines/new/${order}`)];
    expect(await device.rowNames()).toEqual(needed.sort());
  });

  it("[COL98] unused selections expire at most once a day, also after the clock was set back", async () => {
    const device = await startShop(create());
    const visitOther = async () => {
      const page = device.openPage(CURRENT);
      await page.visit("other/");
      page.client.close();
      return device.rowNames();
    };
    await device.openPage(CURRENT).visit("lines/", A);
    device.pass(0.5 * DAY_MS);
    await device.openPage(CURRENT).visit("lines/", B);
    device.pass(100 * DAY_MS);
    await device.inStore(({ rows }) => rows.put({ startedAt: Date.now(), position: { phase: "done" } }, 4));
    device.pass(-70.25 * DAY_MS);
    expect(await visitOther()).toEqual(["lines/b/1"]);
    device.pass(0.5 * DAY_MS);
    expect(await visitOther()).toEqual(["lines/b/1"]);
    device.pass(0.5 * DAY_MS);
    expect(await visitOther()).toEqual([]);
  });

  it("[COL98] an expiry reads in pages, and the next page continues one that has failed", LONG, async () => {
    const backend = create();
    const device = await startShop(backend);
    const count = STORE_PAGE_ROWS + 50;
    await device.peer.writeRecords(times(count, (index) => ({ name: `lines/a/old/${index}`, value: { old: true } })));
    await remember(
      device,
      times(count, (order) => ["lines/", { order }]),
    );
    const first = device.openPage(CURRENT);
    await first.visit("lines/", { old: true });
    await finishExpiry(device, first);
    device.pass(29 * DAY_MS);
    await first.visit("lines/", B);
    await finishExpiry(device, first);
    first.client.close();
    device.pass(2 * DAY_MS);

    const { backend: storage, faults } = faulty(backend);
    const phase = () => device.inStore(async ({ rows }) => (await rows.get(4)).position.phase);
    faults.transact = async (run) => ((await phase()) === "rows" ? fail() : run());
    const interrupted = device.openPage(CURRENT, { storage });
    await interrupted.visit("other/");
    await expect.poll(phase).toBe("rows");
    interrupted.client.close();
    expect(await device.rowNames()).toHaveLength(51);

    const next = device.openPage(CURRENT);
    await next.visit("other/");
    await finishExpiry(device, next);
    expect(await device.rowNames()).toEqual(["lines/b/1"]);
    expect(await device.readOffline(CURRENT, "lines/", { old: true })).toEqual({ loaded: false, names: [] });
  });

  describe("beside the previous release", () => {
    const ORDERS = [
      { name: "the current release", loads: CURRENT, other: PREVIOUS },
      { name: "the previous release", loads: PREVIOUS, other: CURRENT },
    ];

    it.each(ORDERS)("[COL99] a selection of $name keeps a row that the other writes", async ({ loads, other }) => {
      const device = await startShop(create());
      const first = device.openPage(loads);
      await first.visit("lines/", A);
      await expect.poll(device.rowNames).toEqual(expect.arrayContaining(ALL_OF_A.names));
      first.client.close();
      const offline = device.openPage(other, { isOnline: false });
      await (await offline.open("lines/", B)).patch("lines/a/1", { note: "unsent" });
      offline.client.close();
      await other.outbox(device.openPage(other).client).saved();
      expect(await stored(device.peer, "lines/a/1")).toEqual({ ...A, note: "unsent" });
      expect(await device.readOffline(CURRENT, "lines/", A)).toEqual(ALL_OF_A);
      expect((await device.readOffline(PREVIOUS, "lines/", A)).names).toEqual(ALL_OF_A.names);
    });

    it("[COL99] its expiry spares a selection", async () => {
      const device = await startShop(create());
      await device.openPage(CURRENT).visit("lines/", A);
      device.pass(-31 * DAY_MS);
      await device.openPage(PREVIOUS).visit("unused/", A);
      device.pass(31 * DAY_MS);
      await device.openPage(PREVIOUS).visit("other/");
      expect(await device.readOffline(CURRENT, "lines/", A)).toEqual(ALL_OF_A);
    });

    const REMOVALS = {
      "forgets a part": (device, release) => release.forget(device.openPage(release).client, "lines/a/"),
      "forgets the prefix": (device, release) => release.forget(device.openPage(release).client, "lines/"),
      "lets it expire": (device, release) => (device.pass(31 * DAY_MS), device.openPage(release).visit("other/")),
    };
    const CASES = ORDERS.flatMap((order) => Object.keys(REMOVALS).map((removal) => ({ ...order, removal })));

    it.each(CASES)("[COL99] a selection of $name is incomplete once the other $removal", async (given) => {
      const { loads, other, removal } = given;
      const device = await startShop(create());
      const first = device.openPage(loads);
      await first.visit("lines/", A);
      first.client.close();
      await REMOVALS[removal](device, other);
      // Another selection of the prefix must not make it complete again.
      await device.openPage(CURRENT).visit("lines/", B);
      for (const release of [loads, other, loads])
        expect(await device.readOffline(release, "lines/", A)).toEqual({ loaded: false, names: [] });
      await device.openPage(loads).visit("lines/", A);
      expect(await device.readOffline(loads, "lines/", A)).toEqual(ALL_OF_A);
    });

    it("[COL99] an open selection stores its rows again after the other has let them expire", async () => {
      const device = await startShop(create());
      const lines = await device.openPage(CURRENT).open("lines/", A);
      device.pass(31 * DAY_MS);
      await device.openPage(PREVIOUS).visit("other/");
      await put(device.peer, "lines/a/3", A);
      await expect.poll(() => lines.state.records).toHaveLength(3);
      await expect.poll(device.rowNames).toEqual([...ALL_OF_A.names, "lines/a/3"]);
    });
  });
});
