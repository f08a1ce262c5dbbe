/**
 * The backup file format: one self-verifying file in three parts.
 *
 *     ┌ the database: a valid SQLite file in rollback-journal mode, so it needs no `-wal` file
 *     ├ the manifest: JSON in UTF-8
 *     └ the trailer (seal), 64 bytes: magic (16), manifest offset (8), manifest length (8), SHA-256 (32)
 *
 * The trailer's hash covers the manifest and the trailer's first 32 bytes, and the manifest has a hash of every part of
 * the database. No byte can therefore change unnoticed. Numbers are big-endian. SQLite takes the database size from its
 * header, so `sqlite3 FILE` opens a backup directly.
 */
import { createHash } from "node:crypto";
import fs from "node:fs";
import { YarrowError } from "@yarrow/protocol";
import type { BackupManifest } from "../api/backup.ts";

export const MANIFEST_FORMAT = 1;

/** The size of the part that each hash in the manifest covers. Damage is located to this precision. */
export const PART_BYTES = 4 * 1024 * 1024;

const DATABASE_MAGIC = "SQLite format 3\0";
/** The offset of the format versions in an SQLite header: 1 for a rollback journal, 2 for a write-ahead log. */
export const HEADER_VERSIONS_AT = 18;
export const HEADER_VERSIONS_AT_REST: Buffer = Buffer.from([1, 1]);

const MAGIC = "yarrow backup 1\n";
const SEAL_BYTES = 64;
const SEALED_BYTES = 32;
/** Enough for a database of 4 TiB. */
const MANIFEST_BYTES_MAX = 96 * 1024 * 1024;

/** Encodes the manifest and the trailer, to be appended to the database. */
export function encodeManifest(manifest: BackupManifest): Buffer {
  const text = Buffer.from(JSON.stringify(manifest));
  const seal = Buffer.alloc(SEAL_BYTES);
  seal.write(MAGIC, 0, "latin1");
  seal.writeBigUInt64BE(BigInt(manifest.database.bytes), 16);
  seal.writeBigUInt64BE(BigInt(text.length), 24);
  sealHash(text, seal).copy(seal, SEALED_BYTES);
  return Buffer.concat([text, seal]);
}

/**
 * Reads and verifies the manifest and the trailer, but not the database. Errors: YARROW_BACKUP_DAMAGED,
 * YARROW_STORE_NEWER.
 */
export function readManifest(file: string, descriptor: number): BackupManifest {
  const { size } = fs.fstatSync(descriptor);
  refuseCompressed(file, descriptor);
  if (size < SEAL_BYTES) throw damagedBackup(file, `it has only ${size} bytes, so it is truncated or not a backup`);
  const seal = readExactly(descriptor, size - SEAL_BYTES, SEAL_BYTES);
  if (seal.toString("latin1", 0, MAGIC.length) !== MAGIC) {
    throw damagedBackup(file, "its trailer is missing, so it is truncated, corrupted or not a backup");
  }
  const start = Number(seal.readBigUInt64BE(16));
  const length = Number(seal.readBigUInt64BE(24));
  if (length > MANIFEST_BYTES_MAX || start + length + SEAL_BYTES !== size) {
    throw damagedBackup(file, `it should have ${start + length + SEAL_BYTES} bytes, but has ${size}`);
  }
  const text = readExactly(descriptor, start, length);
  if (!sealHash(text, seal).equals(seal.subarray(SEALED_BYTES))) {
    throw damagedBackup(file, `its manifest is damaged (bytes ${start} to ${size})`);
  }
  const manifest = parse(text);
  if (manifest === undefined) throw damagedBackup(file, "its manifest has a correct checksum but invalid content");
  if (manifest.format > MANIFEST_FORMAT) {
    throw new YarrowError(
      "YARROW_STORE_NEWER",
      `${file} has format ${manifest.format}; this release supports format 1`,
      {
        hint: "Use the release that wrote it, or a later one.",
      },
    );
  }
  return manifest;
}

/** Returns undefined if the text is not a manifest, even though its hash was correct. */
function parse(text: Buffer): BackupManifest | undefined {
  try {
    const value = JSON.parse(text.toString()) as unknown;
    const isObject = typeof value === "object" && value !== null && "format" in value && "database" in value;
    return isObject ? (value as BackupManifest) : undefined;
  } catch {
    return undefined;
  }
}

/** Whether an open file is an SQLite database. */
export function isDatabase(descriptor: number): boolean {
  return readExactly(descriptor, 0, DATABASE_MAGIC.length).toString("latin1") === DATABASE_MAGIC;
}

/** Whether an open file has the header and trailer of a backup. No process holds locks on such a file. */
export function isSealed(descriptor: number): boolean {
  const versions = readExactly(descriptor, HEADER_VERSIONS_AT, HEADER_VERSIONS_AT_REST.length);
  const { size } = fs.fstatSync(descriptor);
  const seal = readExactly(descriptor, Math.max(0, size - SEAL_BYTES), SEAL_BYTES);
  return versions.equals(HEADER_VERSIONS_AT_REST) && seal.toString("latin1", 0, MAGIC.length) === MAGIC;
}

/** The magic numbers of compressed formats, in hex, and the command that decompresses each. */
const COMPRESSED: readonly (readonly [beginning: string, unpack: string])[] = [
  ["1f8b", "gunzip"],
  ["28b52ffd", "unzstd"],
  ["fd377a58", "unxz"],
  ["425a68", "bunzip2"],
  ["504b0304", "unzip"],
];

/** Backups are often stored compressed. Say so, instead of calling the file damaged. */
function refuseCompressed(file: string, descriptor: number): void {
  const head = Buffer.alloc(4);
  fs.readSync(descriptor, head, 0, head.length, 0);
  const found = COMPRESSED.find(([beginning]) => head.toString("hex").startsWith(beginning));
  if (found === undefined) return;
  throw new YarrowError("YARROW_BACKUP_FAILED", `${file} is compressed`, {
    hint: `Decompress it first with ${found[1]}.`,
  });
}

export function damagedBackup(file: string, detail: string): YarrowError {
  return new YarrowError("YARROW_BACKUP_DAMAGED", `the backup ${file} is damaged: ${detail}`, {
    hint: "Use another backup, or start a peer with an empty folder and --peer to copy the documents from the cluster.",
  });
}

function sealHash(text: Buffer, seal: Buffer): Buffer {
  return createHash("sha256").update(text).update(seal.subarray(0, SEALED_BYTES)).digest();
}

function readExactly(descriptor: number, start: number, length: number): Buffer {
  return readInto(Buffer.alloc(length), descriptor, start);
}

/** Fills `bytes` from a position in the file, and returns the filled part, which is shorter only at the file's end. */
export function readInto(bytes: Buffer, descriptor: number, start: number): Buffer {
  let at = 0;
  while (at < bytes.length) {
    const read = fs.readSync(descriptor, bytes, at, bytes.length - at, start + at);
    if (read === 0) break;
    at += read;
  }
  return bytes.subarray(0, at);
}
