/** The work on versions and authors that runs in the worker thread. Each task reads one snapshot of the store. */
import { YarrowError, isAlive, toHex } from "@yarrow/protocol";
import type { Incarnation } from "@yarrow/protocol";
import { MERGED_LIMITS, contentDigest, contributionOf, encodeCopy, loadDoc } from "@yarrow/replica";
import { readRoots, revertEdit, scanUpdate } from "@yarrow/replica";
import type { ArrivalSequence, InspectedDocument, RevertEdit, Store } from "@yarrow/replica";
import type * as Y from "yjs";
import type { AuthorsOptions, DocumentAuthors } from "../api/authors.ts";
import type { PastDetail, PastOptions } from "../api/history.ts";
import type { Version } from "../api/versions.ts";
import { readClaims, resolveClaims } from "../authors/authorship.ts";
import type { Claim } from "../authors/claims.ts";
import { comparePieces, piecesOf, runsOf } from "../authors/runs.ts";
import { incarnationOf, readAlive } from "../companions/read-stored.ts";
import { copyContent } from "../documents/copy-content.ts";
import type { Rename } from "../documents/copy.ts";
import { snapshotTask } from "../history/open-history.ts";
import { describeVersion, encodeValue, readDescription, readVersion } from "./stored-version.ts";
import { versionNotFound, versionSizes } from "./stored-version.ts";
import type { NewVersion, StoredVersion } from "./stored-version.ts";

const NO_DELETES = new Uint8Array(0);

export const TASKS = {
  capture: snapshotTask(capture),
  list: snapshotTask(list),
  show: snapshotTask(show),
  prepareRestore: snapshotTask(prepareRestore),
  authors: snapshotTask(authors),
  readVersion: snapshotTask(readVersion),
  usedClaims: snapshotTask(usedClaims),
  prepareMove: snapshotTask(prepareMove),
};

/** The document's current state. `edit` creates the companion that holds it. */
function capture(
  store: Store,
  name: string,
): { incarnation: Incarnation; fingerprint: string; bytes: number; edit: Uint8Array } {
  const document = existing(store, name);
  const { incarnation, fingerprint } = document.row;
  const state = encodeCopy(document.parts(), document.deleteSet(), false);
  return {
    incarnation,
    fingerprint: toHex(fingerprint),
    bytes: state.length,
    edit: encodeValue(new Uint8Array(state)),
  };
}

function list(store: Store, name: string): Version[] {
  const versions = [...versionSizes(store, name).keys()].flatMap((id) => {
    const description = readDescription(store, name, id);
    return description === undefined ? [] : describeVersion(id, description);
  });
  return versions.sort((a, b) => b.at.getTime() - a.at.getTime() || (a.id < b.id ? -1 : 1));
}

function show(store: Store, name: string, id: string, as: PastOptions["as"]): PastDetail {
  const { update, atMs, incarnation, fingerprint } = known(store, name, id);
  const deleteSet = deleteSetOf(update);
  return {
    name,
    at: new Date(atMs),
    state: "alive",
    incarnation,
    fingerprint,
    contentDigest: contentDigest([update], deleteSet),
    roots: { ...readRoots([update], deleteSet, as) },
    update,
    whole: true,
    changedAt: undefined,
    firstAt: undefined,
  };
}

/** `behind`: the version arrived before some of the edits in it, and this edit supplies them. */
function prepareRestore(
  store: Store,
  name: string,
  id: string,
): RevertEdit | { state: "same" } | ({ state: "behind" } & Omit<RevertEdit, "state">) {
  const version = known(store, name, id);
  const { update } = version;
  const incarnation = incarnationOf(store, name);
  const present = readAlive(store, name);
  if (version.incarnation > (isAlive(incarnation) ? incarnation : incarnation + 1)) {
    throw new YarrowError(
      "YARROW_VERSION_NOT_FOUND",
      `${name} was recreated elsewhere, and this peer has not caught up`,
      {
        hint: "Restore the version once this peer has synchronized, or on the peer that saved it.",
      },
    );
  }
  const isRelated = version.incarnation >= incarnation;
  if (isRelated && present?.covers(contributionOf(scanUpdate(update, MERGED_LIMITS))) !== true) {
    return { state: "behind", update, incarnation, stateVector: Uint8Array.of(0) };
  }
  const parts = present === undefined ? [] : [encodeCopy(present.parts(), present.deleteSet(), false)];
  return revertEdit({ name, incarnation }, [update], { incarnation: isRelated ? "same" : "other", parts });
}

function authors(
  store: Store,
  name: string,
  options: AuthorsOptions,
  recordedThrough?: ArrivalSequence,
): DocumentAuthors {
  const load = (id: string | undefined): Y.Doc => {
    if (id !== undefined) return loadDoc([known(store, name, id).update], NO_DELETES, { gc: true });
    const document = existing(store, name);
    return loadDoc(document.parts(), document.deleteSet(), { gc: true });
  };
  const newer = load(options.version);
  const older = options.since === undefined ? undefined : load(options.since);
  const root = options.root ?? onlyRoot(name, [...newer.share.keys(), ...(older?.share.keys() ?? [])]);
  const pieces = piecesOf(newer, root);
  const authorship = resolveClaims(readClaims(store, name, recordedThrough));
  return {
    root,
    runs: runsOf(older === undefined ? pieces : comparePieces(piecesOf(older, root), pieces), authorship),
  };
}

/** The claims that the document or one of its versions needs. The ledger also has those of deleted incarnations. */
function usedClaims(store: Store, name: string, recordedThrough?: ArrivalSequence): Claim[] {
  const claims = readClaims(store, name, recordedThrough);
  if (claims.length === 0) return claims;
  const clients = new Set(readAlive(store, name)?.clocks.keys());
  for (const id of versionSizes(store, name).keys()) {
    if (readDescription(store, name, id)?.incarnation === incarnationOf(store, name)) continue;
    const update = readVersion(store, name, id)?.update;
    for (const { client } of update ? scanUpdate(update, MERGED_LIMITS).sections : []) clients.add(client);
  }
  return claims.filter(({ client }) => clients.has(client));
}

/**
 * A version as it is stored after a rename, with its client ids shifted like the document's. Undefined if it has been
 * removed, or belongs to a later document of the old name.
 */
function prepareMove(store: Store, name: string, id: string, rename: Rename): NewVersion | undefined {
  const version = readVersion(store, name, id);
  if (version === undefined || version.incarnation > rename.sourceIncarnation) return undefined;
  const { update, ...description } = version;
  const state = copyContent({ parts: [update], deleteSet: deleteSetOf(update), rename })!;
  // A version from before a deletion shares no items with the document, so it gets an incarnation before all others.
  const incarnation = version.incarnation === rename.sourceIncarnation ? rename.incarnation : 0;
  return { description: { ...description, incarnation, bytes: state.length }, edit: encodeValue(state) };
}

function deleteSetOf(update: Uint8Array): Uint8Array {
  return update.subarray(scanUpdate(update, MERGED_LIMITS).deleteSetOffset);
}

function onlyRoot(name: string, found: readonly string[]): string {
  const roots = [...new Set(found)].sort();
  if (roots.length <= 1) return roots[0] ?? "";
  const listed = roots.slice(0, 10).map((root) => JSON.stringify(root));
  throw new YarrowError("YARROW_CONFIG_INVALID", `${name} has ${roots.length} roots; choose one: ${listed.join(", ")}`);
}

function known(store: Store, name: string, id: string): StoredVersion {
  const version = readVersion(store, name, id);
  if (version === undefined) throw versionNotFound(name, id);
  return version;
}

function existing(store: Store, name: string): InspectedDocument {
  const document = readAlive(store, name);
  if (document !== undefined) return document;
  if (incarnationOf(store, name) > 0) throw new YarrowError("YARROW_DOCUMENT_DELETED", `${name} has been deleted`);
  throw new YarrowError("YARROW_DOCUMENT_NOT_FOUND", `this peer has no document named ${name}`);
}
