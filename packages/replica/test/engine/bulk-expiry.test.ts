/** Background work in a set of many small documents. */
import { expect, it, vi } from "vitest";
import { Inspector } from "../../src/verification/inspect.ts";
import { CLUSTER, Cluster, Editor, textOf } from "./cluster.ts";

const MINUTE_MS = 60_000;

/** The first sweep comes a minute after the start, and finds these documents expired. */
function filled(count: number, config = {}) {
  const cluster = new Cluster();
  const peer = cluster.add({ config: { historyMs: MINUTE_MS / 2, ...config } });
  const editors = Array.from({ length: count }, (_, i) => new Editor(cluster, peer, `r${i}`).type("kept secret"));
  cluster.run(10);
  const logged = () => peer.store.listArrivals(0, 1_000).map(({ name }) => name);
  const head = (name: string) => peer.store.readSnapshot(peer.store.readDocument(name)!.id, 1, "head")!.update!;
  return { cluster, peer, store: peer.store, editors, logged, head };
}

it("[INC110] the history of 300 small documents expires within a second and a few transactions", () => {
  const { cluster, peer, store, logged } = filled(300);
  const root = peer.replica.root();
  cluster.run(MINUTE_MS - 1_000);
  const transactions = vi.spyOn(store, "transaction");
  cluster.run(1_500);
  expect(logged()).toEqual([]);
  expect(transactions.mock.calls.length).toBeLessThan(10);
  expect(peer.replica.root()).toBe(root);
  expect(peer.replica.cachedSize("r7")).toBeUndefined();
  expect(new Inspector(store, CLUSTER).complaints()).toEqual([]);
  expect(textOf(peer, "r7", cluster.now)).toBe("kept secret");
});

it.each([0, 1])(
  "[INC110] deleted content expires with its rows, unless it is kept (keepDeleted: %i)",
  (keepDeleted) => {
    const { cluster, peer, store, editors, logged, head } = filled(2, { keepDeleted, entryIdleMs: 10 * MINUTE_MS });
    editors[0]!.doc.getText("t").delete(4, 7);
    cluster.run(MINUTE_MS);
    expect(logged()).toEqual([]);
    expect(Buffer.from(head("r0")).includes("secret")).toBe(keepDeleted === 1);
    editors[0]!.type(" again");
    cluster.run(10);
    expect(new Inspector(store, CLUSTER).complaints()).toEqual([]);
    expect(textOf(peer, "r0", cluster.now)).toBe("kept again");
  },
);

it("[INC110] recent and held rows stay, and a damaged document does not hold up its batch", () => {
  const { cluster, store, editors, logged } = filled(4);
  store.heldAfter = (name?: string) => (name === "r0" ? 0 : Number.POSITIVE_INFINITY);
  store.damage.log(store.readDocument("r1")!.lastSequence);
  cluster.run(MINUTE_MS - 1_000);
  editors[2]!.type("recent");
  cluster.run(1_500);
  expect(logged().filter((name) => name !== "r1")).toEqual(["r0", "r2", "r2"]);
  expect(store.listQuarantined(9)).toEqual(["r1"]);
});

it("[INC110] a batch that meets a full disk loses nothing, and expires later", () => {
  const { cluster, store, logged } = filled(3, { entryIdleMs: 10 * MINUTE_MS });
  cluster.run(MINUTE_MS - 1_000);
  store.failNext("full", 1);
  cluster.run(1_500);
  expect(logged()).toHaveLength(3);
  cluster.run(MINUTE_MS);
  expect(logged()).toEqual([]);
  expect(new Inspector(store, CLUSTER).complaints()).toEqual([]);
});

it("[INC110] a sweep that takes long is followed by a pause of the same length", () => {
  const { cluster, peer, logged } = filled(150);
  const rowsAfter = (ms: number): number => {
    peer.replica.step([], cluster.now + MINUTE_MS + ms);
    return logged().length;
  };
  expect([0, 300, 599, 600].map(rowsAfter)).toEqual([50, 50, 50, 0]);
});

it("[INC20] the check of all documents speeds up to end within its interval", () => {
  const { cluster, store } = filled(320, { scrubIntervalMs: 4_000 });
  const last = store.listDocumentsByKey("", 320).at(-1)!;
  store.damage.log(last.lastSequence);
  cluster.run(2 * 4_000);
  expect(store.listQuarantined(9)).toEqual([last.name]);
});
