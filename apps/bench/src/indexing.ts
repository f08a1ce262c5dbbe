/** Measures the CPU time of building the search index, optionally in turns with another build of Yarrow. */
import { cp } from "node:fs/promises";
import { join, resolve } from "node:path";
import { createPeer } from "@yarrow/core";
import * as Y from "yjs";
import { PeerSet } from "./peer-set.ts";
import type { PeerProcess } from "./processes.ts";
import { processorSeconds } from "./processor-time.ts";
import type { Progress } from "./progress.ts";
import type { Result } from "./results.ts";
import { median, seededRandom } from "./statistics.ts";
import { pause } from "./waiting.ts";

export interface IndexingOptions {
  readonly documents: number;
  readonly runs: number;
  /** Another built clone of the repository. */
  readonly against?: string | undefined;
  readonly progress: Progress;
}

const WORDS_PER_DOCUMENT = 1_000;
const VOCABULARY = 20_000;
const OPEN_AT_ONCE = 250;
const STATUS_INTERVAL_MS = 200;
const ENGLISH_RATIO_MAX = 2;

/** The range of code points of each language's letters, the usual length of a word, and what follows a word. */
const LANGUAGES = {
  English: { first: 0x61, letters: 26, length: 5, endings: [...Array<string>(20).fill(" "), ", ", ". ", "’s "] },
  Russian: { first: 0x430, letters: 32, length: 6, endings: [...Array<string>(10).fill(" "), ", ", ". "] },
  Chinese: { first: 0x4e00, letters: 3_000, length: 2, endings: [...Array<string>(10).fill(""), "，", "。"] },
};

export async function runIndexing({ documents, runs, against, progress }: IndexingOptions): Promise<Result> {
  const rows: [language: string, own: number, other: number | undefined][] = [];
  for (const [language, shape] of Object.entries(LANGUAGES)) {
    progress.say(language);
    await using set = await PeerSet.make("indexing");
    const program = against === undefined ? undefined : { path: join(resolve(against), "apps/peer/bin/yarrow.js") };
    const bytes = await createDocuments(set.scratch.inside("own"), against, documents, shape);
    await cp(set.scratch.inside("own"), set.scratch.inside("other"), { recursive: true });
    const options = { discovery: false, words: ["--query"] };
    const peers = [await set.add("own", options)];
    if (program !== undefined) peers.push(await set.add("other", { ...options, program }));
    const seconds = peers.map((): number[] => []);
    for (const peer of peers) await untilIndexed(peer);
    for (let run = 0; run < runs; run++)
      for (const [index, peer] of peers.entries()) seconds[index]?.push(await measureRebuild(peer));
    const [own = 0, other] = seconds.map((each) => (median(each) * 1_000) / (bytes / 1e6));
    rows.push([language, own, other]);
  }
  const [, own = 0, other] = rows[0] ?? [];
  const name = `English takes at most ${ENGLISH_RATIO_MAX} times as long as in the other build`;
  return {
    workload: "indexing",
    summary: `${documents} documents of ${WORDS_PER_DOCUMENT} generated words, median of ${runs} rebuilds`,
    options: { documents, runs },
    tables: [{ title: "Rebuilding the index", head: ["text", "CPU ms per MB", "other build"], rows }],
    checks:
      other === undefined ? [] : [{ name, good: own / other <= ENGLISH_RATIO_MAX, found: (own / other).toFixed(2) }],
  };
}

/** Word frequencies follow Zipf's law, as in natural text. Returns the size of the text in UTF-8. */
async function createDocuments(
  data: string,
  against: string | undefined,
  documents: number,
  { first, letters, length, endings }: typeof LANGUAGES.English,
): Promise<number> {
  const random = seededRandom(1);
  const below = (limit: number): number => Math.floor(random() * limit);
  const letter = (): string => String.fromCodePoint(first + below(letters));
  const words = Array.from({ length: VOCABULARY }, () =>
    Array.from({ length: 1 + below(2 * length - 1) }, letter).join(""),
  );
  const word = (): string => `${words[Math.floor(VOCABULARY ** random()) - 1]}${endings[below(endings.length)]}`;
  // The other build writes the folder, because it may be too old to open one that this build wrote.
  const core =
    against === undefined
      ? { createPeer }
      : ((await import(join(resolve(against), "packages/core/dist/index.js"))) as { createPeer: typeof createPeer });
  await using peer = await core.createPeer({ data, cluster: "indexing", durability: "normal", yjs: Y });
  const texts = Array.from({ length: documents }, () => Array.from({ length: WORDS_PER_DOCUMENT }, word).join(""));
  const write = async (text: string, name: string): Promise<void> => {
    await using handle = await peer.open(name);
    handle.doc.getText("text").insert(0, text);
    await handle.saved();
  };
  for (let from = 0; from < documents; from += OPEN_AT_ONCE)
    await Promise.all(texts.slice(from, from + OPEN_AT_ONCE).map((text, at) => write(text, `text/${from + at}`)));
  return texts.reduce((bytes, text) => bytes + Buffer.byteLength(text), 0);
}

async function measureRebuild(peer: PeerProcess): Promise<number> {
  const before = processorSeconds(peer.pid);
  const { code, stderr } = await peer.run("query", "--rebuild");
  if (code !== 0) throw new Error(`The query index could not be rebuilt: ${stderr}`);
  await untilIndexed(peer);
  return processorSeconds(peer.pid) - before;
}

/** Asks rarely, because the requests count towards the peer's CPU time. */
async function untilIndexed(peer: PeerProcess): Promise<void> {
  for (;;) {
    const { state } = (await peer.status()).query;
    if (state === "ready") return;
    if (state !== "building") throw new Error(`The query index is ${state}.`);
    await pause(STATUS_INTERVAL_MS);
  }
}
