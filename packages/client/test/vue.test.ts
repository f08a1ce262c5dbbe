/** Vue wraps the objects in a `ref` in proxies, through which private fields cannot be read. */
import { reactive, ref } from "@vue/reactivity";
import { expect, it } from "vitest";
import { startPeer } from "@yarrow/core/test/peers.ts";
import { collection } from "../src/collection.ts";
import { outbox } from "../src/outbox.ts";
import { startClient, storedText, textOf } from "./clients.ts";
import { authorize } from "./collection/collections.ts";

it("[WEB365] a client, its document, its collection and its outbox work inside Vue's `ref`", async () => {
  const peer = await startPeer({ authorize });
  const client = ref(startClient({ peers: [peer.url], token: "ann" }));
  const note = ref(client.value.open("note"));
  const orders = ref(collection(client.value, "orders/"));
  const box = ref(outbox(client.value));
  textOf(note.value).insert(0, "Hello");
  await orders.value.patch("orders/1", reactive({ tags: ["tea"] }));
  await Promise.all([note.value.saved(), orders.value.saved(), box.value.saved()]);
  expect(await storedText(peer)).toBe("Hello");
  expect((await peer.record("orders/1")).value).toEqual({ tags: ["tea"] });
});
