/**
 * Point-in-time reads, change history and revert on a running peer. A worker thread reads the history from the store. A
 * revert is then applied as an ordinary edit.
 */
import { isDate } from "node:util/types";
import { isAlive, writtenIncarnation, YarrowError } from "@yarrow/protocol";
import { checkName } from "@yarrow/replica";
import type { HistoryEntry, RevertEdit } from "@yarrow/replica";
import type * as Y from "yjs";
import { DOCUMENTS_PAGE, DOCUMENTS_PAGE_MAX, HISTORY_PAGE, HISTORY_PAGE_MAX, TOGETHER_MS } from "../../base/limits.ts";
import type { ListOptions } from "../../api/documents.ts";
import { DETAIL } from "../../documents/describe.ts";
import type { Aspect, Aspects, Wanted } from "../../engine/aspects.ts";
import { unpackRoots } from "../../documents/packed-roots.ts";
import { EMPTY_STATE, EMPTY_UPDATE } from "../../documents/writer.ts";
import type { RunTask } from "../../engine/tasks.ts";
import { ambiguousInstant } from "./arrival-times.ts";
import type { ArrivalTime, ArrivalTimes } from "./arrival-times.ts";
import { markRestored } from "./mark-restored.ts";
import type { HistoryAnswer, HistoryRequest, HistoricalContent, TASKS } from "./history-jobs.ts";
import { HistoryGoneError, formatInstant } from "./history-gone.ts";
import type {
  DocumentHistory,
  HistoryOptions,
  Instant,
  PastDetail,
  PastDocument,
  PastDocumentInfo,
  PeerPast,
  RevertResult,
} from "../../api/history.ts";
import type { Acting } from "../../documents/actor.ts";
import type { Kernel, Uses } from "../../documents/kernel.ts";

/** The aspects that a past state can have. */
export type PastAspect = (typeof DETAIL)[number];

export type DescribedPast<Some extends PastAspect> = Omit<PastDetail, Aspect> & Pick<Aspects, Some>;

interface PeerHistoryParts extends Pick<Kernel, "reader" | "writer" | "handles" | "tasks" | "store" | "assertOpen"> {
  readonly times: ArrivalTimes;
}

export class PeerHistory {
  readonly #parts: PeerHistoryParts;
  readonly #run: RunTask<typeof TASKS>;

  constructor(kernel: Kernel, uses: Uses<PeerHistoryParts>) {
    this.#parts = { ...kernel, ...uses };
    this.#run = kernel.tasks.of("history");
  }

  /** Errors: YARROW_CONFIG_INVALID. */
  at(instant: Instant): PeerPast {
    this.#parts.assertOpen();
    const place = this.#locate(instant);
    return {
      at: new Date(place.timeMs),
      open: async (name, options) => this.withDoc(await this.#show(name, place, { aspects: DETAIL, as: options?.as })),
      documents: (options) => this.#list(place, options),
    };
  }

  show<Some extends PastAspect>(name: string, instant: Instant, wanted: Wanted<Some>): Promise<DescribedPast<Some>> {
    this.#parts.assertOpen();
    return this.#show(name, this.#locate(instant), wanted);
  }

  async history(name: string, options: HistoryOptions = {}): Promise<DocumentHistory | undefined> {
    checkName(name);
    const { limit = HISTORY_PAGE, before, togetherMs = TOGETHER_MS } = options;
    checkWhole("limit", limit, 1, HISTORY_PAGE_MAX);
    checkWhole("togetherMs", togetherMs, 0, Number.MAX_SAFE_INTEGER);
    if (before !== undefined) checkWhole("before", before, 0, Number.MAX_SAFE_INTEGER);
    const answer = await this.#ask({ ask: "history", name, query: { limit, before, togetherMs } });
    if (answer.state !== "told") throw unexpected(answer);
    if (answer.history === undefined) return undefined;
    const { entries, next, oldestMs } = answer.history;
    return { entries: entries.map(describeChange), next, since: oldestMs === 0 ? undefined : new Date(oldestMs) };
  }

  async revert(name: string, instant: Instant, options: Acting): Promise<RevertResult> {
    this.#parts.assertOpen();
    checkName(name);
    const place = this.#locate(instant);
    return this.applyRevert(name, options, async () => {
      const answer = await this.#ask({ ...place, ask: "revert", name });
      if (answer.state === "same" || answer.state === "edit") return answer;
      throw refusal(name, place.timeMs, answer);
    });
  }

  /**
   * Writes the edit that `prepare` computes. It is called again if the document was created meanwhile or it returns
   * nothing. A revert never undoes a deletion or a rename that happens after it was requested.
   */
  async applyRevert(
    name: string,
    options: Acting,
    prepare: () => Promise<((RevertEdit | { readonly state: "same" }) & { readonly source: number }) | undefined>,
  ): Promise<RevertResult> {
    const { writer, store, assertOpen } = this.#parts;
    writer.check(name, options);
    const current = (): number => store.readDocument(name)?.incarnation ?? 0;
    const requested = current();
    const last = writtenIncarnation(requested);
    const assertNotDeleted = (): void => {
      if (current() <= last) return;
      throw new YarrowError("YARROW_DOCUMENT_DELETED", `${name} was deleted or renamed while it was being restored`, {
        hint: "Repeat the request to recreate the document under this name.",
      });
    };
    return writer.change(name, options, async (document) => {
      const prepared = await prepare();
      assertOpen();
      options.signal?.throwIfAborted();
      assertNotDeleted();
      if (prepared === undefined) return undefined;
      if (prepared.state === "same") {
        await this.#checkExpectation(name, options);
        await markRestored(this.#parts, name, prepared.source, requested);
        return { changed: false, recreated: false };
      }
      // The mark does not wait for replica acknowledgements, which may never come.
      let marking: Promise<void> | undefined;
      const onCommitted = (): void =>
        void (marking = markRestored(this.#parts, name, prepared.source, requested)).catch(() => undefined);
      const { state } = await document.submit({ ...prepared, basis: { kind: "latest" }, onCommitted }, options);
      await marking;
      if (state === "saved") return { changed: true, recreated: !isAlive(prepared.incarnation) };
      assertNotDeleted();
      return undefined;
    });
  }

  /** A revert that changes nothing must still fail on a stale `expects`. An empty edit makes the replica check it. */
  async #checkExpectation(name: string, { by, expects, timeoutMs, signal }: Acting): Promise<void> {
    if (expects === undefined) return;
    const edit = { update: EMPTY_UPDATE, incarnation: undefined, stateVector: EMPTY_STATE };
    await this.#parts.writer.submit(name, edit, { by, expects, timeoutMs, signal });
  }

  async #show<Some extends PastAspect>(
    name: string,
    place: ArrivalTime,
    wanted: Wanted<Some>,
  ): Promise<DescribedPast<Some>> {
    checkName(name);
    const { timeMs } = place;
    const answer = await this.#ask({ ...place, ask: "show", name, wanted });
    if (answer.state === "absent")
      return {
        ...absentDocument(name, timeMs, answer.firstMs),
        whole: !this.#parts.reader.lacksRecord(name),
      } as DescribedPast<PastAspect>;
    if (answer.state !== "shown") throw refusal(name, timeMs, answer);
    return { ...pastDocument(name, timeMs, answer), ...(answer.aspects as Pick<Aspects, Some>) };
  }

  /** Adds `doc` as a lazy property, because most callers need only the content. */
  withDoc({ roots, ...past }: DescribedPast<PastAspect>): PastDocument {
    let doc: Y.Doc | undefined;
    const build = (): Y.Doc => {
      const yjs = this.#parts.handles.yjs();
      const made = new yjs.Doc();
      yjs.applyUpdate(made, past.update);
      return made;
    };
    return Object.defineProperty({ ...past, roots: unpackRoots(roots) }, "doc", {
      get: () => (doc ??= build()),
    }) as PastDocument;
  }

  async #list(then: ArrivalTime, options: ListOptions = {}): Promise<PastDocumentInfo[]> {
    const { limit = DOCUMENTS_PAGE, deleted = false, prefix, after } = options;
    checkWhole("limit", limit, 1, DOCUMENTS_PAGE_MAX);
    const place = { ...(prefix === undefined ? {} : { prefix }), ...(after === undefined ? {} : { after }) };
    const answer = await this.#ask({ ...then, ask: "list", query: { ...place, limit, deleted } });
    if (answer.state === "gone") throw new HistoryGoneError(then.timeMs, answer.oldestMs);
    if (answer.state !== "listed") throw unexpected(answer);
    return answer.documents.map(({ changedMs, ...info }) => ({ ...info, changedAt: dateOf(changedMs) }));
  }

  async #ask(question: HistoryRequest): Promise<HistoryAnswer> {
    const answer = await this.#run("answer", "name" in question ? question.name : "the history", question);
    if (answer.state === "ambiguous" && question.ask !== "history") throw ambiguousInstant(question.timeMs);
    return answer;
  }

  #locate(instant: Instant): ArrivalTime {
    const { times } = this.#parts;
    if (typeof instant === "number" && instant < 0 && Number.isFinite(instant)) {
      return times.locate({ agoMs: Math.ceil(-instant) });
    }
    const timeMs = Math.floor(instantMs(instant));
    if (!Number.isFinite(timeMs) || timeMs < 0) {
      throw new YarrowError(
        "YARROW_CONFIG_INVALID",
        `the time must be a date, or milliseconds since 1970, not ${String(instant)}`,
      );
    }
    const { nowMs } = times;
    if (timeMs <= nowMs) return times.locate({ atMs: timeMs });
    throw new YarrowError(
      "YARROW_CONFIG_INVALID",
      `${formatInstant(timeMs)} is in the future; this peer's time is ${formatInstant(nowMs)}`,
    );
  }
}

/** Returns NaN for any other type, which JavaScript callers may pass. */
function instantMs(instant: unknown): number {
  if (isDate(instant)) return instant.getTime();
  return typeof instant === "number" ? instant : Number.NaN;
}

function pastDocument(name: string, timeMs: number, shown: HistoricalContent): DescribedPast<never> {
  const { alive, changedMs, incarnation, whole, fingerprint } = shown;
  return {
    incarnation,
    whole,
    fingerprint,
    state: alive ? "alive" : "deleted",
    name,
    at: new Date(timeMs),
    changedAt: dateOf(changedMs),
    firstAt: undefined,
  };
}

function absentDocument(
  name: string,
  timeMs: number,
  firstMs: number | undefined,
): Omit<DescribedPast<PastAspect>, "whole"> {
  return {
    name,
    at: new Date(timeMs),
    state: "absent",
    incarnation: 0,
    fingerprint: "",
    contentDigest: "",
    roots: {},
    update: Uint8Array.of(0, 0),
    changedAt: undefined,
    firstAt: dateOf(firstMs),
  };
}

function describeChange(entry: HistoryEntry): DocumentHistory["entries"][number] {
  const { atMs, firstMs, kind, incarnation, rows, updates, bytes, writers, damaged } = entry;
  const [at, from] = [new Date(atMs), new Date(firstMs)];
  return { at, from, kind, incarnation, batches: rows, updates, bytes, writers, damaged };
}

function refusal(name: string, timeMs: number, answer: HistoryAnswer): YarrowError {
  if (answer.state === "gone") return new HistoryGoneError(timeMs, answer.oldestMs);
  if (answer.state === "erased") {
    return new YarrowError("YARROW_HISTORY_GONE", `${name} has been erased, together with its history`, {
      hint: "`yarrow history NAME` shows when. Older backups may still contain the document.",
    });
  }
  if (answer.state === "damaged") {
    return new YarrowError("YARROW_HISTORY_GONE", `the history of ${name} is damaged on this peer`, {
      hint: "Revert it on another peer. `yarrow show NAME --at TIME` shows what remains here.",
    });
  }
  const hint = "To remove the current content, delete the document: yarrow delete NAME.";
  if (answer.state === "deleted") {
    return new YarrowError("YARROW_DOCUMENT_DELETED", `${name} was deleted at ${formatInstant(timeMs)}`, { hint });
  }
  if (answer.state !== "absent") return unexpected(answer);
  // History is local, so it cannot tell a new document from an older one that a sync has brought.
  const first =
    answer.firstMs === undefined
      ? "it did not arrive later either"
      : `its history here begins at ${formatInstant(answer.firstMs)}`;
  return new YarrowError(
    "YARROW_DOCUMENT_NOT_FOUND",
    `this peer did not have ${name} at ${formatInstant(timeMs)}; ${first}`,
    {
      hint: `If the document is older, ask a peer that has had it for longer. ${hint}`,
    },
  );
}

function unexpected(answer: HistoryAnswer): YarrowError {
  return new YarrowError(
    "YARROW_DOCUMENT_QUARANTINED",
    `the history cannot be read: unexpected result ${answer.state}`,
  );
}

function checkWhole(option: string, value: number, min: number, max: number): void {
  if (Number.isInteger(value) && value >= min && value <= max) return;
  throw new YarrowError(
    "YARROW_CONFIG_INVALID",
    `${option} must be a whole number from ${min} to ${max}, not ${value}`,
  );
}

function dateOf(ms: number | undefined): Date | undefined {
  return ms === undefined ? undefined : new Date(ms);
}
