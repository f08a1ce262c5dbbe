/**
 * Finishes deletions, renames and erasures on this peer, whichever peer started them. It is a handler of the queue of
 * names: it asks `plan.ts` what remains to be done for a name, and does it.
 */
import { YarrowError, lastErasure } from "@yarrow/protocol";
import type { Incarnation } from "@yarrow/protocol";
import { isReservedName } from "@yarrow/replica";
import type { ArrivalSequence, DocumentRow } from "@yarrow/replica";
import { nextTurn } from "../../base/time/background.ts";
import { Cache } from "../../base/caches/cache.ts";
import { performance } from "../../base/time/performance.ts";
import type { AuthorRecorder } from "../authors/index.ts";
import { NameLocks } from "../../base/concurrency/name-locks.ts";
import { LINEAGE_PREFIX, ownerKeyOf } from "../../companions/records.ts";
import { homeKeyOf } from "../../companions/stored-file.ts";
import type { Kernel } from "../../documents/kernel.ts";
import type { Change, DueNames, Handler, Work } from "../../engine/name-queue.ts";
import type { RunTask } from "../../engine/tasks.ts";
import type { LogMark } from "../../store/metadata/log-mark.ts";
import { hasMoved } from "./plan-late-files.ts";
import { isSmallPlan } from "./plan-size.ts";
import { plan as planNow } from "./plan.ts";
import type { TASKS } from "./plan.ts";
import type { Plan, Progress } from "./planning.ts";

/** How long edits wait for the record of a rename, whose peer may have been lost, before they are kept as a version. */
const OVERDUE_MS = 3_600_000;
/** How long work that is not about edits waits for missing records. A record that arrives later starts it again. */
const WAIT_MAX_MS = 600_000;
/** Plans per attempt. The largest set of versions needs about twenty. */
const ROUNDS_MAX = 64;
/** Names with large plans whose progress is remembered. Beyond it, their content is read again. */
const LARGE_NAMES_MAX = 256;

export interface FinisherParts extends Pick<
  Kernel,
  "store" | "writer" | "queue" | "tasks" | "committed" | "assertOpen"
> {
  readonly authors: AuthorRecorder;
  /** Removes an incarnation from this peer's disk and archive. */
  readonly purge: (name: string, incarnation: Incarnation) => Promise<void>;
}

export class Finisher implements Handler {
  readonly mark: LogMark;
  readonly #parts: FinisherParts;
  readonly #plan: RunTask<typeof TASKS>;
  readonly #due: DueNames;
  readonly #editsDoneThrough = new Cache<string, ArrivalSequence>({
    sizeMax: LARGE_NAMES_MAX,
    lifetimeMs: WAIT_MAX_MS,
  });
  readonly #copying = new NameLocks();
  /** When attributions were last copied to a name, on the monotonic clock. */
  readonly #copiedAtMs = new Cache<string, number>({ sizeMax: LARGE_NAMES_MAX, lifetimeMs: WAIT_MAX_MS });
  #hasRecords: boolean;
  #lastLarge: Promise<unknown> = Promise.resolve();

  constructor(parts: FinisherParts) {
    this.#parts = parts;
    this.mark = parts.store.lineageMark;
    this.#plan = parts.tasks.of("lineage");
    this.#due = parts.queue.register("lineage", this);
    this.#hasRecords = this.#exists(LINEAGE_PREFIX);
  }

  dueAfter({ name, kind }: Change): string[] {
    if (!isReservedName(name)) {
      if (kind === "ended") return this.#ifUnfinished(name);
      return kind === "settled" && this.#hasRecords ? this.#ifRelated(this.#parts.store.readDocument(name)) : [];
    }
    const homeKey = homeKeyOf(name);
    if (homeKey !== undefined) {
      // A part of a file may arrive after its document was erased or moved.
      const home = this.#parts.store.readDocumentByKey(homeKey);
      return home !== undefined && (lastErasure(home.incarnation) > 0 || hasMoved(home))
        ? [home.name]
        : this.#ifRelated(home);
    }
    if (!name.startsWith(LINEAGE_PREFIX)) return this.#hasRecords ? this.#ifRelated(this.#ownerOf(name)) : [];
    this.#hasRecords = true;
    // A record can arrive before its document, and then waits in the queue under its own name.
    return [this.#ownerOf(name)?.name ?? name];
  }

  async handle(name: string, work: Work): Promise<boolean> {
    if (isReservedName(name)) {
      const owner = this.#parts.store.syncs.peek(() => this.#ownerOf(name));
      if (owner !== undefined) this.#due.add(owner.name, 0);
      return owner !== undefined || work.ageMs > WAIT_MAX_MS;
    }
    const plan = await this.#finish(name, work);
    // Names that were renamed in a circle depend on each other, so each is visited only once from here.
    await this.settle(plan.next.filter((next) => this.#due.after(next) === undefined));
    return !plan.waits || (plan.atRisk === undefined && work.ageMs > WAIT_MAX_MS);
  }

  /** Does the work for these names now, as far as it can be done. Errors: those of a write. */
  async settle(names: readonly string[]): Promise<void> {
    const visited = new Set(names);
    for (const name of visited) for (const next of (await this.#finish(name)).next) visited.add(next);
  }

  #ownerOf(reserved: string): DocumentRow | undefined {
    const key = ownerKeyOf(reserved);
    return key === undefined ? undefined : this.#parts.store.readDocumentByKey(key);
  }

  /**
   * The log keeps every deletion, and a peer without a stored position reads them all. One whose history has expired is
   * as good as settled.
   */
  #ifUnfinished(name: string): string[] {
    const { store } = this.#parts;
    const row = store.readDocument(name);
    if (row === undefined || lastErasure(row.incarnation) > 0) return [name];
    if (store.incarnationBefore(row.id, row.incarnation) > 0) return [name];
    return this.#hasRecords ? this.#ifRelated(row) : [];
  }

  /** A name without lineage records has no work. */
  #ifRelated(row: DocumentRow | undefined): string[] {
    return row !== undefined && this.#exists(`${LINEAGE_PREFIX}${row.key}/`) ? [row.name] : [];
  }

  #exists(prefix: string): boolean {
    return this.#parts.store.listDocuments({ prefix, limit: 1, include: "all" }).length > 0;
  }

  /** Resolves to the last plan, which has nothing left to write. */
  async #finish(name: string, work?: Work): Promise<Plan> {
    const { writer, authors, purge } = this.#parts;
    const [next, unwritable] = [new Set<string>(), new Set<string>()];
    for (let round = 0; round < ROUNDS_MAX; round++) {
      const plannedAtMs = performance.now();
      const plan = await this.#planFor(name, (work?.ageMs ?? 0) > OVERDUE_MS);
      if (work !== undefined) work.atRisk = plan.atRisk;
      for (const other of plan.next) next.add(other);
      for (const incarnation of plan.purges) await purge(name, incarnation);
      const attributions = plan.attributions.filter((gathered) => !unwritable.has(gathered.name));
      if (plan.writes.length === 0 && attributions.length === 0) {
        if (round > 0) authors.handedOn(name);
        if (plan.waits && this.#due.after(name) === undefined) this.#due.add(name, 0);
        return { ...plan, next: [...next] };
      }
      writer.check(name);
      const writes = plan.writes.map((write) =>
        writer.merge(write, { by: "peer", copies: 0 }, name).catch(unlessChanged),
      );
      const records = [...Map.groupBy(attributions, (gathered) => gathered.name)].map(([target, all]) =>
        this.#copyOnce(target, plannedAtMs, async () => {
          if ((await Promise.all(all.map((one) => authors.write(one)))).includes("skipped")) unwritable.add(target);
        }),
      );
      await Promise.all([...writes, ...records]);
    }
    throw new YarrowError("YARROW_TIMEOUT", `${name} keeps changing; this peer continues in the background`);
  }

  /**
   * The plans of several names can miss the same attributions, and a ledger would store each copy. A plan that is older
   * than another's copy therefore writes nothing, and is made again.
   */
  #copyOnce(target: string, plannedAtMs: number, copy: () => Promise<void>): Promise<void> {
    return this.#copying.hold(target, undefined, async () => {
      if ((this.#copiedAtMs.peek(target) ?? 0) > plannedAtMs) return;
      await copy();
      this.#copiedAtMs.set(target, performance.now());
    });
  }

  /** Small work is done in the next turn, so that peers hardly ever look equal while edits are still to be forwarded. */
  async #planFor(name: string, isOverdue: boolean): Promise<Plan> {
    const { store, committed, assertOpen } = this.#parts;
    await nextTurn();
    assertOpen();
    await committed();
    await store.syncs.synced();
    assertOpen();
    const progress = { isOverdue, doneThrough: this.#due.after(name) ?? 0 };
    return isSmallPlan(store, name) ? planNow(store, name, progress) : this.#planLarge(name, progress);
  }

  /** A rename needs several plans. They take turns, so that only the first reads the document's content. */
  #planLarge(name: string, { isOverdue, doneThrough }: Progress): Promise<Plan> {
    const planned = this.#lastLarge.then(async () => {
      const known = this.#editsDoneThrough.peek(name) ?? 0;
      const plan = await this.#plan("plan", name, { isOverdue, doneThrough: Math.max(doneThrough, known) });
      this.#editsDoneThrough.set(name, plan.editsDoneThrough ?? 0);
      return plan;
    });
    this.#lastLarge = planned.catch(() => undefined);
    return planned;
  }
}

/** A write whose precondition has failed is simply planned again. */
function unlessChanged(error: unknown): void {
  if (!(error instanceof YarrowError) || error.code !== "YARROW_DOCUMENT_CHANGED") throw error;
}
