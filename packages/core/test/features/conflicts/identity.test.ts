/** Writes, conflicts and reverts agree on which object an element is, and a removed object comes back whole. */
import { applySharedPatch } from "@yarrow/content/shared-patch";
import { describe, expect, it, vi } from "vitest";
import { YKeyValue } from "y-utility/y-keyvalue";
import * as Y from "yjs";
import { LONG } from "@yarrow/testing/rounds";
import { TrailingFiles } from "../../../src/features/conflicts/trailing-files.ts";
import { schedulerOf, withDelays } from "../../delays.ts";
import { restoreAsListed } from "../../faults/conflicts.ts";
import { caller } from "../../integration/application.ts";
import { settle, startPeer, temporaryFolder, until } from "../../peers.ts";
import { MODELS, visit } from "./boards.ts";
import { cut, edit, heal, offlineUser, patch, split } from "./outage.ts";

const DATA = { format: "json", root: "data" };
const UNRESTORABLE = { code: "YARROW_CONFLICT_UNRESTORABLE" };
const authorize = ({ token }) => ({ user: token, access: "write", history: token !== "guest" });
const mapOf = (fields) => new Y.Map(Object.entries(fields));
const onList = (change) => (doc) => change(doc.getMap("data").get("list"));
const listAt = async (peer) => (await peer.read("a", DATA)).content.list;
const replaceLast =
  (...elements) =>
  (list) => (list.delete(list.length - 1), list.push(elements));
const removeFirst = (list) => list.delete(0);

/** Concurrent changes of one list, of which the last wins. They arrive in order. */
async function meet(elements, changes, options?) {
  const peer = await startPeer({ authorize, ...options });
  await edit(peer, (doc) => doc.getMap("data").set("list", Y.Array.from(elements)));
  const users = await Promise.all(changes.map(() => offlineUser(peer)));
  for (const [at, user] of users.entries()) {
    user.doc.clientID = at + 1;
    await user.send(onList(changes[at]), { principal: "guest" });
    await peer.conflicts();
  }
  return peer;
}

async function restoreAll(peer) {
  for (const { id } of await peer.conflicts()) await peer.restoreConflict("a", id);
  expect(await peer.conflicts()).toEqual([]);
  return listAt(peer);
}

describe.each([
  ["ids", (id) => ({ id })],
  ["ids in shared texts", (id) => ({ id: new Y.Text(id) })],
  ["nested ids", (id) => ({ el: { id, type: "box" } })],
])("elements with different %s", (_what, identity) => {
  const card = (id) => mapOf({ ...identity(id), colour: "red", size: 1, x: 0 });
  const move = onList((list) => list.get(0).set("x", 7));

  it("[CNF12] are no rivals", async () => {
    const peer = await meet([card("a")], [replaceLast(card("b")), replaceLast(card("c"))]);
    expect([(await listAt(peer)).length, await peer.conflicts()]).toEqual([2, []]);
  });

  it.each(["write", "revert"])("[CNF22] are not turned into each other by a %s", async (how) => {
    const peer = await meet([card("a")], []);
    const [list, version] = [await listAt(peer), await peer.saveVersion("a", { label: "first" })];
    await edit(peer, onList(replaceLast(card("b"))));
    const [user, [other]] = [await offlineUser(peer), await listAt(peer)];
    await (how === "write"
      ? peer.write("a", { list }, { ...DATA, overwrite: true })
      : peer.restoreVersion("a", version.id));
    await user.send(move);
    expect(await listAt(peer)).toEqual(list);
    expect(new Set(await restoreAll(peer))).toEqual(new Set([...list, { ...other, x: 7 }]));
  });
});

describe("comments of one author", () => {
  const comment = (text) => mapOf({ author: { id: "ann" }, text, likes: 0 });

  it("[CNF22] are no copies of each other", async () => {
    const peer = await meet(
      [],
      ["Yes", "Yes"].map((text) => (list) => list.push([comment(text)])),
    );
    expect([(await listAt(peer)).length, await peer.conflicts()]).toEqual([2, []]);
  });

  it("[CNF22] do not get each other's restored fields", async () => {
    const peer = await meet([comment("Yes")], [replaceLast(comment("No")), (list) => list.get(0).set("likes", 1)]);
    await expect(restoreAll(peer)).rejects.toMatchObject(UNRESTORABLE);
  });
});

describe("an entry of YKeyValue", () => {
  const entry = (key, fields?) => ({ key, val: { x: 0, label: "", ...fields } });
  const set = (key, fields) => (list) => new YKeyValue(list).set(key, entry(key, fields).val);
  const openPage = async (peer) => (await offlineUser(peer)).send(onList((list) => new YKeyValue(list)));

  it.each(["a", "b"])("[CNF23] that a page drops is listed, and restored by field (key %s)", async (key) => {
    const peer = await meet([entry("a"), entry("b")], [set(key, { label: "Pump" }), set(key, { x: 5 })]);
    await openPage(peer);
    const conflicts = await peer.conflicts();
    expect(conflicts).toMatchObject([
      { kind: "overwritten", path: ["list", 1, "val"], value: { label: "Pump" }, by: "guest" },
    ]);
    await restoreAsListed(peer, conflicts[0]);
    expect((await restoreAll(peer)).slice(1)).toEqual([entry(key, { x: 5, label: "Pump" })]);
  });

  const label = (text) => (page) => page.type("box", text);
  const writeBox = (peer, val) =>
    peer.write("board", [{ key: "box", val }], { format: "json", root: "shapes", overwrite: true });
  const open = (peer, change?, client?) => visit(MODELS.YKeyValue, peer, "board", change, client);

  it.each([
    ["a page", "a revert", 0],
    ["a page", "a revert", 1],
    ["a page", "a write", 0],
    ["a write", "a page", 1],
  ])("[CNF23] gets back a field that %s has set again after %s, at site %i", async (setter, undoer, site) => {
    const peers = await split();
    const [ann, bob] = peers;
    await open(ann, (page) => page.add("box", 1));
    const states = { empty: { x: 1, lines: [] }, labelled: { x: 1, lines: ["Ann's"] } };
    const version = await ann.saveVersion("board", { label: "Empty" });
    await open(ann, label("Ann's"));
    if (undoer === "a revert") await ann.restoreVersion("board", version.id);
    else if (undoer === "a write") await writeBox(ann, states.empty);
    else await open(ann, (page) => (page.remove("box"), page.add("box", 1)));
    await heal(peers);
    await cut(peers);
    await (setter === "a page" ? open(ann, label("Ann's"), 1) : writeBox(ann, states.labelled));
    // Ann has not seen Bob's first move, so it does not make her `x` a change.
    for (const x of [2, 3]) await open(bob, (page) => page.set("box", x), 2 ** 32 - x);
    await heal(peers);
    await open(peers[site]);
    const [{ id }] = await peers[site].conflicts({ name: "board" });
    await peers[site].restoreConflict("board", id);
    expect(await open(peers[site])).toEqual([{ id: "box", x: 3, lines: ["Ann's"] }]);
  });

  it("[CNF23] gets back all changes of its user, and keeps the winner's, after several edits of each", async () => {
    const peer = await meet([entry("a")], []);
    const users = [await offlineUser(peer), await offlineUser(peer)];
    for (const [at, { doc }] of users.entries()) doc.clientID = at + 1;
    for (const x of [4, 5]) await users[1].send(onList(set("a", { x })));
    for (const size of [1, 2]) await users[0].send(onList(set("a", { label: "Pump", size })));
    await openPage(peer);
    expect(await restoreAll(peer)).toEqual([entry("a", { x: 5, label: "Pump", size: 2 })]);
  });

  it("[CNF23] is not listed if the winner has its changes", async () => {
    const peer = await meet([entry("a")], [set("a", { x: 5 }), set("a", { x: 5, label: "Pump" })]);
    await openPage(peer);
    expect(await peer.conflicts()).toEqual([]);
  });

  it("[CNF23] is not listed if a writer has repeated its key", async () => {
    const peer = await meet([entry("a")], [(list) => list.push([entry("a", { x: 1 })]), removeFirst]);
    expect(await peer.conflicts()).toEqual([]);
  });

  it("[CNF22] that a write and a user both change is merged by field", async () => {
    const peer = await meet([entry("a"), entry("b")], []);
    const { base } = await peer.read("a", DATA);
    await edit(peer, onList(set("a", { x: 5, label: "Valve" })));
    await peer.write("a", { list: [entry("a", { label: "Pump" }), entry("b")] }, { ...DATA, base });
    expect(await listAt(peer)).toEqual([entry("a", { x: 5, label: "Pump" }), entry("b")]);
    expect(await restoreAll(peer)).toEqual([entry("a", { x: 5, label: "Valve" }), entry("b")]);
  });
});

it.each([
  [{ bold: true }, { italic: true }, 1],
  [{ bold: true }, {}, 1],
  [{ bold: true }, { bold: true }, 0],
  [{}, { italic: true }, 0],
])("[CNF1] an equal text with the formats %j loses against %j in %i conflicts", async (lost, winning, count) => {
  const setTitle = (attributes, parts) => (list) => {
    const title = list.get(0).set("title", new Y.Text());
    title.applyDelta([{ insert: "The " }, ...parts.map((insert) => ({ insert, attributes }))]);
  };
  const peer = await meet([mapOf({})], [setTitle(lost, ["ro", "of"]), setTitle(winning, ["roof"])]);
  expect(await peer.conflicts()).toHaveLength(count);
  await restoreAll(peer);
  const [title] = (await offlineUser(peer)).doc.getMap("data").get("list").get(0).values();
  expect(title.toDelta().at(-1).attributes).toEqual(count === 1 ? lost : winning);
});

it("[CNF16] an object is not listed if each changed field is ignored or equals the winner's", async () => {
  const align = (nonce) => (list) => list.get(0).set("el", { x: 100, nonce });
  const peer = await meet([mapOf({ el: { x: 0, nonce: 0 } })], [align(1), align(2)], { ignoreConflicts: ["nonce"] });
  expect(await peer.conflicts()).toEqual([]);
});

describe.each([
  ["typing", (cell) => cell.get("source").insert(1, "x"), { source: "ax = 1" }, { source: "a = 1 x" }],
  ["a new word", (cell) => cell.get("source").insert(1, " x"), { source: "a x = 1" }],
  ["a correction", (cell) => cell.get("source").applyDelta([{ delete: 1 }, { insert: "b" }]), { source: "b = 1" }],
  ["a new field", (cell) => cell.set("tag", "slow"), { tag: "slow" }],
  ["a new element", (cell) => cell.get("outputs").unshift([0]), { outputs: [0, 1] }, "refused"],
  ["a replaced element", (cell) => replaceLast(2)(cell.get("outputs")), { outputs: [2] }],
])("%s in a removed object", (_what, change, fields, lateFields = fields) => {
  const cells = () => ["a", "b"].map((id) => mapOf({ id, source: new Y.Text("a = 1"), outputs: Y.Array.from([1]) }));
  const changes = [removeFirst, (list) => change(list.get(0))];

  it.each([
    ["after", changes],
    ["before", changes.toReversed()],
  ])("[CNF13] that arrives %s the removal brings it back whole, or is refused", async (when, ordered) => {
    const peer = await meet(cells(), ordered);
    const [[conflict], [other]] = [await peer.conflicts(), await listAt(peer)];
    const guest = caller(peer, "guest");
    expect(await (await guest("GET", "/conflicts/a")).text()).not.toContain("= 1");
    expect((await guest("POST", `/conflicts/a?conflict=${conflict.id}`)).status).toBe(409);
    await restoreAsListed(peer, conflict);
    // After the removal, the log does not show whether an insertion has replaced its neighbour.
    const expected = when === "after" ? lateFields : fields;
    expect(await listAt(peer)).toEqual(expected === "refused" ? [other] : [{ ...other, id: "a", ...expected }, other]);
  });
});

describe("kept edits", LONG, () => {
  const [seal, hose] = ["Seal", "Hose"].map((article) => ({ article, quantity: 1 }));

  /** Patches the present state as a device does. The returned function sends that, and resolves to its conflict's id. */
  async function prepareWrite(peer, fields) {
    const { doc, make } = await offlineUser(peer, "r");
    const base64 = (bytes) => Buffer.from(bytes).toString("base64");
    const write = { name: "r", incarnation: 1, client: doc.clientID, base: base64(Y.encodeStateAsUpdate(doc)) };
    const body = JSON.stringify({ writes: [{ ...write, update: base64(make(() => applySharedPatch(doc, fields))) }] });
    const headers = { authorization: "Bearer guest", "content-type": "application/json" };
    return async () => {
      await peer.fetch(new Request("http://localhost/documents", { method: "POST", headers, body }));
      return (await peer.conflicts({ name: "r" }))[0].id;
    };
  }

  it("[CNF13] bring back a removed object whole, in the deleted record or in a new one", async () => {
    const peers = await split();
    const cases = [{ quantity: 5 }, { note: "wet" }].flatMap((fields, at) =>
      [false, true].map((isReused) => ({ name: `order ${at} ${isReused}`, fields, isReused })),
    );
    const write = (peer, name, lines) => patch(peer, name, { lines }, { shared: true });
    for (const { name } of cases) await write(peers[0], name, { seal, hose });
    await heal(peers);
    await cut(peers);
    for (const { name, fields, isReused } of cases) {
      await write(peers[1], name, { hose: fields });
      await write(peers[0], name, { hose: null });
      await peers[0].delete(name);
      if (isReused) await write(peers[0], name, { seal });
    }
    await heal(peers);
    for (const { name, fields } of cases) {
      await restoreAsListed(peers[0], (await peers[0].conflicts({ name }))[0]);
      expect((await peers[0].read(name, DATA)).content, name).toEqual({
        lines: { seal, hose: { ...hose, ...fields } },
      });
    }
  });

  it.each([
    ["a new record", "boss"],
    ["its author's copy", "guest"],
  ])("[CNF25] in %s get the files that they name when those arrive", async (_what, user) => {
    const peers = await split(2, { authorize });
    const [office, ship] = peers;
    await patch(office, "r", { patient: "Miller" });
    await heal(peers);
    await cut(peers);
    for (const [id, principal] of Object.entries({ named: "guest", other: "guest", foreign: "bob" }))
      await ship.addFile("r", Buffer.from(id), { id, principal });
    const send = await prepareWrite(office, { photos: "named, foreign" });
    await office.delete("r");
    if (user === "boss") await patch(office, "r", { patient: "Jones" });
    expect((await caller(office, user)("POST", `/conflicts/r?conflict=${await send()}`)).status).toBe(200);
    await heal(peers);
    expect(await ship.files("r")).toMatchObject([{ id: "named", complete: true }]);
  });

  it("[CNF25] get a file that arrived just before a stop", async () => {
    const options = { authorize, cluster: "test", data: temporaryFolder() };
    const office = await startPeer(options);
    const peers = [office, await startPeer({ cluster: "test", peers: [office.url] })];
    await patch(office, "r", { patient: "Miller" });
    await heal(peers);
    await cut(peers);
    await peers[1].addFile("r", Buffer.from("photo"), { id: "named", principal: "guest" });
    const send = await prepareWrite(office, { photos: "named" });
    await office.delete("r");
    await patch(office, "r", { patient: "Jones" });
    await office.restoreConflict("r", await send());
    using postponed = vi.spyOn(TrailingFiles.prototype, "handle").mockResolvedValue(false);
    await heal(peers);
    expect(await office.files("r")).toEqual([]);
    for (const peer of peers) await peer.close();
    postponed.mockRestore();
    const restarted = await startPeer(options);
    await settle(restarted);
    expect(await restarted.files("r")).toMatchObject([{ id: "named", complete: true }]);
  });

  it("[CNF13] that add a key to a top-level map bring all of it into a new record", async () => {
    const peer = await startPeer({ authorize });
    await patch(peer, "r", { hose }, { shared: true });
    const send = await prepareWrite(peer, { hose: { note: "wet" } });
    await peer.delete("r");
    await patch(peer, "r", { seal }, { shared: true });
    await send();
    await restoreAsListed(peer, (await peer.conflicts())[0]);
    expect((await peer.read("r", DATA)).content).toEqual({ seal, hose: { ...hose, note: "wet" } });
  });

  it("[CNF24] are refused until the deleting site's state has arrived", async () => {
    const peers = await split(2, { authorize });
    const [office, ship] = peers;
    await patch(office, "r", { limit: 10 });
    await heal(peers);
    const send = await prepareWrite(ship, { note: "leaks" });
    await cut(peers);
    await patch(office, "r", { limit: 6 });
    await office.delete("r");
    await heal(peers);
    await cut(peers);
    const id = await send();
    await expect(ship.restoreConflict("r", id)).rejects.toMatchObject(UNRESTORABLE);
    await heal(peers);
    await ship.restoreConflict("r", id);
    expect((await ship.read("r", DATA)).content).toEqual({ limit: 6, note: "leaks" });
  });

  it.each([
    ["before", "restored"],
    ["after", UNRESTORABLE.code],
  ])(
    "[CNF24] wait only for a site that was linked when a device's deletion came: it left %s",
    async (left, outcome) => {
      const peers = await split(2, {
        authorize: ({ token }) => ({ user: token, access: "manage" }),
        ...withDelays({ deletedStateWaitMs: 0 }),
      });
      const [office] = peers;
      await patch(office, "r", { item: "tea", status: "open" });
      await heal(peers);
      const base = Buffer.from((await office.show("r")).update).toString("base64");
      if (left === "before") await cut(peers);
      const cutAt = Date.now();
      // The times of links and commits come from two clocks, and are rounded.
      await until(() => Date.now() > cutAt + 200);
      await patch(office, "r", { status: "paid" });
      const patchedAt = Date.now();
      await until(() => Date.now() > patchedAt);
      const releases = peers.map((peer) => schedulerOf(peer).hold("lineage"));
      const body = JSON.stringify({ writes: [{ name: "r", incarnation: 1, base, delete: true }] });
      const headers = { authorization: "Bearer manager", "content-type": "application/json" };
      await office.fetch(new Request("http://localhost/documents", { method: "POST", headers, body }));
      if (left === "after") {
        await patch(peers[1], "greeting", { from: "ship" });
        await until(() => office.documents({ prefix: "greeting" }).length === 1);
      }
      await cut(peers);
      for (const release of releases) release();
      await settle(office);
      const [{ id }] = await office.conflicts({ name: "r" });
      const restoring = office.restoreConflict("r", id);
      expect(
        await restoring.then(
          () => "restored",
          ({ code }) => code,
        ),
      ).toBe(outcome);
      if (left === "before") expect((await office.read("r", DATA)).content).toEqual({ item: "tea", status: "paid" });
    },
  );
});
