/**
 * The requests that wait under the policy for writes without a subscriber: deletions, imports and edits in
 * bulk. Each is answered by one `copies` effect, when all its batches are released or at its deadline.
 */
import type { PeerId } from "@yarrow/protocol";
import type { Effect } from "../effect.ts";
import type { RequestId } from "../event.ts";
import type { Batch } from "./account.ts";

interface Wait {
  readonly request: RequestId;
  readonly deadline: number;
  /** Those that are not released yet. */
  readonly batches: Set<Batch>;
}

export class StateWaits {
  readonly #emit: (effect: Effect) => void;
  readonly #waits = new Map<RequestId, Wait>();
  readonly #byBatch = new Map<Batch, Set<Wait>>();

  constructor(emit: (effect: Effect) => void) {
    this.#emit = emit;
  }

  get size(): number {
    return this.#waits.size;
  }

  add(request: RequestId, batches: readonly Batch[], deadline: number): void {
    if (batches.length === 0) return this.#emit({ type: "copies", request, reached: [], failure: undefined });
    const wait: Wait = { request, deadline, batches: new Set(batches) };
    this.#waits.set(request, wait);
    for (const batch of batches) this.#byBatch.getOrInsertComputed(batch, () => new Set()).add(wait);
  }

  /** The batch is confirmed, or needs no copies any more. */
  release(batch: Batch): void {
    for (const { request, batches } of this.#byBatch.get(batch) ?? []) {
      batches.delete(batch);
      if (batches.size > 0) continue;
      this.#waits.delete(request);
      this.#emit({ type: "copies", request, reached: [...batch.reached], failure: undefined });
    }
    this.#byBatch.delete(batch);
  }

  cancel(request: RequestId): void {
    const wait = this.#waits.get(request);
    if (wait === undefined) return;
    this.#waits.delete(request);
    for (const batch of wait.batches) this.#byBatch.get(batch)?.delete(wait);
  }

  expire(now: number): void {
    for (const { request, deadline, batches } of this.#waits.values()) {
      if (now < deadline) continue;
      const [first] = batches;
      this.fail(request, [...first!.reached], "too few peers acknowledged in time");
    }
  }

  fail(request: RequestId, reached: readonly PeerId[], detail: string): void {
    this.cancel(request);
    this.#emit({ type: "copies", request, reached, failure: { code: "YARROW_COPIES_MISSING", detail } });
  }

  nextDeadline(): number {
    let next = Number.POSITIVE_INFINITY;
    for (const { deadline } of this.#waits.values()) next = Math.min(next, deadline);
    return next;
  }
}
