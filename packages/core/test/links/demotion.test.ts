/** What a confirmed demotion covers besides the documents, and the problem of a follower that is ahead. */
import { expect, it } from "vitest";
import * as Y from "yjs";
import { settle, startPeer, temporaryFolder, until } from "../peers.ts";

const TEXT = { format: "text" };

async function demote(peer) {
  await peer.setRole("follower");
  await until(() => peer.status().demotion.state !== "sending");
  return peer.status().demotion;
}

it("[ROL20] a follower that confirms has the pending updates, which anti-entropy does not carry", async () => {
  const doc = new Y.Doc();
  const updates = [];
  doc.on("update", (update) => updates.push(update));
  for (const word of ["three", "two ", "one "]) doc.getText("body").insert(0, word);
  const old = await startPeer();
  for (const update of [updates[0], updates[2]]) await old.importUpdate("page", update);
  const next = await startPeer({ role: "follower", peers: [old.url] });
  await until(() => next.status().links.some(({ equal }) => equal));
  expect(next.status().documents.pending).toBe(0);
  expect(await demote(old)).toMatchObject({ state: "confirmed", peers: [{ peerId: next.peerId }] });
  await old.close();
  await next.setRole("writer");
  await next.importUpdate("page", Y.mergeUpdates(updates.slice(0, 2)));
  expect((await next.read("page", TEXT)).content).toBe("one two three");
});

it("[ROL20] edits of a document that another writer has renamed keep it unconfirmed until they are rescued", async () => {
  const old = await startPeer();
  const next = await startPeer({ peers: [old.url] });
  // One client makes both edits, so the two peers' fences are equal.
  const handle = await old.open("draft");
  handle.doc.getText("body").insert(0, "tea");
  await handle.saved();
  await settle(old, next);
  await old.pauseLinks(true);
  handle.doc.getText("body").insert(3, " and milk");
  await handle.saved();
  await handle.close();
  await next.rename("draft", "final");
  await demote(old);
  await old.pauseLinks(false);
  await until(() => old.status().links.some(({ equal }) => equal));
  const detail = expect.stringContaining("only in this peer's history");
  expect(await demote(old)).toMatchObject({ state: "unconfirmed", peers: [{ state: "unconfirmed", detail }] });
  await old.setRole("writer");
  await settle(old, next);
  await until(() => old.status().links.some(({ equal }) => equal));
  expect((await demote(old)).state).toBe("confirmed");
  expect((await next.read("final", TEXT)).content).toBe("tea and milk");
});

it("[ROL22] a writer on a new volume has a problem until it has its follower's data, and stays ready", async () => {
  const options = { cluster: "shop", data: temporaryFolder() };
  const earlier = await startPeer(options);
  await earlier.write("order", "tea", TEXT);
  await earlier.close();
  const writer = await startPeer({ cluster: "shop", limits: { stuckRoundsAlarm: 2 } });
  const follower = await startPeer({ ...options, role: "follower", peers: [writer.url] });
  const problems = () => writer.status().problems.filter(({ part }) => part === "replication");
  await expect
    .poll(problems)
    .toMatchObject([{ detail: expect.stringContaining("has changes that this writer lacks") }]);
  expect((await fetch(`${writer.url.replace("ws", "http")}/readyz`)).status).toBe(200);
  await follower.setRole("writer");
  await expect.poll(problems).toEqual([]);
});
