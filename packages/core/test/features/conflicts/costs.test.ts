/** The work that searching and listing avoid, and what happens when a search does not fit in memory. */
import { afterEach, describe, expect, it, vi } from "vitest";
import * as Y from "yjs";
import { Child } from "../../../src/base/threads/child.ts";
import { memoryTest, threadHeapMib } from "../../../src/base/threads/thread-memory.ts";
import { readLedgers } from "../../../src/companions/conflict-ledger.ts";
import { SharedWorkers } from "../../../src/engine/shared-workers.ts";
import { WorkerPool } from "../../../src/engine/worker-pool.ts";
import { lookUp } from "../../../src/settling/replicas.ts";
import { schedulerOf } from "../../delays.ts";
import { caller } from "../../integration/application.ts";
import { settle, startPeer, until } from "../../peers.ts";
import { edit, offlineUser } from "./outage.ts";

afterEach(() => vi.restoreAllMocks());

const MIB = 2 ** 20;
const authorize = ({ token }) => ({ user: token, access: "write", history: token !== "guest" });
const listingOf = async (peer, name = "a") => JSON.stringify(await peer.conflicts({ name }));

/** Removes a card. The returned function delivers a guest's concurrent change of it. */
async function removeCard(peer, name = "a") {
  const card = new Y.Map(Object.entries({ x: 0, note: "secret" }));
  await edit(peer, (doc) => doc.getMap("data").set("card", card), { name });
  const user = await offlineUser(peer, name);
  await edit(peer, (doc) => doc.getMap("data").delete("card"), { name });
  return () => user.send((doc) => doc.getMap("data").get("card").set("x", 1), { principal: "guest" });
}

async function startWithConflict(options?) {
  const peer = await startPeer({ authorize, ...options });
  await (
    await removeCard(peer)
  )();
  await settle(peer);
  expect(await listingOf(peer)).toContain("secret");
  return peer;
}

it("[CNF391] dismissing some of many conflicts reads none of the others, and discards their content", async () => {
  const peer = await startPeer();
  const keys = Array.from({ length: 40 }, (_, at) => `field${at}`);
  await edit(peer, (doc) => doc.getMap("data").set("id", 1));
  for (const [at, user] of [await offlineUser(peer), await offlineUser(peer)].entries())
    await user.send((doc) => keys.forEach((key) => doc.getMap("data").set(key, `${key} of user ${at}`)));
  await settle(peer);
  const listed = await peer.conflicts({ name: "a" });
  schedulerOf(peer).hold("conflicts");
  const run = vi.spyOn(WorkerPool.prototype, "run");
  for (const { id } of listed.slice(0, 5)) expect(await peer.dismissConflict("a", id)).toBe(true);
  expect(run.mock.calls.map(([job]) => job.task)).toEqual(Array(5).fill("prepareClosing"));
  expect(peer.status().conflicts).toBe(35);
  expect(await peer.dismissConflict("a", listed[0].id)).toBe(false);
  expect(await peer.conflicts({ name: "a" })).toEqual(listed.slice(5));
  expect(readLedgers(lookUp(peer).replicas()[0].running.store, "a")[0].findings).toHaveLength(35);
});

it("[CNF391] restoring some of many words reads none of the others", async () => {
  const peer = await startPeer();
  await peer.write("a", "The price is 10 now.\n".repeat(40), { format: "text", root: "text" });
  for (const [side, { doc }] of [await offlineUser(peer), await offlineUser(peer)].entries()) {
    const text = doc.getText("text");
    for (const { index } of text.toString().matchAll(/10/g))
      text.applyDelta([{ retain: index }, { delete: 1 }, { insert: `${2 + side}` }]);
    await peer.importUpdate("a", Y.encodeStateAsUpdate(doc), { principal: `user${side}` });
  }
  await settle(peer);
  const chosen = (await peer.conflicts({ name: "a" })).filter(({ by }) => by === "user1").slice(0, 3);
  schedulerOf(peer).hold("conflicts");
  const run = vi.spyOn(WorkerPool.prototype, "run");
  for (const { id } of chosen) await peer.restoreConflict("a", id);
  expect(run.mock.calls.filter(([job]) => job.task === "list")).toEqual([]);
  expect(peer.status().conflicts).toBe(74);
  await expect(peer.restoreConflict("a", chosen[0].id)).rejects.toMatchObject({ code: "YARROW_CONFLICT_NOT_FOUND" });
  expect(await peer.conflicts({ name: "a" })).toHaveLength(74);
  expect((await peer.read("a", { format: "text" })).content.match(/ 30 /g)).toHaveLength(3);
});

describe("a repeated listing", () => {
  it("[CNF31] runs no task, is the caller's own, and follows each caller's rights", async () => {
    const peer = await startWithConflict();
    const run = vi.spyOn(WorkerPool.prototype, "run");
    await edit(peer, (doc) => doc.getText("text").insert(0, "other"), { name: "b" });
    (await peer.conflicts({ name: "a" }))[0].changes.length = 0;
    const as = async (user) => (await caller(peer, user)("GET", "/conflicts/a")).text();
    expect(await as("guest")).not.toContain("secret");
    expect(await as("guest")).toContain('"by":"guest"');
    expect(await as("boss")).toContain("secret");
    expect(run.mock.calls.filter(([job]) => job.task === "list")).toEqual([]);
  });

  it("[CNF31] ends with an edit, also one during the reading, and with an erasure", async () => {
    const peer = await startWithConflict();
    const setCard = (x) => edit(peer, (doc) => doc.getMap("data").set("card", new Y.Map([["x", x]])));
    await setCard("first");
    await settle(peer);
    const { run } = WorkerPool.prototype;
    vi.spyOn(WorkerPool.prototype, "run").mockImplementationOnce(function (job) {
      return run.call(this, job).finally(() => setCard("second"));
    });
    expect(await listingOf(peer)).toContain("first");
    expect(await listingOf(peer)).toContain("second");
    await peer.erase("a");
    expect(await listingOf(peer)).toBe("[]");
  });

  it.each(["a", "renamed"])("[CNF31] of %s ends with the history window", async (name) => {
    const peer = await startWithConflict({ limits: { sweepIntervalMs: 5 } });
    if (name !== "a") await peer.rename("a", name);
    await settle(peer);
    expect(await listingOf(peer, name)).toContain("secret");
    lookUp(peer).replicas()[0].running.replica.config.historyMs = 1;
    await until(async () => !(await listingOf(peer, name)).includes("secret"));
    expect(await peer.conflicts({ name })).toHaveLength(1);
  });
});

it("[CNF30] small documents are searched together, and a version does not wait for them", async () => {
  const peer = await startPeer();
  const deliveries = await Promise.all(["a", "b", "c"].map((name) => removeCard(peer, name)));
  await edit(peer, (doc) => doc.getText("text").insert(0, "other"), { name: "other" });
  await settle(peer);
  const run = vi.spyOn(WorkerPool.prototype, "run");
  const submit = vi.spyOn(SharedWorkers.prototype, "submit").mockReturnValueOnce();
  await Promise.all(deliveries.map((deliver) => deliver()));
  const listed = peer.conflicts();
  await until(() => run.mock.calls.filter(([job]) => job.task === "search").length === 3);
  await peer.saveVersion("other", { label: "meanwhile" });
  submit.mock.contexts[0].submit(submit.mock.calls[0][0]);
  expect((await listed).map(({ name }) => name)).toEqual(["a", "b", "c"]);
});

describe("the memory limit of a thread", () => {
  it.each([
    [512, { heap: 380, buffers: 0, resident: 480 }, false],
    [512, { heap: 390, buffers: 0, resident: 480 }, true],
    [512, { heap: 30, buffers: 300, resident: 480 }, false],
    [512, { heap: 30, buffers: 300, resident: 490 }, true],
    [512, { heap: 30, buffers: 300, resident: 490, before: 490 }, false],
    [512, { heap: 30, buffers: 300, resident: 513, before: 513 }, true],
    [512, { heap: 30, buffers: 0, resident: 510 }, false],
    [0, { heap: 590, buffers: 9_000, resident: 10_000 }, false],
    [0, { heap: 610, buffers: 0, resident: 700 }, true],
  ])(
    "[CNF32] in a container of %i MiB, %o stops the job: %s",
    (limit, { heap, buffers, resident, before = 400 }, stops) => {
      vi.spyOn(process, "constrainedMemory").mockReturnValue(limit * MIB);
      vi.spyOn(process.memoryUsage, "rss")
        .mockReturnValueOnce(before * MIB)
        .mockReturnValue(resident * MIB);
      const [isTooMuch, used] = [memoryTest(threadHeapMib(600)), { heap: heap * MIB, buffers: buffers * MIB }];
      isTooMuch(used);
      expect(isTooMuch(used)).toBe(stops);
    },
  );

  it("[CNF32] stops a search with a problem that names the document, and drops no conflict", async () => {
    const peer = await startPeer();
    const deliver = await removeCard(peer);
    await settle(peer);
    // The job stays under way, and its thread reports a full heap.
    vi.spyOn(Child.prototype, "open").mockReturnValue({ send() {}, close() {} });
    vi.spyOn(Child.prototype, "memory").mockResolvedValue({ heap: 2 ** 50, buffers: 0 });
    await deliver();
    await peer.conflicts();
    expect(peer.status().problems.find(({ part }) => part === "memory").detail).toContain('"a"');
    vi.restoreAllMocks();
    await settle(peer);
    expect(await listingOf(peer)).toContain("secret");
  });
});

describe("a document whose job exceeds the memory limit", () => {
  const namesIn = (conflicts) => conflicts.map(({ name }) => name);
  const ask = async (peer, method, path) => (await caller(peer, "boss")(method, path)).json();

  function stop(task, name) {
    const { run } = WorkerPool.prototype;
    return vi.spyOn(WorkerPool.prototype, "run").mockImplementation(function (job, ...rest) {
      if (job.task !== task || job.name !== name) return run.call(this, job, ...rest);
      return Promise.resolve({ kind: "failed", detail: "out of memory", exceeded: "memory" });
    });
  }

  /** Gives `a`, `b` and `c` a conflict about the field `x`. */
  async function startWithThree(beforeConflicts = () => {}) {
    const peer = await startPeer({ authorize });
    const users = [];
    for (const name of ["a", "b", "c"]) {
      await edit(peer, (doc) => doc.getMap("data").set("x", 0), { name });
      users.push(await offlineUser(peer, name));
      await edit(peer, (doc) => doc.getMap("data").set("x", 1), { name });
    }
    await settle(peer);
    beforeConflicts();
    for (const user of users) await user.send((doc) => doc.getMap("data").set("x", 2));
    return peer;
  }

  it.each(["search", "list"])("[CNF91] is named by the listings if its %s fails, and hides no other", async (task) => {
    const peer = await startWithThree(() => stop(task, "b"));
    const listed = await peer.conflicts();
    expect([namesIn(listed), listed.unreadable]).toEqual([["a", "c"], ["b"]]);
    expect(await peer.conflicts({ prefix: "c" })).not.toHaveProperty("unreadable");
    expect(await ask(peer, "GET", "/conflicts?limit=1")).not.toHaveProperty("unreadable");
    expect(await ask(peer, "GET", "/conflicts?limit=1&after=a")).toMatchObject({ next: "c", unreadable: ["b"] });
    expect(await ask(peer, "GET", "/conflicts/b")).toMatchObject(
      task === "search" ? { conflicts: [], unreadable: ["b"] } : { code: "YARROW_DOCUMENT_TOO_LARGE" },
    );
    vi.restoreAllMocks();
    await settle(peer);
    const again = await peer.conflicts();
    expect([namesIn(again), again.unreadable]).toEqual([["a", "b", "c"], undefined]);
  });

  it("[CNF91] is named if a listing that has worked before fails", async () => {
    const peer = await startWithThree();
    await settle(peer);
    stop("list", "b");
    await edit(peer, (doc) => doc.getMap("data").set("other", 1), { name: "b" });
    const listed = await peer.conflicts();
    expect([namesIn(listed), listed.unreadable]).toEqual([["a", "c"], ["b"]]);
  });

  it.each(["search", "list", "prepareDismissal"])(
    "[CNF91] is named by a dismissal if its %s fails, and the others are dismissed",
    async (task) => {
      const peer = await startWithThree(() => stop(task, "b"));
      const answer = await ask(peer, "DELETE", "/conflicts?prefix=b&field=x");
      expect(answer).toEqual({ dismissed: 0, denied: 0, unreadable: ["b"] });
      await expect(peer.dismissConflicts({ field: "x" })).rejects.toMatchObject({
        code: "YARROW_DOCUMENT_QUARANTINED",
        message: expect.stringMatching(/ of b; .* 2$/),
      });
      vi.restoreAllMocks();
      await settle(peer);
      expect(namesIn(await peer.conflicts())).toEqual(["b"]);
    },
  );
});
