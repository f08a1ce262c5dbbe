/** The queue of names on a real store, with handlers that the test controls. */
import { YarrowError } from "@yarrow/protocol";
import { expect, it, onTestFinished, vi } from "vitest";
import { Problems } from "../../src/base/monitoring/problems.ts";
import { Scheduler } from "../../src/base/time/scheduler.ts";
import { NameQueue } from "../../src/engine/name-queue.ts";
import { startOnStore } from "../peer-on-store.ts";
import { temporaryFolder, until } from "../peers.ts";

async function start(...handlers) {
  const { peer, store } = await startOnStore(temporaryFolder());
  const problems = new Problems(() => {});
  const scheduler = new Scheduler();
  const open = async () => {
    const queue = new NameQueue(store, problems, scheduler);
    for (const handler of handlers) queue.register("lineage", handler);
    const stop = peer.on("fact", (fact) => queue.observe(fact));
    const close = () => (stop(), queue.close());
    onTestFinished(close);
    queue.start();
    await until(() => !queue.isBusy);
    return { queue, close };
  };
  const write = (name, text = name) => peer.write(name, text, { format: "text", overwrite: true });
  return { store, problems, scheduler, write, open, ...(await open()) };
}

/** A handler for the names that start with `prefix`, which waits until `isReady` is set. */
function handlerOf(prefix, more = {}) {
  const handler = {
    isReady: false,
    done: [],
    attempts: 0,
    dueAfter: ({ name }) => (name.startsWith(prefix) ? [name] : []),
    handle: async (name, work) => {
      handler.attempts++;
      work.atRisk = `${prefix} is not ready`;
      if (handler.isReady) handler.done.push([name, work.after]);
      return handler.isReady;
    },
    ...more,
  };
  return handler;
}

it("[LIN3] work that a close interrupts stays unsaved, but is no problem", async () => {
  const handler = handlerOf("note");
  const { handle } = handler;
  handler.handle = (name, work) =>
    handle(name, work).then(() => Promise.reject(new YarrowError("YARROW_PEER_CLOSED", "the peer is closed")));
  const { problems, scheduler, write, queue } = await start(handler);
  await write("note");
  await until(() => handler.attempts > 0 && !queue.isBusy);
  const before = handler.attempts;
  scheduler.advance(6_000);
  await until(() => handler.attempts > before && !queue.isBusy);
  expect(problems.all).toEqual([]);
  expect(queue.unsaved).toContain("note is not ready");
});

it("[LIN3] edits stay reported as unsaved while any handler has such work left", async () => {
  const [stuck, other] = [handlerOf("stuck"), handlerOf("other", { isReady: true })];
  const { problems, scheduler, write, queue } = await start(stuck, other);
  await write("stuck");
  await until(() => stuck.attempts > 0);
  scheduler.advance(6_000);
  const details = () => problems.all.map(({ detail }) => detail);
  await expect.poll(details).toEqual([`edits to "stuck" are only in this peer's history: stuck is not ready`]);
  await write("other");
  await until(() => other.done.length > 0 && !queue.isBusy);
  expect(details()).toHaveLength(1);
  stuck.isReady = true;
  await expect.poll(details).toEqual([]);
});

it("[LIN3] holds the history of a name from its first due change until the work is done", async () => {
  const handler = handlerOf("held");
  const { store, write, queue } = await start(handler);
  await write("free");
  const before = store.lastSequence();
  for (const text of ["one", "two"]) await write("held", text);
  expect([store.heldAfter("held"), store.heldAfter("free")]).toEqual([before, store.lastSequence()]);
  expect([...store.heldHistory.names()]).toEqual(["held"]);
  handler.isReady = true;
  await until(() => queue.isIdle);
  expect([handler.done, store.heldAfter("held")]).toEqual([[["held", before]], store.lastSequence()]);
});

it("finds unfinished work again after a restart, and retries a handler that throws", async () => {
  let position = 0;
  const handler = handlerOf("a", { mark: { read: () => position, write: (through) => (position = through) } });
  const { write, close, open } = await start(handler);
  await write("a");
  await write("b");
  await close();
  vi.spyOn(handler, "handle").mockRejectedValueOnce(new Error("the disk is full"));
  handler.isReady = true;
  const { queue } = await open();
  await until(() => queue.isIdle);
  expect(handler.done).toEqual([["a", 0]]);
});

it("runs a name again if it changes during its work, from where that change began", async () => {
  const afters = [];
  const handler = handlerOf("a", {
    handle: async (name, { after }) => {
      if (afters.push(after) === 1) await write(name, "again");
      return true;
    },
  });
  const { write, queue } = await start(handler);
  await write("a");
  await until(() => queue.isIdle);
  expect(afters).toEqual([0, 1]);
});

it("[EPH14] a leaving peer neither starts nor waits for work that other writers do, but still does its own", async () => {
  const own = new Set(["mine"]);
  const handler = handlerOf("", { isDoneElsewhere: (name) => !own.has(name) });
  const { queue, scheduler, write } = await start(handler);
  await write("interrupted");
  await until(() => queue.unsaved !== undefined);
  queue.leave();
  expect(queue.unsaved).toBeUndefined();

  handler.isReady = true;
  scheduler.advance(60_000);
  for (const name of ["theirs", "mine"]) await write(name);
  await until(() => handler.done.length > 0);
  await queue.finish();
  expect(handler.done.map(([name]) => name)).toEqual(["mine"]);

  own.add("interrupted");
  expect(queue.unsaved).toContain("interrupted");
  await queue.finish();
  expect(queue.unsaved).toBeUndefined();
});
