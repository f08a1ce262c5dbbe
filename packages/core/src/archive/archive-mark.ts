/**
 * The archive checkpoint (the mark): a small file next to the database that records how much of the log is archived.
 * Like a change feed cursor, it holds an epoch and a sequence number, so a database that was rolled back is not
 * mistaken for an archived one. If the mark is lost or does not match, the peer uploads too much rather than too
 * little.
 */
import fs from "node:fs";
import path from "node:path";
import type { DocumentKey } from "@yarrow/protocol";
import type { ArrivalSequence, BootRow } from "@yarrow/replica";
import type { ArchiveErasure, Survey } from "./archive-erasures.ts";
import type { KnownArchive } from "./known-archives.ts";
import { replaceFile } from "../base/files/private-file.ts";

const FILE = "archive.json";

/** The progress of a backfill, which walks all document keys from a random start and wraps around to it. */
export interface Walk {
  readonly start: DocumentKey | "";
  readonly after: DocumentKey | "";
  readonly hasWrapped: boolean;
  /** The archive has the content, so this walk reads nothing from it and uploads only fences. */
  readonly onlyFences?: true;
}

export interface ArchiveMark {
  /** Changes from this peer's clients are archived up to and including this row. */
  readonly own: ArrivalSequence;
  /** Changes from other peers are archived up to and including this row, by any peer. */
  readonly others: ArrivalSequence;
  /** Undefined if no backfill is pending, so everything before the two positions is archived too. */
  readonly walk: Walk | undefined;
  /** Erasures that still have to be applied to the archive. */
  readonly erasures: readonly ArchiveErasure[];
  /** Undefined if every other erasure of this replica has had its search. */
  readonly survey: Survey | undefined;
  /** The archives that this peer has found at the URL, oldest first. The positions are those of the last. */
  readonly known: readonly KnownArchive[];
  /** A sample of the documents that backfills found in the archive but not in this replica. */
  readonly notRestored?: readonly string[] | undefined;
  /** True once this peer has seen a manifest in the archive. From then on, having none means that they were lost. */
  readonly hasManifest?: boolean | undefined;
}

interface StoredMark extends ArchiveMark {
  readonly url: string;
  readonly epoch: string;
  /** Without it, the archive may lack parts of fences from before the two positions. */
  readonly coversFences?: true;
  /** Without it, the archive has no record of the searches for this replica's erasures. */
  readonly coversErasures?: true;
}

export function writeMark(folder: string, url: string, epoch: string, mark: ArchiveMark): void {
  const stored: StoredMark = { url, epoch, coversFences: true, coversErasures: true, ...mark };
  replaceFile(path.join(folder, FILE), JSON.stringify(stored), { isDurable: false });
}

/** Records the archive from which a folder was restored, in a mark that gives no position because it has no epoch. */
export function writeRestoredMark(folder: string, url: string, id: string | undefined): void {
  writeMark(folder, url, "", { own: 0, others: 0, walk: undefined, erasures: [], survey: undefined, known: [{ id }] });
}

/** The URL of the archive that the folder has last used. */
export function readArchiveUrl(folder: string): string | undefined {
  return parse(path.join(folder, FILE))?.url;
}

/** The known archives hold for any state of the database. */
export function readKnownArchives(folder: string, url: string): readonly KnownArchive[] {
  const stored = parse(path.join(folder, FILE));
  return stored?.url === url ? stored.known : [];
}

/**
 * Returns undefined if there is no mark for this URL and this state of the database. `boots` is the store's list of
 * starts.
 */
export function readMark(folder: string, url: string, boots: readonly BootRow[]): ArchiveMark | undefined {
  const stored = parse(path.join(folder, FILE));
  if (stored?.url !== url) return undefined;
  const index = boots.findIndex(({ epoch }) => epoch === stored.epoch);
  if (index < 0) return undefined;
  // If the database was rolled back, the mark may refer to later rows that no longer exist.
  const last = (boots[index + 1]?.firstSequence ?? Infinity) - 1;
  const { own, others, erasures, known, notRestored, hasManifest } = stored;
  const walk = stored.coversFences === true ? stored.walk : walkForFences(stored.walk);
  const survey = stored.coversErasures === true ? stored.survey : { after: "" as const };
  const position = { own: Math.min(own, last), others: Math.min(others, last) };
  return { ...position, walk, erasures, survey, known, notRestored, hasManifest };
}

/** An unfinished backfill starts again, because it has not compared fences so far. */
function walkForFences(unfinished: Walk | undefined): Walk {
  const all = { start: "", after: "", hasWrapped: true } as const;
  return unfinished === undefined ? { ...all, onlyFences: true } : all;
}

function parse(file: string): StoredMark | undefined {
  try {
    const value = JSON.parse(fs.readFileSync(file, "utf8")) as Partial<StoredMark> | null;
    const isMark = Number.isSafeInteger(value?.own) && Number.isSafeInteger(value?.others);
    // A mark that has a manifest but no `known` describes one archive, whose id it does not give.
    const known = value?.hasManifest === true ? [{}] : [];
    return isMark ? ({ erasures: [], known, ...value } as unknown as StoredMark) : undefined;
  } catch {
    return undefined;
  }
}
