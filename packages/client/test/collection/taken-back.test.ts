/** Refused changes that their user takes back, and what the outbox shows of them. */
import { expect, it, onTestFinished, vi } from "vitest";
import { useIndexedDb } from "@yarrow/core/test/indexed-db.ts";
import { startPeer, until } from "@yarrow/core/test/peers.ts";
import { outbox } from "../../src/outbox.ts";
import { authorize, goOffline, inQueue, intercept, loadPumps, openPumps } from "./collections.ts";
import { post, put, shown, stored } from "./collections.ts";

useIndexedDb();

const ORDER = { total: 50, lines: [1] };

async function startShop() {
  const rule = { isStrict: true };
  const validate = { "pumps/": ({ after }) => (rule.isStrict && after?.data?.discount ? "No discounts" : undefined) };
  const peer = await startPeer({ authorize, validate, query: false });
  await put(peer, "pumps/1", ORDER);
  /** Whether the peer has an item for the field, even a deleted one. */
  const hasTrace = async () => {
    const handle = await peer.open("pumps/1");
    onTestFinished(() => handle.close());
    return handle.doc.getMap("data")._map.has("discount");
  };
  return { peer, rule, hasTrace, offline: crypto.randomUUID() };
}

const isRefused = ({ pumps }) => !!pumps.state.records[0]?.refused;
const openAttempts = async (offline) =>
  (await inQueue(offline, (entries) => entries.get("pumps/1"))).pending.open ?? [];

it("[COL45] a refused field that is set back leaves no trace, and the other fields are saved once", async () => {
  const { peer, hasTrace } = await startShop();
  const device = await loadPumps([peer]);
  await device.pumps.patch("pumps/1", { discount: 10, lines: [1, 2] });
  await until(() => isRefused(device));
  await put(peer, "pumps/1", { total: 60 });
  await until(() => shown(device.pumps)[1].total === 60);
  await device.pumps.patch("pumps/1", { discount: 5, note: "kept" });
  await device.pumps.patch("pumps/1", { discount: null });
  await until(() => device.pumps.state.saved);
  const value = { total: 60, lines: [1, 2], note: "kept" };
  expect([await stored(peer, "pumps/1"), await hasTrace()]).toEqual([value, false]);
});

it("[COL45] that holds for a field that is set back before the refusal arrives", async () => {
  const { peer, hasTrace } = await startShop();
  const { pumps } = await loadPumps([peer]);
  intercept(async (_url, body, send) => {
    if (body.includes('"update"')) await pumps.patch("pumps/1", { discount: null });
    return send();
  });
  await pumps.patch("pumps/1", { discount: 10 });
  await until(() => pumps.state.saved);
  expect(await hasTrace()).toBe(false);
});

it.each([false, true])("[COL45] after refusals in two tabs, it needs no peer (reload: %s)", async (reloads) => {
  const { peer, offline } = await startShop();
  const tabs = [await goOffline(peer, { offline }), await loadPumps([peer], { offline })];
  await until(() => tabs[0].pumps.state.connection === "offline");
  await tabs[0].pumps.patch("pumps/1", { discount: 10 });
  tabs[0].wire.mode = "up";
  tabs[0].client.reconnect();
  await until(() => tabs.every(isRefused));
  await expect.poll(() => openAttempts(offline)).toEqual([]);
  tabs[0].wire.cut();
  if (reloads) for (const { client } of tabs) client.close();
  const { pumps } = reloads ? openPumps([tabs[0].wire], { offline }) : tabs[0];
  await until(() => pumps.state.connection === "offline");
  await pumps.patch("pumps/1", { discount: null });
  expect([pumps.state.saved, pumps.state.records]).toEqual([true, [{ name: "pumps/1", value: ORDER }]]);
});

it.each(["the same page", "a page that has closed"])(
  "[COL45] the field is written back if an attempt of %s has had no answer",
  async (sender) => {
    const { peer, rule, offline } = await startShop();
    const first = await loadPumps([peer], { offline });
    await first.pumps.patch("pumps/1", { discount: 10 });
    await until(() => isRefused(first));
    // The next attempt is still on its way when the user takes the change back.
    const late = Promise.withResolvers();
    let isCut = false;
    intercept((_url, body, send) => {
      if (isCut) return Promise.reject(new TypeError("the line has dropped"));
      if (!body.includes('"update"')) return send();
      isCut = true;
      late.resolve(body);
      return sender === "the same page" ? Promise.reject(new TypeError("no answer")) : new Promise(() => {});
    });
    await put(peer, "pumps/1", { total: 60 });
    const body = await late.promise;
    if (sender !== "the same page") first.client.close();
    const { client, pumps } = sender === "the same page" ? first : openPumps([peer], { offline });
    await until(() => pumps.state.loaded);
    await pumps.patch("pumps/1", { discount: null });
    vi.unstubAllGlobals();
    rule.isStrict = false;
    const { results } = await (await post(peer, "/documents?prefix=pumps/", JSON.parse(body))).json();
    expect([results, (await stored(peer, "pumps/1")).discount]).toEqual([[{ outcome: "saved" }], 10]);
    client.reconnect();
    await until(() => pumps.state.saved);
    expect(await stored(peer, "pumps/1")).toEqual({ ...ORDER, total: 60 });
  },
);

it("[COL46] the outbox has the value of a refused record that has left its selection", async () => {
  const { peer, offline } = await startShop();
  const { client, pumps } = await loadPumps([peer], { offline, where: { total: 50 } });
  await pumps.patch("pumps/1", { total: 40, discount: 10 });
  const item = { name: "pumps/1", value: { ...ORDER, total: 40, discount: 10 }, error: { code: "invalid" } };
  const box = outbox(client);
  await expect.poll(() => box.state.items).toMatchObject([item]);
  box.state.items[0].value.lines.push(2);
  await pumps.patch("pumps/1", { discount: 20 });
  const changed = { ...item, value: { ...item.value, discount: 20 } };
  await expect.poll(() => box.state.items).toMatchObject([changed]);
  pumps.close();
  client.close();
  const next = outbox(openPumps([peer], { offline, where: { total: 0 } }).client);
  await expect.poll(() => next.state.items).toMatchObject([changed]);
});
