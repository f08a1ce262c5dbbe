/** Computes and checks the SHA-256 hashes of a database file, part by part. */
import crypto from "node:crypto";
import type { BackupManifest } from "../api/backup.ts";
import { PART_BYTES, damagedBackup, readInto } from "./manifest.ts";
import type { Report } from "./progress.ts";

type DatabaseParts = BackupManifest["database"];

/** How many damaged parts an error message lists. It counts the rest. */
const DAMAGED_SHOWN_MAX = 8;

export function hashParts(descriptor: number, bytes: number, pageBytes: number, report: Report): DatabaseParts {
  const whole = crypto.createHash("sha256");
  const parts: string[] = [];
  forEachPart(descriptor, bytes, PART_BYTES, pageBytes, report, (part) => {
    whole.update(part);
    parts.push(crypto.hash("sha256", part));
  });
  return { bytes, pageBytes, sha256: whole.digest("hex"), partBytes: PART_BYTES, parts };
}

/**
 * Verifies the database in a backup against its manifest, and passes each verified part to `onPart`. Errors:
 * YARROW_BACKUP_DAMAGED, naming the pages that differ.
 */
export function checkParts(
  file: string,
  descriptor: number,
  database: DatabaseParts,
  report: Report,
  onPart: (part: Buffer) => void = () => {},
): void {
  const { bytes, pageBytes, partBytes, parts, sha256 } = database;
  const whole = crypto.createHash("sha256");
  const damaged: string[] = [];
  let index = 0;
  forEachPart(descriptor, bytes, partBytes, pageBytes, report, (part) => {
    const start = index * partBytes;
    whole.update(part);
    if (crypto.hash("sha256", part) === parts[index]) onPart(part);
    else damaged.push(`${start / pageBytes + 1} to ${Math.ceil((start + part.length) / pageBytes)}`);
    index += 1;
  });
  if (damaged.length > 0) {
    const shown = damaged.slice(0, DAMAGED_SHOWN_MAX).join(", ");
    const more = damaged.length > DAMAGED_SHOWN_MAX ? `, and ${damaged.length - DAMAGED_SHOWN_MAX} more ranges` : "";
    throw damagedBackup(file, `pages ${shown}${more} of ${bytes / pageBytes} do not match their checksums`);
  }
  if (whole.digest("hex") !== sha256 || parts.length !== index)
    throw damagedBackup(file, "its overall checksum does not match");
}

function forEachPart(
  descriptor: number,
  bytes: number,
  partBytes: number,
  pageBytes: number,
  report: Report,
  visit: (part: Buffer) => void,
): void {
  const buffer = Buffer.alloc(Math.min(partBytes, Math.max(1, bytes)));
  for (let start = 0; start < bytes; start += partBytes) {
    report.at(start / pageBytes, bytes / pageBytes);
    const length = Math.min(partBytes, bytes - start);
    visit(readInto(buffer.subarray(0, length), descriptor, start));
  }
  report.at(bytes / pageBytes, bytes / pageBytes);
}
