/** The order in which queries run, and what a rebuild reports. */
import { join } from "node:path";
import Database from "better-sqlite3";
import { expect, it, onTestFinished, vi } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { createCounters } from "../../../src/base/monitoring/counters.ts";
import { performance } from "../../../src/base/time/performance.ts";
import { Scheduler } from "../../../src/base/time/scheduler.ts";
import { Projection } from "../../../src/features/query/projection.ts";
import { PROJECTION_FILE } from "../../../src/features/query/projection-schema.ts";
import { ProjectionTable } from "../../../src/features/query/projection-table.ts";
import { Queries } from "../../../src/features/query/queries.ts";
import {
  QUERIES_DELAYED_MAX,
  QUERIES_WAITING_MAX,
  QUERY_PROCESSES_MAX,
  QUERY_TIMEOUT_MAX_MS,
  QUERY_TIMEOUT_MS,
} from "../../../src/features/query/query-limits.ts";
import { QueryQueue } from "../../../src/features/query/query-queue.ts";
import { ServedNames } from "../../../src/scopes/served-names.ts";
import { write } from "../../http/prefix-tenants.ts";
import { startPeer, temporaryFolder, until } from "../../peers.ts";

const ENDLESS = "WITH RECURSIVE n(i) AS (VALUES (1) UNION ALL SELECT i + 1 FROM n) SELECT count(*) FROM n";

function startQueue() {
  const folder = temporaryFolder();
  new ProjectionTable(folder).close();
  const queue = new QueryQueue();
  onTestFinished(() => queue.close(new Error("closed")));
  const job = {
    file: join(folder, PROJECTION_FILE),
    params: [],
    history: true,
    rowsMax: 1,
    bytesMax: 100,
    timeoutMs: 60_000,
  };
  const run = (sql, user, isDelayed?) => queue.run({ ...job, sql }, new AbortController().signal, user, isDelayed);
  return { queue, run, job };
}

it("[TEN6] a user who floods the queue delays and displaces only their own queries", async () => {
  const { run } = startQueue();
  const refused = [];
  for (let index = 0; index < 1 + QUERIES_WAITING_MAX; index++)
    run(ENDLESS, "ann").catch(({ code }) => refused.push(code));
  const finished = [];
  await Promise.all(
    ["bob", "bob", "bob", "eve", undefined].map(async (user) => {
      await run("SELECT 1", user);
      finished.push(user);
    }),
  );
  expect(finished).toEqual(["bob", "bob", "eve", undefined, "bob"]);
  expect(refused).toEqual(Array(4).fill("YARROW_QUERY_BUSY"));
});

it("[QRY10] queries that have waited for the projection have a limit of their own", async () => {
  const { queue, run } = startQueue();
  const send = (length, isDelayed) =>
    Array.from({ length }, () => run(ENDLESS, undefined, isDelayed).catch(({ code }) => code));
  const delayed = send(QUERY_PROCESSES_MAX + QUERIES_DELAYED_MAX + 3, true);
  expect(queue.hasSpace).toBe(false);
  const others = send(QUERIES_WAITING_MAX + 2, false);
  queue.close(new Error("closed"));
  const refused = async (sent) => (await Promise.all(sent)).filter((code) => code === "YARROW_QUERY_BUSY").length;
  expect({ delayed: await refused(delayed), others: await refused(others) }).toEqual({ delayed: 3, others: 2 });
});

it("[QRY9] a query behind an endless one of its lane gets a second process", LONG, async () => {
  const peer = await startPeer();
  const options = { timeoutMs: QUERY_TIMEOUT_MAX_MS };
  const endless = peer.query(ENDLESS, [], options).catch(({ code }) => code);
  expect(await Promise.race([endless, peer.query("SELECT 1", [], options)])).toMatchObject({ rows: [[1]] });
});

it("[QRY9] a process ends its first statement by itself if the peer does not", async () => {
  const { queue, job } = startQueue();
  const endless = queue.run({ ...job, sql: ENDLESS, timeoutMs: 1 }, new AbortController().signal);
  await expect(endless).rejects.toThrow("the query process exited: SIGKILL");
});

it("a report from before a rebuild does not make the projection ready", async () => {
  const folder = temporaryFolder();
  const peer = await startPeer({ data: folder });
  const states = [];
  const onProgress = () => states.push(projection.state.state);
  const projection = new Projection({
    folder,
    scheduler: new Scheduler(),
    lastSequence: 0,
    log: () => undefined,
    onProgress,
  });
  onTestFinished(() => projection.close());
  await until(() => projection.state.state === "ready");
  await write(peer, "a", "x");
  states.length = 0;
  projection.rebuild();
  // Block this thread until the first rebuild has finished, so that its report is still undelivered.
  const database = new Database(join(folder, PROJECTION_FILE), { readonly: true });
  const isBuilt = database.prepare("SELECT count(*) FROM documents").pluck();
  // The runner's timeout cannot interrupt a blocked thread, so this has its own against a hang.
  const hangsAt = Date.now() + 300_000;
  while (isBuilt.get() === 0 && Date.now() < hangsAt);
  expect(isBuilt.get()).toBe(1);
  database.close();
  projection.rebuild();
  await until(() => states.length === 2);
  expect(states).toEqual(["building", "ready"]);
});

it("[QRY21] a query waits for the projection for a minute, or for the timeout that it was given", LONG, async () => {
  const folder = temporaryFolder();
  const peer = await startPeer({ data: folder });
  await write(peer, "a", "x");
  const parts = { folder, peer, names: new ServedNames(), counters: createCounters(), log: () => undefined };
  const queries = new Queries({
    ...parts,
    scheduler: new Scheduler(),
    enabled: true,
    indexes: [],
    store: { lastSequence: () => 0 },
  });
  onTestFinished(() => queries.close(new Error("closed")));
  onTestFinished(() => void vi.useRealTimers());
  queries.start();
  const ask = (options = {}) =>
    queries.query("SELECT name FROM documents", [], options).then(
      ({ rows }) => rows,
      ({ code }) => code,
    );
  const outcomes = await queries.whilePaused(async () => {
    queries.rebuild();
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "Date"] });
    // The peer's own timers read this clock too, so it continues from the real one.
    const offsetMs = Date.now() - Math.ceil(performance.now());
    const clock = vi.spyOn(performance, "now").mockImplementation(() => Date.now() - offsetMs);
    const early = ask();
    await vi.advanceTimersByTimeAsync(QUERY_TIMEOUT_MAX_MS / 2);
    const late = [ask(), ask({ timeoutMs: QUERY_TIMEOUT_MS })];
    await vi.advanceTimersByTimeAsync(QUERY_TIMEOUT_MAX_MS / 2);
    clock.mockRestore();
    vi.useRealTimers();
    return [early, ...late];
  });
  expect(await Promise.all(outcomes)).toEqual(["YARROW_QUERY_NOT_READY", [["a"]], "YARROW_QUERY_NOT_READY"]);
});
