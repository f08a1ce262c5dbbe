import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { Backlog, stateOf } from "../../../src/features/consumers/backlog.ts";
import { CONSUMER_PAGE_ROWS, CONSUMER_QUEUE_MAX } from "../../../src/features/consumers/consumer-limits.ts";
import { DeliveryOrder } from "../../../src/features/consumers/delivery-order.ts";
import { ServedNames } from "../../../src/scopes/served-names.ts";
import { lookUp } from "../../../src/settling/replicas.ts";
import { startPeer, temporaryFolder, until } from "../../peers.ts";

const entry = (name, fields) => ({ name, key: name, failures: 0, isLive: true, lastAt: 0, ...fields });
const namesOf = (entries) => Array.from(entries, ({ name }) => name);
const newOrder = () => new DeliveryOrder({ concurrency: 1, spareSlots: 0, isFlushed: (name) => name === "flushed" });

describe("[HOOK20] the order of deliveries", () => {
  test.each([
    [false, ["flushed", "older", "newer", "scanned", "failed once", "failed twice"]],
    [true, ["flushed", "newer", "older", "scanned", "failed once", "failed twice"]],
  ])("when deliveries keep failing: %s", (keepsFailing, expected) => {
    const queue = [
      entry("failed twice", { failures: 2 }),
      entry("failed once", { failures: 1 }),
      entry("scanned", { isLive: false }),
      entry("older"),
      entry("newer", { lastAt: 1 }),
      entry("flushed", { isLive: false }),
    ];
    expect(namesOf(newOrder().toReserve(queue, () => true, keepsFailing))).toEqual(expected);
  });

  test.each([
    [false, ["live"]],
    [true, ["live", "flushed"]],
  ])("lets one flush exceed the concurrency only with a slot for it: %s", (hasFlushSlot, expected) => {
    const isFlushed = (name) => name.startsWith("flushed");
    const order = new DeliveryOrder({ concurrency: 1, spareSlots: 0, hasFlushSlot, isFlushed });
    const started = ["live", "other", "flushed", "flushed too"].flatMap((name) => {
      order.grant(entry(name));
      return order.startNext() ?? [];
    });
    expect(namesOf(started)).toEqual(expected);
  });

  test("gives a scan every fourth turn although a change is always waiting", () => {
    const order = newOrder();
    const queue = [entry("a", { isLive: false }), entry("b", { isLive: false }), entry("live")];
    const started = [];
    while (started.length < 8) {
      for (const queued of order.toReserve(queue, () => true, false)) order.grant(queued);
      started.push(order.startNext());
      order.end(started.at(-1).key);
    }
    expect(namesOf(started)).toEqual(["live", "live", "live", "a", "live", "live", "live", "b"]);
  });
});

describe("[HOOK20] during a scan", () => {
  const write = (peer, name) => peer.write(name, "a", { format: "text", append: true });

  /** The scan reaches `z/1` and `z/2` last. */
  async function startScan(pages, options) {
    const data = temporaryFolder();
    const before = await startPeer({ data, durability: "normal" });
    for (let page = 0; page < pages; page++)
      await before.writeRecords(
        Array.from({ length: CONSUMER_PAGE_ROWS }, (_, n) => ({ name: `a/${page}/${n}`, value: { n } })),
      );
    for (const name of ["z/1", "z/2"]) await write(before, name);
    await before.close();
    const peer = await startPeer({ data, ...options });
    const { store } = lookUp(peer).replicas()[0].running;
    const file = join(temporaryFolder(), "cursor");
    const open = () => new Backlog({ store, names: new ServedNames(), file, scope: "", prefix: "", existing: true }, 0);
    const deliver = (backlog, queued) => backlog.settle(queued, stateOf(store.readDocument(queued.name)), 0);
    return { peer, store, open, deliver };
  }

  const lastOnes = (backlog) => [...backlog.queue.values()].filter(({ name }) => name.startsWith("z/"));
  function readAll(backlog) {
    while (backlog.canRead) backlog.read(0);
  }

  test("a full queue takes a change and a flush, failures do not fill it, and nothing comes twice", LONG, async () => {
    const { peer, open, deliver } = await startScan(CONSUMER_QUEUE_MAX / CONSUMER_PAGE_ROWS + 1);
    const backlog = open();
    readAll(backlog);
    expect(lastOnes(backlog)).toEqual([]);
    await write(peer, "z/1");
    readAll(backlog);
    backlog.readAhead("z/2", 0);
    expect(namesOf(lastOnes(backlog))).toEqual(["z/1", "z/2"]);
    for (const queued of lastOnes(backlog)) deliver(backlog, queued);
    expect(backlog.hasMore).toBe(true);
    for (const queued of backlog.queue.values()) queued.failures = 1;
    readAll(backlog);
    expect(backlog.hasMore).toBe(false);
    expect(backlog.queue.size).toBe(CONSUMER_QUEUE_MAX + CONSUMER_PAGE_ROWS);
  });

  test.each([false, true])("a change whose log row is gone is found, with a restart: %s", LONG, async (restarts) => {
    const { peer, store, open } = await startScan(1, { historyMs: 0 });
    let backlog = open();
    await write(peer, "z/1");
    await peer.compact();
    await until(() => store.prunedThrough() >= store.readDocument("z/1").lastSequence);
    backlog.read(0);
    backlog.save(0);
    if (restarts) backlog = open();
    readAll(backlog);
    expect(lastOnes(backlog)).toMatchObject([
      { name: "z/2", isLive: false },
      { name: "z/1", isLive: true },
    ]);
    expect(backlog.hasRead(store.lastSequence())).toBe(true);
  });
});
