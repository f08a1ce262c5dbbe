/** Measures how much longer the close of an ephemeral peer takes than an ordinary one, beside a writer that stays busy. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { createPeer } from "@yarrow/core";
import type { Peer } from "@yarrow/core";
import { atMost } from "./backend/backend.ts";
import { PeerProcess, freePort } from "../servers/processes.ts";
import type { Progress } from "../output/progress.ts";
import type { Result } from "../output/results.ts";
import { makeScratch } from "../scratch.ts";
import { median } from "../measuring/statistics.ts";
import { pause } from "../waiting.ts";

export interface DepartureOptions {
  readonly records: readonly number[];
  readonly runs: number;
  readonly progress: Progress;
}

interface Closes {
  readonly ordinaryMs: number[];
  readonly ephemeralMs: number[];
}

const CLUSTER = "departure";
const BATCH_RECORDS = 1_000;
const LAST_RECORDS = 100;
/** Clients that patch records at the staying writer, each without a pause. */
const PATCHERS = 4;
const WARM_UP_MS = 2_000;

export async function runDeparture({ records, runs, progress }: DepartureOptions): Promise<Result> {
  const rows: [records: number, ordinaryMs: number, ephemeralMs: number, slowestMs: number][] = [];
  for (const count of records) {
    progress.say(`${count} records`);
    const { ordinaryMs, ephemeralMs } = await measure(count, runs);
    rows.push([count, median(ordinaryMs), median(ephemeralMs), Math.max(...ephemeralMs)]);
  }
  return {
    workload: "departure",
    summary: `${runs} closes of each kind right after ${LAST_RECORDS} writes, while ${PATCHERS} clients patch at the other peer`,
    notes: [],
    options: { records, runs },
    tables: [{ title: "Close", head: ["records", "ordinary, ms", "ephemeral, ms", "slowest ephemeral, ms"], rows }],
    checks: rows.map(([count, ordinaryMs, ephemeralMs]) =>
      atMost(`the hand-over with ${count} records`, ephemeralMs - ordinaryMs, 1_000, "ms more"),
    ),
  };
}

async function measure(records: number, runs: number): Promise<Closes> {
  await using scratch = await makeScratch("departure");
  const data = scratch.inside("writer");
  await fill(data, records);
  await using writer = await PeerProcess.start({ data, port: await freePort(), cluster: CLUSTER });
  const documents = `${writer.adminUrl}/documents`;
  const authorization = `Bearer ${readFileSync(join(data, "admin.token"), "utf8").trim()}`;
  const closes: Closes = { ordinaryMs: [], ephemeralMs: [] };
  for (let run = 0; run < 2 * runs; run++) {
    const ephemeral = run % 2 === 0;
    const options = { cluster: CLUSTER, peers: [writer.url], ephemeral, log: () => undefined };
    await using disk = await makeScratch("instance");
    await using peer = await createPeer({ data: disk.path, ...options });
    await peer.ready();
    const load = new AbortController();
    const patching = Promise.all(
      Array.from({ length: PATCHERS }, () => patch(documents, authorization, records, load.signal)),
    );
    await pause(WARM_UP_MS);
    await write(peer, `last-${run}/`, 0, LAST_RECORDS);
    const startedMs = performance.now();
    await peer.close().finally(() => load.abort());
    closes[ephemeral ? "ephemeralMs" : "ordinaryMs"].push(performance.now() - startedMs);
    await patching;
    if (ephemeral) assert.equal((await fetch(`${documents}/last-${run}/${LAST_RECORDS - 1}`)).status, 200);
  }
  return closes;
}

async function fill(data: string, records: number): Promise<void> {
  await using peer = await createPeer({ data, cluster: CLUSTER, log: () => undefined });
  for (let from = 0; from < records; from += BATCH_RECORDS)
    await write(peer, "items/", from, Math.min(BATCH_RECORDS, records - from));
}

async function write(peer: Peer, prefix: string, from: number, count: number): Promise<void> {
  await peer.writeRecords(Array.from({ length: count }, (_, at) => ({ name: prefix + (from + at), value: { at } })));
}

async function patch(documents: string, authorization: string, records: number, stop: AbortSignal): Promise<void> {
  while (!stop.aborted) {
    const response = await fetch(
      `${documents}/items/${Math.floor(Math.random() * records)}?format=json&overwrite=true`,
      {
        method: "PUT",
        headers: { authorization, "content-type": "application/json" },
        body: JSON.stringify({ at: Math.random() }),
      },
    );
    assert.equal(response.status, 200, await response.text());
  }
}
