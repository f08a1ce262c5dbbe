/** Records that are discarded or deleted while a document has their patches. */
import { expect, it } from "vitest";
import { useIndexedDb } from "../../../core/test/indexed-db.ts";
import { startPeer, until } from "../../../core/test/peers.ts";
import { outbox } from "../../src/outbox.ts";
import { storedText, textOf } from "../clients.ts";
import { authorize, goOffline, loadPumps, openPumps, put, stored } from "./collections.ts";

useIndexedDb();

const PUMP = { status: "idle", tags: ["a", "b"], motor: { watts: 5 }, site: { hall: 1 } };
const PATCH = { status: "scrapped", tags: ["b", "c"], motor: { watts: 6 }, site: null, added: { by: "ann" } };
const dataOf = ({ doc }) => doc.getMap("data");

it("[COL64] a refused patch that is discarded holds up neither typing nor the next patch", async () => {
  const validate = { "": ({ after }) => (after.data.status === "scrapped" ? "Not allowed" : undefined) };
  const peer = await startPeer({ authorize, validate, query: false });
  await put(peer, "pumps/1", PUMP);
  const { client, pumps } = await loadPumps([peer]);
  const pump = client.open("pumps/1");
  await until(() => pump.state.connection === "connected");
  await pumps.patch("pumps/1", PATCH);
  await until(() => pumps.state.records[0].refused !== undefined);
  textOf(pump).insert(0, "typed");
  dataOf(pump).get("motor").set("watts", 7);
  await pumps.discard("pumps/1");
  await pumps.patch("pumps/1", { hours: 1 });
  await until(() => pumps.state.saved && pump.state.saved);
  expect(await stored(peer, "pumps/1")).toEqual({ ...PUMP, motor: { watts: 7 }, hours: 1 });
  expect(await storedText(peer, "pumps/1")).toBe("typed");
});

it.each(["the same tab", "another tab"])("[COL64] an offline patch that %s discards is never saved", async (tab) => {
  const statuses = new Set();
  const validate = { "": ({ after }) => void statuses.add(after.data.status) };
  const peer = await startPeer({ authorize, validate, query: false });
  await put(peer, "pumps/1", PUMP);
  const offline = crypto.randomUUID();
  const { client, pumps, wire } = await goOffline(peer, { offline });
  const pump = client.open("pumps/1");
  await until(() => pump.state.loaded && pumps.state.connection === "offline");
  textOf(pump).insert(0, "typed");
  await pumps.patch("pumps/1", PATCH);
  await (tab === "the same tab" ? pumps : openPumps([wire], { offline }).pumps).discard("pumps/1");
  await until(() => dataOf(pump).get("status") === "idle" && pumps.state.records[0].value.status === "idle");
  wire.mode = "up";
  client.reconnect();
  await Promise.all([pumps.saved(), pump.saved()]);
  expect(await stored(peer, "pumps/1")).toEqual(PUMP);
  expect(await storedText(peer, "pumps/1")).toBe("typed");
  expect(statuses).toEqual(new Set(["idle"]));
});

it("[COL64] a draft that was opened and deleted offline leaves nothing unsent after a reload", async () => {
  const peer = await startPeer({ authorize, query: false });
  const offline = crypto.randomUUID();
  const before = await goOffline(peer, { offline });
  await before.pumps.patch("pumps/1", PUMP);
  const draft = before.client.open("pumps/1");
  await until(() => draft.state.loaded);
  textOf(draft).insert(0, "typed");
  await before.pumps.delete("pumps/1");
  before.client.close();
  const { client, pumps } = await loadPumps([peer], { offline });
  await pumps.saved();
  await outbox(client).saved();
  expect(peer.documents({ prefix: "pumps/" })).toEqual([]);
});
