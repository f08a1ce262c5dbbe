/** Content that a tab has undone before any peer had it. */
import { readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import * as Y from "yjs";
import { keptTexts, startClient, storedText, textOf } from "@yarrow/client/test/clients.ts";
import { authorize, goOffline } from "@yarrow/client/test/collection/collections.ts";
import { settle, startPeer, temporaryFolder, until } from "../peers.ts";
import { connectClient, connectSynced } from "../stock-client.ts";

const PASSWORD = "tr0ub4dor";

async function startWithPage(options = {}) {
  const data = temporaryFolder();
  const peer = await startPeer({ data, query: false, ...options });
  await peer.write("a", "Agenda", { root: "body", format: "text" });
  const copy = new Y.Doc();
  Y.applyUpdate(copy, (await peer.show("a")).update);
  /** Reading the files of an open database would release its locks. */
  const hasStored = async (text) => {
    await settle(peer);
    await peer.close();
    const files = readdirSync(data, { withFileTypes: true }).filter((entry) => entry.isFile());
    return files.some(({ name }) => readFileSync(join(data, name)).includes(text));
  };
  return { peer, copy, hasStored };
}

function typeAndUndoPaste(doc) {
  const text = doc.getText("body");
  text.insert(6, "!");
  const history = new Y.UndoManager(text);
  text.insert(0, PASSWORD);
  history.undo();
}

it.each([
  ["a", false],
  ["a", true],
  ["renamed", false],
  ["renamed", true],
])("[HIS19] an undone offline paste reaches the document %s only with keepDeleted (%s)", async (name, keepDeleted) => {
  const { peer, copy, hasStored } = await startWithPage({ keepDeleted });
  typeAndUndoPaste(copy);
  if (name !== "a") await peer.rename("a", name);
  connectClient(peer.url, "a", "3.1.0", copy);
  await expect.poll(() => storedText(peer, name)).toBe("Agenda!");
  expect(await hasStored(PASSWORD)).toBe(keepDeleted);
});

it("[HIS19] the kept edits of a deleted document have no undone paste", async () => {
  const { peer, copy, hasStored } = await startWithPage();
  typeAndUndoPaste(copy);
  await peer.delete("a");
  connectClient(peer.url, "a", "3.1.0", copy);
  await expect.poll(() => keptTexts(peer)).toEqual(["a: Agenda!"]);
  expect(await hasStored(PASSWORD)).toBe(false);
});

it("[HIS19] [RULE2] a refused paste that is undone is not stored, and can be redone later", async () => {
  const validate = { a: ({ after }) => (after.body.includes(PASSWORD) ? "No passwords" : undefined) };
  const { peer, hasStored } = await startWithPage({ validate });
  const page = startClient({ peers: [peer.url] }).open("a");
  await until(() => page.state.loaded);
  const history = new Y.UndoManager(textOf(page));
  textOf(page).insert(0, PASSWORD);
  await expect(page.saved()).rejects.toMatchObject({ code: "invalid" });
  history.undo();
  await page.saved();
  history.redo();
  textOf(page).delete(3, PASSWORD.length - 3);
  await expect.poll(() => storedText(peer, "a")).toBe("tr0Agenda");
  expect(await hasStored(PASSWORD.slice(3))).toBe(false);
});

it("[HIS19] an undone paste is not stored if it was typed offline into a collection's record", async () => {
  const { peer, hasStored } = await startWithPage({ authorize });
  await peer.rename("a", "pumps/1");
  const { client, reconnect } = await goOffline(peer);
  const page = client.open("pumps/1");
  await until(() => page.state.loaded);
  typeAndUndoPaste(page.doc);
  await reconnect();
  await page.saved();
  expect(await storedText(peer, "pumps/1")).toBe("Agenda!");
  expect(await hasStored(PASSWORD)).toBe(false);
});

it("[HIS19] text that was sent before its undo stays in the history", async () => {
  const { peer, hasStored } = await startWithPage();
  const { doc, text } = await connectSynced(peer.url, "a");
  typeAndUndoPaste(doc);
  text.insert(7, "?");
  await expect.poll(() => storedText(peer, "a")).toBe("Agenda!?");
  expect(await hasStored(PASSWORD)).toBe(true);
});

it("[HIS19] [WEB150] a hidden value keeps its path if the same update brings and deletes its object", async () => {
  const { peer, hasStored } = await startWithPage();
  const [one, other] = [new Y.Doc({ gc: false }), new Y.Doc()];
  one.getMap("data").set("door", new Y.Map([["code", PASSWORD]]));
  Y.applyUpdate(other, Y.encodeStateAsUpdate(one));
  other.getMap("data").get("door").set("code", "ask Bob");
  const hidden = Y.encodeStateAsUpdate(other, Y.encodeStateVector(one));
  one.getMap("data").delete("door");
  const { provider } = await connectSynced(peer.url, "a");
  provider._updateHandler(Y.mergeUpdates([Y.encodeStateAsUpdate(one), hidden]));
  await expect.poll(() => peer.conflicts()).toMatchObject([{ path: ["door", "code"], value: "ask Bob" }]);
  expect(await hasStored(PASSWORD)).toBe(false);
});
