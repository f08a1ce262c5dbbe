/** Records that stay loaded on the device, and whose fields the peer follows. */
import { expect, it, vi } from "vitest";
import * as Y from "yjs";
import { seeds } from "@yarrow/testing/rounds";
import { settle, startPeer, until } from "@yarrow/core/test/peers.ts";
import { Layout } from "@yarrow/replica/src/document/structs/layout.ts";
import { PlainFields } from "@yarrow/replica/src/document/edits/plain-fields.ts";
import { createRandom } from "@yarrow/replica/test/document/random-edits.ts";
import { borrow } from "../../src/collection/loaded.ts";
import { applyPatch } from "../../src/collection/patch.ts";
import { applyDifference, load, mergeStates, record } from "../../src/collection/updates.ts";
import { jsonOf, valueOf } from "../../src/collection/values.ts";
import { LOADED_RECORDS_MAX } from "../../src/wire/collection-limits.ts";
import { authorize, goOffline, loadPumps, put, shown, stateOf, stored } from "./collections.ts";

const manual = "x".repeat(70_000);
const patched = (doc, patch) => record(doc, () => applyPatch(doc, patch, { name: "a", incarnation: 1 }));

it("one Y.Doc serves a large record through its patches and the peer's answers, until others displace it", () => {
  let row = stateOf({ manual });
  const doc = borrow(row);
  for (const patch of [
    { sales: { a: -1 } },
    { sales: { b: -1 } },
    { sales: { a: "secret" } },
    { sales: { a: null } },
  ]) {
    const edit = patched(borrow(row), patch);
    const value = valueOf(mergeStates([row, edit]));
    row = applyDifference(row, edit);
    expect([borrow(row) === doc, valueOf(row) === value]).toEqual([true, true]);
  }
  expect(Buffer.from(row).includes("secret")).toBe(false);
  for (let count = 0; count < LOADED_RECORDS_MAX; count++) borrow(stateOf({ manual }));
  expect(borrow(row) === doc).toBe(false);
});

it.each(seeds(20))(
  "a loaded record reads as a new one would, after discarded and concurrent edits (seed %i)",
  (seed) => {
    const random = createRandom(seed);
    const patch = (depth) => {
      const value =
        depth && random.chance(0.6) ? patch(depth - 1) : random.pick([null, 0, 1, "a", [1, 1], [{ a: 1 }], {}]);
      return { [random.pick(["b", "a", "7", "toString"])]: value };
    };
    const states = [stateOf({ manual: manual.slice(0, 17_000) })];
    for (let step = 0; step < 40; step++) {
      const [state, other] = [random.pick(states.slice(-2)), random.pick(states)];
      const doc = borrow(state);
      doc.clientID = 100 * random.below(1_000) + step;
      const edit = random.chance(0.2) ? other : patched(doc, patch(2));
      if (!edit || random.chance(0.2)) continue;
      const next = random.chance(0.5) ? mergeStates([state, edit]) : applyDifference(state, edit);
      const wanted = jsonOf(load(Y.mergeUpdates([state, edit])));
      expect(JSON.stringify(valueOf(next))).toBe(wanted);
      expect(jsonOf(load(next))).toBe(wanted);
      states.push(next);
    }
  },
);

it.each([
  ["a field", { price: 2 }, { price: 3 }],
  ["a new key", { sales: { same: 2 } }, { sales: { same: 3 } }],
  ["a new object", { sales: { same: { count: 2 } } }, { sales: { same: { count: 3 } } }],
  ["a removed object", { sales: null }, { sales: { late: 3 } }],
])("among the sales of a large record, concurrent changes of %s are a conflict", async (_, first, second) => {
  const peer = await startPeer({ authorize });
  await put(peer, "pumps/1", { manual, price: 1, sales: { a: -1 } });
  const [ann, bob] = [await loadPumps([peer]), await goOffline(peer, { token: "bob" })];
  for (const patch of [{ sales: { b: -1 } }, first, { note: 1 }, { note: 2 }])
    await ann.pumps.patch("pumps/1", patch).then(ann.pumps.saved);
  await settle(peer);
  expect(await peer.conflicts()).toEqual([]);
  await bob.pumps.patch("pumps/1", second);
  await bob.reconnect();
  await settle(peer);
  expect(await peer.conflicts()).toHaveLength(1);
  await bob.pumps.patch("pumps/1", { note: 3 });
  await until(() => shown(ann.pumps)[1].note === 3);
  for (const { pumps } of [ann, bob]) expect(shown(pumps)[1]).toEqual(await stored(peer, "pumps/1"));
});

it("a peer reads a large record once for a series of sales, and finds each of them plain", async () => {
  const peer = await startPeer({ authorize, authors: true });
  await put(peer, "pumps/1", { manual: manual.slice(0, 5_000), at: 0, sales: { a: -1 } });
  const { pumps } = await loadPumps([peer]);
  using layouts = vi.spyOn(Layout, "of");
  using tests = vi.spyOn(PlainFields.prototype, "isPlain");
  for (const at of [1, 2, 3]) await pumps.patch("pumps/1", { at, sales: { [at]: { count: -1 } } }).then(pumps.saved);
  expect(layouts).toHaveBeenCalledOnce();
  expect(new Set(tests.mock.results.map(({ value }) => value))).toEqual(new Set([true]));
});
