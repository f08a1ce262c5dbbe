/** The readers in a fan-out run: a process of lightweight clients on one document that records delivery latencies. */
import { answerQuestions } from "./crowd.ts";
import { clockMs } from "./keystrokes.ts";
import { type LoadClient, openLoadClient } from "./load-client.ts";
import { quantile } from "../measuring/statistics.ts";

/** Latencies kept for the quantiles. Later deliveries are only counted. */
const LATENCIES_MAX = 8_000_000;

export type ReadersQuestion =
  | { readonly kind: "open"; readonly url: string; readonly name: string; readonly readers: number }
  | { readonly kind: "reset" }
  | { readonly kind: "report" };

export interface ReadersAnswer {
  readonly deliveries: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
}

const clients: LoadClient[] = [];
const latencies = new Float32Array(LATENCIES_MAX);
let kept = 0;
let deliveries = 0;

answerQuestions(async (question: ReadersQuestion): Promise<ReadersAnswer> => {
  if (question.kind === "open") await open(question.url, question.name, question.readers);
  if (question.kind === "reset") kept = deliveries = 0;
  if (question.kind !== "report") return { deliveries, p50Ms: Number.NaN, p99Ms: Number.NaN };
  const sorted = latencies.subarray(0, kept).sort();
  return { deliveries, p50Ms: quantile(sorted, 0.5), p99Ms: quantile(sorted, 0.99) };
});

async function open(url: string, name: string, readers: number): Promise<void> {
  while (clients.length < readers) clients.push(await openLoadClient(url, name, received));
}

function received(stampsMs: readonly number[]): void {
  const nowMs = clockMs();
  deliveries += stampsMs.length;
  if (kept + stampsMs.length > LATENCIES_MAX) return;
  for (const stampMs of stampsMs) latencies[kept++] = nowMs - stampMs;
}
