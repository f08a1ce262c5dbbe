/** Holds the values of metrics. A peer counts in one from its start, so this module does not load the table of metrics. */
import type { MetricName } from "./metrics.ts";

export type Labels = Readonly<Record<string, string>>;

export interface Sample {
  readonly labels: Labels;
  value: number;
}

export interface Histogram {
  /** The buckets' upper bounds, in the metric's unit. */
  readonly bounds: readonly number[];
  /** One count for each bound, and one for larger values. They are not cumulative. */
  readonly counts: number[];
  sum: number;
}

/** The bounds of the histograms that are counted from facts. */
const BOUNDS = {
  yarrow_copies_wait_seconds: [0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.25, 0.5, 1, 5, 30],
  yarrow_broadcast_age_seconds: [0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.5, 2, 10],
  yarrow_round_duration_seconds: [0.005, 0.02, 0.1, 0.5, 2, 10, 30],
} as const satisfies Partial<Record<MetricName, readonly number[]>>;

const NO_LABELS: Labels = {};

export class Instruments {
  /** By name, and then by the values of the labels. */
  readonly #samples = new Map<MetricName, Map<string, Sample>>();
  readonly #histograms = new Map<string, Histogram>(
    Object.entries(BOUNDS).map(([name, bounds]) => [name, { bounds, counts: [0, ...bounds].map(() => 0), sum: 0 }]),
  );

  /** Undefined if the metric has been neither written nor omitted. */
  samplesOf(name: MetricName): Sample[] | undefined {
    const samples = this.#samples.get(name);
    return samples && [...samples.values()];
  }

  histogramOf(name: MetricName): Histogram | undefined {
    return this.#histograms.get(name);
  }

  add(name: MetricName, value = 1, labels: Labels = NO_LABELS): void {
    this.#sample(name, labels).value += value;
  }

  set(name: MetricName, value: number | boolean, labels: Labels = NO_LABELS): void {
    this.#sample(name, labels).value = Number(value);
  }

  /** Sets the values of a metric that has one label. */
  setEach(name: MetricName, label: string, values: Readonly<Record<string, number>>): void {
    for (const [key, value] of Object.entries(values)) this.set(name, value, { [label]: key });
  }

  /** Leaves out a metric without labels, which would otherwise be 0. */
  omit(name: MetricName): void {
    this.#samples.set(name, new Map());
  }

  observe(name: keyof typeof BOUNDS, value: number): void {
    const histogram = this.#histograms.get(name)!;
    const index = histogram.bounds.findIndex((bound) => value <= bound);
    histogram.counts[index === -1 ? histogram.bounds.length : index]! += 1;
    histogram.sum += value;
  }

  #sample(name: MetricName, labels: Labels): Sample {
    const samples = this.#samples.getOrInsertComputed(name, () => new Map());
    const key = labels === NO_LABELS ? "" : Object.values(labels).join("\0");
    return samples.getOrInsertComputed(key, () => ({ labels, value: 0 }));
  }
}
