import { AsyncLocalStorage } from "node:async_hooks";
import { describe, expect, test } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { REMOVALS_RUNNING_MAX } from "../../../src/features/loading/load-limits.ts";
import { settle, temporaryFolder, until } from "../../peers.ts";
import { Table, textOf, type, withText, yjs } from "./table.ts";

const isRemoval = (request) => request.type !== "document.store";
const pageNames = (count) => Array.from({ length: count }, (_, index) => `page/${index}`);

async function start(names, options) {
  const table = new Table();
  for (const name of names) table.set(name, yjs(withText("Old")));
  const peer = await table.startPeer({ query: false, ...options });
  await Promise.all(names.map((name) => peer.show(name)));
  await settle(peer);
  table.requests.length = 0;
  return { table, peer };
}

describe("[ROW15] the removal within a deleting call", () => {
  test("follows the group's store of that name", LONG, async () => {
    const { table, peer } = await start(["page"]);
    const indexed = Promise.withResolvers();
    table.beforeStore = (request) => !isRemoval(request) && indexed.promise;
    await type(peer, " secret");
    const flushed = peer.flush("page");
    await until(() => table.requests.length === 1);
    await peer.erase("page");
    expect(table.calls).toEqual(["store page"]);
    indexed.resolve();
    await flushed;
    await settle(peer);
    expect(table.calls).toEqual(["store page", "erase page"]);
    expect(table.rows.size).toBe(0);
  });

  test("is not repeated while it hangs, keeps its slot, and leaves one for a flush", LONG, async () => {
    const names = pageNames(REMOVALS_RUNNING_MAX);
    const { table, peer } = await start([...names, "ninth", "other"]);
    const lock = Promise.withResolvers();
    table.beforeStore = (request) => isRemoval(request) && lock.promise;
    await Promise.all(names.map((name) => peer.erase(name)));
    // Stores that are answered all the time must not keep the ninth call waiting for a slot.
    let hasReturned = false;
    const ninth = peer.erase("ninth").then(() => (hasReturned = true));
    await until(async () => {
      await type(peer, ".", "other");
      await peer.flush("other");
      return hasReturned;
    });
    await ninth;
    expect(table.calls.filter((call) => call.startsWith("erase")).sort()).toEqual(names.map((name) => `erase ${name}`));
    lock.resolve();
    await settle(peer);
    expect([...table.rows.keys()]).toEqual(["other"]);
  });

  test("[HOST1] runs without the caller's context", async () => {
    const { table, peer } = await start(["page"]);
    const request = new AsyncLocalStorage();
    const users = [];
    table.afterLoad = () => void users.push(request.getStore());
    table.beforeStore = table.afterLoad;
    const afterwards = await request.run("ann", () => peer.erase("page").then(() => request.getStore()));
    expect(users).toEqual([undefined, undefined, undefined]);
    expect(afterwards).toBe("ann");
  });

  test.each([
    ["reads its name", (peer, name) => peer.versions(name)],
    ["writes to its name", (peer, name) => type(peer, "New", name)],
    ["flushes its name", (peer, name) => peer.flush(name)],
    ["writes and flushes another", (peer) => type(peer, ".", "log").then(() => peer.flush("log"))],
    ["renames another", (peer, name) => peer.rename(`notes/${name}`, `kept/${name}`)],
  ])("ends if its hook %s", LONG, async (_, callPeer) => {
    const names = pageNames(REMOVALS_RUNNING_MAX);
    const { table, peer } = await start([...names, ...names.map((name) => `notes/${name}`), "log"]);
    const waiting = new Set(names);
    const answered = [];
    const deleted = Promise.withResolvers();
    table.beforeStore = async ({ name }) => {
      if (!waiting.delete(name)) return;
      await deleted.promise;
      await callPeer(peer, name);
      answered.push(name);
    };
    await Promise.all(names.map((name) => peer.delete(name)));
    // The calls have given up, and the group's deliveries of these names wait for the hooks.
    deleted.resolve();
    await until(() => answered.length === names.length);
    await settle(peer);
    expect(peer.counters().hookFailures.store).toBe(0);
  });
});

describe("[ROW16] after a deletion that is not awaited", () => {
  const put = (peer, name) =>
    peer.fetch(
      new Request(`http://localhost/documents/${name}`, {
        method: "PUT",
        headers: { "content-type": "text/plain" },
        body: "Fresh",
      }),
    );
  const WRITES = {
    write: (peer, name) => type(peer, "Fresh", name),
    writeRecords: (peer, name) => peer.writeRecords([{ name, value: { text: "Fresh" } }]),
    importUpdate: (peer, name) => peer.importUpdate(name, withText("Fresh")),
    seed: (peer, name) => peer.seed(name, withText("Fresh")),
    copy: (peer, name) => peer.copy("acme/source", name),
    rename: (peer, name) => peer.rename("acme/source", name),
    http: put,
  };
  const DELETIONS = {
    delete: (peer, name) => peer.delete(name),
    erase: (peer, name) => peer.erase(name),
    writeRecords: (peer, name) => peer.writeRecords([{ name, delete: true }]),
  };

  /** The deletion's read of the row lasts for several commits. */
  function delayNextRead(table, peer) {
    table.afterLoad = async () => {
      table.afterLoad = () => {};
      for (let count = 0; count < 5; count++) await type(peer, ".", "acme/other");
    };
  }

  test.each([
    ...Object.keys(WRITES).map((write) => [write, "delete", {}]),
    ["write", "writeRecords", {}],
    ["write", "erase", { spaces: { acme: {} } }],
  ])("%s waits for the commit of %s, and not for the removal", async (write, deletion, options) => {
    const authorize = () => ({ user: "ann", access: "write" });
    const { table, peer } = await start(["acme/page", "acme/other"], { authorize, ...options });
    await type(peer, "Fresh", "acme/source");
    await peer.flush("acme/source");
    delayNextRead(table, peer);
    const deleting = DELETIONS[deletion](peer, "acme/page");
    const writing = WRITES[write](peer, "acme/page");
    table.beforeStore = (request) => isRemoval(request) && writing;
    await Promise.all([deleting, writing]);
    const content = JSON.stringify((await peer.show("acme/page"))?.roots);
    expect(content).toContain("Fresh");
    expect(content).not.toContain("Old");
  });

  test("a write to the old name does not join a rename that is still loading its target", async () => {
    const { table, peer } = await start(["acme/page", "acme/other"]);
    delayNextRead(table, peer);
    await Promise.all([peer.rename("acme/page", "acme/moved"), type(peer, "Fresh", "acme/page")]);
    expect([await textOf(peer, "acme/page"), await textOf(peer, "acme/moved")]).toEqual(["Fresh", "Old"]);
  });

  test("a write does not take the deletion for the arrival of the document that it loads", async () => {
    const { table, peer } = await start(["page"]);
    const answer = Promise.withResolvers();
    let isDeleted = false;
    table.afterLoad = ({ name }) => (name === "slow" || isDeleted) && answer.promise;
    // This load keeps the search for arrivals running, and ends when that search has passed the deletion.
    const shown = peer.show("slow");
    await peer.delete("page");
    isDeleted = true;
    const arrival = peer.importUpdate("slow", withText("Imported")).then(() => shown);
    await Promise.all([type(peer, "Fresh"), arrival.then(answer.resolve)]);
    expect(await textOf(peer)).toBe("Fresh");
  });

  test("close commits it, and has the row removed", async () => {
    const data = temporaryFolder();
    const { table, peer } = await start(["page"], { data });
    // A silent database makes the call wait for a second.
    table.afterLoad = () => {
      table.afterLoad = () => {};
      return new Promise(() => {});
    };
    const [existed] = await Promise.all([peer.delete("page"), peer.close()]);
    expect(existed).toBe(true);
    expect(table.rows.size).toBe(0);
    expect(await textOf(await table.startPeer({ data }))).toBe("");
  });
});
