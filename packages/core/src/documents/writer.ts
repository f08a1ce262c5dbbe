/**
 * The one way in which features write documents, companions included. The layer check rejects any other.
 *
 * | the write is…                                      | method             |
 * |----------------------------------------------------|--------------------|
 * | computed from what the document contains now       | `change`           |
 * | one of many such edits, after `reserve`            | `commitBatch`      |
 * | a Yjs update that the caller already has           | `submit`           |
 * | a replicated state, which keeps its incarnation    | `merge`            |
 * | many small edits of a live copy                    | `open`             |
 * | a deletion or an erasure                           | `delete`           |
 *
 * 1. `change` and `reserve` take the document's lock, because two edits that were compared with the same state would
 *    merge into a mixture of both. The other writes commute with everything, as live edits do, and wait for no lock.
 * 2. Only they continue this process's client ids (`own-clients.ts`), so no two edits can claim the same clocks.
 * 3. Every write names its actor (`actor.ts`), and that of a user can fail with YARROW_WRITE_REFUSED.
 * 4. The replica refuses a user's edit of a document that awaits its refill, unless the edit comes from a copy.
 * 5. `delete` resolves at the local commit. A call that answers a user must then wait with `awaitCopies`.
 */
import { PRINCIPAL_BYTES_MAX, YarrowError, isAlive } from "@yarrow/protocol";
import type { Incarnation } from "@yarrow/protocol";
import type { BulkEdit, Copies, CopiesPolicy, DeleteDocument, Deleted, EditedInBulk, Expected } from "@yarrow/replica";
import * as Y from "yjs";
import type { WriteOptions } from "../api/documents.ts";
import type { ImportStateOptions, ImportStateResult } from "../api/transfer.ts";
import { COPIES_TIMEOUT_MS } from "../base/limits.ts";
import { NameLocks } from "../base/concurrency/name-locks.ts";
import type { Release } from "../base/concurrency/name-locks.ts";
import type { SpaceCaches } from "../base/caches/space-caches.ts";
import { CopiesMissingError, LiveDocument } from "./document-handle.ts";
import type { HandleHost } from "./document-handle.ts";
import { checkTimeout, encodeTokenText } from "./fresh-reads.ts";
import { OwnWritesTable } from "./own-clients.ts";
import type { Clocks, OwnWrites } from "./own-clients.ts";
import { SingleEdit } from "./single-edit.ts";
import type { Edit, Outcome } from "./single-edit.ts";
import type { Acting } from "./actor.ts";
import { evictedError, failedWrite } from "./evicted.ts";

export type { Edit } from "./single-edit.ts";

/** What {@link Writer.change} gives to the code that holds a document's lock. */
export interface LockedDocument {
  /** This process's earlier edits of the document, whose client ids the next edit may continue. */
  readonly own: OwnWrites | undefined;
  /**
   * Like {@link Writer.submit}, and releases the lock as soon as the edit is committed here. `ends` has the clocks of
   * this process's client ids after the edit.
   */
  submit(edit: Edit & { readonly ends?: Clocks | undefined }, options: Acting): Promise<Outcome>;
}

/** A document's lock, taken for {@link Writer.commitBatch}. If that declines, the lock goes on to {@link Writer.change}. */
export interface Reservation extends Pick<LockedDocument, "own"> {
  readonly release: Release;
}

/** `ends` is as in {@link LockedDocument.submit}, and undefined if the edit changes nothing. */
export type BatchedEdit = BulkEdit & { readonly ends: Clocks | undefined };

/** `declined`: nothing was written, and the edit needs `change`. */
export type BatchOutcome =
  | { readonly state: "declined" }
  | { readonly state: "failed"; readonly error: YarrowError }
  | {
      readonly state: "committed";
      readonly changed: boolean;
      readonly token: string;
      /** Waits for the batch's copies, unless none are required. Errors: YARROW_COPIES_MISSING. */
      readonly awaitCopies: ((name: string) => Promise<void>) | undefined;
    };

export type CopiesOptions = Pick<WriteOptions, "copies" | "timeoutMs" | "signal">;

export interface StateWrite {
  /** The stored name, which may be a reserved one. */
  readonly name: string;
  readonly incarnation: Incarnation;
  readonly fence?: readonly number[];
  /** The whole content. Without it, only the incarnation and the fence are merged. */
  readonly update?: Uint8Array;
  /** An update with missing dependencies, which may become pending. */
  readonly waiting?: Uint8Array | undefined;
  readonly expects?: Expected;
  /** False for content from outside the cluster, which may not grow a document that is over the size limit. */
  readonly isStored?: boolean;
  /** The content comes from the `load` hook. */
  readonly isLoaded?: boolean;
  /** Lineage records that are committed together with the state. */
  readonly records?: readonly string[];
}

/** An edit that changes nothing. The replica still checks its precondition, and issues a token for it. */
export const EMPTY_UPDATE: Uint8Array = Uint8Array.of(0, 0);
/** The state vector of an empty document. */
export const EMPTY_STATE: Uint8Array = Uint8Array.of(0);

/** How many times a change is attempted if other peers keep creating and deleting the document. */
const ATTEMPTS = 5;

export class Writer {
  /** Whether a rule of the `validate` option checks the writes to a name. */
  readonly hasRule: (name: string) => boolean;
  readonly #host: HandleHost;
  readonly #policy: CopiesPolicy;
  readonly #locks = new NameLocks();
  readonly #own: OwnWritesTable;

  constructor(host: HandleHost, policy: CopiesPolicy, hasRule: (name: string) => boolean, caches: SpaceCaches) {
    this.hasRule = hasRule;
    this.#own = new OwnWritesTable(caches);
    this.#host = host;
    this.#policy = policy;
  }

  /** Call it before any expensive work. Errors: YARROW_CONFIG_INVALID, YARROW_FOLLOWER, the signal's reason. */
  check(name: string, { principal, timeoutMs, signal }: WriteOptions = {}): void {
    checkPrincipal(principal);
    checkWait({ timeoutMs, signal });
    const refusal = this.#host.refusal(name);
    if (refusal !== undefined) throw new YarrowError(refusal.code, `${name}: ${refusal.detail}`);
  }

  /**
   * Runs `attempt` with the document's lock, which is not reentrant unless it is passed as `reservation`. It returns
   * undefined to be run again, if the document was created or deleted since it was read.
   * Errors: its own, and YARROW_DOCUMENT_DELETED.
   */
  change<T>(
    name: string,
    { signal }: Pick<WriteOptions, "signal">,
    attempt: (document: LockedDocument) => Promise<T | undefined>,
    reservation?: Reservation,
  ): Promise<T> {
    const work = async (release: Release): Promise<T> => {
      let isCommitted = false;
      const submit: LockedDocument["submit"] = ({ ends, ...edit }, options) => {
        const onCommitted = (): void => {
          isCommitted = true;
          release();
          edit.onCommitted?.();
        };
        const send = (): Promise<Outcome> => this.submit(name, { ...edit, onCommitted }, options);
        const { incarnation = 1 } = edit;
        return ends ? this.#own.record(name, incarnation + (isAlive(incarnation) ? 0 : 1), ends, send) : send();
      };
      for (let count = 0; count < ATTEMPTS; count++) {
        signal?.throwIfAborted();
        const result = await attempt({ own: this.#own.get(name), submit });
        if (result !== undefined) return result;
        if (isCommitted) break;
      }
      throw deletedMeanwhile(name);
    };
    return reservation === undefined ? this.#locks.hold(name, signal, work) : work(reservation.release);
  }

  /** Takes a document's lock for `commitBatch`, and the caller must release it. Undefined if it is held, or under a rule. */
  reserve(name: string): Reservation | undefined {
    const release = this.hasRule(name) ? undefined : this.#locks.tryHold(name);
    return release && { own: this.#own.get(name), release };
  }

  /**
   * Commits many edits in one event, without a subscriber for each. The replica declines every edit that needs a
   * decision (`step/bulk-editor.ts`). The edits wait for their copies together, as the policy says.
   * Errors: YARROW_PEER_CLOSED.
   */
  async commitBatch(edits: readonly BatchedEdit[]): Promise<BatchOutcome[]> {
    const { requests } = this.#host;
    const { outcomes, states } = await requests.ask<EditedInBulk>((request) => ({
      type: "edit-in-bulk",
      request,
      edits,
    }));
    const copied = states.length > 0 ? this.#askCopiesOf(states) : undefined;
    const awaitCopies = copied && (async (name: string): Promise<void> => this.#checkCopies(name, await copied, {}));
    return outcomes.map((one, index) => {
      const { name, madeOn, ends } = edits[index]!;
      if (one.outcome === "declined") return { state: "declined" };
      if (one.outcome === "failed") return { state: "failed", error: evictedError(name, one) };
      if (ends !== undefined) this.#own.note(name, madeOn?.incarnation ?? 1, ends);
      return { state: "committed", changed: ends !== undefined, token: encodeTokenText(one.token), awaitCopies };
    });
  }

  /**
   * Resolves once the edit is committed here and on the required number of other peers. Errors: those of `saved`;
   * YARROW_TIMEOUT if the local commit is not confirmed in time; YARROW_COPIES_MISSING if only the copies are missing.
   */
  submit(name: string, edit: Edit, options: Acting): Promise<Outcome> {
    return SingleEdit.write(this.#host, { ...edit, name }, options);
  }

  /** Call it before writing anything that must precede the edit, such as its conflicts. Errors: those of `submit`. */
  async askRules(name: string, { update, incarnation, stateVector }: Edit, options: Acting): Promise<void> {
    if (!this.hasRule(name)) return;
    const { by, expects, timeoutMs, signal } = options;
    await this.submit(name, { update, incarnation, stateVector, isTrial: true }, { by, expects, timeoutMs, signal });
  }

  /**
   * Opens a live copy with a client id of its own. It belongs to the peer's copy of Yjs, and keeps deleted content.
   * `watch` is given the copy while it is still empty. Errors: those of `Peer.open`.
   */
  async open(
    name: string,
    { principal, signal, by }: Acting,
    watch: (handle: LiveDocument) => void,
  ): Promise<LiveDocument> {
    const host = Object.create(this.#host, { yjs: { value: () => Y }, takesCopies: { value: false } }) as HandleHost;
    const handle = new LiveDocument(host, name, checkPrincipal(principal), by);
    handle.doc.gc = false;
    watch(handle);
    await handle.opened(signal);
    return handle;
  }

  /**
   * Merges a state as replication would. Unlike an edit, it passes the fence. `shown` is the name for error messages.
   * Errors: those of `Peer.importState`, and YARROW_DOCUMENT_CHANGED.
   */
  async merge(
    write: StateWrite,
    options: Acting<ImportStateOptions>,
    shown: string = write.name,
  ): Promise<ImportStateResult> {
    const { by, copies, signal, force = true } = options;
    const degrades = copies === undefined && this.#policy.whenMissing === "degrade";
    const limitMs = this.#limitOf(options);
    const timeoutMs = limitMs < Number.POSITIVE_INFINITY || degrades ? limitMs : COPIES_TIMEOUT_MS;
    const update = isAlive(write.incarnation) ? (write.update ?? EMPTY_UPDATE) : new Uint8Array();
    const answer = await this.#host.requests.ask<Copies>(
      (request) => ({
        type: "import",
        request,
        fence: [],
        isStored: true,
        ...write,
        by,
        update,
        force,
        copies,
        timeoutMs,
      }),
      { signal },
    );
    const { code, detail } = answer.failure ?? {};
    if (code === "YARROW_DOCUMENT_DELETED") return { outcome: "superseded" };
    if (code === "YARROW_DOCUMENT_EXISTS") {
      const hint = "Import it under another name, or force the import to let the later deletion win.";
      throw new YarrowError(code, `${shown}: ${detail}`, { hint });
    }
    this.#checkCopies(shown, answer, { copies, timeoutMs });
    return { outcome: "merged" };
  }

  /** Resolves to whether the document existed. Errors: YARROW_FOLLOWER, YARROW_DOCUMENT_CHANGED, YARROW_STORE_FULL. */
  async delete(deletion: Omit<DeleteDocument, "type" | "request">): Promise<boolean> {
    const { requests } = this.#host;
    const { existed, failure } = await requests.ask<Deleted>((request) => ({ ...deletion, type: "delete", request }));
    if (failure !== undefined) throw failedWrite(deletion.name, failure);
    return existed;
  }

  /**
   * Resolves once the required number of other peers have a document's present state, such as its deletion, and those
   * of the lineage `records` that belong to it. Errors: YARROW_COPIES_MISSING, the signal's reason.
   */
  async awaitCopies(name: string, options: CopiesOptions = {}, records: readonly string[] = []): Promise<void> {
    if ((options.copies ?? this.#policy.copies) === 0) return;
    const { copies, signal } = options;
    const wait = { type: "await-document", copies, timeoutMs: this.#limitOf(options) } as const;
    const ask = (one: string): Promise<Copies> =>
      this.#host.requests.ask<Copies>((request) => ({ ...wait, request, name: one }), { signal });
    const answers = await Promise.all([name, ...records].map(ask));
    for (const answer of answers) this.#checkCopies(name, answer, options);
  }

  #askCopiesOf(states: EditedInBulk["states"]): Promise<Copies> | undefined {
    if (this.#policy.copies === 0) return undefined;
    const timeoutMs = this.#limitOf({});
    return this.#host.requests.ask<Copies>((request) => ({ type: "await-states", request, states, timeoutMs }));
  }

  #limitOf({ copies, timeoutMs }: CopiesOptions): number {
    const defaultMs = copies === undefined ? this.#host.copiesLimitMs : COPIES_TIMEOUT_MS;
    return timeoutMs ?? defaultMs ?? Number.POSITIVE_INFINITY;
  }

  #checkCopies(name: string, { failure, reached }: Copies, options: CopiesOptions): void {
    if (failure === undefined) return;
    if (failure.code !== "YARROW_COPIES_MISSING") throw failedWrite(name, failure);
    const wanted = options.copies ?? this.#policy.copies;
    const limitMs = this.#limitOf(options);
    const when = Number.isFinite(limitMs) ? ` within ${limitMs} ms` : `; ${failure.detail}`;
    const message = `${name}: committed here, but only ${reached.length} of ${wanted} other peers confirmed it${when}`;
    throw new CopiesMissingError(message, wanted, reached);
  }
}

export function checkPrincipal(principal: unknown = ""): string {
  if (typeof principal === "string" && Buffer.byteLength(principal) <= PRINCIPAL_BYTES_MAX) return principal;
  throw new YarrowError("YARROW_CONFIG_INVALID", `principal must have at most ${PRINCIPAL_BYTES_MAX} bytes of text`);
}

/** Errors: YARROW_CONFIG_INVALID, the signal's reason. */
export function checkWait({ timeoutMs, signal }: CopiesOptions): void {
  if (timeoutMs !== undefined) checkTimeout(timeoutMs);
  signal?.throwIfAborted();
}

export function deletedMeanwhile(name: string): YarrowError {
  return new YarrowError("YARROW_DOCUMENT_DELETED", `${name} was deleted while it was being written`);
}

/** For housekeeping that a follower skips, because it gets the result from a writer. */
export function unlessFollower(error: unknown): void {
  if (!(error instanceof YarrowError) || error.code !== "YARROW_FOLLOWER") throw error;
}
