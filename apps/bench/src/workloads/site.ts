/** Measures the everyday work of a site at several numbers of records, to show which costs grow with them. */
import assert from "node:assert/strict";
import { statSync } from "node:fs";
import { readFile, rm } from "node:fs/promises";
import { join } from "node:path";
import { connect } from "@yarrow/client";
import { collection } from "@yarrow/client/collection";
import { atMost } from "./backend/backend.ts";
import { type Ask, BATCH, WAIT_MS, askAt } from "./backend/server.ts";
import { peakMB } from "./backend/usage.ts";
import { newCredentials } from "../servers/credentials.ts";
import { PeerSet } from "../servers/peer-set.ts";
import { type PeerProcess, freePort, rootsEqual } from "../servers/processes.ts";
import { processorSeconds } from "../measuring/processor-time.ts";
import type { Progress } from "../output/progress.ts";
import { RECORD_BYTES, makePumps } from "./records/dataset.ts";
import { type Point, type Result, tableOfSizes } from "../output/results.ts";
import { quantile } from "../measuring/statistics.ts";
import { formatCell } from "../output/table.ts";
import { waitUntil } from "../waiting.ts";

export interface SiteOptions {
  readonly records: readonly number[];
  readonly progress: Progress;
}

interface Site {
  readonly set: PeerSet;
  readonly peer: PeerProcess;
  readonly token: string;
  readonly ask: Ask;
}

/** The indexed field. Its values are unique, and ascend with the names. */
const FIELD = "inspectedAt";
const REQUESTS = 100;
const SELECTED = 1_000;
const START = "start, CPU seconds";
/** The goal for a start at the largest size, as a multiple of one at the smallest. */
const START_GROWTH_MAX = 1.5;

export async function runSite({ records, progress }: SiteOptions): Promise<Result> {
  await using set = await PeerSet.make("site");
  const { publicKey, token } = newCredentials(set.scratch.inside("."), "*");
  const adminPort = await freePort();
  const words = ["--auth", publicKey, "--index", FIELD, "--admin", `127.0.0.1:${adminPort}`];
  const peer = await set.add("site", { discovery: false, words });
  // A user may not create so many documents so quickly.
  const adminToken = await readFile(join(peer.options.data, "admin.token"), "utf8");
  const site = { set, peer, token, ask: askAt(adminPort, `Bearer ${adminToken.trim()}`) };
  const sizes = records.toSorted((a, b) => a - b);
  const points: Point[] = [];
  for (const [index, count] of sizes.entries()) {
    for (let first = sizes[index - 1] ?? 0; first < count; first += BATCH) {
      progress.at(first, count, `creating ${formatCell(count)} records`);
      await site.ask("POST", "/records", { records: makePumps(Math.min(BATCH, count - first), first) });
    }
    await waitUntil(() => find(site, count - 1).then(() => true), { timeoutMs: WAIT_MS, describe: () => "the index" });
    progress.say(`working with ${formatCell(count)} records`);
    points.push(await measure(site, count));
  }
  const growth = points.at(-1)![START]! / points[0]![START]!;
  return {
    workload: "site",
    summary: `one peer with records of ${RECORD_BYTES} bytes and one index`,
    options: { records: sizes, recordBytes: RECORD_BYTES, requests: REQUESTS, selected: SELECTED },
    tables: [tableOfSizes("records", sizes, points)],
    checks: [atMost(`a start with ${formatCell(sizes.at(-1))} records`, growth, START_GROWTH_MAX, "times the first")],
  };
}

/** Throws if the peer gives a wrong answer. */
async function measure(site: Site, count: number): Promise<Point> {
  const { set, peer, ask } = site;
  const backup = set.scratch.inside("backup");
  const bytesOf = (file: string): number =>
    statSync(join(peer.options.data, file), { throwIfNoEntry: false })?.size ?? 0;
  const sizeMB = (database: string): number => (bytesOf(database) + bytesOf(`${database}-wal`)) / 1e6;
  const write = (index: number): Promise<unknown> =>
    ask("PATCH", `/documents/${makePumps(1, index)[0]!.name}?root=data&shared=true`, { status: crypto.randomUUID() });
  await peer.stop();
  const point = {
    "replica on disk, MB": sizeMB("yarrow.db"),
    "projection and index on disk, MB": sizeMB("query.db"),
    "start, seconds": await secondsOf(() => peer.restart()),
    [START]: processorSeconds(peer.pid),
    "change one field, median ms": await medianMs(count, write),
    "find by a field, median ms": await medianMs(count, (index) => find(site, index)),
    "load a device's selection, seconds": await secondsOf(() => select(site, count)),
    "peak memory until then, MB": peakMB(peer.pid),
    "backup, seconds": await secondsOf(() => run(peer, "backup", backup)),
    "verify, seconds": await secondsOf(() => run(peer, "verify", "--allow-missing", "--timeout", "10m")),
    "initial sync of a new peer, seconds": await secondsOf(async () => {
      await using second = await set.add("second", { peers: [peer.url] });
      await rootsEqual([peer, second], WAIT_MS);
    }),
  };
  for (const path of [backup, set.scratch.inside("second")]) await rm(path, { recursive: true });
  return point;
}

async function find({ ask }: Site, index: number): Promise<void> {
  const { name, value } = makePumps(1, index)[0]!;
  const where = { [FIELD]: value[FIELD] };
  const { records } = await ask<{ records: { name: string }[] }>("POST", "/records/find?prefix=pumps/", { where });
  assert.equal(records.map((record) => record.name).join(), name);
}

/** Loads the newest records on a new device. */
async function select({ peer, token }: Site, count: number): Promise<void> {
  const wanted = Math.min(count, SELECTED);
  const from = makePumps(1, count - wanted)[0]!.value[FIELD] as string;
  const client = connect({ peers: [peer.url], token });
  try {
    const pumps = collection(client, "pumps/", { where: { [FIELD]: { $gte: from } } });
    await waitUntil(() => pumps.state.loaded, { timeoutMs: WAIT_MS, describe: () => "the selection" });
    assert.equal(pumps.state.records.length, wanted);
  } finally {
    client.close();
  }
}

async function run(peer: PeerProcess, ...words: string[]): Promise<void> {
  const { code, stdout, stderr } = await peer.runFor(WAIT_MS, ...words);
  if (code !== 0) throw new Error(`yarrow ${words[0]} failed: ${stdout}${stderr}`);
}

/** Sends one request at a time, for records that are spread over the whole site. */
async function medianMs(count: number, send: (index: number) => Promise<unknown>): Promise<number> {
  const seconds: number[] = [];
  for (let at = 0; at < REQUESTS; at++) seconds.push(await secondsOf(() => send(Math.floor((at * count) / REQUESTS))));
  seconds.sort((a, b) => a - b);
  return 1_000 * quantile(seconds, 0.5);
}

async function secondsOf(work: () => Promise<unknown>): Promise<number> {
  const startedMs = performance.now();
  await work();
  return (performance.now() - startedMs) / 1_000;
}
