/** Moving documents between clusters with `exportStates` and `importState`. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { create, int32, oneOf } from "lib0/prng";
import { expect, it } from "vitest";
import * as Y from "yjs";
import { LONG, seeds } from "@yarrow/testing/rounds";
import { exportStates } from "../../src/backup/export-documents.ts";
import { rootsEqual, settle, startPeer, temporaryFolder, until } from "../peers.ts";
import { connectClient, connectSynced } from "../stock-client.ts";

async function site(options = {}) {
  const data = temporaryFolder();
  return Object.assign(await startPeer({ data, ...options }), { data });
}

function typed(text, clientID?) {
  const doc = new Y.Doc();
  if (clientID !== undefined) doc.clientID = clientID;
  doc.getText("body").insert(0, text);
  return Y.encodeStateAsUpdate(doc);
}

async function copy(from, to, options = {}) {
  const outcomes = [];
  for (const { name, state } of exportStates(from.data))
    outcomes.push((await to.importState(name, state, options)).outcome);
  return outcomes;
}

const textOf = async (peer, name) => (await peer.show(name))?.roots["body"]?.value;
/** What the root hash covers of each document. Kept versions and their marks follow a deletion later, in the background. */
const documentsOf = (peer) => ({
  states: peer
    .documents({ deleted: true })
    .map(({ name, incarnation, fingerprint }) => [name, incarnation, fingerprint]),
  fences: [...exportStates(peer.data)].flatMap(({ state }) =>
    state.companion ? [] : [state.fence.filter((id) => id < 2 ** 52).sort((a, b) => a - b)],
  ),
});
const live = (text) => ({ incarnation: 1, fence: [], update: typed(text) });

it.each(seeds(3))("[MOV1] copying in both directions ends as replication does (seed %i)", LONG, async (seed) => {
  const random = create(seed);
  const copied = [await site({ cluster: "same" }), await site({ cluster: "same" })];
  const first = await site({ cluster: "same" });
  const linked = [first, await site({ cluster: "same", peers: [first.url] })];
  await until(() => linked.every((peer) => peer.status().state === "ready"));
  let client = 0;
  for (let round = 0; round < 4; round++) {
    await first.pauseLinks(true);
    for (let step = 0; step < 14; step++) {
      const [side, name] = [int32(random, 0, 1), oneOf(random, ["a", "b", "c", "d"])];
      const action = oneOf(random, ["write", "write", "write", "delete", "delete", "erase"]);
      const update = typed(`<${++client}>`, client);
      for (const peer of [copied[side], linked[side]]) {
        if (action === "write") await peer.importUpdate(name, update);
        else if (action === "delete") await peer.delete(name);
        else if (await peer.show(name)) await peer.erase(name);
      }
    }
    await first.pauseLinks(false);
    // A fence that grows on one side returns with the next copy.
    for (const from of [0, 1, 0]) await copy(copied[from], copied[1 - from], { force: true });
    await until(() => rootsEqual(linked));
    expect(copied.map(documentsOf)).toEqual(linked.map(documentsOf));
  }
});

it("[MOV1] a repeated copy keeps later work on both sides, and reaches the target's other peers", async () => {
  const [old, fresh] = [await site({ cluster: "old" }), await site({ cluster: "new" })];
  const follower = await site({ cluster: "new", role: "follower", peers: [fresh.url] });
  const names = ["edited", "deleted here", "deleted there", "recreated here", "recreated there"];
  for (const name of names) await old.importUpdate(name, typed("1", 1));
  await copy(old, fresh);
  for (const name of names) {
    const [deleting, editing] = name.endsWith(" here") ? [fresh, old] : [old, fresh];
    await editing.importUpdate(name, typed("2", 2));
    if (name !== "edited") await deleting.delete(name);
    if (!name.startsWith("deleted")) await deleting.importUpdate(name, typed("3", 3));
  }
  // The old cluster finds conflicts too, which the last copy would otherwise bring.
  await settle(old);
  expect((await copy(old, fresh)).filter((outcome) => outcome === "superseded")).toHaveLength(2);
  await until(() => rootsEqual([fresh, follower]));
  expect(await Promise.all(names.map((name) => textOf(follower, name)))).toEqual([
    "123",
    undefined,
    undefined,
    "3",
    "3",
  ]);
  // The old cluster's deletions had not seen the edits made here, and three writers' digits are now one number.
  await expect
    .poll(async () => (await fresh.conflicts()).map(({ name }) => name))
    .toEqual(["deleted there", "edited", "edited", "edited", "recreated there"]);
  // Their marks follow in the background, and move the cursor too.
  await settle(fresh, follower);
  const cursor = fresh.cursor();
  await copy(old, fresh);
  expect(fresh.cursor()).toBe(cursor);
});

it.each(["delete", "erase", "recreate"])("[MOV2] a stale tab is rejected in the new place after %s", async (how) => {
  const [old, fresh] = [await site({ cluster: "old" }), await site({ cluster: "new" })];
  const stale = new Y.Doc();
  stale.getText("body").insert(0, "gone");
  await old.importUpdate("n", Y.encodeStateAsUpdate(stale));
  await (how === "erase" ? old.erase("n") : old.delete("n"));
  if (how === "recreate") await old.importUpdate("n", typed("new"));
  await copy(old, fresh);
  const tab = connectClient(fresh.url, "n", "3.1.0", stale);
  await until(() => tab.closes.length > 0);
  expect(tab.closes[0]).toBe(4404);
  expect((await fresh.show("n")).incarnation).toBe((await old.show("n")).incarnation);
  expect((await connectSynced(fresh.url, "n")).text.toString()).toBe(how === "recreate" ? "new" : "");
});

it("[MOV3] versions and authors move with their document, across pages, and removals follow", LONG, async () => {
  const [old, fresh] = [await site({ cluster: "old", authors: true }), await site({ cluster: "new" })];
  for (const name of ["a", "b"]) await old.importUpdate(name, typed("text"), { principal: "ada" });
  const versions = await Promise.all(Array.from({ length: 60 }, (_, at) => old.saveVersion("a", { label: `v${at}` })));
  await until(() => [...exportStates(old.data, "b")].length === 2);
  await copy(old, fresh);
  expect(await fresh.versions("a")).toEqual(await old.versions("a"));
  for (const name of ["a", "b"]) expect((await fresh.authors(name)).runs).toMatchObject([{ text: "text", by: "ada" }]);
  await old.removeVersion("a", versions[0].id);
  await fresh.removeVersion("a", versions[1].id);
  await old.delete("a");
  await copy(old, fresh);
  expect(await fresh.versions("a")).toHaveLength(58);
  await fresh.restoreVersion("a", versions[2].id);
  expect(await textOf(fresh, "a")).toBe("text");
});

it("[MOV3] an imported erasure removes content and versions from the disk, and an older export does not return them", async () => {
  const [old, fresh] = [await site({ cluster: "old" }), await site({ cluster: "new" })];
  await old.importUpdate("n", typed("confidential"));
  await old.saveVersion("n", { label: "one" });
  await copy(old, fresh);
  await old.saveVersion("n", { label: "two" });
  const before = [...exportStates(old.data)];
  await old.erase("n");
  expect(await copy(old, fresh)).toEqual(["merged"]);
  for (const { name, state } of before) expect(await fresh.importState(name, state)).toEqual({ outcome: "superseded" });
  const files = () => readdirSync(fresh.data).filter((file) => /^yarrow\.db(-wal)?$/.test(file));
  await until(() => files().every((file) => !readFileSync(join(fresh.data, file)).includes("confidential")));
});

it.each([
  ["deleted", "alive"],
  ["recreated", "alive"],
  ["erased", "alive"],
  ["erased", "deleted"],
  ["alive", "deleted"],
  ["alive", "recreated"],
])("[MOV4] an unrelated document that is %s there and %s here is merged only by force", async (...states) => {
  const peers = [await site({ cluster: "one" }), await site({ cluster: "other" })];
  const template = new Y.Doc();
  template.getText("body").insert(0, "template");
  for (const [side, peer] of peers.entries()) {
    // Both start from the same template, and so share a client id.
    await peer.seed("n", template);
    await peer.importUpdate("n", typed("own"));
    if (states[side] !== "alive") await (states[side] === "erased" ? peer.erase("n") : peer.delete("n"));
    if (states[side] === "recreated") await peer.importUpdate("n", typed("again"));
  }
  const { root } = peers[1].status();
  await expect(copy(...peers)).rejects.toMatchObject({ code: "YARROW_DOCUMENT_EXISTS" });
  expect(peers[1].status().root).toBe(root);
  expect(await copy(...peers, { force: true })).toEqual([states[0] === "alive" ? "superseded" : "merged"]);
});

it("[MOV5] invalid states and followers are rejected, and nothing changes", async () => {
  const peer = await site();
  await peer.importUpdate("n", typed("kept"));
  const { root } = peer.status();
  const doc = new Y.Doc();
  doc.getText("body").insert(0, "first");
  const stateVector = Y.encodeStateVector(doc);
  doc.getText("body").insert(5, "second");
  for (const wrong of [
    ...[0, -1, 2.5, "4", 2 ** 53 - 2].map((incarnation) => ({ incarnation })),
    ...[[-1], [0.5], "1", Array.from({ length: 100_001 }, (_, id) => id)].map((fence) => ({ fence })),
    ...[undefined, new Uint8Array(), Uint8Array.of(9, 9, 9), Y.encodeStateAsUpdate(doc, stateVector)].map((update) => ({
      update,
    })),
    ...["authors", "0/", "00/authors", "0/\0", 7].map((companion) => ({ companion })),
  ]) {
    const state = { ...live("new"), incarnation: 3, ...wrong };
    await expect(peer.importState("n", state, { force: true })).rejects.toMatchObject({
      code: "YARROW_UPDATE_INVALID",
    });
  }
  await expect(peer.importState("\u0001yarrow/x", live("x"))).rejects.toMatchObject({ code: "YARROW_NAME_INVALID" });
  await peer.setRole("follower");
  await expect(peer.importState("m", live("x"))).rejects.toMatchObject({ code: "YARROW_FOLLOWER" });
  expect(peer.status().root).toBe(root);
  expect(peer.quarantined()).toEqual([]);
});

it("[MOV5] users need the right to manage, and cannot import authors", async () => {
  const peer = await site({ authorize: ({ token }) => ({ user: "ada", access: token }) });
  const send = async (access, body) => {
    const headers = { authorization: `Bearer ${access}`, "content-type": "application/json" };
    const url = `${peer.url.replace("ws", "http")}/import/n`;
    return (await fetch(url, { method: "POST", headers, body: JSON.stringify(body) })).status;
  };
  const content = Buffer.from(typed("x")).toString("base64");
  expect(await send("write", { incarnation: 2 })).toBe(403);
  expect(await send("manage", { incarnation: 1, content, companion: "0/authors" })).toBe(403);
  expect([...exportStates(peer.data)]).toEqual([]);
  expect(await send("manage", { incarnation: 2 })).toBe(200);
});

it("[MOV5] an import waits for the required copies, also of a deletion, unless the peer may degrade", async () => {
  const peer = await site({ cluster: "c", durability: { copies: 1 } });
  const deletion = { incarnation: 2, fence: [7], update: new Uint8Array() };
  for (const [name, state] of Object.entries({ a: live("x"), b: deletion }))
    await expect(peer.importState(name, state, { timeoutMs: 50 })).rejects.toMatchObject({
      code: "YARROW_COPIES_MISSING",
    });
  const other = await site({ cluster: "c", peers: [peer.url] });
  await peer.importState("c", deletion);
  await peer.importState("d", live("copied"));
  expect([(await other.show("c")).state, await textOf(other, "d")]).toEqual(["deleted", "copied"]);

  const alone = await site({ durability: { copies: 1, whenMissing: "degrade", timeoutMs: 50 } });
  expect(await alone.importState("b", deletion)).toEqual({ outcome: "merged" });
  await until(() => alone.status().copies.state === "degraded");
  expect(await alone.importState("a", live("x"))).toEqual({ outcome: "merged" });
});
