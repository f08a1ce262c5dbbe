/** The work of the `store` hook that runs in the worker thread. Each task reads one snapshot of the store. */
import { createHash } from "node:crypto";
import { YarrowError, equalBytes, toHex } from "@yarrow/protocol";
import type { Incarnation } from "@yarrow/protocol";
import { MERGED_LIMITS, contributionOf, encodeCopy, pastRecord, scanUpdate } from "@yarrow/replica";
import type { Store } from "@yarrow/replica";
import { contradicts, describeContent, overrule } from "@yarrow/replica/content";
import { fenceOf } from "../../companions/records.ts";
import { readAlive, readExisting } from "../../documents/reader.ts";
import type { LivingDocument } from "../../documents/reader.ts";
import { snapshotTask } from "../../store/connections/snapshots.ts";
import type { SqliteStore } from "../../store/sqlite-store.ts";
import { capture as captureVersion, captureState } from "../versions/thread.ts";
import type { CapturedVersion } from "../versions/index.ts";
import type { FilledRow } from "../loading/index.ts";
import { readEntries } from "./row-memory.ts";

export interface Captured {
  readonly incarnation: Incarnation;
  /** Undefined if the row has all of the document. */
  readonly update: Uint8Array | undefined;
}

export interface Examined {
  /** Whether anything has been loaded or stored in this incarnation, as far as the cluster remembers. */
  readonly isRemembered: boolean;
  readonly hasStored: boolean;
  /** `store` has returned the row's revision. */
  readonly isStoredRevision: boolean;
  /** Nothing has been stored, and the row has the revision or the content that was loaded. */
  readonly isAsLoaded: boolean;
  /** The document has all of the row's items. */
  readonly isCovered: boolean;
  /** The row has other content under ids of the document. */
  readonly hasRivalItems: boolean;
}

export interface PreparedRewrite {
  /** The incarnation that the edit builds on, which may be a deleted one. */
  readonly incarnation: Incarnation;
  readonly stateVector: Uint8Array;
  readonly edit: Uint8Array | undefined;
  readonly result: Uint8Array;
  readonly isEqual: boolean;
  /** The document before the edit, unless its content is equal or it is deleted. */
  readonly version: CapturedVersion | undefined;
}

export const TASKS = {
  capture: snapshotTask(capture),
  examine: snapshotTask(examine),
  prepareRewrite: snapshotTask(prepareRewrite),
  captureRow: snapshotTask(captureRow),
  hashContent: (_folder: string, _name: string, state: Uint8Array): string => hashOf(describeContent([state])),
};

/** `row` is a state of the same document that may have all of it. */
function capture(store: SqliteStore, name: string, row: Uint8Array | undefined): Captured {
  const document = readWhole(store, name);
  const update = encodeCopy(document.parts(), document.deleteSet(), store.readKeepDeleted() === "now");
  const fingerprintOf = (state: Uint8Array): Uint8Array =>
    pastRecord({ parts: [state] }, store.readClusterId()!).fingerprint;
  const isInRow =
    row !== undefined && (equalBytes(row, update) || equalBytes(fingerprintOf(row), fingerprintOf(update)));
  return { incarnation: document.row.incarnation, update: isInRow ? undefined : new Uint8Array(update) };
}

/** `revision` is a hash. */
function examine(store: Store, name: string, state: Uint8Array, revision: string): Examined {
  const document = readWhole(store, name);
  const entries = readEntries(store, document.row);
  const stored = entries.filter(({ kind }) => kind === "stored");
  const isStoredRevision = stored.some((entry) => entry.revision === revision);
  const scanned = scanUpdate(state, MERGED_LIMITS);
  const isShared = scanned.sections.some(({ client }) => document.clocks.has(client));
  const hasRivalItems = isShared && !isStoredRevision && contradicts(document.parts(), state);
  const isCovered = isShared && !hasRivalItems && document.covers(contributionOf(scanned));
  const wasLoaded = (): boolean => {
    const content = describeContent([state]);
    // A row without content is not imported, and so leaves no entry.
    if (entries.length === 0) return content === "";
    const hash = hashOf(content);
    return entries.some((entry) => entry.revision === revision || (entry.kind === "loaded" && entry.content === hash));
  };
  return {
    isRemembered: entries.length > 0,
    hasStored: stored.length > 0,
    isStoredRevision,
    isAsLoaded: stored.length === 0 && (isCovered || wasLoaded()),
    isCovered,
    hasRivalItems,
  };
}

function prepareRewrite(
  store: SqliteStore,
  name: string,
  wanted: Uint8Array,
  kind: FilledRow["kind"],
): PreparedRewrite {
  const row = store.readDocument(name)!;
  const document = readAlive(store, row) && readWhole(store, name);
  const keepDeleted = store.readKeepDeleted() === "now";
  const parts = document === undefined ? [] : [encodeCopy(document.parts(), document.deleteSet(), keepDeleted)];
  const overruled = overrule({ parts, fence: fenceOf(row), keepDeleted, wanted, prefersItems: kind === "yjs" });
  const version = document === undefined || overruled.isEqual ? undefined : captureVersion(store, name);
  return { ...overruled, incarnation: row.incarnation, version };
}

/** A row's state as a version of the document. Undefined if it has no content, or the same as the document. */
function captureRow(store: Store, name: string, state: Uint8Array, hasGap: boolean): CapturedVersion | undefined {
  const document = readWhole(store, name);
  if (!hasGap && ["", describeContent(document.parts())].includes(describeContent([state]))) return undefined;
  const fingerprint = toHex(pastRecord({ parts: [state] }, store.readClusterId()!).fingerprint);
  // Incarnation 0 says that the version shares no items with the document.
  return { ...captureState(document, state), fingerprint, incarnation: 0, holder: document.row.incarnation };
}

/** The row may be the last good copy of a damaged document. */
function readWhole(store: Store, name: string): LivingDocument {
  const document = readExisting(store, name);
  if (document.state === "whole") return document;
  throw new YarrowError("YARROW_DOCUMENT_QUARANTINED", `${name} is in quarantine, and may lack part of its content`);
}

function hashOf(content: string): string {
  return createHash("sha256").update(content).digest().toString("base64url", 0, 16);
}
