/**
 * Keeps documents and their rows equal. Every path reads the row first, and writes only over the revision that it read.
 *
 * Invariants
 * 1. A row's content is overwritten only if the document has it, or a version has it, or it is a template.
 * 2. A row that is refused or cannot be read changes nothing.
 * 3. A state is stored only while its incarnation is the current one at this peer.
 */
import { isAlive, lastDeletion, lastEnded, lastErasure, YarrowError } from "@yarrow/protocol";
import type { DocumentRow } from "@yarrow/replica";
import type { ResetResult } from "../../api/load.ts";
import { atMost } from "../../base/concurrency/at-most.ts";
import { messageOf } from "../../base/errors/error-message.ts";
import type { NamedIncarnation } from "../../companions/records.ts";
import { isAbsenceRecorded } from "../../companions/row-marks.ts";
import type { Kernel } from "../../documents/kernel.ts";
import { UNMERGED_LABEL, isRefusal, withWaiting } from "../loading/index.ts";
import type { FilledRow, FirstLoad, Row, Storing } from "../loading/index.ts";
import { RELOAD_WAIT_MS, STORE_TRIES_MAX } from "../loading/load-limits.ts";
import { isLateStore } from "./ended-rows.ts";
import { recordAbsence, settleDeletion, waitUntilAbsenceIsShared, unlessRefused } from "./row-deletions.ts";
import { judgeRow } from "./row-judge.ts";
import type { Attempt, Occasion, RowParts } from "./row-parts.ts";
import { applyRow, keepRow, noContent } from "./row-rewrites.ts";
import { notStored } from "./row-writer.ts";
import type { RowWriter } from "./row-writer.ts";

export interface RowKeeperParts extends Pick<Kernel, "closing">, RowParts {
  /** Has the consumer group store the document. */
  readonly onBehind: (name: string) => void;
}

interface Store extends Occasion {
  /** The renamed documents whose rows wait for this store. Two documents that swap their names wait for each other. */
  readonly waiting?: readonly string[];
}

/** How a row may have all of its document: as a Yjs state that a peer or another server has stored, or as equal content. */
type Likeness = "own state" | "state" | "content";

const UNCERTAIN_LABEL = "The application's row before the first store";
const RENAMED_LABEL = "The application's row under the document's former name";

export class RowKeeper implements Storing {
  readonly #parts: RowKeeperParts;

  constructor(parts: RowKeeperParts) {
    this.#parts = parts;
  }

  /** Resolves when the row has the document's current state or deletion. Errors: YARROW_LOAD_REFUSED, and any failure. */
  async store(name: string, occasion: Store): Promise<void> {
    await this.#repeat(name, async (document) => {
      if (!isAlive(document.incarnation)) return this.#storeDeletion(document, occasion);
      const row = await this.#read(document, occasion.signal);
      return row === undefined ? "changed" : this.#storeLiving(document, row, occasion);
    });
  }

  /** Whether the row may have content that this process stored after a deletion. No other peer would remove that. */
  mayHaveStoredLate(name: string): boolean {
    const parts = this.#parts;
    const document = { name, incarnation: parts.incarnationOf(name) };
    return parts.store.syncs.peek(() => isLateStore(parts, document));
  }

  /** Stores outside the group's deliveries. */
  async flush(name: string, signal: AbortSignal): Promise<void> {
    const { memory, onBehind } = this.#parts;
    const before = memory.lastStore(name);
    await this.store(name, { editors: [], signal });
    const after = memory.lastStore(name);
    // The row may have been empty after an erasure elsewhere. The group repeats that only if it knows of this store.
    if (after !== before && after !== undefined && after.beganOn !== "content") onBehind(name);
    await waitUntilAbsenceIsShared(this.#parts, name, signal);
  }

  /** Applies what the row brings, and leaves storing to the consumer group, so that the user waits for less. */
  async open(name: string, signal: AbortSignal): Promise<void> {
    const occasion = { editors: [], signal };
    await this.#repeat(name, async (document) => {
      if (!isAlive(document.incarnation)) return "done";
      const row = await this.#read(document, signal);
      if (row === undefined) return "changed";
      const outcome = await this.#openRow(document, row, occasion).catch(() => "behind" as const);
      // The group also retries a failure, and reports it.
      if (outcome === "behind") this.#parts.onBehind(name);
      return outcome === "changed" ? outcome : "done";
    });
  }

  async claim({ name, incarnation, row, isLastTry }: FirstLoad, create: () => Promise<boolean>): Promise<boolean> {
    const { memory, run, closing } = this.#parts;
    const rows = this.#rows(name);
    const occasion = { editors: [], loaded: true, signal: closing } as const;
    if (this.#hasErasedIds(name, row)) {
      // With its own ids, the row would admit tabs that still have the erased content.
      const result = await applyRow(this.#parts, { name, incarnation: lastDeletion(incarnation) }, row, occasion);
      if (result === "changed" && isLastTry) throw keepsChanging(name);
      return result !== "changed";
    }
    const writing = rows.write(name, row, withWaiting(row.state), occasion).then(
      (revision) => (revision === undefined ? ("changed" as const) : { revision }),
      () => "failed" as const,
    );
    await atMost(RELOAD_WAIT_MS, writing);
    const written = await Promise.race([writing, Promise.resolve("late" as const)]);
    if (written === "changed" && !isLastTry) return false;
    const document = { name, incarnation };
    if (typeof written === "object") {
      if (await create()) await memory.replaced(document, row, written.revision, row.state.update);
      return true;
    }
    const content = await run("hashContent", name, row.state.update);
    if (await create()) await memory.loaded(document, row, content, row.state.update);
    return true;
  }

  /** See `Peer.reset`. */
  async reset(name: string, signal: AbortSignal): Promise<ResetResult> {
    const result = await this.#repeat(name, async (document) => {
      const row = await this.#read(document, signal);
      if (row?.kind === "empty") throw noContent(name);
      return row === undefined ? "changed" : applyRow(this.#parts, document, row, { editors: [], signal });
    });
    if (result === undefined || result === "empty") throw noContent(name);
    return result;
  }

  /** Resolves to undefined if the name was never written. */
  async #repeat<T>(name: string, attempt: (document: DocumentRow) => Promise<T | "changed">): Promise<T | undefined> {
    const { store, closing } = this.#parts;
    for (let tries = 0; tries < STORE_TRIES_MAX; tries++) {
      await store.syncs.synced();
      closing.throwIfAborted();
      const document = store.readDocument(name);
      if (document === undefined || document.incarnation === 0) return undefined;
      const result = await attempt(document);
      if (result !== "changed") return result;
    }
    throw keepsChanging(name);
  }

  /** Undefined if the document has been deleted or created meanwhile. */
  async #read({ name, incarnation }: DocumentRow, signal: AbortSignal): Promise<Row | undefined> {
    const row = await this.#parts.calls.read(name, signal).catch(async (error: unknown) => {
      // A tab can use a deleted name again before the deletion is settled.
      if (isRefusal(error)) await recordAbsence(this.#parts, { name, incarnation });
      throw error;
    });
    await this.#parts.store.syncs.synced();
    this.#parts.closing.throwIfAborted();
    return this.#parts.incarnationOf(name) === incarnation ? row : undefined;
  }

  #hasErasedIds(name: string, { kind, state }: FilledRow): boolean {
    const document = this.#parts.store.readDocument(name);
    if (kind !== "yjs" || document === undefined || lastErasure(document.incarnation) === 0) return false;
    return this.#parts.merger.compare(document, state).hasEndedWriter;
  }

  #rows(name: string): RowWriter {
    const rows = this.#parts.rows();
    if (rows === undefined) throw notStored(name, "this peer is a follower, isolated or in its initial sync");
    return rows;
  }

  async #storeDeletion(document: DocumentRow, occasion: Store): Promise<Attempt> {
    const parts = this.#parts;
    if (isAbsenceRecorded(parts.store, document) && !isLateStore(parts, document)) return "done";
    const row = await parts.calls.read(document.name, occasion.signal).catch(unlessRefused);
    if (row !== undefined) return this.remove(document, row, occasion);
    parts.memory.forget(document.name);
    await recordAbsence(parts, document);
    return "done";
  }

  async #storeLiving(document: DocumentRow, row: Row, occasion: Store): Promise<Attempt> {
    const { name } = document;
    if (row.kind === "empty") {
      await recordAbsence(this.#parts, document);
      return this.#write(document, row, occasion);
    }
    const verdict = await judgeRow(this.#parts, document, row);
    switch (verdict.kind) {
      case "ended":
        await this.remove(document, row, occasion);
        return "changed";
      case "erased":
        throw notStored(name, "its row has content that was erased; clear the row, or call reset to take it");
      case "unsaved":
        throw notStored(
          name,
          "load returns the revision of the last store without its Yjs bytes; save and return them",
        );
      case "same": {
        const isMerged = await this.#merge(document, row, occasion);
        if (!isMerged || verdict.isBehind) return this.#write(document, row, occasion);
        return this.#write(document, row, occasion, verdict.isOwn ? "own state" : "state");
      }
      case "unchanged":
        if (!verdict.isCertain) await keepRow(this.#parts, name, row, UNCERTAIN_LABEL, occasion);
        return this.#write(document, row, occasion, "content");
      case "rewritten":
        return this.#rewrite(document, row, occasion);
    }
  }

  async #openRow(document: DocumentRow, row: Row, occasion: Occasion): Promise<Attempt | "behind"> {
    if (row.kind === "empty") return "behind";
    const verdict = await judgeRow(this.#parts, document, row);
    if (verdict.kind === "rewritten") return this.#rewrite(document, row, occasion);
    if (verdict.kind !== "same") return "behind";
    const isMerged = await this.#merge(document, row, occasion);
    if (!isMerged || verdict.isBehind) return "behind";
    // Only a worker can tell whether the row lacks deletions, and the user need not wait for that.
    this.#parts.run("capture", document.name, row.state.update).then(
      ({ update }) => update !== undefined && this.#parts.onBehind(document.name),
      () => this.#parts.onBehind(document.name),
    );
    return "done";
  }

  /** Resolves to whether the document now has all of the row. Otherwise the row is a template, or has become a version. */
  async #merge(
    document: DocumentRow,
    row: FilledRow,
    occasion: Occasion,
    owner: NamedIncarnation = document,
  ): Promise<boolean> {
    const { merger, memory } = this.#parts;
    // After a store, `load` must return the document's own bytes, so they are no template.
    const outcome = await merger.merge(document, row.state, occasion.signal, memory.hasStored(owner));
    if (outcome === "doubtful") await keepRow(this.#parts, document.name, row, UNMERGED_LABEL, occasion);
    return outcome === "known" || outcome === "merged";
  }

  async #write(document: DocumentRow, row: Row, occasion: Occasion, likeness?: Likeness): Promise<Attempt> {
    const { run, memory, incarnationOf } = this.#parts;
    const { name, incarnation } = document;
    const compared = likeness && row.kind !== "empty" && occasion.editors.length === 0 ? row.state : undefined;
    const state = likeness === "content" ? undefined : compared?.update;
    const captured = await run("capture", name, state).catch((error: unknown) => {
      if (incarnationOf(name) === incarnation) throw error;
    });
    if (captured === undefined) return "changed";
    const update = captured.update ?? withWaiting(compared!);
    const hasEverything =
      likeness === "content" && compared !== undefined
        ? await this.#haveEqualContent(name, compared.update, update)
        : captured.update === undefined;
    if (incarnationOf(name) !== incarnation) return "changed";
    const rows = this.#rows(name);
    // The hook may derive other columns, so it must also see a state that another server has stored.
    if (hasEverything && likeness === "own state") return "done";
    const revision = await rows.write(name, row, update, { ...occasion, loaded: hasEverything || occasion.loaded });
    if (revision === undefined) return "changed";
    await memory.replaced(document, row, revision);
    return "done";
  }

  async #haveEqualContent(name: string, ...states: [Uint8Array, Uint8Array]): Promise<boolean> {
    const [one, other] = await Promise.all(states.map((state) => this.#parts.run("hashContent", name, state)));
    return one === other;
  }

  async #rewrite(document: DocumentRow, row: FilledRow, occasion: Occasion): Promise<Attempt> {
    const { name } = document;
    this.#rows(name);
    const result = await applyRow(this.#parts, document, row, occasion).catch((error: unknown) => {
      if (error instanceof YarrowError && error.code === "YARROW_ROW_NOT_STORED") throw error;
      throw notStored(name, `its row was rewritten, and that cannot be applied: ${messageOf(error)}`, error);
    });
    if (result === "changed" || result === "empty") return "changed";
    const message = "the application has rewritten a row, and the document now has its content";
    this.#parts.log({ level: result.changed ? "warn" : "info", message, fields: { name, version: result.version } });
    return "done";
  }

  /** Settles the latest deletion of a name, whose row has just been read. Errors: those of `settleDeletion`. */
  remove(document: NamedIncarnation, row: Row, occasion: Store): Promise<Attempt> {
    const waiting = [...(occasion.waiting ?? []), document.name];
    const storeRenamed = async (to: string, old: FilledRow | undefined): Promise<void> => {
      if (old !== undefined) await this.#carry(document, to, old, occasion);
      if (waiting.includes(to)) return;
      await this.store(to, { editors: [], signal: occasion.signal, waiting }).catch((error: unknown) => {
        throw notStored(
          document.name,
          `it was renamed, and the new name is not stored yet: ${messageOf(error)}`,
          error,
        );
      });
    };
    return settleDeletion(this.#parts, document, row, { ...occasion, rows: this.#rows(document.name), storeRenamed });
  }

  /** Gives a renamed document what its old row has. That row cannot win, because it is from before a deletion. */
  async #carry(from: NamedIncarnation, to: string, row: FilledRow, occasion: Occasion): Promise<void> {
    const document = this.#parts.store.readDocument(to)!;
    const { isCovered, hasRivalItems } = await this.#parts.run("examine", to, row.state.update, "");
    if (isCovered) return;
    const isSame =
      row.kind === "yjs" && !hasRivalItems && this.#parts.merger.compare(document, row.state).isSameDocument;
    const owner = { name: from.name, incarnation: lastEnded(from.incarnation) };
    if (isSame) await this.#merge(document, row, occasion, owner);
    else await keepRow(this.#parts, to, row, RENAMED_LABEL, occasion);
  }
}

function keepsChanging(name: string): YarrowError {
  return notStored(
    name,
    `the row has changed before each of ${STORE_TRIES_MAX} tries; does store return { revision }?`,
  );
}
