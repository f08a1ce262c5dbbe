/** A shutdown that interrupts a worker's job says nothing about the document or the caller's input. */
import { expect, it, onTestFinished, vi } from "vitest";
import * as Y from "yjs";
import { WorkerPool } from "../../src/engine/worker-pool.ts";
import { startPeer } from "../peers.ts";

const large = new Y.Doc();
large.getMap("data").set("notes", "word ".repeat(60_000));

it.each([
  ["describe", (peer) => peer.show("a")],
  ["describe", (peer) => peer.record("a")],
  ["seed", (peer) => peer.seed("b", large)],
])("an interrupted %s job fails with YARROW_PEER_CLOSED", async (kind, call) => {
  const peer = await startPeer();
  await peer.importUpdate("a", Y.encodeStateAsUpdate(large));
  const run = WorkerPool.prototype.run;
  const spy = vi.spyOn(WorkerPool.prototype, "run").mockImplementation(async function (job, ...rest) {
    if (job.kind === kind) await this.close();
    return run.call(this, job, ...rest);
  });
  onTestFinished(() => spy.mockRestore());
  await expect(call(peer)).rejects.toMatchObject({ code: "YARROW_PEER_CLOSED" });
});
