/**
 * Write throughput benchmark: many documents, each with one writer that sends as fast as the server echoes.
 *
 * An update counts when it is echoed. A server that echoes first and stores later has an advantage, because its
 * remaining work is not counted. `untilRest` measures that work too.
 */
import {
  type Contender,
  type Server,
  competitorVersions,
  installCompetitors,
  yWebsocketServer,
  yarrow,
} from "./contenders.ts";
import { type Crowd, startCrowd } from "./crowd.ts";
import type { WritersAnswer, WritersQuestion } from "./ingest-writers.ts";
import { backgroundSeconds, processorSeconds } from "./processor-time.ts";
import { type Progress, silent } from "./progress.ts";
import { atRest } from "./rest.ts";
import type { Result } from "./results.ts";
import { makeScratch } from "./scratch.ts";
import { median } from "./statistics.ts";
import { pause, waitUntil } from "./waiting.ts";

/** V8 needs this long to compile the hot code. */
const WARM_UP_MS = 6_000;
const TURN_MS = 500;
const RATIO_MIN = 2;

export interface IngestOptions {
  readonly documents?: number;
  readonly seconds?: number;
  readonly runs?: number;
  /** Updates that each writer keeps in flight. */
  readonly windowUpdates?: number;
  /** After each run, wait until the server is idle. This takes minutes for a server that stores late. */
  readonly untilRest?: boolean;
  readonly contenders?: readonly Contender[];
  readonly progress?: Progress;
}

interface IngestRun {
  readonly contender: string;
  readonly perSecond: number;
  /** Server CPU seconds per million echoed updates. */
  readonly cpuPerMillion: number;
  /** The part of them that is outside the main thread. */
  readonly backgroundPerMillion: number;
  readonly perCpuSecond: number;
  /** The same, including work done after the writers stopped. NaN without `untilRest`. */
  readonly restCpuPerMillion: number;
}

export async function runIngest(options: IngestOptions): Promise<Result> {
  const { documents = 100, seconds = 10, runs = 3, windowUpdates = 64, untilRest = false, progress = silent } = options;
  const contenders = options.contenders ?? [yarrow, yWebsocketServer];
  await installCompetitors((words) => progress.say(words));
  const done: IngestRun[] = [];
  for (let run = 0; run < runs; run++) {
    for (const contender of contenders) {
      progress.at(done.length, runs * contenders.length, `run ${run + 1} of ${contender.name}`);
      done.push(await measureIngest(contender, { documents, seconds, windowUpdates, untilRest }));
    }
  }
  progress.end();
  const summaries = contenders.map(({ name }) =>
    summarise(
      name,
      done.filter((run) => run.contender === name),
    ),
  );
  const [ours, theirs] = summaries;
  const ratio = (ours?.perCpuSecond ?? Number.NaN) / (theirs?.perCpuSecond ?? Number.NaN);
  return {
    workload: "ingest",
    summary:
      `${documents} documents, a writer each with ${windowUpdates} updates in flight, ${seconds} s after ${WARM_UP_MS / 1_000} s of warm-up, ` +
      `medians of ${runs} interleaved runs, counted when echoed; ${await competitorVersions()}`,
    options: { documents, seconds, runs, windowUpdates },
    tables: [
      { title: "Medians", head: HEAD, rows: summaries.map(rowOf) },
      { title: "Every run", head: HEAD, rows: done.map(rowOf) },
    ],
    checks: [
      {
        name: "at least twice the updates per server-CPU-second",
        good: ratio >= RATIO_MIN,
        found: `${ratio.toFixed(2)} times the competitor's`,
      },
    ],
  };
}

const HEAD = [
  "server",
  "updates/s",
  "server CPU s per 1M updates",
  "updates per server-CPU-second",
  "CPU s per 1M until idle",
  "CPU s per 1M outside the main thread",
];

interface Load {
  readonly documents: number;
  readonly seconds: number;
  readonly windowUpdates: number;
  readonly warmUpMs?: number;
  readonly untilRest: boolean;
}

export async function measureIngest(contender: Contender, load: Load): Promise<IngestRun> {
  await using scratch = await makeScratch("ingest");
  const server = await contender.start(scratch.inside("server"));
  try {
    await using crowd = startCrowd<WritersQuestion, WritersAnswer>("ingest-writers");
    await crowd.ask({ kind: "open", url: server.url, documents: load.documents, windowUpdates: load.windowUpdates });
    await crowd.ask({ kind: "start" });
    await pause(load.warmUpMs ?? WARM_UP_MS);
    const before = await reading(crowd, server);
    await pause(load.seconds * 1_000);
    const after = await reading(crowd, server);
    const updates = after.echoed - before.echoed;
    const cpu = after.cpu - before.cpu;
    const run = {
      contender: contender.name,
      perSecond: updates / ((after.at - before.at) / 1_000),
      cpuPerMillion: (cpu / updates) * 1e6,
      backgroundPerMillion: ((after.background - before.background) / updates) * 1e6,
      perCpuSecond: updates / cpu,
    };
    if (!load.untilRest) return { ...run, restCpuPerMillion: Number.NaN };
    await crowd.ask({ kind: "stop" });
    await allEchoed(crowd);
    await atRest(server);
    const rest = await reading(crowd, server);
    return { ...run, restCpuPerMillion: ((rest.cpu - before.cpu) / (rest.echoed - before.echoed)) * 1e6 };
  } finally {
    await server.close();
  }
}

/**
 * Returns CPU seconds per million updates, by server name. All servers are under load, but each is suspended outside
 * its own turns. Changes in the machine's speed thus affect all equally, and one server's deferred work cannot run in
 * another's turn.
 */
export async function measureIngestInTurns(
  contenders: readonly Contender[],
  load: Omit<Load, "untilRest" | "warmUpMs">,
): Promise<Map<string, number>> {
  await using scratch = await makeScratch("ingest");
  const lanes: {
    readonly name: string;
    readonly server: Server;
    readonly crowd: Crowd<WritersQuestion, WritersAnswer>;
  }[] = [];
  const runFor = async (ms: number) => {
    for (let left = ms; left > 0; left -= TURN_MS) {
      for (const { server } of lanes) {
        signal(server, "SIGCONT");
        await pause(TURN_MS);
        signal(server, "SIGSTOP");
      }
    }
    return Promise.all(lanes.map(({ crowd, server }) => reading(crowd, server)));
  };
  try {
    for (const [at, contender] of contenders.entries()) {
      const server = await contender.start(scratch.inside(String(at)));
      const crowd = startCrowd<WritersQuestion, WritersAnswer>("ingest-writers");
      lanes.push({ name: contender.name, server, crowd });
      await crowd.ask({ kind: "open", url: server.url, documents: load.documents, windowUpdates: load.windowUpdates });
      signal(server, "SIGSTOP");
      await crowd.ask({ kind: "start" });
    }
    const before = await runFor(Math.min(WARM_UP_MS, 4_000 * load.seconds));
    const after = await runFor(1_000 * load.seconds);
    const grown = (at: number, key: "cpu" | "echoed") => after[at]![key] - before[at]![key];
    return new Map(lanes.map(({ name }, at) => [name, (1e6 * grown(at, "cpu")) / grown(at, "echoed")]));
  } finally {
    for (const { crowd, server } of lanes) {
      await crowd[Symbol.asyncDispose]();
      await server.close();
    }
  }
}

function signal({ pids }: Server, name: "SIGSTOP" | "SIGCONT"): void {
  for (const pid of pids) process.kill(pid, name);
}

type Writers = Pick<Crowd<WritersQuestion, WritersAnswer>, "ask">;

async function allEchoed(crowd: Writers): Promise<void> {
  await waitUntil(
    async () => {
      const { sent, echoed } = await crowd.ask({ kind: "count" });
      return sent === echoed;
    },
    { timeoutMs: 60_000, describe: () => "every update to be echoed" },
  );
}

/** Samples the echo count and the CPU time together. */
async function reading(crowd: Writers, { pids }: Server) {
  const { echoed } = await crowd.ask({ kind: "count" });
  return { echoed, cpu: processorSeconds(...pids), background: backgroundSeconds(...pids), at: performance.now() };
}

function summarise(contender: string, runs: readonly IngestRun[]): IngestRun {
  const of = (key: Exclude<keyof IngestRun, "contender">) => median(runs.map((run) => run[key]));
  return {
    contender,
    perSecond: of("perSecond"),
    cpuPerMillion: of("cpuPerMillion"),
    backgroundPerMillion: of("backgroundPerMillion"),
    perCpuSecond: of("perCpuSecond"),
    restCpuPerMillion: of("restCpuPerMillion"),
  };
}

function rowOf(run: IngestRun): (string | number)[] {
  return [
    run.contender,
    Math.round(run.perSecond),
    run.cpuPerMillion,
    Math.round(run.perCpuSecond),
    run.restCpuPerMillion,
    run.backgroundPerMillion,
  ];
}
