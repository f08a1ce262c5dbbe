/**
 * Exports documents as Yjs updates, from a data folder (even while its peer runs) or from a backup. It uses short read
 * transactions, so each document is consistent but different documents may be from different moments. For a consistent
 * snapshot of all documents, export a backup. A document that lives throughout is exported under at least one of its
 * names (`export-progress.ts`).
 *
 * A source with spaces is read as its peer serves it: each space in place of the unlisted documents under its name.
 */
import fs from "node:fs";
import path from "node:path";
import Database from "better-sqlite3";
import { checkOptionNames } from "../base/errors/known-options.ts";
import { isAlive, YarrowError } from "@yarrow/protocol";
import { compareNames, encodeCopy, isOriginMark, listVisible } from "@yarrow/replica";
import type { DocumentRow } from "@yarrow/replica";
import type { ExportedState } from "../api/transfer.ts";
import { companionName, familyOf } from "../companions/names.ts";
import { withAbsence } from "../companions/row-marks.ts";
import { uploadsOf } from "../features/files/index.ts";
import { exportedFilesOf } from "../features/lineage/index.ts";
import { exportMove } from "../features/moves/index.ts";
import { spaceOf, UNLISTED } from "../scopes/space-name.ts";
import { ExportProgress } from "./export-progress.ts";
import { isDatabase } from "./manifest.ts";
import { assertReadable, storedReplicas } from "./stored-spaces.ts";
import { refuseInUse } from "./verify-backup.ts";
import { readDocument, unlessDamaged } from "../documents/reader.ts";
import { withSnapshot, withFileSnapshot } from "../store/connections/snapshots.ts";
import type { SnapshotStore } from "../store/connections/snapshots.ts";
import { translateError } from "../store/connections/sqlite-error.ts";
import { DATABASE_FILE, isCutToNothing } from "../store/database-file.ts";
import type { SqliteStore } from "../store/sqlite-store.ts";

export interface ExportedDocument {
  readonly name: string;
  /**
   * The document's content as one Yjs update in V1 encoding. Deleted content is left out unless the peer runs with
   * `keepDeleted`. Undefined if the stored document is damaged.
   */
  readonly update: Uint8Array | undefined;
  /** Set while it is quarantined, and may lack part of its content. */
  readonly incomplete?: true | undefined;
}

export interface ExportOptions {
  /** The spaces to read, by default all that the source has. With an empty list, only the unlisted documents are read. */
  readonly spaces?: readonly string[] | undefined;
}

type Include = "alive" | "deleted" | "all";

/** The documents to read from one replica. */
interface Range {
  readonly source: string;
  readonly prefix: string;
  /** The spaces whose names are read from another replica. */
  readonly except: ReadonlySet<string | undefined>;
}

interface Selection {
  readonly prefix: string;
  /** Include deleted documents and companions. */
  readonly isFull: boolean;
  readonly countsFiles?: boolean;
}

/** `files` is the number of attached files, if they were counted. */
type ReadState = ExportedState & { readonly files?: number };

/** A place in the export: a document, or one of its companions. */
interface Position {
  readonly name: string;
  readonly companion?: string | undefined;
  readonly storedName: string;
  /** Set for the document itself. */
  readonly row?: DocumentRow;
}

interface PageEntry {
  readonly position: Position;
  readonly exported: ReadState;
}

type Reader = <T>(read: (store: SnapshotStore) => T) => T;

/** Lists a page of the documents after a name. */
type ListPage = (store: SqliteStore, after: string | undefined) => DocumentRow[];

/** A read transaction ends after this many documents or bytes. Memory use is this plus one document. */
const PAGE_DOCUMENTS = 100;
const PAGE_BYTES = 8 * 1024 * 1024;
/** Passes over the documents that have appeared during the previous pass. Each is normally far shorter than that one. */
const PASSES_MAX = 32;

/**
 * Yields the live documents by name. Those that are renamed meanwhile may follow later. `source` is a data folder, a
 * backup or a backup set. Errors: YARROW_CONFIG_INVALID, YARROW_BACKUP_DAMAGED, YARROW_BACKUP_FAILED,
 * YARROW_STORE_FAILED.
 */
export function* exportDocuments(
  source: string,
  prefix = "",
  options: ExportOptions = {},
): Generator<ExportedDocument, void> {
  checkOptionNames("exportDocuments", options, ["spaces"]);
  for (const { state, ...document } of readRanges(rangesOf(source, prefix, options), { isFull: false }))
    yield { ...document, update: state?.update };
}

/**
 * Yields everything that `Peer.importState` needs to move documents to another cluster: the live and the deleted
 * documents by name, each followed by the companions that hold its versions, authors and files. Errors: those of
 * {@link exportDocuments}.
 *
 * With `move`, `prefix` is the whole name of one living document, and the states can be imported under another name.
 * Every state is whole. Further errors: YARROW_DOCUMENT_NOT_FOUND, YARROW_DOCUMENT_DELETED,
 * YARROW_DOCUMENT_QUARANTINED, YARROW_FILE_INCOMPLETE.
 */
export function* exportStates(
  source: string,
  prefix = "",
  options: ExportOptions & { readonly move?: boolean | undefined } = {},
): Generator<ExportedState, void> {
  checkOptionNames("exportStates", options, ["spaces", "move"]);
  if (!options.move) return yield* readRanges(rangesOf(source, prefix, options), { isFull: true });
  for (const state of exportMove(readerOf(replicaOf(source, prefix, options)), prefix)) yield { name: prefix, state };
}

/** Like {@link exportDocuments}, for an export that tells the user which attached files it leaves out. */
export function exportWithFileCounts(
  source: string,
  prefix: string,
  options: ExportOptions,
): Generator<ReadState, void> {
  return readRanges(rangesOf(source, prefix, options), { isFull: false, countsFiles: true });
}

/** Whether a data folder or a backup has a document whose name starts with the prefix. */
export function hasDocuments(source: string, prefix: string, include: Include, options: ExportOptions = {}): boolean {
  return rangesOf(source, prefix, options).some((range) => namesIn(range, include).next().done !== true);
}

/** Counts the live documents in a data folder or a backup. */
export function countDocuments(source: string, options: ExportOptions = {}): number {
  let total = 0;
  for (const { source: replica, except } of rangesOf(source, "", options)) {
    total += readerOf(replica)((store) => store.counts().alive);
    for (const space of except) for (const _ of namesIn(rangeOf(replica, `${space}/`), "alive")) total--;
  }
  return total;
}

/** The unlisted documents come first. */
function rangesOf(source: string, prefix: string, { spaces }: ExportOptions): Range[] {
  const stored = storedReplicas(source);
  const unlisted = stored.get(UNLISTED);
  const chosen = [...stored].filter(([space]) => space !== UNLISTED && (spaces?.includes(space) ?? true));
  if (chosen.length === 0) return [rangeOf(unlisted ?? source, prefix)];
  // A split copies a prefix from the unlisted documents into the space of that name.
  const old = unlisted === undefined ? undefined : rangeOf(unlisted, prefix);
  if (old !== undefined && prefix.includes("/") && namesIn(old, "all").next().done !== true) return [old];
  const inside = chosen
    .filter(([space]) => space.startsWith(prefix) || space === spaceOf(prefix))
    .map(([space, replica]) => rangeOf(replica, prefix.includes("/") ? prefix : `${space}/`))
    .toSorted((a, b) => compareNames(a.prefix, b.prefix));
  return old === undefined ? inside : [{ ...old, except: new Set(chosen.map(([space]) => space)) }, ...inside];
}

/** The replica that serves a name. A move must not read the copy that a split has left among the unlisted documents. */
function replicaOf(source: string, name: string, { spaces }: ExportOptions): string {
  const [stored, space = UNLISTED] = [storedReplicas(source), spaceOf(name)];
  return stored.get(spaces?.includes(space) === false ? UNLISTED : space) ?? stored.get(UNLISTED) ?? source;
}

function rangeOf(source: string, prefix: string): Range {
  return { source, prefix, except: new Set() };
}

function* namesIn({ source, prefix, except }: Range, include: Include): Generator<string, void> {
  const read = readerOf(source);
  for (let from = {}; ;) {
    const rows = read((store) => listVisible(store, { prefix, ...from, include, limit: PAGE_DOCUMENTS }));
    for (const { name } of rows) if (!except.has(spaceOf(name))) yield name;
    if (rows.length < PAGE_DOCUMENTS) return;
    from = { after: rows.at(-1)!.name };
  }
}

/** Yields by name. The names of a space follow each other, so each space fits between two names of the first range. */
function* readRanges(
  [first, ...spaces]: readonly Range[],
  what: Omit<Selection, "prefix">,
): Generator<ReadState, void> {
  const read = ({ source, prefix }: Range): Generator<ReadState, void> => readPages(source, { ...what, prefix });
  if (first === undefined) return;
  for (const state of read(first)) {
    if (first.except.has(spaceOf(state.name))) continue;
    while (spaces[0] !== undefined && compareNames(spaces[0].prefix, state.name) < 0) yield* read(spaces.shift()!);
    yield state;
  }
  for (const space of spaces) yield* read(space);
}

function readerOf(source: string): Reader {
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
      // A disk that was unmounted meanwhile looks like damage, or like a wrong path.
      if (!(error instanceof YarrowError)) assertReadable(source);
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

function* readPages(source: string, selection: Selection): Generator<ReadState, void> {
  const { prefix, isFull } = selection;
  const read = readerOf(source);
  const progress = new ExportProgress(
    prefix,
    read((store) => store.lastSequence()),
  );
  let list: ListPage = (store, after) =>
    listVisible(store, {
      prefix,
      ...(after !== undefined && { after }),
      include: isFull ? "all" : "alive",
      limit: PAGE_DOCUMENTS,
    });
  for (let pass = 1; pass <= PASSES_MAX; pass++) {
    for (const {
      position: { row },
      exported,
    } of readPass(read, selection, list)) {
      // Only a full export can say that a document replaces another of its name. Otherwise an import would merge them.
      if (row !== undefined && !isFull && progress.hasName(row)) throw overtaken(`${row.name} was replaced`);
      if (row !== undefined) progress.add(row);
      yield exported;
    }
    const missed = read((store) => progress.takeMissed(store));
    if (missed.length === 0) return;
    list = listerOf(missed.map(({ name }) => name));
  }
  throw overtaken("documents kept being renamed or deleted");
}

function* readPass(read: Reader, selection: Selection, list: ListPage): Generator<PageEntry, void> {
  let after: Position | undefined;
  for (;;) {
    const page = read((store) => readPage(store, selection, list, after));
    if (page.length === 0) return;
    yield* page;
    after = page.at(-1)?.position;
  }
}

/** Lists those of the sorted names that are still alive. */
function listerOf(names: readonly string[]): ListPage {
  return (store, after) => {
    const rows: DocumentRow[] = [];
    const start = after === undefined ? 0 : names.indexOf(after) + 1;
    for (let at = start; at < names.length && rows.length < PAGE_DOCUMENTS; at++) {
      const row = store.readDocument(names[at]!);
      if (row !== undefined && isAlive(row.incarnation)) rows.push(row);
    }
    return rows;
  };
}

function overtaken(what: string): YarrowError {
  return new YarrowError("YARROW_BACKUP_FAILED", `the export is incomplete, because ${what} while it ran`, {
    hint: "Run it again, or take a backup and export that.",
  });
}

function readPage(store: SqliteStore, selection: Selection, list: ListPage, after: Position | undefined): PageEntry[] {
  const keepDeleted = store.readKeepDeleted() === "now";
  const page = [];
  let bytes = 0;
  for (const position of positionsAfter(store, selection, list, after)) {
    const exported = readState(store, position, keepDeleted);
    const { state } = exported;
    const files = selection.countsFiles === true ? countFiles(store, position.name) : undefined;
    page.push({ position, exported: files === undefined ? exported : { ...exported, files } });
    bytes += (state?.update.length ?? 0) + 8 * (state?.fence.length ?? 0);
    if (bytes >= PAGE_BYTES || page.length >= PAGE_DOCUMENTS) break;
  }
  return page;
}

/** A file that was uploaded twice counts once. */
function countFiles(store: SqliteStore, name: string): number {
  return new Set(uploadsOf(store, name).map(({ idHash }) => idHash)).size;
}

/** Yields at least a page of positions, or all that remain. A page may end among one document's companions. */
function* positionsAfter(
  store: SqliteStore,
  { isFull }: Selection,
  list: ListPage,
  after: Position | undefined,
): Generator<Position, void> {
  const unfinished = isFull && after !== undefined ? store.readDocument(after.name) : undefined;
  if (unfinished !== undefined) yield* companionsOf(store, unfinished, after?.companion);
  for (const row of list(store, after?.name)) {
    yield { name: row.name, storedName: row.name, row };
    if (isFull) yield* companionsOf(store, row, undefined);
  }
}

/** Leaves out the companions from before the document's last erasure. */
function companionsOf(store: SqliteStore, { name, incarnation }: DocumentRow, after: string | undefined): Position[] {
  const family = familyOf(name);
  const from = after === undefined ? {} : { after: family + after };
  const prefix = companionName(name, incarnation, "");
  const rows = store.listDocuments({ prefix, ...from, include: "all", limit: PAGE_DOCUMENTS });
  const parts = rows.map((row) => ({ companion: row.name.slice(family.length), storedName: row.name }));
  return [...parts, ...exportedFilesOf(store, name).filter(({ companion }) => companion > (after ?? ""))]
    .sort((left, right) => compareNames(left.companion, right.companion))
    .slice(0, PAGE_DOCUMENTS)
    .map((part) => ({ name, ...part }));
}

function readState(store: SqliteStore, { name, companion, storedName }: Position, keepDeleted: boolean): ExportedState {
  const document = readDocument(store, storedName);
  if (document.state === "absent" || document.state === "lost") return { name, state: undefined };
  const state = unlessDamaged(() => ({
    incarnation: document.row.incarnation,
    fence: withAbsence(store, document.row, document.fence).filter((id) => !isOriginMark(id)),
    update:
      document.state === "deleted" ? new Uint8Array() : encodeCopy(document.parts(), document.deleteSet(), keepDeleted),
    companion,
  }));
  return { name, state, ...(state && document.state === "incomplete" && { incomplete: true }) };
}
