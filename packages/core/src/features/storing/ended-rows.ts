/**
 * Decides whether a deletion may remove a row. It changes nothing.
 *
 * Invariants
 * 1. A deletion whose call saw no row, or whose row is recorded as absent, removes none.
 * 2. While the call may have succeeded, other peers remove only the row that it saw, with the same revision and bytes.
 *    The revision alone would not do, because a counter starts again in a new row.
 * 3. The call's own peer knows that it has not succeeded yet, and tells the others when it gives up. These peers remove
 *    the content that the call saw, or any state of the deleted document, under whichever revision.
 * 4. A deletion that has not read the row removes any row.
 * 5. The exception to all of these is content that this process stored before it heard of the deletion.
 */
import { createHash } from "node:crypto";
import { deletionOf, lastErasure } from "@yarrow/protocol";
import { MERGED_LIMITS, scanUpdate, withoutContainers } from "@yarrow/replica";
import { fenceOf, owedRecord } from "../../companions/records.ts";
import type { NamedIncarnation } from "../../companions/records.ts";
import { hasFact, isAbsenceRecorded, isRowGone, namedDeletion } from "../../companions/row-marks.ts";
import type { RowFact } from "../../companions/row-marks.ts";
import type { FilledRow, Row } from "../loading/index.ts";
import { hashRevision } from "./row-memory.ts";
import type { RowParts } from "./row-parts.ts";

/** The log has the reason of each removal, and the reference explains them. */
export type RemovalReason = "late-store" | "no-revision" | "unread" | "same-row" | "same-content" | "same-document";

/** `remove`: `store` gets the deletion. `gone`: the deleted row no longer exists. `unknown`: it may be a later row. */
type Fate =
  | { readonly action: "remove"; readonly reason: RemovalReason }
  | { readonly action: "gone"; readonly reason: "absence-recorded" | "call-saw-no-row" | "cleared" }
  | { readonly action: "unknown"; readonly reason: "other-row" };

interface Clues {
  /** See invariant 5. */
  readonly isLateStore: boolean;
  readonly isAbsenceRecorded: boolean;
  /** `none`: the answer has no revision. */
  readonly row: "none" | "blank" | "filled";
  readonly call: "did-not-read" | "saw-no-row" | "saw-row";
  /** Compares the row with the one that the call saw, which takes a worker. */
  readonly compare: () => Promise<Comparison>;
}

interface Comparison {
  /** The revision and the bytes are equal. */
  readonly isSameRow: boolean;
  readonly isSameContent: boolean;
  /** One of the row's clients has written to a deleted document of this name. */
  readonly hasEndedWriter: boolean;
  /** This peer knows that the call has not succeeded; see invariant 3. */
  readonly isUnsettled: boolean;
}

/** What a deleting call knows after it has read the row, which is undefined if it was refused. */
export async function factsOf(parts: RowParts, name: string, row: Row | undefined): Promise<RowFact[]> {
  if (row?.revision === undefined) return ["read", "absent"];
  const content = await contentFact(parts, name, row);
  // Nothing tells two blank rows with equal counters apart.
  const exact = row.kind === "empty" ? [] : [rowFact(row, content)];
  return ["read", `caller ${parts.store.readPeerId()}`, content, ...exact];
}

export async function fateOf(clues: Clues): Promise<Fate> {
  const { row, call } = clues;
  if (clues.isLateStore) return { action: "remove", reason: "late-store" };
  if (clues.isAbsenceRecorded) return { action: "gone", reason: "absence-recorded" };
  // An application that only mirrors documents never shows a row.
  if (row === "none") return { action: "remove", reason: "no-revision" };
  if (call === "saw-no-row") return { action: "gone", reason: "call-saw-no-row" };
  if (call === "did-not-read") return { action: "remove", reason: "unread" };
  const { isSameRow, isSameContent, hasEndedWriter, isUnsettled } = await clues.compare();
  if (isSameRow) return { action: "remove", reason: "same-row" };
  if (row === "blank" && !isSameContent) return { action: "gone", reason: "cleared" };
  if (isUnsettled && isSameContent) return { action: "remove", reason: "same-content" };
  if (isUnsettled && hasEndedWriter) return { action: "remove", reason: "same-document" };
  return { action: "unknown", reason: "other-row" };
}

/** Gathers what this peer knows about a row and the name's latest deletion. */
export function cluesOf(parts: RowParts, document: NamedIncarnation, row: Row): Clues {
  const { store } = parts;
  const deletion = namedDeletion(document);
  const has = (fact: RowFact): boolean => hasFact(store, deletion, fact);
  const existing = row.kind === "empty" ? "blank" : "filled";
  const reading = has("read") ? "saw-row" : "did-not-read";
  return {
    isLateStore: isLateStore(parts, document, row),
    isAbsenceRecorded: isAbsenceRecorded(store, deletion),
    row: row.revision === undefined ? "none" : existing,
    call: has("absent") ? "saw-no-row" : reading,
    compare: async () => {
      const content = await contentFact(parts, document.name, row);
      return {
        isSameRow: row.kind !== "empty" && has(rowFact(row, content)),
        isSameContent: has(content),
        hasEndedWriter: endedWriters(parts, document.name, row) !== "none",
        isUnsettled: has(`caller ${store.readPeerId()}`) || parts.incarnationOf(owedRecord(deletion)) > 0,
      };
    },
  };
}

/** Whether the application may still have the row from before the name's latest deletion. */
export function owesDeletion({ store }: RowParts, document: NamedIncarnation): boolean {
  const deletion = namedDeletion(document);
  return deletion.incarnation > 0 && !store.syncs.peek(() => isRowGone(store, deletion));
}

/** See invariant 5. Without a row: whether the row may be such a store. */
export function isLateStore(parts: RowParts, { name, incarnation }: NamedIncarnation, row?: Row): boolean {
  const { memory, store } = parts;
  const last = memory.lastStore(name);
  if (last === undefined || last.beganOn === "content" || last.incarnation >= incarnation) return false;
  if (hasFact(store, { name, incarnation: last.incarnation }, `store ${last.id}`)) return false;
  const isErased = last.incarnation < lastErasure(incarnation);
  const deletion = { name, incarnation: isErased ? lastErasure(incarnation) : deletionOf(last.incarnation) };
  // A blank row is the application's own, so only erased content justifies its removal.
  const wasInsertedLate = last.beganOn === "nothing" && hasFact(store, deletion, "read");
  if (!isErased && !wasInsertedLate) return false;
  if (row === undefined) return true;
  if (row.revision === undefined) return wasInsertedLate;
  return hashRevision(row.revision) === last.revision && endedWriters(parts, name, row) === "all";
}

/** The ids of converted content change with the incarnation, so its bytes say nothing. */
function rowFact({ kind, revision, state }: FilledRow, content: RowFact): RowFact {
  const hash = createHash("sha256").update(kind === "yjs" ? state.update : content);
  return `row ${hashRevision(revision)} ${hash.digest("base64url")}`;
}

async function contentFact({ run }: RowParts, name: string, row: Row): Promise<RowFact> {
  return `content ${row.kind === "empty" ? "" : await run("hashContent", name, row.state.update)}`;
}

/** How many of the row's clients have written to a deleted document of this name. Unrelated documents share containers. */
function endedWriters({ store }: RowParts, name: string, row: Row): "all" | "some" | "none" {
  if (row.kind !== "yjs") return "none";
  const fence = fenceOf(store.readDocument(name));
  const clients = scanUpdate(row.state.update, MERGED_LIMITS).sections.map(({ client }) => client);
  if (clients.length > 0 && clients.every((client) => fence.has(client))) return "all";
  return withoutContainers(clients).some((client) => fence.has(client)) ? "some" : "none";
}
