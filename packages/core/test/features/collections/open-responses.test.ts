/** Polls whose responses stay open, as bare requests to a peer's port. */
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { once } from "node:events";
import { request } from "node:http";
import { createInterface } from "node:readline";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import * as Y from "yjs";
import { OPEN_GRANT_MS, SHARED_ANSWER_BYTES_MAX } from "../../../src/documents/feed/feed-limits.ts";
import { Audience } from "../../../src/features/collections/pull/audience.ts";
import { ConflictCounts } from "../../../src/features/collections/conflict-counts.ts";
import { ServedRecords } from "../../../src/features/collections/served-records.ts";
import { CursorCipher } from "../../../src/http/prefix-cursors.ts";
import { startPeer, until } from "../../peers.ts";
import { numbered, recordsOf } from "../records/requests.ts";
import { stopQueue } from "./devices.ts";

/** Guests see only their own conflicts. */
const byName = ({ token: user }) => ({ user, access: "write", history: !user.startsWith("guest") });
const namesOf = (answers) => answers.flatMap(({ names }) => names);

async function startSite(options = {}) {
  const peer = await startPeer({ authorize: byName, query: false, ...options });
  const joins = vi.spyOn(Audience.prototype, "add");
  onTestFinished(() => void vi.restoreAllMocks());

  /** `answers` has the last line of each answer, with the names of all its lines. */
  const send = async (body, user, path = "/changes?prefix=a/&waitMs=10000") => {
    const headers = { authorization: `Bearer ${user}`, "content-type": "application/json" };
    const asking = request(peer.url.replace("ws", "http") + path, { method: "POST", headers, agent: false });
    onTestFinished(() => void asking.destroy());
    const [response] = await once(asking.on("error", () => {}).end(JSON.stringify(body)), "response");
    const device = { response, answers: [], ended: new Promise((resolve) => response.on("close", resolve)) };
    let names = [];
    const take = (text) => {
      const line = JSON.parse(text);
      names.push(...(line.records ?? []).map(({ name }) => name));
      if (line.cursor === undefined) return;
      device.answers.push({ ...line, names });
      names = [];
    };
    createInterface(response)
      .on("line", take)
      .on("error", () => {});
    return device;
  };
  const ask = async (...call) => {
    const { ended, answers } = await send(...call);
    await ended;
    return answers[0];
  };
  /** Resolves when the device has had its first answer, and listens. */
  const open = async (user = "ann", fields = {}) => {
    const { cursor, conflicts } = await ask({ where: {} }, user);
    const before = joins.mock.calls.length;
    const device = await send({ since: [cursor], conflicts: conflicts.tag, stay: true, ...fields }, user);
    await until(() => device.answers.length > 0 && joins.mock.calls.length > before);
    return device;
  };
  const openMany = async (users) => {
    const devices = [];
    for (const user of users) devices.push(await open(user));
    return devices;
  };
  const deliver = async (name, devices) => {
    await peer.writeRecords(recordsOf({ [name]: { n: 1 } }));
    await until(() => devices.every(({ answers }) => namesOf(answers).includes(name)));
  };
  return { peer, send, ask, open, openMany, deliver, joins };
}

describe("one poll", () => {
  async function workFor(count) {
    const { openMany, deliver } = await startSite();
    const devices = await openMany(Array.from({ length: count }, (_, n) => `guest-${n}`));
    const spies = [
      vi.spyOn(ServedRecords.prototype, "get"),
      vi.spyOn(CursorCipher.prototype, "encrypt"),
      vi.spyOn(ConflictCounts.prototype, "changesSince"),
    ];
    await deliver("a/1", devices);
    const [reads, ciphers, counts] = spies.map(({ mock }) => mock.calls.length);
    vi.restoreAllMocks();
    return { reads, ciphers, counts, answers: new Set(devices.map(({ answers }) => JSON.stringify(answers[1]))).size };
  }

  it("[DEV1600] serves all open responses of a prefix", async () => {
    expect(await workFor(20)).toEqual({ reads: 1, ciphers: 1, counts: 1, answers: 1 });
  });

  it("[DEV1600] gives cursors from which an ordinary poll goes on, and nothing of another prefix", async () => {
    const { peer, ask, send, open, deliver } = await startSite();
    const { cursor } = await ask({ where: {} }, "ann");
    const device = await open("ann", { since: ["of another peer", cursor] });
    await peer.writeRecords(recordsOf({ "b/1": {} }));
    await deliver("a/1", [device]);
    await deliver("a/2", [device]);
    expect(device.answers).toMatchObject([
      { names: [], replaces: 1 },
      { names: ["a/1"], replaces: 0 },
      { names: ["a/2"], replaces: 0 },
    ]);
    expect((await ask({ since: [device.answers[1].cursor] }, "ann")).names).toEqual(["a/2"]);
    expect((await send({ since: ["lost"], stay: true }, "ann")).response.statusCode).toBe(410);
  });

  it("[DEV1600] does not serve a selection, whose response ends", async () => {
    const { peer, ask } = await startSite();
    const { cursor } = await ask({ where: {} }, "ann");
    await peer.writeRecords(recordsOf({ "a/1": { crew: "mine" }, "a/2": {} }));
    expect((await ask({ since: [cursor], where: { crew: "mine" }, stay: true }, "ann")).names).toEqual(["a/1"]);
  });

  it("[DEV1601] serves the devices that see the same conflict counts, and tells no other of a conflict", async () => {
    const { peer, send, openMany, deliver, joins } = await startSite();
    await deliver("a/1", []);
    const devices = await openMany(["ann", "bob", "guest-1", "guest-2", "guest-3"]);
    const [ann, bob, ...guests] = devices;
    joins.mockClear();
    for (const note of ["one", "two"]) {
      const doc = new Y.Doc();
      const stateOf = () => Y.encodeStateAsUpdate(doc).toBase64();
      const base = stateOf();
      doc.getMap("data").set("note", note);
      const write = { name: "a/1", incarnation: 1, base, update: stateOf(), client: doc.clientID };
      const { ended } = await send({ writes: [write] }, "guest-1", "/documents?prefix=a/");
      await ended;
    }
    const [conflict] = await peer.conflicts();
    await deliver("a/2", devices);
    const heard = devices.map(({ answers }) => answers.length);
    await peer.dismissConflict("a/1", conflict.id);
    const countsOf = ({ answers }) =>
      answers.flatMap(({ conflicts }) => conflicts?.counts.map((one) => one.count) ?? []);
    await until(() => countsOf(ann).length === 2);
    await deliver("a/3", devices);
    expect(devices.map(countsOf)).toEqual([[1, 0], [1, 0], [1, 0], [], []]);
    expect(guests[2].answers.slice(heard[4])).toMatchObject([{ names: ["a/3"] }]);
    expect(bob.answers.slice(1)).toEqual(ann.answers.slice(1));
    // A device joins again after each answer of its own.
    expect(joins).not.toHaveBeenCalled();
  });

  it("[DEV1602] leaves a large answer to each device, and misses nothing", async () => {
    const { peer, openMany, deliver, joins } = await startSite();
    const devices = await openMany(["ann", "bob"]);
    const records = numbered("a/", 200).map(({ name }) => ({ name, value: { text: "x".repeat(500) } }));
    const { open } = stopQueue();
    await peer.writeRecords(records);
    joins.mockClear();
    open();
    await deliver("a/last", devices);
    for (const { answers } of devices) expect(new Set(namesOf(answers)).size).toBe(records.length + 1);
    expect(joins).toHaveBeenCalled();
  });

  it("[DEV1602] gives a device that joins during a read no older state than it has", async () => {
    const { peer, open, deliver } = await startSite();
    const first = await open();
    const { promise: released, resolve: release } = Promise.withResolvers<void>();
    const get = Reflect.get(ServedRecords.prototype, "get");
    let isRead = false;
    vi.spyOn(ServedRecords.prototype, "get").mockImplementationOnce(async function (...call) {
      const record = await get.apply(this, call);
      isRead = true;
      await released;
      return record;
    });
    await peer.writeRecords(recordsOf({ "a/1": { n: 1 } }));
    await until(() => isRead);
    await peer.writeRecords(recordsOf({ "a/1": { n: 2 } }));
    const late = await open("bob");
    release();
    await until(() => first.answers.length > 1);
    await deliver("a/2", [first, late]);
    expect(late.answers.map(({ cursor }) => cursor)).not.toContain(first.answers[1].cursor);
  });
});

it.for(["a plain response", "one that middleware has wrapped"])(
  "[DEV1602] a device that does not read gets fewer and larger answers, and little is buffered for %s",
  async (kind) => {
    const responses = [];
    const note = ({ response }) => {
      if (kind.includes("middleware")) response.write = response.write.bind(response);
      responses.push(response);
    };
    subscribe("http.server.request.start", note);
    onTestFinished(() => void unsubscribe("http.server.request.start", note));
    const { peer, openMany, deliver } = await startSite();
    const [fast, slow] = await openMany(["ann", "bob"]);
    const response = responses.at(-1);
    // As if the buffers of the network were full.
    response.socket.cork();
    response.write(`${JSON.stringify({ records: [] })}\n`);
    const rounds = 10;
    for (let round = 0; round < rounds; round++) {
      const names = numbered("a/", 50).map(({ name }) => name);
      await peer.writeRecords(names.map((name) => ({ name, value: { text: String(round).repeat(500) } })));
      await deliver(`a/round-${round}`, [fast]);
    }
    expect(response.writableLength).toBeLessThan(response.writableHighWaterMark + 2 * SHARED_ANSWER_BYTES_MAX);
    response.socket.uncork();
    await deliver("a/last", [fast, slow]);
    expect(new Set(namesOf(slow.answers))).toEqual(new Set(namesOf(fast.answers)));
    expect(namesOf(slow.answers).length).toBeLessThan(namesOf(fast.answers).length / 2);
  },
);

describe("the end of a right", () => {
  it("[DEV1603] by a revocation lets no later write through, also while the hook takes its time", async () => {
    const answer = Promise.withResolvers();
    let state = "allowed";
    const authorize = (asked) => {
      if (asked.token !== "leaver" || state === "allowed") return byName(asked);
      state = "asked";
      return answer.promise;
    };
    const { peer, openMany, deliver } = await startSite({ authorize });
    const [leaver, other] = await openMany(["leaver", "ann"]);
    state = "revoked";
    const revoking = peer.revoke({ user: "leaver" });
    await until(() => state === "asked");
    await deliver("a/secret", [other]);
    answer.resolve(undefined);
    await Promise.all([revoking, leaver.ended]);
    expect(namesOf(leaver.answers)).toEqual([]);
  });

  it.each([
    ["by its expiry lets no later write through, although no timer has fired", () => Date.now() + 60_000, 60_000],
    ["that has no expiry is noticed before a later write is sent", () => undefined, OPEN_GRANT_MS],
  ])("[DEV1603] %s", async (_, untilOf, laterMs) => {
    let isAllowed = true;
    const authorize = (asked) =>
      asked.token === "leaver" ? isAllowed && { ...byName(asked), until: untilOf() } : byName(asked);
    const { openMany, deliver } = await startSite({ authorize });
    const [leaver, other] = await openMany(["leaver", "ann"]);
    isAllowed = false;
    const now = Date.now;
    vi.spyOn(Date, "now").mockImplementation(() => now() + laterMs);
    await deliver("a/secret", [other]);
    await leaver.ended;
    expect(namesOf(leaver.answers)).toEqual([]);
  });
});

describe("an open response", () => {
  it("[DEV1604] ends after a whole answer when its time is over", async () => {
    const { ask } = await startSite();
    const { cursor } = await ask({ where: {} }, "ann");
    vi.spyOn(Math, "random").mockReturnValue(-0.5);
    expect(await ask({ since: [cursor], stay: true }, "ann")).toHaveProperty("cursor");
  });

  it.each([
    ["is closed", { spaces: { a: {} } }, { a: { closed: true } }, "a/secret"],
    ["moves to a new space", { spaces: { b: {} }, keepUnlisted: true }, { a: {}, b: {} }, undefined],
  ])("[DEV1604] ends without a later write when its prefix %s", async (_, options, spaces, written) => {
    const { peer, open } = await startSite({ cluster: "test", ...options });
    await peer.ready();
    const device = await open();
    await peer.setSpaces(spaces);
    if (written !== undefined) await peer.writeRecords(recordsOf({ [written]: { n: 1 } }));
    await device.ended;
    expect(namesOf(device.answers)).toEqual([]);
  });

  it("[DEV1604] outlasts a demotion, and does not delay the stop", async () => {
    const { peer, open, deliver } = await startSite({ cluster: "test" });
    const other = await startPeer({ cluster: "test", peers: [peer.url] });
    await until(() => other.status().filling === undefined);
    const device = await open();
    await deliver("a/1", [device]);
    await peer.setRole("follower");
    await other.writeRecords(recordsOf({ "a/2": {} }));
    await expect.poll(() => namesOf(device.answers)).toEqual(["a/1", "a/2"]);
    await Promise.all([peer.close(), device.ended]);
  });

  it("[DEV1604] does not delay a hand-over", async () => {
    const writer = await startPeer({ cluster: "test" });
    const { peer, send, open, deliver } = await startSite({ cluster: "test", ephemeral: true, peers: [writer.url] });
    await until(async () => (await send({ wanted: [] }, "ann")).response.statusCode === 200);
    const device = await open();
    await deliver("a/1", [device]);
    await Promise.all([peer.close(), device.ended]);
    expect(writer.documents()).toMatchObject([{ name: "a/1" }]);
  });
});
