/** Ann's draft is refused, and Bob creates a record of the same name, which Ann has open as a document. */
import { expect, it } from "vitest";
import * as Y from "yjs";
import { useIndexedDb } from "@yarrow/core/test/indexed-db.ts";
import { startPeer, until } from "@yarrow/core/test/peers.ts";
import { collection } from "../../src/collection.ts";
import { outbox } from "../../src/outbox.ts";
import { Wire, startClient } from "../clients.ts";
import { authorize, loadPumps, put, stored } from "./collections.ts";

useIndexedDb();

const NAME = "pumps/1";
const validate = { "pumps/": ({ after }) => (after?.data?.price > 100 ? "Too expensive" : undefined) };

it("[COL360] a draft takes none of the values that its document has received, and keeps those that they hide", async () => {
  const peer = await startPeer({ authorize, validate, query: false });
  const offline = crypto.randomUUID();
  const first = await loadPumps([peer], { offline });
  const draft = first.client.open(NAME);
  await until(() => draft.state.connection === "connected");
  await first.pumps.patch(NAME, { price: 500, note: "Ann's" });
  await until(() => !!first.pumps.state.records[0].refused);
  first.client.close();
  // The next page has no list yet, so only the document receives Bob's record.
  const wire = await Wire.to(peer);
  const client = startClient({ peers: [wire.url], token: "ann", offline });
  const form = client.open(NAME);
  await until(() => form.isRefused);
  // Of two concurrent values, that of the higher client id wins.
  const bobs = Object.assign(new Y.Doc(), { clientID: 2 ** 32 - 1 });
  for (const field of ["owner", "note"]) bobs.getMap("data").set(field, "Bob's");
  await peer.importUpdate(NAME, Y.encodeStateAsUpdate(bobs));
  await until(() => form.doc.getMap("data").has("owner"));
  wire.cut();
  form.provider.disconnect();
  const pumps = collection(client, "pumps/");
  await until(() => pumps.state.connection === "offline" && pumps.state.storage === "ready");
  await peer.delete(NAME);
  await pumps.patch(NAME, { price: 50 });
  wire.mode = "up";
  await until(async () => !!(await stored(peer, NAME)));
  expect(await stored(peer, NAME)).toEqual({ price: 50, note: "Ann's" });
});

it("[COL360] a draft gives nothing to Bob's record, whose erasure it would undo", async () => {
  const peer = await startPeer({ authorize, validate, query: false });
  const { client, pumps } = await loadPumps([peer], { offline: crypto.randomUUID() });
  await pumps.patch(NAME, { price: 500 });
  await until(() => !!pumps.state.records[0].refused);
  await put(peer, NAME, { owner: "Bob" });
  await until(() => pumps.state.records[0].value.owner === "Bob");
  const form = client.open(NAME);
  await until(() => form.state.connection === "connected");
  await pumps.patch(NAME, { owner: "Ann" });
  await form.saved();
  expect(await stored(peer, NAME)).toEqual({ owner: "Bob" });
  await pumps.patch(NAME, { price: 50 });
  await outbox(client).saved();
  await expect.poll(() => form.doc.getMap("data").toJSON()).toEqual({ owner: "Ann", price: 50 });
});
