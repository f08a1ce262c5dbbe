/**
 * The Prometheus registry of one peer. Counters are updated from engine events, and everything else is read from the
 * peer at scrape time. Metrics never influence the peer's behaviour.
 */
import { BATCH_MS_BOUNDS } from "@yarrow/core";
import type { Peer } from "@yarrow/core";
import { collectDefaultMetrics, Registry } from "prom-client";
import type { Metric } from "prom-client";
import { combineSpaces } from "./combine-spaces.ts";
import { countFact } from "./count-fact.ts";
import { Instruments } from "./instruments.ts";
import { METRICS } from "./metrics.ts";
import type { MetricName } from "./metrics.ts";
import { readCaches } from "./read-caches.ts";
import { readCounters, readStatus } from "./read-peer.ts";
import { readSites } from "./read-sites.ts";
import { SpaceMetrics } from "./read-spaces.ts";

export interface PeerMetrics {
  /** Starts observing a peer. Call it once, when the peer is created. */
  follow(peer: Peer): void;
  /** Returns all metrics in the Prometheus text format. */
  scrape(): Promise<{ readonly contentType: string; readonly body: string }>;
}

/**
 * prom-client's event loop monitor would wake an idle process 100 times per second, and reports NaN until its first
 * sample. It is slowed down and omitted, because `yarrow_loop_delay_seconds` gives the same information.
 */
const LOOP_LAG = { prefix: "nodejs_eventloop_lag_", resolutionMs: 60_000 };

/**
 * prom-client exposes some gauges with names that end in `_total`. Dashboards rely on the names and linters object only
 * to the type, so they are marked untyped.
 */
const MISTYPED = /^(# TYPE nodejs_\w+_total) gauge$/gm;

/** Creates the metrics of one peer in a private registry. */
export function createMetrics(version: string): PeerMetrics {
  const registry = new Registry();
  collectDefaultMetrics({ register: registry, eventLoopMonitoringPrecision: LOOP_LAG.resolutionMs });
  for (const { name } of registry.getMetricsAsArray()) {
    if (name.startsWith(LOOP_LAG.prefix)) registry.removeSingleMetric(name);
  }
  const instruments = new Instruments(registry);
  let followed: Peer | undefined;
  let spaces: SpaceMetrics | undefined;
  return {
    follow(peer) {
      followed = peer;
      spaces = new SpaceMetrics(peer, instruments);
      peer.on("fact", (fact) => countFact(instruments, fact));
      registry.registerMetric(batchDurations(peer));
      registry.registerMetric(loopDelays(peer));
    },
    async scrape() {
      if (followed !== undefined) {
        const status = followed.status();
        const running = spaces?.read(status.spaces) ?? new Map<string, never>();
        readStatus(instruments, combineSpaces(status, [...running.values()]), version);
        readSites(instruments, new Map([["", status], ...running]));
        readCounters(instruments, followed.counters());
        readCaches(instruments);
      }
      return { contentType: registry.contentType, body: (await registry.metrics()).replaceAll(MISTYPED, "$1 untyped") };
    },
  };
}

/**
 * The event loop buckets thousands of durations per second itself, and a prom-client histogram cannot adopt existing
 * bucket counts.
 */
function batchDurations(peer: Peer): Metric {
  return readMetric("yarrow_batch_duration_seconds", "histogram", (name) => {
    const { batchMsBuckets, batchMsTotal } = peer.counters();
    let total = 0;
    const buckets = batchMsBuckets.map((batches, index) => {
      total += batches;
      const bound = BATCH_MS_BOUNDS[index];
      const le = bound === undefined ? "+Inf" : bound / 1_000;
      return { metricName: `${name}_bucket`, labels: { le }, value: total };
    });
    return [...buckets, ...sumAndCount(name, batchMsTotal, total)];
  });
}

function loopDelays(peer: Peer): Metric {
  return readMetric("yarrow_loop_delay_seconds", "summary", (name) => {
    const { loopDelayP50Ms, loopDelayP99Ms, loopDelayMaxMs, loopDelayTotalMs, loopLooks } = peer.counters();
    const quantiles = [
      ["0.5", loopDelayP50Ms],
      ["0.99", loopDelayP99Ms],
      ["1", loopDelayMaxMs],
    ] as const;
    const values = quantiles.map(([quantile, ms]) => ({ metricName: name, labels: { quantile }, value: ms / 1_000 }));
    return [...values, ...sumAndCount(name, loopDelayTotalMs, loopLooks)];
  });
}

interface Sample {
  readonly metricName: string;
  readonly labels: Readonly<Record<string, string | number>>;
  readonly value: number;
}

function sumAndCount(name: string, totalMs: number, count: number): Sample[] {
  return [
    { metricName: `${name}_sum`, labels: {}, value: totalMs / 1_000 },
    { metricName: `${name}_count`, labels: {}, value: count },
  ];
}

/**
 * Creates a metric whose samples are read at scrape time. The registry uses only a metric's name and `get`, so a plain
 * object is enough.
 */
function readMetric(name: MetricName, type: string, read: (name: string) => readonly Sample[]): Metric {
  const { help } = METRICS[name];
  const get = (): Promise<object> => Promise.resolve({ name, help, type, aggregator: "sum", values: read(name) });
  return { name, help, type, aggregator: "sum", get, reset: () => {} } as unknown as Metric;
}
