/**
 * Remakes unsaved edits when the record on which they were made is replaced.
 *
 * The rule: an edit is a Yjs update, which fits only its own base. To move it to another base, we take the JSON patches
 * that the user wrote, and apply those again. There are three such bases:
 *
 * - The record has arrived after the user patched it (an early patch): `remakeOnRecord`.
 * - The new record's incarnation has ended, so it must be created in the next one: `remakeAsNewRecord`.
 * - The record was erased, and the user's fields stay in the outbox: `remakeAsOrphan`.
 *
 * Invariants
 *
 * 1. The new edit repeats only what the user wrote. The bases of the old ones may hold content that was erased since.
 * 2. Several tabs may do this at once. The ids are a hash of the input, so equal ids mean equal content. Ids
 *    without a variant are already stored, so an input that can give other content needs a variant.
 * 3. An early patch is applied once. The store may still have it after a peer has saved it, as when the page is killed,
 *    and it would then replace later values. So it leaves a receipt in the record: a key that is set and removed.
 */
import { lastDeletion, writtenIncarnation } from "../../wire/incarnation.ts";
import { digest } from "lib0/hash/sha256";
import { encodeUtf8 } from "lib0/string";
import * as Y from "yjs";
import { identifying } from "../../base/record-writers.ts";
import { isSameJson } from "../json.ts";
import type { JsonObject } from "../json.ts";
import { EMPTY_UPDATE, load, mergeStates, record, writersOf } from "../updates.ts";
import { ROOT, valueOf } from "../values.ts";
import { changeOf, sign } from "./changes.ts";
import { ORPHANED, snapshotOf } from "./edit.ts";
import type { Edit, Refusal, Snapshot } from "./edit.ts";
import { joinPatches, netPatch, patched } from "./net-patch.ts";
import { isSameDocument } from "./row.ts";
import type { Identity } from "./row.ts";
import { hideUnseenValues } from "./unseen-values.ts";

/** Where the row of early patches is from: a peer's answer, or else the device. */
export type RowOrigin = "peer" | "followed" | "remembered";

const ERASED: Refusal = {
  code: "deleted",
  reason: "the record was erased; discard the change, and make it again if it was meant for a new record",
};

/** The characters of an edit's id that its receipt has. */
const RECEIPT_LENGTH = 10;

/**
 * Applies early patches to their record. Returns undefined if they change nothing. `areStored`: the client has an offline
 * store. Errors: invalid.
 */
export function remakeOnRecord(
  all: readonly Edit[],
  snapshot: Snapshot,
  origin: RowOrigin,
  areStored: boolean,
): Edit | undefined {
  const edits = areStored && snapshot.state ? unapplied(all, load(snapshot.state)) : all;
  if (!edits.length) return undefined;
  const texts = edits.map(({ earlyPatch }) => earlyPatch!);
  const patches = texts.map((text) => JSON.parse(text) as object);
  const receipts = areStored ? edits.map(receiptOf) : [];
  // Invariant 2: without a variant, the ids stand for an edit that lists unseen values only in this case.
  const listedEarlier = origin === "peer" && !edits[0]!.isFromSelection;
  const variant = !listedEarlier && edits.some((one) => listsUnseenValues(one, origin)) ? ["listed"] : [];
  if (origin === "remembered") variant.unshift("true");
  const edit = applyPatches(edits, snapshot, patches, origin, variant, receipts);
  if (origin === "peer" || !snapshot.state) return edit;
  return edit && { ...edit, written: joinPatches(texts) };
}

/** Whether the state already has all of these early patches. */
export function areApplied(edits: readonly Edit[], state: Uint8Array | undefined): boolean {
  return !!state && !unapplied(edits, load(state)).length;
}

/**
 * Creates a record again, because the incarnation for which `edits` created it has ended or cannot begin. The user has
 * not seen the `present` document of the name, so the new edit is concurrent with all of that.
 */
export function remakeAsNewRecord(edits: readonly Edit[], present: Identity): Edit | undefined {
  const edit = remakeOnEmptyBase(edits, { incarnation: lastDeletion(present.incarnation), cluster: present.cluster });
  const creator = afterLastDeletion(edits)[0]?.creator;
  if (!edit || creator === undefined) return edit;
  const heir = load(undefined);
  heir.clientID = heirOf(creator);
  return { ...edit, update: Y.mergeUpdates([edit.update!, record(heir, () => sign(heir))!]) };
}

/** Keeps the user's own fields of a record that was erased. Returns undefined if the user has deleted it too. */
export function remakeAsOrphan(edits: readonly Edit[]): Edit | undefined {
  const edit = remakeOnEmptyBase(edits, { incarnation: ORPHANED, cluster: edits[0]!.cluster });
  return edit && { ...edit, creator: undefined, refused: ERASED };
}

/**
 * Applies a draft's deletion to the record that another tab has created again from that draft, before it heard of the
 * deletion. Returns undefined if `heir` is no such record. If it differs from what the user saw, it becomes a conflict.
 */
export function remakeDeletion(deletion: Edit, heir: Snapshot): Edit | undefined {
  const { state, ...source } = heir;
  if (!state || deletion.creator === undefined || isSameDocument(deletion, heir)) return undefined;
  if (!writersOf(state).includes(heirOf(deletion.creator))) return undefined;
  const base = isSameJson(valueOf(state), valueOf(deletion.base)) ? state : EMPTY_UPDATE;
  return { ...deletion, ...source, base, id: `${deletion.id}+${heir.incarnation}` };
}

/**
 * Applies a draft's deletion to the `saved` record, if a peer has put the draft into a later incarnation than the device had
 * expected. The base stays, so a peer keeps as conflicts whatever else the record has. Returns undefined for any other record.
 */
export function redirectDeletion(deletion: Edit, saved: Snapshot): Edit | undefined {
  const { state, ...source } = saved;
  if (!state || saved.incarnation <= writtenIncarnation(deletion.incarnation)) return undefined;
  const writers = new Set(writersOf(state));
  if (!identifying(writersOf(deletion.base)).some((writer) => writers.has(writer))) return undefined;
  return { ...deletion, ...source, id: `${deletion.id}+${saved.incarnation}`, refused: undefined };
}

/** A client id that the record has if it is created again. Files that were added before then find their record by it. */
export function heirOf(creator: number): number {
  return ~creator >>> 0;
}

/** What the user has written in this edit. */
export function patchOf(edit: Pick<Edit, "base" | "update"> & Partial<Edit>): object {
  const { base, update, written, earlyPatch, creator } = edit;
  // Joined patches do not show that an object was removed and set again, which a record that is created again needs.
  const text = creator === undefined ? (written ?? earlyPatch) : earlyPatch;
  if (text) return JSON.parse(text) as object;
  const after = valueOf(mergeStates([base, update!]));
  return Array.isArray(after) ? after : netPatch(valueOf(base) as JsonObject, after as JsonObject);
}

function receiptOf({ id }: Edit): string {
  return `~${id.slice(-RECEIPT_LENGTH)}`;
}

/** Invariant 3. A patch that was sent as it had been made has left its own items instead. */
function unapplied(edits: readonly Edit[], doc: Y.Doc): readonly Edit[] {
  const keys = doc.share.get(ROOT)?._map;
  return edits.filter((edit) => {
    const clock = Y.parseUpdateMeta(edit.update!).to.get(edit.client!) ?? Infinity;
    return !keys?.has(receiptOf(edit)) && Y.getState(doc.store, edit.client!) < clock;
  });
}

function afterLastDeletion(edits: readonly Edit[]): readonly Edit[] {
  return edits.slice(edits.findLastIndex(({ update }) => !update) + 1);
}

/** What another tab has written while this one deleted the record. It can sort before the deletion. */
function patchesUnseenByDeletion(edits: readonly Edit[]): object[] {
  const at = edits.findLastIndex(({ update }) => !update);
  const deletion = edits[at];
  if (!deletion) return [];
  return afterLastDeletion(edits.slice(0, at))
    .map(({ base, update }) => patchOf({ base: mergeStates([deletion.base, base]), update }))
    .filter((patch) => Object.keys(patch).length > 0);
}

/** Makes an edit that creates a record from the user's own fields. Returns undefined if there are none. */
function remakeOnEmptyBase(edits: readonly Edit[], identity: Identity): Edit | undefined {
  const { state } = snapshotOf(undefined, edits, undefined);
  const patches = [...patchesUnseenByDeletion(edits), ...afterLastDeletion(edits).map(patchOf)];
  if (!patches.length) return undefined;
  const empty = { ...identity, creator: undefined, state: undefined };
  const whole = state && valueOf(state);
  const own = patches.reduce<unknown>((value, patch) => patched(value, patch), {}) as object;
  // Invariant 2: without a variant, the ids stand for an edit that writes the whole value.
  if (whole && isSameJson(own, whole)) return applyPatches(edits, empty, [whole], "peer", []);
  return applyPatches(edits, empty, [own], "peer", [JSON.stringify(own)]);
}

/** Whether the values that an early patch replaces become conflicts, unless its base had them. */
function listsUnseenValues({ isOnShownRecord, isFromSelection }: Edit, origin: RowOrigin): boolean {
  return isOnShownRecord ?? (origin === "peer" && !isFromSelection);
}

/** Makes the one edit that replaces `edits`. `variant` is further input for the hash of its ids. */
function applyPatches(
  edits: readonly Edit[],
  snapshot: Snapshot,
  patches: readonly object[],
  origin: RowOrigin,
  variant: readonly string[],
  receipts: readonly string[] = [],
): Edit | undefined {
  const { name, order, prefix, refused } = edits[0]!;
  const { state, incarnation } = snapshot;
  const input = [edits.map(({ id }) => id), incarnation, digest(state ?? EMPTY_UPDATE), ...variant, ...receipts].join();
  const hash = new Uint32Array(digest(encodeUtf8(input)).buffer);
  const doc = load(state);
  // A state is given only for early patches, whose user has not seen it.
  doc.clientID = state ? Math.max(hash[0]!, hash[1]!) : hash[0]!;
  const change = changeOf(name, snapshot, doc, patches, { isKnown: true, writesUnchanged: origin === "remembered" });
  if (change.update === EMPTY_UPDATE) return undefined;
  const first = edits.findIndex((edit) => listsUnseenValues(edit, origin));
  let hiding: Uint8Array[] = [];
  if (state && first >= 0) {
    const before = patches.slice(0, first).reduce((value, patch) => patched(value, patch) as object, valueOf(state));
    hiding = hideUnseenValues(doc, before, valueOf(edits[first]!.base), Math.min(hash[0]!, hash[1]!));
  }
  const signatures = receipts.map((key) => record(doc, () => sign(doc, key))!);
  const id = hash.join("");
  return {
    ...change,
    update: Y.mergeUpdates([change.update!, ...hiding, ...signatures]),
    id,
    ...(state && !hiding.length && { draft: id, attempts: [] }),
    order,
    prefix,
    refused,
  };
}
