/** Reads a peer's metrics, and writes them in Prometheus's text format. */
import type { InternalPeer } from "../api/internal.ts";
import { BATCH_MS_BOUNDS } from "../base/monitoring/counters.ts";
import type { Counters } from "../base/monitoring/counters.ts";
import { combineSpaces } from "./combine-spaces.ts";
import { Instruments } from "./instruments.ts";
import type { Histogram, Labels } from "./instruments.ts";
import { METRICS } from "./metrics.ts";
import type { MetricDefinition, MetricName } from "./metrics.ts";
import { readCaches } from "./read-caches.ts";
import { readCounters, readStatus } from "./read-peer.ts";
import { readSites } from "./read-sites.ts";
import { readSpaces } from "./read-spaces.ts";
import type { RunningSpace } from "./read-spaces.ts";

/** `counted` has the values that come from facts. */
export function scrape(peer: InternalPeer, counted: Instruments, spaces: ReadonlyMap<string, RunningSpace>): string {
  const read = new Instruments();
  const status = peer.status();
  const counters = peer.counters();
  const running = readSpaces(read, status.spaces ?? [], spaces);
  readStatus(read, combineSpaces(status, [...running.values()]));
  readSites(read, new Map([["", status], ...running]));
  readCounters(read, counters);
  readCaches(read);
  const linesOf = (name: MetricName, { labels }: MetricDefinition): string[] => {
    if (name === "yarrow_loop_delay_seconds") return loopDelayLines(name, counters);
    const histogram = name === "yarrow_batch_duration_seconds" ? batchDurations(counters) : counted.histogramOf(name);
    if (histogram !== undefined) return histogramLines(name, histogram);
    const samples = counted.samplesOf(name) ?? read.samplesOf(name);
    if (samples === undefined) return labels === undefined ? [line(name, 0)] : [];
    return samples.map((sample) => line(name, sample.value, sample.labels));
  };
  const families = (Object.entries(METRICS) as [MetricName, MetricDefinition][]).map(([name, definition]) => {
    const about = [`# HELP ${name} ${definition.help}`, `# TYPE ${name} ${definition.kind}`];
    return [...about, ...linesOf(name, definition)].join("\n");
  });
  return `${families.join("\n\n")}\n`;
}

function batchDurations({ batchMsBuckets, batchMsTotal }: Counters): Histogram {
  return { bounds: BATCH_MS_BOUNDS.map((ms) => ms / 1_000), counts: batchMsBuckets, sum: batchMsTotal / 1_000 };
}

function histogramLines(name: string, { bounds, counts, sum }: Histogram): string[] {
  let total = 0;
  const buckets = counts.map((count, index) => {
    total += count;
    return line(`${name}_bucket`, total, { le: String(bounds[index] ?? "+Inf") });
  });
  return [...buckets, line(`${name}_sum`, sum), line(`${name}_count`, total)];
}

function loopDelayLines(name: string, counters: Counters): string[] {
  return [
    line(name, counters.loopDelayP50Ms / 1_000, { quantile: "0.5" }),
    line(name, counters.loopDelayP99Ms / 1_000, { quantile: "0.99" }),
    line(name, counters.loopDelayMaxMs / 1_000, { quantile: "1" }),
    line(`${name}_sum`, counters.loopDelayTotalMs / 1_000),
    line(`${name}_count`, counters.loopLooks),
  ];
}

function line(name: string, value: number, labels: Labels = {}): string {
  const pairs = Object.entries(labels).map(([label, text]) => `${label}="${escapeLabel(text)}"`);
  const shown = String(value).replace("Infinity", value > 0 ? "+Inf" : "Inf");
  return `${name}${pairs.length === 0 ? "" : `{${pairs.join(",")}}`} ${shown}`;
}

/** The program's own problems and other peers choose some of the values. */
function escapeLabel(text: unknown): string {
  return String(text)
    .replaceAll(/["\\]/g, String.raw`\$&`)
    .replaceAll("\n", String.raw`\n`);
}
