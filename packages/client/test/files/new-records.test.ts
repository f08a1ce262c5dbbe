/** Files that are added before their record or document, under a name that another one has had. */
import { expect, it } from "vitest";
import { cut, heal, split } from "@yarrow/core/test/features/conflicts/outage.ts";
import { idsOf } from "@yarrow/core/test/features/files/helpers.ts";
import { startPeer, until } from "@yarrow/core/test/peers.ts";
import { collection } from "../../src/collection.ts";
import { addFile, uploads } from "../../src/files.ts";
import { outbox } from "../../src/outbox.ts";
import { startClient, textOf } from "../clients.ts";
import { authorize, goOffline, loadPumps, put } from "../collection/collections.ts";
import { useIndexedDb } from "@yarrow/core/test/indexed-db.ts";

useIndexedDb();

const photo = new Blob(["photo"]);
const tried = (client) => until(() => uploads(client).state.pending.every(({ error }) => error));

it("[ATT91] a file waits for the new record of a name that was deleted, renamed or erased", async () => {
  const peer = await startPeer({ authorize });
  const names = ["deleted", "renamed", "erased"].map((name) => `pumps/${name}`);
  for (const name of names) await put(peer, name, { old: true });
  await peer.delete("pumps/deleted");
  await peer.rename("pumps/renamed", "pumps/other");
  await peer.erase("pumps/erased");
  const { client, pumps } = await loadPumps([peer]);
  const ids = names.map((name) => addFile(client, name, photo));
  await tried(client);
  expect(uploads(client).state.pending.map(({ error }) => error.code)).toEqual(names.map(() => "unavailable"));
  for (const name of names) await pumps.patch(name, { old: false });
  await uploads(client).saved();
  expect(await Promise.all(names.map((name) => idsOf(peer, name)))).toEqual(ids.map((id) => [id]));
  expect(await idsOf(peer, "pumps/other")).toEqual([]);
});

it("[ATT91] the outbox lists a file for an erased name, and is saved once the name has a record again", async () => {
  const peer = await startPeer({ authorize });
  await put(peer, "pumps/1", { old: true });
  const { client, pumps } = await loadPumps([peer]);
  await peer.erase("pumps/1");
  await until(() => pumps.state.records.length === 0);
  const [box, id] = [outbox(client), addFile(client, "pumps/1", photo)];
  const saved = box.saved();
  await until(() => box.state.loaded && uploads(client).state.pending[0]?.error?.message.includes("erased"));
  expect(box.state).toMatchObject({ saved: false, items: [{ kind: "file", id }] });
  expect(box.state.items[0].error).toBeUndefined();
  await pumps.patch("pumps/1", { photo: id });
  await saved;
  expect(await idsOf(peer, "pumps/1")).toEqual([id]);
});

it("[ATT91] a file waits for the record that replaces one which was deleted offline, also after a reload", async () => {
  const [peer, offline] = [await startPeer({ authorize }), crypto.randomUUID()];
  await put(peer, "pumps/1", { old: true });
  const { client, pumps, wire } = await goOffline(peer, { offline });
  await pumps.delete("pumps/1");
  const id = addFile(client, "pumps/1", photo);
  await tried(client);
  await until(() => uploads(client).state.pending[0].stored);
  client.close();
  wire.mode = "up";
  const next = startClient({ peers: [wire.url], token: "ann", offline });
  await until(() => uploads(next).state.pending[0]?.error !== undefined);
  const records = collection(next, "pumps/");
  await records.saved();
  await records.patch("pumps/1", { old: false });
  await uploads(next).saved();
  expect(await idsOf(peer, "pumps/1")).toEqual([id]);
});

it.each(["lives", "is deleted"])(
  "[ATT91] the file of a record that was created twice offline needs no open collection, if the record %s",
  async (fate) => {
    const [peer, offline] = [await startPeer({ authorize }), crypto.randomUUID()];
    await put(peer, "pumps/1", { old: true });
    await peer.delete("pumps/1");
    const { client, pumps, wire } = await goOffline(peer, { offline });
    await pumps.patch("pumps/1", { attempt: 1 });
    await pumps.delete("pumps/1");
    await pumps.patch("pumps/1", { attempt: 2 });
    const id = addFile(client, "pumps/1", photo);
    await tried(client);
    await until(() => uploads(client).state.pending[0].stored);
    client.close();
    wire.mode = "up";
    const saving = await loadPumps([wire], { offline });
    await saving.pumps.saved();
    saving.client.close();
    if (fate === "is deleted") await peer.delete("pumps/1");

    await uploads(startClient({ peers: [wire.url], token: "ann", offline })).saved();
    expect(await idsOf(peer, "pumps/1")).toEqual([id]);
  },
);

it("[ATT91] a file waits at a peer that still has an earlier record of the name", async () => {
  const [peers, offline] = [await split(2, { authorize }), crypto.randomUUID()];
  const names = ["pumps/by-office", "pumps/by-device"];
  for (const name of names) await put(peers[0], name, { old: true });
  await heal(peers);
  await cut(peers);
  for (const name of names) await peers[0].delete(name);
  await put(peers[0], names[0], { old: false });
  const { client, pumps } = await goOffline(peers[0], { offline });
  await pumps.patch(names[1], { old: false });
  const ids = names.map((name) => addFile(client, name, photo));
  await tried(client);
  await until(() => uploads(client).state.pending.every(({ stored }) => stored));
  client.close();
  const next = startClient({ peers: [peers[1].url], token: "ann", offline });
  await until(() => uploads(next).state.storage === "ready");
  await tried(next);
  expect(uploads(next).state.pending).toHaveLength(2);
  await heal(peers);
  await collection(next, "pumps/").saved();
  await uploads(next).saved();
  expect(await Promise.all(names.map((name) => idsOf(peers[1], name)))).toEqual(ids.map((id) => [id]));
});

it("[ATT91] a file waits for the new document of a deleted name", async () => {
  const peer = await startPeer({ authorize });
  await put(peer, "note", { old: true });
  await peer.delete("note");
  const client = startClient({ peers: [peer.url], token: "ann" });
  const id = addFile(client, "note", photo);
  await tried(client);
  textOf(client.open("note")).insert(0, "new");
  await uploads(client).saved();
  expect(await idsOf(peer, "note")).toEqual([id]);
});
