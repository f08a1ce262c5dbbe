/**
 * The cell in which a CSV export has a row's `Stamp`. It is a format mark and then Base64 for URLs. The mark's letter
 * keeps spreadsheets from reading it as a number or a formula. The bytes begin with a CRC-32 of the rest:
 *
 *   y2   the secret's id (6 bytes); the peer's label after its length (1 byte); an IV (16 bytes); the encrypted stamp
 *   y1   CRC-32s of the cluster's id (0 if unknown) and of the record's name; the stamp. Exports no longer write it.
 *
 * The cipher is AES-256-CTR, and its IV is an HMAC of the stamp. So an unchanged record gets the same cell again, and the
 * key of another record is recognized as wrong. Each uses one half of the record's key.
 */
import { createCipheriv, createHmac } from "node:crypto";
import { crc32 } from "node:zlib";
import { Stamp } from "./stamp.ts";

/** Where the keys of an export come from. */
export interface KeySource {
  /** The id of the cluster's secret, in hexadecimal. */
  readonly id: string;
  /** The label of the exporting peer. */
  readonly peer: string;
}

export interface EncryptedCell extends KeySource {
  readonly kind: "encrypted";
  readonly bytes: Buffer;
}

export interface PlainCell {
  readonly kind: "plain";
  readonly cluster: number;
  readonly name: number;
  readonly stamp: Stamp;
}

export type StampCell = EncryptedCell | PlainCell;

const ENCRYPTED = "y2";
const PLAIN = "y1";
const CRC_BYTES = 4;
const ID_BYTES = 6;
const LABEL_BYTES_MAX = 255;
const IV_BYTES = 16;
const HALF_KEY_BYTES = 32;
const UNKNOWN_CLUSTER = 0;

export const KEY_BYTES: number = 2 * HALF_KEY_BYTES;
/** The id in an export for which the peer had no secret. Nothing can decrypt its cells. */
export const NO_SECRET: string = "00".repeat(ID_BYTES);

export function formatCell(stamp: Buffer, key: Buffer, { id, peer }: KeySource): string {
  const label = Buffer.from(peer).subarray(0, LABEL_BYTES_MAX);
  const iv = ivOf(stamp, key);
  const bytes = Buffer.concat([Buffer.from(id, "hex"), Buffer.of(label.length), label, iv, crypt(stamp, key, iv)]);
  const crc = Buffer.alloc(CRC_BYTES);
  crc.writeUInt32BE(crc32(bytes));
  return ENCRYPTED + Buffer.concat([crc, bytes]).toString("base64url");
}

/** Returns undefined if the text is not an intact cell. */
export function parseCell(text: string): StampCell | undefined {
  const all = Buffer.from(text.slice(ENCRYPTED.length), "base64url");
  const bytes = all.subarray(CRC_BYTES);
  if (bytes.length < 2 * CRC_BYTES || all.readUInt32BE(0) !== crc32(bytes)) return undefined;
  if (text.startsWith(PLAIN)) {
    const stamp = new Stamp(bytes.subarray(2 * CRC_BYTES));
    return { kind: "plain", cluster: bytes.readUInt32BE(0), name: bytes.readUInt32BE(CRC_BYTES), stamp };
  }
  const ivAt = ID_BYTES + 1 + bytes[ID_BYTES]!;
  if (!text.startsWith(ENCRYPTED) || bytes.length < ivAt + IV_BYTES) return undefined;
  const peer = bytes.toString("utf8", ID_BYTES + 1, ivAt);
  return { kind: "encrypted", id: bytes.toString("hex", 0, ID_BYTES), peer, bytes: bytes.subarray(ivAt) };
}

/** Returns undefined if the key is that of another record. */
export function decryptCell({ bytes }: EncryptedCell, key: Buffer): Stamp | undefined {
  const iv = bytes.subarray(0, IV_BYTES);
  const stamp = crypt(bytes.subarray(IV_BYTES), key, iv);
  return iv.equals(ivOf(stamp, key)) ? new Stamp(stamp) : undefined;
}

/** False for a row that was copied to another name or cluster. A cluster that is unknown counts as the same. */
export function isFor(cell: PlainCell, name: string, clusterId: string | undefined): boolean {
  const isUnknown = clusterId === undefined || cell.cluster === UNKNOWN_CLUSTER;
  return cell.name === crc32(name) && (isUnknown || cell.cluster === crc32(clusterId));
}

function ivOf(stamp: Buffer, key: Buffer): Buffer {
  return createHmac("sha256", key.subarray(HALF_KEY_BYTES)).update(stamp).digest().subarray(0, IV_BYTES);
}

/** In counter mode, this both encrypts and decrypts. */
function crypt(bytes: Buffer, key: Buffer, iv: Buffer): Buffer {
  return createCipheriv("aes-256-ctr", key.subarray(0, HALF_KEY_BYTES), iv).update(bytes);
}
