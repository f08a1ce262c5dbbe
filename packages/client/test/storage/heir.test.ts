/** What a user gets of a store that has passed to them. A new client with the same `offline` id is a later visit. */
import { randomUUID } from "node:crypto";
import { expect, it } from "vitest";
import { useIndexedDb } from "@yarrow/core/test/indexed-db.ts";
import { startPeer, until } from "@yarrow/core/test/peers.ts";
import { collection, record } from "../../src/collection.ts";
import { addFile, fileUrl, uploads } from "../../src/files.ts";
import { outbox } from "../../src/outbox.ts";
import { Wire, startClient, storedText, textOf } from "../clients.ts";
import { put, stored } from "../collection/collections.ts";

useIndexedDb();

const authorize = ({ token, name, prefix }) =>
  token === "ann" || (name ?? prefix).startsWith("orders/") ? { user: token, access: "write" } : undefined;
const valuesOf = ({ state }) => state.records.map(({ value }) => value);
const untilRead = (...parts) => until(() => parts.every(({ state }) => state.storage === "ready"));
const untilConnected = (...parts) => until(() => parts.every(({ state }) => state.connection === "connected"));
const contentOf = async (client, name, id) => (await fetch(await fileUrl(client, name, id))).text();

/** Ann has left a record, a document and a file under each prefix. Bob may use only `orders/`. */
async function annsTablet() {
  const peer = await startPeer({ authorize, cluster: "office", query: false });
  const wire = await Wire.to(peer);
  const offline = randomUUID();
  const visit = (token, options = {}) => startClient({ peers: [wire.url], offline, token, ...options });
  const ann = visit("ann");
  const files = {};
  for (const top of ["hr", "orders"]) {
    await put(peer, `${top}/1`, { top });
    await untilConnected(collection(ann, `${top}/`));
    const note = ann.open(top === "hr" ? "hr-note" : "orders/note");
    textOf(note).insert(0, top);
    files[top] = addFile(ann, `${top}/1`, new Blob([top]));
  }
  await outbox(ann).saved();
  ann.close();
  return { peer, wire, visit, files };
}

async function passToBob(visit, options?) {
  const bob = visit("bob", options);
  await untilConnected(collection(bob, "orders/"));
  return bob;
}

it("[WEB1200] the next user sees only what a peer has granted them, also offline and after a reload", async () => {
  const { wire, visit, files } = await annsTablet();
  const first = await passToBob(visit);
  const granted = first.open("orders/note");
  await until(() => textOf(granted).toJSON() === "orders" && granted.state.connection === "connected");
  expect(await contentOf(first, "orders/1", files.orders)).toBe("orders");
  await expect(fileUrl(first, "hr/1", files.hr)).rejects.toMatchObject({ code: "denied" });
  wire.cut();
  first.close();

  const bob = visit("bob");
  const names = bob.list("hr");
  const lists = [collection(bob, "orders/"), collection(bob, "hr/"), record(bob, "hr/1")];
  const notes = [bob.open("orders/note"), bob.open("hr-note")];
  await untilRead(...lists, ...notes);
  expect(valuesOf(lists[0])).toContainEqual({ top: "orders" });
  expect(lists[1].state).toMatchObject({ records: [], loaded: false });
  expect(lists[2].state.value).toBeUndefined();
  expect(notes.map((note) => textOf(note).toJSON())).toEqual(["orders", ""]);
  expect(names.state.documents).toEqual([]);
  expect(await contentOf(bob, "orders/1", files.orders)).toBe("orders");
  await expect(fileUrl(bob, "hr/1", files.hr)).rejects.toMatchObject({ code: "unavailable" });
  await lists[1].patch("hr/1", { seen: true });
  expect(valuesOf(lists[1])).toEqual([{ seen: true }]);
});

it("[WEB1200] lists that are open when the store passes keep only what is granted", async () => {
  const { visit } = await annsTablet();
  const bob = visit("bob");
  const staff = collection(bob, "hr/");
  const names = bob.list("hr");
  await until(() => valuesOf(staff).length === 1 && names.state.documents.length === 1);
  const orders = collection(bob, "orders/");
  await untilConnected(orders);
  expect([valuesOf(staff), names.state.documents]).toEqual([[], []]);
  expect(valuesOf(orders)).toContainEqual({ top: "orders" });
});

it("[WEB1200] the next user's offline typing in an inherited name is kept, and joins the document", async () => {
  const { peer, wire, visit } = await annsTablet();
  const first = visit("bob");
  // A list that has the note would give it to the document that is cut off.
  await untilConnected(collection(first, "orders/1"));
  wire.cut();
  const typed = first.open("orders/note");
  await untilRead(typed);
  await until(() => typed.state.error !== undefined);
  typed.doc.getText("other").insert(0, "Bob");
  first.close();
  const note = visit("bob").open("orders/note");
  await untilRead(note);
  expect([textOf(note).toJSON(), note.doc.getText("other").toJSON()]).toEqual(["", "Bob"]);
  wire.mode = "up";
  await note.saved();
  await expect.poll(() => textOf(note).toJSON()).toBe("orders");
  expect((await peer.show("orders/note")).roots.other.value).toBe("Bob");
});

it("[WEB1200] inherited copies stay, and refill a lost cluster as each user is granted them", async () => {
  const { peer, visit, files } = await annsTablet();
  const bob = await passToBob(visit);
  const refused = [collection(bob, "hr/"), bob.open("hr-note")];
  await until(() => refused.every(({ state }) => state.connection === "refused"));
  await fileUrl(bob, "hr/1", files.hr).catch(() => {});
  bob.close();
  const listen = new URL(peer.url).host;
  await peer.close();
  const empty = await startPeer({ authorize, listen, cluster: "office", query: false });

  const again = await passToBob(visit);
  again.open("orders/note");
  await expect.poll(() => storedText(empty, "orders/note")).toBe("orders");
  await expect.poll(() => stored(empty, "orders/1")).toEqual({ top: "orders" });
  expect(empty.documents({ prefix: "hr" })).toEqual([]);
  await outbox(again).saved();
  again.close();

  const ann = visit("ann");
  uploads(ann);
  await untilConnected(collection(ann, "hr/"));
  ann.open("hr-note");
  await expect.poll(() => storedText(empty, "hr-note")).toBe("hr");
  await expect.poll(() => stored(empty, "hr/1")).toEqual({ top: "hr" });
  await expect.poll(() => empty.files("hr/1")).toHaveLength(1);
});

it("[WEB1200] with checkOwner: false, all users see all copies", async () => {
  const { wire, visit } = await annsTablet();
  const bob = await passToBob(visit, { checkOwner: false });
  wire.cut();
  const staff = collection(bob, "hr/");
  const note = bob.open("hr-note");
  await untilRead(staff, note);
  expect([valuesOf(staff), textOf(note).toJSON()]).toEqual([[{ top: "hr" }], "hr"]);
});

it("[COL1600] an open response does not outlast its store's owner", async () => {
  // As with a cookie, which all tabs share. The grant of the open response does not end.
  let user = "ann";
  const byCookie = (asked) => {
    const grant = authorize({ token: user, name: asked.name, prefix: asked.prefix });
    return grant && { ...grant, until: Date.now() + 3_600_000 };
  };
  const peer = await startPeer({ authorize: byCookie, cluster: "office", query: false });
  const offline = randomUUID();
  const visit = () => startClient({ peers: [peer.url], offline, token: "cookie" });
  const hr = collection(visit(), "hr/");
  await untilConnected(hr);
  await put(peer, "hr/1", {});
  await until(() => hr.state.records.length === 1);
  user = "bob";
  await passToBob(visit);
  await put(peer, "hr/2", {});
  await expect.poll(() => hr.state.connection).toBe("refused");
});
