/** Turns merge patches into edits. */
import { digest } from "lib0/hash/sha256";
import { encodeUtf8 } from "lib0/string";
import * as Y from "yjs";
import { clientError } from "../base/store.ts";
import { targetOf } from "../wire/collection-protocol.ts";
import type { JsonObject } from "./json.ts";
import { netPatch, setsBack } from "./net-patch.ts";
import { applyPatch } from "./patch.ts";
import type { Edit, RecordTable, View } from "./table.ts";
import { hideUnseenValues } from "./unseen-values.ts";
import { EMPTY_UPDATE, load, record } from "./updates.ts";
import { ROOT, jsonOf, valueOf } from "./values.ts";

export type Change = Omit<Edit, "id" | "order">;

/**
 * Patches `doc`, which holds the view's state. The update is `EMPTY_UPDATE` if nothing has changed. `isKnown`: a peer has
 * confirmed the view's incarnation. Errors: invalid, too-large.
 */
export function changeOf(name: string, view: View, doc: Y.Doc, patches: readonly object[], isKnown: boolean): Change {
  const { state, ...source } = view;
  const update = record(doc, () => {
    try {
      for (const patch of patches)
        applyPatch(doc, patch, isKnown ? { name, incarnation: targetOf(view.incarnation) } : undefined);
    } catch (cause) {
      const isTooLarge = (cause as { code?: string }).code === "YARROW_UPDATE_TOO_LARGE";
      throw clientError(isTooLarge ? "too-large" : "invalid", `${name}: ${(cause as Error).message}`, cause);
    }
    // A record needs an item of its creator, even if it has no fields.
    if (!state && !doc.store.clients.has(doc.clientID)) sign(doc);
  });
  const { clientID: client } = doc;
  const creator = state ? view.creator : client;
  return { ...source, name, base: state ?? EMPTY_UPDATE, update: update ?? EMPTY_UPDATE, client, creator };
}

/**
 * Makes a draft again without the fields that `patch` has set back, which would otherwise compete with real changes.
 * `patched` has the draft and the patch. Returns the change with its clock, or undefined if no field was set back.
 */
export function withoutUndone(draft: Edit, patch: object, patched: Y.Doc): [Change, clock: number] | undefined {
  const { name, base: state, incarnation, cluster, follower, creator } = draft;
  const before = valueOf(state) as JsonObject;
  if (!setsBack(patch as JsonObject, before)) return undefined;
  const [doc, net] = [load(state), netPatch(before, JSON.parse(jsonOf(patched)) as JsonObject)];
  const change = changeOf(name, { state, incarnation, cluster, follower, creator }, doc, [net], incarnation > 0);
  return [change, Y.getState(doc.store, doc.clientID)];
}

/**
 * Creates a record again, because the incarnation for which `edits` created it has ended or cannot begin. The user has
 * not seen a document that has the name now, so the new edit is concurrent with all of that.
 */
export function recreate(table: RecordTable, edits: readonly Edit[]): Edit | undefined {
  const { name, creator } = edits[edits.findLastIndex(({ update }) => !update) + 1] ?? edits[0]!;
  const [{ state }, { incarnation, cluster }] = [table.view(name, edits), table.view(name, [])];
  const unseen = { incarnation: targetOf(incarnation) - 1, cluster, creator: undefined, state: undefined };
  const edit = state && remake(edits, unseen, [valueOf(state)]);
  if (!edit || creator === undefined) return edit;
  const heir = load(undefined);
  heir.clientID = heirOf(creator);
  return { ...edit, update: Y.mergeUpdates([edit.update!, record(heir, () => sign(heir))!]) };
}

/** A client id that the record has if it is created again. Files that were added before then find their record by it. */
export function heirOf(creator: number): number {
  return ~creator >>> 0;
}

/** Applies early patches to their record, now that a peer has sent it or has none. Errors: invalid. */
export function reapply(table: RecordTable, edits: readonly Edit[]): Edit | undefined {
  const patches = edits.map(({ earlyPatch }) => JSON.parse(earlyPatch!) as object);
  return remake(edits, table.view(edits[0]!.name, []), patches);
}

/** Several tabs may do this at once. The ids are a hash of the input, so that they all make the same edit. */
function remake(edits: readonly Edit[], view: View, patches: readonly object[]): Edit | undefined {
  const { name, order, prefix, refused, isFromSelection } = edits[0]!;
  const input = [edits.map(({ id }) => id), view.incarnation, digest(view.state ?? EMPTY_UPDATE)].join();
  const hash = new Uint32Array(digest(encodeUtf8(input)).buffer);
  const doc = load(view.state);
  // A state is given only for early patches, whose user has not seen it.
  doc.clientID = view.state ? Math.max(hash[0]!, hash[1]!) : hash[0]!;
  const change = changeOf(name, view, doc, patches, true);
  if (change.update === EMPTY_UPDATE) return undefined;
  // A loaded selection leaves the record out on purpose, so its patch is meant for whatever the peer has.
  const hiding =
    view.state && !isFromSelection ? hideUnseenValues(doc, valueOf(view.state), Math.min(hash[0]!, hash[1]!)) : [];
  return {
    ...change,
    update: Y.mergeUpdates([change.update!, ...hiding]),
    id: hash.join(""),
    order,
    prefix,
    refused,
    isFromSelection,
  };
}

/** Adds an item of the document's client id, and no field. No other writer uses this key. */
function sign(doc: Y.Doc): void {
  const key = `~${doc.clientID}`;
  doc.getMap(ROOT).set(key, null);
  doc.getMap(ROOT).delete(key);
}
