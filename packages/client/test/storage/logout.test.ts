import { randomUUID } from "node:crypto";
import { afterEach, describe, expect, it, vi } from "vitest";
import { useIndexedDb } from "@yarrow/core/test/indexed-db.ts";
import { until } from "@yarrow/core/test/peers.ts";
import { browserStorage } from "../../src/storage/indexed-db.ts";
import { UserStorage } from "../../src/storage/user-storage.ts";
import { LOGOUT_STALE_MS, LOGOUT_WAIT_MS } from "../../src/wire/limits.ts";
import { startClient, textOf } from "../clients.ts";
import { BACKENDS, fail, faulty } from "./backends.ts";

useIndexedDb();
afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

const copiesOf = (offline, backend = browserStorage) => new UserStorage(backend, offline).copies();

async function login(offline, storage) {
  const client = startClient({ peers: [], offline, storage });
  const loggedOut = vi.fn<() => void>();
  client.on("logout", loggedOut);
  const note = client.open("note");
  await until(() => note.state.storage === "ready");
  textOf(note).insert(0, "typed");
  return { client, note, loggedOut };
}

/** Gives the process a page's events and `localStorage`. */
function actAsPage() {
  const [page, items] = [new EventTarget(), new Map()];
  const localStorage = { getItem: (key) => items.get(key) ?? null, setItem: (key, value) => items.set(key, value) };
  vi.stubGlobal("localStorage", localStorage);
  vi.stubGlobal("window", { localStorage });
  vi.stubGlobal("addEventListener", page.addEventListener.bind(page));
  vi.stubGlobal("removeEventListener", page.removeEventListener.bind(page));
  return { items, fire: (type) => page.dispatchEvent(new Event(type)) };
}

describe.each(BACKENDS.slice(0, 2))("[WEB103] a logout on %s", (_, create) => {
  it("has deleted the user's copies when another client reports it, and leaves those of others", async () => {
    const [backend, ann, bob] = [create(), randomUUID(), randomUUID()];
    const [first, second] = [await login(ann, backend), await login(ann, backend), await login(bob, backend)];
    const seen = new Promise((resolve) => second.client.on("logout", () => resolve(copiesOf(ann, backend))));
    const done = first.client.logout({ discard: true });
    // The other client has not heard of it yet.
    second.client.open("another");
    await done;
    expect([await seen, await copiesOf(bob, backend)]).toEqual([[], ["note"]]);
    expect([second.note.state.connection, second.loggedOut.mock.calls.length]).toEqual(["closed", 1]);
    await login(ann, backend);
  });

  it.each(["before", "after"])("leaves no database that was being opened, %s its creation", async (when) => {
    const { backend, faults } = faulty(create());
    const [offline, reached, gate] = [randomUUID(), Promise.withResolvers(), Promise.withResolvers()];
    const pause = () => (reached.resolve(), gate.promise);
    faults.open = (run) => (when === "before" ? pause().then(run) : run().finally(pause));
    // A database is listed only once its creation has been committed.
    faults.list = () => [];
    const client = startClient({ peers: [], offline, storage: backend });
    client.open("note");
    await reached.promise;
    const done = client.logout({ discard: true });
    gate.resolve();
    await done;
    delete faults.list;
    expect(await copiesOf(offline, backend)).toEqual([]);
  });
});

it.each(["list", "delete"])("[WEB104] a logout whose %s fails rejects, and can be repeated", async (kind) => {
  const [{ backend, faults }, offline] = [faulty(), randomUUID()];
  const { client, note, loggedOut } = await login(offline, backend);
  faults[kind] = fail;
  await expect(client.logout({ discard: true })).rejects.toMatchObject({
    code: "storage",
    cause: { message: "the disk is broken" },
  });
  expect([note.state.connection, loggedOut.mock.calls.length]).toEqual(["closed", 1]);
  delete faults[kind];
  await client.logout({ discard: true });
  expect(await copiesOf(offline)).toEqual([]);
});

it("[WEB104] a logout whose page was frozen before it could delete leaves the next login alone", async () => {
  const [{ backend, faults }, offline] = [faulty(), randomUUID()];
  const { client } = await login(offline, backend);
  vi.useFakeTimers({ toFake: ["Date"] });
  faults.list = async (list) => {
    vi.setSystemTime(Date.now() + 2 * LOGOUT_STALE_MS);
    await login(offline);
    return list();
  };
  await expect(client.logout({ discard: true })).rejects.toMatchObject({ code: "storage" });
  expect(await copiesOf(offline)).toEqual(["note"]);
});

describe("[WEB103] a page that has missed a logout", () => {
  const cached = () => faulty(browserStorage, { hears: false }).backend;

  it("creates no database", async () => {
    const [{ items }, offline] = [actAsPage(), randomUUID()];
    const { client } = await login(offline, cached());
    await (await login(offline)).client.logout({ discard: true });
    const late = client.open("late");
    await until(() => late.state.storage !== "loading");
    expect(await copiesOf(offline)).toEqual([]);
    expect(JSON.stringify([...items])).not.toContain(offline);
  });

  it.each(["pageshow", "visibilitychange"])("closes at %s, and leaves the next login alone", async (event) => {
    const [{ fire }, offline] = [actAsPage(), randomUUID()];
    const late = await login(offline, cached());
    await (await login(offline)).client.logout({ discard: true });
    const next = await login(offline);
    fire(event);
    expect(late.note.state.connection).toBe("closed");
    await until(() => late.loggedOut.mock.calls.length > 0);
    expect([await copiesOf(offline), next.note.state.storage, next.client.isClosed]).toEqual([
      ["note"],
      "ready",
      false,
    ]);
  });

  it("learns of it although the application has cleared localStorage, which alone is no logout", async () => {
    const [{ items, fire }, offline] = [actAsPage(), randomUUID()];
    await (await login(offline)).client.logout({ discard: true });
    const late = await login(offline, cached());
    items.clear();
    fire("pageshow");
    fire("pagehide");
    fire("pageshow");
    expect(late.client.isClosed).toBe(false);
    await (await login(offline)).client.logout({ discard: true });
    items.clear();
    fire("pagehide");
    fire("pageshow");
    expect(late.client.isClosed).toBe(true);
  });

  it("deletes nothing when only the first message arrives", async () => {
    const offline = randomUUID();
    const { client, loggedOut } = await login(offline);
    const closed = new Promise((resolve) => client.on("closed", resolve));
    const earlier = browserStorage.openChannel(client.offline);
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
    earlier.post("logout");
    earlier.close();
    await closed;
    vi.advanceTimersByTime(LOGOUT_WAIT_MS);
    expect([loggedOut.mock.calls.length, await copiesOf(offline)]).toEqual([1, ["note"]]);
  });
});

it("[WEB100] the option `storage` takes only a store", () => {
  expect(() => startClient({ peers: [], offline: "ann", storage: {} })).toThrow(
    expect.objectContaining({ code: "config" }),
  );
});
