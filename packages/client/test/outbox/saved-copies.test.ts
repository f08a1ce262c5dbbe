/** A browser with many saved documents: which copies a page reads first, and that it still reads all. */
import { beforeEach, describe, expect, it, vi } from "vitest";
import { useIndexedDb } from "@yarrow/core/test/indexed-db.ts";
import { until } from "@yarrow/core/test/peers.ts";
import { sendStoredCopies } from "../../src/document/stored-copies.ts";
import { UnsentDocuments } from "../../src/outbox/documents.ts";
import { browserStorage } from "../../src/storage/indexed-db.ts";
import { storedText, textOf } from "../clients.ts";
import { CURRENT, startDevice } from "../storage/aging.ts";

useIndexedDb();

const NAMES = ["a", "b", "c", "z"];
const marks = new Map();

beforeEach(() => {
  marks.clear();
  const localStorage = {
    getItem: (key) => marks.get(key) ?? null,
    setItem: (key, value) => marks.set(key, value),
    removeItem: (key) => marks.delete(key),
  };
  vi.stubGlobal("window", { localStorage });
  return () => void vi.unstubAllGlobals();
});

async function type(client, name, text) {
  const note = client.open(name);
  await until(() => note.state.storage === "ready");
  textOf(note).insert(0, text);
  return note;
}

/** Saves all documents, and leaves an unsent edit of the last one. With `isMarkStale`, its copy still seems saved. */
async function startBrowser({ isMarkStale = false } = {}) {
  // With this id, no two of the copies share a mark.
  const device = await startDevice(browserStorage, "ann");
  await CURRENT.connect({ peers: [], offline: "ann" }).logout({ discard: true });
  const first = device.openPage(CURRENT).client;
  for (const name of NAMES) await (await type(first, name, "saved")).saved();
  first.close();
  await until(() => NAMES.every((name) => browserStorage.seemsSettled(first.offline + name)));
  const marksOfSaved = new Map(marks);
  const second = device.openPage(CURRENT, { isOnline: false }).client;
  // Its start reads all copies. Unlike a browser, fake-indexeddb would let such a read outlive a deletion, and leave a mark.
  await sendStoredCopies(second);
  await type(second, "z", "un");
  second.close();
  await until(() => !browserStorage.seemsSettled(second.offline + "z"));
  if (isMarkStale) for (const [key, mark] of marksOfSaved) marks.set(key, mark);
  return device;
}

/** Opens a page in which the copies of these names do not open until `release` is called. */
function openHeld(device, names, isOnline = true) {
  const { promise: released, resolve: release } = Promise.withResolvers<void>();
  const opened = [];
  const open = async (name, ...rest) => {
    if (!name.includes("\0")) opened.push(name.split("/").at(-1));
    if (names.includes(name.split("/").at(-1))) await released;
    return browserStorage.open(name, ...rest);
  };
  const { client } = device.openPage(CURRENT, { isOnline, storage: { ...browserStorage, open } });
  return { client, release, opened };
}

const listed = ({ state }) => state.items.map(({ name }) => name);

it("[WEB191] the outbox sends the unsent document and is loaded before it reads the saved ones", async () => {
  const device = await startBrowser();
  const { client, release, opened } = openHeld(device, ["a", "b", "c"]);
  const box = CURRENT.outbox(client);
  await expect.poll(() => storedText(device.peer, "z")).toBe("unsaved");
  await expect.poll(() => box.state).toMatchObject({ loaded: true, saved: false, items: [] });
  expect(opened[0]).toBe("z");
  release();
  await until(() => box.state.saved);
});

it("[WEB191] a client without an outbox sends the unsent document first", async () => {
  const device = await startBrowser();
  const { release, opened } = openHeld(device, ["a", "b", "c"]);
  await expect.poll(() => storedText(device.peer, "z")).toBe("unsaved");
  expect(opened[0]).toBe("z");
  release();
});

it("[WEB191] loaded waits for copies without marks, but only in the first page", async () => {
  const device = await startBrowser();
  marks.clear();
  for (const held of [[], ["a", "b", "c"]]) {
    const { client, release } = openHeld(device, held, false);
    const box = CURRENT.outbox(client);
    const items = await new Promise((resolve) => box.subscribe(({ loaded }) => loaded && resolve(listed(box))));
    expect(items).toEqual(["z"]);
    client.close();
    release();
  }
});

it("[WEB191] an edit removes the mark that an earlier transaction is about to set, and a logout removes all", async () => {
  const { client } = (await startBrowser()).openPage(CURRENT);
  const database = await browserStorage.open(`${client.offline}a`, {}, vi.fn(), () => false);
  await Promise.all([
    database.transact(["updates"], "default", async ({ updates }, transaction) => {
      transaction.settle("updates", (await updates.getAllKeys()).at(-1));
    }),
    database.transact(["updates"], "default", ({ updates }) => updates.add(Uint8Array.of(0, 0))),
  ]);
  const seemSaved = NAMES.filter((name) => browserStorage.seemsSettled(client.offline + name));
  expect(seemSaved).toEqual(["b", "c"]);
  await client.logout({ discard: true });
  expect(marks).toEqual(new Map());
});

describe("an edit in a copy that seems saved", () => {
  it("[WEB191] keeps the outbox from being saved, and is read first by the next page", async () => {
    const device = await startBrowser({ isMarkStale: true });
    const { client, release } = openHeld(device, ["z"], false);
    const box = CURRENT.outbox(client);
    const saved = vi.fn<() => void>();
    box.subscribe((state) => state.saved && saved());
    box.saved().then(saved, () => {});
    await until(() => box.state.loaded);
    expect(listed(box)).toEqual([]);
    release();
    await expect.poll(() => listed(box)).toEqual(["z"]);
    expect(saved).not.toHaveBeenCalled();
    client.close();

    const next = openHeld(device, ["a", "b", "c"]);
    CURRENT.outbox(next.client);
    await expect.poll(() => storedText(device.peer, "z")).toBe("unsaved");
    expect(next.opened[0]).toBe("z");
    next.release();
  });

  it("[WEB191] keeps the outbox from being saved if another scan fails during the first", async () => {
    const device = await startBrowser({ isMarkStale: true });
    const { client } = device.openPage(CURRENT, { isOnline: false });
    const documents = new UnsentDocuments(client, () => {});
    const loaded = documents.load();
    vi.spyOn(client.storage, "list").mockRejectedValueOnce(new Error("the disk has failed"));
    await Promise.all([loaded, documents.refresh(true)]);
    expect([documents.unreadable, documents.isComplete]).toEqual([undefined, false]);
    documents.close();
  });

  it.each([false, true])("[WEB191] is sent without an outbox, or after one has closed: %s", async (hasOutbox) => {
    const device = await startBrowser({ isMarkStale: true });
    const { client, release } = openHeld(device, ["a"]);
    if (hasOutbox) {
      const box = CURRENT.outbox(client);
      await until(() => box.state.loaded);
      box.close();
    }
    release();
    await expect.poll(() => storedText(device.peer, "z")).toBe("unsaved");
  });

  it("[WEB701] keeps a logout from deleting the store", async () => {
    await startBrowser({ isMarkStale: true });
    await expect(CURRENT.connect({ peers: [], offline: "ann" }).logout()).rejects.toMatchObject({ code: "unsaved" });
  });
});
