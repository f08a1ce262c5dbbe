/** Times requests that do not wait for each other, so that a slow peer cannot lower its own load. */
import { spread } from "../compare/arrivals.ts";
import { pause } from "../../waiting.ts";
import type { ServingPeer } from "./deployment.ts";

const HEALTH_CHECKS_PER_SECOND = 4;

export class Timings implements Disposable {
  failures = 0;
  readonly #spans: { readonly fromMs: number; toMs?: number }[] = [];
  readonly #stop: () => void;

  /** Starts `request` at this rate until it is disposed of. */
  constructor(perSecond: number, request: (turn: number) => Promise<unknown>) {
    this.#stop = spread([request], 1_000 / perSecond, () => void this.#time(request));
  }

  /** A request that is still running counts with its time so far. */
  get timesMs(): number[] {
    return this.#spans.map(({ fromMs, toMs = performance.now() }) => toMs - fromMs);
  }

  get isIdle(): boolean {
    return this.#spans.every(({ toMs }) => toMs !== undefined);
  }

  stop(): void {
    this.#stop();
  }

  [Symbol.dispose](): void {
    this.stop();
  }

  async #time(request: (turn: number) => Promise<unknown>): Promise<void> {
    const span: { fromMs: number; toMs?: number } = { fromMs: performance.now() };
    await request(this.#spans.push(span)).catch(() => this.failures++);
    span.toMs = performance.now();
  }
}

export function checkHealth({ url }: ServingPeer): Timings {
  return new Timings(HEALTH_CHECKS_PER_SECOND, async () => {
    const response = await fetch(`${url.replace("ws", "http")}/readyz`);
    const text = await response.text();
    if (!response.ok) throw new Error(text);
  });
}

/** Resolves when the condition holds or the time is over. An overloaded peer is a result, and not an error. */
export async function waitAtMost(ms: number, condition: () => boolean): Promise<void> {
  const endMs = performance.now() + ms;
  while (!condition() && performance.now() < endMs) await pause(50);
}
