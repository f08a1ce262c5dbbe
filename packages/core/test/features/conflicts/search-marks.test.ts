/** What a promotion leaves out because a writer has searched it, and what it must not leave out. */
import { join } from "node:path";
import { RESERVED_PREFIX } from "@yarrow/replica";
import { SearchReports } from "@yarrow/replica/src/searches/search-reports.ts";
import Database from "better-sqlite3";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { NameQueue } from "../../../src/engine/name-queue.ts";
import { WorkerPool } from "../../../src/engine/worker-pool.ts";
import { AuthorRecorder } from "../../../src/features/authors/author-recorder.ts";
import { restoreBackup } from "../../../src/index.ts";
import { repairFolder } from "../../../src/repair/repair-folder.ts";
import { lookUp } from "../../../src/settling/replicas.ts";
import { SqliteStore } from "../../../src/store/sqlite-store.ts";
import { AWAIT_DEMOTION_SEARCH, schedulerOf } from "../../delays.ts";
import { rootsEqual, settle, startPeer, temporaryFolder, until } from "../../peers.ts";
import { overwrite, pagesOf } from "../../repair/sites.ts";
import { ReportWatch } from "../../search-reports.ts";
import { cut, offlineUser, patch } from "./outage.ts";

let reports;
beforeEach(() => void (reports = new ReportWatch()));
afterEach(() => {
  reports.close();
  vi.restoreAllMocks();
});

const CLUSTER = { cluster: "test", discovery: false, query: false, ...AWAIT_DEMOTION_SEARCH };
const start = (options?) => startPeer({ ...CLUSTER, ...options });
const follow = (peer, options?) => start({ role: "follower", peers: [peer.url], ...options });
const storeOf = (peer) => lookUp(peer).replicas()[0].running.store;
const stick = (peer) => schedulerOf(peer).hold("conflicts");
const namesOf = async (peer) => (await peer.conflicts()).map(({ name }) => name);

async function pair(options = {}) {
  const folders = { writer: temporaryFolder(), standby: temporaryFolder() };
  const writer = await start({ ...options, data: folders.writer });
  const standby = await follow(writer, { ...options, data: folders.standby });
  await settle(writer, standby);
  return { writer, standby, folders };
}

/** Resolves when the follower has the writer's documents, and has been told how far they are searched. */
async function reported(writer, follower) {
  await until(() => rootsEqual([writer, follower]));
  await until(reports.reported(follower));
}

async function searched(writer, follower) {
  await settle(writer, follower);
  await until(() => storeOf(follower).searchMarks.read().conflicts === storeOf(follower).lastSequence());
}

/** `between` runs before the last commit, in which an offline value meets the office's. */
async function clash(writer, name, offline = "leaking", between = async () => {}) {
  await patch(writer, name, { status: "new" });
  const tablet = await offlineUser(writer, name);
  await patch(writer, name, { status: "done" });
  await between();
  await tablet.send((doc) => doc.getMap("data").set("status", offline));
}

/** Equal values are no conflict, but a search after the next change takes them for one. */
async function agreeAndMoveOn(writer, name = "job") {
  await clash(writer, name, "done");
  expect(await writer.conflicts({ name })).toEqual([]);
  await patch(writer, name, { status: "billed" });
}

async function failOver(writer, standby) {
  await writer.close();
  await standby.setRole("writer");
}

async function demote(peer) {
  await peer.setRole("follower");
  await until(() => peer.status().demotion.state !== "sending");
  expect(peer.status().demotion.state).toBe("confirmed");
}

function storedMeta(folder, key) {
  const database = new Database(join(folder, "yarrow.db"), { readonly: true });
  const value = database.prepare("SELECT value FROM meta WHERE key = ?").pluck().get(key);
  database.close();
  return value;
}

describe("a promotion", () => {
  it("[ROL25] has nothing to search or read after a confirmed demotion, in either direction", async () => {
    const { writer, standby, folders } = await pair({ authors: true });
    const run = vi.spyOn(WorkerPool.prototype, "run");
    const recordInherited = vi.spyOn(AuthorRecorder.prototype, "recordInherited");
    for (const [old, next, folder] of [
      [writer, standby, folders.standby],
      [standby, writer, folders.writer],
    ]) {
      await agreeAndMoveOn(old, `jobs/${old.peerId}`);
      await old.write(`notes/${old.peerId}`, "Tea.", { format: "text", principal: "ann" });
      await demote(old);
      expect(Number(storedMeta(folder, "searched_through"))).toBe(storeOf(next).lastSequence());
      await next.setRole("writer");
      await settle(old, next);
      expect(await next.conflicts()).toEqual([]);
    }
    expect(run.mock.calls.filter(([{ task }]) => task === "searchInherited")).toEqual([]);
    expect(recordInherited).not.toHaveBeenCalled();
  });

  it.each([
    ["nothing", false, []],
    ["everything, if rows have arrived since,", true, ["job"]],
  ])("[ROL25] searches %s after a report that had to wait for the work on a rename", async (_what, hasRows, names) => {
    const { writer, standby } = await pair();
    const isSafeThrough = vi.spyOn(NameQueue.prototype, "isSafeThrough").mockReturnValue(false);
    await agreeAndMoveOn(writer);
    await (hasRows ? settle(writer, standby).then(() => reported(writer, standby)) : demote(writer));
    if (hasRows) {
      const take = vi.spyOn(SearchReports.prototype, "take").mockReturnValue();
      await patch(writer, "rescue", {});
      await until(() => rootsEqual([writer, standby]));
      await writer.close();
      take.mockRestore();
    }
    isSafeThrough.mockRestore();
    await standby.setRole("writer");
    expect(await namesOf(standby)).toEqual(names);
  });

  it("[CNF35] does not read the rows that it has followed for its own users' edits", async () => {
    const { writer, standby } = await pair({ authors: true });
    const store = storeOf(standby);
    const writeMark = vi.spyOn(store.authorsMark, "write");
    const readChanges = vi.spyOn(store, "readChanges");
    await writer.write("a", "Tea.", { format: "text", principal: "ann" });
    await searched(writer, standby);
    await until(() => store.searchMarks.read().authors === store.lastSequence());
    await until(() => writeMark.mock.lastCall?.[0] === store.lastSequence());
    await writer.close();
    await standby.setRole("writer");
    await settle(standby);
    expect(readChanges).not.toHaveBeenCalled();
  });

  it("[WHO34] records the authors that it had left when it last was a writer", async () => {
    const options = { authors: true, data: temporaryFolder() };
    const writer = await start(options);
    const flush = vi.spyOn(AuthorRecorder.prototype, "flush").mockResolvedValue();
    await writer.write("a", "Tea.", { format: "text", principal: "ann" });
    await writer.close();
    flush.mockRestore();
    const follower = await start({ ...options, role: "follower" });
    const readChanges = vi.spyOn(storeOf(follower), "readChanges");
    await until(() => readChanges.mock.calls.length > 0);
    await follower.setRole("writer");
    await settle(follower);
    expect((await follower.authors("a")).runs.map(({ by }) => by)).toEqual(["ann"]);
  });

  it("[CNF35] searches from the first commit that the writer has not searched, and no earlier one", async () => {
    const { writer, standby } = await pair();
    await agreeAndMoveOn(writer);
    await clash(writer, "pump", "leaking", async () => {
      await searched(writer, standby);
      stick(writer);
    });
    await reported(writer, standby);
    await failOver(writer, standby);
    expect(await namesOf(standby)).toEqual(["pump"]);
  });

  it("[CNF35] searches what a restarted writer has yet to find in its log", async () => {
    const { writer, standby, folders } = await pair();
    stick(writer);
    await clash(writer, "pump");
    await reported(writer, standby);
    await writer.close();
    // The replay after the start never ends.
    const { listArrivals } = SqliteStore.prototype;
    vi.spyOn(SqliteStore.prototype, "listArrivals").mockImplementation(function (after, limit) {
      const isReplay = this.folder === folders.writer && limit === 1_000;
      return isReplay
        ? [{ name: `${RESERVED_PREFIX}other`, incarnation: 1, sequence: after }]
        : listArrivals.call(this, after, limit);
    });
    const restarted = await start({ data: folders.writer, peers: [standby.url] });
    await reported(restarted, standby);
    await failOver(restarted, standby);
    expect(await namesOf(standby)).toEqual(["pump"]);
  });

  it("[CNF35] searches what a promoted writer has inherited and not searched", async () => {
    const { writer, standby } = await pair();
    const last = await follow(standby);
    stick(writer);
    await clash(writer, "pump");
    await reported(writer, last);
    stick(standby);
    await failOver(writer, standby);
    await reported(standby, last);
    await failOver(standby, last);
    expect(await namesOf(last)).toEqual(["pump"]);
  });

  it("[CNF35] searches what a demoted peer has only passed on", async () => {
    const { writer: middle, standby: writer } = await pair();
    await patch(middle, "early", {});
    await demote(middle);
    await writer.setRole("writer");
    const last = await follow(middle);
    await settle(writer, middle, last);
    stick(writer);
    await clash(writer, "pump");
    await reported(writer, last);
    await middle.close();
    await failOver(writer, last);
    expect(await namesOf(last)).toEqual(["pump"]);
  });

  it("[CNF36] searches what a writer has dropped by restarting as a follower", async () => {
    const data = temporaryFolder();
    const { writer, standby } = await pair();
    const other = await start({ data, peers: [writer.url] });
    await settle(writer, other, standby);
    await cut([other]);
    stick(other);
    await clash(other, "pump");
    await other.pauseLinks(false);
    await until(() => rootsEqual([other, writer, standby]));
    await other.close();
    const restarted = await follow(writer, { data });
    await settle(writer, restarted, standby);
    await demote(restarted);
    await reported(writer, standby);
    await failOver(writer, standby);
    expect(await namesOf(standby)).toEqual(["pump"]);
  });

  it("[CNF36] searches what the writer has got in one piece from a lost writer, also after a restart", async () => {
    const { writer, standby, folders } = await pair();
    const other = await start();
    stick(other);
    await clash(other, "pump");
    await writer.close();
    const linked = await start({ data: folders.writer, peers: [other.url, standby.url] });
    await until(() => rootsEqual([other, linked, standby]));
    await other.close();
    await linked.close();
    const restarted = await start({ data: folders.writer, peers: [standby.url] });
    await reported(restarted, standby);
    await failOver(restarted, standby);
    expect(await namesOf(standby)).toEqual(["pump"]);
  });

  it("[CNF36] searches a lost writer's edits of a document that the other writer has deleted unseen", async () => {
    const writer = await start();
    const other = await start({ peers: [writer.url] });
    const standby = await follow(writer, { peers: [writer.url, other.url] });
    await patch(writer, "pump", { owner: "ann" });
    // The deletion's fence would differ if it lacked one of their clients.
    const users = [await offlineUser(writer, "pump"), await offlineUser(writer, "pump")];
    for (const [at, user] of users.entries()) await user.send((doc) => doc.getMap("data").set(`seen${at}`, true));
    await settle(writer, other, standby);
    await other.pauseLinks(true, writer.peerId);
    stick(other);
    for (const [at, user] of users.entries())
      await user.send((doc) => doc.getMap("data").set("status", at), { to: other });
    await until(() => rootsEqual([other, standby]));
    const before = storeOf(standby).lastSequence();
    await other.close();
    await writer.delete("pump");
    await reported(writer, standby);
    expect(storeOf(standby).searchMarks.read().conflicts).toBeLessThan(before);
  });

  it("[WHO34] records the authors that the writer has not, although it has searched", async () => {
    const { writer, standby } = await pair({ authors: true });
    schedulerOf(writer).hold("authors");
    await writer.write("a", "Tea.", { format: "text", principal: "ann" });
    await writer.conflicts();
    await reported(writer, standby);
    await cut([standby]);
    await standby.setRole("writer");
    await settle(standby);
    expect((await standby.authors("a")).runs.map(({ by }) => by)).toEqual(["ann"]);
  });
});

describe("the marks", () => {
  it("[CNF35] cause no write of their own, but are in a backup", async () => {
    const { writer, standby, folders } = await pair();
    schedulerOf(standby).hold("conflicts");
    await agreeAndMoveOn(writer);
    await searched(writer, standby);
    const [file, data] = [join(temporaryFolder(), "standby.backup"), temporaryFolder()];
    expect(Number(storedMeta(folders.standby, "searched_through") ?? 0)).toBeLessThan(storeOf(standby).lastSequence());
    await standby.backup(file);
    await restoreBackup(file, data);
    expect(await (await start({ data, role: "writer" })).conflicts()).toEqual([]);
  });

  it("[CNF35] are dropped by a repair, which may have lost the findings", async () => {
    const { writer, standby, folders } = await pair();
    await patch(writer, "a", {});
    await searched(writer, standby);
    await standby.close();
    expect(storedMeta(folders.standby, "searched_through")).toBe("1");
    overwrite(folders.standby, pagesOf(folders.standby, "document_name"));
    repairFolder({ kind: "repair", folder: folders.standby, keep: false });
    expect(storedMeta(folders.standby, "searched_through")).toBeUndefined();
  });

  it("[CNF35] outlast a restart", async () => {
    const { writer, standby, folders } = await pair();
    await agreeAndMoveOn(writer);
    await searched(writer, standby);
    await standby.close();
    const restarted = await follow(writer, { data: folders.standby });
    await settle(writer, restarted);
    stick(writer);
    await clash(writer, "pump");
    await until(() => rootsEqual([writer, restarted]));
    await restarted.close();
    expect(await namesOf(await start({ data: folders.standby, role: "writer" }))).toEqual(["pump"]);
  });
});

it("[CNF37] an inherited search gets more time after each timeout, and nothing else waits for it", async () => {
  const { writer, standby } = await pair();
  stick(writer);
  for (const name of ["pump", "board"]) await clash(writer, name);
  await until(() => rootsEqual([writer, standby]));
  const { run } = WorkerPool.prototype;
  const attempts = [];
  const { promise: ended, resolve: end } = Promise.withResolvers();
  const pools = new Map();
  vi.spyOn(WorkerPool.prototype, "run").mockImplementation(async function (job, name, bytes, timeoutMs) {
    if (job.task === "searchInherited") pools.set(name, this);
    if (job.task === "searchInherited" && name === "board") {
      if (attempts.push(timeoutMs) < 3) return { kind: "failed", exceeded: "time", detail: "no result" };
      await ended;
    }
    return run.call(this, job, name, bytes, timeoutMs);
  });
  await failOver(writer, standby);
  await until(() => (schedulerOf(standby).advance(10_000), attempts.length === 3));
  expect(attempts).toEqual([undefined, 120_000, 240_000]);
  expect(pools.get("board")).not.toBe(pools.get("pump"));
  const meanwhile = await standby.conflicts();
  expect([meanwhile.map(({ name }) => name), meanwhile.unreadable]).toEqual([["pump"], ["board"]]);
  end();
  await settle(standby);
  const afterwards = await standby.conflicts();
  expect([afterwards.map(({ name }) => name), afterwards.unreadable]).toEqual([["board", "pump"], undefined]);
});

it("[CNF370] [CNF371] a follower's status names an awaited instance until that has closed cleanly", async () => {
  const { writer, standby } = await pair();
  const instance = await start({ name: "web-1", ephemeral: true, peers: [writer.url] });
  await instance.ready();
  stick(instance);
  await clash(instance, "pump");
  const markOf = (peer) => peer.status().searchMark;
  await expect.poll(() => markOf(writer).awaitedWriters).toEqual([{ peerId: instance.peerId, name: "web-1" }]);
  await expect.poll(() => markOf(standby).awaitedWriters).toMatchObject([{ peerId: instance.peerId }]);
  await until(() => markOf(standby).ageMs > 0);
  await settle(writer);
  await until(() => rootsEqual([writer, instance]));
  await instance.close();
  await expect.poll(() => markOf(standby)).toEqual({ ageMs: 0, awaitedWriters: [] });
  expect(await namesOf(standby)).toEqual(["pump"]);
});
