/** The user deletes a record that no peer has had, and which is also open as a document. */
import { describe, expect, it } from "vitest";
import { useIndexedDb } from "@yarrow/core/test/indexed-db.ts";
import { startPeer, until } from "@yarrow/core/test/peers.ts";
import { outbox } from "../../src/outbox.ts";
import { startClient } from "../clients.ts";
import { BACKENDS } from "../storage/backends.ts";
import { authorize, goOffline, intercept, keptValues, loadPumps, openPumps, put, stored } from "./collections.ts";

useIndexedDb();

const NAME = "pumps/1";

async function startRefusedDraft(backend) {
  const limit = { price: 100 };
  const validate = { "pumps/": ({ after }) => (after?.data?.price > limit.price ? "Too expensive" : undefined) };
  const peer = await startPeer({ authorize, validate, query: false });
  const options = { offline: crypto.randomUUID(), storage: backend() };
  const { client, pumps } = await loadPumps([peer], options);
  const pump = client.open(NAME);
  await until(() => pump.state.connection === "connected");
  await pumps.patch(NAME, { price: 500 });
  pump.doc.getMap("data").set("price", 600);
  await until(() => !!pumps.state.records[0].refused && pump.isRefused);
  /** The rule allows the record by the time of the next page. */
  const storedAfterRestart = async () => {
    limit.price = 1_000;
    await outbox(startClient({ peers: [peer.url], token: "ann", ...options })).saved();
    return stored(peer, NAME);
  };
  return { peer, options, client, pumps, pump, storedAfterRestart };
}

describe.each(BACKENDS.slice(0, 2))("on %s", (_, backend) => {
  it("[COL90] deleting a refused draft ends its open document", async () => {
    const { client, pumps, pump, storedAfterRestart } = await startRefusedDraft(backend);
    await pumps.delete(NAME);
    await pumps.saved();
    expect(pump.state.connection).toBe("deleted");
    client.close();
    expect(await storedAfterRestart()).toBeUndefined();
  });

  it("[COL90] it removes the copy that an earlier page has stored, before the deletion counts as saved", async () => {
    const { peer, options, client, storedAfterRestart } = await startRefusedDraft(backend);
    client.close();
    const next = await loadPumps([peer], options);
    await next.pumps.delete(NAME);
    await next.pumps.saved();
    next.client.close();
    expect(await storedAfterRestart()).toBeUndefined();
  });

  it("[COL90] it ends the document in another tab", async () => {
    const { peer, options, pump } = await startRefusedDraft(backend);
    const { pumps } = await loadPumps([peer], options);
    await pumps.delete(NAME);
    await until(() => pump.state.connection === "deleted");
    expect(pump.hasEdits).toBe(false);
  });

  it("[COL90] a keystroke after the deletion is listed in the outbox, and brings nothing back", async () => {
    const { client, pumps, pump, storedAfterRestart } = await startRefusedDraft(backend);
    const unsent = outbox(client);
    const deleted = pumps.delete(NAME);
    pump.doc.getText("body").insert(0, "typed later");
    await deleted;
    await pumps.saved();
    await expect
      .poll(() => unsent.state.items)
      .toMatchObject([{ kind: "document", name: NAME, error: { code: "deleted" } }]);
    client.close();
    expect(await storedAfterRestart()).toBeUndefined();
  });
});

describe.each(BACKENDS.slice(0, 2))("on %s, a deletion", (_, backend) => {
  it("[COL90] it ends a draft that was written only through its document", async () => {
    const { peer, client, pumps, storedAfterRestart } = await startRefusedDraft(backend);
    const form = client.open("pumps/2");
    await until(() => form.state.connection === "connected");
    form.doc.getMap("data").set("price", 500);
    await until(() => form.isRefused);
    await pumps.delete("pumps/2");
    await until(() => form.state.connection === "deleted");
    client.close();
    await storedAfterRestart();
    expect(await stored(peer, "pumps/2")).toBeUndefined();
  });

  it.each(["is open", "is closed"])(
    "[COL90] it ends a draft that only the document of another tab has, if that tab %s",
    async (other) => {
      const { peer, options, client, storedAfterRestart } = await startRefusedDraft(backend);
      const name = "pumps/2";
      const { pumps } = await loadPumps([peer], options);
      const form = client.open(name);
      form.doc.getMap("data").set("price", 500);
      await until(() => form.isRefused);
      if (other === "is closed") client.close();
      await pumps.delete(name);
      await until(() => form.hasEnded);
      await form.released;
      await storedAfterRestart();
      expect(await stored(peer, name)).toBeUndefined();
    },
  );
});

describe.each(BACKENDS.slice(0, 2))("on %s, a deletion gives up no later typing", (_, backend) => {
  const STRANDED = { kind: "document", name: NAME, error: { code: "deleted" } };

  it("[COL815] in a draft, while it waits for a peer's answer", async () => {
    const peer = await startPeer({ authorize, validate: { "pumps/": () => "Closed" }, query: false });
    const { client, pumps } = openPumps([peer], { offline: crypto.randomUUID(), storage: backend() });
    const unsent = outbox(client);
    const form = client.open(NAME);
    form.doc.getText("body").insert(0, "earlier");
    const deleted = pumps.delete(NAME);
    form.doc.getText("body").insert(0, "later");
    await deleted;
    expect(form.state.connection).toBe("deleted");
    await expect.poll(() => unsent.state.items.filter(({ kind }) => kind === "document")).toMatchObject([STRANDED]);
  });

  it("[COL815] in the draft of a tab that has not heard of it", async () => {
    const { peer, options, client, pump } = await startRefusedDraft(backend);
    const unsent = outbox(client);
    const { pumps } = await loadPumps([peer], options);
    const deleted = pumps.delete(NAME);
    pump.doc.getText("body").insert(0, "later");
    await deleted;
    await until(() => pump.state.connection === "deleted");
    await expect.poll(() => unsent.state.items.filter(({ kind }) => kind === "document")).toMatchObject([STRANDED]);
  });

  it("[COL815] in a document that was empty, which becomes a new record", async () => {
    const peer = await startPeer({ authorize, query: false });
    const { client, pumps } = openPumps([peer], { offline: crypto.randomUUID(), storage: backend() });
    const deleted = pumps.delete(NAME);
    const form = client.open(NAME);
    form.provider.disconnect();
    form.doc.getMap("data").set("price", 5);
    await deleted;
    await pumps.saved();
    form.provider.connect();
    await form.saved();
    expect(await stored(peer, NAME)).toEqual({ price: 5 });
  });
});

it("[COL816] typing that overtakes the deletion of an unseen record becomes a conflict", async () => {
  const peer = await startPeer({ authorize, query: false });
  const typed = Promise.withResolvers<void>();
  intercept((_url, _body, send) => typed.promise.then(send));
  const { client, pumps } = openPumps([peer]);
  const deleted = pumps.delete(NAME);
  const form = client.open(NAME);
  form.doc.getMap("data").set("price", 5);
  await form.saved();
  typed.resolve();
  await deleted;
  await pumps.saved();
  await expect.poll(() => keptValues(peer)).toEqual([{ price: 5 }]);
});

it("[COL90] a draft whose name has ended meanwhile does not come back from its document", async () => {
  const peer = await startPeer({ authorize, query: false });
  const { client, pumps, reconnect } = await goOffline(peer, { offline: crypto.randomUUID() });
  await until(() => pumps.state.connection === "offline");
  const pump = client.open(NAME);
  await until(() => pump.state.storage === "ready");
  pump.provider.disconnect();
  await pumps.patch(NAME, { draft: true });
  pump.doc.getText("body").insert(0, "typed");
  await pumps.delete(NAME);
  await put(peer, NAME, { earlier: true });
  await peer.delete(NAME);
  await reconnect();
  expect(pump.state.connection).toBe("deleted");
  await outbox(client).saved();
  expect(await stored(peer, NAME)).toBeUndefined();
});
