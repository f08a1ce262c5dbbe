/** What the JSON records of a backend cost a server, beside CouchDB, and how a large import affects a typing user. */
import assert from "node:assert/strict";
import type { Progress } from "../../output/progress.ts";
import { hasCouchDb } from "../records/couchdb.ts";
import { RECORD_BYTES, batchesOf, makePumps } from "../records/dataset.ts";
import type { Pump } from "../records/dataset.ts";
import { RUNS_TABLE, runLabel } from "../../output/results.ts";
import type { Check, Result } from "../../output/results.ts";
import { makeScratch } from "../../scratch.ts";
import { median, quantile } from "../../measuring/statistics.ts";
import { formatCell } from "../../output/table.ts";
import { startCouchDb } from "./couchdb.ts";
import { importWhileTyping } from "./import.ts";
import type { Imported } from "./import.ts";
import { BATCH, CONNECTIONS, onAllConnections } from "./server.ts";
import type { RecordServer } from "./server.ts";
import { peakMB, processorMsOf, untilIdle } from "./usage.ts";
import { startYarrow } from "./yarrow.ts";

export interface BackendOptions {
  readonly records: number;
  /** The number of records for the import and the second search. */
  readonly large: number;
  /** The servers take turns this often, and each figure is the median. */
  readonly runs: number;
  readonly progress: Progress;
}

interface Figures {
  readonly name: string;
  /** Processor time per record or query. */
  readonly ms: Readonly<Record<(typeof WORK)[number]["key"], number>>;
  readonly plainMB: number;
  readonly indexedMB: number;
}

interface Run {
  readonly own: Figures;
  readonly other: Figures | undefined;
  readonly imported: Imported;
}

/** Each goal is a ratio to CouchDB's processor time. */
const WORK = [
  { key: "create", title: "create", goal: 1 },
  { key: "change", title: "change one field", goal: 0.9 },
  { key: "read", title: "read", goal: 0.6 },
  { key: "find", title: "find by a field", goal: 1 },
  { key: "findLarge", title: "find by a field, large table", goal: 1 },
  { key: "list", title: "list with values", goal: 1 },
  { key: "bulk", title: "create in bulk", goal: 2.5 },
  { key: "bulkChange", title: "change one field in bulk", goal: 2.5 },
  { key: "index", title: "build an index, large table", goal: 1.3 },
  { key: "bulkIndexed", title: "create in bulk with an index", goal: 4 },
  { key: "fill", title: "fill a second server", goal: 0.6 },
] as const;
const GOALS = { plainMB: 250, indexedMB: 350, keystrokeMs: 100 };
const QUERIES_MAX = 2_000;

export async function runBackend(options: BackendOptions): Promise<Result> {
  const { records, large } = options;
  const runs: Run[] = [];
  while (runs.length < options.runs) runs.push(await runOnce(options));
  const own = medianFigures(runs.map((run) => run.own));
  const other = hasCouchDb() ? medianFigures(runs.map((run) => run.other!)) : undefined;
  const ofImport = (figure: (imported: Imported) => number): number => median(runs.map((run) => figure(run.imported)));
  const work = WORK.map(({ key, title, goal }) => {
    return [title, own.ms[key], other?.ms[key], other && own.ms[key] / other.ms[key], goal] as const;
  });
  const workOfRuns = WORK.flatMap(({ key, title }) =>
    runs.map((run, at) => [runLabel(title, at), run.own.ms[key], run.other?.ms[key]]),
  );
  const memory = [
    ["without an index", own.plainMB, other?.plainMB, GOALS.plainMB],
    ["with an index", own.indexedMB, other?.indexedMB, GOALS.indexedMB],
  ] as const;
  const keystrokeMs = ofImport(({ delaysMs }) => quantile(delaysMs, 0.99));
  return {
    workload: "backend",
    summary: `${records} records of ${RECORD_BYTES} bytes over ${CONNECTIONS} connections, and a large table of ${large}`,
    notes: other ? [] : ["CouchDB was left out, because `couchdb` is not on the PATH."],
    options: {
      records,
      large,
      runs: runs.length,
      recordBytes: RECORD_BYTES,
      connections: CONNECTIONS,
      batch: BATCH,
      couchDb: other?.name,
    },
    tables: [
      { title: "Processor time in ms", head: ["work", "Yarrow", "CouchDB", "ratio", "goal"], rows: work },
      { title: "Peak memory in MB", head: ["server", "Yarrow", "CouchDB", "goal"], rows: memory },
      {
        title: "Import",
        head: ["figure", "value"],
        rows: [
          ["duration, s", ofImport(({ seconds }) => seconds)],
          ["keystroke, median ms", ofImport(({ delaysMs }) => quantile(delaysMs, 0.5))],
          ["keystroke, 99th percentile ms", keystrokeMs],
          ["peak memory of the command, MB", ofImport(({ commandMB }) => commandMB)],
          ["peak memory of the peer, MB", ofImport(({ peerMB }) => peerMB)],
        ],
      },
      { title: RUNS_TABLE, head: ["work", "Yarrow", "CouchDB"], rows: workOfRuns },
    ],
    checks: [
      ...work.flatMap(([title, , , ratio, goal]) => (other ? [atMost(title, ratio!, goal, "times CouchDB")] : [])),
      ...memory.map(([server, found, , goal]) => atMost(`memory ${server}`, found, goal, "MB")),
      atMost("keystrokes during the import, 99th percentile", keystrokeMs, GOALS.keystrokeMs, "ms"),
    ],
  };
}

async function runOnce(options: BackendOptions): Promise<Run> {
  let imported!: Imported;
  const own = await measure(options, startYarrow, async (server, pumps) => {
    imported = await importWhileTyping(server, `${server.data}.csv`, pumps);
  });
  const other = hasCouchDb() ? await measure(options, startCouchDb, createInBulk) : undefined;
  return { own, other, imported };
}

function medianFigures(runs: readonly Figures[]): Figures {
  const middle = (figure: (run: Figures) => number): number => median(runs.map(figure));
  const ms = WORK.map(({ key }) => [key, middle((run) => run.ms[key])]);
  return {
    name: runs[0]!.name,
    ms: Object.fromEntries(ms) as Figures["ms"],
    plainMB: middle((run) => run.plainMB),
    indexedMB: middle((run) => run.indexedMB),
  };
}

/** Throws if a server gives a wrong answer. `load` fills the large table, which has a server of its own. */
async function measure<Server extends RecordServer>(
  { records, large, progress }: BackendOptions,
  start: (folder: string) => Promise<Server>,
  load: (server: Server, pumps: readonly Pump[]) => Promise<void>,
): Promise<Figures> {
  await using scratch = await makeScratch("backend");
  await using server = await start(scratch.inside("first"));
  const all = makePumps(2 * records);
  const pumps = all.slice(0, records);
  const perRecord = async (title: string, work: () => Promise<unknown>, pids = [server.pid()]): Promise<number> => {
    progress.say(`${server.name}: ${title}`);
    return (await processorMsOf(pids, work)) / records;
  };
  const changeAll = (status: string): Promise<void> => onAllConnections(pumps, (pump) => server.change(pump, status));
  const fillSecond = async (): Promise<number> => {
    await using second = await server.startSecond(scratch.inside("second"));
    return await perRecord("fill a second server", () => second.fill(), [server.pid(), second.pid()]);
  };
  await untilIdle([server.pid()]);
  const create = await perRecord("create", () => onAllConnections(pumps, (pump) => server.create(pump)));
  const change = await perRecord("change", () => changeAll("worn"));
  const read = await perRecord("read", () =>
    onAllConnections(pumps, async ({ name }) => assert.equal((await server.read(name))["status"], "worn")),
  );
  const list = await perRecord("list", async () => assert.equal(await server.list(), records));
  const fill = await fillSecond();
  const bulk = await perRecord("create in bulk", () => createInBulk(server, all.slice(records)));
  const plainMB = peakMB(server.pid());
  const bulkChange = await perRecord("change in bulk", async () => {
    for (const batch of batchesOf(all.slice(records), BATCH)) await server.changeAll(batch, "worn");
    assert.equal((await server.read(all.at(-1)!.name))["status"], "worn");
  });
  progress.say(`${server.name}: find`);
  await server.index();
  const find = await measureFind(server, all);
  // Yarrow restarts to add an index, and its memory must include that of writing.
  await changeAll("repaired");
  const indexedMB = peakMB(server.pid());
  await expectFound(server, all[0]!);
  await untilIdle([server.pid()]);
  const bulkIndexed = await perRecord("create in bulk with an index", async () => {
    const more = makePumps(records, all.length);
    await createInBulk(server, more);
    await expectFound(server, more.at(-1)!);
  });

  progress.say(`${server.name}: load ${large} records`);
  await using largeServer = await start(scratch.inside("large"));
  const many = makePumps(large);
  await load(largeServer, many);
  progress.say(`${server.name}: find among ${large} records`);
  await untilIdle([largeServer.pid()]);
  const index = (await largeServer.index()) / large;
  const findLarge = await measureFind(largeServer, many);
  const ms = { create, change, read, list, fill, bulk, bulkChange, index, bulkIndexed, find, findLarge };
  return { name: server.name, ms, plainMB, indexedMB };
}

async function createInBulk(server: RecordServer, pumps: readonly Pump[]): Promise<void> {
  for (const batch of batchesOf(pumps, BATCH)) await server.createAll(batch);
}

/** Processor time per query. */
async function measureFind(server: RecordServer, pumps: readonly Pump[]): Promise<number> {
  const wanted = pumps.filter((_, index) => index % Math.ceil(pumps.length / QUERIES_MAX) === 0);
  const find = (pump: Pump): Promise<void> => expectFound(server, pump);
  return (await processorMsOf([server.pid()], () => onAllConnections(wanted, find))) / wanted.length;
}

/** Both servers bring their index up to date before they answer. */
async function expectFound(server: RecordServer, { name, value }: Pump): Promise<void> {
  assert.deepEqual(await server.find(value["serial"] as string), [name]);
}

export function atMost(what: string, found: number, goal: number, unit: string): Check {
  return { name: `${what}: at most ${goal} ${unit}`, good: found <= goal, found: `${formatCell(found)} ${unit}` };
}
