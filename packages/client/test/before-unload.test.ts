/** When a page asks before it closes. `editor-page.e2e.test.ts` shows the question in a browser. */
import { randomUUID } from "node:crypto";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { useIndexedDb } from "@yarrow/core/test/indexed-db.ts";
import { startPeer, until } from "@yarrow/core/test/peers.ts";
import { collection } from "../src/collection.ts";
import { addFile } from "../src/files.ts";
import { outbox } from "../src/outbox.ts";
import { Wire, startClient, textOf } from "./clients.ts";
import { fail, faulty } from "./storage/backends.ts";

useIndexedDb();
let page: EventTarget;
beforeEach(() => {
  page = new EventTarget();
  vi.stubGlobal("addEventListener", page.addEventListener.bind(page));
  vi.stubGlobal("removeEventListener", page.removeEventListener.bind(page));
});
afterEach(() => void vi.unstubAllGlobals());

const asks = () => !page.dispatchEvent(new Event("beforeunload", { cancelable: true }));

const WORK = {
  typing: (client) => textOf(client.open("note")).insert(0, "typed"),
  "a patch": (client) =>
    void collection(client, "jobs/")
      .patch("jobs/1", { done: true })
      .catch(() => {}),
  "a file": (client) => void addFile(client, "note", new Blob(["photo"])),
};

async function cutOffClient(options = {}) {
  const peer = await startPeer({ authorize: () => ({ user: "ann", access: "write" }) });
  await peer.write("note", "Title", { format: "text", root: "body" });
  const wire = await Wire.to(peer);
  wire.cut();
  const client = startClient({ peers: [wire.url], ...options });
  const note = client.open("note");
  await until(() => note.state.storage !== "loading");
  return { client, wire };
}

describe.each(Object.entries(WORK))("[WEB792] a page with %s", (_, work) => {
  it("asks without a store, until a peer has it", async () => {
    const { client, wire } = await cutOffClient();
    expect(asks()).toBe(false);
    work(client);
    expect(asks()).toBe(true);
    wire.mode = "up";
    client.reconnect();
    await outbox(client).saved();
    expect(asks()).toBe(false);
  });

  it("does not ask while a store is writing it", async () => {
    const { client } = await cutOffClient({ offline: randomUUID() });
    work(client);
    expect(asks()).toBe(false);
  });

  it("asks once the store has failed", async () => {
    const { backend, faults } = faulty();
    const { client } = await cutOffClient({ offline: randomUUID(), storage: backend });
    faults.transact = fail;
    work(client);
    await expect.poll(asks).toBe(true);
  });
});

it.each([
  ["after close()", {}, (client) => client.close()],
  ["from the call of logout()", {}, (client) => void client.logout().catch(() => {})],
  ["with warnBeforeUnload: false", { warnBeforeUnload: false }, () => {}],
])("[WEB792] a page does not ask %s", async (_, options, leave) => {
  const { client } = await cutOffClient(options);
  WORK.typing(client);
  leave(client);
  expect(asks()).toBe(false);
});
