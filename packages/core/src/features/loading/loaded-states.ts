/**
 * Imports loaded content, and remembers which log rows came from it, so that consumers can tell a load from an edit. It
 * is kept in memory: a forgotten load is reported like an edit, which is the safe mistake.
 */
import { YarrowError } from "@yarrow/protocol";
import type { ArrivalSequence, DocumentRow } from "@yarrow/replica";
import { Cache } from "../../base/caches/cache.ts";
import type { LogLine } from "../../base/monitoring/log.ts";
import type { StateWrite, Writer } from "../../documents/writer.ts";
import type { SqliteStore } from "../../store/sqlite-store.ts";
import { LOADS_REMEMBERED_MAX } from "./load-limits.ts";

/** A document's log rows in `(after, through]` hold nothing but loaded content. `after` is 0 if there was none before. */
interface Span {
  readonly after: ArrivalSequence;
  readonly through: ArrivalSequence;
  /** The state at `through` has been reported again, because the application lacked some of it. */
  readonly isBehind?: true;
}

export class LoadedStates {
  readonly #store: SqliteStore;
  readonly #writer: Writer;
  readonly #log: (line: LogLine) => void;
  /** By name. It shares no budget, because another space's loads would then change the events of this one. */
  readonly #spans = new Cache<string, Span>({ sizeMax: LOADS_REMEMBERED_MAX });

  constructor(store: SqliteStore, writer: Writer, log: (line: LogLine) => void) {
    this.#store = store;
    this.#writer = writer;
    this.#log = log;
  }

  /** Merges a state as replication would. Resolves to false if the name has a later or an unrelated state. */
  async import(state: StateWrite): Promise<boolean> {
    const before = this.#read(state.name)?.lastSequence ?? 0;
    try {
      // The application has the content, so there is no need to wait for other peers.
      const { outcome } = await this.#writer.merge(
        { ...state, isLoaded: true },
        { by: "peer", force: false, copies: 0 },
      );
      if (outcome === "merged" && state.update?.length) this.#noteImport(state.name, before);
      if (outcome === "merged" && state.waiting !== undefined) this.#logGap(state.name, state.waiting);
      return outcome === "merged";
    } catch (error) {
      if (error instanceof YarrowError && error.code === "YARROW_DOCUMENT_EXISTS") return false;
      throw error;
    }
  }

  /** The names of the latest loads, the latest first. */
  latest(count: number): string[] {
    return [...this.#spans.keys()].slice(-count).reverse();
  }

  /** Whether only loads have changed the document after the log row `since`. */
  isOnlyLoaded({ name, lastSequence }: DocumentRow, since: ArrivalSequence): boolean {
    const span = this.#spans.peek(name);
    return span?.through === lastSequence && span.after <= Math.max(since, 0);
  }

  /** Returns true once per state, so an application that never stores the bytes gets no event for every open. */
  markBehind(name: string): boolean {
    const through = this.#read(name)?.lastSequence;
    const span = this.#spans.peek(name);
    if (through === undefined || (span?.through === through && span.isBehind)) return false;
    this.#spans.set(name, { after: span?.through === through ? span.after : through, through, isBehind: true });
    return true;
  }

  #logGap(name: string, waiting: Uint8Array): void {
    this.#log({
      level: "warn",
      message: "a loaded document has a gap; the edits behind it stay pending until the missing update arrives",
      fields: { name, pendingBytes: waiting.length },
    });
  }

  #read(name: string): DocumentRow | undefined {
    return this.#store.syncs.peek(() => this.#store.readDocument(name));
  }

  /** An edit can share the import's log row or follow it, and the import adds no row if its content is known. */
  #noteImport(name: string, before: ArrivalSequence): void {
    const row = this.#read(name);
    if (row === undefined || row.lastSequence === before) return;
    const rows = this.#store.syncs.peek(() => this.#store.readLogBefore(row.id, row.lastSequence + 1, 2));
    const [segment, ...others] = rows
      .filter(({ sequence }) => sequence > before)
      .flatMap(({ segments = [] }) => segments);
    if (segment?.source !== "repair" || others.length > 0) return;
    const span = this.#spans.peek(name);
    this.#spans.set(name, { after: span?.through === before ? span.after : before, through: row.lastSequence });
  }
}
