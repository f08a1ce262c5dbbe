/** The conflicts and authors that are due when a writer is demoted or lost. */
import { afterEach, describe, expect, it, vi } from "vitest";
import { WorkerPool } from "../../../src/engine/worker-pool.ts";
import { AuthorRecorder } from "../../../src/features/authors/author-recorder.ts";
import { INHERITED_DOCUMENTS_MAX, INHERITED_RECENT_MS } from "../../../src/features/conflicts/limits.ts";
import { SqliteStore } from "../../../src/store/sqlite-store.ts";
import { AWAIT_DEMOTION_SEARCH, schedulerOf, withDelays } from "../../delays.ts";
import { rootsEqual, settle, startPeer, temporaryFolder, until } from "../../peers.ts";
import { MARKDOWN, PLAN, contentOf, cut, offlineUser, patch, removeRoof, textsOf, typing } from "./outage.ts";

afterEach(() => vi.restoreAllMocks());

const CLUSTER = { cluster: "test", discovery: false, query: false };
const follow = (peer, options?) => startPeer({ ...CLUSTER, role: "follower", peers: [peer.url], ...options });
const replicated = (...peers) => until(() => rootsEqual(peers));

/** A writer that searches only when a caller waits for it. */
async function startWriter(options?) {
  const writer = await startPeer({ ...CLUSTER, ...AWAIT_DEMOTION_SEARCH, ...options });
  schedulerOf(writer).hold("conflicts");
  return writer;
}

/** An offline value meets the office's. */
async function clash(writer, name = "a") {
  await patch(writer, name, { status: "new" });
  const tablet = await offlineUser(writer, name);
  await patch(writer, name, { status: "sold" });
  await tablet.send((doc) => doc.getMap("data").set("status", "leaking"), { principal: "ann" });
}

async function valuesOf(peer, name = "a") {
  const hidden = (await peer.conflicts({ name })).map(({ value }) => value);
  return [(await peer.record(name)).value.status, ...hidden].sort((left, right) => left.localeCompare(right));
}

async function outcomeOf(peer) {
  await until(() => peer.status().demotion.state !== "sending");
  return peer.status().demotion;
}

/** Keeps the jobs of a task from starting, until the returned function is called. */
function holdTask(task) {
  const { run } = WorkerPool.prototype;
  const { promise, resolve } = Promise.withResolvers();
  const held = vi.fn<() => void>();
  vi.spyOn(WorkerPool.prototype, "run").mockImplementation(async function (job, ...rest) {
    if (job.task === task) await (held(), promise);
    return run.call(this, job, ...rest);
  });
  return { held, release: resolve };
}

/** Stores the following rows with the arrival time in `clock.ms`. */
function controlArrivals() {
  const { appendLog } = SqliteStore.prototype;
  const clock = { ms: Date.now() };
  vi.spyOn(SqliteStore.prototype, "appendLog").mockImplementation(function (row) {
    return appendLog.call(this, { ...row, arrivedMs: clock.ms });
  });
  return clock;
}

describe("a demotion", () => {
  it("[ROL24] records the conflicts that are due, and refuses users meanwhile", async () => {
    const writer = await startWriter();
    const standby = await follow(writer);
    await settle(writer, standby);
    await clash(writer);
    const handle = await writer.open("a");
    const search = holdTask("search");
    const demoting = writer.setRole("follower");
    await until(() => search.held.mock.calls.length > 0);
    handle.doc.getMap("data").set("late", true);
    const writes = [handle.saved(), patch(writer, "b", {}), writer.delete("a"), writer.rename("a", "c")];
    const codes = (await Promise.allSettled(writes)).map(({ reason }) => reason?.code);
    expect(codes).toEqual(writes.map(() => "YARROW_FOLLOWER"));
    search.release();
    await demoting;
    expect((await outcomeOf(writer)).state).toBe("confirmed");
    expect(await valuesOf(standby)).toEqual(["leaking", "sold"]);
  });

  it("[ROL24] merges the late typing that is due", async () => {
    const writer = await startWriter();
    await writer.write("a", "One day.\n\nTwo.\n\nThree.\n\nFour.", MARKDOWN);
    const user = await offlineUser(writer);
    await writer.write("a", "Two.\n\nThree.\n\nFour.\n\nOne day.", { ...MARKDOWN, overwrite: true });
    await user.send((doc) => doc.getXmlFragment("default").get(0).get(0).insert(8, " Early"));
    await writer.setRole("follower");
    expect(await contentOf(writer)).toBe("Two.\n\nThree.\n\nFour.\n\nOne day. Early");
  });

  it("[ROL24] is unconfirmed while a search is left, also after a restart, until a writer has recorded it", async () => {
    const options = { data: temporaryFolder(), ...withDelays({ demotionSearchMs: 1 }) };
    const writer = await startWriter(options);
    const standby = await follow(writer);
    await settle(writer, standby);
    await clash(writer);
    const search = holdTask("search");
    await writer.setRole("follower");
    const searching = { state: "unconfirmed", detail: expect.stringContaining("still searching") };
    expect(await outcomeOf(writer)).toMatchObject({ state: "unconfirmed", peers: [searching] });
    search.release();
    await writer.close();

    const restarted = await startPeer({ ...CLUSTER, ...options, peers: [standby.url] });
    await until(() => restarted.status().links.some(({ equal }) => equal));
    expect(await restarted.conflicts()).toEqual([]);
    await restarted.setRole("follower");
    expect((await outcomeOf(restarted)).peers[0].detail).toContain('edits to "a" are only in this peer\'s history');
    await standby.setRole("writer");
    await settle(standby, restarted);
    expect(await valuesOf(restarted)).toEqual(["leaking", "sold"]);
  });
});

describe("a promoted follower", () => {
  it.each(["setRole", "its configuration"])("[CNF34] searches, at the end of a chain, after %s", async (way) => {
    const data = temporaryFolder();
    const writer = await startWriter();
    const middle = await follow(writer);
    const last = await follow(middle, { data });
    await settle(writer, middle, last);
    await clash(writer);
    await replicated(writer, middle, last);
    for (const peer of [writer, middle, last]) await peer.close();
    const next = await startPeer({ ...CLUSTER, data, role: way === "setRole" ? "follower" : "writer" });
    if (way === "setRole") await next.setRole("writer");
    expect(await valuesOf(next)).toEqual(["leaking", "sold"]);
  });

  it("[CNF34] takes writes before it has searched, continues after a restart, and searches only once", async () => {
    const data = temporaryFolder();
    const writer = await startWriter();
    const standby = await follow(writer, { data });
    await settle(writer, standby);
    await clash(writer);
    await replicated(writer, standby);
    await writer.close();
    schedulerOf(standby).hold("conflicts");
    await standby.setRole("writer");
    await patch(standby, "a", { checked: true });
    await standby.close();
    const restarted = await startPeer({ ...CLUSTER, data });
    await settle(restarted);
    expect(restarted.status().conflicts).toBe(1);
    await patch(restarted, "b", {});
    await restarted.close();
    const run = vi.spyOn(WorkerPool.prototype, "run");
    await settle(await startPeer({ ...CLUSTER, data }));
    expect(run.mock.calls.filter(([{ task }]) => task === "searchInherited")).toEqual([]);
  });

  it("[CNF34] searches a document that it has received in one piece", async () => {
    const writer = await startWriter();
    await clash(writer);
    const standby = await follow(writer);
    await replicated(writer, standby);
    await writer.close();
    await standby.setRole("writer");
    expect(await valuesOf(standby)).toEqual(["leaking", "sold"]);
  });

  it("[CNF34] searches a document that its upstream follower has caught up on", async () => {
    const writer = await startWriter();
    const middle = await follow(writer);
    const last = await follow(middle);
    await settle(writer, middle, last);
    await cut([writer]);
    await clash(writer);
    await writer.pauseLinks(false);
    await replicated(writer, middle, last);
    for (const peer of [writer, middle]) await peer.close();
    await last.setRole("writer");
    expect(await valuesOf(last)).toEqual(["leaking", "sold"]);
  });

  it.each(["live", "at once"])("[CNF34] repeats no open or closed conflict of edits that came %s", async (way) => {
    const writer = await startPeer(CLUSTER);
    const standby = await follow(writer);
    await settle(writer, standby);
    if (way === "at once") await cut([standby]);
    for (const name of ["open", "dismissed", "restored", "draft"]) await clash(writer, name);
    await writer.conflicts();
    await writer.rename("draft", "final");
    await settle(writer);
    const idOf = async (name) => (await writer.conflicts({ name }))[0].id;
    for (const name of ["dismissed", "final"]) await writer.dismissConflict(name, await idOf(name));
    await writer.restoreConflict("restored", await idOf("restored"));
    await writer.copy("dismissed", "copy");
    await standby.pauseLinks(false);
    await settle(writer, standby);
    const id = await idOf("open");
    await writer.close();
    const events = [];
    standby.on("conflict", (conflict) => events.push(conflict));
    await standby.setRole("writer");
    await settle(standby);
    expect(await standby.conflicts()).toMatchObject([{ name: "open", id }]);
    expect(events).toEqual([]);
  });

  it("[CNF34] finds offline typing in a removed block that a backlog has left long ago", async () => {
    const writer = await startWriter();
    const standby = await follow(writer);
    await settle(writer, standby);
    const clock = controlArrivals();
    await writer.write("late", PLAN, MARKDOWN);
    await replicated(writer, standby);
    const ann = await offlineUser(writer, "late");
    const bob = await offlineUser(writer, "late");
    await ann.send(removeRoof);
    await replicated(writer, standby);
    clock.ms += 10_000;
    await bob.send(typing("Offline"));
    await replicated(writer, standby);
    clock.ms += 2 * INHERITED_RECENT_MS;
    await patch(writer, "other", {});
    await replicated(writer, standby);
    await writer.close();
    await standby.setRole("writer");
    expect(await textsOf(standby, "late")).toEqual(["Offline"]);
  });

  it("[CNF1] [CNF34] finds what a backlog has left long ago, however the edits arrived", async () => {
    const writer = await startWriter();
    const clock = controlArrivals();
    await clash(writer, "whole");
    const standby = await follow(writer);
    await replicated(writer, standby);
    await patch(writer, "live", {});
    await replicated(writer, standby);
    clock.ms += 10_000;
    await clash(writer, "live");
    await replicated(writer, standby);
    clock.ms += 2 * INHERITED_RECENT_MS;
    await patch(writer, "other", {});
    await replicated(writer, standby);
    await writer.close();
    await standby.setRole("writer");
    const found = { whole: await valuesOf(standby, "whole"), live: await valuesOf(standby, "live") };
    expect(found).toEqual({ whole: ["leaking", "sold"], live: ["leaking", "sold"] });
  });

  it.each([
    ["deleted", "a", (writer) => writer.delete("a")],
    ["renamed", "b", (writer) => writer.rename("a", "b")],
  ])("[CNF1] [CNF34] searches a document that came in one piece and was then %s", async (_how, name, end) => {
    const writer = await startWriter();
    await clash(writer);
    const hidden = (await writer.record("a")).value.status === "sold" ? "leaking" : "sold";
    const standby = await follow(writer);
    await replicated(writer, standby);
    await end(writer);
    await replicated(writer, standby);
    await writer.close();
    await standby.setRole("writer");
    await settle(standby);
    expect(await standby.conflicts()).toMatchObject([{ name, value: hidden }]);
  });

  it("[CNF34] searches only the latest documents of a long log, and says so", async () => {
    const lines = [];
    const writer = await startWriter();
    const standby = await follow(writer, { log: (line) => lines.push(line) });
    await settle(writer, standby);
    await clash(writer);
    await replicated(writer, standby);
    await writer.close();
    const { listArrivals } = SqliteStore.prototype;
    vi.spyOn(SqliteStore.prototype, "listArrivals").mockImplementationOnce(function (...page) {
      const rows = listArrivals.apply(this, page);
      const earlier = Array.from({ length: INHERITED_DOCUMENTS_MAX }, (_, at) => ({ ...rows[0], name: `n/${at}` }));
      return [...earlier, ...rows];
    });
    schedulerOf(standby).hold("conflicts");
    await standby.setRole("writer");
    expect(await valuesOf(standby)).toEqual(["leaking", "sold"]);
    // One document is done, and the authors are a task of their own.
    expect(standby.status().background).toContain(`conflicts: ${INHERITED_DOCUMENTS_MAX} documents`);
    expect(lines.filter(({ message }) => message.includes("only the latest"))).toMatchObject([{ level: "warn" }]);
  });

  it("[CNF34] logs that the history of the last edits has expired", async () => {
    const lines = [];
    const writer = await startWriter();
    const brief = { historyMs: 1, limits: { sweepIntervalMs: 20 } };
    const standby = await follow(writer, { ...brief, log: (line) => lines.push(line) });
    await settle(writer, standby);
    await clash(writer);
    await replicated(writer, standby);
    await until(async () => (await standby.history("a")).entries.length === 0);
    await standby.setRole("writer");
    expect(lines.filter(({ message }) => message.includes("has expired"))).toMatchObject([{ level: "warn" }]);
  });

  it("[CNF34] also logs that only earlier history has expired", async () => {
    const lines = [];
    const writer = await startWriter();
    const standby = await follow(writer, { log: (line) => lines.push(line) });
    await clash(writer);
    await replicated(writer, standby);
    vi.spyOn(SqliteStore.prototype, "prunedThrough").mockReturnValue(1);
    await standby.setRole("writer");
    expect(lines.filter(({ message }) => message.includes("has expired"))).toMatchObject([{ level: "info" }]);
  });

  it("[WHO34] records the authors that its writer had not", async () => {
    const writer = await startPeer({ ...CLUSTER, authors: true });
    const standby = await follow(writer, { authors: true });
    await settle(writer, standby);
    const flush = vi.spyOn(AuthorRecorder.prototype, "flush").mockResolvedValue();
    await writer.write("a", "Tea.", { format: "text", principal: "ann" });
    await replicated(writer, standby);
    await writer.close();
    flush.mockRestore();
    await standby.setRole("writer");
    await settle(standby);
    expect((await standby.authors("a")).runs.map(({ by }) => by)).toEqual(["ann"]);
  });
});
