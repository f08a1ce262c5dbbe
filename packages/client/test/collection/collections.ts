/** Test helpers: peers that serve collections, and devices whose network can be cut. */
import { IDBObjectStore } from "fake-indexeddb";
import { onTestFinished, vi } from "vitest";
import * as Y from "yjs";
import type { Authorize } from "@yarrow/core/src/api/auth.ts";
import type { Peer } from "@yarrow/core/src/api/peer.ts";
import { collection } from "../../src/collection.ts";
import type { Collection, CollectionOptions } from "../../src/collection.ts";
import type { ClientOptions } from "../../src/index.ts";
import { browserStorage } from "../../src/storage/indexed-db.ts";
import { UserStorage, privateDatabase } from "../../src/storage/user-storage.ts";
import { Wire, startClient } from "../clients.ts";
import { until } from "@yarrow/core/test/peers.ts";

type DeviceOptions = Partial<ClientOptions> & CollectionOptions;

const PREFIX = "pumps/";
/** The token is the user's name. */
export const authorize: Authorize = ({ token }) => (token ? { user: token, access: "manage" } : undefined);

export const put = (peer: Peer, name: string, value: unknown) =>
  peer.write(name, value, { format: "merge-patch", root: "data", shared: true });
export const stored = async (peer: Peer, name: string) => (await peer.show(name))?.roots["data"]?.value;
export const shown = ({ state }: Collection) =>
  Object.fromEntries(state.records.map(({ name, value }) => [name.slice(PREFIX.length), value]));

export const base64 = (bytes: Uint8Array) => Buffer.from(bytes).toString("base64");
export const post = (peer, path, body, token = "ann") =>
  fetch(`${peer.url.replace("ws", "http")}${path}`, {
    method: "POST",
    headers: { "content-type": "application/json", authorization: `Bearer ${token}` },
    body: JSON.stringify(body),
  });

/** Passes the URL and the body of each request to `handle`, with the function that sends it. */
export function intercept(handle): void {
  const send = fetch;
  vi.stubGlobal("fetch", (url, init) => handle(String(url), init.body, () => send(url, init)));
  onTestFinished(() => void vi.unstubAllGlobals());
}

/** Runs a transaction in a user's database of records. */
export function inStore(offline: string, task) {
  const storage = new UserStorage(browserStorage, offline);
  return storage.visit(privateDatabase(storage.namespace, "records"), { rows: {}, edits: {}, complete: {} }, task);
}

/** Runs a transaction on the stored entries of a user's queue. */
export function inQueue(offline: string, task) {
  const storage = new UserStorage(browserStorage, offline);
  return storage.visit(privateDatabase(storage.namespace, "queue"), { entries: {} }, ({ entries }) => task(entries));
}

/** Runs a transaction on the calls that are not folded into their entries yet. */
export function inJournal(offline: string, task) {
  const storage = new UserStorage(browserStorage, offline);
  const schema = { calls: { autoIncrement: true } };
  return storage.visit(privateDatabase(storage.namespace, "calls"), schema, ({ calls }) => task(calls));
}

/** Makes writes to the named object stores fail until the returned function is called. */
export function fillStore(...stores: string[]): () => void {
  const spies = ["put", "add"].map((method) => {
    const original = IDBObjectStore.prototype[method];
    return vi.spyOn(IDBObjectStore.prototype, method).mockImplementation(function (...entry) {
      if (stores.includes(this.name)) throw new DOMException("the quota is exceeded", "QuotaExceededError");
      return original.apply(this, entry);
    });
  });
  const free = () => spies.forEach((spy) => spy.mockRestore());
  onTestFinished(free);
  return free;
}

export async function storedNames(offline: string) {
  const rows = await inStore(offline, (stores) => stores.rows.getAll());
  return rows.flatMap(({ name, state }) => (state ? name : [])).sort();
}

/** Opens a page without a network, and closes it. */
export async function readOffline(wire: Wire, options: DeviceOptions) {
  const { client, pumps } = openPumps([wire], options);
  await until(() => pumps.state.storage === "ready");
  client.close();
  return { loaded: pumps.state.loaded, records: shown(pumps) };
}

export function openPumps(peers: readonly { url?: string }[], { where, ...options }: DeviceOptions = {}) {
  const client = startClient({ peers: peers.map(({ url }) => url!), token: "ann", ...options });
  return { client, pumps: collection(client, PREFIX, { where }) };
}

export async function loadPumps(...device: Parameters<typeof openPumps>) {
  const opened = openPumps(...device);
  await until(() => opened.pumps.state.connection === "connected");
  return opened;
}

/** A device that has loaded the collection, and has then lost its network. */
export async function goOffline(peer: Peer, options: DeviceOptions = {}) {
  const wire = await Wire.to(peer);
  const opened = await loadPumps([wire], options);
  wire.cut();
  const reconnect = (): Promise<void> => {
    wire.mode = "up";
    return opened.pumps.saved();
  };
  return { ...opened, wire, reconnect };
}

/** The root `data` of each version that holds edits which a deletion had not seen. */
export async function keptValues(peer: Peer): Promise<unknown[]> {
  const read = async ({ name, id }) => (await peer.openVersion(name, id)).roots["data"]?.value;
  const kept = (await peer.conflicts()).filter(({ version }) => version !== undefined);
  return Promise.all(kept.map(read));
}

export function stateOf(value: object): Uint8Array {
  const doc = new Y.Doc();
  for (const [key, field] of Object.entries(value)) doc.getMap("data").set(key, field);
  return Y.encodeStateAsUpdate(doc);
}

export const fill = (peer, count: number, value: object) =>
  Promise.all(Array.from({ length: count }, (_, index) => peer.importUpdate(`pumps/${index}`, stateOf(value))));
