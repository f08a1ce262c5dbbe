/**
 * The processor time of a device's store: a collection in Node.js on SQLite, and in Chromium on IndexedDB. It counts all
 * processes of the device, from a loaded program until they are idle again.
 */
import { fork } from "node:child_process";
import { once } from "node:events";
import { processorSeconds } from "../../measuring/processor-time.ts";
import type { Progress } from "../../output/progress.ts";
import { tableOfSizes } from "../../output/results.ts";
import type { Check, Point, Result } from "../../output/results.ts";
import { makeScratch } from "../../scratch.ts";
import { CountingProxy } from "../size/counting-proxy.ts";
import { pause, waitUntil } from "../../waiting.ts";
import { RECORD_BYTES, makePumps } from "./dataset.ts";
import { bundlePage, pageFile, startDevice } from "./page.ts";
import type { Device } from "./page.ts";
import { startYarrow } from "./yarrow.ts";

export interface StoresOptions {
  readonly records: readonly number[];
  readonly progress: Progress;
}

/** A started device: its processor seconds so far, and a call that loads the collection and counts its records. */
interface Running {
  seconds(): Promise<number>;
  load(): Promise<unknown>;
}

const STEPS = ["storing", "reopening"] as const;
/** A device is idle when it uses at most `IDLE_SECONDS` in `IDLE_MS`. */
const [IDLE_MS, IDLE_SECONDS] = [1_000, 0.025];
const IDLE_TIMEOUT_MS = 300_000;
/** How much faster than the number of records the time may grow. */
const GROWTH_MAX = 1.2;

export async function runStores({ records, progress }: StoresOptions): Promise<Result> {
  const points: Point[] = [];
  for (const count of records) points.push(await measure(count, progress));
  return {
    workload: "stores",
    summary: `a first sync and an offline start with records of ${RECORD_BYTES} bytes, in processor seconds`,
    options: { records, recordBytes: RECORD_BYTES },
    tables: [tableOfSizes("records", records, points)],
    checks: STEPS.flatMap((step) => judge(step, records, points)),
  };
}

async function measure(count: number, progress: Progress): Promise<Point> {
  await using scratch = await makeScratch("stores");
  progress.say(`writing ${count} records`);
  await using servers = await startYarrow(scratch.inside("servers"), makePumps(count));
  await using proxy = await CountingProxy.start(servers.ports[0]);
  await using device = await startDevice(scratch.inside("profile"), await bundlePage("stores.js"));
  const settings = servers.settings(0, new URL(proxy.url).host);
  const point: Record<string, number> = {};
  for (const step of STEPS) {
    progress.say(`${step} ${count} records`);
    proxy.blocked = step === "reopening";
    point[`${step}, SQLite`] = await inNode(scratch.inside("device.db"), settings, count);
    point[`${step}, IndexedDB`] = await inChromium(device, settings, count);
  }
  return point;
}

async function inNode(file: string, settings: object, count: number): Promise<number> {
  const child = fork(pageFile("stores-node.js"), [file]);
  const ended = once(child, "exit");
  const answer = async (): Promise<unknown> => (await Promise.race([once(child, "message"), ended]))[0];
  try {
    await answer();
    const load = (): Promise<unknown> => (child.send(settings), answer());
    return await secondsToLoad({ seconds: () => Promise.resolve(processorSeconds(child.pid!)), load }, count);
  } finally {
    child.kill("SIGKILL");
    await ended;
  }
}

/** The processor seconds in which a device with `pages/stores.js` loads its records. */
export function inChromium(device: Device, settings: object, count: number): Promise<number> {
  return device.open(async (page, browser) => {
    const session = await browser.browser()!.newBrowserCDPSession();
    // A process that has ended still counts.
    const byProcess = new Map<number, number>();
    const seconds = async (): Promise<number> => {
      for (const { id, cpuTime } of (await session.send("SystemInfo.getProcessInfo")).processInfo)
        byProcess.set(id, cpuTime);
      return [...byProcess.values()].reduce((sum, own) => sum + own, 0);
    };
    return secondsToLoad({ seconds, load: () => page.evaluate(`loadRecords(${JSON.stringify(settings)})`) }, count);
  });
}

async function secondsToLoad(device: Running, count: number): Promise<number> {
  const before = await secondsWhenIdle(device);
  const loaded = await device.load();
  if (loaded !== count) throw new Error(`The device has loaded ${String(loaded)} of ${count} records.`);
  return (await secondsWhenIdle(device)) - before;
}

async function secondsWhenIdle(device: Running): Promise<number> {
  let seconds = 0;
  const isIdle = async (): Promise<boolean> => {
    seconds = await device.seconds();
    await pause(IDLE_MS);
    return (await device.seconds()) - seconds <= IDLE_SECONDS;
  };
  await waitUntil(isIdle, { timeoutMs: IDLE_TIMEOUT_MS });
  return seconds;
}

function judge(step: string, records: readonly number[], points: readonly Point[]): Check[] {
  const own = (index: number): number => points[index]![`${step}, SQLite`]!;
  return records.map((count, index) => {
    const [base, most, of] = index
      ? [own(0), (GROWTH_MAX * count) / records[0]!, `that of ${records[0]}`]
      : [points[0]![`${step}, IndexedDB`]!, 1, "that of IndexedDB"];
    const ratio = own(index) / base;
    const name = `${step} ${count} records in SQLite: at most ${most} times ${of}`;
    return { name, good: ratio <= most, found: `${ratio.toFixed(2)} times` };
  });
}
