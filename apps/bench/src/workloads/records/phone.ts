/** What the client costs a phone, beside another build: the processor time of a JavaScript thread without a JIT compiler. */
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { builtCheckout } from "../against/checkout.ts";
import { atMost } from "../backend/backend.ts";
import { BUILD } from "../../servers/processes.ts";
import type { Progress } from "../../output/progress.ts";
import type { Check, Result } from "../../output/results.ts";
import { makeScratch } from "../../scratch.ts";
import { CountingProxy } from "../size/counting-proxy.ts";
import { RECORD_BYTES, makePumps } from "./dataset.ts";
import { pageFile } from "./page.ts";
import { startYarrow } from "./yarrow.ts";

export interface PhoneOptions {
  readonly records: readonly number[];
  readonly documents: number;
  readonly runs: number;
}

interface Cost {
  readonly ms: number;
  readonly longestMs: number;
  readonly statements: number;
  readonly bytesRead: number;
  readonly bytesSent: number;
}

interface Pair {
  readonly work: string;
  readonly own: Cost;
  readonly other: Cost;
}

/** One start of `phone-node.js`. Starts with the same `device` share a file. */
interface Start {
  readonly device: string;
  readonly step: "records" | "restart" | "sort" | "photo" | "documents" | "start";
  readonly isOnline?: boolean;
  readonly count?: number;
  readonly where?: object;
}

type Measure = (work: string, start: Start) => Promise<Pair>;

/** `--jitless` would also turn WebAssembly off, which the `fetch` of Node.js needs. */
const INTERPRETER = ["--no-turbofan", "--no-maglev", "--no-sparkplug", "--regexp-interpret-all"];
const START_TIMEOUT_MS = 600_000;
const SELECTED_EVERY = 50;
const PHOTO_BYTES = 5_000_000;
const FEW_DOCUMENTS = 10;
/** The ratios are meant for a comparison with release 0.8.0. */
const GOALS = { load: 0.5, reopen: 0.5, select: 0.33, taskMs: 100, start: 2, restartKB: 10 };
const TITLES: Record<keyof Cost, string> = {
  ms: "ms",
  longestMs: "longest task, ms",
  statements: "statements",
  bytesRead: "bytes read",
  bytesSent: "bytes sent",
};

export async function runPhone(commit: string, options: PhoneOptions, progress: Progress): Promise<Result> {
  await using scratch = await makeScratch("phone");
  const checkout = await builtCheckout(commit, scratch.inside("checkout"), progress);
  const pairs: Pair[] = [];
  const checks: Check[] = [];
  for (const [index, count] of options.records.entries()) {
    progress.say(`writing ${count} records`);
    const pumps = makePumps(count).map(({ name, value }, at) => {
      return { name, value: { ...value, status: at % SELECTED_EVERY ? "ok" : "due" } };
    });
    await using servers = await startYarrow(scratch.inside(`servers-${index}`), pumps);
    await using proxy = await CountingProxy.start(servers.ports[0]);
    const measure: Measure = async (work, start) => {
      progress.say(work);
      proxy.blocked = !start.isOnline;
      const settings = { ...servers.settings(0, new URL(proxy.url).host), ...start };
      const own: Cost[] = [];
      const other: Cost[] = [];
      for (let run = 0; run < options.runs; run++) {
        const file = scratch.inside(`${start.device}-${index}-${run}`);
        own.push(await runDevice(proxy, { ...settings, checkout: BUILD, file: `${file}-own.db` }));
        other.push(await runDevice(proxy, { ...settings, checkout, file: `${file}-other.db` }));
      }
      pairs.push({ work, own: medianOf(own), other: medianOf(other) });
      return pairs.at(-1)!;
    };
    checks.push(...(await checkRecords(measure, count)));
    if (index === 0) checks.push(await checkPhoto(measure), await checkStart(measure, options.documents));
  }
  const head = ["work", ...Object.values(TITLES).flatMap((title) => [title, "other"])];
  const fields = Object.keys(TITLES) as (keyof Cost)[];
  const rows = pairs.map(({ work, own, other }) => [work, ...fields.flatMap((field) => [own[field], other[field]])]);
  return {
    workload: "phone",
    summary: `the client on SQLite without a JIT compiler, beside ${commit}, with records of ${RECORD_BYTES} bytes`,
    options: { ...options, commit },
    tables: [{ title: "The JavaScript thread, in the median run", head, rows }],
    checks,
  };
}

async function checkRecords(measure: Measure, count: number): Promise<Check[]> {
  const all: Start = { device: "records", step: "records", count };
  const some = { ...all, where: { status: "due" }, count: Math.ceil(count / SELECTED_EVERY) };
  const load = await measure(`first load of ${count}`, { ...all, isOnline: true });
  const reopen = await measure(`reopening ${count}`, all);
  const select = await measure(`selecting ${some.count} of ${count}`, { ...some, isOnline: true });
  const again = await measure(`reopening ${some.count} of ${count}`, some);
  const restart = await measure(`restart with ${some.count} of ${count}`, { ...some, step: "restart", isOnline: true });
  const sort = await measure(`another sort of ${count}`, { ...all, step: "sort" });
  const compare = ({ work, own, other }: Pair, goal: number): Check =>
    atMost(work, own.ms / other.ms, goal, "times the other build");
  return [
    compare(load, GOALS.load),
    compare(reopen, GOALS.reopen),
    atMost(`${reopen.work}, longest task`, reopen.own.longestMs, GOALS.taskMs, "ms"),
    compare(select, GOALS.select),
    compare(again, GOALS.select),
    atMost(`${restart.work}, upload`, restart.own.bytesSent / 1_000, GOALS.restartKB, "KB"),
    atMost(`${sort.work}, longest task`, sort.own.longestMs, GOALS.taskMs, "ms"),
  ];
}

async function checkPhoto(measure: Measure): Promise<Check> {
  const { work, own } = await measure("a photo waits offline", { device: "photo", step: "photo", count: PHOTO_BYTES });
  return atMost(work, Math.floor(own.bytesRead / PHOTO_BYTES), 0, "reads");
}

async function checkStart(measure: Measure, documents: number): Promise<Check> {
  const startWith = async (device: string, count: number): Promise<Pair> => {
    await measure(`saving ${count} documents`, { device, step: "documents", count, isOnline: true });
    return measure(`start with ${count} documents`, { device, step: "start" });
  };
  const few = await startWith("few", FEW_DOCUMENTS);
  const many = await startWith("many", documents);
  return atMost(many.work, many.own.ms / few.own.ms, GOALS.start, `times that with ${FEW_DOCUMENTS}`);
}

async function runDevice(proxy: CountingProxy, settings: object): Promise<Cost> {
  const before = proxy.bytesIn;
  const words = [...INTERPRETER, pageFile("phone-node.js"), JSON.stringify(settings)];
  const { stdout } = await promisify(execFile)(process.execPath, words, { timeout: START_TIMEOUT_MS });
  return { ...(JSON.parse(stdout) as Cost), bytesSent: proxy.bytesIn - before };
}

function medianOf(costs: readonly Cost[]): Cost {
  return costs.toSorted((one, other) => one.ms - other.ms)[costs.length >> 1]!;
}
