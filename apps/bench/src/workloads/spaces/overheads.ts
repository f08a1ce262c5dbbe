/** Looks for needless work: each row measures a load beside one that should cost about as much. */
import { randomUUID } from "node:crypto";
import { atMost } from "../backend/backend.ts";
import { BATCH, WAIT_MS } from "../backend/server.ts";
import { PeerSet } from "../../servers/peer-set.ts";
import type { PeerProcess } from "../../servers/processes.ts";
import { processorSeconds } from "../../measuring/processor-time.ts";
import { type Progress, silent } from "../../output/progress.ts";
import { batchesOf } from "../records/dataset.ts";
import { residentMB } from "../../measuring/resident-memory.ts";
import type { Check, Result } from "../../output/results.ts";
import { slowDiskEnvironment } from "../../servers/slow-disk.ts";
import type { Cell } from "../../output/table.ts";
import { pause, waitUntil } from "../../waiting.ts";
import { Api, order, page } from "./api.ts";
import { spaceNames, startHost } from "./host.ts";
import { Writers } from "./writers.ts";

export interface OverheadsOptions {
  /** Names from {@link OVERHEADS}. Default: all. */
  readonly only?: readonly string[];
  readonly spaces: number;
  /** The number of records, and of Markdown reads. */
  readonly records: number;
  readonly progress?: Progress;
}

interface Pair {
  readonly cost: number;
  readonly reference: number;
}

interface Overhead {
  readonly title: string;
  readonly ratioMax: number;
  readonly measure: (set: PeerSet, options: OverheadsOptions) => Promise<Pair>;
}

export const OVERHEADS: Readonly<Record<string, Overhead>> = {
  writer: { title: "patches at a second writer, and at a follower, CPU ms", ratioMax: 1.5, measure: secondWriter },
  dismissed: { title: "patches after a dismissed conflict, and without, CPU ms", ratioMax: 1.2, measure: dismissed },
  syncs: { title: "busy spaces on a slow disk, and with 64 libuv threads, MB", ratioMax: 1.15, measure: slowSyncs },
  reads: { title: "Markdown from all spaces in turn, and from one, CPU ms", ratioMax: 1.2, measure: readsInTurn },
  pause: { title: "500 keys after a pause, and as the first job, CPU ms", ratioMax: 0.4, measure: afterPause },
};

/** Both loads take this many turns, after one that warms up the peers. */
const ROUNDS = 3;
/** Asking for the status more often would add to the measured time. */
const STATUS_INTERVAL_MS = 500;
const SLOW_SYNC_MS = 2;
const BUSY_SECONDS = 8;
/** A daemon has finished its own start by then. */
const START_MS = 8_000;
const PAUSE_MS = 40_000;

export async function runOverheads(options: OverheadsOptions): Promise<Result> {
  const names = Object.keys(OVERHEADS);
  const { only = names, spaces, records, progress = silent } = options;
  const unknown = only.find((name) => !names.includes(name));
  if (unknown !== undefined) throw new Error(`There is no row ${unknown}. The rows are: ${names.join(", ")}.`);
  const rows: Cell[][] = [];
  const checks: Check[] = [];
  for (const name of only) {
    const { title, ratioMax, measure } = OVERHEADS[name]!;
    progress.say(title);
    await using set = await PeerSet.make("overheads");
    const { cost, reference } = await measure(set, options);
    rows.push([title, cost, reference, cost / reference]);
    checks.push(atMost(name, cost / reference, ratioMax, "times"));
  }
  return {
    workload: "overheads",
    summary: `pairs of loads with ${spaces} spaces or ${records} records`,
    options: { spaces, records },
    tables: [{ title: "Overheads", head: ["loads", "first", "second", "ratio"], rows }],
    checks,
  };
}

async function secondWriter(set: PeerSet, { records }: OverheadsOptions): Promise<Pair> {
  const origin = await set.add("origin", { discovery: false });
  const writer = await set.add("writer", { discovery: false, peers: [origin.url] });
  const follower = await set.add("follower", { discovery: false, peers: [origin.url], role: "follower" });
  const patch = async (value: object): Promise<void> => {
    await patchAll(origin, "orders", records, value);
    await untilSettled(set.peers);
  };
  await patch(order(0));
  return inRounds(async (round) => {
    const patched = patch({ revision: round + 1 });
    const [cost, reference] = await Promise.all([costOf(writer, patched), costOf(follower, patched)]);
    return { cost, reference };
  });
}

async function dismissed(set: PeerSet, { records }: OverheadsOptions): Promise<Pair> {
  const office = await set.add("office");
  const shop = await set.add("shop", { peers: [office.url] });
  for (const folder of ["disputed", "calm"]) await patchAll(office, folder, records, order(0));
  await untilSettled(set.peers);
  await new Api(shop).ask("POST", "/links/pause");
  for (const folder of ["disputed", "calm"]) await patchAll(office, folder, records, { status: "paid" });
  await patchAll(shop, "disputed", records, { status: "cancelled" });
  await patchAll(shop, "calm", records, { article: "Pine shelf" });
  await new Api(shop).ask("POST", "/links/resume");
  await untilSettled(set.peers, records);
  await shop.stop();
  await new Api(office).ask("DELETE", "/conflicts?field=status");
  await untilSettled([office]);
  const patch = async (folder: string, round: number): Promise<void> => {
    await patchAll(office, folder, records, { revision: round + 1 });
    await untilSettled([office]);
  };
  return inRounds(async (round) => ({
    cost: await costOf(office, patch("disputed", round)),
    reference: await costOf(office, patch("calm", round)),
  }));
}

async function slowSyncs(set: PeerSet, { spaces }: OverheadsOptions): Promise<Pair> {
  const names = spaceNames(spaces);
  const slowDisk = slowDiskEnvironment(SLOW_SYNC_MS);
  const memoryWith = async (folder: string, env: Record<string, string>): Promise<number> => {
    await using host = await startHost(set, folder, names, { env: { ...slowDisk, ...env } });
    using writers = await Writers.open(names, host.url);
    await writers.saturate(BUSY_SECONDS);
    return residentMB(host.pid);
  };
  return { cost: await memoryWith("usual", {}), reference: await memoryWith("wide", { UV_THREADPOOL_SIZE: "64" }) };
}

async function readsInTurn(set: PeerSet, { spaces, records }: OverheadsOptions): Promise<Pair> {
  const names = spaceNames(spaces);
  const host = await startHost(set, "host", names);
  const api = new Api(host);
  const inAll = names.map((space) => `${space}/terms`);
  const inOne = names.map((space) => `${names[0]}/${space}`);
  for (const name of [...inAll, ...inOne]) await api.writeMarkdown(name, page(name));
  const read = async (pages: readonly string[]): Promise<void> => {
    for (let turn = 0; turn < records / ROUNDS; turn++) await api.readMarkdown(pages[turn % pages.length]!);
  };
  return inRounds(async () => ({ cost: await costOf(host, read(inAll)), reference: await costOf(host, read(inOne)) }));
}

async function afterPause(set: PeerSet): Promise<Pair> {
  const peer = await set.add("peer");
  const patch = (keys: number): Promise<void> => {
    const sales = Object.fromEntries(Array.from({ length: keys }, () => [randomUUID(), 1]));
    return new Api(peer).patch({ name: randomUUID(), value: { sales } });
  };
  await patch(1);
  await pause(START_MS);
  const reference = await costOf(peer, patch(500));
  await pause(PAUSE_MS);
  return { cost: await costOf(peer, patch(500)), reference };
}

async function inRounds(measure: (round: number) => Promise<Pair>): Promise<Pair> {
  await measure(0);
  const total = { cost: 0, reference: 0 };
  for (let round = 1; round <= ROUNDS; round++) {
    const { cost, reference } = await measure(round);
    total.cost += cost;
    total.reference += reference;
  }
  return total;
}

/** The peer's CPU ms from now until the work has ended. */
async function costOf({ pid }: PeerProcess, work: Promise<void>): Promise<number> {
  const before = processorSeconds(pid);
  await work;
  return 1_000 * (processorSeconds(pid) - before);
}

async function patchAll(peer: PeerProcess, folder: string, count: number, value: object): Promise<void> {
  const patches = Array.from({ length: count }, (_, at) => ({ name: `${folder}/${at}`, value }));
  for (const records of batchesOf(patches, BATCH)) await new Api(peer).ask("POST", "/records", { records });
}

/** Resolves when the peers are equal, have ended their searches, and list this many conflicts. */
async function untilSettled(peers: readonly PeerProcess[], conflicts = 0): Promise<void> {
  const isSettled = async (): Promise<boolean> => {
    await pause(STATUS_INTERVAL_MS);
    const statuses = await Promise.all(peers.map((peer) => peer.status()));
    const isSearching = statuses
      .flatMap(({ background = [] }) => background)
      .some((one) => one.startsWith("conflicts"));
    if (isSearching || statuses.some(({ filling }) => filling)) return false;
    return statuses.every((one) => one.root === statuses[0]!.root && one.conflicts === conflicts);
  };
  await waitUntil(isSettled, { timeoutMs: WAIT_MS, describe: () => `equal peers with ${conflicts} conflicts` });
}
