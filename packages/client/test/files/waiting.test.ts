/** The outbox reports a file whose record may never come, as after a form that the user has abandoned. */
import { expect, it, vi } from "vitest";
import { idsOf } from "@yarrow/core/test/features/files/helpers.ts";
import { useIndexedDb } from "@yarrow/core/test/indexed-db.ts";
import { startPeer, until } from "@yarrow/core/test/peers.ts";
import { collection } from "../../src/collection.ts";
import { addFile, uploads } from "../../src/files.ts";
import { RECORD_WAIT_MS } from "../../src/files/limits.ts";
import { outbox } from "../../src/outbox.ts";
import { startClient } from "../clients.ts";
import { authorize, goOffline, intercept, loadPumps, put } from "../collection/collections.ts";

useIndexedDb();

const NAME = "pumps/1";
const photo = new Blob(["photo"]);

/** Adds a file whose hour is over. */
function addOldFile(client) {
  const anHourAgo = Date.now() - RECORD_WAIT_MS;
  const clock = vi.spyOn(Date, "now").mockReturnValue(anHourAgo);
  const id = addFile(client, NAME, photo);
  clock.mockRestore();
  return id;
}

/** The error codes that the outbox's files have ever had. */
function watchErrors(box) {
  const codes = new Set();
  box.subscribe(({ items }) => items.forEach(({ kind, error }) => kind === "file" && error && codes.add(error.code)));
  return codes;
}

it("[ATT360] a file without a record is waiting, has no error, and can be discarded", async () => {
  const { client } = await loadPumps([await startPeer({ authorize, query: false })]);
  const box = outbox(client);
  const id = addFile(client, NAME, photo);
  await until(() => box.state.items[0]?.waiting);
  expect(box.state.items).toMatchObject([{ kind: "file", id, waiting: true, error: undefined }]);
  await box.discard(box.state.items[0]);
  await box.saved();
});

it.each(["is new", "was deleted", "was erased"])(
  "[ATT360] after an hour, files get an error, and still follow a late record, if the name %s",
  async (past) => {
    const [peer, offline] = [await startPeer({ authorize, query: false }), crypto.randomUUID()];
    if (past !== "is new") await put(peer, NAME, { old: true });
    if (past !== "is new") await (past === "was deleted" ? peer.delete(NAME) : peer.erase(NAME));
    const { client } = await loadPumps([peer], { offline });
    const ids = [addOldFile(client), addOldFile(client)];
    await until(() => uploads(client).state.pending.every(({ stored }) => stored));
    client.close();
    const next = startClient({ peers: [peer.url], token: "ann", offline });
    const box = outbox(next);
    await expect(box.saved()).rejects.toMatchObject({ code: "timeout" });
    expect(box.state.items).toMatchObject(ids.map(() => ({ waiting: true, error: { code: "timeout" } })));
    await collection(next, "pumps/").patch(NAME, { photos: ids });
    await box.saved();
    expect(await idsOf(peer, NAME)).toEqual(expect.arrayContaining(ids));
  },
);

it.each(["record", "document"])("[ATT360] an old file never has an error while its %s is on the way", async (kind) => {
  const validate = { "pumps/": ({ after }) => (after?.data?.price > 100 ? "Too expensive" : undefined) };
  const peer = await startPeer({ authorize, validate, query: false });
  const { client, pumps } = await loadPumps([peer], { offline: crypto.randomUUID() });
  const box = outbox(client);
  const errors = watchErrors(box);
  const data = kind === "document" && client.open(NAME).doc.getMap("data");
  const setPrice = (price) => (data ? data.set("price", price) : pumps.patch(NAME, { price }));
  await setPrice(500);
  await until(() => box.state.items[0]?.error?.code === "invalid");
  const id = addOldFile(client);
  await until(() => box.state.items[1]?.waiting);
  await setPrice(50);
  await until(() => box.state.saved);
  expect(await idsOf(peer, NAME)).toEqual([id]);
  expect(errors).toEqual(new Set());
});

it("[ATT360] an old file is not waiting for its record while the device is offline, or the peer is busy", async () => {
  const peer = await startPeer({ authorize, query: false });
  await put(peer, NAME, { price: 1 });
  const { client, reconnect } = await goOffline(peer);
  const busy = () => Response.json({ error: "the disk is full" }, { status: 507 });
  intercept((url, _, send) => (/\/(files|uploads)\//.test(url) ? Promise.resolve(busy()) : send()));
  const box = outbox(client);
  const item = { kind: "file", name: NAME, id: addOldFile(client), bytes: photo.size, sent: 0 };
  await until(() => !!uploads(client).state.pending[0].error);
  expect(box.state.items).toEqual([item]);
  await reconnect();
  await until(() => uploads(client).state.pending[0].error.message === "the disk is full");
  expect(box.state.items).toEqual([item]);
});
