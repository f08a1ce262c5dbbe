/**
 * History retention: merges log rows that are older than the history window into the *base* snapshot, from which
 * history is replayed.
 *
 * 1. Rows are deleted in the transaction that writes the base containing them, and only if a readable head also covers
 *    them.
 * 2. A base contains every row up to its sequence. A damaged base is not rebuilt from partial data. History then starts
 *    at the head, and the rows between the two are of no use to it.
 * 3. Each document has at most one retirement at a time. Large ones are merged in a worker. The result is saved only if
 *    the document still has the same incarnation, the same base, and its head.
 * 4. Once every row of the head has expired, history starts at the head and there is no base, so the document is stored
 *    once. A base is deleted only in favor of a head that has just passed its checksum. The next compaction makes that
 *    head the base again.
 */
import type { Incarnation } from "@yarrow/protocol";
import type { Catalog } from "../catalog/catalog.ts";
import type { Entry } from "../catalog/entry.ts";
import type { ReplicaConfig } from "../config.ts";
import { doWork } from "../work/do-work.ts";
import { EMPTY_UPDATE } from "../document/updates/merge.ts";
import type { ArrivalSequence, DocumentRow, SnapshotRow, Store } from "../store.ts";
import type { MergeWork, WorkResult } from "../work/work.ts";
import type { WorkQueue } from "../work/work-queue.ts";

/** Rows per retirement. Reading them takes a few milliseconds. */
const ROWS_AT_ONCE = 1_000;

export interface RetirementParts {
  readonly config: ReplicaConfig;
  readonly store: Store;
  readonly catalog: Catalog;
  readonly workQueue: WorkQueue;
  /** Requests a head snapshot that covers all rows. */
  readonly compact: (entry: Entry) => void;
  /** Checkpoints the current lattice, so that loading it needs no rows. */
  readonly writeCheckpoint: (entry: Entry, row: DocumentRow) => void;
  /** Returns false if the disk is full. */
  readonly attempt: (write: () => void) => boolean;
}

/** What is to be retired of one document. */
interface Task {
  readonly name: string;
  readonly row: DocumentRow;
  readonly incarnation: Incarnation;
  readonly after: ArrivalSequence;
  readonly through: ArrivalSequence;
}

export class Retirement {
  readonly #parts: RetirementParts;
  readonly #underway = new Set<string>();

  constructor(parts: RetirementParts) {
    this.#parts = parts;
  }

  isUnderway(name: string): boolean {
    return this.#underway.has(name);
  }

  /** Returns true if the document has more rows to retire after this call. Call when nothing is staged. */
  retire(entry: Entry, arrivedBeforeMs: number): boolean {
    const { store, config, workQueue } = this.#parts;
    const { row, incarnation, name } = entry;
    if (this.#underway.has(name)) return true;
    if (row === undefined || !entry.alive) return false;
    const [expired, held] = [store.lastSequenceBefore(row.id, incarnation, arrivedBeforeMs), store.heldAfter(name)];
    const due = expired <= held ? expired : (store.readLogBefore(row.id, held + 1, 1)[0]?.sequence ?? 0);
    if (due === 0) return false;
    const head = store.readSnapshot(row.id, incarnation, "head");
    if (head?.update === undefined || head.sequence < due) {
      this.#parts.compact(entry);
      return false;
    }
    if (head.stateVector !== undefined && head.sequence === due && this.#isLastPortion(row, incarnation, due)) {
      this.#cut(entry, { row, incarnation, through: due }, () => store.deleteSnapshot(row.id, incarnation, "base"));
      return false;
    }
    const base = store.readSnapshot(row.id, incarnation, "base");
    const whole = { name, row, incarnation, after: base?.sequence ?? 0, through: due };
    if (whole.after >= due) {
      this.#cut(entry, whole);
      return false;
    }
    const gathered = this.#gather(whole, base);
    if (gathered === undefined) {
      const { sequence, update, stateVector = new Uint8Array([0]) } = head;
      this.#install(whole, sequence, { kind: "merge", update, stateVector }, entry);
      return false;
    }
    const { job, through } = gathered;
    const task = { ...whole, through };
    if (sizeOf(job) <= config.inlineWorkBytes) this.#install(task, through, doWork(job), entry);
    else {
      // A queued job holds no bytes. It reads them again when it starts.
      const held = workQueue.hasCapacity ? job : undefined;
      const again = (): MergeWork | undefined =>
        this.#gather(task, store.readSnapshot(row.id, incarnation, "base"))?.job;
      this.#underway.add(name);
      workQueue.run(
        () => held ?? again() ?? { kind: "merge", parts: [] },
        (result, now) => {
          this.#underway.delete(name);
          this.#install(task, through, result, this.#parts.catalog.entry(name, now));
        },
        name,
      );
    }
    return through < due;
  }

  /**
   * Applies rule 4 to documents whose rows have expired while their base was kept, which no sweep visits again.
   * Returns true if it deleted a base.
   */
  dropRedundantBases(rows: readonly DocumentRow[]): boolean {
    const { store, attempt } = this.#parts;
    const redundant = rows.filter(({ id, incarnation, name, tailBytes }) => {
      if (tailBytes > 0 || this.#underway.has(name)) return false;
      if (store.readSnapshotHeader(id, incarnation, "base") === undefined) return false;
      if (store.readLog(id, incarnation, 0, 1).length > 0) return false;
      const head = store.readSnapshot(id, incarnation, "head");
      return head?.update !== undefined && head.stateVector !== undefined;
    });
    const drop = (): void => redundant.forEach((row) => store.deleteSnapshot(row.id, row.incarnation, "base"));
    return redundant.length > 0 && attempt(() => store.transaction(drop));
  }

  #isLastPortion(row: DocumentRow, incarnation: Incarnation, due: ArrivalSequence): boolean {
    const beyond = this.#parts.store.readLog(row.id, incarnation, 0, ROWS_AT_ONCE + 1).at(ROWS_AT_ONCE);
    return beyond === undefined || beyond.sequence > due;
  }

  /** Reads a bounded number of rows, and returns the last sequence reached. Undefined if any of them is damaged. */
  #gather(
    { row, incarnation, after, through }: Task,
    base: SnapshotRow | undefined,
  ): { readonly job: MergeWork; readonly through: ArrivalSequence } | undefined {
    if (base !== undefined && base.update === undefined) return undefined;
    const parts = base?.update === undefined ? [] : [base.update];
    const rows = this.#parts.store.readLog(row.id, incarnation, after, ROWS_AT_ONCE);
    for (const { sequence, segments } of rows) {
      if (sequence > through) break;
      if (segments === undefined) return undefined;
      for (const segment of segments) parts.push(segment.update);
    }
    const reached = rows.length < ROWS_AT_ONCE ? through : Math.min(through, rows.at(-1)?.sequence ?? through);
    const keepDeleted = this.#parts.config.keepDeleted > 0;
    return { job: { kind: "merge", parts, keepDeleted }, through: reached };
  }

  #install(task: Task, sequence: ArrivalSequence, result: WorkResult, entry: Entry): void {
    const { store } = this.#parts;
    if (result.kind !== "merge" || result.update.length <= EMPTY_UPDATE.length) return;
    const { update, stateVector } = result;
    const { row } = entry;
    if (row === undefined || entry.incarnation !== task.incarnation) return;
    const head = store.readSnapshot(row.id, entry.incarnation, "head");
    if (head?.update === undefined || head.sequence < task.through) return;
    if ((store.readSnapshot(row.id, entry.incarnation, "base")?.sequence ?? 0) !== task.after) return;
    this.#cut(entry, task, () =>
      store.writeSnapshot({
        document: row.id,
        incarnation: task.incarnation,
        kind: "base",
        sequence,
        stateVector,
        update,
      }),
    );
  }

  #cut(entry: Entry, { row, incarnation, through }: Omit<Task, "name" | "after">, write: () => void = () => {}): void {
    const { store, attempt, writeCheckpoint } = this.#parts;
    attempt(() =>
      store.transaction(() => {
        write();
        writeCheckpoint(entry, entry.row ?? row);
        store.deleteLog(row.id, incarnation, through);
      }),
    );
  }
}

function sizeOf({ parts }: MergeWork): number {
  let bytes = 0;
  for (const part of parts) bytes += part.length;
  return bytes;
}
