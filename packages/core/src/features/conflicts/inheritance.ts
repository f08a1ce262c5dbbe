/**
 * Does the work that a promoted follower inherits: its writer may have been lost before it recorded the conflicts and the
 * authors of edits that it had already replicated. It is a handler of the queue of names, beside the searcher, so new
 * edits do not wait behind it.
 *
 * 1. No message says how far a writer has come, and one with a backlog can be hours behind. So every document that has
 *    changed since this peer became a follower is searched, the latest first. A search adds only what the ledgers lack,
 *    and they keep the ids of resolved conflicts.
 * 2. A follower cannot tell a connected editor's edit from any other, so no conflict is skipped, as after a restart.
 *    Nor is a document's first update: a follower that catches up gets it in one piece, with the edits that met in it.
 * 3. The rows are noted in the store until all work is done, so a restart begins again.
 */
import { isAlive } from "@yarrow/protocol";
import { RESERVED_PREFIX, isReservedName } from "@yarrow/replica";
import type { ArrivalSequence } from "@yarrow/replica";
import type { LogLine } from "../../base/monitoring/log.ts";
import { nextTurn } from "../../base/time/background.ts";
import type { DueNames, Handler, NameQueue, Work } from "../../engine/name-queue.ts";
import type { Followed, Inherited } from "../../store/metadata/followed-mark.ts";
import type { SqliteStore } from "../../store/sqlite-store.ts";
import type { AuthorRecorder } from "../authors/author-recorder.ts";
import { INHERITED_DOCUMENTS_MAX, INHERITED_RECENT_MS, INHERITED_ROWS_MAX } from "./limits.ts";

export interface InheritanceParts {
  readonly store: SqliteStore;
  readonly queue: NameQueue;
  readonly recorder: AuthorRecorder;
  readonly isFollower: () => boolean;
  readonly assertOpen: () => void;
  readonly options: { readonly log: (line: LogLine) => void };
}

type Search = (name: string, inherited: Inherited, work: Work) => Promise<boolean>;

/** The two tasks that are about the whole log have names that no document has. */
const SCAN = `${RESERVED_PREFIX}inherited/documents`;
const AUTHORS = `${RESERVED_PREFIX}inherited/authors`;
const ROWS_PER_READ = 1_000;

export class Inheritance implements Handler {
  readonly takesBatches: boolean = true;
  readonly #parts: InheritanceParts;
  readonly #search: Search;
  readonly #due: DueNames;
  /** The tasks and documents that are not done with the present `inherited`. */
  readonly #left = new Set<string>();
  #followed: Followed;
  /** The position before the first row from `recentMs` on. The scan sets it. */
  #recentAfter: ArrivalSequence = 0;

  constructor(parts: InheritanceParts, search: Search) {
    this.#parts = parts;
    this.#search = search;
    this.#followed = parts.store.followedMark.read();
    this.#due = parts.queue.register("conflicts", this);
  }

  /** The log position at which this peer became a follower. Undefined on a writer. */
  get followsAfter(): ArrivalSequence | undefined {
    return this.#followed.followsAfter;
  }

  get isDone(): boolean {
    return this.#left.size === 0;
  }

  /** Call it just before a writer stores the follower's role, so that one transaction has both. */
  noteDemotion(): void {
    const { store } = this.#parts;
    this.#note({ followsAfter: store.syncs.peek(() => store.lastSequence()) });
  }

  /** See {@link DueNames.finish}. */
  async finish(names: Parameters<DueNames["finish"]>[0]): Promise<void> {
    if (this.isDone) return;
    await this.#due.finish([SCAN]);
    await this.#due.finish(names);
  }

  dueAfter(): string[] {
    return [];
  }

  unfinished(): string[] {
    const { followsAfter } = this.#followed;
    if (!this.#parts.isFollower() && followsAfter !== undefined) this.#inherit(followsAfter);
    // A follower by its configuration, or of an earlier release, may have received any row in that role.
    else if (this.#parts.isFollower() && followsAfter === undefined) this.#note({ followsAfter: 0 });
    if (this.#followed.inherited === undefined) return [];
    this.#left.add(SCAN);
    return [SCAN];
  }

  async handle(name: string, work: Work): Promise<boolean> {
    const { inherited } = this.#followed;
    if (inherited === undefined) return true;
    if (!(await this.#do(name, inherited, work))) return false;
    // After another promotion, the work is due again.
    if (this.#followed.inherited !== inherited) return true;
    this.#left.delete(name);
    if (this.isDone) this.#note({ inherited: undefined });
    return true;
  }

  #do(name: string, inherited: Inherited, work: Work): Promise<boolean> {
    if (name === SCAN) return this.#scan(inherited).then(() => true);
    if (name === AUTHORS) return this.#parts.recorder.recordInherited(this.#recentAfter, inherited.through);
    return this.#search(name, { ...inherited, after: work.after }, work);
  }

  #note(change: Partial<Followed>): void {
    this.#followed = { ...this.#followed, ...change };
    this.#parts.store.followedMark.write(this.#followed);
  }

  #inherit(after: ArrivalSequence): void {
    const { store, options } = this.#parts;
    const through = store.lastSequence();
    if (through <= after) return this.#note({ followsAfter: undefined });
    const recentMs = Math.max(0, Math.floor(store.lastArrivalMs()) - INHERITED_RECENT_MS);
    if (store.prunedThrough() > after) {
      const expiredMs = store.prunedThroughMs();
      const message = "some history has expired; only later edits are searched for the former writer's conflicts";
      const fields = { since: new Date(expiredMs).toISOString() };
      options.log({ level: expiredMs < recentMs ? "info" : "warn", message, fields });
    }
    const earlier = this.#followed.inherited ?? { after, recentMs };
    const inherited = {
      after: Math.min(after, earlier.after),
      through,
      recentMs: Math.min(recentMs, earlier.recentMs),
    };
    this.#note({ followsAfter: undefined, inherited });
  }

  async #scan(inherited: Inherited): Promise<void> {
    const { store, assertOpen, options } = this.#parts;
    const { through, recentMs } = inherited;
    const after = Math.max(inherited.after, through - INHERITED_ROWS_MAX);
    /** When each document last changed, in that order. */
    const changedMs = new Map<string, number>();
    const oldest = changedMs.entries();
    let omittedMs: number | undefined;
    this.#recentAfter = after;
    for (let position = after; position < through; await nextTurn()) {
      await store.syncs.synced();
      assertOpen();
      const rows = store.listArrivals(position, ROWS_PER_READ);
      if (position === after && after > inherited.after) omittedMs = rows[0]?.arrivedMs;
      for (const { name, incarnation, sequence, arrivedMs } of rows) {
        if (arrivedMs < recentMs) this.#recentAfter = sequence;
        if (sequence > through || !isAlive(incarnation) || isReservedName(name)) continue;
        changedMs.delete(name);
        changedMs.set(name, arrivedMs);
        if (changedMs.size <= INHERITED_DOCUMENTS_MAX) continue;
        const [omitted, atMs] = oldest.next().value!;
        changedMs.delete(omitted);
        omittedMs = atMs;
      }
      position = rows.at(-1)?.sequence ?? through;
    }
    if (omittedMs !== undefined) {
      const message = "too many documents have changed; only the latest are searched for the former writer's conflicts";
      const fields = { since: new Date(omittedMs).toISOString() };
      options.log({ level: omittedMs < recentMs ? "info" : "warn", message, fields });
    }
    for (const name of [AUTHORS, ...[...changedMs.keys()].reverse()]) {
      this.#left.add(name);
      this.#due.add(name, after);
    }
  }
}
