/** Reads the kept versions of a name, and the content for which each was kept. */
import { assemble, describeHidden, difference, idSetOf, intersection } from "@yarrow/content/conflicts";
import type { HiddenContent, IdSet } from "@yarrow/content/conflicts";
import { loadDoc } from "@yarrow/replica";
import type { Store } from "@yarrow/replica";
import * as Y from "yjs";
import { incarnationOf } from "../../documents/reader.ts";
import { keptRecord, listAll } from "../../companions/records.ts";
import { readVersion, versionSizes } from "../../companions/stored-version.ts";
import type { StoredVersion } from "../../companions/stored-version.ts";

export interface KeptVersion extends StoredVersion {
  readonly id: string;
}

export const NO_IDS: IdSet = idSetOf([]);

/** The first of the client ids that no document has. Resolving one records a fact, such as {@link receiptOf}. */
export const RECEIPTS: number = 2 ** 49;

export function readKept(store: Store, name: string): KeptVersion[] {
  // Most names have no kept version, which one read of their records shows.
  if (listAll(store, keptRecord(name, "v")).length === 0) return [];
  return [...versionSizes(store, name).keys()].flatMap((id) => {
    const version = incarnationOf(store, keptRecord(name, id)) > 0 ? readVersion(store, name, id) : undefined;
    return version === undefined ? [] : { ...version, id };
  });
}

export function unseenIn({ unseen = [] }: StoredVersion): IdSet {
  return idSetOf(unseen.map(([client, from, to]) => ({ id: Y.createID(client, from), length: to - from })));
}

/** Resolving these ids says that a user has restored the version with this id. */
export function receiptOf(id: string): IdSet {
  return idSetOf([{ id: Y.createID(RECEIPTS + Number.parseInt(id.slice(1, 13), 16), 0), length: 1 }]);
}

/** Whether `whole` has every insertion of `part`, including those that were removed again. */
export function hasAllEdits(whole: StoredVersion, part: StoredVersion): boolean {
  const clocks = Y.parseUpdateMeta(whole.update).to;
  return (part.unseen ?? []).every(([client, , to]) => (clocks.get(client) ?? 0) >= to);
}

export function docOf({ update }: StoredVersion): Y.Doc {
  return loadDoc([update], new Uint8Array(), { gc: false });
}

export function writtenIn(doc: Y.Doc): IdSet {
  return idSetOf([...doc.store.clients.values()].flat());
}

/** A version stands only for what it shows. What a merge had already hidden in it is a conflict of its own. */
export function visibleIn(doc: Y.Doc, ids: IdSet): IdSet {
  return difference(ids, Y.createDeleteSetFromStructStore(doc.store));
}

/** Without `ids`, the version does not say which of its content is at stake, and all of it is. */
export function partsOf(doc: Y.Doc, { update, atMs }: StoredVersion, ids: IdSet | undefined): HiddenContent[] {
  const written = idSetOf(
    [...Y.parseUpdateMeta(update).to].map(([client, length]) => ({ id: Y.createID(client, 0), length })),
  );
  const wanted = visibleIn(doc, intersection(written, ids ?? written));
  const { findings } = describeHidden({
    doc,
    wanted,
    hidden: wanted,
    removed: NO_IDS,
    named: NO_IDS,
    atMs,
  });
  return assemble(findings, NO_IDS);
}
