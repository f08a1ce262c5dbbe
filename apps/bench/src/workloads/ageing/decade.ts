/**
 * Builds the data folders of the ageing benchmark with embedded peers. It is a separate program, because it moves the
 * clocks of its process through ten years that end shortly before now:
 *
 *   node decade.js FOLDER MONTHS
 *
 * In FOLDER, `aged` has the team's whole past, `new` has the same visible content, and `emptied` is `aged` after most of
 * a large import has been deleted. All history has expired in each. It prints each month, and then a {@link Decade}.
 */
import { cpSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import type { Peer } from "@yarrow/core";
import type { InternalOptions } from "@yarrow/core/command";
import Database from "better-sqlite3";
import * as Y from "yjs";
import { median, seededRandom } from "../../measuring/statistics.ts";
import { waitUntil } from "../../waiting.ts";
import { Handbook, ROOT, textOf, updateOf } from "./handbook.ts";

export const DECADE_PROGRAM = fileURLToPath(import.meta.url);
export const CLUSTER = "ageing";
export const HANDBOOK = "handbook/0";

/** What the team does in a month. */
export const MONTH = { users: 40, handbooks: 3, sessions: 120, notes: 100, keptNotes: 20, patches: 25 } as const;
/** The import in `emptied`, per month. One document in twenty is kept. */
const IMPORT = { documents: 4, chars: 200_000 } as const;

export interface Decade {
  readonly aged: Folder;
  readonly new: Folder;
}

interface Folder {
  /** The size of all documents as clients download them. */
  readonly downloadBytes: number;
  readonly versionBytes: number;
  readonly patchMs: number;
}

const DAY_MS = 86_400_000;
const MONTH_MS = 30 * DAY_MS;
/** Longer than the default history window. */
const EXPIRY_MS = 3 * DAY_MS;
/** The history window while the team works. It exceeds a year, so that the authors are recorded before rows expire. */
const WORKING_HISTORY_MS = 13 * MONTH_MS;
/** The days that are left for the waits after the last month. */
const MARGIN_MS = 60 * DAY_MS;
const DASHBOARD = "dashboard";
const MEASURED_PATCHES = 200;
const NOTE_CHARS = { min: 200, max: 12_000 } as const;

const random = seededRandom(1);
let passedMs = 0;

if (process.argv[1] === DECADE_PROGRAM) {
  const [, , folder = "", months = ""] = process.argv;
  process.stdout.write(`${JSON.stringify(await build(folder, Number(months)))}\n`);
}

async function build(folder: string, months: number): Promise<Decade> {
  setClocksBack(months * MONTH_MS + MARGIN_MS);
  const paths = { aged: join(folder, "aged"), new: join(folder, "new"), emptied: join(folder, "emptied") };
  const { texts, versionBytes } = await work(paths.aged, months);
  const aged = await open(paths.aged);
  const fresh = await open(paths.new);
  for (const name of texts) {
    const { content } = await aged.read(name, { format: "text", root: ROOT });
    await fresh.importUpdate(name, updateOf(content), { principal: userOf(0) });
  }
  // The two take turns, so that a change in the machine's speed affects both alike.
  const patchesMs: [number[], number[]] = [[], []];
  for (let number = 0; number < MEASURED_PATCHES; number++)
    for (const [at, peer] of [aged, fresh].entries()) patchesMs[at]!.push(await patch(peer, -number));
  const names = [...texts, DASHBOARD];
  const decade = {
    aged: { downloadBytes: await downloadBytes(aged, names), versionBytes, patchMs: median(patchesMs[0]) },
    new: { downloadBytes: await downloadBytes(fresh, names), versionBytes: 0, patchMs: median(patchesMs[1]) },
  };
  await Promise.all([waitForAuthors(paths.aged), waitForAuthors(paths.new)]);
  await expireAndClose(aged, paths.aged);
  await expireAndClose(fresh, paths.new);
  cpSync(paths.aged, paths.emptied, { recursive: true });
  const emptied = await open(paths.emptied);
  await importAndDelete(emptied, months * IMPORT.documents);
  await expireAndClose(emptied, paths.emptied);
  return decade;
}

function setClocksBack(ms: number): void {
  const [wall, steady] = [Date.now, performance.now.bind(performance)];
  Date.now = () => wall() - ms + passedMs;
  performance.now = () => steady() + passedMs;
}

async function open(data: string, history: { historyMs?: number } = {}): Promise<Peer> {
  // Yarrow keeps the clock that it finds when it is imported.
  const { createPeer } = await import("@yarrow/core");
  const limits: InternalOptions["limits"] = { sweepIntervalMs: 100, sweepDocumentsMax: 1_000, ...history };
  return createPeer({ data, cluster: CLUSTER, discovery: false, authors: true, durability: "normal", limits, yjs: Y });
}

/** Returns the names of the text documents that are left. */
async function work(folder: string, months: number): Promise<{ texts: string[]; versionBytes: number }> {
  await using peer = await open(folder, { historyMs: WORKING_HISTORY_MS });
  const handbooks = new Map(range(MONTH.handbooks).map((at) => [`handbook/${at}`, new Handbook(random)]));
  const texts = [...handbooks.keys()];
  let versionBytes = 0;
  let drafts: string[] = [];
  for (const [name, { first }] of handbooks) await peer.importUpdate(name, first, { principal: userOf(0) });
  for (let month = 0; month < months; month++) {
    process.stdout.write(`${month}\n`);
    const writes: Promise<unknown>[] = drafts.map((name) => peer.delete(name));
    const notes = range(MONTH.notes).map((at) => `notes/${month}/${at}`);
    for (const [at, name] of notes.entries()) {
      const chars = Math.round(NOTE_CHARS.min * (NOTE_CHARS.max / NOTE_CHARS.min) ** random());
      writes.push(peer.importUpdate(name, updateOf(textOf(chars, random)), { principal: userOf(at) }));
    }
    await Promise.all(writes);
    for (let at = 0; at < MONTH.patches; at++) await patch(peer, 1 + month * MONTH.patches + at);
    if (month % 12 === 11 || month === months - 1) {
      // A year's sessions arrive as one update, because the search for conflicts loads the whole document for each.
      for (const [name, handbook] of handbooks) {
        const monthly = (): Uint8Array => Y.mergeUpdates(range(MONTH.sessions).map(() => handbook.session()));
        await peer.importUpdate(name, Y.mergeUpdates(range(1 + (month % 12)).map(monthly)), {
          principal: userOf(month),
        });
        versionBytes += (await peer.saveVersion(name, { label: "yearly" })).bytes;
      }
      await waitForAuthors(folder);
    }
    texts.push(...notes.slice(0, MONTH.keptNotes));
    drafts = notes.slice(MONTH.keptNotes);
    passedMs += MONTH_MS;
  }
  return { texts: [...texts, ...drafts], versionBytes };
}

/** Returns the time in milliseconds. */
async function patch(peer: Peer, number: number): Promise<number> {
  const start = performance.now();
  const status = { step: `step ${number}`, done: number, at: { seconds: number } };
  const { changed } = await peer.write(DASHBOARD, status, { format: "merge-patch", principal: "device" });
  if (!changed) throw new Error("a patch changed nothing");
  return performance.now() - start;
}

async function importAndDelete(peer: Peer, documents: number): Promise<void> {
  const update = updateOf(textOf(IMPORT.chars, random));
  for (const at of range(documents)) await peer.importUpdate(`import/${at}`, update);
  for (const at of range(documents)) if (at % 20 !== 19) await peer.delete(`import/${at}`);
}

async function downloadBytes(peer: Peer, names: readonly string[]): Promise<number> {
  let bytes = 0;
  for (const name of names) bytes += (await peer.show(name))?.update?.length ?? 0;
  return bytes;
}

async function waitForAuthors(folder: string): Promise<void> {
  const database = new Database(join(folder, "yarrow.db"), { readonly: true });
  const read = (sql: string): number => Number(database.prepare(sql).pluck().get());
  const last = read("SELECT max(last_sequence) FROM document WHERE name GLOB '[a-z]*'");
  const isRecorded = (): boolean => read("SELECT value FROM meta WHERE key = 'authors_through'") >= last;
  await waitUntil(isRecorded, { timeoutMs: 300_000, describe: () => "the author records" });
  database.close();
}

/** Expiry rewrites the author records, and those writes have to expire in turn. */
async function expireAndClose(peer: Peer, folder: string): Promise<void> {
  const database = new Database(join(folder, "yarrow.db"), { readonly: true });
  const history = database
    .prepare<{ before: number }, number>(
      `SELECT (SELECT count(*) FROM ended WHERE ended_ms < @before)
         + (SELECT count(*) FROM update_log WHERE incarnation % 2 = 1 AND arrived_ms < @before)`,
    )
    .pluck();
  for (let round = 0; round < 3; round++) {
    const before = Date.now();
    passedMs += EXPIRY_MS;
    const left = (): number | undefined => history.get({ before });
    await waitUntil(() => left() === 0, { timeoutMs: 300_000, describe: () => `the expiry of ${left()} rows` });
  }
  database.close();
  await peer.close();
}

function userOf(number: number): string {
  return `user-${number % MONTH.users}`;
}

function range(length: number): number[] {
  return Array.from({ length }, (_, at) => at);
}
