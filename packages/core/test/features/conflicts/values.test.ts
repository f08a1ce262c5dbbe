/** Conflicts about the values of records: joined values, restoring by field, and fields that do not matter. */
import { applySharedPatch } from "@yarrow/content/shared-patch";
import { describe, expect, it } from "vitest";
import * as Y from "yjs";
import { LONG, seeds } from "@yarrow/testing/rounds";
import { DISMISSALS_AT_ONCE } from "../../../src/features/conflicts/limits.ts";
import { restoreValues } from "../../faults/conflicts.ts";
import { Random } from "../../faults/random.ts";
import { caller } from "../../integration/application.ts";
import { startPeer, temporaryFolder, until } from "../../peers.ts";
import { cut, edit, heal, offlineUser, patch, split } from "./outage.ts";

const SHARED = { shared: true };
const UNRESTORABLE = { code: "YARROW_CONFLICT_UNRESTORABLE" };
const dataOf = async (peer, name = "a") => (await peer.read(name, { format: "json", root: "data" })).content;
const valuesOf = async (peer) => (await peer.conflicts()).map(({ value }) => JSON.stringify(value)).sort();
const shared = (fields) => (doc) => applySharedPatch(doc, fields, { name: "a", incarnation: 1 });
const plain = (key, value) => (doc) => doc.getMap("data").set(key, value);
const authorize = ({ token, name, prefix }) => ({
  user: token,
  access: (name ?? prefix) === "locked" ? "read" : "write",
  history: token === "boss",
});

/** Concurrent edits of the users u0, u1 and so on, which are searched one by one. The first wins any key. */
async function meet(first, changes, { peer, name = "a" } = {}) {
  const at = peer ?? (await startPeer());
  await edit(at, first, { name });
  const users = await Promise.all(changes.map(() => offlineUser(at, name)));
  for (const [index, user] of users.entries()) {
    user.doc.clientID = index === 0 ? 2 ** 32 - 1 : index;
    await user.send(changes[index], { principal: `u${index}` });
    await at.conflicts();
  }
  return at;
}

async function restoreAll(peer, user?) {
  for (const { name, id, by } of await peer.conflicts()) if (by === (user ?? by)) await peer.restoreConflict(name, id);
  expect(await peer.conflicts()).toEqual([]);
  return dataOf(peer);
}

describe("a value that nobody wrote", () => {
  const list = (...values) => shared({ list: values });
  const dose = (text) => shared({ dose: text });
  const tenMg = (doc) => {
    shared({ dose: {} })(doc);
    plain("dose", new Y.Text("10 mg"))(doc);
  };
  const refill =
    (...values) =>
    (doc) => {
      const array = doc.getMap("data").get("list");
      array.delete(0, array.length);
      array.insert(0, values);
    };
  const [a, b, c, d] = [..."abcd"].map((id) => ({ id }));

  it.each([
    ["texts", tenMg, ["20 mg", "30 mg"], dose],
    ["equal texts", tenMg, ["20 mg", "20 mg"], dose],
    ["three texts", tenMg, ["20 mg", "30 mg", "40 mg"], dose],
    [
      "arrays",
      list(1, 2, 3),
      [
        [4, 2, 5],
        [6, 2, 7],
      ],
      (values) => list(...values),
    ],
    [
      "arrays that are emptied and filled",
      list(1, 2),
      [
        [3, 4],
        [5, 6],
      ],
      (values) => refill(...values),
    ],
    [
      "elements with one id",
      list(a),
      [
        [a, { ...b, count: 1 }],
        [a, { ...b, count: 2 }],
      ],
      (values) => list(...values),
    ],
    [
      "moves of one element",
      list(a, b, c, d),
      [
        [b, c, a, d],
        [b, c, d, a],
      ],
      (values) => list(...values),
    ],
  ])(
    "[CNF12] joined %s are listed with each side's value, and restoring one closes all",
    async (_what, first, values, write) => {
      const peer = await meet(first, values.map(write));
      const [[key, current]] = Object.entries(await dataOf(peer));
      const conflicts = (await peer.conflicts()).sort((one, other) => one.by.localeCompare(other.by));
      expect(conflicts).toMatchObject(values.map((value) => ({ kind: "overwritten", path: [key], value, current })));
      expect(await restoreAll(peer, "u1")).toEqual({ [key]: values[1] });
    },
  );

  it.each([
    ["two additions", [list(1, 2, 3), list(1, 2, 4)]],
    ["a replacement and an addition", [list(1, 3), list(1, 2, 4)]],
    ["an addition and a replacement", [list(1, 2, 4), list(1, 3)]],
    ["replacements of neighbours", [list(3, 2), list(1, 4)]],
  ])("[CNF12] %s are no conflict", async (_what, changes) => {
    expect(await valuesOf(await meet(list(1, 2), changes))).toEqual([]);
  });

  it("[CNF12] an id that one user repeats after another is no conflict", async () => {
    const peer = await meet(list(a, b), [(doc) => doc.getMap("data").get("list").push([a])]);
    expect(await valuesOf(peer)).toEqual([]);
  });

  it.each([
    ["25 mg", "15 mg"],
    ["15 mg", "25 mg"],
    ["25 mg", "30 mg"],
    ["30 mg", "25 mg"],
  ])("[CNF12] of %s and %s, only the side that is still whole can be restored", async (...values) => {
    const peer = await meet(tenMg, values.map(dose));
    const { id } = (await peer.conflicts()).find(({ value }) => value !== "25 mg");
    await expect(peer.restoreConflict("a", id)).rejects.toMatchObject(UNRESTORABLE);
    expect(await restoreAll(peer, `u${values.indexOf("25 mg")}`)).toEqual({ dose: "25 mg" });
  });

  it("[CNF12] a user who corrects the value closes its conflicts", async () => {
    const peer = await meet(tenMg, [dose("20 mg"), dose("30 mg")]);
    await patch(peer, "a", { dose: "20 mg" });
    expect([await valuesOf(peer), peer.status().conflicts]).toEqual([[], 0]);
  });

  it(
    "[CNF12] two sites that restore different sides lose neither, also in a text with many deletions",
    LONG,
    async () => {
      const peers = await split();
      const write = (peer, text) => peer.write("t", text, { format: "text", overwrite: true });
      for (const line of ["ab", "a"]) await write(peers[0], `${line.repeat(300)} 10 mg`);
      const texts = ["20", "30"].map((amount) => `${"a".repeat(300)} ${amount} mg`);
      const restore = async (peer, text) =>
        peer.restoreConflict("t", (await peer.conflicts()).find(({ value }) => value === text).id);
      await heal(peers);
      for (const act of [write, restore]) {
        await cut(peers);
        await Promise.all(peers.map((peer, index) => act(peer, texts[index])));
        await heal(peers);
        for (const peer of peers) expect(await valuesOf(peer)).toEqual(texts.map((text) => JSON.stringify(text)));
      }
    },
  );
});

it("[CNF1] a value that loses is listed although the winning side had it earlier", async () => {
  const peer = await meet(plain("status", "due"), []);
  const [office, inspector] = [await offlineUser(peer), await offlineUser(peer)];
  [office.doc.clientID, inspector.doc.clientID] = [2, 1];
  for (const status of ["failed", "ok"]) await office.send(plain("status", status));
  await inspector.send(plain("status", "failed"));
  expect(await peer.conflicts()).toMatchObject([{ value: "failed", current: "ok" }]);
});

describe("restoring", () => {
  const checks = (fields) => plain("checks", { motor: "todo", seal: "todo", ...fields });
  const steps = (...ids) => shared({ steps: ids.map((id) => (typeof id === "string" ? { id, result: "todo" } : id)) });
  const failed = { id: "a", result: "failed" };

  it.each([
    ["a shared object into a plain one", [checks({ motor: "new" }), shared({ checks: { seal: "leaks" } })]],
    ["a plain object into a shared one", [shared({ checks: { seal: "leaks" } }), checks({ motor: "new" })]],
    ["a plain object into a plain one", [checks({ seal: "leaks" }), checks({ motor: "new" })]],
    [
      "a map into a map",
      [plain("checks", new Y.Map([["seal", "leaks"]])), plain("checks", new Y.Map([["motor", "new"]]))],
    ],
  ])("[CNF13] %s keeps the other side's field", async (_what, changes) => {
    expect(await restoreAll(await meet(checks({}), changes))).toEqual({ checks: { motor: "new", seal: "leaks" } });
  });

  it("[CNF13] random conflicts shows their values, and changes nothing outside their paths", async () => {
    const peer = await startPeer();
    for (const seed of seeds(30)) {
      const check = await restoreValues({ peer, name: `seed-${seed}`, random: new Random(seed) });
      await check(peer);
    }
  });

  it("[CNF13] an object with another id replaces it as a whole", async () => {
    const peer = await meet(plain("owner", { id: 1 }), [
      plain("owner", { id: 2, phone: 5 }),
      plain("owner", { id: 3 }),
    ]);
    expect(await restoreAll(peer)).toEqual({ owner: { id: 3 } });
  });

  it("[CNF13] [CNF15] a field finds its element where that has moved", async () => {
    const peer = await meet(steps("a", "b", "c"), [steps("b", "c", "a"), steps(failed, "b", "c")]);
    expect(await peer.conflicts()).toMatchObject([{ path: ["steps", 2, "result"], value: "failed", current: "todo" }]);
    expect((await restoreAll(peer)).steps).toMatchObject([{ id: "b" }, { id: "c" }, failed]);
  });

  it("[CNF13] changed fields of a removed element are refused after the history has expired, and stay listed", async () => {
    const data = temporaryFolder();
    const [a, changed] = [
      { id: "a", result: "todo", title: "Drain" },
      { ...failed, title: "Drain", note: "wet" },
    ];
    await (await meet(steps(a, "b"), [steps("b"), steps(changed, "b")], { peer: await startPeer({ data }) })).close();
    const peer = await startPeer({ data, historyMs: 1, limits: { sweepIntervalMs: 5 } });
    await until(async () => (await peer.compact(), (await peer.history("a")).entries.length === 0));
    for (const { id } of await peer.conflicts())
      await expect(peer.restoreConflict("a", id)).rejects.toMatchObject(UNRESTORABLE);
    expect(await valuesOf(peer)).toEqual(['"failed"', '"wet"']);
  });

  it("[CNF14] a value of a deleted record is refused in the next record of its name", async () => {
    const peer = await meet(plain("dose", 1), [plain("dose", 2), plain("dose", 3)]);
    await peer.delete("a");
    await patch(peer, "a", { dose: 0 });
    const [{ id, kind, current }] = await peer.conflicts();
    expect({ kind, current }).toEqual({ kind: "deleted", current: undefined });
    await expect(peer.restoreConflict("a", id)).rejects.toMatchObject(UNRESTORABLE);
  });
});

describe("the late write of a device", () => {
  const base64 = (bytes) => Buffer.from(bytes).toString("base64");

  /** Returns a function that sends a patch of the present state, as a collection does. */
  async function prepareWrite(peer, fields) {
    const { doc, make } = await offlineUser(peer);
    const write = {
      name: "a",
      incarnation: 1,
      client: doc.clientID,
      base: base64(Y.encodeStateAsUpdate(doc)),
      update: base64(make(shared(fields))),
    };
    const request = {
      method: "POST",
      headers: { authorization: "Bearer guest", "content-type": "application/json" },
      body: JSON.stringify({ writes: [write] }),
    };
    return async () => {
      const response = await peer.fetch(new Request("http://localhost/documents", request));
      expect(await response.json()).toMatchObject({ results: [{ outcome: "saved" }] });
    };
  }

  it("[CNF15] has its path after the history has expired", async () => {
    const peer = await startPeer({ authorize, historyMs: 1, limits: { sweepIntervalMs: 5 } });
    await patch(peer, "a", { march: { bar: 0 } }, SHARED);
    const send = await prepareWrite(peer, { march: { bar: 4 } });
    await patch(peer, "a", { march: null }, SHARED);
    await until(async () => (await peer.history("a")).entries.length === 0);
    await send();
    expect(await peer.conflicts()).toMatchObject([{ path: ["march", "bar"], value: 4, by: "guest" }]);
  });

  it("[CNF13] and a plain write are both restored by field after the history has expired", async () => {
    const peer = await startPeer({ authorize, historyMs: 1, limits: { sweepIntervalMs: 5 } });
    await edit(peer, plain("checks", { motor: 0, seal: 0 }));
    const [send, office] = [await prepareWrite(peer, { checks: { seal: 1 } }), await offlineUser(peer)];
    office.doc.clientID = 1;
    await office.send(plain("checks", { motor: 2, seal: 0 }));
    await until(async () => (await peer.history("a")).entries.length === 0);
    await send();
    expect(await restoreAll(peer)).toEqual({ checks: { motor: 2, seal: 1 } });
  });

  it.each([
    ["boss", 6, ["boss", "guest"]],
    ["guest", 16, ["guest"]],
  ])("[CNF14] [ATT7] brings back as much of a deleted record as %s may see", async (user, limit, files) => {
    const peer = await startPeer({ authorize });
    await patch(peer, "a", { limit: 16, status: "due", place: [1, 2] }, SHARED);
    const late = { status: "leaks", place: [3, 4] };
    const send = await prepareWrite(peer, late);
    await patch(peer, "a", { limit: 6, status: "ok", place: [5, 6] }, SHARED);
    for (const id of ["boss", "guest"]) await peer.addFile("a", Buffer.from(id), { id, principal: id });
    await peer.delete("a");
    await send();
    const [{ id }] = await peer.conflicts();
    expect((await caller(peer, user)("POST", `/conflicts/a?conflict=${id}`)).status).toBe(200);
    expect(await dataOf(peer)).toEqual({ limit, ...late });
    expect((await peer.files("a")).map((file) => file.id).sort()).toEqual(files);
  });
});

describe("timestamps", () => {
  const stamp = (time) => (doc) => {
    for (const [key, value] of Object.entries({ at: time, meta: { at: time, by: "job" }, status: `s${time}` }))
      plain(key, value)(doc);
  };

  it("[CNF16] are not recorded if their field is ignored", async () => {
    const peer = await meet(stamp(0), [stamp(1), stamp(2)], { peer: await startPeer({ ignoreConflicts: ["at"] }) });
    const { base } = await peer.read("a", { format: "json" });
    await patch(peer, "a", { at: 3 });
    await patch(peer, "a", { at: 4 }, { base });
    expect(await valuesOf(peer)).toEqual(['"s2"']);
  });

  it("[CNF16] are dismissed in bulk, as far as the caller may see and write them", async () => {
    const peer = await startPeer({ authorize });
    for (const name of ["a", "b", "locked"]) await meet(stamp(0), [1, 2, 3].map(stamp), { peer, name });
    const dismiss = (user, query) => caller(peer, user)("DELETE", `/conflicts?${query}`);
    expect((await dismiss("boss", "prefix=a")).status).toBe(400);
    expect((await dismiss("boss", "prefix=locked&field=at")).status).toBe(403);
    expect(await (await dismiss("u1", "field=at")).json()).toEqual({ dismissed: 2, denied: 1 });
    expect(await peer.dismissConflicts({ prefix: "b", field: "at" })).toBe(1);
    expect(await peer.dismissConflicts({ field: "at" })).toBe(3);
    expect(peer.status().conflicts).toBe(12);
    await expect(peer.dismissConflicts({})).rejects.toMatchObject({ code: "YARROW_CONFIG_INVALID" });
  });

  it("[CNF16] are dismissed in several batches, and other fields keep their conflicts", LONG, async () => {
    const peer = await startPeer();
    const names = Array.from({ length: DISMISSALS_AT_ONCE + 1 }, (_, index) => `pumps/${index}`);
    const overwrite = async (name) => {
      const { baseAfter: base } = await patch(peer, name, { at: 0, status: "s0" });
      for (const at of [1, 2]) await patch(peer, name, { at, status: `s${at}` }, { base });
    };
    await Promise.all(names.map(overwrite));
    expect(await peer.dismissConflicts({ field: "at" })).toBe(names.length);
    expect(peer.status().conflicts).toBe(names.length);
    expect((await peer.conflicts()).map(({ path }) => path)).toEqual(names.map(() => ["status"]));
  });
});
