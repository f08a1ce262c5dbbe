/** Which records an answer may leave out, and which failures end it without a cursor. */
import { RECORD_INLINE_BYTES_MAX, encodeNameFilter } from "@yarrow/client/wire";
import { afterEach, describe, expect, it, vi } from "vitest";
import * as Y from "yjs";
import { performance } from "../../../src/base/time/performance.ts";
import { WorkerPool } from "../../../src/engine/worker-pool.ts";
import { ServedRecords } from "../../../src/features/collections/served-records.ts";
import { READ_FAILURES_MAX, READ_FAILURES_MS } from "../../../src/features/collections/unreadable-records.ts";
import { until } from "../../peers.ts";
import { recordsOf } from "../records/requests.ts";
import { startWithDevices } from "./devices.ts";

const DIED = { kind: "failed", detail: "the thread has ended" };
const TIMEOUT = { ...DIED, exceeded: "time" };
const MEMORY = { ...DIED, exceeded: "memory" };
const where = { n: 1 };
const REQUESTS = {
  "a poll": (since) => ({ since }),
  "a poll of a selection": (since) => ({ since, where, held: encodeNameFilter(["a/large"]) }),
  "a comparison": () => ({ where: {} }),
  "a comparison of a selection": () => ({ where }),
};

afterEach(() => vi.restoreAllMocks());

/** Only `a/large` is read by worker jobs. Each ends with `jobs.result()`, unless that is undefined. */
async function startFailing(failure) {
  const started = await startWithDevices();
  const since = await started.now();
  const padding = "x".repeat(RECORD_INLINE_BYTES_MAX);
  await started.peer.writeRecords(recordsOf({ "a/large": { n: 1, padding } }));
  await started.peer.writeRecords(recordsOf({ "a/small": { n: 1 } }));
  const jobs = { count: 0, result: () => failure };
  const { run } = WorkerPool.prototype;
  vi.spyOn(WorkerPool.prototype, "run").mockImplementation(async function (job, ...rest) {
    if (job.kind !== "describe" && job.task !== "encodeState") return run.call(this, job, ...rest);
    jobs.count++;
    return (await jobs.result()) ?? this.runInline(job);
  });
  const problem = () => started.peer.status().problems.find(({ part }) => part === "record")?.detail;
  return { ...started, since, jobs, problem };
}

describe.each(Object.keys(REQUESTS))("%s", (title) => {
  it("[DEV8] has no cursor after a failed job, however often it asks within a minute", async () => {
    const { pull, since, jobs, problem } = await startFailing(DIED);
    const ask = () => pull(REQUESTS[title](since)).answer;
    for (let attempt = 0; attempt <= READ_FAILURES_MAX; attempt++) expect((await ask()).cursor).toBeUndefined();
    jobs.result = () => undefined;
    expect((await ask()).names).toEqual(["a/large", "a/small"]);
    expect(problem()).toBeUndefined();
  });

  it("[DEV8] gets past a record that keeps timing out, which the status names, until it changes", async () => {
    const { peer, pull, since, jobs, problem } = await startFailing(TIMEOUT);
    const ask = () => pull(REQUESTS[title](since)).answer;
    const answers = [];
    // A selection needs the record's value, and then its state.
    for (let attempt = 0; attempt < 2 * READ_FAILURES_MAX; attempt++) answers.push(await ask());
    expect(answers.findIndex(({ cursor }) => cursor)).toBeGreaterThanOrEqual(READ_FAILURES_MAX - 1);
    expect(problem()).toContain('"a/large"');
    const { count } = jobs;
    const { names, outside } = await ask();
    expect({ names, outside, count: jobs.count }).toEqual({ names: ["a/small"], outside: undefined, count });
    jobs.result = () => undefined;
    await peer.writeRecords(recordsOf({ "a/large": { step: 1 } }));
    expect((await ask()).names).toContain("a/large");
  });

  it("[DEV8] leaves out a record that needs too much memory, and does not call it outside", async () => {
    const { pull, since, problem } = await startFailing(MEMORY);
    const { names, outside, cursor } = await pull(REQUESTS[title](since)).answer;
    expect({ names, outside, cursor }).toEqual({ names: ["a/small"], outside: undefined, cursor: expect.any(String) });
    expect(problem()).toContain('"a/large"');
  });

  it("[DEV8] has no cursor if its peer closes during a read", async () => {
    const { peer, pull, since, jobs } = await startFailing();
    jobs.result = () => peer.close();
    expect((await pull(REQUESTS[title](since)).answer).cursor).toBeUndefined();
  });
});

it("[DEV8] a record whose job has been failing for a minute blocks no list", async () => {
  const { pull, since, problem } = await startFailing(DIED);
  for (let attempt = 1; attempt < READ_FAILURES_MAX; attempt++) await pull({ since }).answer;
  const { now } = performance;
  vi.spyOn(performance, "now").mockImplementation(() => now() + READ_FAILURES_MS);
  expect((await pull({ since }).answer).names).toEqual(["a/small"]);
  expect(problem()).toContain('"a/large"');
});

it("[DEV8] a write whose record cannot be read back is to be sent again, and fails no other", async () => {
  const { peer, jobs } = await startFailing(DIED);
  const writes = ["a/large", "a/small"].map((name) => {
    const doc = new Y.Doc();
    doc.getMap("data").set("note", "new");
    const update = Buffer.from(Y.encodeStateAsUpdate(doc)).toString("base64");
    return { name, incarnation: 1, base: "AAA=", update, client: doc.clientID };
  });
  const push = async () => {
    const headers = { authorization: "Bearer ann", "content-type": "application/json" };
    const init = { method: "POST", headers, body: JSON.stringify({ writes }) };
    const response = await peer.fetch(new Request("http://127.0.0.1/documents?prefix=a/", init));
    const { results, records } = await response.json();
    return { outcomes: results.map(({ outcome }) => outcome), names: records.map(({ name }) => name).toSorted() };
  };
  expect(await push()).toEqual({ outcomes: ["later", "saved"], names: ["a/small"] });
  jobs.result = () => undefined;
  expect(await push()).toEqual({ outcomes: ["saved", "saved"], names: ["a/large", "a/small"] });
});

it("[DEV8] a read that outlasts a poll serves the next one", async () => {
  const { peer, pull, since, jobs } = await startFailing();
  const slow = Promise.withResolvers();
  jobs.result = () => slow.promise;
  const body = { where: { n: 2 }, held: encodeNameFilter([]) };
  const first = pull({ since, ...body });
  await until(() => jobs.count === 1);
  first.leave();
  await until(() => peer.counters().devicesWaiting === 0);
  const reads = vi.spyOn(ServedRecords.prototype, "get");
  const second = pull({ since, ...body }, { waitMs: 0 });
  await until(() => peer.counters().devicesWaiting === 1);
  slow.resolve();
  await second.answer;
  expect(reads.mock.calls.map(([name]) => name)).toEqual(["a/small"]);
});
