/**
 * The database files that repairs have replaced, each with its write-ahead log. The peer retains one by itself, and removes
 * it after the history window or at an erasure. Those that an operator has asked for are never removed.
 */
import fs from "node:fs";
import path from "node:path";
import { removeSync, renameSync } from "../../base/files/held-files.ts";
import { syncFolder } from "../../base/files/private-file.ts";
import { databaseFile } from "../database-file.ts";

const SUFFIXES = ["", "-wal"];

/** `file` is the database's real path. */
export function retainedFileOf(file: string): string {
  return `${file}.retained`;
}

/** Undefined if the folder has none. */
export function findRetained(folder: string): string | undefined {
  const retained = retainedFileOf(databaseFile(folder));
  return SUFFIXES.map((suffix) => retained + suffix).find((file) => fs.existsSync(file));
}

/** Call it once the repair is committed. It can be repeated after a crash. A copy would lack the unreadable pages. */
export function retain(file: string): void {
  if (fs.existsSync(file)) remove(retainedFileOf(file));
  link(file, retainedFileOf(file), renameSync);
}

/** Returns the path of the file, if there was one. */
export function removeRetained(folder: string): string | undefined {
  const found = findRetained(folder);
  if (found !== undefined) remove(retainedFileOf(databaseFile(folder)));
  return found;
}

/** Returns the new path. The old files also stay under their own names, until the repair is committed. */
export function keepForOperator(file: string, repairs: number): string {
  for (let number = repairs; ; number++) {
    const kept = `${file}.damaged-${number}`;
    if (SUFFIXES.some((suffix) => fs.existsSync(kept + suffix))) continue;
    link(file, kept, fs.copyFileSync);
    return kept;
  }
}

export function listKeptByOperator(folder: string): string[] {
  const { dir, base } = path.parse(databaseFile(folder));
  const names = fs.readdirSync(dir).filter((name) => name.startsWith(`${base}.damaged-`) && !name.endsWith("-shm"));
  return names.toSorted().map((name) => path.join(dir, name));
}

function link(file: string, to: string, withoutHardLinks: (from: string, to: string) => void): void {
  for (const suffix of SUFFIXES.filter((one) => fs.existsSync(file + one))) {
    try {
      fs.linkSync(file + suffix, to + suffix);
    } catch {
      withoutHardLinks(file + suffix, to + suffix);
    }
  }
  syncFolder(path.dirname(file));
}

function remove(file: string): void {
  for (const suffix of SUFFIXES) removeSync(file + suffix, { force: true });
  syncFolder(path.dirname(file));
}
