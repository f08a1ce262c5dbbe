/** The public API for restoring, verifying and listing an archive without a running peer. */
import { isAlive, YarrowError } from "@yarrow/protocol";
import type { ClusterId } from "@yarrow/protocol";
import { compareNames, isReservedName } from "@yarrow/replica";
import { runInBackupThread } from "../backup/index.ts";
import type { BackupWatch } from "../backup/index.ts";
import { checkOptionNames } from "../base/errors/known-options.ts";
import { hashClusterName } from "../base/text/cluster-name.ts";
import type { PastDocumentInfo } from "../api/history.ts";
import { HistoryGoneError } from "../features/history/index.ts";
import { listNames } from "../scopes/combine.ts";
import { spaceArchiveUrl, spaceNameProblem, spaceOf, UNLISTED } from "../scopes/space-name.ts";
import { ArchiveReader } from "./archive-reader.ts";
import { assertWasWhole } from "./find-missing.ts";
import { lastOf } from "./fold.ts";
import { archivedReplicas, clusterOf, openArchive } from "./open-archive.ts";
import { estimateTotal, readDocuments } from "./read-archive.ts";
import type { RestoreArchive, RestoredArchive } from "./restore-archive.ts";
import type { VerifiedArchive, VerifyArchive } from "./verify-archive.ts";

export interface ArchiveChoice {
  /**
   * Selects the archive of one space below a peer's URL, or `_unlisted` for the one at the URL itself. Without it, a
   * function that cannot cover several archives fails with YARROW_SPACE_REQUIRED if spaces have been archived there.
   */
  readonly space?: string | undefined;
}

interface ArchiveJobOptions extends BackupWatch, ArchiveChoice {
  /**
   * Set it if you know that the archive exists, as after the job for another space. An outage is then waited out from the
   * first request on, and a missing archive counts as one.
   */
  readonly isExpected?: boolean | undefined;
}

const JOB_OPTIONS = ["space", "isExpected", "signal", "onProgress"] as const;

/**
 * Restores an archive into the data folder of a new peer, at its latest state or at the time `at`. The folder appears
 * complete or not at all. Unless `cluster` is given, it is isolated (`apart`) until a peer is started on it with
 * `peers` or `cluster`. With `at`, the folder never writes into this archive, so its peer needs a new one.
 * Errors: YARROW_RESTORE_REFUSED if the folder is not empty or there is no archive (then the
 * error's `name` is "NoArchiveError"), YARROW_HISTORY_GONE, YARROW_ARCHIVE_UNREACHABLE, YARROW_ARCHIVE_REFUSED,
 * YARROW_ARCHIVE_DAMAGED, YARROW_CONFIG_INVALID, and YARROW_DISK_SPACE_LOW.
 */
export async function restoreArchive(
  url: string,
  folder: string,
  options: ArchiveJobOptions & {
    readonly at?: Date | number | undefined;
    readonly cluster?: string | undefined;
    /** Restore what is left although objects are missing. */
    readonly acceptDamage?: boolean | undefined;
  } = {},
): Promise<RestoredArchive> {
  checkOptionNames("restoreArchive", options, ["at", "cluster", "acceptDamage", ...JOB_OPTIONS]);
  const { at, cluster, acceptDamage = false, space, isExpected = false, ...watch } = options;
  const timeMs = at === undefined ? undefined : Math.floor(Number(at));
  if (timeMs !== undefined && !Number.isFinite(timeMs))
    throw new YarrowError("YARROW_CONFIG_INVALID", `at must be a Date or a timestamp in ms, not ${String(at)}`);
  const clusterId = cluster === undefined ? undefined : hashClusterName(cluster);
  const job: RestoreArchive = {
    kind: "restore-archive",
    url: await chooseArchive(url, space),
    folder,
    timeMs,
    clusterId,
    acceptDamage,
    isExpected,
  };
  return runInBackupThread(job, watch);
}

/**
 * Reads every object of an archive and reports those that are damaged or missing. Errors: YARROW_RESTORE_REFUSED if
 * there is no archive, YARROW_ARCHIVE_UNREACHABLE, YARROW_ARCHIVE_REFUSED, YARROW_ARCHIVE_DAMAGED if the store lists a
 * manifest or base that it does not have.
 */
export async function verifyArchive(url: string, options: ArchiveJobOptions = {}): Promise<VerifiedArchive> {
  checkOptionNames("verifyArchive", options, JOB_OPTIONS);
  const { space, isExpected = false, ...watch } = options;
  const job: VerifyArchive = { kind: "verify-archive", url: await chooseArchive(url, space), isExpected };
  return runInBackupThread(job, watch);
}

export interface ArchiveSummary {
  /** The archive's URL, without credentials. */
  readonly url: string;
  readonly clusterId: ClusterId;
  /** The earliest time that can be restored. Undefined if no peer has finished its first full copy. */
  readonly since: Date | undefined;
  /**
   * The peers that wrote the current log objects: a prefix of each id, and the time of its last write by its own clock.
   */
  readonly peers: readonly { readonly peer: string; readonly lastWrittenAt: Date }[];
  readonly log: { readonly objects: number; readonly bytes: number };
  readonly bases: readonly Date[];
}

/** Summarises an archive from a listing, without reading its data. Errors: as {@link verifyArchive}. */
export async function summarizeArchive(url: string, options: ArchiveChoice = {}): Promise<ArchiveSummary> {
  checkOptionNames("summarizeArchive", options, ["space"]);
  const archive = await openArchive(await chooseArchive(url, options.space));
  const { storage, contents } = archive;
  const { sinceMs, log, bases } = contents;
  const written = new Map(log.map(({ peer, writtenMs }) => [peer, writtenMs]));
  return {
    url: storage.url,
    clusterId: clusterOf(archive),
    since: sinceMs === undefined ? undefined : new Date(sinceMs),
    peers: [...written].map(([peer, ms]) => ({ peer, lastWrittenAt: new Date(ms) })),
    log: { objects: log.length, bytes: log.reduce((total, { bytes }) => total + bytes, 0) },
    bases: bases.map(({ newestMs }) => new Date(newestMs)),
  };
}

/**
 * Lists the archived documents by name, at the latest state or at the time `at`. Reads the whole archive, and
 * those of its spaces. Errors: also YARROW_HISTORY_GONE, and YARROW_ARCHIVE_DAMAGED if objects are damaged or missing.
 */
export async function listArchived(
  url: string,
  options: ArchiveChoice & {
    readonly at?: Date | number | undefined;
    readonly prefix?: string;
    readonly deleted?: boolean;
    /**
     * Called with the number of documents examined and an estimate of the total. `waiting` is the reason if the listing has
     * begun to wait for the archive.
     */
    readonly onProgress?: (done: number, total: number, waiting?: string) => void;
  } = {},
): Promise<PastDocumentInfo[]> {
  checkOptionNames("listArchived", options, ["space", "at", "prefix", "deleted", "onProgress"]);
  const { space, prefix = "" } = options;
  const replicas = space === undefined ? await archivedReplicas(url) : [];
  if (replicas.length === 0) return listOne(await chooseArchive(url, space ?? UNLISTED), options);
  const holderOf = (name: string): string => replicas.find((one) => one === spaceOf(name)) ?? UNLISTED;
  const listed: PastDocumentInfo[][] = [];
  for (const replica of replicas) {
    if (replica !== holderOf(prefix) && !replica.startsWith(prefix)) continue;
    const found = await listOne(spaceArchiveUrl(url, replica), options, true).catch((error: unknown) => {
      if (!(error instanceof HistoryGoneError)) throw error;
      throw Object.assign(error, {
        message: `space ${replica}: ${error.message}`,
        hint: "Choose a later time, or list each of the other spaces with --space NAME (option space).",
      });
    });
    listed.push(found.filter(({ name }) => holderOf(name) === replica));
  }
  return listed.flat().sort((a, b) => compareNames(a.name, b.name));
}

/** Errors: YARROW_SPACE_REQUIRED, YARROW_SPACE_UNKNOWN. */
async function chooseArchive(url: string, space: string | undefined): Promise<string> {
  if (space !== undefined) {
    const problem = space === UNLISTED ? undefined : spaceNameProblem(space);
    if (problem !== undefined) throw new YarrowError("YARROW_SPACE_UNKNOWN", problem);
    return spaceArchiveUrl(url, space);
  }
  const replicas = await archivedReplicas(url);
  if (replicas.length === 0) return url;
  throw new YarrowError("YARROW_SPACE_REQUIRED", "this location holds the archives of spaces, but none was given", {
    hint: `Choose one with the option space: ${listNames(replicas)}.`,
  });
}

async function listOne(
  url: string,
  options: NonNullable<Parameters<typeof listArchived>[1]>,
  wasListed = false,
): Promise<PastDocumentInfo[]> {
  const { at, prefix = "", deleted = false, onProgress } = options;
  let done = 0;
  let total = 0;
  const waiting = (reason: string | undefined): void => {
    if (reason !== undefined) onProgress?.(done, total, reason);
  };
  const { storage, contents } = await openArchive(url, { waiting }, wasListed);
  const timeMs = at === undefined ? Infinity : Number(at);
  const listed: PastDocumentInfo[] = [];
  for await (const documents of readDocuments(new ArchiveReader(storage), timeMs, { contents })) {
    done += documents.length;
    total = estimateTotal(done, documents.at(-1)!.key);
    onProgress?.(done, total);
    for (const { name, rows } of documents) {
      if (!name.startsWith(prefix)) continue;
      const { incarnation, changedMs } = lastOf(rows, timeMs);
      const state = isAlive(incarnation) ? "alive" : "deleted";
      if (incarnation === 0 || isReservedName(name) || (state === "deleted" && !deleted)) continue;
      listed.push({ name, state, incarnation, changedAt: new Date(changedMs) });
    }
  }
  await assertWasWhole(storage, timeMs);
  return listed.sort((a, b) => compareNames(a.name, b.name));
}
