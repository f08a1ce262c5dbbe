/** What is measured, line by line: who takes part, under which load, and what is wanted. */
import { type Contender, ceiling, hocuspocus } from "../contenders.ts";
import { type FanoutContest, type FanoutRun, measureFanout } from "../fanout.ts";
import { measureIngestInTurns } from "../ingest.ts";
import { shareProcessors } from "../processors.ts";
import type { Progress } from "../progress.ts";
import { CONTENDERS, type Line, atMost, nearTheCeiling, noMoreThanHocuspocus, shareOfTheBest } from "./lines.ts";
import { measureOpenings } from "./opening.ts";
import { ceilingPair, makeHocuspocusPair, yarrowPair } from "./pairs.ts";
import { measureVisits } from "./visits.ts";

export interface Sizes {
  /** Of each server, in turns. */
  readonly seconds: number;
  readonly rounds: number;
  readonly keystrokes: number;
  readonly documents: number;
  /** For so long after the last visit a server's work counts: Yarrow lets go of a document after 20 s. */
  readonly afterSeconds: number;
}

interface Surroundings {
  readonly sizes: Sizes;
  /** `host:port` of a running Redis. */
  readonly redis: string | undefined;
  readonly progress: Progress;
}

interface Row {
  readonly name: string;
  measure(surroundings: Surroundings): Promise<readonly Line[]>;
}

const READERS = 100;
const RATE = 200;
const WRITERS = { documents: 100, windowUpdates: 64 };
/** The first update of a turn finds its servers asleep. In short turns these would be more than one in a hundred, and so be the p99. */
const PAIR = { readers: 1, rate: 100, turnSeconds: 5, saturated: false, processors: undefined };
/** A relay has no document to open. */
const KEEPERS = CONTENDERS.filter((contender) => contender !== ceiling);

export const ROWS: readonly Row[] = [
  { name: "fanout", measure: ({ sizes }) => measureReaders(sizes, false) },
  { name: "saturated", measure: ({ sizes }) => measureReaders(sizes, true) },
  { name: "ingest", measure: ({ sizes }) => measureWriters(sizes) },
  { name: "opening", measure: ({ sizes }) => measureLongText(sizes) },
  { name: "documents", measure: ({ sizes }) => measureDocuments(sizes) },
  { name: "pair", measure: measurePair },
];

async function measureReaders({ seconds }: Sizes, saturated: boolean): Promise<Line[]> {
  const contest: FanoutContest = { readers: READERS, rate: RATE, saturated, seconds, processors: shareProcessors() };
  const runs = await measureFanout(CONTENDERS, contest);
  const pace = saturated ? "saturated" : `${RATE} updates/s`;
  const what = `${READERS} readers, ${pace}: CPU s per million deliveries`;
  return [{ what, found: byName(runs, ({ cpuPerMillion }) => cpuPerMillion), wanted: nearTheCeiling }];
}

async function measureWriters({ seconds }: Sizes): Promise<Line[]> {
  const cpu = new Map<string, number>();
  // Hocuspocus runs alone: it saves a document after two seconds without an edit, which the turns of others could give it.
  for (const together of [CONTENDERS.filter((contender) => contender !== hocuspocus), [hocuspocus]]) {
    for (const [name, cost] of await measureIngestInTurns(together, { ...WRITERS, seconds })) cpu.set(name, cost);
  }
  const what = `${WRITERS.documents} writers, saturated: CPU s per million updates`;
  return [{ what, found: cpu, wanted: nearTheCeiling }];
}

async function measureLongText(sizes: Sizes): Promise<Line[]> {
  const openings = await measureOpenings(KEEPERS, sizes);
  const what = `a text of ${sizes.keystrokes.toLocaleString("en")} keystrokes, first open after a restart`;
  const wanted = shareOfTheBest("a third", 1 / 3);
  return [
    { what: `${what}: ms`, found: byName(openings, ({ ms }) => ms), wanted },
    { what: `${what}: CPU s`, found: byName(openings, ({ cpuSeconds }) => cpuSeconds), wanted },
  ];
}

async function measureDocuments({ documents, afterSeconds }: Sizes): Promise<Line[]> {
  const visits = await measureVisits(CONTENDERS, { documents, afterSeconds });
  const what = `${documents.toLocaleString("en")} documents by tabs that come and go`;
  return [
    {
      what: `${what}: CPU ms each`,
      found: byName(visits, ({ cpuMsEach }) => cpuMsEach),
      wanted: shareOfTheBest("half", 1 / 2),
    },
    { what: `${what}: bytes on disk each`, found: byName(visits, ({ bytesEach }) => bytesEach), wanted: atMost(150) },
  ];
}

async function measurePair({ sizes, redis, progress }: Surroundings): Promise<Line[]> {
  const hocuspocusPair = makeHocuspocusPair(redis);
  if (hocuspocusPair === undefined) {
    progress.say(
      "pair: left out, for Hocuspocus needs a Redis: put redis-server on the PATH, or name one with --redis",
    );
    return [];
  }
  const runs = await measureFanout([hocuspocusPair, ceilingPair, yarrowPair], { ...PAIR, seconds: 5 * sizes.seconds });
  const line = (unit: string, valueOf: (run: FanoutRun) => number): Line => ({
    what: `written at one node, read at another: ${unit}`,
    found: byName(runs, valueOf),
    wanted: noMoreThanHocuspocus,
  });
  return [
    line("p50 ms", ({ p50Ms }) => p50Ms),
    line("p99 ms", ({ p99Ms }) => p99Ms),
    line("CPU ms an update", ({ cpuPerMillion }) => cpuPerMillion / 1_000),
  ];
}

function byName<T extends { readonly contender: Contender["name"] }>(
  runs: readonly T[],
  valueOf: (run: T) => number,
): ReadonlyMap<string, number> {
  return new Map(runs.map((run) => [run.contender, valueOf(run)]));
}
