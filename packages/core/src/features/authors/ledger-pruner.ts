/**
 * Shrinks ledgers in the background; see `plan-pruning.ts`. It is a handler of the queue of names.
 *
 * A ledger is examined when this process first writes to it, whenever it has written up to half as much as the ledger
 * holds, and after a rename or deletion. The work is therefore proportional to what is written. Nothing is lost if an
 * attempt fails or the peer stops, so there is no retry and no stored position.
 */
import { YarrowError, isAlive } from "@yarrow/protocol";
import { isReservedName } from "@yarrow/replica";
import type { Compacted } from "@yarrow/replica";
import { nextTurn } from "../../base/time/background.ts";
import { COMPANION_PREFIX, parseCompanion } from "../../companions/names.ts";
import { incarnationOf } from "../../documents/reader.ts";
import type { NamedIncarnation } from "../../companions/records.ts";
import type { Kernel } from "../../documents/kernel.ts";
import type { Change, DueNames, Handler } from "../../engine/name-queue.ts";
import type { Requests } from "../../engine/requests.ts";
import type { RunTask } from "../../engine/tasks.ts";
import type { SqliteStore } from "../../store/sqlite-store.ts";
import { ledgerName } from "./attributions.ts";
import type { LedgerWriter } from "./ledger-writer.ts";
import type { Pruning } from "./plan-pruning.ts";
import type { Span } from "./spans.ts";

/** A smaller ledger is not worth a job in the worker thread. */
const PRUNE_BYTES_MIN = 8 * 1024;
/** The most that a peer writes to a ledger between two examinations. */
const PRUNE_STEP_BYTES_MAX = 1024 * 1024;
/** The pause before an examination, so that the steps of one rename share it. */
const PRUNE_DELAY_MS = 500;
/** Before this one, no stay under a name lies between two others. */
const THIRD_INCARNATION = 5;
/** Companions that are listed in one turn of the event loop. */
const ROWS_PER_READ = 1_000;

export type PrunerParts = Pick<Kernel, "store" | "queue" | "tasks" | "requests">;

export class LedgerPruner implements Handler {
  readonly delayMs: number = PRUNE_DELAY_MS;
  readonly #store: SqliteStore;
  readonly #requests: Requests;
  readonly #ledgers: LedgerWriter;
  readonly #isRecording: () => boolean;
  readonly #run: RunTask<{ planPruning: (folder: string, name: string) => Pruning | undefined }>;
  readonly #due: DueNames;

  constructor({ store, queue, tasks, requests }: PrunerParts, ledgers: LedgerWriter, isRecording: () => boolean) {
    this.#store = store;
    this.#requests = requests;
    this.#ledgers = ledgers;
    this.#isRecording = isRecording;
    this.#run = tasks.of("versions");
    this.#due = queue.register("authors", this);
  }

  /** `clocks` are those of this process's edit of the document's ledger, or undefined if the edit was refused. */
  appended(name: string, clocks: Span | undefined): void {
    const { bytes, headBytes } = this.#sizeOf(name);
    if (bytes < PRUNE_BYTES_MIN && (clocks?.to ?? 0) < PRUNE_BYTES_MIN) return;
    // A power of two, so that the multiples do not move with every snapshot.
    const half = 2 ** Math.floor(Math.log2(headBytes / 2));
    const step = Math.min(PRUNE_STEP_BYTES_MAX, Math.max(PRUNE_BYTES_MIN, half));
    if (clocks === undefined || clocks.from === 0 || Math.floor(clocks.from / step) < Math.floor(clocks.to / step))
      this.#add(name);
  }

  dueAfter({ name, kind }: Change): string[] {
    const hasEnded = (kind === "ended" || kind === "settled") && !isReservedName(name);
    if (!hasEnded || !this.#isWorthPruning(name)) return [];
    // A new document under the name makes no record obsolete.
    return kind === "settled" && isAlive(incarnationOf(this.#store, name)) ? [] : [name];
  }

  /** The document's attributions or versions have been copied to its new names, and may now be obsolete here. */
  handedOn(name: string): void {
    if (this.#isWorthPruning(name)) this.#add(name);
  }

  /** Drops the copies from the document's previous stay under this name, whatever their size. */
  async returned({ name, incarnation }: NamedIncarnation): Promise<void> {
    if (incarnation < THIRD_INCARNATION || !this.#isRecording() || this.#sizeOf(name).bytes === 0) return;
    await this.handle(name);
    const names = [ledgerName(name, incarnation)];
    await this.#requests.ask<Compacted>((request) => ({ type: "compact", request, names }));
  }

  async handle(name: string): Promise<boolean> {
    try {
      const pruning = await this.#run("planPruning", name);
      if (pruning !== undefined) await this.#ledgers.prune(pruning);
    } catch (error) {
      if (!(error instanceof YarrowError)) throw error;
    }
    return true;
  }

  /** Does the work that is due for these documents now. Undefined if there is none. Never rejects. */
  finish(names: readonly string[]): Promise<void> | undefined {
    const due = names.filter((name) => this.#due.after(name) !== undefined);
    return due.length === 0 ? undefined : this.#due.finish(due);
  }

  /** Examines every large ledger, including those that are no longer written. */
  async pruneAll(): Promise<void> {
    const store = this.#store;
    for (let after: string | undefined = COMPANION_PREFIX; after !== undefined;) {
      await store.syncs.synced();
      if (!this.#isRecording()) return;
      const rows = store.listDocuments({ prefix: COMPANION_PREFIX, after, limit: ROWS_PER_READ, include: "alive" });
      const owners = rows.flatMap(({ name, headBytes, tailBytes }) => {
        const key = headBytes + tailBytes < PRUNE_BYTES_MIN ? undefined : parseCompanion(name)?.key;
        const owner = key === undefined ? undefined : store.readDocumentByKey(key);
        return owner !== undefined && name === ledgerName(owner.name, owner.incarnation) ? owner.name : [];
      });
      for (const owner of owners) await this.handle(owner);
      after = rows.at(-1)?.name;
      await nextTurn();
    }
  }

  #add(name: string): void {
    const after = this.#store.syncs.peek(() => this.#store.lastSequence());
    this.#due.add(name, after);
  }

  #isWorthPruning(name: string): boolean {
    return this.#isRecording() && this.#sizeOf(name).bytes >= PRUNE_BYTES_MIN;
  }

  #sizeOf(name: string): { readonly bytes: number; readonly headBytes: number } {
    const store = this.#store;
    const ledger = store.syncs.peek(() => store.readDocument(ledgerName(name, incarnationOf(store, name))));
    const { headBytes = 0, tailBytes = 0 } = ledger ?? {};
    return { bytes: headBytes + tailBytes, headBytes };
  }
}
