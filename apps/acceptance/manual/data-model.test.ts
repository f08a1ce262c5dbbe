/** Runs the guide "Change your data model" beside its first version, and the recipes for joins and deletions. */
import { readFileSync } from "node:fs";
import { runInThisContext } from "node:vm";
import * as tanstack from "@tanstack/db";
import { expect, test } from "vitest";
import * as z from "zod";
import { collection } from "@yarrow/client/collection";
import { createFetch } from "@yarrow/client/extras";
import { Wire, startClient } from "@yarrow/client/test/clients.ts";
import { authorize, put, stored } from "@yarrow/client/test/collection/collections.ts";
import { cut, heal } from "@yarrow/core/test/features/conflicts/outage.ts";
import { settle, startLine, startPeer, until } from "@yarrow/core/test/peers.ts";
import { LONG } from "@yarrow/testing/rounds";

/** Runs the page's blocks that contain one of `marks`, with the names in `given`, and returns the value of `result`. */
function run(page, marks, given, result) {
  const text = readFileSync(new URL(`../../../docs/guides/${page}`, import.meta.url), "utf8");
  const blocks = Array.from(text.matchAll(/^```js.*\n([^]*?)^```$/gm), ([, block]) => block);
  const code = blocks
    .filter((block) => marks.some((mark) => block.includes(mark)))
    .join("\n")
    .replaceAll(/^import .*\n/gm, "")
    .replace("export default", "const rules =")
    .replaceAll(/^export /gm, "");
  return runInThisContext(`({ ${Object.keys(given).join(", ")} }) => { ${code}; return ${result}; }`)(given);
}

const GUIDE = "change-your-data-model.md";
const FIRST = z.object({ customer: z.string(), address: z.string(), lines: z.array(z.object({ sku: z.string() })) });
const ORDER = { customer: "Ann", address: "Via Roma 1\nRome", lines: [{ sku: "tea" }] };

const clientOf = ({ url }) => startClient({ peers: [url], token: "ann" });
const find = (list, name) => list.state.records.find((record) => record.name === name);

function secondVersion(peer) {
  const given = { z, collection, client: clientOf(peer), render: () => {} };
  return run(GUIDE, ["z.object", "collection("], given, "{ orders, setBuyer, setTown, addLine }");
}

test("[COL1501] both versions keep working at an office, a cut-off site and an offline device", LONG, async () => {
  const validate = run(GUIDE, ["z.object", "safeParse"], { z }, "rules");
  const peers = await startLine(2, { authorize, validate });
  const [office, shop] = peers;
  for (const key of [1, 2]) await put(office, `orders/${key}`, ORDER);
  await settle(...peers);
  const air = await Wire.to(office);
  const [tab, till, laptop] = [office, shop, air].map((peer) =>
    collection(clientOf(peer), "orders/", { schema: FIRST }),
  );
  const { orders, setBuyer, setTown, addLine } = secondVersion(office);
  const lists = [tab, till, laptop, orders];
  await until(() => lists.every(({ state }) => state.loaded));
  air.cut();
  await cut(peers);

  await till.patch("orders/1", { customer: "Bob" });
  await till.patch("orders/3", ORDER);
  await laptop.patch("orders/2", { address: "Via Po 2\nTurin" });
  await setTown(find(orders, "orders/1"), "Milan");
  await setBuyer(find(orders, "orders/2"), "Cyd");
  await addLine(find(orders, "orders/1"), { sku: "cake", isGift: true });
  await until(() => find(tab, "orders/1").value.lines.length === 2);
  await tab.patch("orders/1", { lines: [...find(tab, "orders/1").value.lines, { sku: "jam" }] });
  air.mode = "up";
  await Promise.all(lists.map((list) => list.saved()));
  await heal(peers);

  const lines = [
    { sku: "tea", isGift: false },
    { sku: "cake", isGift: true },
    { sku: "jam", isGift: false },
  ];
  await expect
    .poll(() => orders.state.records.map(({ value }) => value))
    .toMatchObject([
      { buyer: "Ann", currency: "EUR" },
      { buyer: "Bob", street: "Via Roma 1", town: "Milan", currency: "EUR", lines },
      { buyer: "Cyd", street: "Via Po 2", town: "Turin" },
    ]);
  for (const { getState } of [tab, till, laptop])
    await expect.poll(() => getState().records.map(({ value }) => value.customer)).toEqual(["Bob", "Cyd", "Ann"]);
  expect(await office.conflicts()).toEqual([]);

  await tab.patch("orders/1", { customer: null });
  await expect(tab.saved()).rejects.toThrow("customer");
  await tab.discard("orders/1");
  await tab.delete("orders/3");
  await tab.saved();
});

/** The first version is at the shop, and the second at the office. */
async function startBothVersions() {
  const peers = await startLine(2, { authorize });
  const [office, shop] = peers;
  await put(office, "orders/1", ORDER);
  await settle(...peers);
  const till = collection(clientOf(shop), "orders/", { schema: FIRST });
  const second = secondVersion(office);
  await until(() => till.state.loaded && second.orders.state.loaded);
  return { peers, office, till, ...second };
}

async function shownOrListed(peer, field) {
  const listed = (await peer.conflicts({ name: "orders/1" })).map(({ value }) => value);
  return new Set([(await stored(peer, "orders/1"))[field], ...listed]);
}

test("[COL1501] the later of two writes stays, whichever version makes it", async () => {
  const { office, till, orders, setBuyer } = await startBothVersions();
  await setBuyer(find(orders, "orders/1"), "Bob");
  await until(() => find(till, "orders/1").value.customer === "Bob");
  await till.patch("orders/1", { customer: "Cyd" });
  await expect.poll(() => find(orders, "orders/1").value.buyer).toBe("Cyd");
  await setBuyer(find(orders, "orders/1"), "Dee");
  await expect.poll(() => find(till, "orders/1").value.customer).toBe("Dee");
  expect(await office.conflicts()).toEqual([]);
});

test("[COL1501] both values stay if two versions change a renamed and a split field at disconnected sites", async () => {
  const { peers, office, till, orders, setBuyer, setTown } = await startBothVersions();
  await cut(peers);
  await till.patch("orders/1", { customer: "Bob", address: "Via Po 2\nRome" });
  await setBuyer(find(orders, "orders/1"), "Cyd");
  await setTown(find(orders, "orders/1"), "Milan");
  await Promise.all([till.saved(), orders.saved()]);
  await heal(peers);
  const { customer, address } = await stored(office, "orders/1");
  const listed = (await office.conflicts()).map(({ value }) => value);
  expect(new Set([customer, address, ...listed])).toEqual(
    new Set(["Bob", "Cyd", "Via Po 2\nRome", "Via Roma 1\nMilan"]),
  );
});

test("[COL1501] an old device that returns after a newer version's change loses neither value", async () => {
  const { office, orders, setBuyer } = await startBothVersions();
  const air = await Wire.to(office);
  const laptop = collection(clientOf(air), "orders/", { schema: FIRST });
  await until(() => laptop.state.loaded);
  air.cut();
  await laptop.patch("orders/1", { customer: "Bob" });
  await setBuyer(find(orders, "orders/1"), "Cyd");
  await orders.saved();
  air.mode = "up";
  await laptop.saved();
  await expect.poll(() => shownOrListed(office, "customer")).toEqual(new Set(["Bob", "Cyd"]));
});

test("[OPS20] a script that rewrites a record competes with a cut-off site's value, as the guide warns", async () => {
  const { peers, office, till } = await startBothVersions();
  await cut(peers);
  await till.patch("orders/1", { customer: "Bob", currency: "CHF" });
  await till.saved();
  await put(office, "orders/1", { customer: null, buyer: "Ann", currency: "EUR" });
  await heal(peers);
  expect(await stored(office, "orders/1")).toMatchObject({ customer: "Bob", buyer: "Ann" });
  expect(await shownOrListed(office, "currency")).toEqual(new Set(["CHF", "EUR"]));
});

test("[OPS20] undoing a deletion brings back the record's files, and replaces no new record of that name", async () => {
  const peer = await startPeer({ authorize });
  await put(peer, "issues/1", { title: "Leak" });
  const { id } = await peer.addFile("issues/1", Uint8Array.of(1, 2, 3));
  const client = clientOf(peer);
  const issues = collection(client, "issues/");
  const undoDeletion = run("recipes-data.md", ["undoDeletion"], { client, createFetch }, "undoDeletion");
  await until(() => issues.state.loaded);
  await issues.delete("issues/1");
  await undoDeletion(issues, "issues/1");
  await expect.poll(() => issues.state.records).toEqual([{ name: "issues/1", value: { title: "Leak" } }]);
  await expect.poll(() => peer.files("issues/1")).toMatchObject([{ id }]);

  await put(peer, "issues/1", { title: "Crack" });
  await expect(undoDeletion(issues, "issues/1")).rejects.toThrow("issues/1");
  expect(await stored(peer, "issues/1")).toEqual({ title: "Crack" });
});

test("[OPS20] a live join follows the changes and deletions of both collections", async () => {
  const peer = await startPeer({ authorize });
  await put(peer, "buyers/1", { town: "Rome", note: "new" });
  await put(peer, "orders/1", { buyer: "buyers/1" });
  const client = clientOf(peer);
  const [orders, buyers] = ["orders/", "buyers/"].map((prefix) => collection(client, prefix));
  const { BasicIndex, createCollection, createLiveQueryCollection, eq } = tanstack;
  const given = { BasicIndex, createCollection, createLiveQueryCollection, eq, orders, buyers };
  const joined = run("recipes-data.md", ["function mirror"], given, "joined");
  await joined.preload();
  const rows = () => Object.fromEntries(joined.toArray.map(({ order, buyer }) => [order.name, buyer?.value]));
  await expect.poll(rows).toEqual({ "orders/1": { town: "Rome", note: "new" } });
  await put(peer, "buyers/1", { town: "Oslo", note: null });
  await orders.patch("orders/2", { buyer: "buyers/1" });
  await orders.delete("orders/1");
  await expect.poll(rows).toEqual({ "orders/2": { town: "Oslo" } });
});
