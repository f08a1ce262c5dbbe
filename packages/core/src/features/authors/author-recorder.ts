/**
 * Records authors for `--authors`. It follows this peer's update log, which names the user of each local edit, and adds
 * attributions to the documents' ledgers. It works in batches, so that a keystroke costs one more read of its log row.
 *
 * 1. The position in the log is stored only after the attributions before it. A crash therefore repeats attributions,
 *    which is harmless, and loses none.
 * 2. Recording starts at the end of the log when it is first enabled. Older rows may name the sender of an edit
 *    even if another user had written it.
 * 3. A repair may lose attributions whose edits survive, and then moves the pruning watermark past every position. With
 *    such a position, or none, recording starts again where it first did, and adds only what the ledgers lack.
 * 4. A follower has no local edits, so its position skips its rows, and a promotion need not read them.
 */
import type { ArrivalSequence, Fact } from "@yarrow/replica";
import { nextTurn } from "../../base/time/background.ts";
import { performance } from "../../base/time/performance.ts";
import { RateLimiter } from "../../base/concurrency/rate-limiter.ts";
import type { Deadline } from "../../base/time/scheduler.ts";
import { eraOf } from "../../companions/names.ts";
import { incarnationOf } from "../../documents/reader.ts";
import type { NamedIncarnation } from "../../companions/records.ts";
import type { Kernel, Uses } from "../../documents/kernel.ts";
import { addAttributionsOf, ledgerName } from "./attributions.ts";
import type { Attribution } from "./attributions.ts";
import { missingIn } from "./authorship.ts";
import { LedgerPruner } from "./ledger-pruner.ts";
import type { PrunerParts } from "./ledger-pruner.ts";
import { LedgerWriter } from "./ledger-writer.ts";
import type { LedgerHost } from "./ledger-writer.ts";

/** The time between two batches while users keep typing. Other peers learn of an author up to this much later. */
const RECORD_INTERVAL_MS = 10_000;
/** A batch starts early once the peer has committed nothing for this long. */
const IDLE_MS = 300;
/** Early batches in a row. One more is allowed per interval, so that slow typing does not double the writes. */
const EARLY_BATCHES_MAX = 10;
/** Each row may hold a whole document. */
const ROWS_PER_READ = 64;
/** Reading yields to the event loop after this long. */
const TURN_MS = 5;
/** A batch ends after this many attributions. */
const BATCH_ATTRIBUTIONS_MAX = 100_000;
/** Ledgers that are written in one transaction. */
const LEDGERS_AT_ONCE = 128;
/** How long lost attributions are shown as a problem. */
const PROBLEM_MS = 600_000;

interface RecorderParts
  extends
    Pick<Kernel, "scheduler" | "isFollower" | "handles" | "problems" | "replica" | "fail">,
    LedgerHost,
    PrunerParts {
  readonly isEnabled: boolean;
}

/** The attributions for one era of one document. */
export interface Gathered {
  readonly name: string;
  readonly incarnation: number;
  readonly attributions: Attribution[];
}

export class AuthorRecorder {
  readonly #parts: RecorderParts;
  readonly #ledgers: LedgerWriter;
  readonly #pruner: LedgerPruner;
  #through: ArrivalSequence = 0;
  /** The rows up to here are read for a second time (rule 3). */
  readonly #repeatsThrough: ArrivalSequence = 0;
  /** Later rows have arrived on a follower. Undefined on a writer, and if earlier rows wait for a promotion. */
  #followsAfter: ArrivalSequence | undefined;
  readonly #nextBatch: Deadline;
  readonly #idle: Deadline;
  #running: Promise<void> | undefined;
  readonly #early = new RateLimiter(EARLY_BATCHES_MAX, EARLY_BATCHES_MAX * RECORD_INTERVAL_MS);
  /** Counts the batches that had attributions to write. */
  #batches = 0;
  #pruningBatches = 0;
  #isStopped = false;

  constructor(kernel: Kernel, uses: Uses<RecorderParts>) {
    const parts = { ...kernel, ...uses };
    this.#parts = parts;
    this.#ledgers = new LedgerWriter(parts, parts.store.caches);
    this.#pruner = new LedgerPruner(parts, this.#ledgers, () => this.#isRecording());
    const { store, isEnabled, scheduler } = parts;
    this.#nextBatch = scheduler.deadline("authors", () => void this.flush());
    this.#idle = scheduler.deadline("authors", () => void this.#flushEarly());
    scheduler.register("authors", { pending: () => this.#pending(), hurry: () => this.#hurry() });
    if (!isEnabled) return;
    const [stored, start, last] = [store.authorsMark.read(), store.authorsStart.read(), store.lastSequence()];
    const isLost = start !== undefined && (stored === undefined || stored < store.prunedThrough());
    if (isLost) this.#repeatsThrough = last;
    this.#through = Math.min(isLost ? start : (stored ?? last), last);
    if (stored === undefined) store.authorsMark.write(this.#through);
    if (start === undefined || start > this.#through) store.authorsStart.write(this.#through);
  }

  /** The last log row whose attributions are in the ledgers. Undefined while this peer records nothing. */
  get through(): ArrivalSequence | undefined {
    return this.#isRecording() ? this.#through : undefined;
  }

  /** The last log row whose local edits are attributed, in any role. It is 0 if this peer records no authors. */
  get readThrough(): ArrivalSequence {
    return this.#through;
  }

  /** Records what the previous process left in the log. */
  start(): void {
    this.#noteRole();
    this.#schedule();
  }

  observe(fact: Fact): void {
    if (fact.kind === "role") this.#noteRole();
    if (fact.kind === "committed" || fact.kind === "role") this.#schedule();
  }

  /** Records everything that is committed now. Never rejects. */
  async flush(): Promise<void> {
    while (this.#running !== undefined) await this.#running;
    this.#nextBatch.clear();
    this.#running = this.#record().catch((error: unknown) => {
      if (!this.#isStopped) this.#parts.fail(error);
    });
    await this.#running;
    this.#running = undefined;
  }

  /**
   * Records the authors that a former writer has named in these rows, unless the ledgers have them. Resolves to false if
   * that must be repeated.
   */
  async recordInherited(after: ArrivalSequence, end: ArrivalSequence): Promise<boolean> {
    for (let position = after; position < end && this.#isRecording();) {
      const { gathered, through } = await this.#gather(position, end, "broadcast");
      if (!(await this.#writeAll(await this.#withoutRecorded(gathered)))) return false;
      position = through;
    }
    return !this.#isStopped;
  }

  /** Starts the next batch shortly, even if users keep typing. */
  flushSoon(): void {
    if (this.#isRecording()) this.#nextBatch.within(IDLE_MS);
  }

  /** Shrinks all large ledgers, unless this peer records nothing. */
  prune(): Promise<void> {
    return this.#pruner.pruneAll();
  }

  /** Call it when a rename has copied the document's attributions or versions to its new names. */
  handedOn(name: string): void {
    this.#pruner.handedOn(name);
  }

  /** Call it when a rename to this place is complete. */
  renamedTo(target: NamedIncarnation): Promise<void> {
    return this.#pruner.returned(target);
  }

  get isEnabled(): boolean {
    return this.#parts.isEnabled;
  }

  stop(): void {
    this.#isStopped = true;
    this.#idle.clear();
    this.#nextBatch.clear();
  }

  #isRecording(): boolean {
    return this.#parts.isEnabled && !this.#isStopped && this.#parts.handles.refusal() === undefined;
  }

  #noteRole(): void {
    const { store, isEnabled, isFollower } = this.#parts;
    this.#followsAfter = isEnabled && isFollower() ? store.lastSequence() : undefined;
  }

  #isFollowing(): boolean {
    return this.#followsAfter !== undefined && !this.#isStopped && this.#parts.isFollower();
  }

  #pending(): string | undefined {
    const isBehind = this.#isRecording() && this.#through < this.#parts.store.lastSequence();
    if (!isBehind && this.#pruningBatches === 0) return undefined;
    return this.#parts.store.full ? "the disk is full" : "recording recent edits";
  }

  #hurry(): void {
    if (this.#running === undefined) this.#nextBatch.within(0);
  }

  #schedule(): void {
    if (!this.#isRecording() && !this.#isFollowing()) return;
    // The rows must be read before they leave a very short history window.
    const delayMs = Math.min(RECORD_INTERVAL_MS, this.#parts.replica.config.historyMs / 2);
    this.#nextBatch.within(delayMs);
    this.#idle.after(IDLE_MS);
  }

  async #flushEarly(): Promise<void> {
    if (!this.#early.has("")) return;
    const before = this.#batches;
    await this.flush();
    if (this.#batches > before) this.#early.take("");
  }

  async #record(): Promise<void> {
    const { store } = this.#parts;
    if (this.#isFollowing()) await this.#skipFollowed();
    if (!this.#isRecording()) return;
    for (const end = store.lastSequence(); this.#through < end;) {
      const isRepeat = this.#through < this.#repeatsThrough;
      const { gathered: all, through } = await this.#gather(
        this.#through,
        isRepeat ? this.#repeatsThrough : end,
        "local",
      );
      const gathered = isRepeat ? await this.#withoutRecorded(all) : all;
      if (gathered.length > 0) this.#batches++;
      if (!(await this.#writeAll(gathered))) return this.#schedule();
      if (this.#isStopped) return;
      this.#through = through;
      void this.#storePosition(gathered);
    }
  }

  /** Rule 4. Earlier rows may be from this peer's time as a writer, so they are read. */
  async #skipFollowed(): Promise<void> {
    const { store } = this.#parts;
    const before = this.#through;
    while (this.#isFollowing() && this.#through < this.#followsAfter!) {
      const { gathered, through } = await this.#gather(this.#through, this.#followsAfter!, "local");
      if (gathered.length > 0) this.#followsAfter = undefined;
      else this.#through = through;
    }
    if (!this.#isFollowing()) return;
    this.#through = store.syncs.peek(() => store.lastSequence());
    if (this.#through > before && this.#pruningBatches === 0) store.authorsMark.write(this.#through);
  }

  /** Resolves to false if some had to be postponed. */
  async #writeAll(gathered: readonly Gathered[]): Promise<boolean> {
    for (let at = 0; at < gathered.length && !this.#isStopped; at += LEDGERS_AT_ONCE) {
      const done = await Promise.all(gathered.slice(at, at + LEDGERS_AT_ONCE).map((one) => this.write(one)));
      if (done.includes("postponed")) return false;
    }
    return true;
  }

  /** The position waits for the pruning that a batch has made due, so that a restart finds that work again. */
  async #storePosition(gathered: readonly Gathered[]): Promise<void> {
    const pruned = this.#pruner.finish(gathered.map(({ name }) => name));
    this.#pruningBatches++;
    try {
      if (pruned !== undefined) await pruned;
      if (--this.#pruningBatches === 0 && !this.#isStopped) this.#parts.store.authorsMark.write(this.#through);
    } catch (error) {
      if (!this.#isStopped) this.#parts.fail(error);
    }
  }

  async #gather(
    after: ArrivalSequence,
    end: ArrivalSequence,
    source: "local" | "broadcast",
  ): Promise<{ gathered: Gathered[]; through: ArrivalSequence }> {
    const byDocument = new Map<number, Gathered>();
    let through = after;
    let count = 0;
    for (let turnAt = performance.now(); through < end && count < BATCH_ATTRIBUTIONS_MAX && !this.#isStopped;) {
      // Reading during a disk sync would block the event loop.
      await this.#parts.store.syncs.synced();
      if (this.#isStopped) break;
      const rows = this.#parts.store.readChanges(through, ROWS_PER_READ);
      for (const row of rows) {
        const { document, name, incarnation } = row;
        const known = byDocument.get(document);
        // Attributions from before an erasure are dropped.
        const attributions =
          known !== undefined && eraOf(known.incarnation) === eraOf(incarnation) ? known.attributions : [];
        const before = attributions.length;
        addAttributionsOf(row, attributions, source);
        count += attributions.length - before;
        if (before === 0 && attributions.length > 0) byDocument.set(document, { name, incarnation, attributions });
      }
      through = rows.at(-1)?.sequence ?? end;
      if (performance.now() - turnAt < TURN_MS) continue;
      await nextTurn();
      turnAt = performance.now();
    }
    return { gathered: [...byDocument.values()], through };
  }

  async #withoutRecorded(gathered: readonly Gathered[]): Promise<Gathered[]> {
    const { store } = this.#parts;
    const rest: Gathered[] = [];
    for (const { name, incarnation, attributions } of gathered) {
      await nextTurn();
      await store.syncs.synced();
      if (this.#isStopped) break;
      const missing = missingIn(store, ledgerName(name, incarnation), attributions);
      if (missing.length > 0) rest.push({ name, incarnation, attributions: missing });
    }
    return rest;
  }

  /** A ledger that stays unwritable is reported and `skipped`, so that it holds up no other work. */
  async write({ name, incarnation, attributions }: Gathered): Promise<"done" | "postponed" | "skipped"> {
    const { store, handles, problems } = this.#parts;
    const isErased = (): boolean => eraOf(incarnationOf(store, name)) !== eraOf(incarnation);
    if (isErased()) return "done";
    const clocks = await this.#ledgers.append(ledgerName(name, incarnation), attributions);
    if (!this.#isStopped) this.#pruner.appended(name, clocks);
    if (clocks !== undefined) return "done";
    if (this.#isStopped || store.full || handles.refusal() !== undefined) return "postponed";
    if (isErased()) return "done";
    problems.report(
      "authors",
      `the author records of ${JSON.stringify(name)} are too large or quarantined`,
      PROBLEM_MS,
    );
    return "skipped";
  }
}
