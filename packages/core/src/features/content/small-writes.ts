/**
 * Computes small JSON writes on the main thread. The edit takes a fraction of a millisecond, and a worker thread would
 * add several times that for messages and its own snapshot of the store, besides the memory of a second heap.
 *
 * 1. The sizes bound the time of one write. Writes that wait together are computed in slices, so that they share a
 *    commit and live edits get a step in between.
 * 2. The edits of bulk writes form a batch, which is committed as one event when it is full or has stopped growing.
 * 3. One batch is under way at a time, so a step is no longer with many callers than with one.
 */
import { isAlive, YarrowError } from "@yarrow/protocol";
import * as decoding from "lib0/decoding";
import { performance } from "../../base/time/performance.ts";
import type { Kernel } from "../../documents/kernel.ts";
import { EMPTY_UPDATE } from "../../documents/writer.ts";
import type { BatchedEdit, BatchOutcome } from "../../documents/writer.ts";
import type { editSmall } from "./content-jobs.ts";
import type { ContentEdit, PreparedEdit } from "./content-work.ts";
import {
  BATCH_BYTES_MAX,
  BATCH_EDITS_MAX,
  SMALL_SOURCE_CHARACTERS_MAX,
  SMALL_VALUES_MAX,
  SMALL_WRITES_SLICE_MS,
} from "./limits.ts";

export type SmallWritesParts = Pick<Kernel, "store" | "writer" | "committed" | "assertOpen">;

/** A write that joins no batch after all has its `answer`, if that could be computed here. */
type Outcome = BatchOutcome & { readonly answer?: PreparedEdit | undefined };

interface Member {
  readonly edit: BatchedEdit;
  readonly signal: AbortSignal | undefined;
  readonly resolve: (outcome: Outcome) => void;
  readonly reject: (reason: unknown) => void;
}

interface Batch {
  readonly members: Member[];
  bytes: number;
}

interface Jobs {
  readonly editSmall: typeof editSmall;
}

const JSON_FORMATS: readonly ContentEdit["format"][] = ["merge-patch", "json", "any-json"];

let loading: Promise<Jobs> | undefined;
let jobs: Jobs | undefined;

export class SmallWrites {
  readonly #parts: SmallWritesParts;
  readonly #waiting: ((batch: Batch) => void)[] = [];
  #isDraining = false;

  constructor(parts: SmallWritesParts) {
    this.#parts = parts;
  }

  /** For a write without a base. Resolves to undefined if it is left to the worker thread. */
  prepare(name: string, request: ContentEdit): Promise<PreparedEdit | undefined> {
    if (!isSmall(request.format, request.source)) return Promise.resolve(undefined);
    return new Promise((resolve, reject) => this.#enqueue(() => resolve(this.#compute(name, request)), reject));
  }

  /** For a small merge patch whose name is reserved. The signal counts until the batch is sent. */
  writeInBatch(name: string, request: ContentEdit, signal: AbortSignal | undefined): Promise<Outcome> {
    return new Promise((resolve, reject) => {
      this.#enqueue((batch) => {
        const answer = this.#compute(name, request);
        const edit = answer && batchedEditOf(name, request, answer);
        if (edit === undefined) return resolve({ state: "declined", answer });
        batch.members.push({ edit, signal, resolve, reject });
        batch.bytes += edit.update.length;
      }, reject);
    });
  }

  #enqueue(job: (batch: Batch) => void, reject: (reason: unknown) => void): void {
    const { committed } = this.#parts;
    const run = (batch: Batch): void => {
      try {
        job(batch);
      } catch (error) {
        reject(error);
      }
    };
    // The store must include the caller's earlier edits.
    const ready = jobs === undefined ? loadJobs().then(committed) : committed();
    ready.then(() => {
      this.#waiting.push(run);
      if (!this.#isDraining) void this.#drain();
    }, reject);
  }

  #compute(name: string, request: ContentEdit): PreparedEdit | undefined {
    const { store, assertOpen } = this.#parts;
    try {
      assertOpen();
      return jobs!.editSmall(store, name, request);
    } catch (error) {
      if (error instanceof YarrowError) throw error;
      // The worker reports content that Yjs cannot read.
      return undefined;
    }
  }

  async #drain(): Promise<void> {
    const { store, committed } = this.#parts;
    this.#isDraining = true;
    let batch: Batch = { members: [], bytes: 0 };
    while (this.#waiting.length > 0) {
      await store.syncs.synced();
      const before = batch.members.length;
      store.readTogether(() => this.#computeSlice(batch));
      if (this.#waiting.length === 0 && batch.members.length === 0) break;
      await committed();
      const mayGrow = this.#waiting.length > 0 && batch.members.length > before && !isFull(batch);
      if (mayGrow || batch.members.length === 0) continue;
      await this.#commit(batch);
      batch = { members: [], bytes: 0 };
    }
    this.#isDraining = false;
  }

  #computeSlice(batch: Batch): void {
    const endsAtMs = performance.now() + SMALL_WRITES_SLICE_MS;
    do this.#waiting.shift()!(batch);
    while (this.#waiting.length > 0 && !isFull(batch) && performance.now() < endsAtMs);
  }

  async #commit({ members }: Batch): Promise<void> {
    for (const { signal, reject } of members) if (signal?.aborted === true) reject(signal.reason);
    const wanted = members.filter(({ signal }) => signal?.aborted !== true);
    try {
      const outcomes = await this.#parts.writer.commitBatch(wanted.map(({ edit }) => edit));
      wanted.forEach(({ resolve }, index) => resolve(outcomes[index]!));
    } catch (error) {
      for (const { reject } of wanted) reject(error);
    }
  }
}

export function isSmall(format: ContentEdit["format"], source: string): boolean {
  if (!JSON_FORMATS.includes(format) || source.length > SMALL_SOURCE_CHARACTERS_MAX) return false;
  // Every nested value follows one of these characters.
  return (source.match(/[,[{]/g)?.length ?? 0) <= SMALL_VALUES_MAX;
}

async function loadJobs(): Promise<void> {
  loading ??= import("./content-jobs.ts");
  jobs = await loading;
}

function isFull({ members, bytes }: Batch): boolean {
  return members.length >= BATCH_EDITS_MAX || bytes >= BATCH_BYTES_MAX;
}

/** Undefined for an edit that needs more than a batch does, such as one that uses the name of a deleted document. */
function batchedEditOf(name: string, request: ContentEdit, answer: PreparedEdit): BatchedEdit | undefined {
  const { principal = "", expects } = request;
  const { incarnation, update = EMPTY_UPDATE, madeOn: fingerprint, overwrites, stateVector } = answer;
  if (answer.removal !== undefined || answer.ownClient !== undefined) return undefined;
  const ends = answer.changed ? answer.ends : undefined;
  if (incarnation === 0 && expects === undefined) return { name, update, principal, madeOn: undefined, ends };
  if (!isAlive(incarnation) || fingerprint === undefined || (expects ?? "*") !== "*") return undefined;
  const overwritten = overwrites && { updates: overwrites, clients: countClients(stateVector) };
  return { name, update, principal, madeOn: { incarnation, fingerprint, overwritten }, ends };
}

function countClients(stateVector: Uint8Array): number {
  return decoding.readVarUint(decoding.createDecoder(stateVector));
}
