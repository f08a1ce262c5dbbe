/**
 * Permanent erasure of documents. An erasure is a special incarnation (see `ERASURE_STEP`), and the commit that adopts
 * it deletes the document's rows, whichever peer started it. Traces then remain in free database pages and at the
 * holders of copies, which this module scrubs in the background. The database records that a scrub is due, so it resumes
 * after a crash.
 */
import { ERASURE_STEP, isAlive, lastErasure, YarrowError } from "@yarrow/protocol";
import type { Incarnation } from "@yarrow/protocol";
import { checkName, unlessFull } from "@yarrow/replica";
import type { DocumentRow, Fact } from "@yarrow/replica";
import { ChildController } from "../base/concurrency/child-controller.ts";
import { sleep } from "../base/time/background.ts";
import { performance } from "../base/time/performance.ts";
import { fenceOf } from "../companions/records.ts";
import type { NamedIncarnation } from "../companions/records.ts";
import { NO_EVIDENCE, withAbsence } from "../companions/row-marks.ts";
import type { RowEvidence } from "../companions/row-marks.ts";
import { CompanionEraser } from "./companion-eraser.ts";
import { checkTimeout } from "./fresh-reads.ts";
import { unlessAborted } from "../base/concurrency/unless-aborted.ts";
import { unlessFollower } from "./writer.ts";
import type { EraseReport } from "../api/documents.ts";
import type { Kernel } from "./kernel.ts";

/** One scrubbing step blocks the event loop this long, or longer on a slow disk. An equal or longer pause follows. */
const PORTION_MS = 8;
const PAUSE_MS = 10;
/** The retry delay while a reader holds the database or the disk is full. */
const WAIT_MS = 200;
/** The default time that `erase` waits for scrubbing to finish. */
const WIPED_MS = 120_000;

const UNFIT = "the erased rows are deleted, but the free pages of this database cannot be overwritten";

interface ErasuresParts extends Pick<
  Kernel,
  "scheduler" | "store" | "writer" | "queue" | "synced" | "closing" | "assertMayDelete" | "log" | "fail"
> {
  readonly reachOf: (name: string) => Reach;
  /** The parts of the files that an erasure of this name covers, whether or not they have been erased yet. */
  readonly filesOf: (name: string) => DocumentRow[];
  /** Finishes the erasure under these names; see `lineage/finisher.ts`. */
  readonly settle: (names: readonly string[]) => Promise<void>;
  /** Writes the author records that are still in memory. */
  readonly flush: () => Promise<void>;
}

/** A part that keeps content outside the store. Its kind says how an erasure reaches that content. */
export type CopyHolder =
  /** Whole copies of the database, which cannot be scrubbed. They go first, because a copy may still be growing. */
  | { readonly kind: "discarded"; discard(): Promise<void> | void }
  /** Files from which the holder removes whatever the store has erased. */
  | { readonly kind: "scrubbed"; scrub(): Promise<void> }
  /** An object store, from which each name is erased; see `PeerArchive.erase`. A peer has at most one. */
  | {
      readonly kind: "archive";
      readonly url: string;
      erase(name: string, signal: AbortSignal): Promise<number | undefined>;
    }
  /** Files that a peer never changes. The report of an erasure lists those that may have the content. */
  | { readonly kind: "reported"; holding(name: string, erasure: Incarnation): readonly string[] };

/** How far an erasure of a name reaches; see `lineage/erasure-reach.ts`. */
export interface Reach {
  /** The lineage records that the erasure writes. */
  readonly records: readonly string[];
  /** The marks that it adds to the name's fence. */
  readonly marks: readonly number[];
  /** The document's incarnations under other names, which are erased too. */
  readonly former: readonly NamedIncarnation[];
  /** The names under which the document lives on. */
  readonly renamedTo: readonly string[];
  /** It may also live on under a name that has not reached this peer yet. */
  readonly isIncomplete: boolean;
}

/**
 * The document's state before the erasure. `erased` means that at most traces remained, left by an erasure that
 * was incomplete.
 */
export type ErasedState = "alive" | "deleted" | "erased";

export class Erasures {
  readonly #parts: ErasuresParts;
  /** Counts erasures. Each one requires the holders of copies to be asked again. */
  #erased = 0;
  #running: Promise<void> | undefined;
  #isUnfit = false;
  readonly #companions: CompanionEraser;
  readonly #holders: CopyHolder[] = [];

  constructor(parts: ErasuresParts) {
    this.#parts = parts;
    this.#companions = new CompanionEraser(parts.store, parts.writer);
    parts.queue.register("erasures", this.#companions);
    parts.scheduler.register("erasures", { pending: () => (this.isScrubbing ? "scrubbing free space" : undefined) });
  }

  get isScrubbing(): boolean {
    return this.#running !== undefined;
  }

  /** Call it before `start`. */
  register(holder: CopyHolder): void {
    this.#holders.push(holder);
  }

  holders<Kind extends CopyHolder["kind"]>(kind: Kind): Extract<CopyHolder, { kind: Kind }>[] {
    return this.#holders.filter((holder): holder is Extract<CopyHolder, { kind: Kind }> => holder.kind === kind);
  }

  /** Resumes work that the previous process left unfinished. */
  start(): void {
    const { store } = this.#parts;
    // If the disk is full, this is left for the next start.
    unlessFull(() => store.eraseUnerased());
    if (store.isWipingDue) this.#wipe();
  }

  observe(fact: Fact): void {
    if (fact.kind === "erased") this.#wipe();
  }

  /**
   * Resolves when the rows of the document, its versions, authors and files are deleted. Errors:
   * YARROW_DOCUMENT_NOT_FOUND, and those of a deletion.
   */
  async erase(name: string, expects?: string, evidence: RowEvidence = NO_EVIDENCE): Promise<ErasedState> {
    const was = await this.#eraseDocument(name, expects, evidence);
    await this.#companions.handle(name);
    const { former } = await this.reach(name);
    if (former.length > 0) await this.#parts.settle(former.map((place) => place.name));
    const { writer, filesOf } = this.#parts;
    const left = filesOf(name).filter(({ incarnation }) => lastErasure(incarnation) === 0);
    await Promise.all(
      left.map((row) =>
        writer
          .merge({ name: row.name, incarnation: ERASURE_STEP }, { by: "peer", copies: 0 }, name)
          .catch(unlessFollower),
      ),
    );
    return was;
  }

  async reach(name: string): Promise<Reach> {
    await this.#parts.synced();
    return this.#parts.reachOf(name);
  }

  /** Removes one ended incarnation from this peer's disk and archive, because its document was erased elsewhere. */
  async purge(name: string, incarnation: number): Promise<void> {
    const { store, synced, closing } = this.#parts;
    await synced();
    const { id } = store.readDocument(name)!;
    // The archive may have content whose history has expired here. It finishes in the background.
    for (const archive of this.holders("archive")) archive.erase(name, closing).catch(() => undefined);
    if (store.incarnationBefore(id, incarnation + 1) !== incarnation) return;
    await store.syncs.write(() => store.transaction(() => store.eraseIncarnation(id, incarnation)));
    this.#wipe();
  }

  /** The stored incarnation and fence of any name, even a hidden one. Undefined if it has never existed. */
  async read(name: string): Promise<{ readonly incarnation: number; readonly fence: readonly number[] } | undefined> {
    const { store, synced } = this.#parts;
    await synced();
    const row = store.readDocument(name);
    if (row === undefined || row.incarnation === 0) return undefined;
    return { incarnation: row.incarnation, fence: withAbsence(store, row, fenceOf(row)) };
  }

  /** Applies an erasure that another cluster has made, as replication would. Errors: those of a deletion. */
  async adopt(name: string, incarnation: number, fence: readonly number[]): Promise<void> {
    await this.#parts.writer.merge({ name, incarnation, fence }, { by: "peer", copies: 0, timeoutMs: WIPED_MS });
  }

  async #eraseDocument(name: string, expects: string | undefined, evidence: RowEvidence): Promise<ErasedState> {
    checkName(name);
    const { store, writer, assertMayDelete } = this.#parts;
    assertMayDelete(name);
    if ((await this.reach(name)).renamedTo.length > 0) await this.#finishRenames(name);
    await store.syncs.synced();
    const { id, incarnation } = store.readDocument(name) ?? { id: 0, incarnation: 0 };
    if (incarnation === 0) {
      throw new YarrowError(
        "YARROW_DOCUMENT_NOT_FOUND",
        `this peer has never had a document named ${name}; nothing was erased`,
      );
    }
    const { records, marks } = this.#parts.reachOf(name);
    if (incarnation === lastErasure(incarnation)) {
      if (expects !== undefined && expects !== "")
        throw new YarrowError("YARROW_DOCUMENT_CHANGED", `${name}: the document has already been erased`);
      // A stored erasure may cover only the name. A follower refuses this, and gets the records from a writer.
      if (records.some((record) => store.readDocument(record) === undefined))
        await writer.delete({ by: "peer", name, incarnation, records }).catch(unlessFollower);
      await store.syncs.write(() => store.transaction(() => store.eraseBefore(id, incarnation)));
      this.#wipe();
      return "erased";
    }
    const aboutRow = evidence(lastErasure(incarnation) + ERASURE_STEP);
    const facts = { marks: [...marks, ...aboutRow.marks], records: [...records, ...aboutRow.records] };
    await writer.delete({ by: "peer", name, expects, forGood: true, ...facts });
    return isAlive(incarnation) ? "alive" : "deleted";
  }

  /** The erasure removes the edits and authors that a new name still lacks. A failure must not prevent it. */
  async #finishRenames(name: string): Promise<void> {
    await this.#parts.flush();
    await this.#parts.settle([name]).catch((error: unknown) => {
      if (!(error instanceof YarrowError)) throw error;
    });
  }

  /** Like `reach`, for the report of an erasure, which must not omit a name. Errors: YARROW_TIMEOUT. */
  async wholeReach(name: string): Promise<Reach> {
    const reach = await this.reach(name);
    if (!reach.isIncomplete) return reach;
    const message = `${name} is erased, but the document was renamed, and its new name has not reached this peer`;
    throw new YarrowError("YARROW_TIMEOUT", message, {
      hint: "The content still exists under that name. Repeat the erasure when the peers are equal, and erase the names that it reports.",
    });
  }

  /** Erases the document from the archive; see `PeerArchive.erase`. Returns undefined if there is no archive. */
  async unarchive(name: string, signal: AbortSignal | undefined): Promise<EraseReport["archive"]> {
    const [archive] = this.holders("archive");
    if (archive === undefined) return undefined;
    const former = new Set((await this.reach(name)).former.map((place) => place.name));
    const erased = [...former].flatMap((one) => this.#companions.erased(one));
    const hidden = [...this.#companions.outdated(name), ...erased, ...this.#parts.filesOf(name)];
    const names = [name, ...former, ...hidden.map((row) => row.name)];
    using ended = new ChildController(signal, this.#parts.closing);
    const counts = await Promise.all(names.map((one) => archive.erase(one, ended.signal)));
    // An object usually holds several of these documents, so the counts cannot be added.
    return {
      url: archive.url,
      objects: counts.includes(undefined) ? undefined : counts.reduce((most, count) => Math.max(most!, count!)),
    };
  }

  /**
   * Resolves when everything erased so far has been scrubbed from this peer's files. Errors: YARROW_TIMEOUT, and
   * YARROW_STORE_FAILED if the database cannot be scrubbed.
   */
  async wiped(signal: AbortSignal | undefined, timeoutMs: number = WIPED_MS): Promise<void> {
    checkTimeout(timeoutMs);
    const timeout = AbortSignal.timeout(timeoutMs);
    using ended = new ChildController(signal, this.#parts.closing, timeout);
    try {
      if (this.#running !== undefined) await unlessAborted(this.#running, ended.signal);
    } catch (error) {
      throw error === timeout.reason ? notYetWiped(timeoutMs) : error;
    }
    if (!this.#isUnfit) return;
    throw new YarrowError("YARROW_STORE_FAILED", UNFIT, {
      hint: "Start this peer with an empty data folder, let it sync from other peers, and remove the old folder.",
    });
  }

  /** Waits until scrubbing has stopped. It resumes after the next start. */
  async close(): Promise<void> {
    await this.#running;
  }

  #wipe(): void {
    this.#erased++;
    this.#running ??= this.#run().catch((error: unknown) => {
      if (!this.#parts.closing.aborted) this.#parts.fail(error);
    });
  }

  async #run(): Promise<void> {
    const { store, log, closing: signal } = this.#parts;
    for (let asked = 0; !signal.aborted;) {
      if (asked !== this.#erased) {
        asked = this.#erased;
        await Promise.all(this.holders("discarded").map(async (holder) => holder.discard()));
        for (const holder of this.holders("scrubbed")) await holder.scrub();
        continue;
      }
      const began = performance.now();
      const wiped = await store.syncs.afterCheckpoint(() => unlessFull(() => store.wipe(PORTION_MS)));
      const pauseMs = Math.max(PAUSE_MS, performance.now() - began);
      const isOver = wiped === "unfit" || (wiped === "all" && (await store.finishWiping()));
      if (!isOver) {
        await sleep(wiped === "more" ? pauseMs : WAIT_MS, undefined, { signal, ref: false }).catch(() => undefined);
      } else if (asked === this.#erased) {
        this.#isUnfit = wiped === "unfit";
        if (this.#isUnfit) log({ level: "error", message: UNFIT, fields: {} });
        this.#running = undefined;
        return;
      }
    }
  }
}

function notYetWiped(timeoutMs: number): YarrowError {
  const message = `the rows are deleted, but their pages were not overwritten within ${timeoutMs} ms`;
  return new YarrowError("YARROW_TIMEOUT", message, {
    hint: "A backup or another program is reading the database. The peer continues in the background; repeat the erasure to wait for it.",
  });
}
