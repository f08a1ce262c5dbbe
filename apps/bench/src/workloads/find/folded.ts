/** What an order without case and accents costs, beside the order by code point, at a peer and on a device. */
import assert from "node:assert/strict";
import { connect } from "@yarrow/client";
import { collection } from "@yarrow/client/collection";
import { atMost } from "../backend/backend.ts";
import { BATCH, WAIT_MS, askAt } from "../backend/server.ts";
import { processorMsOf, untilIdle } from "../backend/usage.ts";
import { newCredentials } from "../../servers/credentials.ts";
import { PeerProcess, freePort } from "../../servers/processes.ts";
import type { Progress } from "../../output/progress.ts";
import { batchesOf } from "../records/dataset.ts";
import type { Result } from "../../output/results.ts";
import { makeScratch } from "../../scratch.ts";
import { median } from "../../measuring/statistics.ts";
import { waitUntil } from "../../waiting.ts";

export interface FoldOptions {
  readonly records: number;
  /** How often the two orders take turns. */
  readonly runs: number;
  readonly progress: Progress;
}

/** Resolves to the processor time of one piece of work in ms. */
type Measure = (fold: boolean) => Promise<number>;

const PREFIX = "customers/";
const PAGE = 100;
const RATIO_MAX = 1.3;
/** How many pages and lists one run has, so that it lasts for many ticks of the kernel's clock. */
const REPEATS = { indexed: 500, scanned: 20, lists: 20 } as const;
const FIRST_NAMES = ["Anna", "Émile", "João", "Li", "Mohammed", "Nguyễn", "Søren", "Zoë", "Дмитрий", "William"];
const SYLLABLES = ["Al", "ber", "de ", "Öz", "van ", "Mc", "ski", "ñez", "son", "Ma", "ri", "ко", "ton"];

export async function runFold({ records, runs, progress }: FoldOptions): Promise<Result> {
  await using scratch = await makeScratch("fold");
  const { publicKey, token } = newCredentials(scratch.inside("."), `${PREFIX}*`);
  const port = await freePort();
  const words = ["--auth", publicKey, "--user-documents", String(records)];
  const indexes = ["--index", "indexed", "--folded-index", "indexed"];
  const peer = await PeerProcess.start({ data: scratch.inside("peer"), port, words: [...words, ...indexes] });
  await using _running = { [Symbol.asyncDispose]: () => peer.kill() };
  const ask = askAt(port, `Bearer ${token}`);
  progress.say(`writing ${records} records`);
  for (const batch of batchesOf(makeCustomers(records), BATCH))
    await ask("POST", `/records?prefix=${PREFIX}`, { records: batch });

  const pagesBy =
    (sort: "indexed" | "scanned"): Measure =>
    async (fold) => {
      await untilIdle([peer.pid]);
      const ms = await processorMsOf([peer.pid], async () => {
        let after: string | null = null;
        for (let page = 0; page < REPEATS[sort]; page++) {
          // A peer would reuse its answer to an equal request, so each pass has pages of another size.
          const limit = PAGE - Math.floor((page * PAGE) / records);
          const body: object = { sort, fold, limit, after: after ?? undefined, timeoutMs: 60_000 };
          after = (await ask<{ next: string | null }>("POST", `/records/find?prefix=${PREFIX}`, body)).next;
        }
      });
      return ms / REPEATS[sort];
    };
  progress.say("reading pages");
  const rows: [work: string, plainMs: number, foldedMs: number][] = [
    [`a page of ${PAGE} with an index`, ...(await inTurns(pagesBy("indexed"), runs))],
    [`a page of ${PAGE} without an index`, ...(await inTurns(pagesBy("scanned"), runs))],
  ];
  progress.say("sorting on a device");
  rows.push(["opening a sorted list on a device", ...(await measureDevice(peer.url, token, records, runs))]);
  return {
    workload: "fold",
    summary: `${records} records that have only a person's name`,
    notes: [],
    options: { records, runs },
    tables: [{ title: "Processor time in ms", head: ["work", "by code point", "with fold"], rows }],
    checks: rows.map(([work, plainMs, foldedMs]) => atMost(work, foldedMs / plainMs, RATIO_MAX, "times without fold")),
  };
}

/** The records are small, so that the cost of reading them does not hide that of the order. */
function makeCustomers(count: number): { name: string; value: object }[] {
  return Array.from({ length: count }, (_, index) => {
    const mixed = index * 7_919;
    const syllables = [0, 1, 2, 3].map(
      (at) => SYLLABLES[Math.floor(mixed / SYLLABLES.length ** at) % SYLLABLES.length],
    );
    const person = `${syllables.join("")}, ${FIRST_NAMES[index % FIRST_NAMES.length]}`;
    return { name: PREFIX + String(index).padStart(7, "0"), value: { indexed: person, scanned: person } };
  });
}

/** Resolves to the medians without and with `fold`. They take turns after a warm-up, so a busy machine affects both. */
async function inTurns(measure: Measure, runs: number): Promise<[number, number]> {
  const plain: number[] = [];
  const folded: number[] = [];
  for (let run = 0; run <= runs; run++) {
    plain.push(await measure(false));
    folded.push(await measure(true));
  }
  return [median(plain.slice(1)), median(folded.slice(1))];
}

/** The records are already on the device, so a list only copies and sorts them. */
async function measureDevice(url: string, token: string, count: number, runs: number): Promise<[number, number]> {
  const client = connect({ peers: [url], token });
  using _open = { [Symbol.dispose]: () => client.close() };
  const all = collection(client, PREFIX);
  await waitUntil(() => all.state.loaded, { timeoutMs: WAIT_MS, describe: () => "the first load" });
  return await inTurns(async (fold) => {
    const before = process.cpuUsage();
    for (let list = 0; list < REPEATS.lists; list++) {
      const sorted = collection(client, PREFIX, { sort: "scanned", fold });
      assert.equal(sorted.state.records.length, count);
      sorted.close();
    }
    const { user, system } = process.cpuUsage(before);
    return (user + system) / 1_000 / REPEATS.lists;
  }, runs);
}
