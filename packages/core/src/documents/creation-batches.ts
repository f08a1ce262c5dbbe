/**
 * Gathers the first edits of new documents, and gives them to the replica as one event. They then share a large commit,
 * and need no subscribers. The replica declines every write that needs a decision (`step/creator.ts`).
 *
 * 1. One batch is under way at a time, so a step is no longer with many callers than with one.
 * 2. A batch is sent when it is full or has stopped growing, and after the live edits that have arrived meanwhile.
 * 3. Its documents wait for their copies together, and the next batch does not wait for that.
 */
import type { Copies, Created, Creation, NewDocument } from "@yarrow/replica";
import { nextTurn } from "../base/time/background.ts";
import type { HandleHost } from "./document-handle.ts";

/** The documents of one batch, and the bytes of their edits. Higher: less processor time, but live edits wait longer. */
export const BATCH_DOCUMENTS_MAX = 170;
const BATCH_BYTES_MAX = 128 * 1024;

type Host = Pick<HandleHost, "requests" | "committed">;
type AskCopies = (states: Created["states"]) => Promise<Copies> | undefined;

/** `copied` settles when the batch has its required copies. It is undefined if none are required. */
export type BatchedCreation = Creation & { readonly copied: Promise<Copies> | undefined };

interface Waiting {
  readonly document: NewDocument;
  readonly signal: AbortSignal | undefined;
  readonly resolve: (creation: BatchedCreation) => void;
  readonly reject: (reason: unknown) => void;
}

export class CreationBatches {
  readonly #host: Host;
  readonly #askCopies: AskCopies;
  readonly #waiting: Waiting[] = [];
  #isRunning = false;

  constructor(host: Host, askCopies: AskCopies) {
    this.#askCopies = askCopies;
    this.#host = host;
  }

  /** Resolves after the commit. The signal counts until the batch is sent. Errors: YARROW_PEER_CLOSED, its reason. */
  create(document: NewDocument, signal: AbortSignal | undefined): Promise<BatchedCreation> {
    return new Promise((resolve, reject) => {
      this.#waiting.push({ document, signal, resolve, reject });
      if (!this.#isRunning) void this.#run();
    });
  }

  async #run(): Promise<void> {
    this.#isRunning = true;
    while (this.#waiting.length > 0) {
      await this.#gather();
      await this.#send(this.#takeBatch());
    }
    this.#isRunning = false;
  }

  /** Rule 2. The callers compute their edits in slices, one after each step. */
  async #gather(): Promise<void> {
    let count: number;
    do {
      count = this.#waiting.length;
      await nextTurn();
      await this.#host.committed();
    } while (this.#waiting.length > count && this.#waiting.length < BATCH_DOCUMENTS_MAX);
  }

  #takeBatch(): Waiting[] {
    const batch: Waiting[] = [];
    let bytes = 0;
    while (this.#waiting.length > 0 && batch.length < BATCH_DOCUMENTS_MAX && bytes < BATCH_BYTES_MAX) {
      const next = this.#waiting.shift()!;
      if (next.signal?.aborted === true) next.reject(next.signal.reason);
      else batch.push(next);
      bytes += next.document.update.length;
    }
    return batch;
  }

  async #send(batch: readonly Waiting[]): Promise<void> {
    const { requests } = this.#host;
    const documents = batch.map(({ document }) => document);
    try {
      const { creations, states } = await requests.ask<Created>((request) => ({ type: "create", request, documents }));
      const copied = states.length > 0 ? this.#askCopies(states) : undefined;
      batch.forEach(({ resolve }, index) => resolve({ ...creations[index]!, copied }));
    } catch (error) {
      for (const { reject } of batch) reject(error);
    }
  }
}
