/** A known fault of the guarantees. To end it, a tab must shut the others out before it removes a copy's rows. */
import { randomUUID } from "node:crypto";
import { expect, it, vi } from "vitest";
import { useIndexedDb } from "@yarrow/core/test/indexed-db.ts";
import { startPeer, until } from "@yarrow/core/test/peers.ts";
import { outbox } from "../../src/outbox.ts";
import { browserStorage } from "../../src/storage/indexed-db.ts";
import { keptTexts, startClient, storedText, textOf } from "../clients.ts";
import { faulty, hang } from "../storage/backends.ts";

useIndexedDb();

it("† a last edit is lost if its page unloads while another tab removes the copy", async () => {
  const peer = await startPeer();
  const options = { peers: [peer.url!], offline: randomUUID() };
  const first = startClient(options);
  textOf(first.open("note")).insert(0, "text");
  await first.open("note").saved();
  // This tab neither hears nor reaches the other one.
  const { backend, faults } = faulty();
  backend.openChannel = () => ({ post() {}, close() {} });
  const note = startClient({ ...options, peers: [], storage: backend }).open("note");
  await until(() => note.state.storage === "ready");

  const removed = Promise.withResolvers();
  const { delete: remove } = browserStorage;
  vi.spyOn(browserStorage, "delete").mockImplementationOnce(async (database) => {
    const stored = Promise.withResolvers();
    faults.transact = (run) => {
      const transaction = run();
      stored.resolve(transaction);
      return transaction;
    };
    textOf(note).insert(textOf(note).length, " late");
    // The page unloads, so only the edit's own transaction commits.
    Object.assign(faults, { open: hang, transact: hang });
    await stored.promise;
    const { storage } = note.state;
    await remove(database);
    removed.resolve(storage);
  });
  await peer.rename("note", "new");
  expect(await removed.promise).toBe("ready");

  first.close();
  await outbox(startClient(options)).saved();
  expect(await storedText(peer, "new")).toBe("text");
  expect(await keptTexts(peer)).toEqual([]);
});
