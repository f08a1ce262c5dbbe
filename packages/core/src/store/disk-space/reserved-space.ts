/**
 * Reserved disk space (a ballast file) that lets a peer start and serve reads on a full disk. SQLite needs some space
 * to open a WAL database even if nothing is written. It maps that space into memory, so running out would crash the
 * process. The ballast is deleted to make space and then refilled as far as the disk allows.
 */
import { randomBytes } from "node:crypto";
import fs from "node:fs";
import path from "node:path";
import { YarrowError } from "@yarrow/protocol";
import { removeSync } from "../../base/files/held-files.ts";
import { blockBytesOf, FREE_BYTES_MIN, readFreeBytes } from "../startup/boot-check.ts";
import { giveToOwner } from "../../base/files/private-file.ts";

const FILE = "spare-room";
/** The disk space reserved for starting on a full disk. Lower: SQLite may fail to open there. */
export const SPARE_ROOM_BYTES = 256 * 1024;
/** The size of SQLite's index for the first 4,096 pages of its log, plus a few pages. */
export const OPENING_BYTES = 64 * 1024;
const STEP_BYTES = 16 * 1024;
/** SQLite allocates the file that it maps by writing one byte per page of this size. */
const PAGE_BYTES = 4_096;

/** Calls `open`, first releasing the reserve if space is low. Errors: YARROW_DISK_SPACE_LOW, and those of `open`. */
export function openWithReservedSpace<T>(folder: string, open: () => T): T {
  const file = path.join(folder, FILE);
  const isLow = readFreeBytes(folder) < FREE_BYTES_MIN;
  if (isLow) removeSync(file, { force: true });
  try {
    assertSpace(folder);
    return open();
  } finally {
    // With smaller blocks, most of the mapped file is allocated only when it is written, so the space must stay free.
    if (!isLow || blockBytesOf(fs.statfsSync(folder)) === PAGE_BYTES) fill(file);
  }
}

/** Frees half of the reserve, which leaves enough to start after a crash. Returns a function that refills it. */
export function borrowReservedSpace(folder: string): () => void {
  const file = path.join(folder, FILE);
  const bytes = fs.statSync(file, { throwIfNoEntry: false })?.size ?? 0;
  if (bytes > SPARE_ROOM_BYTES / 2) fs.truncateSync(file, SPARE_ROOM_BYTES / 2);
  return () => fill(file);
}

function assertSpace(folder: string): void {
  const freeBytes = readFreeBytes(folder);
  if (freeBytes >= OPENING_BYTES) return;
  throw new YarrowError(
    "YARROW_DISK_SPACE_LOW",
    `only ${freeBytes} bytes are free under ${folder}; opening the database needs ${OPENING_BYTES}`,
    { hint: "Free some space on that disk, then start again." },
  );
}

/**
 * Writes random bytes, which no file system can compress. Errors are ignored, because other writes will hit and report
 * them too.
 */
function fill(file: string): void {
  try {
    let bytes = fs.statSync(file, { throwIfNoEntry: false })?.size;
    if (bytes === undefined) {
      fs.writeFileSync(file, "", { mode: 0o600 });
      giveToOwner(file);
      bytes = 0;
    }
    for (; bytes < SPARE_ROOM_BYTES; bytes += STEP_BYTES) fs.appendFileSync(file, randomBytes(STEP_BYTES));
  } catch {}
}
