/**
 * Compaction: writes snapshots so that documents open quickly and the log stays within the history window.
 *
 * A *head* snapshot holds everything up to a sequence, so opening a document reads it and the short *tail* of rows
 * after it. A *base* snapshot holds everything before the oldest retained row, so that history can be replayed. It
 * exists only while that differs from the head. Rows are deleted only after a snapshot that covers them is committed.
 *
 * Snapshots are local to a replica and change no fingerprint, because each has exactly the lattice's delete set.
 *
 * A piece of a file is written once, so its snapshot would only be a second copy. It gets one when its row expires.
 */
import { assert } from "@yarrow/protocol";
import type { ReplicaConfig } from "../config.ts";
import type { Catalog } from "../catalog/catalog.ts";
import type { Encoder } from "../catalog/encoder.ts";
import type { Entry } from "../catalog/entry.ts";
import { readUpdates } from "../catalog/stored-updates.ts";
import { alreadyCompact, compactText } from "../document/updates/compact.ts";
import { encodeFence } from "../document/fences/fence.ts";
import { isPieceName } from "../document/names/reserved-names.ts";
import type { Effect } from "../effect.ts";
import type { Compact, RequestId } from "../event.ts";
import type { ArrivalSequence, DocumentRow, Store } from "../store.ts";
import { StoreFullError } from "../store.ts";
import { LARGE_WORK_BYTES } from "../work/work-queue.ts";
import type { WorkQueue } from "../work/work-queue.ts";
import { Gathering } from "./gathering.ts";
import { Retirement } from "./retirement.ts";

interface FullCompaction {
  readonly request: RequestId;
  /** The remaining documents to compact. Undefined means all documents. */
  readonly names: string[] | undefined;
  after: string;
  documents: number;
  bytesBefore: number;
  bytesAfter: number;
  underway: number;
  listed: boolean;
  lackedSpace: boolean;
}

export interface CompactorParts {
  readonly config: ReplicaConfig;
  readonly store: Store;
  readonly catalog: Catalog;
  readonly encoder: Encoder;
  readonly workQueue: WorkQueue;
  readonly random: () => number;
  readonly emit: (effect: Effect) => void;
}

/** Maximum number of concurrent compactions. */
const AT_ONCE = 8;
/** No further compaction of a long tail starts while the running ones hold this many bytes. */
const UNDERWAY_BYTES_MAX = 16 * 1024 * 1024;
/**
 * Random jitter on the tail threshold, as a fraction of it. Peers receive the same rows, and would otherwise all
 * compact at once.
 */
const TAIL_SPREAD = 0.5;
/** A tail of this size is compacted at shutdown, because it would slow down the document's next open. */
const LONG_TAIL_BYTES = 16 * 1024;
/** Maximum number of documents remembered for compaction at shutdown. */
const LONG_TAILS_MAX = 100;
/** Log rows read in one step: some milliseconds. */
const ROWS_PER_WAKE = 512;

export class Compactor {
  readonly #parts: CompactorParts;
  readonly #full: FullCompaction[] = [];
  /**
   * Queue of documents whose tail has outgrown their head. It holds only names, because a running compaction holds the
   * bytes.
   */
  readonly #due = new Set<string>();
  /** Recently written documents with a long tail, most recent last. */
  readonly #longTails = new Set<string>();
  /** Compactions that are reading their rows. Only the first one is active. */
  readonly #gathering: Gathering[] = [];
  readonly #retirement: Retirement;
  readonly #tailBytesMax: number;
  #underway = 0;
  /** The stored size of the documents that are being compacted. */
  #underwayBytes = 0;

  constructor(parts: CompactorParts) {
    this.#parts = parts;
    this.#tailBytesMax = parts.config.compactTailBytes * (1 + TAIL_SPREAD * parts.random());
    this.#retirement = new Retirement({
      ...parts,
      compact: (entry) => this.compact(entry, () => {}),
      writeCheckpoint: (entry, row) => this.#writeCheckpoint(entry, row),
      attempt: (write) => this.#attempt(write),
    });
  }

  /** Queues a document for compaction if its tail has outgrown its head. */
  consider(entry: Entry): void {
    if (isPieceName(entry.name)) return;
    if (this.#isDue(entry)) this.#due.add(entry.name);
    this.#longTails.delete(entry.name);
    const { headBytes = 0, tailBytes = 0 } = entry.row ?? {};
    // After a large head, any tail counts as long: joining them requires scanning the head, which doubles the time to
    // open.
    if (tailBytes < (headBytes > this.#parts.config.inlineWorkBytes ? 1 : LONG_TAIL_BYTES)) return;
    this.#longTails.add(entry.name);
    if (this.#longTails.size <= LONG_TAILS_MAX) return;
    for (const oldest of this.#longTails) return void this.#longTails.delete(oldest);
  }

  /** Compacts one document. `done` receives its stored size before and after. Call when nothing is staged. */
  compact(entry: Entry, done: (before: number, after: number) => void): void {
    const { row } = entry;
    if (row === undefined || !entry.alive || entry.compacting || row.tailBytes === 0) return done(0, 0);
    entry.compacting = true;
    this.#underway++;
    const bytes = row.headBytes + row.tailBytes;
    this.#underwayBytes += bytes;
    this.#gathering.push(
      new Gathering(entry, (before, after) => {
        this.#underwayBytes -= bytes;
        done(before, after);
      }),
    );
  }

  /**
   * From the next `wake` on, compacts every document that has a tail, only the named ones, or only the recently
   * written ones with a long tail.
   */
  compactAll({ request, names, onlyLongTails = false }: Compact): void {
    this.#full.push({
      request,
      names: onlyLongTails ? [...this.#longTails].toReversed() : names?.slice(),
      after: "",
      documents: 0,
      bytesBefore: 0,
      bytesAfter: 0,
      underway: 0,
      listed: false,
      lackedSpace: false,
    });
  }

  get busy(): boolean {
    return this.#full.length > 0;
  }

  /** Immediate while there are rows to read or compactions to start. A worker's result arrives as an event. */
  nextDeadline(): number {
    const [full] = this.#full;
    const begins = full !== undefined && (full.listed ? full.underway === 0 : full.underway < AT_ONCE);
    return begins || this.#gathering.length > 0 ? 0 : Number.POSITIVE_INFINITY;
  }

  /** Advances queued and full compactions. Call when nothing is staged. */
  wake(now: number): void {
    const wasIdle = this.#gathering.length === 0;
    const bytesUnderway = this.#underwayBytes;
    for (const name of this.#due) {
      if (this.#underway >= AT_ONCE || this.#underwayBytes >= UNDERWAY_BYTES_MAX) break;
      this.#due.delete(name);
      const entry = this.#parts.catalog.entry(name, now);
      if (this.#isDue(entry)) this.compact(entry, () => {});
    }
    // The step that has stored a large update is long enough without reading it again.
    if (wasIdle && this.#underwayBytes - bytesUnderway > LARGE_WORK_BYTES) return;
    this.#measure(now);
    const [full] = this.#full;
    let rows = ROWS_PER_WAKE;
    for (let read = 1; read > 0 && rows > 0; rows -= read) read = this.#beginPage(full, now) + this.#gather(rows, now);
    if (full === undefined || !full.listed || full.underway > 0) return;
    this.#full.shift();
    const { request, documents, bytesBefore, bytesAfter, lackedSpace } = full;
    this.#parts.emit({ type: "compacted", request, documents, bytesBefore, bytesAfter, lackedSpace });
  }

  /**
   * Starts the compactions that edits wait for to learn a document's size. One that is already running may have started
   * too early.
   */
  #measure(now: number): void {
    const { catalog } = this.#parts;
    for (const name of catalog.sizeChecks.wanted()) {
      if (this.#underway >= AT_ONCE) return;
      const entry = catalog.entry(name, now);
      if (entry.compacting) continue;
      catalog.sizeChecks.began(name, now);
      this.compact(entry, () => {});
      if (!entry.compacting) catalog.sizeChecks.ended(name, now);
    }
  }

  /** Reads rows for the first queued compaction. Returns the cost in rows, or 0 if the queue is empty. */
  #gather(rowsMax: number, now: number): number {
    const [gathering] = this.#gathering;
    if (gathering === undefined) return 0;
    const { catalog, encoder, store } = this.#parts;
    const entry = catalog.entry(gathering.entry.name, now);
    const before = gathering.parts.length;
    const progress = gathering.isOf(entry) ? gathering.read(store, rowsMax) : "lost";
    if (progress === "more") return rowsMax;
    this.#gathering.shift();
    if (progress === "done") {
      this.#send(gathering, now);
      // An inline compaction has already committed once, so use up the budget and leave the next one to the next step.
      return entry.compacting ? 1 + gathering.parts.length - before : rowsMax;
    }
    // Finds the damage again, and rebuilds the entry.
    if (progress === "damaged") encoder.parts(entry, { whole: true });
    this.#end(gathering.entry, now);
    gathering.done(0, 0);
    return 1 + gathering.parts.length - before;
  }

  #send({ entry, parts, done }: Gathering, now: number): void {
    const { name, row, incarnation, lattice } = entry;
    assert(row !== undefined, "a compacted document has a stored row");
    const before = row.headBytes + row.tailBytes;
    const sequence = row.lastSequence;
    const stateVector = lattice.encodeStateVector();
    const deleteSet = lattice.encodeDeleteSet();
    const finish = (snapshot: Uint8Array | undefined, then: number): void => {
      this.#end(entry, then);
      if (snapshot === undefined) return done(before, before);
      const after = this.#install(name, incarnation, sequence, stateVector, snapshot, then);
      if (after === undefined) done(0, 0);
      else done(before, after);
    };
    const { config, workQueue } = this.#parts;
    // Plain text is cheaper to compact inline than in a worker, which often has to be started first.
    const inline = before <= config.inlineJoinBytes ? compactText(parts, deleteSet) : alreadyCompact(parts, deleteSet);
    if (inline !== undefined) return finish(inline, now);
    const keepDeleted = config.keepDeleted > 0;
    workQueue.run(
      () => ({ kind: "compact", parts, deleteSet, keepDeleted }),
      (result, then) => finish(result.kind === "compact" ? result.snapshot : undefined, then),
      entry.name,
      before,
    );
  }

  #end(entry: Entry, now: number): void {
    entry.compacting = false;
    this.#underway--;
    this.#parts.catalog.sizeChecks.ended(entry.name, now);
  }

  /**
   * Starts the next page of a full compaction. Returns its cost in rows: 0 if enough are running or none are left.
   */
  #beginPage(full: FullCompaction | undefined, now: number): number {
    if (full === undefined || full.listed || full.underway >= AT_ONCE) return 0;
    const { store, catalog } = this.#parts;
    const rows =
      full.names?.splice(0, AT_ONCE).flatMap((name) => catalog.entry(name, now).row ?? []) ??
      store.listDocuments({ after: full.after, limit: AT_ONCE, include: "alive" });
    full.listed = rows.length < AT_ONCE;
    for (const row of rows) {
      full.after = row.name;
      if (row.tailBytes === 0 || isPieceName(row.name)) continue;
      full.underway++;
      this.compact(catalog.entry(row.name, now), (before, after) => {
        full.underway--;
        full.bytesBefore += before;
        full.bytesAfter += after;
        if (before > 0) full.documents++;
      });
    }
    // A commit uses up the step's budget.
    return this.#retirement.dropRedundantBases(rows) ? ROWS_PER_WAKE : rows.length;
  }

  /**
   * Saves a snapshot. Returns the stored size afterwards, or undefined if the snapshot is outdated or the disk is full.
   */
  #install(
    name: string,
    incarnation: number,
    sequence: ArrivalSequence,
    stateVector: Uint8Array,
    snapshot: Uint8Array,
    now: number,
  ): number | undefined {
    const { store, catalog, emit } = this.#parts;
    const entry = catalog.entry(name, now);
    const { row } = entry;
    if (row === undefined || entry.incarnation !== incarnation) return undefined;
    // An older snapshot must not replace a newer one, because the rows between them may be gone.
    const before = store.readSnapshotHeader(row.id, incarnation, "head")?.sequence;
    if ((before ?? 0) >= sequence) return undefined;
    const { tailBytes } = readUpdates(store, { id: row.id, incarnation }, sequence);
    const written = { ...row, headBytes: snapshot.length, tailBytes };
    const saved = this.#attempt(() =>
      store.transaction(() => {
        const head = { document: row.id, incarnation, kind: "head", sequence, stateVector, update: snapshot } as const;
        this.#keepPast(row, incarnation, sequence, before);
        store.writeSnapshot(head);
        this.#writeCheckpoint(entry, row);
        this.#writeRow(entry, written);
      }),
    );
    if (!saved) return undefined;
    entry.row = written;
    // Rows that arrived meanwhile may already justify another compaction, and no later write may come to trigger it.
    this.consider(entry);
    const bytesBefore = row.headBytes + row.tailBytes;
    emit({
      type: "observe",
      fact: { kind: "compacted", name, bytesBefore, bytesAfter: snapshot.length + tailBytes },
    });
    return snapshot.length + tailBytes;
  }

  /** Moves what has left the history window into the base snapshot: see {@link Retirement.retire}. */
  retire(entry: Entry, arrivedBeforeMs: number): boolean {
    return this.#retirement.retire(entry, arrivedBeforeMs);
  }

  /** Whether a worker is merging a base snapshot of the document. */
  isRetiring(name: string): boolean {
    return this.#retirement.isUnderway(name);
  }

  /** Keeps the history consistent when a new head replaces the one that ends at `before`. */
  #keepPast(
    row: DocumentRow,
    incarnation: number,
    sequence: ArrivalSequence,
    before: ArrivalSequence | undefined,
  ): void {
    const { store, config } = this.#parts;
    if (config.historyMs === 0) {
      // The rows are deleted here, so a base would be followed by a gap.
      store.deleteSnapshot(row.id, incarnation, "base");
      store.deleteLog(row.id, incarnation, sequence);
      return;
    }
    if (before === undefined || store.readSnapshotHeader(row.id, incarnation, "base") !== undefined) return;
    const [oldest] = store.readLog(row.id, incarnation, 0, 1);
    if (oldest !== undefined && oldest.sequence <= before) return;
    // The old head's rows have expired or history was off, so the old head becomes the start of the history.
    const head = store.readSnapshot(row.id, incarnation, "head");
    if (head?.update === undefined || head.stateVector === undefined) return;
    store.writeSnapshot({ ...head, kind: "base", update: head.update, stateVector: head.stateVector });
  }

  #writeCheckpoint(entry: Entry, row: DocumentRow): void {
    this.#parts.store.writeCheckpoint(row.id, { sequence: row.lastSequence, lattice: entry.lattice.encode() });
    entry.checkpointSequence = row.lastSequence;
    entry.uncheckedBytes = 0;
  }

  #writeRow(entry: Entry, row: DocumentRow): void {
    this.#parts.store.writeDocument({ ...row, fence: encodeFence(entry.fence) });
  }

  #isDue({ row }: Entry): boolean {
    if (row === undefined) return false;
    return row.tailBytes > this.#tailBytesMax && row.tailBytes > row.headBytes / 2;
  }

  /** Returns false if the disk is full, because compaction can wait. All other errors propagate. */
  #attempt(write: () => void): boolean {
    try {
      write();
      return true;
    } catch (error) {
      if (!(error instanceof StoreFullError)) throw error;
      if (this.#full[0] !== undefined) this.#full[0].lackedSpace = true;
      return false;
    }
  }
}
