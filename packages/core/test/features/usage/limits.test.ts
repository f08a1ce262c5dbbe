import { DOCUMENT_BYTES_MAX, FENCE_IDS_MAX } from "@yarrow/protocol";
import { expect, it, vi } from "vitest";
import * as Y from "yjs";
import { LONG } from "@yarrow/testing/rounds";
import { Gauge } from "../../../src/features/usage/gauge.ts";
import { WATCHED_DOCUMENTS_MAX } from "../../../src/features/usage/limit-watch.ts";
import { askPeer } from "../../ask.ts";
import { startPeer, temporaryFolder, until } from "../../peers.ts";
import { RawClient, syncFrame } from "../../raw-clients.ts";

const problemOf = (peer) => peer.status().problems.find(({ part }) => part === "limit")?.detail;
const limitsOf = async (data) => (await askPeer(data, "GET", "/top?limit=64")).json().limits;

/** Waits until the peer reports `detail`, and then until it does so again after a restart. */
async function expectAcrossRestart(peer, options, detail) {
  await until(() => problemOf(peer)?.includes(detail) === true);
  await peer.close();
  const restarted = await startPeer(options);
  await until(() => problemOf(restarted)?.includes(detail) === true);
  return restarted;
}

/** Asking for the list measures the changed documents at once. */
function expectEnd(peer, data) {
  return until(async () => (await limitsOf(data)).every(({ share }) => share < 0.8) && problemOf(peer) === undefined);
}

async function setBytes(peer, name, share) {
  await using handle = await peer.open(name);
  handle.doc.getMap("files").set("file", new Uint8Array(Math.ceil(share * DOCUMENT_BYTES_MAX)));
  await handle.saved();
}

/** Two updates, of which the second depends on the first. */
function dependentUpdates(length) {
  const doc = new Y.Doc();
  const updates = [];
  doc.on("update", (update) => updates.push(update));
  doc.getText("text").insert(0, "a");
  doc.getText("text").insert(1, "b".repeat(length));
  return updates;
}

/** Only the full state of a client may leave a gap, and only in a document that exists. */
async function sendPending(peer, name, update) {
  await peer.importUpdate(name, dependentUpdates(1)[0]);
  (await RawClient.attached(peer.url, name)).send(syncFrame(1, update));
}

it("[TOP3] a large document is a problem until it shrinks, also after a restart", LONG, async () => {
  const options = { data: temporaryFolder(), query: false };
  let peer = await startPeer(options);
  await setBytes(peer, "album", 0.81);
  peer = await expectAcrossRestart(peer, options, '"album" (size)');
  expect(await limitsOf(options.data)).toMatchObject([{ name: "album", limit: "size", max: DOCUMENT_BYTES_MAX }]);
  await setBytes(peer, "album", 0.01);
  await expectEnd(peer, options.data);
});

it("[TOP3] a document that is far from every limit is measured only when an operator asks", LONG, async () => {
  const data = temporaryFolder();
  const peer = await startPeer({ data, query: false });
  await limitsOf(data);
  const measure = vi.spyOn(Gauge.prototype, "measure");
  await setBytes(peer, "small", 0.01);
  await setBytes(peer, "album", 0.81);
  await until(() => problemOf(peer) !== undefined);
  expect(measure).not.toHaveBeenCalledWith("small");
  expect(await limitsOf(data)).toMatchObject([{ name: "album" }, { name: "small" }]);
});

it("[TOP3] replaced content does not count as size", LONG, async () => {
  const logged = [];
  const data = temporaryFolder();
  // The engine would not compact this tail by itself.
  const peer = await startPeer({
    data,
    query: false,
    limits: { compactTailBytes: 2 ** 30 },
    log: (line) => logged.push(line),
  });
  for (const share of [0.41, 0.42]) await setBytes(peer, "album", share);
  await until(async () => (await limitsOf(data))[0].share < 0.43);
  expect(logged.filter(({ message }) => message.includes("close to a limit"))).toEqual([]);
});

it("[TOP3] the 80th version is a problem, with the name of its space, until one is removed", LONG, async () => {
  const options = { data: temporaryFolder(), spaces: { shop: {} }, durability: "normal" };
  let peer = await startPeer(options);
  await peer.write("shop/plan", "text", { format: "text" });
  await Promise.all(Array.from({ length: 79 }, () => peer.saveVersion("shop/plan", { label: "draft" })));
  await until(async () => (await limitsOf(options.data))[0]?.used === 79);
  expect(problemOf(peer)).toBeUndefined();
  const { id } = await peer.saveVersion("shop/plan", { label: "draft" });
  peer = await expectAcrossRestart(peer, options, 'space shop: at 80 % of a limit or more: "shop/plan" (versions)');
  await peer.removeVersion("shop/plan", id);
  await expectEnd(peer, options.data);
});

it("[TOP3] pending updates are a problem until their dependencies arrive", async () => {
  const options = { data: temporaryFolder(), limits: { pendingBytesMax: 1_000 } };
  let peer = await startPeer(options);
  const [first, second] = dependentUpdates(850);
  await sendPending(peer, "notes", second);
  peer = await expectAcrossRestart(peer, options, '"notes" (pending)');
  await peer.importUpdate("notes", first);
  await expectEnd(peer, options.data);
});

it("[TOP3] a nearly full fence is a problem until the document is deleted", async () => {
  const options = { data: temporaryFolder() };
  let peer = await startPeer(options);
  const fence = Array.from({ length: 0.8 * FENCE_IDS_MAX }, (_, index) => 2 ** 20 + index);
  await peer.importState("notes", { incarnation: 3, fence, update: dependentUpdates(1)[0] });
  peer = await expectAcrossRestart(peer, options, '"notes" (fence)');
  await peer.delete("notes");
  await expectEnd(peer, options.data);
});

it("[TOP3] author records count for their document", async () => {
  const options = { data: temporaryFolder(), authors: true };
  const peer = await startPeer(options);
  const users = Array.from({ length: 140 }, (_, index) => String(index).padEnd(250, "u"));
  await Promise.all(users.map((principal) => peer.importUpdate("busy", dependentUpdates(1)[0], { principal })));
  await peer.close();
  await startPeer(options);
  await expect
    .poll(() => limitsOf(options.data))
    .toContainEqual(expect.objectContaining({ name: "busy", limit: "authors" }));
});

it(
  "[TOP3] the problem lasts while any document is close to a limit, even one that did not fit in the list",
  LONG,
  async () => {
    const data = temporaryFolder();
    const peer = await startPeer({ data, durability: "normal", limits: { pendingBytesMax: 1_000 } });
    const names = Array.from({ length: WATCHED_DOCUMENTS_MAX + 1 }, (_, index) => `notes-${index}`);
    await Promise.all(
      names.map((name, index) => sendPending(peer, name, dependentUpdates(index === 0 ? 810 : 900)[1])),
    );
    await until(async () => (await limitsOf(data)).filter(({ used }) => used > 900).length === WATCHED_DOCUMENTS_MAX);
    await until(() => peer.status().documents.pending === names.length);
    await Promise.all(names.slice(1).map((name) => peer.delete(name)));
    await expect.poll(() => problemOf(peer) ?? "").toContain(': "notes-0" (pending);');
  },
);
