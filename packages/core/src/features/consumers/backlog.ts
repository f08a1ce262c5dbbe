/**
 * A consumer's durable queue of changed documents. It provides at-least-once delivery without relying on other peers.
 *
 * Invariants
 * 1. The cursor passes a change only by queueing its document, and the two are saved together.
 * 2. A document leaves the queue only when its current state was delivered, by this peer or another, and no other
 *    state afterwards (`receipts.ts`). The exception is an inherited document that is older than the group.
 * 3. The queue is bounded. When it is full, the cursor stops. If the log is pruned meanwhile, the missed changes are
 *    found by their documents' last sequence, so the history window never has to be extended.
 * 4. Damage is no change, and the receiver may have the last good copy. A wholly lost document gets no event, and a
 *    partly lost one gets its next with an edit, or when it leaves the quarantine.
 * 5. The log is read during a scan too, and the scan's documents do not take its space in the queue.
 */
import type { DocumentKey } from "@yarrow/protocol";
import { isReservedName } from "@yarrow/replica";
import type { ArrivalSequence, DocumentRow, Store } from "@yarrow/replica";
import type { ServedNames } from "../../scopes/served-names.ts";
import type { Judgement } from "./reservations.ts";
import { CONSUMER_FAILING_MAX, CONSUMER_PAGE_ROWS, CONSUMER_QUEUE_MAX } from "./consumer-limits.ts";
import { BEFORE_ALL, readCursor, readDeliveries, writeCursor } from "./cursor-file.ts";
import type { Cursor, Scan } from "./cursor-file.ts";
import type { Editors } from "./editors.ts";
import { eventIdOf } from "./event.ts";
import { Receipts, UNKNOWN_MS } from "./receipts.ts";
import type { SavedDeliveries } from "./receipts.ts";

export interface BacklogOptions {
  readonly store: Store;
  readonly file: string;
  readonly scope: string;
  readonly prefix: string;
  readonly names: ServedNames;
  readonly existing: boolean;
  /** The end of the log after the initial sync of an ephemeral peer, if that came before this consumer. */
  readonly inheritedThrough?: ArrivalSequence | undefined;
  /** Whether only the `load` hook has changed the document after the log row `since`. */
  readonly isOnlyLoaded: (row: DocumentRow, since: ArrivalSequence) => boolean;
}

/** A queued document. Times that end in `At` are on the scheduler's clock. */
export interface Queued {
  readonly name: string;
  readonly key: DocumentKey;
  /** False for a document from a scan or from the saved queue, until it changes again. */
  isLive: boolean;
  /** When the oldest undelivered change arrived, in ms since 1970. */
  sinceMs: number;
  /** The start of the current debounce period, and its latest change. */
  firstAt: number;
  lastAt: number;
  retryAt: number;
  failures: number;
  /** The document's name and the reason of its latest failure. */
  failure?: string;
  /** The event that this peer last tried to reserve. */
  tried: State | undefined;
  /** Gives a new id to an event that must be delivered again, because another state followed it. */
  repeat?: string;
  /** Whether another state was delivered while a member was missing. The first attempt decides it. */
  followsApart?: boolean;
  /** The id of an event that another member knows to come from the `load` hook. */
  loadedId?: string;
  /** Log rows after this sequence are undelivered. */
  readonly since: ArrivalSequence;
  editors: Editors;
}

/** A state of a document: the id of its event, and its last log row. */
export interface State {
  readonly id: string;
  readonly sequence: ArrivalSequence;
}

export function stateOf(row: DocumentRow): State {
  return { id: eventIdOf(row), sequence: row.lastSequence };
}

export class Backlog {
  readonly queue = new Map<DocumentKey, Queued>();
  readonly receipts: Receipts;
  /** Whether the cursor file existed but could not be used. */
  readonly wasLost: boolean;
  /** Whether a restart from the saved cursor would repeat work. */
  isDirty = true;
  readonly #options: BacklogOptions;
  readonly #epoch: string;
  readonly #cursor: Cursor;
  /** The quarantined documents that have lost a delivered state, and the size of the quarantine when last seen. */
  readonly #undone = new Set<string>();
  #quarantined = 0;
  /** The documents that flushes have queued before the scan reached them. It skips these. */
  readonly #aheadOfScan = new Set<DocumentKey>();
  /** Finds the changes that were pruned during the cursor's scan. It is not saved, so the cursor waits for its end. */
  #gapScan: Scan | null = null;

  constructor(options: BacklogOptions, now: number) {
    const { store, file, scope } = options;
    const boots = store.listBoots();
    const saved = readCursor(file, boots, store.lastSequence());
    this.#options = options;
    this.#epoch = boots.at(-1)?.epoch ?? "";
    this.wasLost = saved === "lost";
    const deliveries = typeof saved === "string" ? readDeliveries(file) : saved.deliveries;
    this.receipts = new Receipts(deliveries);
    if (typeof saved === "string") {
      this.#cursor = firstCursor(options, this.wasLost);
      this.#repeatUndone(deliveries, now);
      return;
    }
    const { cursor, queued, since } = saved;
    // Earlier deliveries went to another receiver or covered other names, so they prove nothing to the new group.
    this.#cursor = cursor.scope === scope ? cursor : { ...cursor, scope, baseline: cursor.read, isInherited: false };
    for (const [index, name] of queued.entries()) {
      const row = store.readDocument(name);
      if (row !== undefined) this.#addEarlier(row, now, since?.[index] ?? BEFORE_ALL);
    }
    this.#repeatUndone(deliveries, now);
  }

  /** Whether there are changes to read, and space for them in the queue. */
  get canRead(): boolean {
    return this.#canReadLog || this.#canScan || this.#mayHaveReleased;
  }

  /** Whether further documents may wait on disk, because a scan has not ended or the queue is full. */
  get hasMore(): boolean {
    return this.#cursor.scan !== null || !this.#hasSpace("log");
  }

  get #canReadLog(): boolean {
    return this.#cursor.read < this.#options.store.lastSequence() && this.#hasSpace("log");
  }

  get #canScan(): boolean {
    return this.#cursor.scan !== null && this.#hasSpace("scan");
  }

  #hasSpace(source: "log" | "scan"): boolean {
    if (this.queue.size < CONSUMER_QUEUE_MAX) return true;
    let failing = 0;
    let untried = 0;
    for (const { failures, isLive } of this.queue.values()) {
      if (failures > 0) failing += 1;
      else if (isLive || source === "scan") untried += 1;
    }
    return untried < CONSUMER_QUEUE_MAX && failing < CONSUMER_FAILING_MAX;
  }

  get #mayHaveReleased(): boolean {
    return this.#undone.size > 0 && this.#options.store.countQuarantined() !== this.#quarantined;
  }

  /** Whether every change up to this log row has been queued. */
  hasRead(through: ArrivalSequence): boolean {
    const { read, complete, scan } = this.#cursor;
    return scan === null && (complete >= through || read >= this.#options.store.lastSequence());
  }

  /** Queues the next page of changes. */
  read(now: number): void {
    if (!this.canRead) return;
    if (this.#mayHaveReleased) this.#repeatReleased(now);
    const { store } = this.#options;
    const cursor = this.#cursor;
    if (cursor.scan === null && this.#gapScan === null && cursor.read < store.prunedThrough()) {
      cursor.scan = { since: cursor.read, through: store.lastSequence(), after: "" };
      cursor.read = cursor.scan.through;
    }
    if (this.#canScan) this.#readDocuments(cursor.scan!, now);
    if (!this.#canReadLog) return;
    if (this.#gapScan === null && cursor.read >= store.prunedThrough()) this.#readLog(now);
    else this.#readGap(now);
  }

  /** Queues a document that the cursor has not reached yet, even if the queue is full. */
  readAhead(name: string, now: number): void {
    const row = this.#options.store.readDocument(name);
    if (row === undefined || this.queue.has(row.key) || this.#hasPassed(row)) return;
    const { read, complete, scan } = this.#cursor;
    if (scan === null || row.lastSequence > read) return this.#add(row, row.lastArrivalMs, now, complete);
    this.#addEarlier(row, now, Math.min(scan.since, complete));
    if (this.#aheadOfScan.size < CONSUMER_QUEUE_MAX) this.#aheadOfScan.add(row.key);
  }

  /** Call this once the initial sync has ended. Everything that has arrived until then is inherited. */
  closeBaseline(): void {
    if (this.#cursor.baseline !== null) return;
    this.#cursor.baseline = this.#options.store.lastSequence();
    this.isDirty = true;
  }

  /** Queues a delivered event again, on behalf of a member that has to repeat it and cannot reach the receiver. */
  reopen(key: DocumentKey, id: string, now: number): Queued | undefined {
    const row = this.queue.has(key) ? undefined : this.#options.store.readDocumentByKey(key);
    if (row === undefined || eventIdOf(row) !== id) return undefined;
    this.receipts.delivered(key, "", Date.now());
    this.#add(row, Date.now(), now, row.lastSequence);
    this.isDirty = true;
    return this.queue.get(key);
  }

  /** Queues a delivered document again, under a new id, because the receiver has lost some of it. */
  repeat(name: string, now: number): void {
    const row = this.#options.store.readDocument(name);
    if (row !== undefined && this.#hasPassed(row)) this.#repeatRow(row, now);
  }

  /** Whether the event reports nothing but content from the `load` hook. */
  isLoaded(key: DocumentKey, id: string): boolean {
    const queued = this.queue.get(key);
    if (queued?.loadedId === id) return true;
    const row = this.#options.store.readDocumentByKey(key);
    return (
      row !== undefined &&
      this.#options.isOnlyLoaded(row, queued?.since ?? this.#cursor.complete) &&
      eventIdOf(row) === id
    );
  }

  /** Removes a document whose state needs no more delivery. If it has changed since, it stays for a new event. */
  settle(queued: Queued, state: State | undefined, now: number): void {
    const row = this.#options.store.readDocument(queued.name);
    this.isDirty = true;
    const beganMs = state && this.receipts.beganMs(state.id);
    if (beganMs !== undefined) this.receipts.delivered(queued.key, state!.id, beganMs);
    if (row === undefined || eventIdOf(row) === state?.id) this.queue.delete(queued.key);
    else this.queue.set(queued.key, newlyQueued(row, row.lastArrivalMs, now, state?.sequence ?? queued.since));
  }

  /** Whether this peer got the document's state from a sync or a restore, and not as a change that it observed. */
  isInherited(row: DocumentRow): boolean {
    return this.#cursor.isInherited && row.lastSequence <= (this.#cursor.baseline ?? Infinity);
  }

  /** What this peer knows about an event. `old` means that the state is from before this peer joined the group. */
  outcomeOf(key: DocumentKey, id: string): Judgement | undefined {
    const beganMs = this.receipts.beganMs(id);
    if (beganMs !== undefined) return { verdict: "delivered", beganMs };
    const row = this.queue.has(key) ? undefined : this.#options.store.readDocumentByKey(key);
    if (row === undefined || eventIdOf(row) !== id || !this.#hasPassed(row)) return undefined;
    if (row.lastSequence <= (this.#cursor.baseline ?? Infinity)) return { verdict: "old" };
    // Not `lastArrivalMs`, which also moves when the edits of a disconnected site only extend the fence.
    const [last] = this.#options.store.listArrivals(row.lastSequence - 1, 1);
    return { verdict: "delivered", beganMs: last?.sequence === row.lastSequence ? last.arrivedMs : UNKNOWN_MS };
  }

  /** `untilMs`: see {@link Receipts.save}. */
  save(untilMs: number): void {
    // After a restart, only this order keeps the latest edits ahead of a scan.
    const entries = [...this.queue.values()].sort((one, other) => Number(other.isLive) - Number(one.isLive));
    const queued = entries.map(({ name }) => name);
    const since = entries.map((entry) => entry.since);
    writeCursor(this.#options.file, this.#epoch, {
      cursor: this.#cursor,
      queued,
      since,
      deliveries: this.receipts.save(untilMs),
    });
    this.isDirty = false;
  }

  /** A repair or a rollback can undo a delivered change. It leaves no log row, and the old state's id has been used. */
  #repeatUndone(deliveries: SavedDeliveries | undefined, now: number): void {
    for (const [key, id] of deliveries?.latest ?? []) {
      const row = this.#options.store.readDocumentByKey(key as DocumentKey);
      if (row === undefined || eventIdOf(row) === id || !(this.wasLost || this.#hasPassed(row))) continue;
      if (row.quarantined) this.#undone.add(row.name);
      else this.#repeatRow(row, now);
    }
    this.#quarantined = this.#options.store.countQuarantined();
  }

  #repeatReleased(now: number): void {
    const { store } = this.#options;
    this.#quarantined = store.countQuarantined();
    for (const name of this.#undone) {
      const row = store.readDocument(name);
      if (row?.quarantined) continue;
      this.#undone.delete(name);
      if (row !== undefined && !this.receipts.isLatest(row.key, eventIdOf(row))) this.repeat(name, now);
    }
  }

  #repeatRow(row: DocumentRow, now: number): void {
    const queued = this.reopen(row.key, eventIdOf(row), now);
    if (queued !== undefined) queued.repeat = String(Date.now());
  }

  #hasPassed(row: DocumentRow): boolean {
    const { read, scan } = this.#cursor;
    if (row.lastSequence > read) return false;
    if (scan === null || !isWithin(scan, row) || this.#aheadOfScan.has(row.key)) return true;
    return Buffer.from(row.name).compare(Buffer.from(scan.after)) <= 0;
  }

  #readLog(now: number): void {
    const { store, prefix } = this.#options;
    const arrivals = store.listArrivals(this.#cursor.read, CONSUMER_PAGE_ROWS);
    const through = arrivals.at(-1)?.sequence ?? store.lastSequence();
    const seen = new Set<string>();
    for (const { name, arrivedMs } of arrivals) {
      if (seen.has(name) || !name.startsWith(prefix)) continue;
      seen.add(name);
      const row = store.readDocument(name);
      // A document with later log rows is queued at its last one. Otherwise a long backlog would report it repeatedly.
      if (row !== undefined && row.lastSequence <= through) this.#add(row, arrivedMs, now, this.#cursor.complete);
    }
    this.#cursor.read = through;
    if (through === store.lastSequence()) this.#cursor.complete = through;
  }

  #readGap(now: number): void {
    const cursor = this.#cursor;
    const scan = this.#gapScan ?? { since: cursor.read, through: this.#options.store.lastSequence(), after: "" };
    this.#gapScan = this.#scanPage(scan, (row) => this.#add(row, row.lastArrivalMs, now, cursor.complete));
    if (this.#gapScan === null) cursor.read = scan.through;
  }

  #readDocuments(scan: Scan, now: number): void {
    const cursor = this.#cursor;
    cursor.scan = this.#scanPage(scan, (row) => {
      if (!this.#aheadOfScan.has(row.key)) this.#addEarlier(row, now, Math.min(scan.since, cursor.complete));
    });
    if (cursor.scan !== null) return;
    this.#aheadOfScan.clear();
    this.isDirty = true;
  }

  /** Returns the rest of the scan. */
  #scanPage(scan: Scan, found: (row: DocumentRow) => void): Scan | null {
    const { store, prefix } = this.#options;
    const rows = store.listDocuments({ prefix, after: scan.after, limit: CONSUMER_PAGE_ROWS, include: "all" });
    for (const row of rows) if (isWithin(scan, row)) found(row);
    const last = rows.at(-1);
    return last === undefined ? null : { ...scan, after: last.name };
  }

  #add(row: DocumentRow, arrivedMs: number, now: number, since: ArrivalSequence): void {
    if (!this.#getsEvents(row)) return;
    const queued = this.queue.getOrInsertComputed(row.key, () => newlyQueued(row, arrivedMs, now, since));
    queued.lastAt = now;
    queued.isLive = true;
  }

  #addEarlier(row: DocumentRow, now: number, since: ArrivalSequence): void {
    if (!this.#getsEvents(row) || this.queue.has(row.key)) return;
    const queued = newlyQueued(row, row.lastArrivalMs, now, since);
    queued.isLive = false;
    this.queue.set(row.key, queued);
  }

  /** Incarnation 0 has only pending updates, so the document does not exist yet. */
  #getsEvents({ name, incarnation }: DocumentRow): boolean {
    const { prefix, names } = this.#options;
    return incarnation > 0 && !isReservedName(name) && name.startsWith(prefix) && names.has(name);
  }
}

function isWithin({ since, through }: Scan, { lastSequence }: DocumentRow): boolean {
  return lastSequence > since && lastSequence <= through;
}

function newlyQueued({ name, key }: DocumentRow, sinceMs: number, now: number, since: ArrivalSequence): Queued {
  const editors = { through: since, users: [] };
  return {
    name,
    key,
    isLive: true,
    sinceMs,
    firstAt: now,
    lastAt: now,
    retryAt: 0,
    failures: 0,
    tried: undefined,
    since,
    editors,
  };
}

/**
 * A new group starts at the beginning of this process run, so it sees changes made before `consume` was called. A new
 * or restored folder may replace one with undelivered changes, so all its documents are checked with the group.
 */
function firstCursor({ store, scope, existing, inheritedThrough }: BacklogOptions, wasLost: boolean): Cursor {
  const boots = store.listBoots();
  const isFilling = store.readPhase() === "filling";
  const read = (boots.at(-1)?.firstSequence ?? 1) - 1;
  const all = { since: BEFORE_ALL, through: read, after: "" };
  if (existing) return { scope, read, complete: read, baseline: BEFORE_ALL, isInherited: false, scan: all };
  const isInherited = wasLost || isFilling || boots.length <= 1;
  return {
    scope,
    read,
    complete: read,
    baseline: isFilling ? null : (inheritedThrough ?? read),
    isInherited,
    scan: isInherited ? all : null,
  };
}
