/** A queue for background jobs. A bounded number run at once, and each has a callback for its result. */
import type { ReplicaConfig } from "../config.ts";
import type { Effect } from "../effect.ts";
import type { WorkId } from "../event.ts";
import type { Work, WorkResult } from "./work.ts";

type Done = (result: WorkResult, now: number) => void;

export class WorkQueue {
  readonly #config: ReplicaConfig;
  readonly #emit: (effect: Effect) => void;
  readonly #away = new Map<WorkId, Done>();
  readonly #line: { readonly id: WorkId; readonly prepare: () => Work; readonly done: Done; readonly name?: string }[] =
    [];
  #nextId = 1;

  constructor(config: ReplicaConfig, emit: (effect: Effect) => void) {
    this.#config = config;
    this.#emit = emit;
  }

  /** Number of running and queued jobs. */
  get size(): number {
    return this.#away.size + this.#line.length;
  }

  /** True if a job submitted now would start immediately. */
  get hasCapacity(): boolean {
    return this.#line.length === 0 && this.#away.size < this.#config.workInFlightMax;
  }

  /** `prepare` reads the job's input only when the job starts, so queued jobs hold no document bytes. */
  run(prepare: () => Work, done: Done, name?: string): void {
    this.#line.push({ id: this.#nextId++, prepare, done, name });
    this.#startNext();
  }

  finished(id: WorkId, result: WorkResult, now: number): void {
    const done = this.#away.get(id);
    this.#away.delete(id);
    done?.(result, now);
    this.#startNext();
  }

  #startNext(): void {
    while (this.#away.size < this.#config.workInFlightMax) {
      const next = this.#line.shift();
      if (next === undefined) return;
      this.#away.set(next.id, next.done);
      this.#emit({ type: "work", work: next.id, job: next.prepare(), document: next.name });
    }
  }
}
