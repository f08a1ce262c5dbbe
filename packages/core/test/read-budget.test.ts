import { expect, it, onTestFinished, vi } from "vitest";
import { ReadBudget } from "../src/base/memory/read-budget.ts";
import { startPeer } from "./peers.ts";
import { put } from "./spaces/hosts.ts";

const MIB = 2 ** 20;

it("large reads wait in order for memory, also after a failure, and small ones do not wait", async () => {
  const [budget, first, order] = [new ReadBudget(MIB), Promise.withResolvers(), []];
  const read = (bytes, id) => budget.hold(bytes, async () => order.push(id));
  const all = [budget.hold(2 * MIB, () => first.promise), read(MIB, "second"), read(MIB / 2, "third")];
  await read(100, "small");
  expect(order).toEqual(["small"]);
  first.reject(new Error("unreadable"));
  await Promise.allSettled(all);
  expect(order).toEqual(["small", "second", "third"]);
});

it("a read or a copy that has waited has the content and the base of its turn", async () => {
  const peer = await startPeer({ authorize: () => ({ user: "ann", access: "manage" }) });
  await put(peer, "a", "old");
  const hold = vi.spyOn(ReadBudget.prototype, "hold");
  onTestFinished(() => hold.mockRestore());
  const writeMeanwhile = (text) => hold.mockImplementationOnce((_bytes, work) => put(peer, "a", text).then(work));
  writeMeanwhile("new");
  const response = await peer.fetch(new Request("http://localhost/documents/a?format=text"));
  const { base } = await peer.read("a", { format: "text" });
  expect([await response.text(), response.headers.get("yarrow-base")]).toEqual(["new", base]);
  writeMeanwhile("newer");
  await peer.copy("a", "b");
  expect((await peer.read("b", { format: "text" })).content).toBe("newer");
});
