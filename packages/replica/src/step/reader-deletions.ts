/**
 * Judges the deletions that a follower's client has sent, and that have not arrived from upstream (`readers-ahead.ts`).
 * They are tolerated if they change nothing visible, and are neither stored nor acknowledged. Any other is a write.
 *
 * Invariants
 * 1. The readers of a document share one *survey* of its invisible content, and only one is made at a time.
 * 2. Only a survey from after the deletion shows that a mark is redundant. Implied deletions are permanent, so any
 *    survey of the incarnation shows those.
 * 3. Only a survey from after the reader's timeout refuses it. A failed survey has found nothing.
 * 4. A reader's marks are judged together with those that it has deleted before. Either of two equal marks is
 *    redundant, but deleting both is an edit.
 */
import type { Incarnation } from "@yarrow/protocol";
import type { Catalog } from "../catalog/catalog.ts";
import type { Encoder } from "../catalog/encoder.ts";
import type { Entry } from "../catalog/entry.ts";
import { addRanges } from "../document/encoding/delete-set.ts";
import type { DeleteSet } from "../document/encoding/delete-set.ts";
import { areRedundantMarks, subtractDeletes } from "../document/edits/invisible-content.ts";
import type { MarkRun } from "../document/edits/invisible-content.ts";
import { decodeDeletes } from "../document/updates/merge.ts";
import type { Ranges } from "../document/encoding/ranges.ts";
import type { SubscriberId } from "../event.ts";
import type { Isolation } from "../quarantine/isolation.ts";
import type { ArrivalSequence } from "../store.ts";
import type { Work, WorkResult } from "../work/work.ts";
import type { WorkQueue } from "../work/work-queue.ts";
import { sequenceOf } from "./readers-ahead.ts";
import type { Awaited } from "./readers-ahead.ts";

export interface ReaderDeletionsParts {
  readonly catalog: Catalog;
  readonly encoder: Encoder;
  readonly isolation: Isolation;
  readonly workQueue: WorkQueue;
  /** Called for a subscriber whose deletions are a write. */
  readonly wrote: (subscriber: SubscriberId, now: number) => void;
}

interface Survey {
  readonly incarnation: Incarnation;
  /** The document's last log row when it was read. */
  readonly sequence: ArrivalSequence;
  readonly implied: DeleteSet;
  readonly runs: readonly MarkRun[];
}

interface Reader {
  /** The deletions that are to be judged, and the marks that were tolerated before. */
  deletes: Map<number, Ranges>;
  /** The document's last log row at the reader's latest deletion, and at its timeout. */
  readonly sentAfter: ArrivalSequence;
  readonly dueAfter: ArrivalSequence;
}

const NO_SURVEY: Survey = { incarnation: 0, sequence: -1, implied: new Map(), runs: [] };

export class ReaderDeletions {
  readonly #parts: ReaderDeletionsParts;
  readonly #readers = new Map<SubscriberId, Reader>();
  /** A survey lasts as long as the catalog keeps its document in memory. */
  readonly #surveys = new WeakMap<Entry, Survey>();
  /** The readers that wait for each document's running survey. */
  readonly #waiting = new Map<string, Set<SubscriberId>>();

  constructor(parts: ReaderDeletionsParts) {
    this.#parts = parts;
  }

  /** Call when nothing is staged. */
  take({ subscriber, name, contribution, sentAfter }: Awaited, now: number): void {
    const entry = this.#parts.catalog.entry(name, now);
    const { deletes } = contribution;
    for (const [client, ranges] of this.#readers.get(subscriber)?.deletes ?? []) addRanges(deletes, client, ranges);
    this.#readers.set(subscriber, { deletes, sentAfter, dueAfter: sequenceOf(entry) });
    this.#judge(subscriber, entry, now);
  }

  forget(subscriber: SubscriberId, name: string): void {
    if (this.#readers.delete(subscriber)) this.#waiting.get(name)?.delete(subscriber);
  }

  #judge(subscriber: SubscriberId, entry: Entry, now: number): void {
    const reader = this.#readers.get(subscriber);
    if (reader === undefined) return;
    const kept = this.#surveys.get(entry);
    const { sequence, implied, runs } = kept?.incarnation === entry.incarnation ? kept : NO_SURVEY;
    reader.deletes = subtractDeletes(subtractDeletes(reader.deletes, implied), entry.lattice.deletes);
    if (reader.deletes.size === 0) return this.forget(subscriber, entry.name);
    if (sequence >= reader.sentAfter && areRedundantMarks(reader.deletes, runs)) return;
    if (sequence >= reader.dueAfter) return this.#parts.wrote(subscriber, now);
    const waiting = this.#waiting.get(entry.name);
    if (waiting === undefined) this.#survey(entry.name, new Set([subscriber]), now);
    else waiting.add(subscriber);
  }

  #survey(name: string, waiting: Set<SubscriberId>, now: number): void {
    const { catalog, encoder, isolation, workQueue } = this.#parts;
    let survey = NO_SURVEY;
    const prepare = (): Work => {
      const entry = catalog.entry(name, now);
      const parts = encoder.parts(entry, { whole: true }) ?? [];
      survey = { ...survey, incarnation: entry.incarnation, sequence: sequenceOf(entry) };
      return { kind: "survey", parts, deleteSet: entry.lattice.encodeDeleteSet() };
    };
    const done = (result: WorkResult, then: number): void => {
      this.#waiting.delete(name);
      if (result.kind === "survey") survey = { ...survey, implied: decodeDeletes(result.implied), runs: result.runs };
      isolation.guard(name, then, () => {
        const entry = catalog.entry(name, then);
        this.#surveys.set(entry, survey);
        for (const subscriber of waiting) this.#judge(subscriber, entry, then);
      });
    };
    workQueue.run(prepare, done, name);
    // Recorded last, because an exception above must not leave later readers waiting for a job that never started.
    this.#waiting.set(name, waiting);
  }
}
