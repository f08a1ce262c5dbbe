/** Release 0.6.0 turned an element into a similar one with another identity. Its edits must still count once. */
import { createHash } from "node:crypto";
import { describe, expect, it, vi } from "vitest";
import * as Y from "yjs";
import { OlderPeers } from "../../../src/documents/older-peers.ts";
import { startPeer } from "../../peers.ts";

const DATA = { format: "json", root: "data" };
const FIELDS = { colour: "red", size: 1 };

async function hashAt(peer) {
  const doc = new Y.Doc();
  Y.applyUpdate(doc, (await peer.show("a")).update);
  return createHash("sha256").update(Y.encodeStateAsUpdate(doc)).digest("hex").slice(0, 12);
}

async function besideOlderPeer(action) {
  using _oldest = vi.spyOn(OlderPeers.prototype, "oldest").mockReturnValue(6);
  await action();
}

// The hashes are those of release 0.6.0, after the write and after the revert.
describe.each([
  ["id", (id) => ({ id, ...FIELDS }), ["c2959ae881c1", "b32c025a365e"]],
  ["nested id", (id) => ({ el: { id }, ...FIELDS }), ["ad149647ec1c", "afce5079d6cf"]],
  ["key", (key) => ({ key, val: FIELDS }), ["e80cd8f1c1ae", "3f365747b417"]],
])("replacing an element by one with another %s", (_what, card, [written, reverted]) => {
  it("[CNT5] [CNF22] has the bytes of 0.6.0 beside such a peer, and a later retry changes nothing", async () => {
    const [peer, doc] = [await startPeer(), new Y.Doc()];
    doc.clientID = 9;
    doc.getMap("data").set("list", Y.Array.from([new Y.Map(Object.entries(card("a")))]));
    await peer.importUpdate("a", Y.encodeStateAsUpdate(doc));
    const [{ base }, version] = [await peer.read("a", DATA), await peer.saveVersion("a", { label: "first" })];
    const write = (options?) => peer.write("a", { list: [card("b")] }, { ...DATA, ...options });
    const revert = () => peer.restoreVersion("a", version.id);

    await besideOlderPeer(() => write({ base }));
    expect(await hashAt(peer), "the write").toBe(written);
    await write({ base });
    await write();
    expect(await hashAt(peer), "its retries").toBe(written);
    await besideOlderPeer(revert);
    expect(await hashAt(peer), "the revert").toBe(reverted);
    await revert();
    await write({ base });
    expect(await hashAt(peer), "retries after the revert").toBe(reverted);
  });
});
