/** What the document features share: the task runner and the lock per name. */
import { expect, it } from "vitest";
import * as Y from "yjs";
import { NameLocks } from "../src/base/concurrency/name-locks.ts";
import { startPeer } from "./peers.ts";

const textOf = async (peer, name) => (await peer.read(name, { format: "text" })).content;

it.each([
  ["read", (peer) => textOf(peer, "a")],
  ["copy", (peer) => peer.copy("a", "b").then(() => textOf(peer, "b"))],
  [
    "saveVersion",
    (peer) =>
      peer
        .saveVersion("a", { label: "now" })
        .then(async ({ id }) => (await peer.openVersion("a", id)).roots.text.value),
  ],
])("%s sees the edit that the caller has just made", async (_method, observe) => {
  const peer = await startPeer();
  await peer.write("a", "old", { format: "text", root: "text" });
  await using handle = await peer.open("a");
  handle.doc.getText("text").insert(3, " new");
  const observed = observe(peer);
  // Holds up the commit, which gives a worker that did not wait for it the time to read the old state.
  for (let turn = 0; turn < 20; turn++) await Promise.resolve();
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 100);
  expect(await observed).toBe("old new");
});

it("a write and a seed of one name take turns", async () => {
  const peer = await startPeer();
  const template = new Y.Doc();
  template.getText("text").insert(0, "template");
  const written = peer.write("a", "written", { format: "text", root: "text" });
  expect(await peer.seed("a", template)).toBe(false);
  await written;
  expect(await textOf(peer, "a")).toBe("written");
});

it("a waiter that is cancelled does not let the next one pass the lock's holder", async () => {
  const locks = new NameLocks();
  const order = [];
  const gate = Promise.withResolvers();
  const cancel = new AbortController();
  const first = locks.hold("a", undefined, () => gate.promise.then(() => order.push("first")));
  const second = locks.hold("a", cancel.signal, async () => order.push("second"));
  const third = locks.hold("a", undefined, async () => order.push("third"));
  cancel.abort(new Error("cancelled"));
  await expect(second).rejects.toThrow("cancelled");
  await locks.hold("b", undefined, async () => order.push("other name"));
  gate.resolve();
  await Promise.all([first, third]);
  expect(order).toEqual(["other name", "first", "third"]);
});
