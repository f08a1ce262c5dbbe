/**
 * Counts the bytes and syncs that a keystroke and a record cost a peer's disk. Each write waits for the one before it, so
 * that no two share a commit, however slow the machine is.
 */
import { EventEmitter, once } from "node:events";
import { openRawClient } from "../clients/raw-client.ts";
import { DiskWrites } from "../measuring/disk-writes.ts";
import type { Progress } from "../output/progress.ts";
import type { Result } from "../output/results.ts";
import { formatCell } from "../output/table.ts";
import { newCredentials } from "../servers/credentials.ts";
import { PeerSet } from "../servers/peer-set.ts";
import { pause, within } from "../waiting.ts";
import { type Ask, BATCH, WAIT_MS, askAt } from "./backend/server.ts";
import { type Script, writeScript } from "./features/author.ts";
import { batchesOf, makePumps } from "./records/dataset.ts";

export interface WearOptions {
  /** The length of a session of typing. */
  readonly seconds: number;
  /** The pause after each session, in seconds. */
  readonly pause: number;
  /** The records that each peer has at first. A session in bulk adds as many. */
  readonly records: number;
  readonly progress: Progress;
}

interface Site {
  readonly url: string;
  readonly token: string;
  readonly ask: Ask;
  readonly script: Script;
  /** Returns records that the peer does not have yet. */
  readonly newRecords: (count: number) => ReturnType<typeof makePumps>;
}

/** Resolves to the number of its writes. */
type Session = () => Promise<number>;

interface Load {
  readonly label: string;
  readonly prepare: (site: Site, options: WearOptions) => Session | Promise<Session>;
}

export const WEAR_PAGE_KB = 25;
const BURST_RECORDS = 5;
/** No typist of a load is faster. */
const KEYS_PER_SECOND_MAX = 5;
/** One of them is the warm-up. */
const SESSIONS = 2;

const LOADS: readonly Load[] = [
  { label: "a keystroke, 1 typist, 1 per second", prepare: (site, { seconds }) => typing(site, 1, seconds, 1) },
  { label: "a keystroke, 20 typists, 100 per second", prepare: (site, { seconds }) => typing(site, 20, seconds, 100) },
  { label: `a new record, ${BURST_RECORDS} after a pause`, prepare: (site) => () => create(site, BURST_RECORDS, 1) },
  {
    label: `a new record, ${formatCell(BATCH)} per request`,
    prepare:
      (site, { records }) =>
      () =>
        create(site, records, BATCH),
  },
];

const SETUPS = [[], ["--query"]] as const;
const HEAD = ["write", "KB", "syncs", "KB with the query index", "syncs with the query index"];

export async function runWear(options: WearOptions): Promise<Result> {
  const { progress, ...sizes } = options;
  progress.say(`${SESSIONS} sessions on each of ${LOADS.length * SETUPS.length} peers`);
  // This blocks for a while, in which running peers would close their idle connections unnoticed.
  const script = writeScript(0, 1_000 * WEAR_PAGE_KB, SESSIONS * Math.ceil(KEYS_PER_SECOND_MAX * options.seconds));
  const rows = LOADS.map(async (load) => {
    const figures = await Promise.all(SETUPS.map((words) => measure(load, words, script, options)));
    return [load.label, ...figures.flat()];
  });
  return {
    workload: "wear",
    summary: "the bytes and syncs of one write on a peer's disk",
    options: sizes,
    tables: [{ title: "One run each", head: HEAD, rows: await Promise.all(rows) }],
    checks: [],
  };
}

/** Resolves to the KB and the syncs of one write. */
async function measure(load: Load, words: readonly string[], script: Script, options: WearOptions): Promise<number[]> {
  await using set = await PeerSet.make("wear");
  const disk = new DiskWrites(set.scratch.inside("writes"));
  const { publicKey, token } = newCredentials(set.scratch.inside("."), "*");
  const peer = await set.add("peer", {
    discovery: false,
    words: ["--auth", publicKey, ...words],
    env: disk.environment,
  });
  let created = 0;
  const newRecords: Site["newRecords"] = (count) => {
    created += count;
    return makePumps(count, created - count);
  };
  const site = { url: peer.url, token, ask: askAt(peer.options.port, `Bearer ${token}`), script, newRecords };
  await create(site, options.records, BATCH);
  const session = await load.prepare(site, options);
  // Otherwise the log of the preparation would be truncated only after the warm-up.
  await pause(1_000 * options.pause);
  let writes = 0;
  for (let count = 0; count < SESSIONS; count++) {
    disk.reset();
    writes = await session();
    await pause(1_000 * options.pause);
  }
  const { bytes, syncs } = disk.read();
  return [bytes / 1_000 / writes, syncs / writes];
}

async function create({ ask, newRecords }: Site, count: number, perRequest: number): Promise<number> {
  for (const records of batchesOf(newRecords(count), perRequest)) await ask("POST", "/records", { records });
  return count;
}

/** Opens a page for each typist. They take turns at `perSecond` keys in total. */
async function typing(
  { url, token, script }: Site,
  typists: number,
  seconds: number,
  perSecond: number,
): Promise<Session> {
  const keys = Math.ceil(seconds * perSecond);
  const openPage = async (_: unknown, number: number): Promise<() => Promise<void>> => {
    const echoes = new EventEmitter();
    const tab = await openRawClient(url, `pages/${number}?token=${token}`, () => echoes.emit("echo"));
    const send = async (update: Uint8Array): Promise<void> => {
      tab.send([update]);
      await within(once(echoes, "echo"), WAIT_MS, "the echo of a key");
    };
    await send(script.page);
    const remaining = script.keys.values();
    return () => send(remaining.next().value!);
  };
  const pressers = await Promise.all(Array.from({ length: typists }, openPage));
  return async () => {
    const startedMs = performance.now();
    for (let key = 0; key < keys; key++) {
      const earlyMs = startedMs + (1_000 * key) / perSecond - performance.now();
      if (earlyMs > 0) await pause(earlyMs);
      await pressers[key % typists]!();
    }
    return keys;
  };
}
