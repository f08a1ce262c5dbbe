/** `@yarrow/client/files` against real peers. A new client with the same user stands for a reload of the page. */
import { randomUUID } from "node:crypto";
import { IDBObjectStore } from "fake-indexeddb";
import { expect, it, onTestFinished, vi } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { collection } from "../../src/collection.ts";
import { addFile, fileUrl, uploads } from "../../src/files.ts";
import { FILE_BYTES_MAX } from "@yarrow/core/src/features/files/limits.ts";
import { Wire, startClient, textOf } from "../clients.ts";
import { put } from "../collection/collections.ts";
import { useIndexedDb } from "@yarrow/core/test/indexed-db.ts";
import { until } from "@yarrow/core/test/peers.ts";
import { append, byName, synced } from "@yarrow/core/test/features/versions/helpers.ts";
import { idsOf, read, startWithDocument } from "@yarrow/core/test/features/files/helpers.ts";

useIndexedDb();

const picture = (text) => new File([text], "seal\n.png", { type: "image/png" });
const shown = async (client, name, id) => (await fetch(await fileUrl(client, name, id))).text();
const stored = (client) => until(() => uploads(client).state.pending.every((file) => file.stored));

async function startDevice() {
  const rights = { access: "write", isLoggedIn: true };
  const authorize = ({ token }) =>
    token === "secret" &&
    rights.isLoggedIn &&
    (rights.access ? { user: "ann", access: rights.access } : { refusal: "not a member", forbidden: true });
  const { peer } = await startWithDocument({ authorize });
  const wire = await Wire.to(peer);
  const offline = randomUUID();
  const visit = () => startClient({ peers: [wire.url], token: () => "secret", offline });
  return { peer, wire, rights, visit, offline };
}

it("[ATT12] [ATT13] files are added and shown offline, survive a reload, and are sent when a peer is back", async () => {
  const { peer, wire, visit, offline } = await startDevice();
  await peer.addFile("a", Buffer.from("theirs"), { id: "seen" });
  await peer.addFile("a", Buffer.from("other"), { id: "unseen" });
  const first = visit();
  expect(await shown(first, "a", "seen")).toBe("theirs");
  wire.cut();
  const id = addFile(first, "a", picture("mine"));
  expect(await shown(first, "a", id)).toBe("mine");
  await stored(first);
  first.close();

  const second = visit();
  expect([await shown(second, "a", id), await shown(second, "a", "seen")]).toEqual(["mine", "theirs"]);
  await expect(fileUrl(second, "a", "unseen")).rejects.toMatchObject({ code: "unavailable" });
  expect(uploads(second).state).toMatchObject({
    saved: false,
    storage: "ready",
    pending: [{ name: "a", id, bytes: 4 }],
  });
  wire.mode = "up";
  await uploads(second).saved();
  expect((await peer.files("a")).at(-1)).toMatchObject({ id, filename: "seal .png", type: "image/png", by: "ann" });
  expect(wire.log.join()).not.toContain("secret");
  second.close();

  wire.cut();
  const third = visit();
  const url = await fileUrl(third, "a", id);
  expect([await (await fetch(url)).text(), uploads(third).state.saved]).toEqual(["mine", true]);
  await third.logout();
  await expect(fetch(url)).rejects.toThrow("fetch failed");
  expect((await indexedDB.databases()).filter(({ name }) => name.includes(offline))).toEqual([]);
  expect(() => addFile(third, "a", picture("late"))).toThrow("closed");
});

it("[ATT12] a pending file finds its document, whatever happened to the name meanwhile", async () => {
  const { peer, wire, visit } = await startDevice();
  const names = ["renamed", "replaced", "deleted", "gone", "erased"];
  for (const name of [...names, "unopened", "recreated"]) await append(peer, name, "text");
  await peer.erase("recreated");
  const first = visit();
  const documents = names.map((name) => first.open(name));
  await until(() => documents.every(({ state }) => state.connection === "connected" && state.storage === "ready"));
  wire.cut();
  const ids = Object.fromEntries(
    [...names, "unopened", "recreated"].map((name) => [name, addFile(first, name, picture(name))]),
  );
  const recreated = first.open("recreated");
  textOf(recreated).insert(0, "again");
  await until(() => recreated.state.storage === "ready");
  await stored(first);
  // This read follows all writes to the store.
  await fileUrl(first, "recreated", ids.recreated);
  first.close();

  for (const name of ["renamed", "replaced", "gone", "unopened"]) await peer.rename(name, `${name}-2`);
  await append(peer, "replaced", "another document");
  for (const name of ["deleted", "gone-2"]) await peer.delete(name);
  await peer.erase("erased");
  wire.mode = "up";
  const second = visit();
  await uploads(second).saved();
  const homes = {
    ...Object.fromEntries(Object.keys(ids).map((name) => [name, `${name}-2`])),
    deleted: "deleted",
    recreated: "recreated",
  };
  for (const [name, id] of Object.entries(ids))
    if (name !== "erased") expect(String(await read(peer, homes[name], id)), name).toBe(name);
  expect([await idsOf(peer, "replaced"), await idsOf(peer, "erased")]).toEqual([[], []]);
  await expect(fileUrl(second, "erased", ids.erased)).rejects.toMatchObject({ code: "unavailable" });
});

it("[ATT90] a record's pending file never goes to another document that has had or taken the name", LONG, async () => {
  const { peer, wire, visit, rights } = await startDevice();
  rights.access = "manage";
  const [existing, created] = [
    ["deleted", "erased", "restored", "redone"],
    ["after-deletion", "after-erasure"],
  ];
  const write = (name) => put(peer, `p/${name}`, { checks: { motor: "ok" } });
  for (const name of existing) await write(name);
  const version = await peer.saveVersion("p/restored", { label: "before" });
  const first = visit();
  const records = collection(first, "p/");
  await until(() => records.state.loaded);
  wire.cut();
  await records.delete("p/redone");
  const ids = {};
  for (const name of [...created, ...existing]) {
    if (name === "redone" || created.includes(name)) await records.patch(`p/${name}`, { checks: { seal: "failed" } });
    ids[name] = addFile(first, `p/${name}`, picture(name));
  }
  await stored(first);
  // This read follows all writes to the store.
  await fileUrl(first, "p/redone", ids.redone);
  first.close();

  for (const name of created) await write(name);
  for (const name of ["deleted", "restored", "after-deletion"]) await peer.delete(`p/${name}`);
  for (const name of ["erased", "after-erasure"]) await peer.erase(`p/${name}`);
  for (const name of ["deleted", "erased"]) await write(name);
  await peer.restoreVersion("p/restored", version.id);
  wire.mode = "up";
  // The files get ahead of the unsaved records.
  const second = visit();
  const queue = uploads(second);
  await until(() => queue.state.storage === "ready" && queue.state.pending.every(({ error }) => error));
  await collection(second, "p/").saved();
  await queue.saved();
  for (const name of ["restored", "redone", ...created])
    expect(await idsOf(peer, `p/${name}`), name).toEqual([ids[name]]);
  expect(await idsOf(peer, "p/deleted")).toEqual([]);
  expect(await idsOf(peer, "p/deleted", { deleted: true })).toEqual([ids.deleted]);
  expect(await idsOf(peer, "p/erased", { deleted: true })).toEqual([]);
});

it("[ATT90] a file goes to the record that is shown, and not to an outdated offline copy of its name", async () => {
  const { peer, wire, visit } = await startDevice();
  await put(peer, "p/1", { title: "first" });
  const first = visit();
  const copy = first.open("p/1");
  await until(() => copy.state.connection === "connected" && copy.state.storage === "ready");
  first.close();
  await peer.rename("p/1", "p/2");
  await put(peer, "p/1", { title: "second" });
  const second = visit();
  const records = collection(second, "p/");
  await until(() => records.state.loaded);
  wire.cut();
  const id = addFile(second, "p/1", picture("mine"));
  await until(() => uploads(second).state.pending[0].error !== undefined);
  wire.mode = "up";
  await uploads(second).saved();
  expect([await idsOf(peer, "p/1"), await idsOf(peer, "p/2")]).toEqual([[id], []]);
});

it("[ATT90] a file for a document that is not loaded goes to the offline copy's, unless a peer is reachable", async () => {
  const { peer, wire, visit } = await startDevice();
  const names = ["deleted", "erased", "online"];
  for (const name of names) await append(peer, name, "text");
  const first = visit();
  const copies = names.map((name) => first.open(name));
  await until(() => copies.every(({ state }) => state.connection === "connected" && state.storage === "ready"));
  first.close();
  wire.cut();
  const second = visit();
  const [deleted, erased] = ["deleted", "erased"].map((name) => addFile(second, name, picture(name)));
  const loading = ["deleted", "erased"].map((name) => second.open(name));
  await until(() => loading.every((document) => textOf(document).length > 0));
  await until(() => uploads(second).state.pending.some(({ error }) => error));

  for (const name of names) await (name === "erased" ? peer.erase(name) : peer.delete(name));
  for (const name of names) await append(peer, name, "another document");
  wire.mode = "up";
  // The application may have meant the later document, so this file is not discarded.
  await expect(uploads(second).saved()).rejects.toMatchObject({ code: "deleted" });
  await uploads(second).discard(erased);
  await uploads(second).saved();
  let online = [addFile(second, "online", picture("online"))];
  // On an overloaded machine, a request can time out, and the device then counts as offline.
  uploads(second).subscribe(({ pending }) => pending[0]?.error && (online = []));
  await uploads(second).saved();
  expect(await Promise.all(names.map((name) => idsOf(peer, name)))).toEqual([[], [], online]);
  expect(await idsOf(peer, "deleted", { deleted: true })).toEqual([deleted]);
});

it("[ATT12] a refused file stays on the device until it is discarded, and holds up no other", async () => {
  const { peer, visit, rights } = await startDevice();
  rights.access = "read";
  const client = visit();
  const refused = addFile(client, "a", picture("refused"));
  await expect(uploads(client).saved()).rejects.toMatchObject({ code: "denied" });
  rights.access = "write";
  await peer.recheck("ann");
  const id = addFile(client, "a", picture("accepted"));
  await until(() => uploads(client).state.pending.length === 1);
  expect([await idsOf(peer, "a"), await shown(client, "a", refused)]).toEqual([[id], "refused"]);
  await uploads(client).discard(refused);
  await uploads(visit()).saved();
  expect(await idsOf(peer, "a")).toEqual([id]);

  const large = Object.defineProperty(new Blob([]), "size", { value: FILE_BYTES_MAX + 1 });
  expect(() => addFile(client, "a", large)).toThrow(`the limit is ${FILE_BYTES_MAX}`);
  expect(() => addFile(client, "a", "text")).toThrow("a Blob or File");
});

it("[ATT12] a full store is reported, and the file is still shown and sent", async () => {
  const { peer, wire, visit } = await startDevice();
  const { put: store } = IDBObjectStore.prototype;
  // A browser aborts the transaction that exceeds its quota.
  const full = vi.spyOn(IDBObjectStore.prototype, "put").mockImplementation(function (value, key) {
    const request = store.call(this, value, key);
    if (value instanceof Blob) request.addEventListener("success", () => this.transaction.abort());
    return request;
  });
  onTestFinished(() => full.mockRestore());
  wire.cut();
  const client = visit();
  const id = addFile(client, "a", picture("mine"));
  await until(() => uploads(client).state.storage === "failed");
  expect([uploads(client).state.pending[0].stored, await shown(client, "a", id)]).toEqual([false, "mine"]);
  wire.mode = "up";
  await uploads(client).saved();
  expect([await idsOf(peer, "a"), uploads(client).state.storage]).toEqual([[id], "ready"]);
});

it("[ATT12] an upload skips a peer that is down and a follower", async () => {
  const { peer } = await startWithDocument({ authorize: byName });
  const { peer: follower } = await startWithDocument({ authorize: byName, role: "follower", peers: [peer.url] });
  await synced(peer, follower);
  const down = await Wire.to(peer);
  down.cut();
  const client = startClient({ peers: [down.url, follower.url, peer.url], token: "ann" });
  const id = addFile(client, "a", picture("mine"));
  await uploads(client).saved();
  expect([await idsOf(peer, "a"), uploads(client).state.storage]).toEqual([[id], "off"]);
});

it("[ATT13] the device gives up a file that is removed, forbidden or erased, and shows no active content", async () => {
  const { peer, wire, visit, rights } = await startDevice();
  const client = visit();
  const types = { removed: "text/html", forbidden: "image/svg+xml", erased: "image/png" };
  for (const [id, type] of Object.entries(types)) await peer.addFile("a", Buffer.from(id), { id, type });
  const urls = await Promise.all(Object.keys(types).map((id) => fileUrl(client, "a", id)));
  const typeOf = async (url) => `${new URL(url).protocol}${(await fetch(url)).headers.get("content-type")}`;
  expect(await Promise.all(urls.map(typeOf))).toEqual([
    "blob:application/octet-stream",
    "data:image/svg+xml",
    "blob:image/png",
  ]);
  expect(await fileUrl(client, "a", "erased")).toBe(urls[2]);

  const outcome = (id) => fileUrl(client, "a", id).catch(({ code }) => code);
  await peer.removeFile("a", "removed");
  await until(async () => (await outcome("removed")) === "unavailable");
  rights.access = undefined;
  await peer.recheck("ann");
  await until(async () => (await outcome("forbidden")) === "denied");
  rights.access = "write";
  const document = client.open("a");
  await until(() => document.state.connection === "connected");
  await peer.erase("a");
  await until(() => document.state.connection === "deleted");
  wire.cut();
  expect(await Promise.all(Object.keys(types).map(outcome))).toEqual(Array(3).fill("unavailable"));
});
