/**
 * The files that give way when a disk is full: the bytes of unfinished uploads. The list covers the whole process,
 * because the spaces of a host share a disk.
 */
import fs from "node:fs";

export interface Expendable {
  /** The data folder that it belongs to. */
  readonly folder: string;
  readonly bytes: number;
  /** When it last grew, in milliseconds since the Unix epoch. */
  readonly progressAtMs: number;
  /** Frees the space before it returns, because a commit is waiting to be repeated. */
  evict(): void;
}

/** Holders add their files here, and delete them again when those are gone. */
export const expendables: Set<Expendable> = new Set();

export function expendableBytes(folder: string): number {
  let bytes = 0;
  for (const file of expendables) if (file.folder === folder) bytes += file.bytes;
  return bytes;
}

/** Removes the file on this folder's disk that has gone longest without progress. Returns false if there is none. */
export function evictOldest(folder: string): boolean {
  const devices = new Map<string, number | undefined>();
  const deviceOf = (path: string): number | undefined => {
    return devices.getOrInsertComputed(path, () => fs.statSync(path, { throwIfNoEntry: false })?.dev);
  };
  let oldest: Expendable | undefined;
  for (const file of expendables) {
    const isOlder = file.progressAtMs < (oldest?.progressAtMs ?? Infinity);
    if (isOlder && deviceOf(file.folder) === deviceOf(folder)) oldest = file;
  }
  if (oldest === undefined) return false;
  expendables.delete(oldest);
  try {
    oldest.evict();
  } catch {
    // Another file may free the space, and the commit reports a disk that stays full.
  }
  return true;
}
