/** Test helpers: a device with a movable date and counted storage traffic, whose pages can be of the previous release. */
import { serialize } from "node:v8";
import { onTestFinished, vi } from "vitest";
import { startPeer, until } from "@yarrow/core/test/peers.ts";
import { collection } from "../../src/collection.ts";
import { connect } from "../../src/index.ts";
import { forget, outbox } from "../../src/outbox.ts";
import { UserStorage, privateDatabase } from "../../src/storage/user-storage.ts";
import { Wire } from "../clients.ts";
import { authorize } from "../collection/collections.ts";
import { loadPrevious } from "../previous-release.ts";

export const DAY_MS = 86_400_000;
export const CURRENT = { connect, collection, outbox, forget };
export const PREVIOUS = loadPrevious();

export async function startDevice(backend, offline = crypto.randomUUID()) {
  const peer = await startPeer({ authorize, query: false, durability: "normal" });
  const cut = await Wire.to(peer);
  cut.cut();
  const store = new UserStorage(backend, offline);
  const traffic = { bytes: 0 };
  const { now } = Date;
  let aheadMs = 0;
  const clock = vi.spyOn(Date, "now").mockImplementation(() => now() + aheadMs);
  onTestFinished(() => clock.mockRestore());

  // The pages of a browser each have their own back end, and those of a process share the one for SQLite.
  const storageOf = (release) => counting((backend.kind === "browser" && release.browserStorage) || backend, traffic);
  const openPage = (release, { isOnline = true, storage = storageOf(release) } = {}) => {
    const client = release.connect({ peers: [(isOnline ? peer : cut).url], token: "ann", offline, storage });
    onTestFinished(() => client.close());
    const open = async (prefix, where) => {
      const list = release.collection(client, prefix, { where });
      await until(() => (isOnline ? list.state.connection === "connected" : list.state.storage === "ready"));
      return list;
    };
    return { client, open, visit: async (prefix, where) => (await open(prefix, where)).close() };
  };
  const inStore = (task) =>
    store.visit(privateDatabase(store.namespace, "records"), { rows: {}, edits: {}, complete: {} }, task);
  return {
    peer,
    traffic,
    openPage,
    inStore,
    pass: (ms) => (aheadMs += ms),
    /** The names of the living rows in the store. */
    rowNames: () => inStore(async ({ rows }) => (await rows.getAll()).flatMap((row) => (row?.state ? row.name : []))),
    /** What a new page shows without a network. */
    async readOffline(release, prefix, where) {
      const page = openPage(release, { isOnline: false });
      const { loaded, records } = (await page.open(prefix, where)).state;
      page.client.close();
      return { loaded, names: records.map(({ name }) => name) };
    },
  };
}

/** Adds the size of all that is read and put to `traffic`. */
function counting(backend, traffic) {
  const count = (value) => {
    traffic.bytes += serialize(value).length;
    return value;
  };
  const storeOf = (store) => ({
    ...store,
    get: (key) => store.get(key).then(count),
    getAll: (...range) => store.getAll(...range).then(count),
    getAllKeys: (...range) => store.getAllKeys(...range).then(count),
    put: (value, key) => store.put(count(value), key),
  });
  const open = async (name, ...rest) => {
    const database = await backend.open(name, ...rest);
    if (!name.endsWith("\0records")) return database;
    const storesOf = (stores) => Object.fromEntries(Object.entries(stores).map(([id, one]) => [id, storeOf(one)]));
    return {
      close: () => database.close(),
      transact: (names, mode, task) => database.transact(names, mode, (stores, all) => task(storesOf(stores), all)),
    };
  };
  return new Proxy(backend, {
    get: (_, name) => (name === "open" ? open : (backend[name]?.bind?.(backend) ?? backend[name])),
  });
}
