/**
 * History jobs for the worker thread. The worker reads the store itself, so the rows never pass through the main
 * thread.
 */
import { assert } from "@yarrow/protocol";
import type { Incarnation } from "@yarrow/protocol";
import { lastArrivalOf, listPast, pastRecord, prepareRevert, readHistory, readPast } from "@yarrow/replica";
import type { HistoryPage, HistoryQuery, PastListing, PastQuery, PreparedRevert } from "@yarrow/replica";
import { readAttributions, withDeleters, writersBy } from "../authors/index.ts";
import { fenceOf } from "../../companions/records.ts";
import { describe } from "../../documents/describe.ts";
import type { Aspects, Wanted } from "../../engine/aspects.ts";
import { requestQuarantine } from "../../documents/reader.ts";
import type { SqliteStore } from "../../store/sqlite-store.ts";
import type { ArrivalTime } from "./arrival-times.ts";
import { snapshotTask } from "../../store/connections/snapshots.ts";

export type HistoryRequest =
  | (ArrivalTime & {
      readonly ask: "show";
      readonly name: string;
      readonly wanted: Wanted;
    })
  | (ArrivalTime & { readonly ask: "list"; readonly query: PastQuery })
  | { readonly ask: "history"; readonly name: string; readonly query: HistoryQuery }
  | (ArrivalTime & { readonly ask: "revert"; readonly name: string });

export type HistoryAnswer =
  /** The requested time is imprecise, and the content changed within its range. */
  | { readonly state: "ambiguous" }
  | HistoricalContent
  | { readonly state: "listed"; readonly documents: readonly PastListing[] }
  | { readonly state: "told"; readonly history: HistoryPage | undefined }
  | PreparedRevert;

export interface HistoricalContent {
  readonly state: "shown";
  readonly alive: boolean;
  readonly incarnation: Incarnation;
  readonly changedMs: number | undefined;
  readonly whole: boolean;
  readonly fingerprint: string;
  readonly aspects: Partial<Aspects>;
}

export const TASKS = {
  answer: snapshotTask((store, _name: string, question: HistoryRequest) => answer(store, question)),
};

function answer(store: SqliteStore, question: HistoryRequest): HistoryAnswer {
  if (question.ask !== "history" && isAmbiguous(store, question)) return { state: "ambiguous" };
  switch (question.ask) {
    case "show":
      return show(store, question);
    case "list": {
      const documents = listPast(store, question.timeMs, question.query);
      if (documents === undefined) return { state: "gone", oldestMs: store.prunedThroughMs() };
      return { state: "listed", documents };
    }
    case "history": {
      const attributions = readAttributions(store, question.name);
      const writers = writersBy(attributions, fenceOf(store.readDocument(question.name)));
      const page = readHistory(store, question.name, question.query, writers);
      const history = page && { ...page, entries: page.entries.map((entry) => withDeleters(entry, attributions)) };
      return { state: "told", history };
    }
    case "revert": {
      const prepared = prepareRevert(store, question.name, question.timeMs);
      if (prepared.state === "damaged") requestQuarantine(store, question.name);
      return prepared;
    }
  }
}

/**
 * Whether the possible meanings of the time give different results. A time that matches an arrival exactly is never
 * ambiguous.
 */
function isAmbiguous(store: SqliteStore, question: Exclude<HistoryRequest, { ask: "history" }>): boolean {
  const { timeMs, orUntilMs } = question;
  if (orUntilMs === undefined) return false;
  const lastChange = (ms: number): number =>
    question.ask === "list" ? store.lastArrivalThrough(ms) : lastArrivalOf(store, question.name, ms);
  const last = lastChange(timeMs);
  return last !== timeMs && last !== lastChange(orUntilMs);
}

function show(store: SqliteStore, { name, timeMs, wanted }: Extract<HistoryRequest, { ask: "show" }>): HistoryAnswer {
  const past = readPast(store, name, timeMs);
  // Within the history window, only damage makes a state unavailable.
  if (past.state === "gone" ? timeMs >= store.prunedThroughMs() : "damaged" in past && past.damaged)
    requestQuarantine(store, name);
  if (past.state === "gone" || past.state === "absent" || past.state === "erased") return past;
  const { incarnation, changedMs, damaged, parts } = past;
  const clusterId = store.readClusterId();
  assert(clusterId !== undefined, "a store with documents has a cluster id");
  const { fingerprint, deleteSet } = pastRecord(past, clusterId);
  return {
    state: "shown",
    alive: past.state === "alive",
    incarnation,
    changedMs,
    whole: !damaged,
    fingerprint: fingerprint.toHex(),
    aspects: describe({ parts, deleteSet, keepDeleted: store.readKeepDeleted() === "now" }, wanted),
  };
}
