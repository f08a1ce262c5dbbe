/** Offline patches that their user takes back. */
import { expect, it, onTestFinished, vi } from "vitest";
import { startPeer, until } from "@yarrow/core/test/peers.ts";
import { useIndexedDb } from "@yarrow/core/test/indexed-db.ts";
import { authorize, goOffline, put, stored } from "./collections.ts";

useIndexedDb();

const BEFORE = { status: "open", checks: { seal: "ok" }, parts: [1] };

async function startOffline() {
  const peer = await startPeer({ authorize });
  for (const name of ["pumps/1", "pumps/2"]) await put(peer, name, BEFORE);
  const device = await goOffline(peer, { offline: crypto.randomUUID() });
  await until(() => device.pumps.state.connection === "offline");
  return { peer, ...device };
}

it("[COL26] a field that is set back offline does not compete with a real change", async () => {
  const { peer, pumps, reconnect } = await startOffline();
  const office = { status: "blocked", checks: { seal: "worn" }, parts: [3], flag: "red" };
  for (const name of ["pumps/1", "pumps/2"]) {
    await pumps.patch(name, { status: "done", checks: { seal: "failed" }, parts: [2], flag: "green" });
    if (name === "pumps/2") await pumps.patch(name, { note: "kept" });
    for (const patch of [{ status: "open" }, { checks: { seal: "ok" } }, { parts: [1] }, { flag: null }])
      await pumps.patch(name, patch);
    expect(pumps.state.saved).toBe(name === "pumps/1");
    await put(peer, name, office);
  }
  await reconnect();
  expect([await stored(peer, "pumps/1"), await stored(peer, "pumps/2")]).toEqual([office, { ...office, note: "kept" }]);
  expect(await peer.conflicts()).toEqual([]);
});

it("[COL26] a field is set back at a peer that has saved the first patch without an answer", async () => {
  const { peer, pumps, wire } = await startOffline();
  await pumps.patch("pumps/1", { status: "done" });
  const send = fetch;
  vi.stubGlobal("fetch", async (url, init) => {
    const response = url.includes("/documents") ? await send(url, init) : undefined;
    if (!response || JSON.parse(init.body).writes.length) throw new TypeError("the line has dropped");
    return response;
  });
  onTestFinished(() => void vi.unstubAllGlobals());
  wire.mode = "up";
  await until(async () => (await stored(peer, "pumps/1")).status === "done");
  await pumps.patch("pumps/1", { status: "open" });
  vi.unstubAllGlobals();
  await pumps.saved();
  expect(await stored(peer, "pumps/1")).toEqual(BEFORE);
});
