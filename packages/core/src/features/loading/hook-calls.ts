/** Calls the `load` hook within its limits of time, concurrency and memory, and reports its failures. */
import { YarrowError } from "@yarrow/protocol";
import type { Incarnation } from "@yarrow/protocol";
import type { Load, LoadAnswer, LoadQuestion, Store } from "../../api/load.ts";
import { ChildController } from "../../base/concurrency/child-controller.ts";
import { HookErrors, hookErrorMessage } from "../../base/monitoring/hook-errors.ts";
import { HookHealth } from "../../base/monitoring/hook-health.ts";
import type { Slots } from "../../base/concurrency/shared-slots.ts";
import { unlessAborted } from "../../base/concurrency/unless-aborted.ts";
import type { Kernel } from "../../documents/kernel.ts";
import { LOAD_TIMEOUT_MS, REVISION_LENGTH_MAX } from "./load-limits.ts";
import { LoadMemory } from "./load-memory.ts";
import { abortIfStalled } from "./load-progress.ts";
import { withWaiting } from "./loaded-update.ts";
import type { Converters } from "./loaded-update.ts";
import { formatOf, hasInvalidRevision, isConverted, refusalOf, rowOf, stateOf } from "./row.ts";
import type { FilledRow, Row } from "./row.ts";

/** The `load` and `store` options. All spaces of a peer share the slots. */
export interface LoadHook {
  readonly load: Load;
  readonly store: Store | undefined;
  readonly slots: Slots;
}

/** What the `store` hook adds to loading. */
export interface Storing {
  /** Stores a row's state before `create` imports it. Resolves to false, without importing, if the row has changed. */
  claim(first: FirstLoad, create: () => Promise<boolean>): Promise<boolean>;
  /** Reads the row of a document that is being opened, and applies it. Errors: YARROW_LOAD_REFUSED, and any failure. */
  open(name: string, signal: AbortSignal): Promise<void>;
}

export interface FirstLoad {
  readonly name: string;
  readonly incarnation: Incarnation;
  readonly row: FilledRow;
  /** The row is imported even if it has changed again. */
  readonly isLastTry: boolean;
}

export interface LoaderParts
  extends
    Pick<Kernel, "replica" | "clock" | "handles" | "writer" | "assertMayDelete" | "log" | "problems" | "counters">,
    Converters {
  /** Undefined without the `store` hook, and while this peer may not store. */
  readonly storing: () => Storing | undefined;
  readonly hook: LoadHook;
  /** The application's state of this document lacks edits that the peer has. */
  readonly onBehind: (name: string) => void;
}

export interface Asking {
  /** Runs first, within the time for the wait, and resolves to false to skip the call. */
  readonly prepare?: () => Promise<boolean>;
  /** Ignores an answer that would have to be converted. */
  readonly isOnlyForBytes?: boolean;
}

/** The reason with which a call is aborted when its answer is no longer needed. */
export const ARRIVED: Error = new Error("the document has arrived");

const NOT_ASKED = `the application could not be asked within ${LOAD_TIMEOUT_MS / 1_000} s`;
const NO_REVISION = `with store, the answer needs a revision: a number, or a string of up to ${REVISION_LENGTH_MAX} characters`;
const INVALID_REVISION = `a revision must be a number, or a string of up to ${REVISION_LENGTH_MAX} characters`;

export class HookCalls {
  readonly #parts: LoaderParts;
  readonly #health = new HookHealth(() => this.#report());
  readonly #errors: HookErrors;
  #isClosed = false;
  /** Until then, a failed reload has missed nothing. An application that cannot store Yjs bytes may fail on purpose. */
  #hasReturnedBytes = false;

  constructor(parts: LoaderParts) {
    this.#parts = parts;
    this.#errors = new HookErrors(parts.log);
  }

  /** Passes the row to `use`, which keeps the call's slot and memory. Errors: YARROW_LOAD_REFUSED, YARROW_LOAD_FAILED. */
  async ask(
    question: Omit<LoadQuestion, "signal">,
    abort: AbortController,
    use: (row: Row) => Promise<void>,
    { prepare, isOnlyForBytes = false }: Asking = {},
  ): Promise<void> {
    const { hook, handles, replica, counters } = this.#parts;
    const { signal } = abort;
    const queueTimer = setTimeout(() => abort.abort(new Error(NOT_ASKED)), LOAD_TIMEOUT_MS);
    let wasAsked = false;
    let refusal: string | undefined;
    using memory = new LoadMemory(signal);
    try {
      if ((await prepare?.()) === false) return;
      // The slot also covers the conversion, so that no further content is asked for while this load waits for memory.
      await hook.slots.run(async () => {
        clearTimeout(queueTimer);
        wasAsked = true;
        const answer = await this.#call(question, abort);
        refusal = refusalOf(answer);
        if (refusal !== undefined || (isOnlyForBytes && isConverted(answer))) return;
        this.#hasReturnedBytes ||= formatOf(answer) === "update";
        const row = await rowOf(this.#parts, question.name, answer, memory);
        if (hook.store !== undefined && row.kind !== "empty" && row.revision === undefined)
          throw new Error(NO_REVISION);
        if (hook.store !== undefined && hasInvalidRevision(answer)) this.#warnOfRevision(question.name);
        await handles.committed();
        signal.throwIfAborted();
        await use(row);
      }, signal);
      this.#health.answered();
    } catch (cause) {
      const error = loadFailure(question.name, replica.notYet() ?? hookErrorMessage(cause), cause);
      if (wasAsked && !this.#isClosed && signal.reason !== ARRIVED && (!isOnlyForBytes || this.#hasReturnedBytes)) {
        counters.hookFailures.load += 1;
        this.#health.failed(error.message);
        this.#errors.log({ level: "error", message: "the load hook failed", fields: { name: question.name } }, cause);
      }
      throw error;
    } finally {
      clearTimeout(queueTimer);
    }
    if (refusal !== undefined) throw new YarrowError("YARROW_LOAD_REFUSED", refusal);
  }

  /** Reads the row of a name that the peer knows. Errors: those of `ask`. */
  async read(name: string, signal: AbortSignal): Promise<Row> {
    signal.throwIfAborted();
    using abort = new ChildController(signal);
    let found!: Row;
    await this.ask({ name, reload: true }, abort, async (row) => void (found = row));
    return found;
  }

  /** Whether the application says that it has no content for a name. False if it fails. */
  async isAbsent(name: string): Promise<boolean> {
    const { load, slots } = this.#parts.hook;
    const signal = AbortSignal.timeout(LOAD_TIMEOUT_MS);
    const call = async (): Promise<boolean> => {
      const answer = await load({ name, reload: true, signal });
      return formatOf(answer) === "empty" || refusalOf(answer) !== undefined;
    };
    return slots.run(() => unlessAborted(call(), signal), signal).catch(() => false);
  }

  /** The application's Yjs state of a document, if it has one. It takes no slot, because `ask` may be holding the last. */
  async peek(name: string, aborted: AbortSignal): Promise<Uint8Array | undefined> {
    using ended = new ChildController(aborted);
    using memory = new LoadMemory(ended.signal);
    try {
      const answer = await this.#call({ name, reload: true }, ended);
      if (formatOf(answer) !== "update") return undefined;
      const loaded = stateOf(await rowOf(this.#parts, name, answer, memory));
      return loaded && withWaiting(loaded);
    } catch {
      // An application may fail for a row that is gone.
      aborted.throwIfAborted();
      return undefined;
    }
  }

  close(): void {
    this.#isClosed = true;
    this.#health.close();
  }

  async #call(question: Omit<LoadQuestion, "signal">, abort: AbortController): Promise<LoadAnswer> {
    const { signal } = abort;
    using cleanup = new DisposableStack();
    cleanup.defer(abortIfStalled(abort));
    return await unlessAborted((async () => this.#parts.hook.load({ ...question, signal }))(), signal);
  }

  /** This is no failure, because a `store` without a condition needs no revision. */
  #warnOfRevision(name: string): void {
    const message = "load returned an invalid revision for an empty row, so store gets none";
    this.#errors.log({ level: "warn", message, fields: { name } }, new Error(INVALID_REVISION));
  }

  #report(): void {
    const { problem } = this.#health;
    if (problem === undefined) this.#parts.problems.end("load");
    else this.#parts.problems.report("load", problem);
  }
}

export function loadFailure(name: string, reason: string, cause?: unknown): YarrowError {
  return new YarrowError("YARROW_LOAD_FAILED", `cannot load ${JSON.stringify(name)}: ${reason}`, { cause });
}

export function isRefusal(error: unknown): error is YarrowError {
  return error instanceof YarrowError && error.code === "YARROW_LOAD_REFUSED";
}
