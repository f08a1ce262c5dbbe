/**
 * What a deletion says about the name's row in the application's database. The facts are marks in the document's fence,
 * so no peer has the deletion without them. Their texts are part of the stored format.
 */
import { createHash } from "node:crypto";
import { lastDeletion } from "@yarrow/protocol";
import type { Incarnation } from "@yarrow/protocol";
import { rowMark } from "@yarrow/replica";
import type { Store } from "@yarrow/replica";
import { absentRecord, fenceOf } from "./records.ts";
import type { NamedIncarnation } from "./records.ts";

export type RowFact =
  /** The deleting call has read the row. */
  | "read"
  /** There was no row, so any row is a later one. */
  | "absent"
  /** The id of the peer that ran the call. */
  | `caller ${string}`
  /** A hash of the row's revision and bytes. */
  | `row ${string}`
  /** A hash of its content, whichever revision and Yjs ids it has. */
  | `content ${string}`
  /** The id of a store that had finished before the read. It is marked under the incarnation that was stored. */
  | `store ${number}`;

/** Returns what the write that ends a document must commit with it, given the incarnation that it leads to. */
export type RowEvidence = (deletion: Incarnation) => {
  readonly marks: readonly number[];
  readonly records: readonly string[];
};

/** Runs `work`, which ends the document, and settles its row; see `features/storing/deleting-calls.ts`. */
export type EndDocument = <T>(call: DeletingCall, work: (evidence: RowEvidence) => Promise<T>) => Promise<T>;

export interface DeletingCall {
  readonly name: string;
  readonly renamedTo?: string;
  /** The same object for all deletions of one bulk call, which waits only once for a silent database. */
  readonly bulk?: object | undefined;
}

type Documents = Pick<Store, "readDocument">;

export const NO_EVIDENCE: RowEvidence = () => ({ marks: [], records: [] });

export function markOfFact(incarnation: Incarnation, fact: RowFact): number {
  return rowMark(incarnation, createHash("sha256").update(fact).digest().readUInt32BE());
}

export function hasFact(store: Documents, { name, incarnation }: NamedIncarnation, fact: RowFact): boolean {
  return fenceOf(store.readDocument(name)).has(markOfFact(incarnation, fact));
}

/** Whether the row from before a deletion is known to be gone. */
export function isRowGone(store: Documents, deletion: NamedIncarnation): boolean {
  return isAbsenceRecorded(store, deletion) || hasFact(store, deletion, "absent");
}

export function isAbsenceRecorded(store: Documents, deletion: NamedIncarnation): boolean {
  return (store.readDocument(absentRecord(deletion))?.incarnation ?? 0) > 0;
}

/** A fence for another cluster or space, which gets no records, and so needs the row's absence as a mark. */
export function withAbsence(store: Documents, document: NamedIncarnation, fence: ReadonlySet<number>): number[] {
  const deletion = namedDeletion(document);
  if (deletion.incarnation === 0 || !isAbsenceRecorded(store, deletion)) return [...fence];
  return [...new Set(fence).add(markOfFact(deletion.incarnation, "absent"))].sort((left, right) => left - right);
}

/** The last deletion of the name. Its incarnation is 0 if there was none. */
export function namedDeletion({ name, incarnation }: NamedIncarnation): NamedIncarnation {
  return { name, incarnation: lastDeletion(incarnation) };
}
