/**
 * SQL queries and search over documents. Queries read a projection, which is a separate SQLite file with each document's content
 * as JSON and text, and they run in subprocesses. Neither exists until the `query` option is set or the first query on
 * this data folder is run. An ephemeral peer also builds the projection for its `indexes`.
 *
 * The projection is a separate file because tables in `yarrow.db` would make every write pay for a Y.Doc, JSON and a
 * full-text index, or would make two writers contend for one lock. A thread follows the log over a read-only connection
 * and writes the projection, which is never synced, migrated or backed up.
 *
 * Queries run in subprocesses because this driver cannot interrupt SQLite from JavaScript, and a thread inside a native
 * call cannot be terminated. Each SQL query gets a fresh connection, so it cannot affect the next one.
 */
import path from "node:path";
import { YarrowError } from "@yarrow/protocol";
import { endOfPrefix, lacksFirstEdit } from "@yarrow/replica";
import type { ArrivalSequence, Fact } from "@yarrow/replica";
import type { Peer } from "../../api/peer.ts";
import type { QueryOptions, QueryResult, QueryStatus } from "../../api/query.ts";
import { ChildController } from "../../base/concurrency/child-controller.ts";
import { performance } from "../../base/time/performance.ts";
import { scopedTimeout } from "../../base/time/scoped-timeout.ts";
import type { SqliteStore } from "../../store/sqlite-store.ts";
import type { SearchOptions, SearchResults } from "../../api/search.ts";
import { requestQuarantine } from "../../documents/reader.ts";
import { checkSearch, within } from "./check-search.ts";
import { checkQuery, invalid } from "./check-sql.ts";
import { FirstBuild } from "./first-build.ts";
import type { CatchUp } from "./index-demand.ts";
import type { QueryParams } from "../../api/query.ts";
import type { Kernel } from "../../documents/kernel.ts";
import { Projection } from "./projection.ts";
import type { ProjectionState } from "./projection.ts";
import { PROJECTION_FILE } from "./projection-schema.ts";
import { hasProjection, removeProjection } from "./projection-table.ts";
import { tooLarge } from "./query-child.ts";
import type { QueryReply } from "./query-child.ts";
import { QueryQueue } from "./query-queue.ts";
import { QueryTimeout } from "./query-timeout.ts";
import type { Find } from "./run-find.ts";
import type { QueryWork } from "./run-query.ts";
import { SharedReplies } from "./shared-replies.ts";
import {
  GLANCE_ROWS_MAX,
  QUERY_ANSWER_BYTES_MAX,
  QUERY_DEFERRED_WAIT_MS,
  QUERY_ROWS,
  QUERY_ROWS_MAX,
  QUERY_TIMEOUT_MAX_MS,
} from "./query-limits.ts";
import { TEXT_INDEXES, textIndexesOf } from "./text-indexes.ts";
import type { TextIndex } from "./text-indexes.ts";

export interface QueriesOptions extends Pick<Kernel, "scheduler" | "store" | "names" | "counters" | "log"> {
  readonly folder: string;
  /** See `PeerOptions.query`. */
  readonly enabled: boolean | undefined;
  readonly indexes: readonly string[];
  /** The limits that differ from the defaults. */
  readonly config?: { readonly historyMs?: number } | undefined;
  readonly ephemeral: object | undefined;
  /** Whether the peer has the documents with which it will serve users. */
  readonly hasArrived: () => boolean;
  readonly peer: Pick<Peer, "status" | "waitFor">;
}

/** A result whose rows are already serialized, so that they can be forwarded without parsing. */
export interface QueryAnswer extends Omit<QueryResult, "rows"> {
  /** The text of a JSON array of arrays. */
  readonly rows: Buffer;
}

type Answer = Omit<QueryAnswer, "replicaLagMs">;

/** If the peer has died, a subprocess ends its own query this long after the largest allowed timeout. */
const GRACE_MS = 1_000;

export class Queries {
  readonly #options: QueriesOptions;
  readonly #queue = new QueryQueue();
  readonly #shared = new SharedReplies();
  readonly #file: string;
  #projection: Projection | undefined;
  #firstBuild: FirstBuild | undefined;
  #closedBy: Error | undefined;

  constructor(options: QueriesOptions) {
    this.#options = options;
    this.#file = path.join(options.folder, PROJECTION_FILE);
  }

  /** Call once, when the store is open and nothing else in this process has the projection open. */
  start(): void {
    const { folder, enabled, ephemeral, indexes, store } = this.#options;
    if (enabled === false) return removeProjection(folder);
    const isAwaited = ephemeral !== undefined && (enabled === true || indexes.length > 0);
    if (enabled !== true && !isAwaited && !hasProjection(folder)) return;
    const projection = this.#open();
    if (enabled === true) projection.fill(TEXT_INDEXES);
    if (isAwaited) this.#firstBuild = new FirstBuild({ ...this.#options, projection });
    this.#firstBuild?.committed(store.lastSequence());
  }

  /** Whether the readiness of an ephemeral peer still waits for the projection. */
  get isAwaited(): boolean {
    return this.#firstBuild?.isAwaited === true;
  }

  /** Whether another thread may open the projection's file. It must close the file before {@link wipe} is called. */
  get mayBeCopied(): boolean {
    return this.#projection?.isFileChecked === true && hasProjection(this.#options.folder);
  }

  get status(): QueryStatus {
    const { enabled } = this.#options;
    if (enabled === false) return { state: "off", lagMs: undefined, progress: undefined };
    const projection = this.#projection;
    if (projection === undefined) return { state: "idle", lagMs: undefined, progress: undefined };
    const { state } = projection;
    const progress = state.state === "building" ? state.through / Math.max(1, state.last) : undefined;
    return {
      state: state.state,
      lagMs: state.state === "ready" ? Math.round(projection.lagMs()) : undefined,
      progress,
    };
  }

  /** Called after every batch. */
  committed(): void {
    if (this.#projection === undefined) return;
    const sequence = this.#options.store.lastSequence();
    this.#projection.committed(sequence);
    this.#firstBuild?.committed(sequence);
  }

  observe(fact: Fact): void {
    if (fact.kind === "quarantined" || fact.kind === "repaired") this.#projection?.touch(fact.name);
    if (fact.kind !== "ended" || fact.isSettled || this.#projection === undefined) return;
    // The mark of a loss, or of its release, changes only the fence.
    const row = this.#options.store.readDocument(fact.name);
    if (row !== undefined && lacksFirstEdit(row)) this.#projection.touch(fact.name);
  }

  /** Errors: see `Peer.query`. */
  async query(sql: string, params?: QueryParams, options?: QueryOptions): Promise<QueryResult> {
    const { rows, ...answer } = await this.ask(sql, params, options);
    return { ...answer, rows: JSON.parse(rows.toString()) as QueryResult["rows"] };
  }

  /**
   * Like {@link query}, but accepts unvalidated input and leaves the rows serialized. `history` is false if the caller
   * must not see deleted text.
   */
  ask(sql: unknown, params?: unknown, options: QueryOptions = {}, history = true): Promise<QueryAnswer> {
    return this.#counted(async () => {
      const checked = checkQuery(sql, params);
      const rowsMax = within(options.maxRows ?? QUERY_ROWS, 1, QUERY_ROWS_MAX, "maxRows");
      const statement = { ...checked, rowsMax, bytesMax: QUERY_ANSWER_BYTES_MAX, history };
      const answer = await this.#run(statement, options, undefined);
      return { ...answer, replicaLagMs: this.#options.peer.status().lag.lagMs };
    });
  }

  /** See `Peer.search`. `user` is the application user, who gets a fair share of the queue. */
  async search(text: string, options: SearchOptions = {}, user?: string): Promise<SearchResults> {
    const { rows } = await this.#counted(() => this.#run({ search: checkSearch(text, options) }, options, user));
    return JSON.parse(rows.toString()) as SearchResults;
  }

  /** Resolves to the JSON of a page of records, which reflects every write that was committed before the call. */
  async find(request: Omit<Find, "end">, options: QueryOptions, user?: string): Promise<Buffer> {
    const find = { ...request, end: endOfPrefix(request.prefix) };
    return (await this.#counted(() => this.#run({ find }, options, user))).rows;
  }

  /** Rebuilds the projection. Queries wait until it is complete. */
  rebuild(): void {
    this.#assertOn();
    if (this.#projection === undefined) this.#open();
    else this.#projection.rebuild();
  }

  /** The served names have changed, so an existing projection is rebuilt. */
  namesChanged(): void {
    this.#projection?.rebuild();
  }

  /** Scrubs removed documents from the projection's file. */
  async wipe(): Promise<void> {
    await this.#projection?.wipe();
  }

  /** Returns the free space of the projection's file to the file system. Resolves to the reason if some remains. */
  async shrink(): Promise<string | undefined> {
    const failure = await this.#projection?.shrink();
    if (this.#closedBy !== undefined) throw this.#closedBy;
    return failure;
  }

  /** Runs `work`, which needs much memory, while the projection is not updated. Calls must not overlap. */
  async whilePaused<T>(work: () => Promise<T>): Promise<T> {
    await this.#projection?.pause();
    try {
      return await work();
    } finally {
      this.#projection?.resume();
    }
  }

  async close(reason: Error): Promise<void> {
    this.#closedBy = reason;
    this.#queue.close(reason);
    await this.#projection?.close();
  }

  async #counted<T>(run: () => Promise<T>): Promise<T> {
    const { counters } = this.#options;
    const started = performance.now();
    counters.queries += 1;
    try {
      this.#assertOn();
      return await run();
    } catch (error) {
      counters.queriesFailed += 1;
      throw error;
    } finally {
      counters.queryMsTotal += performance.now() - started;
    }
  }

  async #run(work: QueryWork, options: QueryOptions, user: string | undefined): Promise<Answer> {
    const timeout = new QueryTimeout(options);
    let catchUp: CatchUp | undefined;
    try {
      if (options.waitFor !== undefined)
        await this.#options.peer.waitFor(options.waitFor, { timeoutMs: timeout.ms, signal: timeout.signal });
      this.#assertOn();
      const projection = this.#projection ?? this.#open();
      catchUp = projection.catchUp(prefixOf(work), this.#options.store.lastSequence());
      const isCurrent = projection.stateFor(textIndexesOf(work)).state === "ready" && catchUp.isDone();
      const isDelayed = !isCurrent && this.#queue.hasSpace;
      let mayReplace = true;
      for (;;) {
        await this.#awaitProjection(work, options, catchUp, timeout);
        const { builds } = projection;
        const askedMs = performance.now();
        const job = { file: this.#file, ...work };
        const key = JSON.stringify([projection.version, job, user]);
        const grace = { timeoutMs: QUERY_TIMEOUT_MAX_MS + GRACE_MS };
        const { reply, shared } = await this.#shared.reply(key, timeout.signal, (nobodyWaits) =>
          this.#queue.run({ ...job, ...grace }, nobodyWaits, user, isDelayed),
        );
        const { outcome } = reply;
        if (outcome.kind === "damaged" && mayReplace) {
          mayReplace = false;
          if (projection.builds === builds) projection.replaceDamaged(outcome.detail);
        }
        // A rebuild started in the meantime, so the rows are incomplete or the file was gone.
        if (outcome.kind === "rows" ? outcome.building : projection.builds !== builds) continue;
        return answerOf(reply, projection, shared ? askedMs : undefined);
      }
    } finally {
      catchUp?.cancel();
      timeout.clear();
    }
  }

  /** Waits until the projection is built and has caught up. SQL and searches without a token may give up on the latter. */
  async #awaitProjection(
    work: QueryWork,
    options: QueryOptions,
    { isDone }: CatchUp,
    timeout: QueryTimeout,
  ): Promise<void> {
    const projection = this.#projection!;
    const textIndexes = textIndexesOf(work);
    const isBuilt = (): boolean => projection.stateFor([]).state === "ready";
    const isFilled = (): boolean => projection.stateFor(textIndexes).state === "ready";
    const isCurrent = (): boolean => isFilled() && isDone();
    const isFailing = (): boolean => projection.state.state === "failing";
    const advance = (): Promise<void> =>
      timeout.excuse(this.#advance(textIndexes, timeout.signal), () => timeout.isExtensible && !isFailing());

    while (!isBuilt()) await advance();
    // This outlasts a restart of the thread, because the data would otherwise be older by the whole deferral.
    if (!isDone() && projection.hasDeferred)
      await timeout.excuse(this.#waitUntil(isDone, QUERY_DEFERRED_WAIT_MS, timeout.signal));
    const mayRun = options.waitFor !== undefined || "find" in work ? isCurrent : isFilled;
    while (!mayRun()) await advance();
    if (isDone()) return;
    const waitMs = (options.timeoutMs ?? QUERY_TIMEOUT_MAX_MS) / 2;
    await timeout.excuse(this.#waitUntil(() => isCurrent() || isFailing(), waitMs, timeout.signal));
  }

  /** Waits for reports of the projection until the condition holds, but gives up after `waitMs`. */
  async #waitUntil(isOver: () => boolean, waitMs: number, ended: AbortSignal): Promise<void> {
    const projection = this.#projection!;
    using late = new ChildController(ended);
    using _timer = scopedTimeout(() => late.abort(), waitMs);
    const { signal } = late;
    while (!isOver() && !signal.aborted) {
      await projection.changed(signal);
      this.#assertOn();
    }
    ended.throwIfAborted();
  }

  /** Waits for the next pass of the projection. */
  async #advance(textIndexes: readonly TextIndex[], ended: AbortSignal): Promise<void> {
    this.#assertOn();
    const projection = this.#projection!;
    projection.fill(textIndexes);
    await projection.changed(ended);
    if (this.#closedBy !== undefined) throw this.#closedBy;
    if (ended.aborted)
      throw ended.reason instanceof YarrowError ? notReady(projection.stateFor(textIndexes)) : ended.reason;
  }

  #open(): Projection {
    const { folder, names, indexes, store, counters, log, scheduler } = this.#options;
    this.#projection = new Projection({
      folder,
      names,
      indexes,
      scheduler,
      lastSequence: store.lastSequence(),
      isUnchanged: (prefix, after) => isUnchanged(store, prefix, after),
      historyMs: this.#options.config?.historyMs,
      log,
      onProgress: ({ documents, cacheMisses, ms, damaged }) => {
        requestQuarantine(store, ...damaged);
        counters.projectedDocuments += documents;
        counters.projectionMsTotal += ms;
        counters.projectionCacheMisses += cacheMisses;
      },
    });
    return this.#projection;
  }

  #assertOn(): void {
    if (this.#closedBy !== undefined) throw this.#closedBy;
    if (this.#options.enabled !== false) return;
    throw new YarrowError("YARROW_QUERY_OFF", "queries are disabled on this peer", {
      hint: "Start it without --no-query (option query: false), or query another peer.",
    });
  }
}

/** The answer depends only on the documents under this prefix. */
function prefixOf(work: QueryWork): string {
  if ("find" in work) return work.find.prefix;
  return "search" in work ? work.search.prefix : "";
}

/** It reveals no edit, and so need not wait for a sync. A log that is long or pruned gives false. */
function isUnchanged(store: SqliteStore, prefix: string, after: ArrivalSequence): boolean {
  return store.syncs.peek(() => {
    if (store.lastSequence() - after > GLANCE_ROWS_MAX || store.prunedThrough() > after) return false;
    return !store.listArrivals(after, GLANCE_ROWS_MAX).some(({ name }) => name.startsWith(prefix));
  });
}

/** `askedMs` is the time of this request if it shares the result of an earlier one. */
function answerOf({ outcome, rows }: QueryReply, projection: Projection, askedMs: number | undefined): Answer {
  switch (outcome.kind) {
    case "rows": {
      const { columns, truncated, sequence, ms } = outcome;
      projection.seen(sequence);
      const agoMs = askedMs === undefined ? ms : performance.now() - askedMs;
      const projectionLagMs = Math.round(projection.lagMs(sequence, agoMs));
      return { columns, rows, truncated, projectionLagMs, ms: Math.round(ms) };
    }
    case "invalid":
      throw invalid(outcome.detail);
    case "too large":
      throw tooLarge(outcome.detail);
    case "damaged":
    case "failed":
      throw new YarrowError("YARROW_QUERY_FAILED", `the projection cannot be read: ${outcome.detail}`, {
        hint: "If this happens again, run `yarrow query --rebuild`.",
      });
  }
}

function notReady(state: ProjectionState): YarrowError {
  const detail =
    state.state === "building"
      ? `the projection is being built: document ${state.through} of ${state.last || "all"}`
      : `the projection is ${state.state === "failing" ? `failing: ${state.detail}` : "catching up with recent writes"}`;
  return new YarrowError("YARROW_QUERY_NOT_READY", detail, { hint: "Try again later, or raise the timeout." });
}
