/**
 * Exports documents as Yjs updates, from a data folder (even while its peer runs) or from a backup. It uses short read
 * transactions, so each document is consistent but different documents may be from different moments. For a consistent
 * snapshot of all documents, export a backup.
 */
import fs from "node:fs";
import path from "node:path";
import Database from "better-sqlite3";
import { YarrowError, isAlive } from "@yarrow/protocol";
import { encodeCopy, Inspector, listVisible } from "@yarrow/replica";
import type { DocumentRow } from "@yarrow/replica";
import type { DocumentState, ExportedState } from "../api/transfer.ts";
import { companionName, familyOf } from "../companions/names.ts";
import { isDatabase } from "./manifest.ts";
import { refuseInUse } from "./verify-backup.ts";
import { withSnapshot, withFileSnapshot } from "../history/open-history.ts";
import { translateError } from "../store/sqlite-error.ts";
import { DATABASE_FILE, isCutToNothing } from "../store/database-file.ts";
import type { SqliteStore } from "../store/sqlite-store.ts";

export interface ExportedDocument {
  readonly name: string;
  /**
   * The document's content as one Yjs update in V1 encoding. Deleted content is left out unless the peer runs with
   * `keepDeleted`. Undefined if the stored document is damaged.
   */
  readonly update: Uint8Array | undefined;
}

interface Selection {
  readonly prefix: string;
  /** Include deleted documents and companions. */
  readonly isFull: boolean;
}

/** A place in the export: a document, or one of its companions. */
interface Position {
  readonly name: string;
  readonly companion?: string | undefined;
}

/** A read transaction ends after this many documents or bytes. Memory use is this plus one document. */
const PAGE_DOCUMENTS = 100;
const PAGE_BYTES = 8 * 1024 * 1024;

/**
 * Yields the live documents by name. `source` is a data folder or a backup. Errors: YARROW_CONFIG_INVALID,
 * YARROW_BACKUP_DAMAGED, YARROW_STORE_FAILED.
 */
export function* exportDocuments(source: string, prefix = ""): Generator<ExportedDocument, void> {
  for (const { name, state } of readPages(source, { prefix, isFull: false })) yield { name, update: state?.update };
}

/**
 * Yields everything that `Peer.importState` needs to move documents to another cluster: the live and the deleted
 * documents by name, each followed by the companions that hold its versions and authors. Errors: those of
 * {@link exportDocuments}.
 */
export function* exportStates(source: string, prefix = ""): Generator<ExportedState, void> {
  yield* readPages(source, { prefix, isFull: true });
}

/** Whether a data folder or a backup has a document whose name starts with the prefix. */
export function hasDocuments(source: string, prefix: string, include: "alive" | "deleted" | "all"): boolean {
  return readerOf(source)((store) => listVisible(store, { prefix, include, limit: 1 }).length > 0);
}

/** Counts the live documents in a data folder or a backup. */
export function countDocuments(source: string): number {
  return readerOf(source)((store) => store.counts().alive);
}

function readerOf(source: string): <T>(read: (store: SqliteStore) => T) => T {
  const isFile = fs.statSync(source, { throwIfNoEntry: false })?.isFile() === true;
  if (!isFile && !fs.existsSync(path.join(source, DATABASE_FILE))) {
    throw new YarrowError("YARROW_CONFIG_INVALID", `${source} is not a data folder: it has no ${DATABASE_FILE}`);
  }
  if (isCutToNothing(source)) {
    throw new YarrowError(
      "YARROW_CONFIG_INVALID",
      `${DATABASE_FILE} in ${source} is empty, possibly after a failed copy`,
    );
  }
  // Closing a file drops this process's locks on it. SQLite guards against that only for databases that it has open.
  if (isFile) refuseInUse(source, isDatabase);
  return (read) => {
    try {
      return isFile ? withFileSnapshot(source, read) : withSnapshot(source, read);
    } catch (error) {
      throw explain(error, source, isFile);
    }
  };
}

/** Translates SQLite's errors, which here mean that the file is damaged or is not a Yarrow database. */
function explain(error: unknown, source: string, isFile: boolean): unknown {
  if (!(error instanceof Database.SqliteError)) return error;
  const { message } = error;
  if (!isFile) return translateError(error, source);
  return new YarrowError("YARROW_BACKUP_DAMAGED", `${source} is not a backup, or is damaged: ${message}`, {
    cause: error,
    hint: "Run `yarrow backup --verify FILE` for details.",
  });
}

function* readPages(source: string, selection: Selection): Generator<ExportedState, void> {
  const read = readerOf(source);
  let after: Position | undefined;
  for (;;) {
    const page = read((store) => readPage(store, selection, after));
    if (page.length === 0) return;
    for (const { position, state } of page) yield { name: position.name, state };
    after = page.at(-1)?.position;
  }
}

function readPage(
  store: SqliteStore,
  selection: Selection,
  after: Position | undefined,
): { position: Position; state: DocumentState | undefined }[] {
  const clusterId = store.readClusterId();
  if (clusterId === undefined) return [];
  const inspector = new Inspector(store, clusterId);
  const keepDeleted = store.readKeepDeleted() === "now";
  const page = [];
  let bytes = 0;
  for (const position of positionsAfter(store, selection, after)) {
    const state = readState(inspector, position, keepDeleted);
    page.push({ position, state });
    bytes += (state?.update.length ?? 0) + 8 * (state?.fence.length ?? 0);
    if (bytes >= PAGE_BYTES || page.length >= PAGE_DOCUMENTS) break;
  }
  return page;
}

/** Yields at least a page of positions, or all that remain. A page may end among one document's companions. */
function* positionsAfter(
  store: SqliteStore,
  { prefix, isFull }: Selection,
  after: Position | undefined,
): Generator<Position, void> {
  const unfinished = isFull && after !== undefined ? store.readDocument(after.name) : undefined;
  if (unfinished !== undefined) yield* companionsOf(store, unfinished, after?.companion);
  const from = after === undefined ? {} : { after: after.name };
  for (const row of listVisible(store, { prefix, ...from, include: isFull ? "all" : "alive", limit: PAGE_DOCUMENTS })) {
    yield { name: row.name };
    if (isFull) yield* companionsOf(store, row, undefined);
  }
}

/** Leaves out the companions from before the document's last erasure. */
function companionsOf(store: SqliteStore, { name, incarnation }: DocumentRow, after: string | undefined): Position[] {
  const family = familyOf(name);
  const from = after === undefined ? {} : { after: family + after };
  const prefix = companionName(name, incarnation, "");
  const rows = store.listDocuments({ prefix, ...from, include: "all", limit: PAGE_DOCUMENTS });
  return rows.map((row) => ({ name, companion: row.name.slice(family.length) }));
}

function readState(
  inspector: Inspector,
  { name, companion }: Position,
  keepDeleted: boolean,
): DocumentState | undefined {
  const document = inspector.document(companion === undefined ? name : familyOf(name) + companion);
  if (document === undefined || document.damage !== undefined) return undefined;
  const { incarnation } = document.row;
  const update = isAlive(incarnation)
    ? encodeCopy(document.parts(), document.deleteSet(), keepDeleted)
    : new Uint8Array();
  return { incarnation, fence: [...document.fence], update, companion };
}
