/** Clients that keep their work in SQLite, against real peers. */
import { readFileSync, writeFileSync } from "node:fs";
import { DatabaseSync } from "node:sqlite";
import { describe, expect, it, vi } from "vitest";
import { LONG, sweep } from "@yarrow/testing/rounds";
import { idsOf } from "@yarrow/core/test/features/files/helpers.ts";
import { startPeer, until } from "@yarrow/core/test/peers.ts";
import { collection } from "../../src/collection.ts";
import { addFile, fileUrl, uploads } from "../../src/files.ts";
import { filesOf } from "../../src/files/client-files.ts";
import { SPARE_NATIVE_BYTES_MAX } from "../../src/files/limits.ts";
import { outbox } from "../../src/outbox.ts";
import { sqliteStorage } from "../../src/sqlite.ts";
import { Wire, startClient, storedText, textOf } from "../clients.ts";
import { put, stored } from "../collection/collections.ts";
import { DRIVERS, bytesOnDisk, newFile, openStorage } from "./databases.ts";

async function startSite() {
  const peer = await startPeer({ authorize: () => ({ user: "ann", access: "manage" }) });
  const wire = await Wire.to(peer);
  return { peer, wire, visit: (storage, offline = "ann") => startClient({ peers: [wire.url], offline, storage }) };
}

/** Leaves a document, a record and a file whose names and content have the word. Returns the file's id. */
async function work(client, word) {
  const [note, jobs] = [client.open(`notes/${word}`), collection(client, "jobs/")];
  await until(() => note.state.storage === "ready");
  textOf(note).insert(0, word);
  await jobs.patch(`jobs/${word}`, { result: word });
  const id = addFile(client, `jobs/${word}`, new File([word.repeat(2_000)], word));
  await until(() => uploads(client).state.pending.every((file) => file.stored));
  return id;
}

async function expectAtPeer(peer, word, id) {
  expect(await storedText(peer, `notes/${word}`)).toBe(word);
  expect(await stored(peer, `jobs/${word}`)).toEqual({ result: word });
  expect(await idsOf(peer, `jobs/${word}`)).toEqual([id]);
}

it.for(sweep(DRIVERS))(
  "[NAT1] with %s, work survives a restart without a network, and is sent later",
  async (driver) => {
    const { peer, wire, visit } = await startSite();
    await put(peer, "jobs/old", { result: "safe" });
    const first = openStorage(newFile(), driver);
    const before = visit(first.storage);
    const loading = collection(before, "jobs/");
    await until(() => loading.state.loaded);
    wire.cut();
    const id = await work(before, "boiler");
    before.close();
    await first.close();

    const { storage } = openStorage(first.file, driver);
    const offline = visit(storage);
    const [note, jobs] = [offline.open("notes/boiler"), collection(offline, "jobs/")];
    await until(() => note.state.loaded && jobs.state.loaded);
    expect(textOf(note).toJSON()).toBe("boiler");
    expect(jobs.state.records.map(({ value }) => value.result)).toEqual(["boiler", "safe"]);
    expect(await (await fetch(await fileUrl(offline, "jobs/boiler", id))).text()).toBe("boiler".repeat(2_000));
    offline.close();

    wire.mode = "up";
    await outbox(visit(storage)).saved();
    await expectAtPeer(peer, "boiler", id);
  },
);

it("[NAT3] a burst of edits shares one full sync, and a peer's edits take none", async () => {
  const { wire, visit } = await startSite();
  const { database } = openStorage();
  let syncs = 0;
  const storage = sqliteStorage((sql, parameters) => {
    if (sql === "COMMIT" && database.prepare("PRAGMA synchronous").get().synchronous === 2) syncs++;
    return database.prepare(sql).all(...parameters);
  });
  const client = visit(storage);
  const note = client.open("note");
  await until(() => note.state.storage === "ready" && note.state.connection === "connected");
  // The first connection stores the owner.
  await storage.idle();
  syncs = 0;
  textOf(startClient({ peers: [wire.url] }).open("note")).insert(0, "b");
  await until(() => textOf(note).length > 0);
  await storage.idle();
  expect(syncs).toBe(0);

  wire.cut();
  for (let count = 0; count < 50; count++) textOf(note).insert(0, "a");
  await storage.idle();
  // The acknowledgements may be stored meanwhile.
  expect(syncs).toBeOneOf([1, 2]);
  client.close();
  const later = visit(storage).open("note");
  await until(() => later.state.loaded);
  expect(textOf(later).toJSON()).toBe(`${"a".repeat(50)}b`);
});

it("[NAT9] after `idle`, the edits of a closed client are in the file", async () => {
  const { wire, visit } = await startSite();
  wire.cut();
  const { storage, database, file } = openStorage(newFile(), DRIVERS[2]);
  const client = visit(storage);
  const note = client.open("note");
  await until(() => note.state.storage === "ready");
  for (const letter of "last words") textOf(note).insert(textOf(note).length, letter);
  client.close();
  await storage.idle();
  database.close();
  const again = visit(openStorage(file).storage).open("note");
  await until(() => again.state.loaded);
  expect(textOf(again).toJSON()).toBe("last words");
  database.open();
});

it("[NAT4, NAT5] a logout closes the user's clients and removes their text, but not another user's work", async () => {
  const { peer, wire, visit } = await startSite();
  wire.cut();
  const { storage, file } = openStorage();
  const [ann, annToo, bob] = [visit(storage), visit(storage), visit(storage, "bob")];
  const elsewhere = visit(openStorage().storage);
  const [, , id] = await Promise.all([work(ann, "secret-a"), work(annToo, "secret-b"), work(bob, "boiler")]);
  await work(elsewhere, "kept");
  expect(bytesOnDisk(file).includes("secret")).toBe(true);
  const heard = new Promise((resolve) => annToo.on("logout", resolve));
  await ann.logout({ discard: true });
  expect(bytesOnDisk(file).includes("secret")).toBe(false);
  await heard;
  await storage.idle();
  expect(bytesOnDisk(file).includes("secret")).toBe(false);
  expect(textOf(elsewhere.open("notes/kept")).toJSON()).toBe("kept");

  bob.close();
  wire.mode = "up";
  await outbox(visit(storage, "bob")).saved();
  await expectAtPeer(peer, "boiler", id);
});

it("[NAT5] a user's clients that share a database see each other's changes without a network", async () => {
  const { wire, visit } = await startSite();
  wire.cut();
  const { storage } = openStorage();
  const other = visit(storage);
  const [note, jobs] = [other.open("notes/boiler"), collection(other, "jobs/")];
  await until(() => note.state.storage === "ready" && jobs.state.storage === "ready");
  await work(visit(storage), "boiler");
  await expect.poll(() => [textOf(note).toJSON(), jobs.state.records.length]).toEqual(["boiler", 1]);
});

it("[NAT8] a patch takes one transaction, and a few statements however many records there are", async () => {
  const { wire, visit } = await startSite();
  wire.cut();
  const { database } = openStorage();
  let statements = [];
  const storage = sqliteStorage((sql, parameters) => (statements.push(sql), database.prepare(sql).all(...parameters)));
  const jobs = collection(visit(storage), "jobs/");
  const measure = async (count) => {
    await Promise.all(Array.from({ length: count }, (_, index) => jobs.patch(`jobs/${index}`, { count })));
    await storage.idle();
    statements = [];
    await jobs.patch("jobs/0", { count: -count });
    return statements.map((sql) => sql.split(" ")[0]);
  };
  for (const count of [1, 200]) {
    const verbs = await measure(count);
    expect(verbs.filter((verb) => verb === "COMMIT")).toHaveLength(1);
    expect(verbs.length).toBeLessThanOrEqual(6);
  }
});

it("[NAT12] a waiting file is read only when a peer takes it", async () => {
  const { peer, wire, visit } = await startSite();
  wire.cut();
  const { database } = openStorage();
  const photo = { bytes: new Uint8Array(200_000).fill(7), type: "image/png" };
  let reads = 0;
  const storage = sqliteStorage((sql, parameters) => {
    const rows = database.prepare(sql).all(...parameters);
    reads += rows.filter(({ value }) => value?.length > photo.bytes.length).length;
    return rows;
  });
  const first = visit(storage);
  const id = addFile(first, "jobs/1", photo);
  await until(() => uploads(first).state.pending.every((file) => file.stored && file.error));
  first.close();

  const second = visit(storage);
  const errorOf = () => uploads(second).state.pending[0]?.error?.message;
  await expect.poll(errorOf).toBe("no peer answered");
  wire.mode = "up";
  await expect.poll(errorOf).toContain("jobs/1");
  expect(reads).toBe(0);
  await put(peer, "jobs/1", { photo: id });
  await uploads(second).saved();
  expect(await peer.files("jobs/1")).toMatchObject([{ id, bytes: 200_000, type: "image/png" }]);
  expect(await fileUrl(second, "jobs/1", id)).toMatch(/^blob:/);
  expect(reads).toBe(1);
});

it("[NAT12] a file beyond the bound leaves memory, but only once it is stored", async () => {
  const { wire, visit } = await startSite();
  wire.cut();
  const { storage, database } = openStorage();
  database.exec("PRAGMA max_page_count = 50");
  const client = visit(storage);
  const id = addFile(client, "jobs/1", { bytes: new Uint8Array(SPARE_NATIVE_BYTES_MAX + 1), type: "image/png" });
  const { queue } = filesOf(client);
  await until(() => queue.state.storage === "failed");
  expect(await queue.blobOf(id)).toBeDefined();
  database.exec("PRAGMA max_page_count = 5000");
  await queue.scan();
  await until(() => queue.state.pending[0].stored);
  expect(await queue.blobOf(id)).toBeUndefined();
});

it("[NAT13] a start reads only the documents that have changed since they were saved", async () => {
  const { peer, wire, visit } = await startSite();
  const { database } = openStorage();
  let keys = [];
  const storage = sqliteStorage(
    (sql, parameters) => (keys.push(parameters[0]), database.prepare(sql).all(...parameters)),
  );
  const first = visit(storage);
  const notes = ["untouched", "edited"].map((name) => first.open(name));
  for (const note of notes) textOf(note).insert(0, "old");
  await Promise.all(notes.map((note) => note.saved()));
  wire.cut();
  const second = visit(storage);
  const edited = second.open("edited");
  await until(() => edited.state.loaded);
  textOf(edited).insert(0, "not ");
  // The first client closes before it hears of that edit, and takes its document for saved.
  for (const client of [second, first]) client.close();
  await storage.idle();

  keys = [];
  wire.mode = "up";
  await outbox(visit(storage)).saved();
  expect(await storedText(peer, "edited")).toBe("not old");
  expect(keys.filter((key) => String(key).includes("untouched"))).toEqual([]);
});

it("[NAT11] a runtime that is too old is told what it lacks, and which version has it", () => {
  vi.stubGlobal("EventTarget", undefined);
  try {
    expect(() => startClient({ peers: [] })).toThrow(/EventTarget.*React Native 0\.86/);
  } finally {
    vi.unstubAllGlobals();
  }
});

it("[NAT8] a selection beside its whole collection reads no rows", async () => {
  const { peer, wire, visit } = await startSite();
  for (const result of ["safe", "worn"]) await put(peer, `jobs/${result}`, { result });
  const { database } = openStorage();
  const values = [];
  const storage = sqliteStorage((sql, parameters) => {
    const rows = database.prepare(sql).all(...parameters);
    values.push(...rows.map(({ value }) => Buffer.from(value ?? "").toString()));
    return rows;
  });
  const client = visit(storage);
  const all = collection(client, "jobs/");
  await until(() => all.state.loaded && all.state.storage === "ready");
  await storage.idle();
  wire.cut();
  values.length = 0;
  const worn = collection(client, "jobs/", { where: { result: "worn" } });
  await until(() => worn.state.storage === "ready");
  expect(worn.state.records.map(({ name }) => name)).toEqual(["jobs/worn"]);
  expect(values.join()).not.toContain("jobs/safe");
});

/** Each gets a closed file with unsent work. */
const BAD_FILES = {
  "not a database": (file) => writeFileSync(file, "A letter, saved under the wrong name.\n".repeat(200)),
  malformed: (file) => writeFileSync(file, readFileSync(file).fill(0x55, 4_096)),
  "has format 2": (file) => {
    using database = new DatabaseSync(file);
    database.exec("UPDATE yarrow_format SET version = 2");
  },
  // Two copies of SQLite in one process do not see each other's locks.
  locked: (file, driver) => openStorage(file, driver).database.exec("BEGIN EXCLUSIVE"),
};

describe.for(sweep(DRIVERS.slice(0, 2)))("with %s", (driver) => {
  it.for(Object.keys(BAD_FILES))("[NAT7] the client syncs from memory, and keeps a bad file: %s", async (cause) => {
    const { peer, wire, visit } = await startSite();
    wire.cut();
    const { storage, file, close } = openStorage();
    const first = visit(storage);
    await work(first, "earlier");
    first.close();
    await close();
    BAD_FILES[cause](file, driver);
    const before = readFileSync(file);

    wire.mode = "up";
    const bad = openStorage(file, driver);
    const client = visit(bad.storage);
    const [note, jobs] = [client.open("notes/boiler"), collection(client, "jobs/")];
    await until(() => [note, jobs].every(({ state }) => state.storage === "failed" && state.loaded));
    textOf(note).insert(0, "boiler");
    const failure = { code: "storage", cause: { message: expect.stringContaining(cause) } };
    await jobs.patch("jobs/boiler", { result: "boiler" });
    const id = addFile(client, "jobs/boiler", new Blob(["photo"]));
    await Promise.all([note.saved(), jobs.saved()]);
    await until(() => !uploads(client).state.pending.length);
    await expectAtPeer(peer, "boiler", id);
    expect(note.state).toMatchObject({ storage: "failed", storageError: failure });
    expect(jobs.state).toMatchObject({ storage: "failed", error: failure });
    expect(uploads(client).state.storage).toBe("failed");
    await expect(client.logout()).rejects.toMatchObject(failure);
    await bad.close();
    expect(readFileSync(file).equals(before)).toBe(true);
  });
});

it("[NAT7] work that met a full disk is stored when there is space again", LONG, async () => {
  const { peer, wire, visit } = await startSite();
  wire.cut();
  const { storage, database } = openStorage();
  const client = visit(storage);
  const id = await work(client, "boiler");
  await storage.idle();
  database.exec("PRAGMA max_page_count = 1");
  const [note, jobs, long] = [client.open("long"), collection(client, "jobs/"), "long ".repeat(10_000)];
  textOf(note).insert(0, long);
  await expect(jobs.patch("jobs/long", { long })).rejects.toMatchObject({ code: "storage" });
  await until(() => note.state.storage === "failed");
  database.exec("PRAGMA max_page_count = 10000");
  await until(() => note.state.storage === "ready" && jobs.state.storage === "ready");
  client.close();
  wire.mode = "up";
  await outbox(visit(storage)).saved();
  await expectAtPeer(peer, "boiler", id);
  expect([await storedText(peer, "long"), await stored(peer, "jobs/long")]).toEqual([long, { long }]);
});
