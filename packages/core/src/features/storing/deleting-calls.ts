/**
 * Settles the row within a call that deletes, erases or renames a document: it reads the row, commits the deletion with
 * what it saw, and has the row removed. `ended-rows.ts` says what the peers conclude from that.
 *
 * The database never makes the call fail. Whatever the call leaves undone, the consumer group does later, and reports.
 *
 * Invariants
 * 1. A call's removal never overlaps the group's delivery of that name, or a store could write after the erasure.
 * 2. A removal keeps its slot until the hook has answered or timed out, because it may hold one of the application's
 *    connections for that long.
 * 3. A call waits for that lock and that slot only while the hooks answer, so a hook may itself delete a document.
 */
import { once } from "node:events";
import { isAlive } from "@yarrow/protocol";
import { checkName } from "@yarrow/replica";
import { ChildController } from "../../base/concurrency/child-controller.ts";
import { NameLocks } from "../../base/concurrency/name-locks.ts";
import { Slots } from "../../base/concurrency/shared-slots.ts";
import { withoutContext } from "../../base/time/background.ts";
import { absentRecord, fenceOf, owedRecord } from "../../companions/records.ts";
import type { NamedIncarnation } from "../../companions/records.ts";
import { NO_EVIDENCE, namedDeletion, markOfFact } from "../../companions/row-marks.ts";
import type { DeletingCall, RowEvidence } from "../../companions/row-marks.ts";
import { REMOVALS_RUNNING_MAX } from "../loading/load-limits.ts";
import type { Row } from "../loading/index.ts";
import { factsOf, owesDeletion } from "./ended-rows.ts";
import type { PendingDeletions } from "./pending-deletions.ts";
import { recordAbsence, unlessRefused } from "./row-deletions.ts";
import type { RowKeeper, RowKeeperParts } from "./row-keeper.ts";
import { readEntries } from "./row-memory.ts";
import type { SilenceWatch } from "./silence-watch.ts";

interface DeletingCallsParts extends RowKeeperParts {
  readonly keeper: RowKeeper;
  readonly watch: SilenceWatch;
  readonly pending: PendingDeletions;
}

interface Sighting {
  /** Undefined if it was refused. */
  readonly row: Row | undefined;
  readonly evidence: RowEvidence;
}

const UNSETTLED =
  "a deletion has not settled its row yet; delete the row unless store does, and call flush before you insert that name again";
const LOCAL = { by: "peer", copies: 0 } as const;

export class DeletingCalls {
  readonly #parts: DeletingCallsParts;
  readonly #turns = new NameLocks();
  /** See invariant 1. */
  readonly #rowLocks = new NameLocks();
  readonly #slots = new Slots(REMOVALS_RUNNING_MAX);
  /** For each name whose removal is running, the signal that aborts when its call stops waiting. */
  readonly #removing = new Map<string, AbortSignal>();
  /** The bulk calls that have already waited in vain. */
  readonly #impatient = new WeakSet<object>();

  constructor(parts: DeletingCallsParts) {
    this.#parts = parts;
  }

  /** The hooks run as they do for the group, without the caller's context, which could hide the row from them. */
  end<T>(call: DeletingCall, work: (evidence: RowEvidence) => Promise<T>): Promise<T> {
    return withoutContext(() => this.#end(call, work));
  }

  /** Runs a delivery of the group once the name's calls have returned, and their removals have ended. */
  async deliver(name: string, signal: AbortSignal, delivery: () => Promise<void>): Promise<void> {
    await this.#finished(name);
    await this.#rowLocks.hold(name, signal, delivery);
  }

  /** Resolves if the removal that is now running for a name outlasts its call. Undefined if none is running. */
  whenOutlasting(name: string): Promise<unknown> | undefined {
    const givenUp = this.#removing.get(name);
    if (givenUp === undefined) return undefined;
    return givenUp.aborted ? Promise.resolve() : once(givenUp, "abort");
  }

  async #end<T>(call: DeletingCall, work: (evidence: RowEvidence) => Promise<T>): Promise<T> {
    const { name, bulk } = call;
    const { watch, pending, closing, log } = this.#parts;
    checkName(name);
    const admitWrites = pending.begin(name);
    if (bulk !== undefined && this.#impatient.has(bulk) && watch.isSilent)
      return work(NO_EVIDENCE).finally(admitWrites);
    const returned = Promise.withResolvers<void>();
    const earlier = this.#finished(name);
    void this.#turns.hold(name, undefined, () => returned.promise);
    // The wait for earlier calls ends with a silence too, because a hook may itself delete the name.
    const looking = this.#whileAnswering(call, (givenUp) => earlier.then(() => this.#look(name, givenUp)));
    const ending = looking.then((sighting) => {
      closing.throwIfAborted();
      return work(sighting?.evidence ?? NO_EVIDENCE);
    });
    try {
      const result = await ending.finally(admitWrites);
      const sighting = await looking;
      if (sighting !== undefined) await this.#settle(call, sighting).catch(() => undefined);
      if (!closing.aborted && owesDeletion(this.#parts, this.#current(name)))
        log({ level: "warn", message: UNSETTLED, fields: { name } });
      return result;
    } finally {
      returned.resolve();
    }
  }

  /** Resolves when the calls that are now running for a name have returned. */
  #finished(name: string): Promise<void> {
    return this.#turns.hold(name, undefined, () => Promise.resolve());
  }

  async #look(name: string, givenUp: AbortSignal): Promise<Sighting> {
    const { store, calls, closing } = this.#parts;
    await store.syncs.synced();
    for (const signal of [givenUp, closing]) signal.throwIfAborted();
    const document = this.#current(name);
    const stores = readEntries(store, document).flatMap((entry) =>
      entry.kind === "stored" && entry.id !== undefined ? markOfFact(document.incarnation, `store ${entry.id}`) : [],
    );
    const row = await this.#untilClosed((signal) => calls.read(name, signal)).catch(unlessRefused);
    const facts = await factsOf(this.#parts, name, row);
    const evidence: RowEvidence = (incarnation) => ({
      marks: [...stores, ...facts.map((fact) => markOfFact(incarnation, fact))],
      // The record that `recordAbsence` would write later.
      records: row === undefined ? [absentRecord({ name, incarnation })] : [],
    });
    return { row, evidence };
  }

  async #settle(call: DeletingCall, { row, evidence }: Sighting): Promise<void> {
    const { name } = call;
    const { store, writer } = this.#parts;
    await store.syncs.synced();
    const document = this.#current(name);
    const deletion = namedDeletion(document);
    if (deletion.incarnation === 0) return;
    if (row === undefined) return recordAbsence(this.#parts, document);
    if (!isAlive(document.incarnation) && owesDeletion(this.#parts, document)) await this.#addMarks(deletion, evidence);
    await this.#whileAnswering(call, (givenUp) =>
      this.#rowLocks.hold(name, givenUp, () => this.#slots.run(() => this.#remove(document, row, givenUp), givenUp)),
    );
    if (owesDeletion(this.#parts, deletion))
      await writer.merge({ name: owedRecord(deletion), incarnation: 2 }, LOCAL, name);
  }

  async #remove(document: NamedIncarnation, row: Row, givenUp: AbortSignal): Promise<void> {
    const occasion = { editors: [], isInCall: () => !givenUp.aborted };
    this.#removing.set(document.name, givenUp);
    try {
      await this.#untilClosed((signal) => this.#parts.keeper.remove(document, row, { ...occasion, signal }));
    } finally {
      this.#removing.delete(document.name);
    }
  }

  /** A call that finds the name already deleted has committed nothing, but it means the row that it has seen. */
  async #addMarks(deletion: NamedIncarnation, evidence: RowEvidence): Promise<void> {
    const { store, writer } = this.#parts;
    const present = fenceOf(store.readDocument(deletion.name));
    const fence = evidence(deletion.incarnation).marks.filter((mark) => !present.has(mark));
    if (fence.length > 0) await writer.merge({ ...deletion, fence }, LOCAL);
  }

  /** Resolves to undefined if the step fails, or the database is silent. */
  async #whileAnswering<T>(
    { name, renamedTo = name, bulk }: DeletingCall,
    step: (givenUp: AbortSignal) => Promise<T>,
  ): Promise<T | undefined> {
    const waiting = new AbortController();
    const result = await this.#parts.watch.wait([name, renamedTo], step(waiting.signal)).catch(() => undefined);
    if (result !== "silent") return result;
    waiting.abort();
    if (bulk !== undefined) this.#impatient.add(bulk);
    return undefined;
  }

  #current(name: string): NamedIncarnation {
    return { name, incarnation: this.#parts.incarnationOf(name) };
  }

  /** Each call has its own signal, because Node.js warns of many listeners on one. */
  #untilClosed<T>(work: (signal: AbortSignal) => Promise<T>): Promise<T> {
    const closed = new ChildController(this.#parts.closing);
    return work(closed.signal).finally(closed.release);
  }
}
