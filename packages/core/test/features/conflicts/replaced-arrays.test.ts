/** Users replace one array again and again, without having seen each other's values. */
import { applySharedPatch } from "@yarrow/content/shared-patch";
import { expect, it } from "vitest";
import * as Y from "yjs";
import { seeds } from "@yarrow/testing/rounds";
import { Random } from "../../faults/random.ts";
import { startPeer } from "../../peers.ts";
import { cut, edit, heal, offlineUser, split } from "./outage.ts";

const STEPS = 14;
const set = (position) => (doc) => applySharedPatch(doc, { position }, { name: "a", incarnation: 1 });
const moveTo = (at) => set([at, -at]);
const isWritten = (position) => position.length === 2 && position[0] === -position[1];
const positionAt = async (peer) => (await peer.read("a", { format: "json", root: "data" })).content.position;

it.each(seeds(12))("[CNF12] an array has one user's value, or each value in it is listed (seed %i)", async (seed) => {
  const [peer, random, steps] = [await startPeer(), new Random(seed), []];
  await edit(peer, moveTo(100));
  const users = await Promise.all([0, 1, 2].map(() => offlineUser(peer)));
  for (const user of users) user.doc.clientID = random.between(1, 2 ** 31 - 1);
  for (let step = 1; step <= STEPS; step++) {
    const [user, choice] = [random.pick(users), random.next()];
    const conflict = random.pick(await peer.conflicts());
    const action = choice < 0.6 ? `writes ${step}` : choice < 0.85 ? "reads" : `restores ${conflict?.value}`;
    steps.push(`user ${users.indexOf(user)} ${action}`);
    if (choice < 0.6) await user.send(moveTo(step));
    else if (choice < 0.85) Y.applyUpdate(user.doc, (await peer.show("a")).update);
    else if (conflict !== undefined) await peer.restoreConflict("a", conflict.id);
    const listed = (await peer.conflicts()).map(({ value }) => value);
    const position = await positionAt(peer);
    const story = `${steps.join(", ")}: ${JSON.stringify({ position, listed })}`;
    expect(listed.every(isWritten), story).toBe(true);
    expect(isWritten(position) || listed.flat().length === position.length, story).toBe(true);
  }
});

it("[CNF12] first values are listed if one has reached the other's peer after an outage", async () => {
  const peers = await split();
  const [office, shop] = peers;
  const patch = (fields) => (doc) => applySharedPatch(doc, fields, { name: "a", incarnation: 1 });
  await edit(office, patch({ note: "first" }));
  await heal(peers);
  const user = await offlineUser(shop);
  await cut(peers);
  await edit(office, set([1, 2]));
  await heal(peers);
  // This search leaves the office an outline that has the array.
  await edit(shop, patch({ owner: "Ann" }));
  await heal(peers);
  await user.send(set([3, 4]));
  await heal(peers);
  const listed: string[] = (await shop.conflicts()).map(({ value }) => value.join());
  expect(listed.sort()).toEqual(["1,2", "3,4"]);
});

it("[CNF18] the preview of a hidden shared object keeps the other fields of the present one", async () => {
  const peer = await startPeer();
  await edit(peer, set([1, 2]));
  const users = [await offlineUser(peer), await offlineUser(peer)];
  for (const [at, field] of ["street", "town"].entries()) {
    users[at].doc.clientID = at + 1;
    await users[at].send((doc) => doc.getMap("data").set("address", new Y.Map([[field, "new"]])));
  }
  const [{ id, changes }] = await peer.conflicts();
  expect(changes).toEqual([{ root: "data", path: ["address", "street"], value: "new" }]);
  await peer.restoreConflict("a", id);
  const { address } = (await peer.read("a", { format: "json", root: "data" })).content;
  expect(address).toEqual({ street: "new", town: "new" });
});

/** Two users start from `[1, 2]`. Each write is the user's number and the array. */
async function afterWrites(writes) {
  const peer = await startPeer();
  await edit(peer, set([1, 2]));
  const users = [await offlineUser(peer), await offlineUser(peer)];
  for (const [index, user] of users.entries()) user.doc.clientID = index + 1;
  for (const write of writes.split(" ")) {
    await users[write[0]].send(set(JSON.parse(write.slice(1))));
    await peer.conflicts();
  }
  const listed: string[] = (await peer.conflicts()).map(({ value }) => value.join());
  return { peer, listed: listed.sort() };
}

it.each([
  ["a side is replaced", "0[3,4] 1[5,6] 0[7,8]", ["5,6", "7,8"]],
  ["a part of a side is replaced", "0[3,4] 1[5,6] 1[7,6]", ["3,4", "7,6"]],
  ["a side is deleted", "0[3,4] 1[5,6] 1[]", []],
  ["neighbours are replaced twice", "0[3,2] 1[1,4] 0[5,2] 1[1,6]", []],
  ["an addition is replaced", "0[1,2,3] 1[1,4] 0[1,2,5] 1[1,6]", []],
])("[CNF12] lists only competing values after %s", async (_what, writes, expected) => {
  expect((await afterWrites(writes)).listed).toEqual(expected);
});

it("[CNF12] a dismissed conflict does not return when a user changes one side", async () => {
  const { peer } = await afterWrites("0[3,4] 1[5,6]");
  await peer.dismissConflict("a", (await peer.conflicts())[0].id);
  await (await offlineUser(peer)).send(set([3, 4, 5, 7]));
  expect([await positionAt(peer), await peer.conflicts()]).toEqual([[3, 4, 5, 7], []]);
});

it.each([
  [
    "a first value replaces the present array",
    { other: true },
    [
      [1, 2],
      [3, 4],
    ],
    [3, 4],
  ],
  ["an addition to an empty list is added", { position: [] }, [[3]], [5, 6, 3]],
])("[CNF21] if another array has its key, %s on restoring", async (_what, first, values, expected) => {
  const peer = await startPeer();
  await edit(peer, (doc) => applySharedPatch(doc, first, { name: "a", incarnation: 1 }));
  const users = await Promise.all(values.map(() => offlineUser(peer)));
  for (const [at, user] of users.slice(0, -1).entries()) await user.send(set(values[at]));
  await edit(peer, (doc) => doc.getMap("data").set("position", Y.Array.from([5, 6])));
  await users.at(-1).send(set(values.at(-1)));
  const [{ id, kind }] = await peer.conflicts();
  await peer.restoreConflict("a", id);
  expect([kind, await positionAt(peer)]).toEqual(["orphaned", expected]);
});
