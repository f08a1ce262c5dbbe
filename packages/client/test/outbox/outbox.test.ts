/** The outbox against real peers. Another client with the same user stands for another tab, or for a reload. */
import { randomUUID } from "node:crypto";
import { expect, it, vi } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { collection } from "../../src/collection.ts";
import { addFile, uploads } from "../../src/files.ts";
import { outbox } from "../../src/outbox.ts";
import { put, stored } from "../collection/collections.ts";
import { idsOf } from "@yarrow/core/test/features/files/helpers.ts";
import { useIndexedDb } from "@yarrow/core/test/indexed-db.ts";
import { startPeer, until } from "@yarrow/core/test/peers.ts";
import { Wire, keptTexts, startClient, storedText, textOf } from "../clients.ts";

useIndexedDb();

const ALL = ["deletion jobs/old", "document note", "file jobs/boiler", "record jobs/boiler"];
const listed = ({ state }) =>
  state.items.map(({ kind, name, error }) => `${kind} ${name} ${error?.code ?? ""}`.trim()).toSorted();

async function startDevice() {
  const authorize = ({ name, prefix }) =>
    (name ?? prefix) !== "secret" && { user: "ann", access: name === "rules" ? "read" : "manage" };
  const peer = await startPeer({ authorize });
  const wire = await Wire.to(peer);
  const offline = randomUUID();
  const visit = (options = {}) => startClient({ peers: [wire.url], token: "ann", offline, ...options });
  return { peer, wire, visit };
}

async function write(client, name, text = "text") {
  const note = client.open(name);
  await until(() => note.state.storage !== "loading");
  textOf(note).insert(0, text);
  return note;
}

/** Leaves one item of each kind. Returns a function that tells which of them the peer has. */
async function workOffline({ peer, wire }, client) {
  await put(peer, "jobs/old", { done: true });
  const jobs = collection(client, "jobs/");
  await until(() => jobs.state.loaded);
  wire.cut();
  await write(client, "note");
  await jobs.patch("jobs/boiler", { result: "unsafe" });
  await jobs.delete("jobs/old");
  const id = addFile(client, "jobs/boiler", new Blob(["photo"]));
  await until(() => uploads(client).state.pending[0].stored);
  return async () => ({
    document: (await storedText(peer)) === "text",
    record: (await stored(peer, "jobs/boiler"))?.result === "unsafe",
    deletion: (await stored(peer, "jobs/old")) === undefined,
    file: (await idsOf(peer, "jobs/boiler").catch(() => [])).includes(id),
  });
}
const ARRIVED = { document: true, record: true, deletion: true, file: true };

it("[WEB60] the outbox lists and sends the work of an earlier visit", LONG, async () => {
  const device = await startDevice();
  const first = device.visit();
  const arrived = await workOffline(device, first);
  first.close();
  const box = outbox(device.visit());
  expect(box.state).toEqual({ loaded: false, saved: false, items: [], persisted: false });
  await until(() => box.state.loaded);
  expect(listed(box)).toEqual(ALL);
  device.wire.mode = "up";
  await box.saved();
  expect(await arrived()).toEqual(ARRIVED);
});

it("[WEB60] the outbox takes over the work of a tab that closes", LONG, async () => {
  const device = await startDevice();
  const [box, other] = [outbox(device.visit()), device.visit()];
  await box.saved();
  const arrived = await workOffline(device, other);
  await expect.poll(() => listed(box)).toEqual(ALL);
  other.close();
  device.wire.mode = "up";
  await until(() => box.state.saved);
  expect(await arrived()).toEqual(ARRIVED);
});

it("[WEB700] without an outbox, each kind is sent from the first use of its entry point", LONG, async () => {
  const device = await startDevice();
  const first = device.visit();
  const arrived = await workOffline(device, first);
  first.close();
  device.wire.mode = "up";
  const client = device.visit();
  await expect.poll(arrived).toEqual({ document: true, record: false, deletion: false, file: false });
  collection(client, "others/");
  await expect.poll(arrived).toEqual({ ...ARRIVED, file: false });
  uploads(client);
  await expect.poll(arrived).toEqual(ARRIVED);
});

it("[WEB60] a change is unsaved at once, and closing the client saves nothing", async () => {
  const { wire, visit } = await startDevice();
  const client = visit({ offline: undefined });
  const [box, jobs, note] = [outbox(client), collection(client, "jobs/"), client.open("note")];
  outbox(client).close();
  for (const change of [
    () => textOf(note).insert(0, "a"),
    () => addFile(client, "note", new Blob(["a"])),
    () => void jobs.patch("jobs/1", { a: 1 }),
  ]) {
    await box.saved();
    change();
    expect(box.state.saved, String(change)).toBe(false);
  }
  wire.cut();
  const saved = box.saved();
  client.close();
  await expect(saved).rejects.toMatchObject({ code: "closed" });
  expect(listed(box)).toEqual(["record jobs/1"]);
  expect(() => outbox(client)).toThrow("closed");
});

it(
  "[WEB60] stored edits follow a rename or are kept after a deletion, and saved copies stay closed",
  LONG,
  async () => {
    const { peer, wire, visit } = await startDevice();
    const first = visit();
    const notes = await Promise.all(["saved", "renamed", "deleted"].map((name) => write(first, name)));
    await outbox(first).saved();
    wire.cut();
    for (const note of notes.slice(1)) textOf(note).insert(0, "new ");
    first.close();
    await peer.rename("renamed", "moved");
    await peer.delete("deleted");
    const opened = [];
    const second = visit({ peers: [peer.url] });
    second.watch(({ name }) => opened.push(name));
    await outbox(second).saved();
    expect(opened).toContain("renamed");
    expect(opened).not.toContain("saved");
    await expect.poll(() => storedText(peer, "moved")).toBe("new text");
    await expect.poll(() => keptTexts(peer)).toEqual(["deleted: new text"]);
  },
);

it("[WEB61] refused documents stay until they are discarded, and are then closed in all tabs", LONG, async () => {
  const { peer, visit } = await startDevice();
  const other = visit();
  const [secret, rules] = [await write(other, "secret"), await write(other, "rules")];
  const client = visit();
  const box = outbox(client);
  await write(client, "note");
  await expect.poll(() => listed(box)).toEqual(["document rules read-only", "document secret denied"]);
  expect(await storedText(peer)).toBe("text");
  await expect(box.saved()).rejects.toMatchObject({ code: expect.stringMatching(/denied|read-only/) });
  await expect(box.discard({ name: "rules" })).rejects.toMatchObject({ code: "config" });
  for (const item of box.state.items) await box.discard(item);
  await box.saved();
  await until(() => [secret, rules].every(({ state }) => state.connection === "closed"));
  expect(textOf(await write(visit(), "rules", "")).toJSON()).toBe("");
});

it("[WEB61] an offline copy that cannot be read is reported, and can be discarded", async () => {
  const client = startClient({ peers: [], offline: randomUUID() });
  const damage = ({ updates }) => updates.put(Uint8Array.of(255), 1);
  await client.storage.visit(`${client.offline}note`, { updates: {}, custom: {} }, damage);
  const box = outbox(client);
  await expect(box.saved()).rejects.toMatchObject({ code: "storage" });
  await box.discard(box.state.items[0]);
  await box.saved();
});

it("[WEB60] a device whose stores cannot be read is not saved, and sends its work once they can", LONG, async () => {
  const device = await startDevice();
  const first = device.visit();
  const arrived = await workOffline(device, first);
  first.close();
  device.wire.mode = "up";
  const fail = () => {
    throw new DOMException("the connection was lost", "UnknownError");
  };
  const faults = ["open", "databases"].map((method) => vi.spyOn(indexedDB, method).mockImplementation(fail));
  const box = outbox(device.visit());
  await expect(box.saved()).rejects.toMatchObject({ code: "storage" });
  await expect.poll(() => listed(box)).toEqual(["document  storage", "file  storage", "record  storage"]);
  for (const fault of faults) fault.mockRestore();
  await until(() => box.state.saved);
  expect(await arrived()).toEqual(ARRIVED);
});
