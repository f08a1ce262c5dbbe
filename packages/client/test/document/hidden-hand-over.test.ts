/** Content that a merge has hidden on the device, in a document that is deleted before a peer has that content. */
import { expect, it } from "vitest";
import { edit } from "@yarrow/core/test/features/conflicts/outage.ts";
import { settle, startPeer, until } from "@yarrow/core/test/peers.ts";
import { openConnected } from "../clients.ts";
import { authorize, put } from "../collection/collections.ts";

const validate = { a: ({ after }) => (after?.data?.total > 100 ? "Over the limit" : undefined) };

it.each([
  ["a field that Bob has set too", (data) => data.set("note", "no nuts"), (data) => data.set("note", "table 4")],
  ["an object that Bob has removed", (data) => data.get("menu").set("wish", "no nuts"), (data) => data.delete("menu")],
])("[CNF360] a deletion lists an unsent value in %s", async (_, annWrites, bobWrites) => {
  const peer = await startPeer({ authorize, validate, query: false });
  await put(peer, "a", { total: 5, note: "none", menu: { dish: "soup" } });
  const order = await openConnected({ peers: [peer.url], token: "ann" }, "a");
  const data = order.doc.getMap("data");
  data.set("total", 500);
  await until(() => order.isRefused);
  annWrites(data);
  await until(() => order.isRefused);
  await edit(peer, (doc) => {
    // Of two concurrent values, that of the higher client id wins.
    doc.clientID = 2 ** 32 - 1;
    bobWrites(doc.getMap("data"));
  });
  await until(() => !JSON.stringify(data).includes("no nuts"));
  await peer.delete("a");
  await until(() => order.state.connection === "deleted");
  expect(order.isStored).toBe(true);
  await settle(peer);
  const listed = (await peer.conflicts()).filter(({ value }) => JSON.stringify(value).includes("no nuts"));
  expect(listed).toMatchObject([{ name: "a", by: "ann" }]);
});
