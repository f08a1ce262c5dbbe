/** Whom an offline store syncs with. A new client with the same `offline` id stands for a later visit. */
import { randomUUID } from "node:crypto";
import { describe, expect, it } from "vitest";
import { useIndexedDb } from "@yarrow/core/test/indexed-db.ts";
import { startPeer, until } from "@yarrow/core/test/peers.ts";
import { collection } from "../../src/collection.ts";
import { addFile, uploads } from "../../src/files.ts";
import { outbox } from "../../src/outbox.ts";
import { TRANSPORTS, Wire, openConnected, startClient, storedText, textOf, useTransport } from "../clients.ts";

useIndexedDb();

const authorize = ({ token }) => ({ user: token, access: "write" });
const anyone = () => ({ user: "ann", access: "write" });
const isWithheld = ({ error }) => error?.code === "denied" && error.message.includes("checkOwner: false");

async function writersOf(peer, name) {
  const entries = (await peer.history(name))?.entries ?? [];
  return [...new Set(entries.flatMap(({ writers }) => writers.map(({ principal }) => principal)))];
}

/** Leaves a store that a peer has named as Ann's, with a document, a record and a file that are unsent. */
async function annsUnsentWork() {
  const peer = await startPeer({ authorize });
  const wire = await Wire.to(peer);
  const options = { peers: [wire.url], offline: randomUUID() };
  const client = startClient({ ...options, token: "ann" });
  const note = client.open("note");
  await until(() => note.state.connection === "connected");
  wire.cut();
  textOf(note).insert(0, "approved");
  await collection(client, "orders/").patch("orders/1", { state: "approved" });
  addFile(client, "orders/1", new Blob(["photo"]));
  await until(() => uploads(client).state.pending[0].stored);
  client.close();
  wire.mode = "up";
  return { peer, options };
}

describe.each(TRANSPORTS)("[WEB790] another user's token, over %s", (transport) => {
  useTransport(transport);

  it("sends none of the first user's work, which leaves at their next login", async () => {
    const { peer, options } = await annsUnsentWork();
    const bob = startClient({ ...options, token: "bob" });
    const box = outbox(bob);
    await until(() =>
      ["document", "record"].every((kind) => box.state.items.some((item) => item.kind === kind && isWithheld(item))),
    );
    expect(peer.documents()).toEqual([]);
    bob.close();

    await outbox(startClient({ ...options, token: "ann" })).saved();
    expect([await writersOf(peer, "note"), await writersOf(peer, "orders/1")]).toEqual([["ann"], ["ann"]]);
    expect(await peer.files("orders/1")).toHaveLength(1);
  });

  it("is withheld from an open tab, which goes on when its user is back", async () => {
    let login = "ann";
    const peer = await startPeer({ authorize: (asked) => asked.token === login && authorize(asked) });
    const wire = await Wire.to(peer);
    const note = await openConnected({ peers: [wire.url], token: () => login, offline: randomUUID() });
    wire.cut();
    await until(() => note.state.connection !== "connected");
    textOf(note).insert(0, "approved");
    login = "bob";
    wire.mode = "up";
    await until(() => isWithheld(note.state));
    login = "ann";
    note.reconnect();
    await note.saved();
    expect(await writersOf(peer, "note")).toEqual(["ann"]);
  });

  it("takes over a store without unsent work", async () => {
    const { peer, options } = await annsUnsentWork();
    const ann = startClient({ ...options, token: "ann" });
    await outbox(ann).saved();
    ann.close();
    const note = await openConnected({ ...options, token: "bob" });
    textOf(note).insert(0, "not ");
    await note.saved();
    expect(new Set(await writersOf(peer, "note"))).toEqual(new Set(["ann", "bob"]));
  });
});

it("[WEB790] a page with only records learns its user, and passes a saved store on", async () => {
  const peer = await startPeer({ authorize });
  const wire = await Wire.to(peer);
  const options = { peers: [wire.url], offline: randomUUID() };
  async function visit(token) {
    const client = startClient({ ...options, token });
    const orders = collection(client, "orders/");
    await until(() => orders.state.connection === "connected" || isWithheld(orders.state));
    return { client, orders };
  }
  (await visit("ann")).client.close();
  const bob = await visit("bob");
  wire.cut();
  await bob.orders.patch("orders/1", { total: 1 });
  bob.client.close();
  wire.mode = "up";
  expect(isWithheld((await visit("ann")).orders.state)).toBe(true);
  expect(peer.documents()).toEqual([]);
});

it("[WEB790] checkOwner: false sends the work as the present user", async () => {
  const { peer, options } = await annsUnsentWork();
  await outbox(startClient({ ...options, token: "bob", checkOwner: false })).saved();
  expect([await writersOf(peer, "note"), await writersOf(peer, "orders/1")]).toEqual([["bob"], ["bob"]]);
});

describe("[WEB791] a store with saved copies", () => {
  async function visitClinic() {
    const clinic = await startPeer({ authorize: anyone, cluster: "clinic" });
    const offline = randomUUID();
    const client = startClient({ peers: [clinic.url], offline });
    const note = client.open("note");
    textOf(note).insert(0, "patients");
    await collection(client, "visits/").patch("visits/1", { patient: "Cy" });
    await outbox(client).saved();
    client.close();
    return { clinic, offline };
  }

  it("gives nothing to another cluster at another address, unless checkOwner is false", async () => {
    const { offline } = await visitClinic();
    const school = await startPeer({ authorize: anyone, cluster: "school" });
    const client = startClient({ peers: [school.url], offline });
    const parts = [client.open("note"), collection(client, "visits/")];
    await until(() => parts.every(({ state }) => isWithheld(state)));
    expect(school.documents()).toEqual([]);
    client.close();

    await openConnected({ peers: [school.url], offline, checkOwner: false });
    await expect.poll(() => storedText(school)).toBe("patients");
  });

  it("follows its cluster to a new address", async () => {
    const { offline } = await visitClinic();
    const moved = await startPeer({ authorize: anyone, cluster: "clinic" });
    await openConnected({ peers: [moved.url], offline });
    await expect.poll(() => storedText(moved)).toBe("patients");
  });

  it("refills a new cluster at its address", async () => {
    const { clinic, offline } = await visitClinic();
    const { url } = clinic;
    await clinic.close();
    const empty = await startPeer({ listen: new URL(url).host });
    await openConnected({ peers: [url], offline });
    await expect.poll(() => storedText(empty)).toBe("patients");
  });

  it("syncs each space at its own address", async () => {
    const host = await startPeer({ spaces: { north: {}, south: {} } });
    const offline = randomUUID();
    for (const space of ["north", "south", "north"]) {
      const client = startClient({ peers: [`${host.url}/${space}`], offline });
      const note = client.open(`${space}/note`);
      textOf(note).insert(0, "x");
      await note.saved();
      client.close();
    }
    expect(await storedText(host, "north/note")).toBe("xx");
  });
});
