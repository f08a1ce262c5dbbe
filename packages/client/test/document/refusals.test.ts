/** A document whose edits a validation rule refuses. */
import { describe, expect, it } from "vitest";
import * as Y from "yjs";
import { useIndexedDb } from "@yarrow/core/test/indexed-db.ts";
import { startPeer, until } from "@yarrow/core/test/peers.ts";
import { outbox } from "../../src/outbox.ts";
import { TRANSPORTS, openConnected, startClient, useTransport } from "../clients.ts";

useIndexedDb();

const REFUSAL = { code: "invalid", message: "write may not refund" };
const validate = {
  note: ({ user, access, after }) =>
    after?.data?.total < 0 && access !== "manage" ? `${user} may not refund` : undefined,
};
const authorize = ({ token }) => ({ user: token, access: token });
const stored = async (peer) => (await peer.show("note"))?.roots.data?.value;

async function start(peerOptions = {}, offline?: string) {
  const peer = await startPeer({ validate, authorize, ...peerOptions });
  const options = { peers: [peer.url], token: "write", offline };
  const client = startClient(options);
  const note = client.open("note");
  await until(() => note.state.connection === "connected");
  return { peer, options, client, note, data: note.doc.getMap("data") };
}

describe.each(TRANSPORTS)("over %s", (transport) => {
  useTransport(transport);

  it("[RULE14] a refusal is an error in the state, until an undo saves the other edits", async () => {
    const { peer, note, data } = await start();
    data.set("total", 1);
    const history = new Y.UndoManager(data);
    data.set("total", -1);
    note.doc.transact(() => data.set("text", "meanwhile"), "untracked");
    await expect(note.saved()).rejects.toMatchObject(REFUSAL);
    await expect(note.saved()).rejects.toBe(note.state.error);
    expect(note.state).toMatchObject({ connection: "connected", readOnly: false, saved: false });
    expect(await stored(peer)).toEqual({ total: 1 });
    history.undo();
    await note.saved();
    expect(note.state).toMatchObject({ saved: true, error: undefined });
    expect(await stored(peer)).toEqual({ total: 1, text: "meanwhile" });
  });
});

it("[RULE14] an edit that is corrected at once is no error, and a manager's session has its access", async () => {
  const { peer, options, note, data } = await start();
  for (const total of [-1, 1]) data.set("total", total);
  await note.saved();
  const managed = await openConnected({ ...options, token: "manage" });
  managed.doc.getMap("data").set("total", -5);
  await managed.saved();
  expect(await stored(peer)).toEqual({ total: -5 });
});

it("[RULE14] the outbox lists a refused document after a reload, until it is discarded", async () => {
  const { peer, options, client, note, data } = await start({}, crypto.randomUUID());
  data.set("total", -1);
  await expect(note.saved()).rejects.toMatchObject(REFUSAL);
  note.provider.disconnect();
  expect(note.state.connection).toBe("offline");
  client.close();
  const unsent = outbox(startClient(options));
  await expect(unsent.saved()).rejects.toMatchObject(REFUSAL);
  await unsent.discard(unsent.state.items[0]);
  await unsent.saved();
  expect(await stored(peer)).toBeUndefined();
});

it("[RULE10] the request for the whole state does not acknowledge an edit that waits for copies", async () => {
  const { note, data } = await start({ durability: { copies: 1 } });
  data.set("text", "waits");
  data.set("total", -1);
  await until(() => note.state.error !== undefined);
  expect(note.acknowledgements.settled).toBe(0);
});

it("[RULE17] a refused document that is corrected while offline leaves a conflict for what it has hidden", async () => {
  const { peer, note, data } = await start();
  await peer.writeRecords([{ name: "note", value: { line: { count: 1 } } }]);
  await until(() => data.has("line"));
  data.set("total", -1);
  await expect(note.saved()).rejects.toMatchObject(REFUSAL);
  data.delete("line");
  await peer.writeRecords([{ name: "note", value: { line: { note: "bob" }, seen: true } }]);
  await until(() => data.has("seen"));
  note.provider.disconnect();
  await until(() => note.state.connection === "offline");
  data.set("total", 1);
  note.provider.connect();
  await note.saved();
  expect(await stored(peer)).toEqual({ total: 1, seen: true });
  expect(await peer.conflicts()).toMatchObject([{ path: ["line", "note"], value: "bob" }]);
});
