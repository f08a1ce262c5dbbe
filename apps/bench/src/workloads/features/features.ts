/** What tokens, queries, `store` and an archive add to the cost of typing, each alone and all together. */
import type { Progress } from "../../output/progress.ts";
import type { Result, Table } from "../../output/results.ts";
import { below } from "../../measuring/statistics.ts";
import type { Cell } from "../../output/table.ts";
import { writeScript } from "./author.ts";
import { type Day, RHYTHM, type Setup, measureDay } from "./day.ts";
import { PAGES_PER_TEAM } from "./queries.ts";

export interface FeaturesOptions {
  /** The sizes of the clusters. */
  readonly peers: readonly number[];
  /** On one peer. Every peer applies every key and all share the machine, so this is divided by a cluster's size. */
  readonly typists: number;
  readonly warmUp: number;
  readonly seconds: number;
  readonly only?: readonly string[];
  readonly progress: Progress;
}

export const SETUPS: Readonly<Record<string, Setup & { readonly label: string }>> = {
  none: { label: "none", features: [], queries: [] },
  tokens: { label: "tokens", features: ["tokens"], queries: [] },
  queries: { label: "tokens, queries by prefix", features: ["tokens"], queries: ["find", "team search"] },
  search: { label: "tokens, searches in all pages", features: ["tokens"], queries: ["full search"] },
  store: { label: "tokens, `store`", features: ["tokens", "store"], queries: [] },
  archive: { label: "tokens, archive", features: ["tokens", "archive"], queries: [] },
  all: {
    label: "tokens, queries by prefix, `store`, archive",
    features: ["tokens", "store", "archive"],
    queries: ["find", "team search"],
  },
};

export const FEATURE_FIGURES = {
  processor: "CPU ms per key and peer",
  memory: "peak MB per peer",
  key: "key to reader, 99th percentile, ms",
  find: "median find, ms",
  search: "median search, ms",
  row: "key to row, 95th percentile, ms",
} as const;

/** The pages take these sizes in turn. */
export const PAGE_KB: readonly number[] = [25, 35, 45, 50, 55, 65, 75];

export async function runFeatures({ only, progress, ...options }: FeaturesOptions): Promise<Result> {
  const { warmUp, seconds } = options;
  const setups = (only ?? Object.keys(SETUPS)).map((name) => {
    const setup = SETUPS[name];
    if (setup === undefined) throw new Error(`There is no setup ${name}. Use: ${Object.keys(SETUPS).join(", ")}.`);
    return setup;
  });
  const keyCount = (warmUp + seconds) * RHYTHM.beatsPerSecond;
  const scripts = PAGE_KB.map((kilobytes, seed) => writeScript(seed, kilobytes * 1_000, keyCount));
  const tables: Table[] = [];
  for (const peers of options.peers) {
    const typists = Math.max(PAGES_PER_TEAM, Math.round(options.typists / peers));
    const title = `${typists} typists on ${peers === 1 ? "one peer" : `${peers} peers`}`;
    const rows: Cell[][] = [];
    for (const setup of setups) {
      progress.say(`${title}: ${setup.label}`);
      const day = await measureDay(setup, { peers, typists, warmUp, seconds }, scripts);
      rows.push([setup.label, ...figuresOf(day)]);
    }
    tables.push({ title, head: ["features", ...Object.values(FEATURE_FIGURES)], rows });
  }
  return {
    workload: "features",
    summary: "authors edit their pages, with features turned on",
    options,
    tables,
    checks: [],
  };
}

/** In the order of `FEATURE_FIGURES`. */
function figuresOf({ keys, processorMs, peakMB, toReaderMs, toRowMs, queries }: Day): Cell[] {
  const findsMs = queries.filter(({ kind }) => kind === "find").map(({ ms }) => ms);
  const searchesMs = queries.filter(({ kind }) => kind !== "find").map(({ ms }) => ms);
  return [
    processorMs / keys,
    peakMB,
    below(toReaderMs, 0.99),
    below(findsMs, 0.5),
    below(searchesMs, 0.5),
    below(toRowMs, 0.95),
  ];
}
