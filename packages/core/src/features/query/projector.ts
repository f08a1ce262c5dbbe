/**
 * Keeps the query projection up to date with the replica, one pass at a time. It has no threads or timers of its own;
 * `projection-thread.ts` drives it.
 *
 * 1. A pass reads one snapshot of the replica, then writes the results and its new position in one transaction. No
 *    projected document is ever older than the stored position, but any may be newer.
 * 2. A pass projects each document once, however many of its changes it sees. `pass-planner.ts` chooses them.
 * 3. A sweep visits all documents while the log is also being followed. It runs for the initial build, and after log
 *    rows were pruned before they were seen. It skips documents that are up to date, and resumes after an interruption.
 * 4. A document that cannot be projected is recorded with the reason and does not hold up the others.
 * 5. A projector whose pass has thrown is not used again. Its successor starts from the stored position.
 */
import { RECORD_DIRECT_BYTES_MAX, readRoot } from "@yarrow/client/wire";
import { mergeUpdates } from "@yarrow/replica";
import { ReadableDocument, isReservedName, skipTombstones } from "@yarrow/replica/content";
import type { DocumentId, DocumentRow, ReadableContent } from "@yarrow/replica";
import { budgetOf } from "../../base/memory/memory-budget.ts";
import { readDocument, storedBytes, unlessDamaged } from "../../documents/reader.ts";
import { ServedNames } from "../../scopes/served-names.ts";
import { formatCursor, parseCursor } from "../../documents/feed/cursors.ts";
import type { OpenDocument, OpenDocuments } from "./open-documents.ts";
import type { Outcome, PassPlanner, Plan } from "./pass-planner.ts";
import type { ProjectionError, ProjectionPosition, ProjectionTable } from "./projection-table.ts";
import {
  DIRECT_UPDATES_MAX,
  OPEN_BYTES_MIN,
  PASS_BYTES_MAX,
  PASS_DOCUMENTS_MAX,
  PASS_REINDEXED_BYTES_MAX,
  PROJECTED_BODY_LENGTH_MAX,
  PROJECTED_DOCUMENT_BYTES_MAX,
  SWEEP_DOCUMENTS_MAX,
} from "./query-limits.ts";
import type { ReplicaSource } from "../../store/connections/snapshots.ts";
import type { SqliteStore } from "../../store/sqlite-store.ts";
import { StaleDocuments } from "./stale-documents.ts";
import { TEXT_INDEXES } from "./text-indexes.ts";
import type { TextIndex } from "./text-indexes.ts";

export interface Pass extends Outcome {
  readonly position: ProjectionPosition;
  /** Documents that this pass wrote or removed. */
  readonly documents: number;
  /** Changed documents that it had to decode in full, although they were large enough for the cache. */
  readonly cacheMisses: number;
  /** The highest document id, at which a sweep ends. */
  readonly lastDocument: DocumentId;
}

/** Publishes the id of the document being processed, or 0, so that the supervisor knows which one caused a crash. */
type Announce = (id: DocumentId) => void;

interface Loaded {
  readonly row: DocumentRow;
  /** Whether the projection has an earlier state of it. */
  readonly isIndexed: boolean;
  /** The cached document to apply `parts` to. Undefined if `parts` is the whole document. */
  readonly open: OpenDocument | undefined;
  readonly parts: readonly Uint8Array[] | ProjectionError | "gone";
}

interface Gathered {
  readonly before: ProjectionPosition;
  readonly loaded: Map<string, Loaded>;
  readonly position: ProjectionPosition;
  readonly purpose: Plan["purpose"];
}

export class Projector {
  readonly #source: ReplicaSource;
  readonly #table: ProjectionTable;
  readonly #open: OpenDocuments;
  /** Documents that crashed or hung an earlier projector. */
  readonly #unreadable: ReadonlySet<DocumentId>;
  readonly #announce: Announce;
  readonly #names: ServedNames;
  readonly #sweepMax: number;
  readonly #touched = new Set<string>();
  #stale: StaleDocuments;
  #lastDocument: DocumentId = 0;
  #cacheMisses = 0;

  constructor(
    source: ReplicaSource,
    table: ProjectionTable,
    unreadable: Iterable<DocumentId>,
    announce: Announce,
    open: OpenDocuments,
    names: ServedNames = new ServedNames(),
    sweepMax: number = budgetOf(SWEEP_DOCUMENTS_MAX),
  ) {
    table.requireScope(names.checksum);
    this.#names = names;
    this.#sweepMax = sweepMax;
    this.#open = open;
    this.#source = source;
    this.#table = table;
    this.#stale = new StaleDocuments(table.position?.sequence ?? 0);
    this.#unreadable = new Set(unreadable);
    this.#announce = announce;
    // A document that ended the filling of a full-text index already has a row, which must lose its text.
    for (const id of this.#unreadable) {
      const name = table.nameOf(id);
      if (name !== undefined) this.touch(name);
    }
  }

  /** Schedules a document whose rows changed without a new log entry, as they do in a repair. */
  touch(name: string): void {
    this.#touched.add(name);
  }

  /** Discards the projection, so that the next passes rebuild it. */
  clear(): void {
    this.#open.clear();
    this.#table.transaction(() => this.#table.clear());
  }

  pass(planner: PassPlanner): Pass {
    this.#cacheMisses = 0;
    const { before, loaded, position, purpose } = this.#source.read((store) => this.#gather(store, planner));
    const moved = position.sequence !== before.sequence || position.sweptThrough !== before.sweptThrough;
    if (loaded.size > 0 || moved || before !== this.#table.position) {
      this.#table.transaction(() => {
        // FTS5 writes a segment whenever a rowid is lower than the one before.
        const ordered = [...loaded.values()].sort((one, other) => one.row.id - other.row.id);
        for (const each of ordered) this.#project(each, purpose);
        this.#table.moveTo(position);
      });
    }
    this.#touched.clear();
    const outcome = planner.finish(this.#stale);
    return {
      ...outcome,
      position,
      more: outcome.more || position.sweptThrough !== undefined,
      documents: loaded.size,
      cacheMisses: this.#cacheMisses,
      lastDocument: this.#lastDocument,
    };
  }

  /** Takes one step in filling each of these full-text indexes. Returns true if more steps are needed. */
  fill(wanted: readonly TextIndex[]): boolean {
    const { textIndexes } = this.#table;
    const isUnfilled = (index: TextIndex): boolean => textIndexes.unfilled.has(index);
    for (const index of TEXT_INDEXES)
      if (wanted.includes(index) && isUnfilled(index)) textIndexes.fill(index, this.#announce);
    return wanted.some(isUnfilled);
  }

  /** The position to continue from. A position that the replica does not recognize forces a rebuild. */
  #position(store: SqliteStore): ProjectionPosition {
    const boots = store.listBoots();
    const sequence = this.#source.lastSequence();
    const start = (): ProjectionPosition => {
      this.#stale = new StaleDocuments(sequence);
      return { cursor: formatCursor(boots, sequence), sequence, sweptThrough: 0 };
    };
    const { position } = this.#table;
    if (position === undefined) return start();
    const unpruned = {
      listBoots: () => boots,
      lastSequence: () => sequence,
      prunedThrough: () => 0,
    };
    if (typeof parseCursor(position.cursor, unpruned) !== "number") {
      this.clear();
      return start();
    }
    // Log rows were pruned before they were seen, so only a sweep can find the documents that they changed.
    return this.#stale.readThrough < store.prunedThrough() ? start() : position;
  }

  #gather(store: SqliteStore, planner: PassPlanner): Gathered {
    const before = this.#position(store);
    const stale = this.#stale;
    const last = this.#source.lastSequence();
    stale.readLog(store, last);
    const isSweeping = before.sweptThrough !== undefined;
    const { purpose, documents }: Plan = isSweeping
      ? { purpose: "import", documents: stale.list("", last) }
      : planner.plan(stale, (name) => this.#isNew(store, name));

    const loaded = new Map<string, Loaded>();
    let bytes = 0;
    let reindexedBytes = 0;
    const documentsMax = isSweeping ? this.#sweepMax : PASS_DOCUMENTS_MAX;
    const reindexedBytesMax = purpose === "import" ? Infinity : PASS_REINDEXED_BYTES_MAX;
    const full = (): boolean =>
      loaded.size >= documentsMax || bytes >= PASS_BYTES_MAX || reindexedBytes >= reindexedBytesMax;
    const add = (row: DocumentRow | undefined): void => {
      if (row === undefined || loaded.has(row.name)) return;
      const projected = this.#table.sequenceOf(row.id);
      if (projected === row.lastSequence && !this.#touched.has(row.name)) return;
      const one = this.#load(store, row, projected !== undefined);
      if (typeof one.parts !== "string") for (const part of one.parts) bytes += part.length;
      if (one.isIndexed) reindexedBytes += storedBytes(row);
      loaded.set(row.name, one);
    };
    for (const { name } of documents) {
      // Documents that are edited all the time must leave a part of each pass to the sweep.
      if (full() || (isSweeping && bytes >= PASS_BYTES_MAX / 2)) break;
      add(store.readDocument(name));
      stale.delete(name);
    }
    const { sweptThrough } = isSweeping ? this.#sweep(store, before.sweptThrough, full, add) : before;
    // These come last, because an upgrade touches enough documents to fill every pass.
    for (const name of this.#touched) add(store.readDocument(name));
    const cursor = formatCursor(store.listBoots(), last);
    this.#lastDocument = this.#source.lastDocumentId();
    return { before, loaded, position: { cursor, sequence: stale.currentThrough(""), sweptThrough }, purpose };
  }

  #isNew(store: SqliteStore, name: string): boolean {
    const row = this.#isServed(name) ? store.readDocument(name) : undefined;
    return row !== undefined && this.#table.sequenceOf(row.id) === undefined;
  }

  #isServed(name: string): boolean {
    return !isReservedName(name) && this.#names.has(name);
  }

  #sweep(
    store: SqliteStore,
    after: DocumentId,
    full: () => boolean,
    add: (row: DocumentRow) => void,
  ): { readonly sweptThrough: DocumentId | undefined } {
    let sweptThrough = after;
    const rows = store.listDocumentsById(after, this.#sweepMax);
    for (const row of rows) {
      if (full()) return { sweptThrough };
      add(row);
      sweptThrough = row.id;
    }
    return { sweptThrough: rows.length < this.#sweepMax ? undefined : sweptThrough };
  }

  #load(store: SqliteStore, row: DocumentRow, isIndexed: boolean): Loaded {
    const document = readDocument(store, row);
    const without = (parts: ProjectionError | "gone"): Loaded => ({ row, isIndexed, open: undefined, parts });
    if (!this.#isServed(row.name)) return without("gone");
    switch (document.state) {
      case "absent":
      case "deleted":
        return without("gone");
      case "lost":
        return without("damaged");
      case "incomplete":
      case "whole": {
        if (this.#unreadable.has(row.id)) return without("unreadable");
        if (storedBytes(row) > PROJECTED_DOCUMENT_BYTES_MAX) return without("too large");
        const open = this.#touched.has(row.name) ? undefined : this.#open.find(row, store.prunedThrough());
        return { row, isIndexed, open, parts: unlessDamaged(() => document.parts(open?.sequence)) ?? "damaged" };
      }
    }
  }

  #project(loaded: Loaded, purpose: Plan["purpose"]): void {
    const { row, parts } = loaded;
    if (parts === "gone") {
      this.#open.drop(row.id);
      this.#table.remove(row.id);
    } else if (typeof parts === "string") {
      this.#open.drop(row.id);
      this.#table.write(row, parts);
    } else {
      this.#announce(row.id);
      this.#write(row, this.#read(loaded, parts, purpose));
      this.#announce(0);
    }
  }

  #read(
    { row, isIndexed, open }: Loaded,
    parts: readonly Uint8Array[],
    purpose: Plan["purpose"],
  ): ReadableContent | ProjectionError {
    const bytes = storedBytes(row);
    const staysOpen = this.#open.isWorthKeeping(row.id, bytes, isIndexed && purpose === "everything");
    // Drop it first, so that a document left half-updated by an error is not reused.
    this.#open.drop(row.id);
    try {
      const record = open === undefined ? readRecord(row, parts) : undefined;
      if (record !== undefined) return record;
      if (open === undefined && isIndexed && bytes >= OPEN_BYTES_MIN) this.#cacheMisses++;
      // A document that does not stay open takes no later updates, and so needs no tombstones.
      const readable = open?.document ?? new ReadableDocument(staysOpen ? parts : skipTombstones(parts));
      if (open !== undefined) readable.apply(parts);
      const content = readable.read();
      if (staysOpen) this.#open.keep(row, bytes, readable);
      else if (isIndexed) this.#open.remember(row.id, bytes);
      const tooLarge =
        content.body.length > PROJECTED_BODY_LENGTH_MAX || content.text.length > PROJECTED_BODY_LENGTH_MAX;
      return tooLarge ? "too large" : content;
    } catch {
      return "unreadable";
    }
  }

  #write(row: DocumentRow, content: ReadableContent | ProjectionError): void {
    try {
      this.#table.write(row, content);
    } catch (error) {
      if (!isConstraint(error)) throw error;
      this.#table.write(row, "unreadable");
    }
  }
}

/** Reads a small record as lists do. Returns undefined if the document needs a Y.Doc. */
function readRecord(row: DocumentRow, parts: readonly Uint8Array[]): ReadableContent | undefined {
  if (row.quarantined || parts.length > DIRECT_UPDATES_MAX || storedBytes(row) > RECORD_DIRECT_BYTES_MAX)
    return undefined;
  const root = readRoot(mergeUpdates(parts), "data", true);
  // An empty result does not tell whether the root was ever written.
  return root instanceof Map && root.size > 0 ? ReadableDocument.readMap("data", root) : undefined;
}

function isConstraint(error: unknown): boolean {
  return error instanceof Error && "code" in error && String(error.code).startsWith("SQLITE_CONSTRAINT_CHECK");
}
