/** What a logout does about unsent work. Another client with the same user stands for another tab, or for a reload. */
import { randomUUID } from "node:crypto";
import { afterEach, describe, expect, it, vi } from "vitest";
import { idsOf } from "@yarrow/core/test/features/files/helpers.ts";
import { useIndexedDb } from "@yarrow/core/test/indexed-db.ts";
import { startPeer, until } from "@yarrow/core/test/peers.ts";
import { collection } from "../../src/collection.ts";
import { LOGOUT_UNSTORED } from "../../src/document/tabs.ts";
import { addFile, uploads } from "../../src/files.ts";
import { outbox } from "../../src/outbox.ts";
import { LOGOUT_SEND_MS } from "../../src/wire/limits.ts";
import { Wire, startClient, storedText, textOf } from "../clients.ts";
import { authorize, put, stored } from "../collection/collections.ts";
import { BACKENDS, fail, faulty } from "./backends.ts";

useIndexedDb();
afterEach(() => void vi.restoreAllMocks());

const UNSAVED = { code: "unsaved" };

/** Each resolves when its work is stored, or storage has failed. */
const WORK = {
  document: {
    async make(client) {
      const note = client.open("note");
      await until(() => note.state.storage !== "loading");
      textOf(note).insert(0, "typed");
    },
    hasArrived: async (peer) => (await storedText(peer)) === "typed",
  },
  record: {
    make: (client) => collection(client, "jobs/").patch("jobs/1", { done: true }),
    hasArrived: async (peer) => (await stored(peer, "jobs/1")).done,
  },
  file: {
    async make(client) {
      addFile(client, "jobs/1", new Blob(["photo"]));
      await until(() => uploads(client).state.pending[0].stored || /off|failed/.test(uploads(client).state.storage));
    },
    hasArrived: async (peer) => (await idsOf(peer, "jobs/1")).length === 1,
  },
};
const KINDS = Object.keys(WORK);

async function startDevice(storage) {
  const peer = await startPeer({ authorize, query: false });
  await put(peer, "jobs/1", { done: false });
  const wire = await Wire.to(peer);
  wire.cut();
  const offline = randomUUID();
  const visit = (options = {}) => startClient({ peers: [wire.url], token: "ann", offline, storage, ...options });
  return { peer, wire, visit };
}

const databasesOf = ({ storage }) => storage.list(storage.namespace);

/** Begins a logout, whose time for sending ends only with a call of `expire`. */
function logOut(client) {
  const timers = vi.spyOn(globalThis, "setTimeout");
  const done = client.logout();
  const index = timers.mock.calls.findLastIndex(([, delayMs]) => delayMs === LOGOUT_SEND_MS);
  const [expire] = timers.mock.calls[index];
  clearTimeout(timers.mock.results[index].value);
  timers.mockRestore();
  return { done, expire };
}

function logOutInVain(client) {
  const { done, expire } = logOut(client);
  expire();
  return done;
}

describe.each(BACKENDS.slice(0, 2))("a logout on %s", (_, create) => {
  it.each(KINDS)("[WEB701] sends an unsent %s, and then deletes the store", async (kind) => {
    const { peer, wire, visit } = await startDevice(create());
    const client = visit();
    await WORK[kind].make(client);
    wire.mode = "up";
    await logOut(client).done;
    expect(await WORK[kind].hasArrived(peer)).toBe(true);
    expect(await databasesOf(client)).toEqual([]);
  });

  it.each(KINDS)("[WEB701] sends an earlier page's %s from a page that has opened nothing", async (kind) => {
    const { peer, wire, visit } = await startDevice(create());
    const earlier = visit();
    await WORK[kind].make(earlier);
    earlier.close();
    wire.mode = "up";
    await logOut(visit()).done;
    expect(await WORK[kind].hasArrived(peer)).toBe(true);
  });

  it.each(KINDS)("[WEB701] closes all tabs, and keeps another tab's %s for the next login", async (kind) => {
    const { peer, wire, visit } = await startDevice(create());
    const [client, other] = [visit(), visit()];
    const heard = new Promise((resolve) => other.on("logout", resolve));
    await WORK[kind].make(other);
    await expect(logOutInVain(client)).rejects.toMatchObject(UNSAVED);
    await heard;
    expect([client.isClosed, other.isClosed, client.parts]).toEqual([true, true, {}]);
    await expect(client.logout()).rejects.toMatchObject(UNSAVED);

    wire.mode = "up";
    const next = visit();
    await outbox(next).saved();
    expect(await WORK[kind].hasArrived(peer)).toBe(true);
    next.close();
    await logOut(visit()).done;
    expect(await databasesOf(client)).toEqual([]);
  });

  it("[WEB701] deletes the work that it has kept when it is repeated with discard", async () => {
    const client = (await startDevice(create())).visit();
    for (const kind of KINDS) await WORK[kind].make(client);
    await expect(logOutInVain(client)).rejects.toMatchObject(UNSAVED);
    await client.logout({ discard: true });
    expect(await databasesOf(client)).toEqual([]);
  });

  it("[WEB701] succeeds in two tabs at once", async () => {
    const { wire, visit } = await startDevice(create());
    const tabs = [visit(), visit()];
    wire.mode = "up";
    await WORK.document.make(tabs[0]);
    await outbox(tabs[0]).saved();
    await Promise.all(tabs.map((client) => logOut(client).done));
    expect(await databasesOf(tabs[0])).toEqual([]);
  });
});

it("[WEB701] a logout keeps an edit that is made while it is sending", async () => {
  const { peer, wire, visit } = await startDevice();
  const client = visit();
  const { done, expire } = logOut(client);
  textOf(client.open("note")).insert(0, "typed");
  expire();
  await expect(done).rejects.toMatchObject(UNSAVED);
  wire.mode = "up";
  visit();
  await until(() => WORK.document.hasArrived(peer));
});

it.each(KINDS)("[WEB702] a logout reports a %s of a client without a store", async (kind) => {
  const client = (await startDevice()).visit({ offline: undefined });
  await WORK[kind].make(client);
  await expect(logOutInVain(client)).rejects.toMatchObject(UNSAVED);
});

it("[WEB702] a logout reports the edit of another tab whose storage has failed", async () => {
  const { backend, faults } = faulty();
  faults.open = fail;
  const { visit } = await startDevice();
  const other = visit({ storage: backend });
  await WORK.document.make(other);
  // However busy the machine is, the check of the store ends after the answer.
  const answered = Promise.withResolvers<void>();
  const receive = ([, step]) => step === LOGOUT_UNSTORED && answered.resolve();
  const channel = other.storage.openChannel(other.offline, receive);
  const slow = faulty();
  slow.faults.list = (list) => answered.promise.then(list);
  await expect(logOutInVain(visit({ storage: slow.backend }))).rejects.toMatchObject(UNSAVED);
  channel.close();
});

it("[WEB702] a logout keeps a store that it cannot read", async () => {
  const client = startClient({ peers: [], offline: randomUUID() });
  const damage = ({ updates }) => updates.put(Uint8Array.of(255), 1);
  await client.storage.visit(`${client.offline}note`, { updates: {}, custom: {} }, damage);
  await expect(client.logout()).rejects.toMatchObject(UNSAVED);
  expect(await client.storage.copies()).toEqual(["note"]);
});
