/**
 * Erases the companions of erased documents. Every writer does this for itself, because the peer that started the
 * erasure may not have had all companions, or may run a release that does not know them.
 *
 * It looks for them when an erasure or a new companion arrives, and after a start, a promotion or a failure.
 */
import { setImmediate as nextTurn } from "node:timers/promises";
import { lastErasure } from "@yarrow/protocol";
import { isReservedName } from "@yarrow/replica";
import type { DocumentRow, Fact } from "@yarrow/replica";
import type { SqliteStore } from "../store/sqlite-store.ts";
import { COMPANION_PREFIX, eraOf, familyOf, parseCompanion } from "./names.ts";
import { incarnationOf } from "./read-stored.ts";
import { listAll } from "./records.ts";

const RETRY_MS = 5_000;

export class CompanionEraser {
  readonly #store: SqliteStore;
  readonly #erase: (companion: string) => Promise<void>;
  /** The owners that are still to be checked. */
  readonly #due = new Set<string>();
  #isRunning = false;
  #isClosed = false;
  #retry: NodeJS.Timeout | undefined;

  /** `erase` must resolve without doing anything on a follower, which gets the erasure from a writer. */
  constructor(store: SqliteStore, erase: (companion: string) => Promise<void>) {
    this.#store = store;
    this.#erase = erase;
  }

  checkAll(): void {
    if (this.#store.listDocuments({ prefix: COMPANION_PREFIX, limit: 1, include: "all" }).length === 0) return;
    for (const name of this.#store.listErased()) this.#check(name);
  }

  observe(fact: Fact): void {
    if (fact.kind === "erased") this.#check(fact.name);
    else if (fact.kind === "role" && fact.role === "writer") this.checkAll();
    else if (fact.kind === "reserved-created") {
      const companion = parseCompanion(fact.name);
      const owner = companion && this.#store.readDocumentByKey(companion.key);
      if (owner !== undefined && companion!.era < eraOf(owner.incarnation)) this.#check(owner.name);
    }
  }

  /** The companions from before the document's last erasure, whether or not they have been erased yet. */
  outdated(name: string): DocumentRow[] {
    const era = eraOf(incarnationOf(this.#store, name));
    return this.#store
      .listDocuments({ prefix: familyOf(name), limit: Number.MAX_SAFE_INTEGER, include: "all" })
      .filter((row) => row.incarnation > 0 && (parseCompanion(row.name)?.era ?? era) < era);
  }

  /** The companions that have been erased, whatever their era. */
  erased(name: string): DocumentRow[] {
    return listAll(this.#store, familyOf(name)).filter(({ incarnation }) => lastErasure(incarnation) > 0);
  }

  async eraseOutdated(name: string): Promise<void> {
    const left = this.outdated(name).filter(({ incarnation }) => incarnation !== lastErasure(incarnation));
    await Promise.all(left.map((row) => this.#erase(row.name)));
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#retry);
  }

  #check(name: string): void {
    if (isReservedName(name)) return;
    this.#due.add(name);
    if (!this.#isRunning) void this.#run();
  }

  async #run(): Promise<void> {
    this.#isRunning = true;
    clearTimeout(this.#retry);
    const failed: string[] = [];
    for (const name of this.#due) {
      await nextTurn();
      if (this.#isClosed) return;
      this.#due.delete(name);
      // The engine reports the cause, such as a full disk.
      await this.eraseOutdated(name).catch(() => failed.push(name));
    }
    this.#isRunning = false;
    for (const name of failed) this.#due.add(name);
    if (failed.length > 0 && !this.#isClosed) this.#retry = setTimeout(() => void this.#run(), RETRY_MS).unref();
  }
}
