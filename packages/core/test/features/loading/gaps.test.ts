/** Stored states that carry edits behind a lost update. */
import { expect, onTestFinished, test } from "vitest";
import * as Y from "yjs";
import { connect } from "@yarrow/client";
import { syncedTab } from "../../integration/application.ts";
import { startPeer, until } from "../../peers.ts";

const textAt = async (peer) => (await peer.show("page"))?.roots.text?.value;

/** The copy has the first and the third of three updates. */
function withGap(third = (text) => text.insert(8, "three"), paddingBytes = 0) {
  const author = new Y.Doc();
  author.getMap("padding").set("bytes", new Uint8Array(paddingBytes));
  const text = author.getText("text");
  text.insert(0, "one ");
  const updates = [Y.encodeStateAsUpdate(author)];
  author.on("update", (update) => updates.push(update));
  text.insert(4, "two ");
  third(text);
  const copy = new Y.Doc();
  for (const update of [updates[0], updates[2]]) Y.applyUpdate(copy, update);
  return { copy, content: Y.encodeStateAsUpdate(copy), updates, whole: text.toString() };
}

test.each([
  ["an insertion", withGap()],
  ["a deletion", withGap((text) => text.delete(4, 1))],
  ["an insertion, in a large state", withGap(undefined, 40_000)],
])(
  "[APP23] a load keeps what is behind a gap pending, and logs it once: %s",
  async (_, { content, updates, whole }) => {
    const lines = [];
    const peer = await startPeer({ load: () => ({ format: "update", content }), log: (line) => lines.push(line) });
    expect(await textAt(peer)).toBe("one ");
    const handle = await peer.open("page");
    expect(lines.filter(({ message }) => message.includes("gap"))).toMatchObject([{ fields: { name: "page" } }]);
    await handle.close();
    await peer.importUpdate("page", updates[1]);
    expect(await textAt(peer)).toBe(whole);
  },
);

test("[APP23] a reload merges the edits behind a gap that the peer does not have", async () => {
  const { content, updates, whole } = withGap();
  const peer = await startPeer({ load: () => ({ format: "update", content }) });
  await peer.importUpdate("page", Y.mergeUpdates(updates.slice(0, 2)));
  const { text } = await syncedTab(peer, "page");
  await until(() => text.length >= whole.length);
  expect(text.toString()).toBe(whole);
});

test("[APP23] a load of which nothing applies fails, and so does a seed with a gap", async () => {
  const { content, updates } = withGap();
  const peer = await startPeer({ load: () => ({ format: "update", content: updates[2] }) });
  await expect(peer.show("page")).rejects.toMatchObject({ code: "YARROW_LOAD_FAILED" });
  await expect(peer.seed("other", content)).rejects.toMatchObject({ code: "YARROW_UPDATE_INVALID" });
  expect(peer.documents()).toEqual([]);
});

test.each(["y-websocket", "Yarrow"])("[APP23] under a rule, the manual's remedy saves the typing: %s", async (kind) => {
  const { content, copy: doc } = withGap();
  const peer = await startPeer({ load: () => ({ format: "update", content }), validate: { page: () => undefined } });
  doc.getText("text").insert(0, "typed ");
  let reconnect;
  if (kind === "Yarrow") {
    const client = connect({ peers: [peer.url] });
    onTestFinished(() => client.close());
    const note = client.open("page", { doc });
    await expect(note.saved()).rejects.toMatchObject({ code: "invalid" });
    reconnect = () => note.reconnect();
  } else {
    const { provider } = await syncedTab(peer, "page", { doc });
    reconnect = () => {
      provider.disconnect();
      provider.connect();
    };
  }
  expect(await textAt(peer)).toBe("one ");
  doc.store.pendingStructs = null;
  doc.store.pendingDs = null;
  reconnect();
  await until(async () => (await textAt(peer)) === "typed one ");
});
