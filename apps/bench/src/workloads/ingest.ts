/**
 * Write throughput benchmark: many documents, each with one writer that sends as fast as the server echoes.
 *
 * An update counts when it is echoed. A server that echoes first and stores later has an advantage, because its
 * remaining work is not counted.
 */
import type { Contender, Server } from "../servers/contenders.ts";
import { type Crowd, startCrowd } from "../clients/crowd.ts";
import type { WritersAnswer, WritersQuestion } from "./ingest-writers.ts";
import { backgroundSeconds, processorSeconds } from "../measuring/processor-time.ts";
import { makeScratch } from "../scratch.ts";
import { pause } from "../waiting.ts";

export interface IngestRun {
  readonly contender: string;
  readonly perSecond: number;
  /** Server CPU seconds per million echoed updates. */
  readonly cpuPerMillion: number;
  /** The part of them that is outside the main thread. */
  readonly backgroundPerMillion: number;
}

interface Load {
  readonly documents: number;
  readonly seconds: number;
  readonly windowUpdates: number;
  readonly warmUpMs: number;
}

export async function measureIngest(contender: Contender, load: Load): Promise<IngestRun> {
  await using scratch = await makeScratch("ingest");
  const server = await contender.start(scratch.inside("server"));
  try {
    await using crowd = startCrowd<WritersQuestion, WritersAnswer>("workloads/ingest-writers");
    await crowd.ask({ kind: "open", url: server.url, documents: load.documents, windowUpdates: load.windowUpdates });
    await crowd.ask({ kind: "start" });
    await pause(load.warmUpMs);
    const before = await reading(crowd, server);
    await pause(load.seconds * 1_000);
    const after = await reading(crowd, server);
    const updates = after.echoed - before.echoed;
    const cpu = after.cpu - before.cpu;
    return {
      contender: contender.name,
      perSecond: updates / ((after.at - before.at) / 1_000),
      cpuPerMillion: (cpu / updates) * 1e6,
      backgroundPerMillion: ((after.background - before.background) / updates) * 1e6,
    };
  } finally {
    await server.close();
  }
}

/** Samples the echo count and the CPU time together. */
async function reading(crowd: Crowd<WritersQuestion, WritersAnswer>, { pids }: Server) {
  const { echoed } = await crowd.ask({ kind: "count" });
  return { echoed, cpu: processorSeconds(...pids), background: backgroundSeconds(...pids), at: performance.now() };
}
