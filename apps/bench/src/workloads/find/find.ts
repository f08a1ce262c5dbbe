/** What it costs to find, sort and delete records, beside CouchDB, and how that grows with the table. */
import assert from "node:assert/strict";
import { atMost } from "../backend/backend.ts";
import { BATCH } from "../backend/server.ts";
import { processorMsOf, untilIdle } from "../backend/usage.ts";
import type { Progress } from "../../output/progress.ts";
import { hasCouchDb } from "../records/couchdb.ts";
import { batchesOf } from "../records/dataset.ts";
import type { Result } from "../../output/results.ts";
import { makeScratch } from "../../scratch.ts";
import { PREFIX, startCouchDb, startYarrow } from "./servers.ts";
import type { FindServer, Item, Question } from "./servers.ts";

export interface FindOptions {
  readonly records: number;
  /** The number of records that are written and deleted. The default is a tenth of `records`. */
  readonly written?: number;
  /** The number of requests for each kind of page. */
  readonly pages: number;
  readonly progress: Progress;
}

const PAGE = 100;
/** A page is then larger than the 64 KiB up to which Yarrow would reuse its answer to an equal request. */
const TITLE_LENGTH = 600;
const SMALL = 1_000;
const KINDS = ["in an order", "in a range of that order", "by an element of a list", "last of the order"] as const;

/** Processor time of a page of each kind. */
type PageMs = Record<(typeof KINDS)[number], number>;

export async function runFind(options: FindOptions): Promise<Result> {
  const { records, written = Math.ceil(records / 10), pages, progress } = options;
  await using scratch = await makeScratch("find");
  const measure = async (server: FindServer, count: number): Promise<PageMs> => {
    await using running = server;
    progress.say(`${running.name}: ${count} records`);
    return await measurePages(running, count, pages);
  };
  const small = await measure(await startYarrow(scratch.inside("small")), SMALL);
  const own = await measure(await startYarrow(scratch.inside("large")), records);
  const other = hasCouchDb() ? await measure(await startCouchDb(scratch.inside("couchdb")), records) : undefined;
  progress.say(`Yarrow: write and delete ${written} records`);
  const indexed = await measureWrites(await startYarrow(scratch.inside("indexed")), written);
  const plain = await measureWrites(await startYarrow(scratch.inside("plain"), false), written);
  return {
    workload: "find",
    summary: `pages of ${PAGE} among ${records} records with two indexes, and ${written} records written and deleted`,
    notes: other ? [] : ["CouchDB was left out, because `couchdb` is not on the PATH."],
    options: { records, pages, written, pageRecords: PAGE },
    tables: [
      {
        title: "Processor time of a page in ms",
        head: ["page", "Yarrow", `Yarrow with ${SMALL} records`, "CouchDB"],
        rows: KINDS.map((kind) => [kind, own[kind], small[kind], other?.[kind]]),
      },
      {
        title: "Processor time of a record in ms",
        head: ["work", "two indexes", "no index"],
        rows: (["create", "change", "delete"] as const).map((work) => [work, indexed[work], plain[work]]),
      },
    ],
    checks: [
      ...KINDS.slice(0, 3).flatMap((kind) => [
        ...(other ? [atMost(`a page ${kind}`, own[kind] / other[kind], 1, "times CouchDB")] : []),
        atMost(`a page ${kind}`, own[kind] / small[kind], 2, `times its time with ${SMALL} records`),
      ]),
      atMost("the last page", own["last of the order"] / own["in an order"], 2, "times the first"),
      atMost("deleting", indexed.delete / indexed.create, 1, "times creating"),
      atMost(
        "writing with two indexes",
        (indexed.create + indexed.change) / (plain.create + plain.change),
        1.33,
        "times the time without",
      ),
    ],
  };
}

/** Prices are unrelated to the order of names. Each barcode of a shelf is on one page of records. */
function makeItems(count: number, round = 0): Item[] {
  return Array.from({ length: count }, (_, index) => ({
    name: PREFIX + String(index).padStart(7, "0"),
    value: {
      price: (index * 7_919 + round) % count,
      barcodes: [`shelf-${index % Math.floor(count / PAGE)}`, `item-${index}`],
      title: "".padEnd(TITLE_LENGTH, `Item ${index} is in stock. `),
    },
  }));
}

async function inBatches(items: readonly Item[], send: (batch: readonly Item[]) => Promise<unknown>): Promise<void> {
  for (const batch of batchesOf(items, BATCH)) await send(batch);
}

async function measurePages(server: FindServer, count: number, pages: number): Promise<PageMs> {
  await inBatches(makeItems(count), (batch) => server.write(batch));
  let after: string | undefined;
  for (let left = count - PAGE; left > 0; left -= BATCH)
    ({ next: after } = await server.page(
      { where: {}, isSorted: true, ...(after && { after }) },
      Math.min(left, BATCH),
    ));
  const from = (index: number): number => (index * 7_919) % (count - PAGE);
  const questions: Record<keyof PageMs, (index: number) => Question> = {
    "in an order": () => ({ where: {}, isSorted: true }),
    "in a range of that order": (index) => ({ where: { price: { $gte: from(index), $lt: count } }, isSorted: true }),
    "by an element of a list": (index) => ({
      where: { barcodes: { $all: [`shelf-${index % Math.floor(count / PAGE)}`] } },
      isSorted: false,
    }),
    "last of the order": () => ({ where: {}, isSorted: true, ...(after && { after }) }),
  };
  const ms = {} as PageMs;
  for (const kind of KINDS) {
    const askAll = async (): Promise<void> => {
      for (let index = 0; index < pages; index++)
        assert.equal((await server.page(questions[kind](index), PAGE)).count, PAGE);
    };
    await askAll();
    await untilIdle([server.pid]);
    ms[kind] = (await processorMsOf([server.pid], askAll)) / pages;
  }
  return ms;
}

async function measureWrites(
  started: FindServer,
  count: number,
): Promise<Record<"create" | "change" | "delete", number>> {
  await using server = started;
  const perRecord = async (round: number, work: "write" | "delete"): Promise<number> =>
    (await processorMsOf([server.pid], () => inBatches(makeItems(count, round), (batch) => server[work](batch)))) /
    count;
  await untilIdle([server.pid]);
  return {
    create: await perRecord(0, "write"),
    change: await perRecord(1, "write"),
    delete: await perRecord(1, "delete"),
  };
}
