/**
 * The rows of the comparison. To add a workload, add an entry to `ROWS`: `--only`, the result file, the table, the
 * chart and the method text on the benchmarks page all follow from it.
 */
import { type Contender, baseline, hocuspocus } from "../contenders.ts";
import { type FanoutContest, type FanoutRun, measureFanout } from "../fanout.ts";
import { measureIngestInTurns } from "../ingest.ts";
import { shareProcessors } from "../processors.ts";
import type { Progress } from "../progress.ts";
import { type Crash, measureCrash } from "./crash.ts";
import { DAY_ROWS } from "./day-rows.ts";
import { INTERFERENCE_ROWS } from "./interference-rows.ts";
import { type Line, atMost, byName, noMoreThanTheBest, noMoreThanHocuspocus, shareOfTheBest } from "./lines.ts";
import { measureOpenings } from "./opening.ts";
import { baselinePair, makeHocuspocusPair, yarrowPair } from "./pairs.ts";
import { measureVisits } from "./visits.ts";

export interface Sizes {
  /** Measured time per server. */
  readonly seconds: number;
  /** The sizes of the working day, in ascending order, and its measured typing time. */
  readonly tabs: readonly number[];
  readonly daySeconds: number;
  /** The share of their full size at which the rows of `interference-rows.ts` run. */
  readonly share: number;
  readonly rounds: number;
  readonly keystrokes: number;
  readonly documents: number;
  /** CPU time counts for this long after the last client leaves. Yarrow evicts a document after 20 s. */
  readonly afterSeconds: number;
}

export interface Surroundings {
  /** The servers to measure. */
  readonly contenders: readonly Contender[];
  readonly sizes: Sizes;
  /** `host:port` of a running Redis. */
  readonly redis: string | undefined;
  readonly progress: Progress;
}

export interface Row {
  readonly name: string;
  /** A paragraph for the benchmarks page. */
  readonly method: string;
  /** Returns no lines if the row cannot run on this machine. */
  measure(surroundings: Surroundings): Promise<readonly Line[]>;
}

const READERS = 100;
const RATE = 200;
const CRASH_RATE = 2_000;
const WRITERS = { documents: 100, windowUpdates: 64 };
/** A turn's first update finds the servers idle and is slow. In short turns, those updates would set the p99. */
const PAIR = { readers: 1, rate: 100, turnSeconds: 5, saturated: false, processors: undefined };

export const ROWS: readonly Row[] = [
  ...DAY_ROWS,
  ...INTERFERENCE_ROWS,
  {
    name: "crash",
    method: `**\`kill -9\` at full speed.** Each of 100 documents has an observer, and a writer that keeps 64 updates in
      flight. After 12 s the server is killed and restarted. An edit is lost if the observer received it and the
      restarted server lacks it. This tests a process crash, not a power failure. y-websocket-server queues its database
      writes and loses whatever is queued. Hocuspocus saves a busy document every 10 s and loses the edits since then,
      so its share depends on the moment of the kill.`,
    measure: (surroundings) => measureLoss(surroundings, Infinity),
  },
  {
    name: "crash-steady",
    method:
      "**`kill -9` at a steady rate.** The same test, with the writers limited to 2,000 updates per second in total.",
    measure: (surroundings) => measureLoss(surroundings, CRASH_RATE),
  },
  {
    name: "fanout",
    method: "**100 readers.** One client writes to one document. At this rate each update is committed and sent alone.",
    measure: (surroundings) => measureReaders(surroundings, false),
  },
  {
    name: "saturated",
    method: `**100 readers, saturated.** The writer keeps 64 updates in flight and sends them in one write, so up to 64
      share a commit and a frame. With smaller batches, the cost approaches that of the unsaturated row.`,
    measure: (surroundings) => measureReaders(surroundings, true),
  },
  {
    name: "ingest",
    method: `**100 writers, saturated.** Each writer has its own document and keeps 64 updates in flight. The two
      saturated rows are the least stable, because they depend on how the clients batch their writes.`,
    measure: measureWriters,
  },
  {
    name: "opening",
    method: `**Opening a long text.** The first client opens the document after a server restart. The figures are the
      median time and the mean CPU time of five restarts.`,
    measure: measureLongText,
  },
  {
    name: "documents",
    method: `**Short-lived clients.** Each client creates a document, writes one line and disconnects. CPU time includes
      work that the server defers for up to 25 s. Disk use is measured after a clean shutdown.`,
    measure: measureDocuments,
  },
  {
    name: "pair",
    method: `**Two nodes.** A client writes 100 updates per second at one node, and another reads at the second. With
      Yarrow the reader waits for a disk sync on each node. With Hocuspocus and Redis it waits for none. The p99 rests on
      30 of 3,000 updates and can vary severalfold between runs. This row needs \`redis-server\` on the PATH, or
      \`--redis HOST:PORT\`.`,
    measure: measurePair,
  },
];

async function measureLoss({ sizes: { seconds }, contenders }: Surroundings, rate: number): Promise<Line[]> {
  const crashes: Crash[] = [];
  // One server after the other, without taking turns: a pause would let a server catch up on saving.
  for (const contender of keepers(contenders))
    crashes.push(await measureCrash(contender, { ...WRITERS, rate, seconds: 2 * seconds }));
  const what = `kill -9 at ${rate === Infinity ? "full speed" : `${rate.toLocaleString("en")} updates/s`}`;
  return [
    {
      what: `${what}: % of seen edits lost`,
      found: byName(crashes, ({ lost, seen }) => (100 * lost) / seen),
      target: atMost(0),
    },
    { what: `${what}: seconds of edits lost`, found: byName(crashes, ({ lostSeconds }) => lostSeconds) },
  ];
}

async function measureReaders({ sizes: { seconds }, contenders }: Surroundings, saturated: boolean): Promise<Line[]> {
  const contest: FanoutContest = { readers: READERS, rate: RATE, saturated, seconds, processors: shareProcessors() };
  const runs = await measureFanout(contenders, contest);
  const pace = saturated ? "saturated" : `${RATE} updates/s`;
  const what = `${READERS} readers, ${pace}: CPU s per million deliveries`;
  return [{ what, found: byName(runs, ({ cpuPerMillion }) => cpuPerMillion), target: noMoreThanTheBest }];
}

async function measureWriters({ sizes: { seconds }, contenders }: Surroundings): Promise<Line[]> {
  const cpu = new Map<string, number>();
  // Hocuspocus runs alone. It saves a document after two idle seconds, and other servers' turns could trigger that.
  for (const isAlone of [false, true]) {
    const together = contenders.filter((contender) => (contender === hocuspocus) === isAlone);
    if (together.length === 0) continue;
    for (const [name, cost] of await measureIngestInTurns(together, { ...WRITERS, seconds })) cpu.set(name, cost);
  }
  const what = `${WRITERS.documents} writers, saturated: CPU s per million updates`;
  return [{ what, found: cpu, target: noMoreThanTheBest }];
}

async function measureLongText({ sizes, contenders }: Surroundings): Promise<Line[]> {
  const openings = await measureOpenings(keepers(contenders), sizes);
  const what = `opening a text of ${sizes.keystrokes.toLocaleString("en")} keystrokes`;
  const target = shareOfTheBest("a third", 1 / 3);
  return [
    { what: `${what}: ms`, found: byName(openings, ({ ms }) => ms), target },
    { what: `${what}: CPU s`, found: byName(openings, ({ cpuSeconds }) => cpuSeconds), target },
  ];
}

async function measureDocuments({ sizes, contenders }: Surroundings): Promise<Line[]> {
  const { documents, afterSeconds } = sizes;
  const visits = await measureVisits(contenders, { documents, afterSeconds });
  const what = `${documents.toLocaleString("en")} short-lived clients`;
  return [
    {
      what: `${what}: CPU ms per document`,
      found: byName(visits, ({ cpuMsEach }) => cpuMsEach),
      target: shareOfTheBest("half", 1 / 2),
    },
    {
      what: `${what}: bytes on disk per document`,
      found: byName(visits, ({ bytesEach }) => bytesEach),
      target: atMost(150),
    },
  ];
}

async function measurePair({ sizes, contenders, redis, progress }: Surroundings): Promise<Line[]> {
  const hocuspocusPair = makeHocuspocusPair(redis);
  if (hocuspocusPair === undefined && contenders.includes(hocuspocus)) {
    progress.say("skipped, because Hocuspocus needs Redis: put redis-server on the PATH, or use --redis");
    return [];
  }
  const pairs = [hocuspocusPair, baselinePair, yarrowPair].filter((pair): pair is Contender =>
    contenders.some(({ name }) => name === pair?.name),
  );
  const runs = await measureFanout(pairs, { ...PAIR, seconds: 5 * sizes.seconds });
  const line = (unit: string, valueOf: (run: FanoutRun) => number): Line => ({
    what: `two nodes: ${unit}`,
    found: byName(runs, valueOf),
    target: noMoreThanHocuspocus,
  });
  return [
    line("p50 ms", ({ p50Ms }) => p50Ms),
    line("p99 ms", ({ p99Ms }) => p99Ms),
    line("CPU ms per update", ({ cpuPerMillion }) => cpuPerMillion / 1_000),
  ];
}

/** The servers that can serve a stored document, which the baseline cannot. */
function keepers(contenders: readonly Contender[]): Contender[] {
  return contenders.filter((contender) => contender !== baseline);
}
