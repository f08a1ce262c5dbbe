/** Measures one working day on new peers that have some features turned on. */
import { randomBytes } from "node:crypto";
import { pathToFileURL } from "node:url";
import { createApplicationKey, signToken } from "@yarrow/core/command";
import { peakMB, usedMs } from "../backend/usage.ts";
import { PeerSet } from "../../servers/peer-set.ts";
import type { PeerProcess } from "../../servers/processes.ts";
import { pause, waitUntil } from "../../waiting.ts";
import { startApplication } from "./application.ts";
import type { Script } from "./author.ts";
import { type QueryKind, pageName, timeQuery, writeOrders } from "./queries.ts";
import { TypedPage } from "./typed-page.ts";

export interface Setup {
  readonly features: readonly ("tokens" | "store" | "archive")[];
  /** Each peer gets one query a second, of these kinds in turn. */
  readonly queries: readonly QueryKind[];
}

export interface DaySize {
  readonly peers: number;
  readonly typists: number;
  readonly warmUp: number;
  readonly seconds: number;
}

export interface Day {
  readonly keys: number;
  /** Of the average peer, with its child processes. */
  readonly processorMs: number;
  readonly peakMB: number;
  readonly toReaderMs: readonly number[];
  readonly toRowMs: readonly number[];
  readonly queries: readonly TimedQuery[];
}

interface TimedQuery {
  readonly kind: QueryKind;
  readonly ms: number;
}

/** An author pauses for the last beats of each cycle, which leaves five keys a second. */
export const RHYTHM = { beatsPerSecond: 6, cycleBeats: 72, typingBeats: 60 } as const;
const TABS_PER_PAGE = 3;
const WAIT_MS = 180_000;

export async function measureDay(setup: Setup, size: DaySize, scripts: readonly Script[]): Promise<Day> {
  const hasStore = setup.features.includes("store");
  const pages = Array.from(
    { length: size.typists },
    (_, at) => new TypedPage(pageName(at), scripts[at % scripts.length]!),
  );
  const contents = new Map(pages.map(({ name, script }) => [name, script.page]));
  using application = await startApplication(contents, (name, update) => {
    pages.find((page) => page.name === name)?.inRow.receive(update);
  });
  const { privateKey, publicKey } = createApplicationKey();
  await using set = await PeerSet.make("features");
  const { peers } = set;
  while (peers.length < size.peers) await addPeer(set, setup, publicKey, application.url);
  if (setup.queries.includes("find")) await writeOrders(peers[0]!);
  await openPages(pages, peers, setup, privateKey);
  for (const kind of setup.queries) {
    const isAnswered = async (): Promise<boolean> => {
      await Promise.all(peers.map((peer) => timeQuery(peer, kind, 0, pages.length)));
      return true;
    };
    await waitUntil(isAnswered, { timeoutMs: WAIT_MS, describe: () => `the first ${kind}` });
  }

  const pids = peers.map(({ pid }) => pid);
  const queries: TimedQuery[] = [];
  let keys = 0;
  const measure = async (): Promise<number> => {
    await pause(size.warmUp * 1_000);
    const beforeMs = usedMs(pids);
    await pause(size.seconds * 1_000);
    return usedMs(pids) - beforeMs;
  };
  const typing = type(pages, size, (page, key) => {
    keys++;
    page.atReader.expect(key);
    if (hasStore) page.inRow.expect(key);
  });
  const asking = peers.map(async (peer) => queries.push(...(await ask(peer, setup.queries, size))));
  const [processorMs] = await Promise.all([measure(), typing, ...asking]);
  const peaksMB = pids.reduce((sum, pid) => sum + peakMB(pid), 0);
  await waitUntil(() => pages.every(({ atReader, inRow }) => atReader.isComplete && inRow.isComplete), {
    timeoutMs: WAIT_MS,
    describe: () => "every key to reach its reader and its row",
  });
  return {
    keys,
    processorMs: processorMs / size.peers,
    peakMB: peaksMB / size.peers,
    toReaderMs: pages.flatMap(({ atReader }) => atReader.delaysMs),
    toRowMs: pages.flatMap(({ inRow }) => inRow.delaysMs),
    queries,
  };
}

async function addPeer(set: PeerSet, { features }: Setup, publicKey: string, hookUrl: string): Promise<void> {
  const flags = {
    tokens: ["--auth", publicKey, "--insecure-links"],
    store: ["--load-url", hookUrl, "--store-url", hookUrl, "--store-content", "default=markdown"],
    archive: set.peers.length === 0 ? ["--archive", pathToFileURL(set.scratch.inside("archive")).href] : [],
  };
  await set.add(`peer-${set.peers.length}`, {
    peers: set.peers.map(({ url }) => url),
    words: features.flatMap((feature) => flags[feature]),
    env: features.includes("store") ? { YARROW_WEBHOOK_SECRET: `whsec_${randomBytes(32).toString("base64")}` } : {},
  });
}

async function openPages(
  pages: readonly TypedPage[],
  peers: readonly PeerProcess[],
  { features }: Setup,
  privateKey: string,
): Promise<void> {
  for (let tab = 0; tab < TABS_PER_PAGE; tab++) {
    for (const [at, page] of pages.entries()) {
      const request = {
        privateKey,
        user: `user-${at}-${tab}`,
        documents: { "pages/*": "write" },
        forMs: 3_600_000,
      } as const;
      const token = features.includes("tokens") ? await signToken(request) : undefined;
      await page.openTab(peers[(at + tab) % peers.length]!.url, token);
      if (tab === 0 && !features.includes("store")) page.upload();
    }
  }
}

/** The keys follow the clock, however slow the peers are. `onMeasured` gets those after the warm-up. */
async function type(
  pages: readonly TypedPage[],
  { warmUp, seconds }: DaySize,
  onMeasured: (page: TypedPage, key: Uint8Array) => void,
): Promise<void> {
  const startedMs = performance.now();
  for (let beat = 0; beat < (warmUp + seconds) * RHYTHM.beatsPerSecond; beat++) {
    for (const [at, page] of pages.entries()) {
      if ((beat + at) % RHYTHM.cycleBeats >= RHYTHM.typingBeats) continue;
      const second = (beat + at / pages.length) / RHYTHM.beatsPerSecond;
      const earlyMs = startedMs + second * 1_000 - performance.now();
      if (earlyMs > 0) await pause(earlyMs);
      const key = page.press();
      if (second >= warmUp) onMeasured(page, key);
    }
  }
}

/** A query does not wait for the one before it. Resolves to those after the warm-up. */
async function ask(peer: PeerProcess, kinds: readonly QueryKind[], size: DaySize): Promise<TimedQuery[]> {
  if (kinds.length === 0) return [];
  const queries = Array.from({ length: size.warmUp + size.seconds }, async (_, second) => {
    await pause(second * 1_000);
    const kind = kinds[second % kinds.length]!;
    return { kind, ms: await timeQuery(peer, kind, second, size.typists) };
  });
  return (await Promise.all(queries)).slice(size.warmUp);
}
