/** Deleted content stays in the history, and reaches readers and copies only with `keepDeleted`. */
import { HocuspocusProvider } from "@hocuspocus/provider";
import { expect, onTestFinished, test } from "vitest";
import * as Y from "yjs";
import { LONG } from "@yarrow/testing/rounds";
import { exportDocuments } from "../../src/backup/export-documents.ts";
import { rootsEqual, startPeer, temporaryFolder, until } from "../peers.ts";
import { ProviderSocket } from "../provider-socket.ts";
import { connectSynced } from "../stock-client.ts";

const hasSecret = (update) => Buffer.from(update).includes("SECRET");
/** Holds on to all content that it is sent. */
const hoarder = () => new Y.Doc({ gc: false });

/** Writes a secret and deletes it in a later commit. Returns the state before it, and an instant at which it was there. */
async function writeAndDelete(peer, { padding = 0, between = async () => {} } = {}) {
  const doc = new Y.Doc();
  const text = doc.getText("t");
  const save = async (edit) => {
    const before = Y.encodeStateVector(doc);
    edit();
    await peer.importUpdate("n", Y.encodeStateAsUpdate(doc, before));
  };
  await save(() => text.insert(0, `kept${".".repeat(padding)}`));
  const early = Y.encodeStateAsUpdate(doc);
  await save(() => text.insert(2, "a SECRET b"));
  const at = peer.documents()[0].changedAt;
  await between();
  await until(() => Date.now() > at.getTime() + 5);
  await save(() => text.delete(4, 6));
  return { early, at, expected: text.toString() };
}

/** The names of the read paths that deliver the secret. Every path must deliver the expected text. */
async function leaks(peer, data, { early, expected }) {
  const [fresh, returning, hocuspocus] = [hoarder(), hoarder(), hoarder()];
  Y.applyUpdate(returning, early);
  await connectSynced(peer.url, "n", undefined, fresh);
  await connectSynced(peer.url, "n", undefined, returning);
  const provider = new HocuspocusProvider({
    WebSocketPolyfill: ProviderSocket,
    url: peer.url,
    name: "n",
    document: hocuspocus,
  });
  onTestFinished(() => provider.destroy());
  await until(() => hocuspocus.getText("t").length > 0);
  const updates = {
    fresh: Y.encodeStateAsUpdate(fresh),
    returning: Y.encodeStateAsUpdate(returning),
    hocuspocus: Y.encodeStateAsUpdate(hocuspocus),
    show: (await peer.show("n")).update,
    past: (await peer.at(peer.documents()[0].changedAt).open("n")).update,
    export: [...exportDocuments(data)][0].update,
  };
  for (const [path, update] of Object.entries(updates)) {
    const doc = new Y.Doc();
    Y.applyUpdate(doc, update);
    expect(doc.getText("t").toString() === expected, path).toBe(true);
  }
  return Object.keys(updates).filter((path) => hasSecret(updates[path]));
}

test.each([
  ["a log", 0, false],
  ["a snapshot with a tail", 20_000, true],
  ["a document that a worker encodes", 700_000, true],
])(
  "[DOC70] deleted text in %s is sent to no reader or copy, and can still be reverted to",
  LONG,
  async (_, padding, compacts) => {
    const data = temporaryFolder();
    const peer = await startPeer({ data });
    const written = await writeAndDelete(peer, { padding, between: async () => compacts && (await peer.compact()) });
    expect(await leaks(peer, data, written)).toEqual([]);
    await peer.revert("n", written.at);
    expect(hasSecret((await peer.show("n")).update)).toBe(true);
  },
);

test("text deleted at another peer reaches neither open nor new readers", LONG, async () => {
  const source = await startPeer({ cluster: "test" });
  await source.pauseLinks(true);
  const written = await writeAndDelete(source);
  const data = temporaryFolder();
  const peer = await startPeer({ cluster: "test", data, peers: [source.url] });
  await peer.skipInitialSync();
  const open = hoarder();
  await connectSynced(peer.url, "n", undefined, open);
  await source.pauseLinks(false);
  await until(() => rootsEqual([source, peer]) && open.getText("t").length > 0);
  expect(hasSecret(Y.encodeStateAsUpdate(open))).toBe(false);
  expect(await leaks(peer, data, written)).toEqual([]);
});

test("keepDeleted sends deleted text everywhere, until it is turned off", async () => {
  const data = temporaryFolder();
  const keeping = await startPeer({ data, keepDeleted: true });
  const written = await writeAndDelete(keeping, { padding: 20_000 });
  await keeping.compact();
  expect(await leaks(keeping, data, written)).toEqual(["fresh", "returning", "hocuspocus", "show", "past", "export"]);
  await keeping.close();
  expect(await leaks(await startPeer({ data, keepDeleted: false }), data, written)).toEqual([]);
});

test("[DOC90] a late edit to a deleted paragraph does not make compaction keep other deleted text", async () => {
  const peer = await startPeer();
  const [online, offline] = [new Y.Doc(), new Y.Doc()];
  const body = online.getXmlFragment("rich");
  const save = () => peer.importUpdate("n", Y.encodeStateAsUpdate(online));
  body.insert(0, [new Y.XmlText(`kept${".".repeat(20_000)}`), new Y.XmlText("removed")]);
  Y.applyUpdate(offline, Y.encodeStateAsUpdate(online));
  body.delete(1, 1);
  await save();
  await peer.compact();
  offline.getXmlFragment("rich").get(1).insert(2, "late");
  await peer.importUpdate("n", Y.encodeStateAsUpdate(offline));
  body.get(0).insert(4, "SECRET");
  await save();
  body.get(0).delete(4, 6);
  await save();
  await peer.compact();

  const reader = hoarder();
  await connectSynced(peer.url, "n", undefined, reader);
  expect(reader.getXmlFragment("rich").toString()).toBe(body.toString());
  expect(hasSecret(Y.encodeStateAsUpdate(reader))).toBe(false);
});
