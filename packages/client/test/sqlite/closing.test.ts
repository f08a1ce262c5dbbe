/** What a client stores when it closes, and what `idle()` says if that fails. */
import { DatabaseSync } from "node:sqlite";
import { describe, expect, it, onTestFinished } from "vitest";
import { until } from "@yarrow/core/test/peers.ts";
import { collection } from "../../src/collection.ts";
import { inspectCopies } from "../../src/document/offline-copy.ts";
import { addFile, uploads } from "../../src/files.ts";
import { sqliteStorage } from "../../src/sqlite.ts";
import { startClient, textOf } from "../clients.ts";

/** An offline device whose disk fails the next `failures` commits. */
function startDevice() {
  const database = new DatabaseSync(":memory:");
  const disk = { failures: 0 };
  const storage = sqliteStorage((sql, parameters) => {
    if (sql === "COMMIT" && disk.failures-- > 0) throw new Error("disk I/O error");
    return database.prepare(sql).all(...parameters);
  });
  onTestFinished(() => storage.idle().finally(() => database.close()));
  const visit = () => startClient({ peers: [], offline: "ann", storage });
  const openReady = async (client = visit()) => {
    const note = client.open("note");
    await until(() => note.state.storage === "ready");
    await storage.idle();
    return { client, note };
  };
  return { disk, storage, visit, openReady, storedText: async () => textOf((await openReady()).note).toJSON() };
}

describe("an edit before the close", () => {
  it("[WEB313] is stored beside the earlier content, although the copy has not loaded", async () => {
    const { storage, visit, openReady, storedText } = startDevice();
    const earlier = await openReady();
    textOf(earlier.note).insert(0, "a");
    earlier.client.close();
    const client = visit();
    const note = client.open("note");
    textOf(note).insert(0, "b");
    client.close();
    await storage.idle();
    expect(textOf(note).toJSON()).toBe("b");
    expect(await storedText()).toBeOneOf(["ab", "ba"]);
  });

  it("[WEB313] is stored if its own observer closes the client", async () => {
    const { storage, openReady, storedText } = startDevice();
    const { client, note } = await openReady();
    textOf(note).observe(() => client.close());
    textOf(note).insert(0, "a");
    await storage.idle();
    expect(await storedText()).toBe("a");
  });

  it("[WEB313] is stored if storage has failed and works again", async () => {
    const { disk, storage, openReady, storedText } = startDevice();
    const { client, note } = await openReady();
    disk.failures = 1;
    textOf(note).insert(0, "a");
    await until(() => note.state.storage === "failed");
    client.close();
    await storage.idle();
    expect(await storedText()).toBe("a");
  });

  it.each([
    ["a logout", (client, note) => (textOf(note).insert(0, "a"), client.logout({ discard: true }))],
    ["a close without an edit", (client) => client.close()],
  ])("[WEB313] %s leaves no database, and is no failure", async (_, end) => {
    const { storage, visit } = startDevice();
    const client = visit();
    const note = client.open("note");
    await end(client, note);
    await storage.idle();
    expect(await storage.list()).toEqual([]);
    expect(note.state.storage).toBe("loading");
  });
});

describe("a write that fails after the close", () => {
  it.each([
    ["an edit", (client) => client.open("note"), (note) => textOf(note).insert(0, "a")],
    ["a patch", (client) => collection(client, "jobs/"), (jobs) => jobs.patch("jobs/1", { n: 1 }).catch(() => {})],
    ["a file", (client) => uploads(client), (_, client) => addFile(client, "note", new File(["a"], "a"))],
  ])("[NAT310] shows in the state and rejects `idle` once, for %s", async (_, open, write) => {
    const { disk, storage, visit } = startDevice();
    const client = visit();
    const source = open(client);
    await until(() => source.state.storage === "ready");
    await storage.idle();
    disk.failures = Infinity;
    void write(source, client);
    client.close();
    await expect(storage.idle()).rejects.toMatchObject({ code: "storage", cause: { message: "disk I/O error" } });
    expect(source.state.storage).toBe("failed");
    await storage.idle();
  });

  it("[NAT310] rejects `idle` only after the other writes have ended", async () => {
    const { disk, storage, visit, openReady } = startDevice();
    const { client, note } = await openReady();
    disk.failures = 1;
    textOf(note).insert(0, "a");
    textOf(client.open("other")).insert(0, "b");
    client.close();
    await expect(storage.idle()).rejects.toMatchObject({ code: "storage" });
    disk.failures = Infinity;
    const { unsaved } = await inspectCopies(visit().storage, "other", undefined);
    expect(unsaved).toHaveLength(1);
    disk.failures = 0;
  });

  it("[NAT310] does not reject `idle` if the state had shown the failure", async () => {
    const { disk, storage, openReady } = startDevice();
    const { client, note } = await openReady();
    disk.failures = Infinity;
    textOf(note).insert(0, "a");
    await until(() => note.state.storage === "failed");
    textOf(note).insert(0, "b");
    client.close();
    await expect(storage.idle()).resolves.toBeUndefined();
  });

  it("[NAT310] does not reject `idle` if another client has stored the edit", async () => {
    const { disk, storage, openReady } = startDevice();
    const [{ client, note }, other] = [await openReady(), await openReady()];
    disk.failures = 1;
    textOf(note).insert(0, "a");
    client.close();
    await until(() => note.state.storage === "failed" && textOf(other.note).length === 1);
    await expect(storage.idle()).resolves.toBeUndefined();
  });

  it("[NAT310] does not reject `idle` after a logout", async () => {
    const { disk, storage, openReady } = startDevice();
    const { client, note } = await openReady();
    disk.failures = 1;
    textOf(note).insert(0, "a");
    client.close();
    await until(() => note.state.storage === "failed");
    await client.logout({ discard: true });
    await expect(storage.idle()).resolves.toBeUndefined();
  });
});
