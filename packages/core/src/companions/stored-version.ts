/**
 * The storage format of versions. A version is two companion documents that are written once: a small one with its
 * description, so that listing reads no content, and one with the document's whole state. They may replicate in either
 * order, so a version exists only where both do.
 */
import { createHash } from "node:crypto";
import { YarrowError } from "@yarrow/protocol";
import type { Incarnation } from "@yarrow/protocol";
import type { Origin, Store } from "@yarrow/replica";
import * as Y from "yjs";
import type { Version } from "../api/versions.ts";
import { companionName } from "./names.ts";
import { incarnationOf, loadAlive } from "../documents/reader.ts";

const ROOT = "version";
const KEY = "value";
const WAITING_KEY = "waiting";
const UNSEEN_KEY = "unseen";

/** In the fence of a version's companions, this id says that a user has removed the version. */
export const REMOVED_MARK = 0;

export interface Description extends Omit<Version, "id" | "at" | "kept"> {
  readonly atMs: number;
  /** The incarnation of the document whose items the version shares, or 0 if that was under another name. */
  readonly incarnation: Incarnation;
  /** If `incarnation` is 0, the incarnation that a rename has moved the version to, and the scope of its authors. */
  readonly holder?: Incarnation | undefined;
  readonly scope?: string | undefined;
  /** The origins of the document that it belongs to. A stored version may lack them. */
  readonly origins?: readonly Origin[] | undefined;
  readonly kept?: boolean;
  /** Set if a rewrite saved it, and it has no edit since the previous load or rewrite. It gives way at the limits. */
  readonly expendable?: true | undefined;
  /** Whether the version has a `waiting` update. */
  readonly waits?: boolean;
  /** The kind of conflict that a kept version is listed as, if not `deleted`. With `none`, a ledger has its content. */
  readonly conflict?: "overwritten" | "orphaned" | "none" | undefined;
  /** Set if it holds the conflicts beyond a document's limit. It counts the versions that it has replaced. */
  readonly generation?: number | undefined;
  /** Set if it was kept because a move to another space had not seen it. */
  readonly late?: LateChange | undefined;
}

export interface LateChange {
  /** Null unless one known user has made all of it. */
  readonly by: string | null;
  /** Where it removes content without replacing it. Absent if it removes none; the list may be incomplete. */
  readonly removals?: readonly Removal[] | undefined;
  /** Set if the change is a file. The version then has no content. */
  readonly file?: { readonly id: string; readonly filename: string };
}

/** A key that was removed, or a text or list from which something was. */
export interface Removal {
  readonly root: string;
  readonly path: readonly (string | number)[];
}

export interface StoredVersion extends Description, VersionState {}

interface VersionState {
  /** The document's whole state as a Yjs update V1, without deleted content. */
  readonly update: Uint8Array;
  /** Kept edits that are not part of that state, because they depend on updates that it lacks. */
  readonly waiting: Uint8Array | undefined;
  /** The content for which the version was kept. Undefined if a user saved it. A kept one may lack it too. */
  readonly unseen: readonly ClockRange[] | undefined;
}

export type ClockRange = readonly [client: number, from: number, to: number];

export interface NewVersion {
  readonly description: Description;
  /** The update that creates the companion with the state. */
  readonly edit: Uint8Array;
}

export interface VersionNames {
  readonly description: string;
  readonly state: string;
}

/** In the fence of a version's companions, this id says that they reached the incarnation because the version moved. */
export function movedMark(incarnation: Incarnation): number {
  return incarnation;
}

/** The incarnation of the version's name that it was saved in or moved to. */
export function holderOf({ holder, incarnation }: Description): Incarnation {
  return holder ?? incarnation;
}

/** Selects the author records of a version; see `Attribution.scope`. */
export function scopeOf({ scope, incarnation }: Description): string {
  return scope ?? String(incarnation);
}

export function isVersionId(id: unknown): boolean {
  return typeof id === "string" && /^v[0-9a-f]{24}$/.test(id);
}

export function versionNames(name: string, incarnation: Incarnation, id: string): VersionNames {
  return {
    description: companionName(name, incarnation, `about/${id}`),
    state: companionName(name, incarnation, `state/${id}`),
  };
}

/** The stored size of each version by id. It reads no content. */
export function versionSizes(store: Pick<Store, "readDocument" | "listDocuments">, name: string): Map<string, number> {
  const prefixes = versionNames(name, incarnationOf(store, name), "");
  const list = (prefix: string): [string, number][] =>
    store
      .listDocuments({ prefix, limit: Number.MAX_SAFE_INTEGER, include: "alive" })
      .map((row) => [row.name.slice(prefix.length), row.headBytes + row.tailBytes]);
  const described = new Map(list(prefixes.description));
  return new Map(list(prefixes.state).filter(([id]) => described.has(id)));
}

/** The update that creates one of a version's two documents. Peers that write the same value write the same item. */
export function encodeValue(
  value: Description | Uint8Array,
  waiting?: Uint8Array,
  unseen?: readonly ClockRange[],
): Uint8Array {
  const stored = value instanceof Uint8Array ? value : JSON.stringify(value);
  const doc = new Y.Doc();
  // The id lies above the marks in the fence.
  const hash = createHash("sha256").update(stored);
  if (waiting !== undefined) hash.update(waiting);
  if (unseen !== undefined) hash.update(JSON.stringify(unseen));
  doc.clientID = 2 ** 32 + hash.digest().readUIntBE(0, 6);
  doc.getMap(ROOT).set(KEY, stored);
  if (waiting !== undefined) doc.getMap(ROOT).set(WAITING_KEY, new Uint8Array(waiting));
  if (unseen !== undefined) doc.getMap(ROOT).set(UNSEEN_KEY, JSON.stringify(unseen));
  return Y.encodeStateAsUpdate(doc);
}

export function decodeDescription(update: Uint8Array): Description | undefined {
  return parseDescription(decodeValues(update).get(KEY));
}

export function decodeState(update: Uint8Array): VersionState | undefined {
  return stateIn(decodeValues(update));
}

export function readDescription(store: Store, name: string, id: string): Description | undefined {
  return parseDescription(readValues(store, versionNames(name, incarnationOf(store, name), id).description)?.get(KEY));
}

export function readVersion(store: Store, name: string, id: string): StoredVersion | undefined {
  const description = isVersionId(id) ? readDescription(store, name, id) : undefined;
  const values = description && readValues(store, versionNames(name, incarnationOf(store, name), id).state);
  const state = values && stateIn(values);
  return state && { ...description, ...state };
}

export function describeVersion(
  id: string,
  { label, by, atMs, fingerprint, bytes, kept = false }: Description,
): Version {
  return { id, label, by, at: new Date(atMs), fingerprint, bytes, kept };
}

/** Errors: YARROW_VERSION_NOT_FOUND. */
export function readKnownVersion(store: Store, name: string, id: unknown): StoredVersion {
  const version = readVersion(store, name, id as string);
  if (version !== undefined) return version;
  const shown = JSON.stringify(String(id).slice(0, 40));
  throw new YarrowError("YARROW_VERSION_NOT_FOUND", `${name} has no version with the id ${shown} on this peer`, {
    hint: "List the document's versions to get their ids. A version that was saved on another peer may not have arrived yet.",
  });
}

function readValues(store: Store, companion: string): Y.Map<unknown> | undefined {
  return loadAlive(store, companion)?.getMap(ROOT);
}

function decodeValues(update: Uint8Array): Y.Map<unknown> {
  const doc = new Y.Doc();
  Y.applyUpdate(doc, update);
  return doc.getMap(ROOT);
}

function stateIn(values: Y.Map<unknown>): VersionState | undefined {
  const [update, waiting] = [values.get(KEY), values.get(WAITING_KEY)];
  if (!(update instanceof Uint8Array)) return undefined;
  const unseen = values.get(UNSEEN_KEY);
  return {
    update,
    waiting: waiting instanceof Uint8Array ? waiting : undefined,
    unseen: typeof unseen === "string" ? (JSON.parse(unseen) as ClockRange[]) : undefined,
  };
}

function parseDescription(json: unknown): Description | undefined {
  return typeof json === "string" ? (JSON.parse(json) as Description) : undefined;
}
