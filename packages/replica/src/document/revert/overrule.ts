/**
 * Compares a document with a state from outside the cluster, and computes the edit that gives it that state's content.
 *
 * Programs that convert content often choose a fixed client id, so the same id does not prove the same item. Nothing here
 * merges a state before its items have been compared with the document's.
 */
import * as Y from "yjs";
import { applyParts, loadDoc } from "../values/load-doc.ts";
import { typeName, type SharedType } from "../values/type-name.ts";
import { describeDoc, isLive, unitTexts } from "./content-text.ts";
import { revertUpdate } from "./revert.ts";

export interface Overrule {
  /** The document as Yjs V1 updates. There are none while it is deleted. */
  readonly parts: readonly Uint8Array[];
  readonly fence: ReadonlySet<number>;
  readonly keepDeleted: boolean;
  /** The state whose content the document gets. */
  readonly wanted: Uint8Array;
  /** Whether the edit should take that state's own items, because another server may still serve them. */
  readonly prefersItems: boolean;
}

export interface Overruled {
  /** Undefined if the document needs no edit. */
  readonly edit: Uint8Array | undefined;
  /** The document's state vector before the edit. */
  readonly stateVector: Uint8Array;
  /** The whole document with the edit. */
  readonly result: Uint8Array;
  /** Whether the content was equal already. */
  readonly isEqual: boolean;
}

const NO_DELETES = new Uint8Array();

/** Equal for states with equal content, whichever items they have. It is empty if there is no content. */
export function describeContent(parts: readonly Uint8Array[]): string {
  return describeDoc(loadDoc(parts, NO_DELETES, { gc: true }), isLive);
}

/** Whether a state has other content than the document under an id that both use. */
export function contradicts(parts: readonly Uint8Array[], state: Uint8Array): boolean {
  return haveRivalItems(loadDoc(parts, NO_DELETES, { gc: false }), loadDoc([state], NO_DELETES, { gc: false }));
}

/** Errors from Yjs propagate. */
export function overrule({ parts, fence, keepDeleted, wanted, prefersItems }: Overrule): Overruled {
  const doc = loadDoc(parts, NO_DELETES, { gc: !keepDeleted });
  const other = loadDoc([wanted], NO_DELETES, { gc: false });
  const stateVector = Y.encodeStateVector(doc);
  const isEqual = describeDoc(doc, isLive) === describeDoc(other, isLive);
  const isFenced = [...other.store.clients.keys()].some((id) => fence.has(id) && !doc.store.clients.has(id));
  const takesItems = prefersItems && !isFenced && !haveRivalItems(doc, other);
  // With the state's items, the document is a later state of it, and the rest is a revert.
  const present = { incarnation: takesItems ? "same" : "other", parts } as const;
  const { update } = revertUpdate({ past: [wanted], present, fence });
  let isChanged = false;
  doc.on("update", () => (isChanged = true));
  applyParts(doc, [...(takesItems ? [wanted] : []), ...(update === undefined ? [] : [update])]);
  const edit = isChanged ? Y.encodeStateAsUpdate(doc, stateVector) : undefined;
  return { edit, stateVector, result: Y.encodeStateAsUpdate(doc), isEqual };
}

/** Deleted content may be gone. A state of client 0 alone then gets no benefit of the doubt, since that id is not random. */
function haveRivalItems(doc: Y.Doc, other: Y.Doc): boolean {
  const isDoubtful = other.store.clients.size === 1 && other.store.clients.has(0);
  for (const [client, theirs] of other.store.clients) {
    const ours = doc.store.clients.get(client) ?? [];
    let [at, otherAt] = [0, 0];
    while (at < ours.length && otherAt < theirs.length) {
      const own = ours[at]!;
      const item = theirs[otherAt]!;
      const ownEnd = own.id.clock + own.length;
      const end = item.id.clock + item.length;
      if (hasContent(item) && (hasContent(own) ? !overlapsEqually(own, item) : isDoubtful)) return true;
      if (ownEnd <= end) at += 1;
      if (end <= ownEnd) otherAt += 1;
    }
  }
  return false;
}

function hasContent(struct: Y.Item | Y.GC): struct is Y.Item {
  return struct instanceof Y.Item && !(struct.content instanceof Y.ContentDeleted);
}

function overlapsEqually(one: Y.Item, other: Y.Item): boolean {
  const from = Math.max(one.id.clock, other.id.clock);
  const to = Math.min(one.id.clock + one.length, other.id.clock + other.length);
  const left = contentBetween(one, from, to);
  const right = contentBetween(other, from, to);
  // Yjs replaces both halves of a surrogate pair when an edit splits it.
  const hasSplitPair = left.includes("\uFFFD") || right.includes("\uFFFD");
  return one.parentSub === other.parentSub && (left === right || hasSplitPair);
}

/** A shared type is described without its children, which have ids of their own. */
function contentBetween({ id, content }: Y.Item, from: number, to: number): string {
  const start = from - id.clock;
  const end = to - id.clock;
  if (content instanceof Y.ContentString) return content.str.slice(start, end);
  if (content instanceof Y.ContentType) return typeName(content.type as SharedType);
  const part = content instanceof Y.ContentAny ? new Y.ContentAny(content.arr.slice(start, end)) : content;
  const units = unitTexts(part, isLive);
  return (part === content ? units.slice(start, end) : units).join("");
}
