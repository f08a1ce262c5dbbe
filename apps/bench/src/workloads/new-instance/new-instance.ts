/**
 * Measures a deploy: an ephemeral instance starts empty beside a lasting writer at which a user types, and must answer a
 * search. This build uses the database transfer, and the other build an ordinary sync.
 */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { cpSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { builtCheckout } from "../against/checkout.ts";
import { atMost } from "../backend/backend.ts";
import { peakMB, untilIdle, usedMs } from "../backend/usage.ts";
import { withMemoryLimit } from "../../servers/memory-limit.ts";
import { BUILD, PeerProcess, freePort, rootsEqual } from "../../servers/processes.ts";
import type { Progress } from "../../output/progress.ts";
import type { Check, Result, Table } from "../../output/results.ts";
import { makeScratch } from "../../scratch.ts";
import { median, quantile } from "../../measuring/statistics.ts";
import { Typist } from "../../clients/typist.ts";
import { pause, waitUntil } from "../../waiting.ts";
import { INDEXED_FIELD, LAST_WORD, pagesOf, recordsOf } from "./data-sets.ts";
import type { DataSet } from "./data-sets.ts";

export interface NewInstanceOptions {
  readonly records: readonly number[];
  readonly pages: readonly number[];
  readonly runs: number;
  /** The memory limit of each peer, in MiB. */
  readonly memory?: number;
  /** A commit or a built checkout. Without it, this build is compared with its own sync. */
  readonly against?: string;
  readonly progress: Progress;
}

interface Way {
  readonly title: string;
  readonly build: string;
  readonly words: readonly string[];
  readonly memory: number | undefined;
}

interface Deploy {
  readonly processorSeconds: number;
  readonly seconds: number;
  readonly instanceMib: number;
  readonly writerMib: number;
  readonly keysMs: readonly number[];
}

const TIMEOUT_MS = 900_000;
const KEY_INTERVAL_MS = 50;
const TYPIST_RATIO_MAX = 1.2;
const MB_PER_MIB = 2 ** 20 / 1e6;

export async function runNewInstance({ progress, ...options }: NewInstanceOptions): Promise<Result> {
  const { records, pages, runs, memory, against } = options;
  await using scratch = await makeScratch("new-instance");
  const other = against === undefined ? BUILD : await builtCheckout(against, scratch.inside("other"), progress);
  const sync: Way = { title: "sync", build: other, words: [], memory };
  const transfer: Way = { title: "transfer", build: BUILD, words: ["--database-transfer"], memory };
  const rows: Table["rows"][number][] = [];
  const checks: Check[] = [];
  const sets = [...records.filter(Boolean).map(recordsOf), ...pages.filter(Boolean).map(pagesOf)];
  for (const set of sets) {
    await using filled = await makeScratch("writer");
    progress.say(`writing ${set.title}`);
    await fill(filled.path, set, sync);
    const synced: Deploy[] = [];
    const transferred: Deploy[] = [];
    for (let run = 1; run <= runs; run++) {
      progress.say(`${set.title}, run ${run}`);
      transferred.push(await deploy(filled.path, transfer));
      synced.push(await deploy(filled.path, sync));
    }
    const before = summarise(synced);
    const after = summarise(transferred);
    rows.push([set.title, sync.title, ...Object.values(before)], [set.title, transfer.title, ...Object.values(after)]);
    checks.push(
      atMost(`processor time, ${set.title}`, after.processorSeconds / before.processorSeconds, set.ratioMax, "times"),
      atMost(`the typist's p99, ${set.title}`, after.keyP99Ms / before.keyP99Ms, TYPIST_RATIO_MAX, "times"),
    );
    if (memory !== undefined)
      checks.push(atMost(`memory, ${set.title}`, Math.max(after.instanceMib, after.writerMib), memory, "MiB"));
  }
  const head = ["data", "way", "processor s, both", "s", "instance MiB", "writer MiB", "keystroke p99 ms"];
  return {
    workload: "new-instance",
    summary: `the median of ${runs} starts of an empty ephemeral peer, until it is ready and a search answers`,
    notes: [],
    options,
    tables: [{ title: "New instance", head, rows }],
    checks,
  };
}

function summarise(deploys: readonly Deploy[]): Omit<Deploy, "keysMs"> & { readonly keyP99Ms: number } {
  const keysMs = deploys.flatMap((one) => one.keysMs).toSorted((a, b) => a - b);
  return {
    processorSeconds: median(deploys.map((one) => one.processorSeconds)),
    seconds: median(deploys.map((one) => one.seconds)),
    instanceMib: Math.max(...deploys.map((one) => one.instanceMib)),
    writerMib: Math.max(...deploys.map((one) => one.writerMib)),
    keyP99Ms: quantile(keysMs, 0.99),
  };
}

/** The older build writes the folder, so that both can open it. */
async function fill(data: string, set: DataSet, way: Way): Promise<void> {
  await using peer = await start(data, { ...way, memory: undefined });
  const authorization = `Bearer ${readFileSync(join(data, "admin.token"), "utf8").trim()}`;
  await set.write(async (path, type, body) => {
    const headers = { authorization, "content-type": type };
    const response = await fetch(`${peer.adminUrl}${path}`, { method: "POST", headers, body });
    assert.ok(response.ok, await response.text());
  });
  await searchAnswers(peer);
  await untilIdle([peer.pid]);
  await peer.stop();
}

async function deploy(filled: string, way: Way): Promise<Deploy> {
  await using scratch = await makeScratch("deploy");
  cpSync(filled, scratch.inside("writer"), { recursive: true });
  // Otherwise the typist would wait for the disk to write this copy, and to free the folders of the last run.
  execFileSync("sync", ["--file-system", scratch.path]);
  await using writer = await start(scratch.inside("writer"), way);
  await searchAnswers(writer);
  await using typist = await Typist.open(writer.url, "notes/typed");
  await typist.write(1, 1);
  await untilIdle([writer.pid]);
  const stop = new AbortController();
  const typing = type(typist, stop.signal);
  const writerBeforeMs = usedMs([writer.pid]);
  const startedMs = performance.now();
  await using instance = await start(scratch.inside("instance"), way, ["--ephemeral", "--peer", writer.url]);
  const readyz = `${instance.url.replace("ws", "http")}/readyz`;
  await poll(async () => (await fetch(readyz)).ok);
  await searchAnswers(instance);
  const figures = {
    processorSeconds: (usedMs([instance.pid, writer.pid]) - writerBeforeMs) / 1_000,
    seconds: (performance.now() - startedMs) / 1_000,
    instanceMib: peakMB(instance.pid) / MB_PER_MIB,
    writerMib: peakMB(writer.pid) / MB_PER_MIB,
  };
  stop.abort();
  const keysMs = await typing;
  await rootsEqual([writer, instance]);
  if (way.words.length > 0) assert.match(instance.stderrTail, /starting from a copy/u);
  return { ...figures, keysMs };
}

async function start(data: string, way: Way, words: readonly string[] = []): Promise<PeerProcess> {
  return PeerProcess.start({
    data,
    port: await freePort(),
    cluster: "new-instance",
    program: { path: join(way.build, "apps/peer/bin/yarrow.js") },
    words: ["--index", INDEXED_FIELD, ...way.words, ...words],
    ...(way.memory === undefined ? {} : withMemoryLimit(way.memory)),
  });
}

/** Resolves to the time until each keystroke was acknowledged. */
async function type(typist: Typist, stop: AbortSignal): Promise<number[]> {
  const keysMs: number[] = [];
  while (!stop.aborted) {
    const sentMs = performance.now();
    await typist.write(1, 1);
    keysMs.push(performance.now() - sentMs);
    await pause(KEY_INTERVAL_MS);
  }
  return keysMs;
}

function searchAnswers(peer: PeerProcess): Promise<void> {
  return poll(async () => {
    const { results } = JSON.parse(await peer.admin(`/search?q=${LAST_WORD}`)) as { results: unknown[] };
    return results.length === 1;
  });
}

/** Each request costs the peer processor time, so they are few. */
function poll(condition: () => Promise<boolean>): Promise<void> {
  return waitUntil(async () => (await condition()) || pause(200).then(() => false), { timeoutMs: TIMEOUT_MS });
}
