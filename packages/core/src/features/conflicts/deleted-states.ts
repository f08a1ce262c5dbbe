/**
 * Replicates the state in which a document was deleted, once edits have arrived too late for it. Only the deleting site
 * has that state, and a restore must give the same result at every site.
 *
 * It is added to the kept version's companion, in a root of its own. So it moves, is backed up and
 * is erased together with the version. A deletion does not say which peer made it. Every peer therefore adds its last state
 * if the deletion had seen all of it, and readers merge them.
 */
import { createHash } from "node:crypto";
import { idSetOf, intersection } from "@yarrow/content";
import { deletionOf, toHex } from "@yarrow/protocol";
import { encodeCopy, endingOf, loadDoc, readEnded, readSeen } from "@yarrow/replica";
import { separateWaiting, showCommonHistory, wasSeen } from "@yarrow/replica";
import type { Store } from "@yarrow/replica";
import * as Y from "yjs";
import { VERSIONS_BYTES_MAX } from "../../base/limits.ts";
import { incarnationOf, loadAlive } from "../../documents/reader.ts";
import { fenceOf, keptRecord } from "../../companions/records.ts";
import { descriptionName } from "../../companions/stored-file.ts";
import { versionNames, versionSizes } from "../../companions/stored-version.ts";
import type { StateWrite } from "../../documents/writer.ts";
import { uploadsEverOf } from "../files/index.ts";
import { keptId, overlap, ownIdentity } from "../lineage/index.ts";
import { readKept, unseenIn } from "./kept-versions.ts";
import type { KeptVersion } from "./kept-versions.ts";

export interface DeletedState {
  readonly doc: Y.Doc;
  /** The hashed ids of the files that the document had. */
  readonly files: readonly string[];
}

interface Stored {
  readonly update: Uint8Array;
  readonly files: readonly string[];
}

const ROOT = "deleted";

/** Undefined if no peer has added it. */
export function readDeletedState(store: Store, name: string, version: KeptVersion): DeletedState | undefined {
  const stored = readStored(store, name, version);
  if (stored.length === 0) return undefined;
  return { doc: merged(stored.map(({ update }) => update)), files: stored.flatMap(({ files }) => files) };
}

/** The writes that add this peer's last state to the kept versions that lack some of it. */
export function addDeletedStates(store: Store, name: string, versions: readonly KeptVersion[]): StateWrite[] {
  // The other half stays free for the versions themselves.
  let free = [...versionSizes(store, name).values()].reduce((rest, size) => rest - size, VERSIONS_BYTES_MAX / 2);
  const own = new Map<number, Stored | undefined>();
  return versions.flatMap((version) => {
    const { incarnation } = version;
    if (!isOfOwnDocument(store, name, version)) return [];
    const state = own.getOrInsertComputed(incarnation, () => ownDeletedState(store, name, incarnation, versions));
    if (state === undefined || !sharesHistory(version, state.update)) return [];
    const others = readStored(store, name, version).map(({ update }) => update);
    const isKnown = Y.equalSnapshots(Y.snapshot(merged(others)), Y.snapshot(merged([...others, state.update])));
    if (isKnown || (free -= state.update.length) < 0) return [];
    const companion = companionOf(store, name, version);
    return { name: companion, incarnation: incarnationOf(store, companion), update: encode(state) };
  });
}

/** Whether the deletion had seen content that neither this state nor a kept version has. */
export function lacksSeenContent(store: Store, name: string, version: KeptVersion, { doc }: DeletedState): boolean {
  const fence = fenceOf(store.readDocument(name));
  const seen = readSeen(fence, version.incarnation);
  const kept = readKept(store, name).map(({ update }) => Y.parseUpdateMeta(update).to);
  const clockOf = (client: number): number =>
    Math.max(Y.getState(doc.store, client), ...kept.map((clocks) => clocks.get(client) ?? 0));
  return [...fence].some((client) => seen(client) > clockOf(client));
}

/** Whether a version holds late edits of a deleted document, and says which they are. */
export function hasLateEdits(store: Store, name: string, { incarnation, unseen, conflict }: KeptVersion): boolean {
  const ending = endingOf(fenceOf(store.readDocument(name)), incarnation);
  return conflict === undefined && unseen !== undefined && ending === "deleted";
}

/** Another site may have deleted an unrelated document of the same name. */
export function isOfOwnDocument(store: Store, name: string, version: KeptVersion): boolean {
  const { incarnation, origins = [] } = version;
  return hasLateEdits(store, name, version) && overlap(origins, ownIdentity(store, { name, incarnation }).origins);
}

export function sharesHistory({ update, origins = [] }: KeptVersion, state: Uint8Array): boolean {
  const clocks = Y.parseUpdateMeta(state).to;
  const common = [...Y.parseUpdateMeta(update).to.keys()].filter((client) => clocks.has(client));
  return common.length > 0 && (origins.length > 0 || showCommonHistory(common));
}

function ownDeletedState(
  store: Store,
  name: string,
  incarnation: number,
  versions: readonly KeptVersion[],
): Stored | undefined {
  const row = store.readDocument(name)!;
  const { parts, deleteSet, clocks, fingerprint } = separateWaiting(
    readEnded(store, row, incarnation),
    store.readClusterId()!,
  );
  if (parts.length === 0 || !wasSeen(fenceOf(row), incarnation, clocks)) return undefined;
  // A state that has been kept is marked as seen, too.
  const written = idSetOf([...clocks].map(([client, length]) => ({ id: Y.createID(client, 0), length })));
  const isLate = (version: KeptVersion): boolean =>
    version.incarnation === incarnation &&
    hasLateEdits(store, name, version) &&
    intersection(unseenIn(version), written).clients.size > 0;
  if (incarnationOf(store, keptRecord(name, keptId(incarnation, toHex(fingerprint)))) > 0 || versions.some(isLate))
    return undefined;
  const deletedAt = store.readLog(row.id, deletionOf(incarnation), 0, 1)[0]?.sequence ?? Number.POSITIVE_INFINITY;
  const files = uploadsEverOf(store, name, { deleted: true }).filter(
    (upload) => store.readDocument(descriptionName(upload))!.lastSequence < deletedAt,
  );
  return { update: encodeCopy(parts, deleteSet, false), files: files.map(({ idHash }) => idHash).sort() };
}

function readStored(store: Store, name: string, version: KeptVersion): Stored[] {
  return [...(loadAlive(store, companionOf(store, name, version))?.getArray<Stored>(ROOT) ?? [])];
}

/** Peers that add the same state write the same item. Its id lies above the marks in the fence. */
function encode({ update, files }: Stored): Uint8Array {
  const doc = new Y.Doc({ guid: "" });
  doc.clientID = 2 ** 32 + createHash("sha256").update(update).update(files.join()).digest().readUIntBE(0, 6);
  doc.getArray(ROOT).push([{ update: new Uint8Array(update), files }]);
  return Y.encodeStateAsUpdate(doc);
}

function companionOf(store: Store, name: string, { id }: KeptVersion): string {
  return versionNames(name, incarnationOf(store, name), id).state;
}

function merged(updates: readonly Uint8Array[]): Y.Doc {
  return loadDoc(updates, new Uint8Array(), { gc: true });
}
