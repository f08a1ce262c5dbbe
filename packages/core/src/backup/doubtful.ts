/**
 * Decides whether a new backup may take the place of an earlier one. A doubtful backup may not. It is still kept,
 * because it may have the only copy of recent edits.
 */
import fs from "node:fs";
import { YarrowError } from "@yarrow/protocol";
import type { BackupManifest } from "../api/backup.ts";
import { descriptorOf } from "../store/startup/open-files.ts";
import { readManifest } from "./manifest.ts";

/** The part of a manifest that does not grow with the database. */
export type BackupSummary = Pick<
  BackupManifest,
  "order" | "peerId" | "clusterId" | "documents" | "rows" | "filling" | "unreadable"
>;

/** Returns why a backup is doubtful, as a clause, or undefined if it is sound. */
export function doubtAbout(backup: BackupSummary, earlier?: BackupSummary): string | undefined {
  if (backup.rows.damaged > 0) return `it has rows that are damaged in the data folder (${backup.rows.damaged})`;
  if (backup.filling) return "the peer has not finished its initial sync";
  if (earlier === undefined) return undefined;
  if (countOf(backup) === 0 && countOf(earlier) > 0) return "it is empty, and the earlier backup is not";
  // A peer moves the damaged rows that it finds into quarantine, after which all its rows pass the check.
  const hasNewLoss = backup.unreadable?.some((name) => earlier.unreadable?.includes(name) !== true) === true;
  if (hasNewLoss || backup.documents.quarantined > earlier.documents.quarantined)
    return "documents have been quarantined since the earlier backup";
  // A peer that has lost its folder begins again under a new id, and its users do not leave it empty for long.
  const source = otherSource(backup, earlier);
  if (source === undefined || countOf(backup) >= countOf(earlier)) return undefined;
  return `it is from another ${source} than the earlier backup, and has fewer documents (${countOf(backup)} instead of ${countOf(earlier)})`;
}

/** The one name beside a file or folder under which a doubtful copy is kept. */
export function doubtfulName(place: string): string {
  return `${place}.doubtful`;
}

/** Returns why a backup must not replace `file`, or undefined if it may or there is no such file. */
export function reasonToSpare(file: string, backup: BackupSummary): string | undefined {
  return fs.existsSync(file) ? doubtAbout(backup, readSummary(file)) : undefined;
}

/** The error for a copy that was written under {@link doubtfulName}. */
export function setAsideError(place: string, doubt: string): YarrowError {
  const message = `${place} was not replaced, because the new copy is doubtful: ${doubt}`;
  return new YarrowError("YARROW_BACKUP_FAILED", `${message}; it was saved as ${doubtfulName(place)}`, {
    hint: "Keep both until the cause is removed. To accept the new copy, move the earlier one away and try again.",
  });
}

/** Returns undefined if the file is missing or has no readable manifest. */
export function readSummary(file: string): BackupSummary | undefined {
  let opened: number | undefined;
  try {
    if (!fs.statSync(file).isFile()) return undefined;
    // Closing a second descriptor of a database would drop this process's locks on it.
    const held = descriptorOf(file);
    if (held === undefined) opened = fs.openSync(file, "r");
    return summaryOf(readManifest(file, held ?? opened!));
  } catch (error) {
    if (error instanceof YarrowError || (error instanceof Error && "syscall" in error)) return undefined;
    throw error;
  } finally {
    if (opened !== undefined) fs.closeSync(opened);
  }
}

export function summaryOf(manifest: BackupManifest): BackupSummary {
  const { order, peerId, clusterId, documents, rows, filling, unreadable } = manifest;
  return { order, peerId, clusterId, documents, rows, filling, unreadable };
}

/** Deleted documents count, because a peer keeps their deletions. */
function countOf({ documents }: BackupSummary): number {
  return documents.alive + documents.deleted;
}

function otherSource(backup: BackupSummary, earlier: BackupSummary): "cluster" | "peer" | undefined {
  if (backup.clusterId !== earlier.clusterId) return "cluster";
  return backup.peerId === earlier.peerId ? undefined : "peer";
}
