/** Reads the files of a document from the store, and gives each of them one id. */
import { isAlive, lastAlive } from "@yarrow/protocol";
import type { Incarnation } from "@yarrow/protocol";
import type { Store } from "@yarrow/replica";
import { nextTurn } from "../../base/time/background.ts";
import type { FileInfo, FileOptions } from "../../api/files.ts";
import { incarnationOf } from "../../documents/reader.ts";
import {
  PIECE_BYTES,
  hashId,
  isResent,
  listPieces,
  listUploads,
  readFileDescription,
} from "../../companions/stored-file.ts";
import type { FileDescription, Upload } from "../../companions/stored-file.ts";
import { LineageReader, homesBefore, homesOf } from "../lineage/index.ts";

export interface FileStore {
  readonly store: Store;
  /** Resolves when the store may be read. Errors: YARROW_PEER_CLOSED. */
  readonly ready: () => Promise<void>;
}

export interface FoundFile {
  readonly info: FileInfo;
  readonly description: FileDescription;
  /** The stored copies. The first is complete if any is. */
  readonly uploads: readonly OwnedUpload[];
  /** Whether the document that has it is deleted. */
  readonly isDeleted: boolean;
}

interface Described {
  readonly upload: OwnedUpload;
  readonly description: FileDescription;
  readonly complete: boolean;
}

type OwnedUpload = Upload & { readonly owner: Incarnation; readonly incarnation: Incarnation };

/** Descriptions that are read in one turn of the event loop. */
const READS_PER_TURN = 32;
/** Separates an id from the start of the hash, for a file whose id another one has too. No chosen id contains it. */
const SUFFIX = "~";

/** The incarnation of a name's latest document, alive or deleted. It is negative if there has been none. */
export function latestIncarnation(store: Store, name: string): Incarnation {
  const current = incarnationOf(store, name);
  return lastAlive(current);
}

/** It reads no descriptions. */
export function uploadsOf(store: Store, name: string, options: FileOptions = {}): OwnedUpload[] {
  const all = uploadsEverOf(store, name, options);
  const removed = new Set(all.flatMap(({ incarnation, idHash }) => (isAlive(incarnation) ? [] : idHash)));
  return all.filter((upload) => isAlive(upload.incarnation) && !(isResent(upload) && removed.has(upload.idHash)));
}

/** Includes the uploads of removed files. */
export function uploadsEverOf(store: Store, name: string, { deleted }: FileOptions = {}): OwnedUpload[] {
  const latest = latestIncarnation(store, name);
  return homesOf(store, name)
    .filter(({ incarnation }) => deleted === true || incarnation === latest)
    .flatMap(({ home, incarnation: owner }) => listUploads(store, home).map((upload) => ({ ...upload, owner })));
}

/**
 * Whether a file with this id was ever added under this name or a former one. Without `history`, the answer does not
 * depend on the files that other documents of those names still have.
 */
export function hasTrace(store: Store, name: string, id: string, history: boolean): boolean {
  const wanted = hashId(id.split(SUFFIX, 1)[0]!);
  const everywhere = homesBefore(store, new LineageReader(store), name).flatMap((home) => listUploads(store, home));
  const counted = everywhere.filter(({ incarnation }) => history || !isAlive(incarnation));
  return [...counted, ...uploadsOf(store, name)].some(({ idHash }) => idHash === wanted);
}

/** Oldest first. */
export async function listFiles(parts: FileStore, name: string, options: FileOptions): Promise<FoundFile[]> {
  await parts.ready();
  const found = await describe(parts, name, uploadsOf(parts.store, name, options));
  return found.sort(({ info: a }, { info: b }) => a.at.getTime() - b.at.getTime() || (a.id < b.id ? -1 : 1));
}

/** The files that were added with this id. There are several if disconnected sites chose it for different content. */
export async function filesWithId(
  parts: FileStore,
  name: string,
  id: string,
  options: FileOptions,
): Promise<FoundFile[]> {
  await parts.ready();
  const wanted = hashId(id.split(SUFFIX, 1)[0]!);
  const uploads = uploadsOf(parts.store, name, options).filter(({ idHash }) => idHash === wanted);
  return describe(parts, name, uploads);
}

async function describe({ store, ready }: FileStore, name: string, uploads: OwnedUpload[]): Promise<FoundFile[]> {
  const current = incarnationOf(store, name);
  const all: Described[] = [];
  for (const [index, upload] of uploads.entries()) {
    if (index % READS_PER_TURN === READS_PER_TURN - 1) await nextTurn().then(ready);
    const description = readFileDescription(store, upload);
    if (description !== undefined) all.push({ upload, description, complete: isComplete(store, upload) });
  }
  all.sort(byPrecedence);
  return [...Map.groupBy(all, ({ description }) => description.id).values()].flatMap((sameId) =>
    [...Map.groupBy(sameId, ({ description }) => description.sha256).values()].map((copies, rank): FoundFile => {
      const { description, upload } = copies[0]!;
      const { filename, type, sha256, by, atMs } = description;
      const id = rank === 0 ? description.id : `${description.id}${SUFFIX}${sha256.slice(0, 12)}`;
      const complete = copies.some((copy) => copy.complete);
      return {
        info: { id, filename, type, bytes: upload.bytes, sha256, by, at: new Date(atMs), complete },
        description,
        uploads: copies.toSorted((a, b) => Number(b.complete) - Number(a.complete)).map((copy) => copy.upload),
        isDeleted: upload.owner !== current,
      };
    }),
  );
}

/** The same order on every peer. The latest document's files come first, and among them the oldest. */
function byPrecedence(a: Described, b: Described): number {
  const key = ({ description, upload }: Described): string => description.sha256 + upload.upload;
  return b.upload.owner - a.upload.owner || a.description.atMs - b.description.atMs || (key(a) < key(b) ? -1 : 1);
}

export function isComplete(store: Store, { path, bytes }: Upload): boolean {
  const present = listPieces(store, path).filter((row) => isAlive(row.incarnation) && !row.quarantined);
  return present.length >= Math.ceil(bytes / PIECE_BYTES);
}
