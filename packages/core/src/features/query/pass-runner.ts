/** One peer's share of the projection thread. It follows the replica's database and writes its `query.db`. */
import { performance } from "node:perf_hooks";
import { getHeapStatistics } from "node:v8";
import type { ArrivalSequence } from "@yarrow/replica";
import Database from "better-sqlite3";
import { THOROUGH_COLLECTION } from "../../base/memory/idle-gc.ts";
import { SpaceCaches } from "../../base/caches/space-caches.ts";
import { ServedNames } from "../../scopes/served-names.ts";
import type { Tenant } from "../../base/threads/shared-thread.ts";
import type { Touch } from "./index-demand.ts";
import { OpenDocuments } from "./open-documents.ts";
import { PassPlanner } from "./pass-planner.ts";
import type { Demand } from "./pass-planner.ts";
import { shrinkProjection, wipeProjection } from "./projection-cleanup.ts";
import type { Cleanup, Interlude } from "./projection-cleanup.ts";
import type { ProjectionCommand, ProjectionReport, ProjectionSetup } from "./projection-message.ts";
import { ProjectionTable, removeProjection } from "./projection-table.ts";
import { Projector } from "./projector.ts";
import { PROJECTION_PAUSED_HEAP_BYTES_MAX, READER_POLL_MS } from "./query-limits.ts";
import type { TextIndex } from "./text-indexes.ts";
import { takeDamaged } from "../../store/damage/found-damage.ts";
import { ReplicaSource } from "../../store/connections/snapshots.ts";

export type ProjectionTenant = Tenant<ProjectionSetup, ProjectionCommand, ProjectionReport>;

/**
 * Runs one peer's passes, and the steps of its cleanups. Each takes its own event loop turn, so that commands and other
 * peers get theirs in between. A command that arrives during a cleanup either leaves the file alone or abandons the cleanup,
 * which then begins again.
 */
export class PassRunner {
  readonly #tenant: ProjectionTenant;
  readonly #source: ReplicaSource;
  readonly #caches = new SpaceCaches();
  readonly #documents = new OpenDocuments(this.#caches);
  readonly #textIndexes: TextIndex[];
  readonly #planner = new PassPlanner();
  /** The touched documents that the next pass projects, and the number of the last touch. */
  readonly #touched = new Set<string>();
  #lastTouch = 0;
  /** The end of the log at the last request to scrub or shrink. Neither begins before all of it is projected. */
  #cleansAfter: ArrivalSequence = 0;
  #table: ProjectionTable | undefined;
  #projector: Projector | undefined;
  #build: number;
  #names: ServedNames;
  #scheduled: NodeJS.Immediate | undefined;
  #nextPoll: NodeJS.Timeout | undefined;
  /** The requested cleanups that have not finished. */
  readonly #requested = new Set<"wipe" | "shrink">();
  #cleanup: Cleanup | undefined;
  /** What the cleanup allows before its next step. */
  #interlude: Interlude = "pass";
  /** Set while paused: whether a pass is due. */
  #paused: { isDue: boolean } | undefined;
  #fail: (error: unknown) => void = () => undefined;

  constructor(tenant: ProjectionTenant) {
    this.#tenant = tenant;
    this.#source = new ReplicaSource(tenant.setup.folder);
    this.#textIndexes = [...tenant.setup.textIndexes];
    this.#build = tenant.setup.build;
    this.#names = new ServedNames(tenant.setup.scope);
  }

  /** Resolves when the peer leaves, and rejects at the first failure. A damaged index is deleted, to be rebuilt. */
  async run(): Promise<void> {
    try {
      await new Promise((resolve, reject) => {
        this.#fail = reject;
        this.#tenant.signal.addEventListener("abort", resolve);
        this.#tenant.onCommand((command) => this.#attempt(() => this.#obey(command)));
      });
    } catch (error) {
      if (!(error instanceof Database.SqliteError)) throw error;
      this.#closeTable();
      if (isDamage(error.code)) removeProjection(this.#tenant.setup.folder);
      throw new Error(`${error.code}: ${error.message}`, { cause: error });
    } finally {
      this.#caches.close();
      clearImmediate(this.#scheduled);
      clearTimeout(this.#nextPoll);
      this.#abandonCleanup();
      this.#closeTable();
      this.#source.close();
    }
  }

  #obey(command: ProjectionCommand): void {
    // A pass that is already scheduled runs first, so that one pause after another cannot starve the index.
    if (command.kind === "pause") return void setImmediate(() => this.#attempt(() => this.#pause()));
    if (command.kind === "resume") return this.#resume();
    if (command.kind === "discard") {
      this.#abandonCleanup();
      this.#closeTable();
      return removeProjection(this.#tenant.setup.folder);
    }
    if (command.kind === "rebuild") {
      this.#abandonCleanup();
      this.#build = command.build;
      this.#names = new ServedNames(command.scope);
      this.#projector = undefined;
      this.#opened().clear();
    } else if (command.kind === "fill") this.#textIndexes.push(command.index);
    else if (command.kind === "follow") this.#follow(command.touched, command.demand);
    else this.#request(command.kind);
    this.#schedule();
  }

  #follow(touched: readonly Touch[], demand: Demand): void {
    for (const [name, number] of touched.filter(([, each]) => each > this.#lastTouch)) {
      this.#touched.add(name);
      this.#lastTouch = Math.max(this.#lastTouch, number);
    }
    this.#planner.demand(demand);
  }

  #request(cleanup: "wipe" | "shrink"): void {
    // A scrubbing that has begun would miss the latest erasure.
    if (cleanup === "wipe") this.#abandonCleanup();
    this.#requested.add(cleanup);
    this.#cleansAfter = this.#source.lastSequence();
    this.#planner.hurry(this.#cleansAfter);
  }

  #schedule(): void {
    this.#scheduled ??= setImmediate(() => {
      this.#scheduled = undefined;
      if (this.#paused !== undefined) this.#paused.isDue = true;
      else this.#attempt(() => (this.#interlude === "pass" ? this.#pass() : this.#clean()));
    });
  }

  #pause(): void {
    this.#paused = { isDue: false };
    if (getHeapStatistics().total_physical_size > PROJECTION_PAUSED_HEAP_BYTES_MAX) {
      this.#documents.clear();
      globalThis.gc?.(THOROUGH_COLLECTION);
    }
    this.#tenant.report({ kind: "paused" });
  }

  #resume(): void {
    if (this.#paused?.isDue === true) this.#schedule();
    this.#paused = undefined;
  }

  #pass(): void {
    const started = performance.now();
    const projector = this.#opened();
    const table = this.#table!;
    for (const name of this.#touched) projector.touch(name);
    this.#touched.clear();
    const { position, more, ...progress } = projector.pass(this.#planner);
    const isFilling = projector.fill(this.#textIndexes);
    const { sequence, sweptThrough } = position;
    this.#tenant.report({
      kind: "progress",
      ...progress,
      build: this.#build,
      sequence,
      lastTouch: this.#lastTouch,
      damaged: takeDamaged(),
      ms: performance.now() - started,
      sweptThrough,
      unfilled: table.textIndexes.unfilled,
      done: !more,
    });
    if (more || isFilling) this.#schedule();
    if (sweptThrough === undefined && sequence >= this.#cleansAfter) this.#cleanup ??= this.#dueCleanup(table);
    this.#clean();
  }

  #dueCleanup(table: ProjectionTable): Cleanup | undefined {
    if (this.#requested.has("wipe")) return this.#wipe(table);
    return this.#requested.has("shrink") ? this.#shrink(table) : undefined;
  }

  *#wipe(table: ProjectionTable): Cleanup {
    yield* wipeProjection(this.#tenant.setup.folder, table, () => this.#closeTable());
    this.#opened();
    this.#requested.delete("wipe");
    this.#tenant.report({ kind: "wiped" });
  }

  *#shrink(table: ProjectionTable): Cleanup {
    const failure = yield* shrinkProjection(table);
    this.#requested.delete("shrink");
    this.#tenant.report({ kind: "shrunk", failure });
  }

  /** Takes one step of the cleanup, if there is one. */
  #clean(): void {
    if (this.#cleanup === undefined) return;
    const step = this.#cleanup.next();
    if (step.done === true) this.#cleanup = undefined;
    this.#interlude = step.done === true ? "pass" : step.value;
    clearTimeout(this.#nextPoll);
    if (this.#interlude === "wait") this.#nextPoll = setTimeout(() => this.#schedule(), READER_POLL_MS);
    else this.#schedule();
  }

  #abandonCleanup(): void {
    this.#cleanup?.return();
    this.#cleanup = undefined;
    this.#interlude = "pass";
  }

  #opened(): Projector {
    const { folder, indexes, unreadable, working } = this.#tenant.setup;
    const announce = (id: number): void => void Atomics.store(working, 0, id);
    if (this.#table === undefined) {
      this.#table = new ProjectionTable(folder);
      this.#table.requireIndexes(indexes);
    }
    return (this.#projector ??= new Projector(
      this.#source,
      this.#table,
      unreadable,
      announce,
      this.#documents,
      this.#names,
    ));
  }

  /** The next pass reopens the table. */
  #closeTable(): void {
    this.#documents.clear();
    this.#table?.close();
    this.#table = undefined;
    this.#projector = undefined;
  }

  #attempt(act: () => void): void {
    try {
      act();
    } catch (error) {
      this.#fail(error);
    }
  }
}

function isDamage(code: string): boolean {
  return /^SQLITE_(CORRUPT|NOTADB|IOERR_READ|CONSTRAINT)/.test(code);
}
