/** A discard leaves nothing in a document of the same name. */
import { expect, it } from "vitest";
import * as Y from "yjs";
import { useIndexedDb } from "@yarrow/core/test/indexed-db.ts";
import { settle, startPeer, until } from "@yarrow/core/test/peers.ts";
import { Wire } from "../clients.ts";
import { authorize, loadPumps, stored } from "./collections.ts";

useIndexedDb();

it("[COL436] a draft that is discarded beside its open document replaces no newer value", async () => {
  const validate = { "pumps/": ({ after }) => (after?.data?.price > 100 ? "Too expensive" : undefined) };
  const peer = await startPeer({ authorize, validate, query: false });
  const wire = await Wire.to(peer);
  const { client, pumps } = await loadPumps([wire], { offline: crypto.randomUUID() });
  const form = client.open("pumps/1");
  await until(() => form.state.connection === "connected");
  await pumps.patch("pumps/1", { price: 500, note: "Ann's" });
  await until(() => !!pumps.state.records[0].refused);
  // Of two concurrent values, that of the lower client id loses.
  const bobs = Object.assign(new Y.Doc(), { clientID: 65_536 });
  const bobWrites = (fields) => {
    for (const [key, value] of Object.entries(fields)) bobs.getMap("data").set(key, value);
    return peer.importUpdate("pumps/1", Y.encodeStateAsUpdate(bobs));
  };
  await bobWrites({ note: "older", guest: "Bob" });
  await until(() => form.doc.getMap("data").has("guest") && "guest" in pumps.state.records[0].value);
  wire.cut();
  await pumps.discard("pumps/1");
  await bobWrites({ note: "newer" });
  wire.mode = "up";
  form.reconnect();
  await form.saved();
  await settle(peer);
  expect(await stored(peer, "pumps/1")).toEqual({ note: "newer", guest: "Bob" });
  expect(await peer.conflicts()).toEqual([]);
});
