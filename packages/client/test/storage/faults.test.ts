/** Storage that hangs, closes or dies. */
import { randomUUID } from "node:crypto";
import { IDBFactory, forceCloseDatabase } from "fake-indexeddb";
import { afterEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { useIndexedDb } from "@yarrow/core/test/indexed-db.ts";
import { startPeer, until } from "@yarrow/core/test/peers.ts";
import { inspectCopies } from "../../src/document/offline-copy.ts";
import { browserStorage } from "../../src/storage/indexed-db.ts";
import { Scheduler } from "../../src/storage/scheduler.ts";
import { UserStorage } from "../../src/storage/user-storage.ts";
import {
  STORAGE_CALL_TICKS,
  STORAGE_RETRY_TICKS,
  STORAGE_TICK_BYTES,
  STORAGE_TICK_MS,
  TICK_MS,
} from "../../src/wire/limits.ts";
import { startClient, storedText, textOf } from "../clients.ts";
import { fail, faulty, hang } from "./backends.ts";

useIndexedDb();
afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
  vi.unstubAllGlobals();
});

const holdTicks = () => vi.useFakeTimers({ toFake: ["setInterval", "clearInterval", "Date"] });
const tick = (count = STORAGE_CALL_TICKS) => vi.advanceTimersByTimeAsync(count * STORAGE_TICK_MS);

function connect(backend) {
  const storage = new UserStorage(backend, randomUUID());
  const lost = vi.fn<() => void>();
  const connection = storage.connect(`${storage.namespace}a`, { rows: {} }, lost);
  onTestFinished(() => connection.close());
  const put = (value) => connection.transact(["rows"], "strict", ({ rows }) => rows.put(value, 0));
  const get = () => connection.transact(["rows"], "readonly", ({ rows }) => rows.get(0));
  return { storage, connection, lost, put, get };
}

describe("[WEB101] a deadline", () => {
  function start() {
    holdTicks();
    const scheduler = new Scheduler();
    return (bytes) => {
      const { promise, resolve } = Promise.withResolvers();
      const call = { state: "pending", finish: resolve };
      scheduler.inTime(promise, undefined, bytes).then(
        () => (call.state = "done"),
        ({ code }) => (call.state = code),
      );
      return call;
    };
  }

  it("ends all calls that hang together, and counts neither a suspension nor a change of the clock", async () => {
    const begin = start();
    const calls = [begin(), begin()];
    vi.setSystemTime(Date.now() + 3_600_000);
    await tick(STORAGE_CALL_TICKS - 1);
    expect(calls.map(({ state }) => state)).toEqual(["pending", "pending"]);
    await tick(1);
    expect([calls.map(({ state }) => state), vi.getTimerCount()]).toEqual([["timeout", "timeout"], 0]);
  });

  it("is longer for a large write, and for the calls behind it", async () => {
    const begin = start();
    const calls = [begin(5 * STORAGE_TICK_BYTES), begin()];
    await tick(STORAGE_CALL_TICKS + 4);
    expect(calls.map(({ state }) => state)).toEqual(["pending", "pending"]);
    await tick(1);
    expect(calls.map(({ state }) => state)).toEqual(["timeout", "timeout"]);
  });

  it("waits for a queue that moves, but not for later calls", async () => {
    const begin = start();
    const queue = Array.from({ length: 4 * STORAGE_CALL_TICKS }, () => begin());
    const last = begin();
    for (const call of queue) {
      await tick(0.5);
      call.finish();
    }
    expect(last.state).toBe("pending");
    for (let count = 0; count <= 2 * STORAGE_CALL_TICKS; count++) {
      begin().finish();
      await tick(0.5);
    }
    expect([last.state, queue.at(-1).state]).toEqual(["timeout", "done"]);
  });

  it("doubles after a call was slow, but not after one hung", async () => {
    const begin = start();
    begin();
    await tick();
    const slow = begin();
    await tick();
    expect(slow.state).toBe("timeout");
    slow.finish();
    await tick(0);
    const next = begin();
    await tick(2 * STORAGE_CALL_TICKS - 1);
    expect(next.state).toBe("pending");
    await tick(1);
    expect(next.state).toBe("timeout");
  });

  it.each(["open", "transact"])("fails a call whose %s hangs, and the next call opens the database", async (kind) => {
    holdTicks();
    const { backend, faults } = faulty();
    const { put, get, lost } = connect(backend);
    faults[kind] = vi.fn<typeof hang>(hang);
    const failure = put("lost").catch(({ code }) => code);
    await until(() => faults[kind].mock.calls.length > 0);
    await tick();
    expect([await failure, lost.mock.calls.length]).toEqual(["timeout", kind === "open" ? 0 : 1]);
    delete faults[kind];
    await put("stored");
    expect(await get()).toBe("stored");
  });

  it("does not make a list that hangs or fails look empty", async () => {
    holdTicks();
    const { storage } = connect(browserStorage);
    vi.spyOn(indexedDB, "databases").mockImplementationOnce(fail).mockImplementationOnce(hang);
    await expect(storage.copies()).rejects.toThrow("the disk is broken");
    const failure = storage.copies().catch(({ code }) => code);
    await tick();
    expect(await failure).toBe("timeout");
  });
});

describe("[WEB102] storage that is lost", () => {
  const LOSSES = [
    ["closes with an event", (database) => forceCloseDatabase(database)],
    ["closes without an event", (database) => database.close()],
    ["is cleared", (database) => browserStorage.delete(database.name)],
  ];

  it("keeps the order of transactions that begin while it opens, and finishes them after a close", async () => {
    const { storage, connection, put, lost } = connect(browserStorage);
    const done = Promise.all(["a", "b", "c"].map(put));
    connection.close();
    await expect(put("late")).rejects.toMatchObject({ code: "closed" });
    await done;
    expect(await storage.visit(`${storage.namespace}a`, { rows: {} }, ({ rows }) => rows.get(0))).toBe("c");
    expect(lost).not.toHaveBeenCalled();
  });

  it("rejects each read that the browser refuses at once, so a task can wait for those beside it", async () => {
    const { connection } = connect(browserStorage);
    const ended = await connection.transact(["rows"], "readonly", ({ rows }) => rows);
    const outcomes = await Promise.allSettled([ended.get(0), ended.getAll(), ended.getAllKeys([0, 1])]);
    expect(outcomes.map(({ reason }) => reason.name)).toEqual(Array(3).fill("TransactionInactiveError"));
  });

  it("is not created again by a look at a copy that has just been removed", async () => {
    const { storage } = connect(browserStorage);
    expect((await inspectCopies(storage, "removed", undefined)).unsaved).toEqual([]);
    expect(await storage.copies()).toEqual([]);
  });

  it.each(LOSSES)("gets the whole document again if it %s", async (_, lose) => {
    holdTicks();
    const opened = vi.spyOn(indexedDB, "open");
    const options = { peers: [], offline: randomUUID() };
    const client = startClient(options);
    const note = client.open("note");
    await until(() => note.state.storage === "ready");
    textOf(note).insert(0, "before ");
    await lose(opened.mock.results[0].value.result);
    textOf(note).insert(7, "after");
    await until(() => note.state.storage === "failed");
    expect(note.state.storageError).toMatchObject({ code: "storage" });
    vi.advanceTimersByTime(STORAGE_RETRY_TICKS * TICK_MS);
    await until(() => note.state.storage === "ready");
    expect(note.state.storageError).toBeUndefined();
    client.close();
    const reloaded = startClient(options).open("note");
    await until(() => reloaded.state.storage === "ready");
    expect(textOf(reloaded).toJSON()).toBe("before after");
  });

  it("[WEB101] does not keep a document from syncing if it never opens", async () => {
    const peer = await startPeer();
    const { backend, faults } = faulty();
    faults.open = hang;
    holdTicks();
    const note = startClient({ peers: [peer.url], offline: randomUUID(), storage: backend }).open("note");
    textOf(note).insert(0, "typed");
    await tick(STORAGE_CALL_TICKS + 1);
    expect([note.state.storage, note.state.storageError.cause.code]).toEqual(["failed", "timeout"]);
    note.reconnect();
    await note.saved();
    expect(await storedText(peer)).toBe("typed");
  });

  it("is reached through a new frame when WebKit has lost its process, each time", async () => {
    const disk = new IDBFactory();
    const frames = [];
    // As WebKit does: the list is empty, and all else fails.
    const kill = (scope) => {
      const dead = () => {
        throw new DOMException("Connection to Indexed Database server lost. Refresh the page", "UnknownError");
      };
      scope.indexedDB = { databases: async () => [], open: dead, deleteDatabase: dead };
    };
    vi.stubGlobal("indexedDB", disk);
    vi.stubGlobal("document", {
      createElement: () => ({ style: {}, contentWindow: { indexedDB: disk }, remove: () => frames.shift() }),
      documentElement: { appendChild: (frame) => (frames.push(frame), frame) },
    });
    onTestFinished(() => frames.forEach((frame) => (frame.contentWindow = null)));
    const { storage, put } = connect(browserStorage);
    await put("stored");
    kill(globalThis);
    expect(await Promise.all([storage.copies(), storage.copies()])).toEqual([["a"], ["a"]]);
    kill(frames[0].contentWindow);
    await storage.logout();
    expect([await disk.databases(), frames.length]).toEqual([[], 1]);
  });
});
