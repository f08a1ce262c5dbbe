/**
 * Records a write as a Yjs update, and chooses its client id.
 *
 * The id is normally derived from the edit, so that a repeated request is applied once, on whichever peers:
 * 1. The id covers every byte that is written under it, so different edits share an id only as rarely as two Yjs
 *    clients do. An id that is known to belong to something else is derived again.
 * 2. The id covers the base's state vector, so the same change to a later state is a new edit.
 * 3. It covers the name and the incarnation only if the base is empty. A write is therefore recognized after a rename.
 * 4. It covers the author, if the caller names one, because two users who each append a sale mean two sales. A first
 *    edit and an edit of text are the exceptions, since doubling those gives content that neither user wrote.
 *
 * A document keeps every id forever. So frequent writes without a base, which have no identity that a retry could
 * repeat, use this process's own ids instead. A write with a base never does: repeated at
 * a disconnected peer under another id, it could undo later writes.
 */
import { markSeed, mergeEditParts, seedId } from "@yarrow/replica";
import { loadDoc } from "@yarrow/replica/content";
import * as Y from "yjs";
import { distinguishingDeletions, receiptOf } from "./merge/deletions.ts";
import { DerivedEdit, applyLocally, recordUpdate } from "./merge/derived-edit.ts";
import { mergeEdit } from "./merge/merge-edit.ts";
import type { HiddenByWrite } from "./merge/merge-edit.ts";
import { removedBy } from "./merge/removed-content.ts";
import type { LateContent, RemovedIds } from "./merge/removed-content.ts";
import { Containers } from "./model/containers.ts";
import { Draft } from "./model/draft.ts";
import type { OwnIds } from "./model/draft.ts";
import { union } from "./model/id-sets.ts";
import { isTextual } from "./model/items.ts";
import { dropUnusedFormats } from "./model/unused-formats.ts";
import { marksFor } from "./model/write-marks.ts";
import type { WriteMark } from "./model/write-marks.ts";
import { encodeUpdate } from "./model/encode-update.ts";

export interface EditTarget {
  readonly name: string;
  /** The incarnation that the document has after the write. */
  readonly incarnation: number;
  readonly fence: ReadonlySet<number>;
  readonly current: readonly Uint8Array[];
  /** The same array as `current` if nothing has changed since the base. */
  readonly base: readonly Uint8Array[];
  /** What the caller has named as the base, if anything. */
  readonly baseKind?: "read" | "version" | undefined;
  /** Set to write under this process's own ids. The base must be the current state. */
  readonly own?: ((doc: Y.Doc) => OwnIds) | undefined;
  /** The base, if it is loaded already. It is edited in place. */
  readonly loaded?: Y.Doc | undefined;
  /** Set if the peer repeats a write by itself. The write is refused unless it carries all of this. */
  readonly late?: LateContent | undefined;
  /** Stores nested JSON as shared types. */
  readonly shared?: boolean | undefined;
  /** Set if the same request of another user is another write. */
  readonly author?: string | undefined;
  /** Without it, no peer removes the write's array elements as a copy. */
  readonly mark?: WriteMark | undefined;
}

export interface RecordedEdit<T> extends Partial<HiddenByWrite> {
  readonly result: T;
  /** That of the base. It is empty for a write under own ids, whose base is the current state. */
  readonly stateVector: Uint8Array;
  /** Undefined if the content equals the base. */
  readonly update?: Uint8Array | undefined;
  /** Whether the update makes a visible difference to the current document. */
  readonly changed: boolean;
  /** The derived id. */
  readonly client?: number;
  /** Whether the update also has copies of other users' edits. */
  readonly carries?: boolean;
  /** The blocks that the edit deletes, in which users may still be typing. */
  readonly removed?: RemovedIds | undefined;
  /** The own ids that were used. */
  readonly ends?: ReadonlyMap<number, number> | undefined;
  /** After a write under own ids: the current state with the edit. */
  readonly edited?: Y.Doc;
}

type Edit<T> = (doc: Y.Doc, draft: Draft) => T;

/** A request's edit of the base. */
interface Drafted<T> {
  readonly result: T;
  readonly draft: Draft;
}

interface Derived<T> extends Drafted<T> {
  readonly base: Y.Snapshot;
  readonly stateVector: Uint8Array;
  /** Undefined if the content equals the base. */
  readonly change?: { readonly client: number; readonly update: Uint8Array };
}

/** Errors: those of `edit` and of {@link mergeEdit}. */
export function recordEdit<T>(target: EditTarget, edit: Edit<T>): RecordedEdit<T> {
  const loaded = target.loaded ?? load(target.base);
  if (target.own !== undefined) return recordOwn(target, edit, loaded, target.own(loaded));
  const current = target.base === target.current ? undefined : load(target.current);
  const { result, draft, base, stateVector, change } = derive(target, edit, loaded, current);
  if (change === undefined) return { result, stateVector, changed: false };
  const [{ client, update }, { transaction }] = [change, draft];
  const containers = draft.containers?.updates ?? [];
  // To the merge, the containers are an earlier write that both sides have.
  const addsContainers = current !== undefined && applyLocally(current, containers).changed.size > 0;
  const recorded = { result, stateVector, client, removed: removedBy(transaction, current) };
  const marks = marksFor(transaction, client, target, current);
  const receipt = target.baseKind === undefined ? undefined : receiptOf(transaction, client);
  const needsReceipt =
    receipt !== undefined && !target.fence.has(receipt) && !(current ?? loaded).store.clients.has(receipt);
  const receipts = needsReceipt ? [encodeUpdate([new Y.GC(Y.createID(receipt, 0), 1)])] : [];
  if (current === undefined)
    return { ...recorded, update: joined(update, [...containers, ...marks, ...receipts]), changed: true };
  const length = lengthOf(draft);
  const isRepeat = length > 0 ? Y.getState(current.store, client) === length : isDeletedIn(current, transaction);
  const hasReceipt = receipt !== undefined && Y.getState(current.store, receipt) === 1;
  const isApplied = isRepeat && (length > 0 || hasReceipt || target.late !== undefined);
  const kind = { isRepeat, isApplied, isVersion: target.baseKind === "version", late: target.late };
  const common = containers.length > 0 ? Y.snapshot(load([...target.base, ...containers])) : base;
  const currentParts = [...target.current, ...containers];
  const states = { draft, writer: client, edited: transaction.doc, base: common, current, currentParts, ...kind };
  const { additions, ...merged } = mergeEdit(states, update);
  const changed = merged.changed || addsContainers;
  // A repeated write adds no marks, so a first attempt that is stored without them stays unmarked.
  const parts = [...containers, update, ...additions, ...(isRepeat ? [] : marks)];
  // A write that deletes moved text only looks repeated, and needs its receipt like any first attempt.
  if (!isRepeat || merged.changed) parts.push(...receipts);
  return { ...recorded, ...merged, changed, update: mergeEditParts(parts) };
}

/** What the hash of an edit begins with. */
export function editContext(scope: string, round: number): string {
  return `yarrow content 2\0${scope}\0${round}\0`;
}

function draftEdit<T>(
  target: EditTarget,
  edit: Edit<T>,
  transaction: Y.Transaction,
  { own, current }: { readonly own?: OwnIds; readonly current?: Y.Doc | undefined },
): Drafted<T> {
  const around = { place: target, fence: target.fence, current };
  const draft = new Draft(transaction, own, target.shared === true ? new Containers(transaction, around) : undefined);
  const result = edit(transaction.doc, draft);
  dropUnusedFormats(transaction, [...transaction.changed.keys(), ...draft.copiedTexts]);
  return { result, draft };
}

function recordOwn<T>(target: EditTarget, edit: Edit<T>, doc: Y.Doc, own: OwnIds): RecordedEdit<T> {
  let drafted!: Drafted<T>;
  doc.clientID = own.main;
  const edited = recordUpdate(doc, (transaction) => (drafted = draftEdit(target, edit, transaction, { own })));
  const { result, draft } = drafted;
  const marks = marksFor(draft.transaction, own.main, target);
  if (marks.length > 0) applyLocally(doc, marks);
  const update = edited && joined(edited, marks);
  const [stateVector, removed] = [Y.encodeStateVector(new Map()), removedBy(draft.transaction)];
  return { result, stateVector, update, changed: update !== undefined, ends: own.ends(), removed, edited: doc };
}

/** Edits `doc`, which is the base, and chooses the client id. */
function derive<T>(target: EditTarget, edit: Edit<T>, doc: Y.Doc, current: Y.Doc | undefined): Derived<T> {
  const [base, stateVector] = [Y.snapshot(doc), Y.encodeStateVector(doc)];
  let drafted!: Drafted<T>;
  const run = (transaction: Y.Transaction): unknown => (drafted = draftEdit(target, edit, transaction, { current }));
  const derived = new DerivedEdit(doc, run, () => drafted.draft.containers?.clocks);
  if (!derived.isChange) return { ...drafted, base, stateVector };
  const length = lengthOf(drafted.draft);
  const clockOf = (id: number): number => Y.getState((current ?? doc).store, id) || Y.getState(doc.store, id);
  const isApplied = (client: number): boolean => length > 0 && clockOf(client) === length && !base.sv.has(client);
  const isFree = (client: number): boolean => clockOf(client) === 0 && !target.fence.has(client);

  const scope = `${target.name}\0${target.incarnation}`;
  const isFirst = base.sv.size === 0;
  const editsText = [...drafted.draft.transaction.changed.keys()].some(isTextual);
  const author = editsText ? "" : (target.author ?? "");
  const state = withoutMarkers(base);
  const deletions = target.baseKind === "version" ? "" : distinguishingDeletions(drafted.draft);
  const idInRound = (round: number): number => {
    const digest = derived.digest(editContext(isFirst ? scope : author, round), state, deletions);
    return isFirst ? seedId(digest) : digest.readUInt32BE();
  };
  let client = idInRound(0);
  for (let round = 1; !isApplied(client) && !isFree(client); round++) client = idInRound(round);
  const update = isFirst ? markSeed(derived.encode(client)) : derived.encode(client);
  return { ...drafted, base, stateVector, change: { client, update } };
}

/** How many clocks the edit takes. */
function lengthOf({ transaction: { doc } }: Draft): number {
  return Y.getState(doc.store, doc.clientID);
}

function joined(update: Uint8Array, others: readonly Uint8Array[]): Uint8Array {
  return others.length > 0 ? mergeEditParts([...others, update]) : update;
}

function load(parts: readonly Uint8Array[]): Y.Doc {
  return loadDoc(parts, new Uint8Array(), { gc: false });
}

/** The state vector without clients that have written one deleted position, such as the marker that a rename adds. */
function withoutMarkers({ sv, ds }: Y.Snapshot): Uint8Array {
  const writers = [...sv].filter(([client, clock]) => clock > 1 || !ds.clients.has(client));
  return Y.encodeStateVector(new Map(writers));
}

/** Whether a document already lacks everything that a transaction has deleted. */
function isDeletedIn(doc: Y.Doc, { deleteSet }: Y.Transaction): boolean {
  const present = Y.createDeleteSetFromStructStore(doc.store);
  return Y.equalDeleteSets(union(present, deleteSet), present);
}
