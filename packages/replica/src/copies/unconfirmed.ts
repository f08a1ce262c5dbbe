/**
 * Accounts for the edits that wait for copies, per subscriber and in total, and holds tasks that must wait for their
 * acknowledgement.
 */
import type { ReplicaConfig } from "../config.ts";
import type { SubscriberId } from "../event.ts";
import type { Account, Batch, Wrote } from "./account.ts";

type Task = (now: number) => void;

export class Unconfirmed {
  readonly #config: ReplicaConfig;
  readonly #later: (task: Task) => void;
  readonly #bySubscriber = new Map<SubscriberId, { takes: number; bytes: number }>();
  readonly #postponed = new Map<SubscriberId, Task>();
  #bytes = 0;
  #edits = 0;

  constructor(config: ReplicaConfig, later: (task: Task) => void) {
    this.#config = config;
    this.#later = later;
  }

  /** Total number of waiting edits. */
  get edits(): number {
    return this.#edits;
  }

  has(subscriber: SubscriberId): boolean {
    return this.#bySubscriber.has(subscriber);
  }

  /** Returns false if a limit on waiting bytes is exceeded. */
  hold(subscriber: SubscriberId, { edits, bytes }: Wrote): boolean {
    const { copiesHeldBytesMax, copiesHeldTotalBytesMax } = this.#config;
    const held = this.#bySubscriber.getOrInsert(subscriber, { takes: 0, bytes: 0 });
    held.takes++;
    held.bytes += bytes;
    this.#bytes += bytes;
    this.#edits += edits;
    return bytes === 0 || (held.bytes <= copiesHeldBytesMax && this.#bytes <= copiesHeldTotalBytesMax);
  }

  /** Removes a batch from the totals, and runs the tasks that it was blocking. */
  letGo({ wrote }: Batch): void {
    for (const [subscriber, { edits, bytes, takes }] of wrote) {
      const held = this.#bySubscriber.get(subscriber);
      if (held === undefined) continue;
      this.#edits -= edits;
      this.#bytes -= bytes;
      held.bytes -= bytes;
      held.takes -= takes;
      if (held.takes > 0) continue;
      this.#bySubscriber.delete(subscriber);
      const task = this.#postponed.get(subscriber);
      this.#postponed.delete(subscriber);
      if (task !== undefined) this.#later(task);
    }
    wrote.clear();
  }

  /** Runs the task once the subscriber has no waiting edits. A later task replaces an earlier one. */
  postpone(subscriber: SubscriberId, task: Task): void {
    this.#postponed.set(subscriber, task);
  }

  /** Drops the pending acknowledgements of a detached subscriber. */
  forget(subscriber: SubscriberId, account: Account | undefined): void {
    this.#postponed.delete(subscriber);
    const held = this.#bySubscriber.get(subscriber);
    if (held === undefined) return;
    this.#bySubscriber.delete(subscriber);
    this.#bytes -= held.bytes;
    for (const { wrote } of account?.batches ?? []) {
      this.#edits -= wrote.get(subscriber)?.edits ?? 0;
      wrote.delete(subscriber);
    }
  }
}
