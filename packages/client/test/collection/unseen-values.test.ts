/** Patches for records that the first sync has not brought yet. */
import { expect, it, onTestFinished, vi } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { startPeer } from "@yarrow/core/test/peers.ts";
import { authorize, openPumps, put, shown, stored } from "./collections.ts";

const BEFORE = {
  note: "Do not start",
  same: 1,
  gone: "remark",
  parts: [{ id: 1 }, { id: 2 }],
  site: { deck: 2, ship: "A" },
};
const PATCH = { note: "Fine", same: 1, gone: null, parts: [{ id: 3 }], site: { deck: 3 }, added: true };
const AFTER = { note: "Fine!", same: 1, parts: [{ id: 3 }], site: { deck: 3, ship: "A" }, added: true };

it("[COL24] a patch without a base wins, and what it has replaced unseen can be restored", LONG, async () => {
  const peer = await startPeer({ authorize });
  await put(peer, "pumps/shared", BEFORE);
  await peer.write("pumps/plain", BEFORE, { format: "json", root: "data" });
  const [send, line] = [fetch, Promise.withResolvers()];
  vi.stubGlobal("fetch", (...request) => line.promise.then(() => send(...request)));
  onTestFinished(() => void vi.unstubAllGlobals());
  const { pumps } = openPumps([peer]);
  expect(shown(pumps)).toEqual({});
  const names = ["pumps/shared", "pumps/plain"];
  for (const name of names) for (const patch of [PATCH, { note: "Fine!" }]) await pumps.patch(name, patch);
  line.resolve();
  await pumps.saved();
  expect(shown(pumps)).toEqual({ shared: AFTER, plain: AFTER });
  for (const name of names) {
    expect(await stored(peer, name)).toEqual(AFTER);
    const conflicts = await peer.conflicts({ name });
    expect(new Set(conflicts.map(({ value }) => value))).toEqual(new Set([BEFORE.note, BEFORE.gone, BEFORE.parts, 2]));
    for (const { id } of conflicts) await peer.restoreConflict(name, id);
    expect(await stored(peer, name)).toEqual({ ...BEFORE, added: true });
  }
});

it("[COL24] a patch that has waited for a fast first sync lists no conflict, and later calls keep their order", async () => {
  const peer = await startPeer({ authorize });
  for (const id of [1, 2, 3]) await put(peer, `pumps/${id}`, { note: "Do not start", same: 1 });
  const { pumps } = openPumps([peer]);
  const calls = [1, 2, 4].flatMap((id) => ["Fine", "Fine!"].map((note) => pumps.patch(`pumps/${id}`, { note })));
  await Promise.all([...calls, pumps.delete("pumps/2"), pumps.saved()]);
  await pumps.patch("pumps/3", { note: "Seen" });
  await pumps.saved();
  expect(shown(pumps)).toEqual({ 1: { note: "Fine!", same: 1 }, 3: { note: "Seen", same: 1 }, 4: { note: "Fine!" } });
  expect(await stored(peer, "pumps/1")).toEqual({ note: "Fine!", same: 1 });
  const listed = (await peer.conflicts()).filter(({ name }) => name !== "pumps/2");
  expect(listed).toEqual([]);
});
