/** What a tab knows of a file that another one is storing. */
import { expect, it, onTestFinished, vi } from "vitest";
import { startPeer, until } from "@yarrow/core/test/peers.ts";
import { addFile, uploads } from "../../src/files.ts";
import { SCAN_MS } from "../../src/files/limits.ts";
import { outbox } from "../../src/outbox.ts";
import { Wire, startClient } from "../clients.ts";
import { openStorage } from "../sqlite/databases.ts";
import { faulty } from "../storage/backends.ts";

/** The other tab has closed, and its write waits for `write`. */
async function addInOtherTab() {
  const wire = await Wire.to(await startPeer());
  wire.cut();
  const { storage } = openStorage();
  const { backend, faults } = faulty(storage);
  const client = startClient({ peers: [wire.url], offline: "ann", storage });
  const other = startClient({ peers: [wire.url], offline: "ann", storage: backend });
  const box = outbox(client);
  await Promise.all([box.saved(), uploads(other).saved()]);
  const { promise: writable, resolve: write } = Promise.withResolvers<void>();
  onTestFinished(() => write());
  faults.transact = (run) => writable.then(run);
  const id = addFile(other, "pumps/1", new Blob(["photo"]));
  other.close();
  await until(() => !box.state.saved);
  return { client, box, id, write };
}

it("[WEB142] the outbox is not saved from the moment at which another tab begins to store a file", async () => {
  const { box, id, write } = await addInOtherTab();
  const saved = new Set();
  box.subscribe((state) => saved.add(state.saved));
  write();
  await expect.poll(() => box.state.items).toMatchObject([{ kind: "file", id }]);
  expect([...saved]).toEqual([false]);
});

it("[WEB142] a file that never reaches the store is no longer expected", async () => {
  const { client, box } = await addInOtherTab();
  const now = performance.now.bind(performance);
  const clock = vi.spyOn(performance, "now").mockImplementation(() => now() + SCAN_MS);
  onTestFinished(() => clock.mockRestore());
  await uploads(client).scan();
  await expect(box.saved()).resolves.toBeUndefined();
});
