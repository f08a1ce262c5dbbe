/** A conflict shows what restoring it would change, and restoring changes nothing else. */
import { applySharedPatch } from "@yarrow/content/shared-patch";
import { describe, expect, it } from "vitest";
import * as Y from "yjs";
import { LONG } from "@yarrow/testing/rounds";
import { AWAIT_DELETED_STATES } from "../../delays.ts";
import { restoreAsListed } from "../../faults/conflicts.ts";
import { caller } from "../../integration/application.ts";
import { startPeer, until } from "../../peers.ts";
import { cut, edit, heal, offlineUser, patch, split } from "./outage.ts";

const SHARED = { shared: true };
const dataOf = async (peer, name = "a") => (await peer.read(name, { format: "json", root: "data" })).content;
const shared = (fields) => (doc) => applySharedPatch(doc, fields, { name: "a", incarnation: 1 });
const plain = (key, value) => (doc) => doc.getMap("data").set(key, value);
const authorize = ({ token }) => ({ user: token, access: "write", history: token !== "guest" });
const base64 = (bytes) => Buffer.from(bytes).toString("base64");

/** Concurrent edits of the users `boss`, `guest` and `third`, in that order. The first wins any key. */
async function meet(first, changes, options?) {
  const peer = await startPeer({ authorize, ...options });
  await edit(peer, first);
  const users = await Promise.all(changes.map(() => offlineUser(peer)));
  for (const [index, user] of users.entries()) {
    user.doc.clientID = index === 0 ? 2 ** 32 - 1 : index;
    await user.send(changes[index], { principal: ["boss", "guest", "third"][index] });
    await peer.conflicts();
  }
  return peer;
}

/** Makes an edit of the present state. The returned function sends it, as a collection does. */
async function prepareWrite(peer, name, change) {
  const { doc, make } = await offlineUser(peer, name);
  const write = { name, incarnation: 1, client: doc.clientID, base: base64(Y.encodeStateAsUpdate(doc)) };
  const body = JSON.stringify({ writes: [{ ...write, update: base64(make(change)) }] });
  const headers = { authorization: "Bearer ann", "content-type": "application/json" };
  return async () => {
    const response = await peer.fetch(new Request("http://localhost/documents", { method: "POST", headers, body }));
    expect(await response.json()).toMatchObject({ results: [{ outcome: "saved" }] });
    return (await peer.conflicts({ name }))[0];
  };
}

it("[CNF18] an object lists the fields that restoring sets and removes", async () => {
  const address = (town, street, more?) => plain("address", { town, street, ...more });
  const peer = await meet(address("Kiel", "Old", { box: 1 }), [
    address("Bonn", "Old", { box: 1 }),
    address("Kiel", "Ring"),
  ]);
  const [conflict] = await peer.conflicts();
  expect(conflict.changes).toEqual([
    { root: "data", path: ["address", "box"], current: 1 },
    { root: "data", path: ["address", "street"], value: "Ring", current: "Old" },
  ]);
  await restoreAsListed(peer, conflict);
  expect(await dataOf(peer)).toEqual({ address: { town: "Bonn", street: "Ring" } });
});

it("[CNF18] a value that is too large for current is still shown in changes", async () => {
  const long = "x".repeat(20_000);
  const peer = await meet(plain("note", ""), [plain("note", long), plain("note", "short")]);
  const [{ current, changes }] = await peer.conflicts();
  expect([current, changes[0].current]).toEqual([undefined, long]);
});

describe("kept edits in a living record", () => {
  const [a, b, c] = [..."abc"].map((id) => ({ id }));
  const text = (words) => (doc) => plain("v", new Y.Text(words))(doc);
  const v = (value) => shared({ v: value });

  it("[CNF19] replace what their author replaced, add what they added, and list it all", async () => {
    const peer = await startPeer({ authorize });
    // The first value, the late edit, the value in the new record, and the result.
    const cases = Object.entries({
      "replaced elements": [v([1, 2]), v([3, 4]), v([1, 2]), [3, 4]],
      "moved elements": [v([a, b, c]), v([c, a, b]), v([a, b, c]), [c, a, b]],
      "an insertion": [v([1, 3]), v([1, 2, 3]), v([1, 3]), [1, 2, 3]],
      "an addition": [v([a]), v([a, b]), v([a, c]), [a, c, b]],
      "an addition with a known id": [v([a]), v([a, b]), v([a, b]), [a, b]],
      "a first value": [shared({ other: 1 }), v([1, 2]), v([3, 4]), [1, 2]],
      "a first element with an id": [shared({ other: 1 }), v([a]), v([b]), [b, a]],
      "an inner array": [v([[1, 2]]), v([[1, 3]]), v([[1, 2]]), [[1, 3]]],
      "a plain array": [plain("v", [1, 2]), v([0, 1, 2]), plain("v", [1, 2]), [0, 1, 2]],
      "a plain object": [plain("v", { x: 1, y: 1 }), v({ x: 2 }), plain("v", { x: 1, y: 3 }), { x: 2, y: 3 }],
      "a short text": [text("10 mg"), v("20 mg"), text("10 mg"), "20 mg"],
    });
    for (const [name, [first, late, later, expected]] of cases) {
      await edit(peer, first, { name });
      const send = await prepareWrite(peer, name, late);
      await peer.delete(name);
      await edit(peer, (doc) => later(doc), { name: `${name} anew` });
      await peer.copy(`${name} anew`, name);
      await restoreAsListed(peer, await send());
      expect({ name, value: (await dataOf(peer, name)).v }).toEqual({ name, value: expected });
    }
  });

  it("[CNF19] with two values of an array restore one of them whole, and list the other", LONG, async () => {
    const peers = await split(2, { authorize });
    const [office, ship] = peers;
    await patch(office, "r", { v: [0, 0] }, SHARED);
    await heal(peers);
    await cut(peers);
    const values = [1, 2].map((one) => [one, -one]);
    for (const send of await Promise.all(values.map((one) => prepareWrite(ship, "r", v(one))))) await send();
    await office.delete("r");
    await patch(office, "r", { v: [9, 9] }, SHARED);
    await heal(peers);
    const [kept] = await office.conflicts();
    expect(new Set(kept.value.map(({ value }) => value))).toEqual(new Set(values));
    await restoreAsListed(office, kept);
    const [other] = await office.conflicts();
    expect(new Set([(await dataOf(office, "r")).v, other.value])).toEqual(new Set(values));
    await restoreAsListed(office, other);
    expect([await dataOf(office, "r"), await office.conflicts()]).toEqual([{ v: other.value }, []]);
  });

  it("[ATT7] take along only their author's files that they name or that came too late", async () => {
    const peer = await startPeer({ authorize });
    const add = (id, principal, deleted?) => peer.addFile("a", Buffer.from(id), { id, principal, deleted });
    await patch(peer, "a", { patient: "Miller" }, SHARED);
    const send = await prepareWrite(peer, "a", plain("photos", "named, foreign"));
    await Promise.all([add("scan", "ann"), add("named", "ann"), add("foreign", "bob"), add("anonymous", undefined)]);
    await peer.delete("a");
    await Promise.all([add("late", "ann", true), add("other-late", "bob", true)]);
    await patch(peer, "a", { patient: "Jones" }, SHARED);
    await peer.restoreConflict("a", (await send()).id);
    expect((await peer.files("a")).map(({ id }) => id).sort()).toEqual(["late", "named"]);
  });
});

it("[CNF14] a record comes back as it was deleted, at either site", LONG, async () => {
  const peers = await split(2, AWAIT_DELETED_STATES);
  const [office, ship] = peers;
  const corrections = [{ limit: 6, remark: null }, { remark: null }];
  const cases = corrections.flatMap((fix, at) => peers.map((peer, site) => ({ name: `r${at}${site}`, fix, peer })));
  for (const { name } of cases) await patch(office, name, { limit: 10, remark: "private" }, SHARED);
  await heal(peers);
  await cut(peers);
  for (const { name, fix } of cases) {
    await patch(office, name, fix, SHARED);
    await office.delete(name);
    await patch(ship, name, { note: "leaks" }, SHARED);
  }
  for (const peer of peers) await peer.pauseLinks(false);
  for (const { name, fix, peer } of cases.toReversed()) {
    await until(async () => (await peer.conflicts({ name })).length > 0);
    await peer.restoreConflict(name, (await peer.conflicts({ name }))[0].id);
    expect(await dataOf(peer, name)).toEqual({ limit: fix.limit ?? 10, note: "leaks" });
  }
});

describe("a changed field of a removed object", () => {
  const first = shared({ parts: { lid: "ok", seal: "ok", sizes: [1] } });
  const [removal, change] = [shared({ parts: null }), shared({ parts: { lid: "bent" } })];

  it.each([
    ["after", [removal, change]],
    ["before", [change, removal]],
  ])("[CNF13] that arrives %s the removal brings it back whole", async (_when, changes) => {
    const peer = await meet(first, changes);
    await restoreAsListed(peer, (await peer.conflicts())[0]);
    expect(await dataOf(peer)).toEqual({ parts: { lid: "bent", seal: "ok", sizes: [1] } });
  });

  it("[CNF4] [CNF13] is refused to a user without history, who sees none of the other fields", async () => {
    const guest = caller(await meet(first, [removal, change]), "guest");
    const listed = await (await guest("GET", "/conflicts/a")).text();
    expect(listed).not.toContain("seal");
    expect((await guest("POST", `/conflicts/a?conflict=${JSON.parse(listed).conflicts[0].id}`)).status).toBe(409);
  });

  it("[CNF13] needs no history if the object had no other field", async () => {
    const peer = await meet(shared({ parts: { lid: "ok" } }), [removal, change]);
    const [{ id }] = await peer.conflicts();
    expect((await caller(peer, "guest")("POST", `/conflicts/a?conflict=${id}`)).status).toBe(200);
    expect(await dataOf(peer)).toEqual({ parts: { lid: "bent" } });
  });
});

describe("a program that restores every side", () => {
  const retype = (words) => (doc) => {
    doc.getMap("data").get("v").delete(0, 4);
    doc.getMap("data").get("v").insert(0, words);
  };
  const texts = ["Ann buys. ", "Bob calls. ", "Cyd waits. "];

  it.each([
    ["a text", () => plain("v", new Y.Text("open")), texts, retype],
    ["an array", () => shared({ v: [0, 0] }), [1, 2].map((one) => [one, -one]), (v) => shared({ v })],
  ])("[CNF20] of %s loses none, and they are listed again without an event", async (_what, first, values, write) => {
    const peer = await meet(first(), values.map(write));
    const events = [];
    peer.on("conflict", (conflict) => events.push(conflict));
    for (let round = 0; round < 2; round++) {
      for (const { id } of await peer.conflicts())
        expect((await caller(peer, "boss")("POST", `/conflicts/a?conflict=${id}`)).status).toBe(200);
      expect(new Set((await peer.conflicts()).map(({ value }) => value))).toEqual(new Set(values));
    }
    const [chosen] = await peer.conflicts();
    await peer.restoreConflict("a", chosen.id);
    expect([await dataOf(peer), await peer.conflicts(), events]).toEqual([{ v: chosen.value }, [], []]);
  });

  it("[CNF4] [CNF20] is refused for another user's side, and after an edit", async () => {
    const peer = await meet(plain("v", new Y.Text("open")), texts.slice(0, 2).map(retype));
    const conflicts = await peer.conflicts();
    const [own, other] = ["guest", "boss"].map((user) => conflicts.find(({ by }) => by === user).id);
    const restore = async (user, id) => (await caller(peer, user)("POST", `/conflicts/a?conflict=${id}`)).status;
    expect([await restore("guest", own), await restore("guest", other)]).toEqual([200, 404]);
    await edit(peer, retype("Dee "));
    expect([await restore("boss", other), await dataOf(peer)]).toEqual([404, { v: "Dee calls. " }]);
  });
});

it(
  "[CNF21] two sites that write an array get equal values once, and a conflict for different first ones",
  LONG,
  async () => {
    const peers = await split();
    const line = { id: 1, sizes: [1] };
    // The value before the outage, that of each site, and unless they are rivals the result and the removed copy.
    const cases = Object.entries({
      "equal first values": [undefined, [10, 10], [10, 10], [10, 10], [10, 10]],
      "equal first lists": [undefined, [line], [line], [line], [line]],
      "equal replacements": [[1, 2], [1, 3], [1, 3], [1, 3], [3]],
      "equal tags": [["x"], ["x", "z"], ["x", "z"], ["x", "z"], ["z"]],
      "equal readings": [[5], [5, 7], [5, 7], [5, 7, 7]],
      "additions to an empty array": [[], [1], [1], [1, 1]],
      "different first values": [undefined, [1, 2], [3, 4]],
      "different first lists": [undefined, [{ size: 1 }], [{ size: 2 }]],
    });
    const write = (peer, step) =>
      peer.writeRecords(cases.map(([name, values]) => ({ name, value: { v: values[step] ?? null, [step]: true } })));
    await write(peers[0], 0);
    await heal(peers);
    await cut(peers);
    for (const [at, peer] of peers.entries()) {
      await write(peer, at + 1);
      await patch(peer, "new", { v: ["x", "y"], [at]: true }, SHARED);
    }
    await heal(peers);
    expect((await dataOf(peers[0], "new")).v).toEqual(["x", "y"]);
    for (const [name, [, ours, theirs, expected, ...removed]] of cases) {
      const listed = new Set((await peers[1].conflicts({ name })).map(({ value }) => value));
      expect({ name, listed }).toEqual({ name, listed: new Set(expected === undefined ? [ours, theirs] : removed) });
      if (expected !== undefined) expect({ name, v: (await dataOf(peers[1], name)).v }).toEqual({ name, v: expected });
    }
  },
);
