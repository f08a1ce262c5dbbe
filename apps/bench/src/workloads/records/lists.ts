/**
 * What open lists cost a device in Chromium: several at once, a sorted one, a selection that records keep leaving, and
 * loading. It can run another build's client beside this one's, against the same peers.
 */
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { CDPSession } from "playwright-core";
import { builtCheckout } from "../against/checkout.ts";
import { BUILD } from "../../servers/processes.ts";
import type { Progress } from "../../output/progress.ts";
import type { Check, Point, Result } from "../../output/results.ts";
import { makeScratch } from "../../scratch.ts";
import { CountingProxy } from "../size/counting-proxy.ts";
import { median } from "../../measuring/statistics.ts";
import { makePumps } from "./dataset.ts";
import { bundleFile, pageFile, startDevice } from "./page.ts";
import type { Device } from "./page.ts";
import { inChromium } from "./stores.ts";
import { startYarrow } from "./yarrow.ts";

export interface ListsOptions {
  /** A commit, or a checkout that is built. */
  readonly against?: string;
  /** The size of the sorted list, and the number of patches in the measurement of memory. A third of it is loaded. */
  readonly records: number;
  readonly patches: number;
  /** How often to measure loading and reopening. */
  readonly runs: number;
  readonly progress: Progress;
}

/** Calls a function of `pages/lists.js`. */
type Call = (name: string, ...given: unknown[]) => Promise<Point>;

/** How far apart two figures may be, and still count as equal. */
const EQUAL_MAX = 1.1;
const COUNTS = ["writes", "uploaded bytes", "transactions"];
const LOADING = "loading, processor s";
const REOPENING = "reopening, processor s";
const UNSORTED = "a patch in an unsorted list, processor ms";
const SORTED = "a patch in a sorted list, processor ms";
const HEAP_HALFWAY = "heap after half of the bills, MB";
const HEAP_AT_END = "heap after all bills, MB";

export async function runLists({ progress, against, ...options }: ListsOptions): Promise<Result> {
  const { records, patches, runs } = options;
  const loaded = Math.ceil(records / 3);
  await using scratch = await makeScratch("lists");
  const builds = [BUILD];
  if (against) builds.push(await builtCheckout(against, scratch.inside("other"), progress));
  progress.say(`loading ${loaded} records`);
  const loads = await measureLoading(builds, loaded, runs);
  await using servers = await startYarrow(scratch.inside("servers"), makePumps(records));
  const settings = servers.settings(0, `127.0.0.1:${servers.ports[0]}`);
  const points: Point[] = [];
  for (const [index, build] of builds.entries()) {
    progress.say(`patching records with ${build}`);
    const script = await bundleWith(build, "lists.js");
    points.push({
      ...(await onNewDevice(script, (device) => countWrites(device, settings, patches, 1))),
      ...(await onNewDevice(script, (device) => countWrites(device, settings, patches, 6))),
      ...(await onNewDevice(script, (device) => timePatches(device, settings, patches))),
      ...(await onNewDevice(script, (device) => weighBills(device, settings, records))),
      ...loads[index],
    });
  }
  const rows = Object.keys(points[0]!).map((what) => [what, ...points.map((point) => point[what])]);
  return {
    workload: "lists",
    summary: `${patches} patches, a list of ${records} records, ${records} patches of bills, and loading ${loaded} records`,
    options,
    tables: [{ title: "In Chromium", head: ["", "this build", ...(against ? [against] : [])], rows }],
    checks: judge(points[0]!, points[1]),
  };
}

/** The builds take turns, so that a busy machine affects them alike. */
async function measureLoading(builds: readonly string[], count: number, runs: number): Promise<Point[]> {
  await using scratch = await makeScratch("lists-loading");
  await using servers = await startYarrow(scratch.inside("servers"), makePumps(count));
  await using proxy = await CountingProxy.start(servers.ports[0]);
  const settings = servers.settings(0, new URL(proxy.url).host);
  const samples = builds.map((build) => ({ build, loading: [] as number[], reopening: [] as number[] }));
  for (let run = 0; run < runs; run++) {
    for (const { build, loading, reopening } of samples) {
      await onNewDevice(await bundleWith(build, "stores.js"), async (device) => {
        proxy.blocked = false;
        loading.push(await inChromium(device, settings, count));
        proxy.blocked = true;
        reopening.push(await inChromium(device, settings, count));
      });
    }
  }
  return samples.map(({ loading, reopening }) => ({ [LOADING]: median(loading), [REOPENING]: median(reopening) }));
}

/** The lists are the columns of a board. */
function countWrites(device: Device, settings: object, patches: number, lists: number): Promise<Point> {
  return inPage(device, async (call) => {
    const columns = Array.from({ length: lists }, (_, deck) => ({ where: { site: `Deck ${deck}` } }));
    const prefix = `pumps/board-${crypto.randomUUID()}/`;
    await call("openLists", settings, prefix, columns);
    await call("addCards", prefix, columns[0]!.where);
    const counts = await call("patchRecords", patches, true);
    return Object.fromEntries(COUNTS.map((what) => [`${what} with ${lists} open`, counts[what]!]));
  });
}

async function timePatches(device: Device, settings: object, patches: number): Promise<Point> {
  const time = (options: object): Promise<number> =>
    inPage(device, async (call, session) => {
      await call("openLists", settings, "pumps/0", [options]);
      // The first round warms up the compiler.
      await call("patchRecords", patches);
      await session.send("HeapProfiler.collectGarbage");
      await session.send("Performance.enable");
      const before = await threadMs(session);
      await call("patchRecords", patches);
      return ((await threadMs(session)) - before) / patches;
    });
  return { [UNSORTED]: await time({}), [SORTED]: await time({ sort: "-serial" }) };
}

function weighBills(device: Device, settings: object, patches: number): Promise<Point> {
  return inPage(device, async (call, session) => {
    const prefix = `pumps/bills-${crypto.randomUUID()}/`;
    await call("openLists", settings, prefix, [{ where: { status: "open" } }]);
    const payHalf = async (): Promise<number> => {
      await call("payBills", prefix, patches / 2);
      await session.send("HeapProfiler.collectGarbage");
      const { usedSize, backingStorageSize } = await session.send("Runtime.getHeapUsage");
      return (usedSize + backingStorageSize) / 1e6;
    };
    return { [HEAP_HALFWAY]: await payHalf(), [HEAP_AT_END]: await payHalf() };
  });
}

function judge(own: Point, other: Point | undefined): Check[] {
  const check = (what: string, most: number, of: string, base: number = own[of]!): Check => {
    const ratio = own[what]! / base;
    return { name: `${what}: at most ${most} times ${of}`, good: ratio <= most, found: `${ratio.toFixed(2)} times` };
  };
  return [
    ...COUNTS.map((what) => check(`${what} with 6 open`, EQUAL_MAX, `${what} with 1 open`)),
    check(SORTED, 2, UNSORTED),
    check(HEAP_AT_END, EQUAL_MAX, HEAP_HALFWAY),
    ...(other ? [LOADING, REOPENING].map((what) => check(what, EQUAL_MAX, "the other build's", other[what])) : []),
  ];
}

/** Bundles one of this checkout's pages with the client of `build`. */
async function bundleWith(build: string, page: string): Promise<string> {
  await using scratch = await makeScratch("lists-page");
  const source = await readFile(pageFile(page), "utf8");
  const pathOf = (_: string, entry = "index"): string =>
    JSON.stringify(join(build, "packages/client/dist", `${entry}.js`));
  await writeFile(scratch.inside(page), source.replaceAll(/"@yarrow\/client(\/\w+)?"/g, pathOf));
  return await bundleFile(scratch.inside(page));
}

async function onNewDevice<Value>(script: string, use: (device: Device) => Promise<Value>): Promise<Value> {
  await using scratch = await makeScratch("lists-device");
  await using device = await startDevice(scratch.inside("profile"), script);
  return await use(device);
}

function inPage<Value>(device: Device, use: (call: Call, session: CDPSession) => Promise<Value>): Promise<Value> {
  return device.open(async (page, browser) =>
    use((name, ...given) => page.evaluate(`${name}(...${JSON.stringify(given)})`), await browser.newCDPSession(page)),
  );
}

async function threadMs(session: CDPSession): Promise<number> {
  const { metrics } = await session.send("Performance.getMetrics");
  return metrics.find(({ name }) => name === "ThreadTime")!.value * 1000;
}
