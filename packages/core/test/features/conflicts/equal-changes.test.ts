/** Two sites make the same change to an array, which may mean one value or two. */
import { applySharedPatch } from "@yarrow/content/shared-patch";
import { showCommonHistory } from "@yarrow/replica";
import { expect, it, onTestFinished, vi } from "vitest";
import * as Y from "yjs";
import { LONG, seeds } from "@yarrow/testing/rounds";
import { Writer } from "../../../src/documents/writer.ts";
import { CONFLICTS_MAX } from "../../../src/features/conflicts/limits.ts";
import { Random } from "../../faults/random.ts";
import { startPeer } from "../../peers.ts";
import { cut, edit, heal, offlineUser, patch, split } from "./outage.ts";

const dataOf = async (peer, name) => (await peer.read(name, { format: "json", root: "data" })).content;
const outcomeOf = async (peer, name) => ({
  v: (await dataOf(peer, name)).v,
  listed: (await peer.conflicts({ name })).map(({ value }) => value),
});

/** The ways to append to the array `v`. Only `same` and `anonymous` send the same request at each site. */
const WAYS = {
  same: (peer, name, v, principal) => peer.writeRecords([{ name, value: { v } }], { principal }),
  anonymous: (peer, name, v) => peer.writeRecords([{ name, value: { v } }]),
  api: (peer, name, v, user) => peer.writeRecords([{ name, value: { v, [user]: true } }]),
  based: async (peer, name, v, user) =>
    patch(peer, name, { v, [user]: true }, { shared: true, base: (await peer.read(name, { format: "json" })).base }),
  yjs: (peer, name, v) => edit(peer, (doc) => doc.getMap("data").get("v").push(v.slice(-1)), { name }),
  async import(peer, name, v, user) {
    const body = JSON.stringify({ records: [{ name, value: { v, [user]: true } }] });
    const init = {
      method: "POST",
      headers: { "content-type": "application/json", authorization: `Bearer ${user}` },
      body,
    };
    expect((await peer.fetch(new Request("http://localhost/records?import=true", init))).status).toBe(200);
  },
};
const USERS = ["ann", "bob", "cy"];
const authorize = ({ token }) => ({ user: token, access: "write" });

/** Runs `work` at each of some cut-off peers, which all have what `prepare` has written. */
async function outage(prepare, work, count = 2) {
  const peers = await split(count, { authorize });
  await prepare(peers[0]);
  await heal(peers);
  await cut(peers);
  for (const [at, peer] of peers.entries()) await work(peer, USERS[at], at);
  return peers;
}

it.each([
  ["derived", 0],
  ["reused", 5],
])("[CNF21] [CNF90] an equal addition under %s ids stays or is listed, by its source", LONG, async (_ids, earlier) => {
  const [once, twice] = [
    ["tea", "coffee"],
    ["tea", "coffee", "coffee"],
  ];
  const expected = {
    "yjs-yjs": { v: twice, listed: [] },
    "yjs-api": { v: twice, listed: [] },
    "yjs-import": { v: twice, listed: [] },
    "api-api": { v: once, listed: [["coffee"]] },
    "based-api": { v: once, listed: [["coffee"]] },
    "import-api": { v: once, listed: [["coffee"]] },
    "import-import": { v: once, listed: [] },
    "same-same": { v: once, listed: [["coffee"]] },
    "anonymous-anonymous": { v: once, listed: earlier === 0 ? [] : [["coffee"]] },
  };
  const names = Object.keys(expected);
  const peers = await outage(
    (peer) => peer.writeRecords(names.map((name) => ({ name, value: { v: ["tea"] } }))),
    async (peer, user, at) => {
      for (let count = 0; count < earlier; count++)
        await peer.writeRecords(names.map((name) => ({ name, value: { [`of ${user}`]: [count] } })));
      for (const name of names) await WAYS[name.split("-")[at]](peer, name, once, user);
    },
  );
  await heal(peers);
  for (const name of names) expect({ name, ...(await outcomeOf(peers[1], name)) }).toEqual({ name, ...expected[name] });
});

it("[CNF21] each removed copy comes back once and in its place, wherever it is restored", LONG, async () => {
  const cases = {
    added: [
      ["a", "z"],
      ["a", "m", "z"],
      ["a", "m", "m", "m", "z"],
    ],
    first: [null, [1, 2], [1, 2, 1, 2, 1, 2]],
    replaced: [
      [1, 9],
      [2, 9],
      [2, 2, 2, 9],
    ],
  };
  const write = (step) => (peer, principal?) =>
    peer.writeRecords(
      Object.entries(cases).map(([name, values]) => ({ name, value: { v: values[step], n: 1 } })),
      { principal },
    );
  const peers = await outage(write(0), write(1), 3);
  await heal(peers);
  await cut(peers);
  for (const peer of peers.slice(0, 2)) {
    for (const name of Object.keys(cases)) {
      const ids = (await peer.conflicts({ name })).map(({ id }) => id);
      expect(ids).toHaveLength(2);
      for (const id of peer === peers[0] ? ids : ids.toReversed()) await peer.restoreConflict(name, id);
    }
  }
  await heal(peers);
  for (const [name, [, , v]] of Object.entries(cases))
    expect(await outcomeOf(peers[2], name)).toEqual({ v, listed: [] });
});

it.each(seeds(5))("[CNF21] every sale is visible or listed exactly once (seed %i)", LONG, async (seed) => {
  const random = new Random(seed);
  // Additions after a deleted element can also be listed as rivals, which remove nothing and show the whole bill.
  const isCopy = (value) => value[0] !== "water";
  const sold = new Map(Array.from({ length: 8 }, (_, index) => [`bill/${index}`, ["water"]]));
  const restored = [];
  const peers = await outage(
    (peer) => peer.writeRecords([...sold].map(([name, v]) => ({ name, value: { v } }))),
    () => {},
    3,
  );
  for (const menu of [["tea"], ["tea", "coffee"], ["coffee", "cake"]]) {
    for (const [name, sales] of sold) {
      for (const [at, peer] of peers.entries()) {
        for (const { id, value } of random.chance(0.2) ? await peer.conflicts({ name }) : []) {
          if (!isCopy(value)) continue;
          await peer.restoreConflict(name, id);
          restored.push({ name, id, value });
        }
        if (random.chance(0.2)) continue;
        sales.push(random.pick(menu));
        const way = random.pick([WAYS.same, WAYS.same, WAYS.same, WAYS.yjs]);
        await way(peer, name, [...(await dataOf(peer, name)).v, sales.at(-1)], USERS[at]);
      }
    }
    await heal(random.pick([peers, peers.slice(1), peers.slice(0, 2)]));
    await cut(peers);
  }
  await heal(peers);
  for (const [name, sales] of sold) {
    const { v, listed } = await outcomeOf(random.pick(peers), name);
    const found = [...v, ...listed.filter(isCopy).flat()];
    const count = (items, item) => items.filter((one) => one === item).length;
    // The guarantees list this known fault: a conflict that two disconnected sites restore can appear twice.
    const own = restored.filter((one) => one.name === name);
    const repeated = own.filter((one) => one !== own.find(({ id }) => id === one.id));
    for (const item of repeated.flatMap(({ value }) => value))
      if (count(found, item) > count(sales, item)) sales.push(item);
    expect(found.map(String).sort(), JSON.stringify({ name, v, listed })).toEqual(sales.sort());
  }
});

it("[CNF21] equal replacements by Yjs clients both stay, and are rivals", async () => {
  const peer = await startPeer();
  await WAYS.anonymous(peer, "a", [1]);
  for (const user of [await offlineUser(peer), await offlineUser(peer)])
    await user.send((doc) => applySharedPatch(doc, { v: [2] }));
  await peer.conflicts();
  expect(await outcomeOf(peer, "a")).toEqual({ v: [2, 2], listed: [[2], [2]] });
});

/** Two writes from one base add the same element. */
async function tagTwice(peer, tag = "x") {
  const { base } = await peer.read("a", { format: "json" });
  for (const user of ["ann", "bob"]) await patch(peer, "a", { v: [tag], [user]: true }, { shared: true, base });
}

it("[CNF21] a restored copy with an id is whole, and no rival of the other", async () => {
  const [peer, line] = [await startPeer(), { id: "coffee", sizes: [1], extras: {} }];
  await WAYS.anonymous(peer, "a", []);
  await tagTwice(peer, line);
  const [conflict] = await peer.conflicts();
  expect(conflict).toMatchObject({ kind: "overwritten", path: ["v"], changes: [{ path: ["v", 1], value: line }] });
  await peer.restoreConflict("a", conflict.id);
  expect(await outcomeOf(peer, "a")).toEqual({ v: [line, line], listed: [] });
});

it("[CNF90] a copy stays until its conflict is stored", async () => {
  const peer = await startPeer();
  await WAYS.anonymous(peer, "a", []);
  const merge = vi.spyOn(Writer.prototype, "merge").mockRejectedValue(new Error("the disk has failed"));
  onTestFinished(() => merge.mockRestore());
  await tagTwice(peer);
  await expect.poll(() => merge.mock.calls.length).toBeGreaterThan(0);
  expect(merge.mock.calls.map(([{ name }]) => name)).not.toContain("a");
  merge.mockRestore();
  await expect.poll(() => outcomeOf(peer, "a")).toEqual({ v: ["x"], listed: [["x"]] });
});

it("[CNF90] a copy stays if the document has no space for its conflict", LONG, async () => {
  const peer = await startPeer();
  await WAYS.anonymous(peer, "a", []);
  for (const [value, user] of [await offlineUser(peer), await offlineUser(peer)].entries())
    await user.send((doc) => {
      for (let key = 0; key < CONFLICTS_MAX; key++) doc.getMap("data").set(`key ${key}`, `${value}`.repeat(40));
    });
  expect(await peer.conflicts({ name: "a" })).toHaveLength(CONFLICTS_MAX);
  await tagTwice(peer);
  expect(await peer.conflicts({ name: "a" })).toHaveLength(CONFLICTS_MAX);
  expect((await dataOf(peer, "a")).v).toEqual(["x", "x"]);
});

it("[EDT97] equal requests of two users count twice, unless they create, have a base or edit text", LONG, async () => {
  const names = ["users", "one user", "base", "text"];
  const peers = await outage(
    async (peer) => {
      for (const name of names) await WAYS.anonymous(peer, name, [10]);
      await edit(peer, (doc) => doc.getMap("data").set("note", new Y.Text("Sold")), { name: "text" });
    },
    async (peer, principal) => {
      const [v, { base }] = [[10, -1], await peer.read("base", { format: "json" })];
      for (const name of ["users", "new"]) await WAYS.same(peer, name, v, principal);
      await WAYS.same(peer, "one user", v, "ann");
      await patch(peer, "base", { v }, { shared: true, principal, base });
      await patch(peer, "text", { v, note: "Sold one" }, { shared: true, principal });
    },
  );
  await heal(peers);
  for (const name of [...names, "new"]) {
    const v = name === "users" ? [10, -1, -1] : [10, -1];
    expect({ name, ...(await outcomeOf(peers[0], name)) }).toEqual({ name, v, listed: [] });
  }
});

it("the mark of a new record is no evidence of a common history", async () => {
  const peer = await startPeer();
  await WAYS.anonymous(peer, "a", [1]);
  expect(showCommonHistory([...(await offlineUser(peer)).doc.store.clients.keys()])).toBe(false);
});
