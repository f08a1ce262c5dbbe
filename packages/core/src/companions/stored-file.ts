/**
 * The storage format of files. A file is a description and some pieces. Each is a reserved document that is written
 * once, and they may replicate in any order.
 *
 *   f/<home>/<upload>/<hash of the id>-<size>   the description, which is written last
 *   p/<home>/<upload>/<index>                   a piece
 *   u/<peer id>/<home>/<upload>                 exists while that peer is writing the pieces
 *
 * The home is `<key>/<incarnation>[-<origin>…]`, and names the document that the file was added to. Files never move:
 * `lineage/file-owners.ts` works out where that document is now. They lie outside the family of its companions, because
 * erasing a former name erases that family.
 */
import { createHash, randomBytes } from "node:crypto";
import type { DocumentKey, Incarnation } from "@yarrow/protocol";
import { PIECE_PREFIX as PIECES, RESERVED_PREFIX, documentKey } from "@yarrow/replica";
import type { DocumentRow, Origin, Store } from "@yarrow/replica";
import * as Y from "yjs";
import { loadAlive } from "../documents/reader.ts";
import { listAll } from "./records.ts";
import type { NamedIncarnation } from "./records.ts";

/** The size of every piece but the last. Part of the stored format. */
export const PIECE_BYTES = 256 * 1024;

const DESCRIPTIONS = `${RESERVED_PREFIX}f/`;
const UNFINISHED = `${RESERVED_PREFIX}u/`;
/** How the name of a resent upload begins. */
const RESENT = "0".repeat(12);
const ROOT = "file";
const KEY = "value";
/** Origins in a home, so that names stay within their limit. */
const ORIGINS_MAX = 7;

export interface Home extends NamedIncarnation {
  readonly origins: readonly Origin[];
}

/** One stored copy of a file. There are several with the same id if a retry went to another peer. */
export interface Upload {
  /** `<home>/<upload>`. */
  readonly path: string;
  /** 24 hex digits from {@link newUploadName}, which an export keeps. */
  readonly upload: string;
  readonly idHash: string;
  readonly bytes: number;
}

export interface FileDescription {
  readonly id: string;
  readonly filename: string;
  readonly type: string;
  readonly sha256: string;
  readonly by?: string | undefined;
  readonly atMs: number;
}

type Lister = Pick<Store, "listDocuments">;

export function hasFiles(store: Lister): boolean {
  return [DESCRIPTIONS, PIECES].some((prefix) => store.listDocuments({ prefix, limit: 1, include: "all" }).length > 0);
}

/** The key of the home of a description or a piece. Undefined for any other name. */
export function homeKeyOf(storedName: string): DocumentKey | undefined {
  if (!storedName.startsWith(DESCRIPTIONS) && !storedName.startsWith(PIECES)) return undefined;
  return /^[0-9a-f]{16}(?=\/)/.exec(storedName.slice(PIECES.length))?.[0] as DocumentKey | undefined;
}

/** The path of the upload that a description or a piece belongs to. */
export function uploadPathOf(storedName: string): string {
  return storedName.slice(PIECES.length, storedName.lastIndexOf("/"));
}

/** The homes under a name. It reads one row of each. */
export function listHomes(store: Lister, name: string): Home[] {
  const found = new Set<string>();
  for (const kind of [DESCRIPTIONS, PIECES]) {
    const prefix = `${kind}${documentKey(name)}/`;
    for (let after = prefix; ;) {
      const [row] = store.listDocuments({ prefix, after, limit: 1, include: "all" });
      if (row === undefined) break;
      const home = row.name.slice(prefix.length).split("/", 1)[0]!;
      found.add(home);
      after = `${prefix}${home}/\u{10ffff}`;
    }
  }
  return [...found].map((home) => {
    const [incarnation, ...origins] = home.split("-").map((part) => Number.parseInt(part, 36));
    return { name, incarnation: incarnation!, origins };
  });
}

/** All descriptions and pieces in a home, including removed and erased ones. */
export function listHomeRows(store: Lister, home: Home): DocumentRow[] {
  return [DESCRIPTIONS, PIECES].flatMap((kind) => listAll(store, `${kind}${homePath(home)}/`));
}

/** The uploads in a home that have a description, each with that description's incarnation. */
export function listUploads(store: Lister, home: Home): (Upload & { readonly incarnation: Incarnation })[] {
  const prefix = `${DESCRIPTIONS}${homePath(home)}/`;
  return listAll(store, prefix).map(({ name, incarnation }) => {
    const [upload = "", idHash = "", bytes] = name.slice(prefix.length).split(/[/-]/);
    return { path: uploadPath(home, upload), upload, idHash, bytes: Number(bytes), incarnation };
  });
}

export function newUploadName(resent: boolean): string {
  return resent ? RESENT + randomBytes(6).toString("hex") : randomBytes(12).toString("hex");
}

/** The name of an upload's copy in another home. It is the same on every attempt, and keeps the mark of a resent one. */
export function copiedUploadName(upload: string, home: Home): string {
  return upload.slice(0, RESENT.length) + hashId(uploadPath(home, upload)).slice(RESENT.length);
}

/**
 * Whether a device sent this copy again because a peer lacked the file. That peer may also have lacked the file's
 * removal, so the copy counts only while no other one has been removed.
 */
export function isResent({ upload }: Upload): boolean {
  return upload.startsWith(RESENT);
}

export function uploadPath(home: Home, upload: string): string {
  return `${homePath(home)}/${upload}`;
}

/** The incarnation of an upload's description, or 0. */
export function describedIn(store: Lister, path: string): Incarnation {
  return listAll(store, `${DESCRIPTIONS}${path}/`)[0]?.incarnation ?? 0;
}

export function listPieces(store: Lister, path: string): DocumentRow[] {
  return listAll(store, `${PIECES}${path}/`);
}

export function descriptionName({ path, idHash, bytes }: Omit<Upload, "upload">): string {
  return `${DESCRIPTIONS}${path}/${idHash}-${bytes}`;
}

export function pieceName(path: string, index: number): string {
  return `${PIECES}${path}/${index}`;
}

export function pieceNames({ path, bytes }: Upload): string[] {
  return Array.from({ length: Math.ceil(bytes / PIECE_BYTES) }, (_, index) => pieceName(path, index));
}

/** An upload's path follows this prefix. */
export function unfinishedPrefix(peerId: string): string {
  return `${UNFINISHED}${peerId}/`;
}

/** Names outlive an erasure, so they must not contain an id that a user chose. */
export function hashId(id: string): string {
  return createHash("sha256").update(id).digest("hex").slice(0, 24);
}

/** The update that creates one of a file's documents. Peers that write the same value write the same item. */
export function encodeFilePart(value: FileDescription | Uint8Array): Uint8Array {
  // Yjs takes no subclass, such as Buffer.
  const stored =
    value instanceof Uint8Array ? new Uint8Array(value.buffer, value.byteOffset, value.length) : JSON.stringify(value);
  const doc = new Y.Doc();
  doc.clientID = 2 ** 32 + createHash("sha256").update(stored).digest().readUIntBE(0, 6);
  doc.getMap(ROOT).set(KEY, stored);
  return Y.encodeStateAsUpdate(doc);
}

/** Undefined if the file has been removed. Errors: YARROW_DOCUMENT_QUARANTINED. */
export function readFileDescription(store: Store, upload: Upload): FileDescription | undefined {
  const json = loadAlive(store, descriptionName(upload))?.getMap(ROOT).get(KEY);
  return typeof json === "string" ? (JSON.parse(json) as FileDescription) : undefined;
}

/** Undefined if this peer does not have it. Errors: YARROW_DOCUMENT_QUARANTINED. */
export function readPiece(store: Store, { path, bytes }: Upload, index: number): Uint8Array | undefined {
  const piece = loadAlive(store, pieceName(path, index))?.getMap(ROOT).get(KEY);
  const expected = Math.min(PIECE_BYTES, bytes - index * PIECE_BYTES);
  return piece instanceof Uint8Array && piece.length === expected ? piece : undefined;
}

function homePath({ name, incarnation, origins }: Home): string {
  const numbers = [incarnation, ...origins.slice(0, ORIGINS_MAX)].map((number) => number.toString(36));
  return `${documentKey(name)}/${numbers.join("-")}`;
}
