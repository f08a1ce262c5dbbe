/**
 * Keeps the documents that are closest to a limit, and reports the problem `limit` before one is reached. A commit only
 * notes a name. Documents are measured in the background, and one scan of the store at the start finds the others.
 *
 * Invariants
 * 1. Once the batches, the queue and the scan are done, the table has the documents above the floor, as far as they fit.
 * 2. The floor rises when the table overflows. If the table then runs low, a new scan starts from the lowest floor.
 * 3. Stored bytes include deleted content, so a document that seems close to a limit is compacted to find its real
 *    size. The pause between such compactions doubles while it stays close.
 */
import { isReservedName } from "@yarrow/replica";
import type { Compacted, Fact } from "@yarrow/replica";
import { clearTimeout, nextTurn, setTimeout } from "../../base/time/background.ts";
import { messageOf } from "../../base/errors/error-message.ts";
import { performance } from "../../base/time/performance.ts";
import { COMPANION_PREFIX, familyOf } from "../../companions/names.ts";
import { bytesAbove, Gauge } from "./gauge.ts";
import { TOMBSTONE_HINT } from "../../base/errors/tombstone-hint.ts";
import type { Kernel } from "../../documents/kernel.ts";
import type { LimitUsage, Measurement, SizeChange } from "./gauge.ts";

/** A document that uses this share of a limit is a problem in the status. */
const WARNING_SHARE = 0.8;
/** A document that uses less than this share of every limit is not listed. */
const LISTED_SHARE_MIN = 0.001;
/** Documents that are tracked as close to a limit. Higher: more rows are read while they are being edited. */
export const WATCHED_DOCUMENTS_MAX = 64;
/** Changed documents that wait to be measured. Beyond this, the store is scanned instead. */
const MEASURE_QUEUE_MAX = 10_000;
/** How long a changed document waits to be measured. Lower: more reads while it is being edited. */
const MEASURE_DELAY_MS = 1_000;
/** The same for a document that is far from every limit, unless an operator asks for the figures. */
const MEASURE_FAR_DELAY_MS = 60_000;
/** Measuring yields to the engine after this time, for at least as long. */
const MEASURE_SLICE_MS = 2;
/** The longest pause between compactions of a document that is close to a limit. Higher: the problem ends later. */
const REMEASURE_MS_MAX = 300_000;
/** The pause starts anew when a document has fallen below this share. */
const RELIEVED_SHARE = 0.7;
/** Documents that the problem names. */
const NAMED_MAX = 3;

export type LimitWatchParts = Pick<Kernel, "store" | "replica" | "requests" | "names" | "problems" | "log">;

interface Watched {
  /** The prefix of its companions' names. */
  readonly family: string;
  measurements: readonly Measurement[];
  /** The highest share among them. */
  share: number;
  /** The limits that the problem reports. */
  warnings: readonly Measurement[];
  /** `compacted`: the measurements are from before the compaction. */
  state: "measured" | "compacting" | "compacted";
  pauseMs: number;
  compactsAt: number;
}

/** The stored names of changed documents and companions. They join the queue together, after the delay. */
interface Batch {
  readonly delayMs: number;
  readonly names: Set<string>;
  timer?: NodeJS.Timeout | undefined;
}

export class LimitWatch {
  readonly #parts: LimitWatchParts;
  readonly #gauge: Gauge;
  readonly #table = new Map<string, Watched>();
  readonly #near: Batch = { delayMs: MEASURE_DELAY_MS, names: new Set() };
  readonly #far: Batch = { delayMs: MEASURE_FAR_DELAY_MS, names: new Set() };
  /** The stored names that are being measured. */
  readonly #queue = new Set<string>();
  #floor = LISTED_SHARE_MIN;
  #scan: Iterator<string[]> | undefined;
  #timer: NodeJS.Timeout | undefined;
  #dueAt = Number.POSITIVE_INFINITY;
  #isRunning = false;

  constructor(parts: LimitWatchParts) {
    this.#parts = parts;
    this.#gauge = new Gauge(parts.store, parts.replica);
  }

  /** Returns a function that stops it. */
  start(): () => void {
    this.#isRunning = true;
    this.rescan();
    return () => {
      this.#isRunning = false;
      for (const timer of [this.#timer, this.#near.timer, this.#far.timer]) clearTimeout(timer);
    };
  }

  /** Measures all documents again. Call it when the served names have changed. */
  rescan(): void {
    this.#floor = LISTED_SHARE_MIN;
    for (const names of [this.#queue, this.#near.names, this.#far.names]) names.clear();
    for (const name of this.#table.keys()) this.#queue.add(name);
    this.#scan = this.#gauge.scan(() => this.#floor);
    this.#wakeIn(0);
  }

  observe(fact: Fact): void {
    if (fact.kind === "committed") {
      for (const [index, storedName] of fact.names.entries())
        this.#changed({ storedName, size: fact.sizes[index], hasShrunk: false });
    } else if ((fact.kind === "compacted" && this.#matters(fact.name, fact.bytesAfter)) || fact.kind === "repaired") {
      this.#changed({ storedName: fact.name, size: this.#parts.replica.cachedSize(fact.name), hasShrunk: true });
    }
  }

  /** What the tracked documents use of each limit, in no order. */
  async closest(): Promise<LimitUsage[]> {
    for (const batch of [this.#near, this.#far]) this.#release(batch);
    const last = [...this.#queue].at(-1) ?? "";
    do await nextTurn().then(() => this.#work());
    while (this.#isRunning && this.#queue.has(last));
    const all = [...this.#table.values()].flatMap(({ measurements }) => measurements);
    return all
      .filter(({ share }) => share >= LISTED_SHARE_MIN)
      .map(({ name, limit, used, max, unit, share }) => ({ name, limit, used, max, unit, share }));
  }

  /** Whether a compaction can change the table. Expiry compacts a thousand small documents a second. */
  #matters(storedName: string, bytes: number): boolean {
    if (bytes > bytesAbove(this.#floor) || this.#table.has(storedName)) return true;
    return [...this.#table.values()].some(({ family }) => storedName.startsWith(family));
  }

  #changed(change: SizeChange): void {
    const { storedName } = change;
    if (isReservedName(storedName) && !storedName.startsWith(COMPANION_PREFIX)) return;
    const watched = this.#table.get(storedName);
    if (!this.#isRunning || this.#near.names.has(storedName)) return;
    if (watched === undefined && !this.#gauge.mayExceed(change, this.#floor)) return;
    const isNear = (watched?.share ?? 0) >= RELIEVED_SHARE || this.#gauge.mayExceed(change, RELIEVED_SHARE);
    const batch = isNear ? this.#near : this.#far;
    batch.names.add(storedName);
    batch.timer ??= setTimeout(() => this.#release(batch), batch.delayMs).unref();
    if (this.#queue.size + batch.names.size > MEASURE_QUEUE_MAX) this.rescan();
  }

  #release(batch: Batch): void {
    clearTimeout(batch.timer);
    batch.timer = undefined;
    for (const storedName of batch.names) this.#queue.add(storedName);
    batch.names.clear();
    this.#wakeIn(0);
  }

  #wakeIn(delayMs: number): void {
    const dueAt = performance.now() + delayMs;
    if (!this.#isRunning || dueAt >= this.#dueAt) return;
    clearTimeout(this.#timer);
    this.#dueAt = dueAt;
    this.#timer = setTimeout(() => {
      this.#dueAt = Number.POSITIVE_INFINITY;
      void this.#work();
    }, delayMs).unref();
  }

  async #work(): Promise<void> {
    await this.#parts.store.syncs.synced();
    if (!this.#isRunning) return;
    const endsAt = performance.now() + MEASURE_SLICE_MS;
    let hasMore = true;
    try {
      do hasMore = this.#step();
      while (hasMore && performance.now() < endsAt);
    } catch (error) {
      // The engine deals with damaged rows and a failing disk. They must not stop the peer from here.
      this.#parts.log({ level: "warn", message: "cannot measure a document", fields: { detail: messageOf(error) } });
    }
    if (hasMore) this.#wakeIn(MEASURE_SLICE_MS);
    for (const [name, watched] of this.#table) this.#judge(name, watched);
    this.#report();
  }

  /** Returns false if there was nothing to do. */
  #step(): boolean {
    for (const storedName of this.#queue) {
      this.#queue.delete(storedName);
      const name = this.#gauge.ownerOf(storedName);
      if (name !== undefined && !isReservedName(name)) this.#measure(name);
      return true;
    }
    const page = this.#scan?.next();
    if (page?.done === false) for (const storedName of page.value) this.#queue.add(storedName);
    else if (this.#floor > LISTED_SHARE_MIN && this.#table.size < WATCHED_DOCUMENTS_MAX / 2) this.rescan();
    else this.#scan = undefined;
    return this.#scan !== undefined;
  }

  #measure(name: string): void {
    const measurements = this.#parts.names.has(name) ? this.#gauge.measure(name) : [];
    const share = Math.max(0, ...measurements.map((one) => one.share));
    const known = this.#table.get(name);
    if (share < this.#floor) return void this.#table.delete(name);
    if (known?.state === "compacted") known.state = "measured";
    if (known !== undefined) return void Object.assign(known, { measurements, share });
    this.#table.set(name, {
      family: familyOf(name),
      measurements,
      share,
      warnings: [],
      state: "measured",
      pauseMs: 0,
      compactsAt: 0,
    });
    if (this.#table.size <= WATCHED_DOCUMENTS_MAX) return;
    const [lowest, dropped] = [...this.#table].reduce((a, b) => (b[1].share <= a[1].share ? b : a));
    this.#table.delete(lowest);
    // A document leaves the table only below the warning level, so that the problem cannot end too early.
    this.#floor = Math.min(dropped.share, WARNING_SHARE);
  }

  /** Decides which limits of a document are reported. A new warning waits for a compaction that is under way. */
  #judge(name: string, watched: Watched): void {
    const close = watched.measurements.filter(({ share }) => share >= WARNING_SHARE);
    const unsure = [...new Set(close.flatMap(({ uncompacted }) => uncompacted ?? []))];
    if (watched.share < RELIEVED_SHARE) watched.pauseMs = watched.compactsAt = 0;
    if (unsure.length > 0 && watched.state === "measured") {
      const waitMs = watched.compactsAt - performance.now();
      if (waitMs > 0) this.#wakeIn(waitMs);
      else void this.#compact(name, watched, unsure);
    }
    const isPending = ({ limit, uncompacted }: Measurement): boolean =>
      uncompacted !== undefined &&
      !watched.warnings.some((warning) => warning.limit === limit) &&
      (watched.state !== "measured" || this.#parts.replica.cachedSize(uncompacted)?.isCompacting === true);
    watched.warnings = close.filter((one) => !isPending(one));
  }

  async #compact(name: string, watched: Watched, names: readonly string[]): Promise<void> {
    watched.state = "compacting";
    // It is rejected only when the peer closes.
    await this.#parts.requests.ask<Compacted>((request) => ({ type: "compact", request, names })).catch(() => {});
    watched.pauseMs = Math.min(REMEASURE_MS_MAX, Math.max(MEASURE_DELAY_MS, 2 * watched.pauseMs));
    watched.compactsAt = performance.now() + watched.pauseMs;
    watched.state = "compacted";
    this.#queue.add(name);
    this.#wakeIn(0);
  }

  #report(): void {
    const { problems } = this.#parts;
    const warned = [...this.#table].filter(([, { warnings }]) => warnings.length > 0);
    if (warned.length === 0) return problems.end("limit");
    // The detail has no figures and a fixed order, because it is logged whenever it changes.
    const named = warned
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .slice(0, NAMED_MAX)
      .map(([name, { warnings }]) => `${JSON.stringify(name)} (${warnings.map(({ limit }) => limit).join(", ")})`);
    const more = warned.length > NAMED_MAX ? " and others" : "";
    const detail = `at ${100 * WARNING_SHARE} % of a limit or more: ${named.join(", ")}${more}; \`yarrow top\` has the figures`;
    const isLarge = warned.some(([, { warnings }]) =>
      warnings.some(({ limit }) => limit === "size" || limit === "version-size"),
    );
    problems.report("limit", isLarge ? `${detail}. ${TOMBSTONE_HINT}` : detail);
  }
}
