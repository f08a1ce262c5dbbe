/** Opens an existing archive for reading: its object store and a listing of its contents. */
import { YarrowError } from "@yarrow/protocol";
import type { ClusterId } from "@yarrow/protocol";
import { SPACES_FOLDER, SPACES_LISTED_MAX, spaceNameProblem, UNLISTED } from "../scopes/space-name.ts";
import { listAbout, listContents } from "./contents.ts";
import type { Contents } from "./contents.ts";
import { readManifests } from "./manifest.ts";
import { openObjectStore } from "./object-store/open-object-store.ts";
import type { ObjectStore } from "./object-store/object-store.ts";
import { archiveGone, PinnedStore } from "./object-store/pinned-store.ts";
import type { Pin } from "./object-store/pinned-store.ts";
import { WaitingStore } from "./object-store/waiting-store.ts";

export interface OpenedArchive {
  readonly storage: ObjectStore;
  readonly contents: Contents;
  /** Undefined if the objects that identify the cluster have been deleted. */
  readonly clusterId: ClusterId | undefined;
}

export interface OutageWatcher {
  /** Called with the reason when the job begins to wait for the store, and without one when it continues. */
  waiting(reason: string | undefined): void;
  /** Returns a signal that ends the wait. */
  signal?(): AbortSignal;
}

export interface ProbeArchive {
  readonly kind: "probe-archive";
  readonly url: string;
  readonly timeoutMs: number | undefined;
}

export interface ProbedArchive {
  readonly url: string;
  readonly clusterId: ClusterId | undefined;
  /** One of the archive's ids, if it has any. */
  readonly id: string | undefined;
  readonly hasData: boolean;
}

/** The object store is reachable and holds no archive. Check `name`: only that survives the trip from a worker thread. */
class NoArchiveError extends YarrowError {
  override readonly name = "NoArchiveError";
}

/** Resolves to undefined if nothing has been archived at the URL. Errors: those of {@link listContents}. */
async function findArchive(storage: ObjectStore, signal?: AbortSignal): Promise<OpenedArchive | undefined> {
  let contents = await listContents(storage, signal);
  // A disk may have been mounted between the listings of the log and of the markers.
  if (contents.log.length === 0 && contents.clusterId !== undefined) contents = await listContents(storage, signal);
  // The cluster marker is the oldest object, so a lifecycle rule deletes it first.
  const clusterId = contents.clusterId ?? (await readManifests(storage, signal)).clusterId;
  const isEmpty = clusterId === undefined && contents.log.length === 0 && contents.bases.length === 0;
  return isEmpty ? undefined : { storage, contents, clusterId };
}

/** Resolves to undefined if there is no archive. Errors: those of {@link listContents}, and a timeout. */
export async function probeArchive({ url, timeoutMs }: ProbeArchive): Promise<ProbedArchive | undefined> {
  const signal = timeoutMs === undefined ? undefined : AbortSignal.timeout(timeoutMs);
  const archive = await findArchive(await openObjectStore(url), signal);
  if (archive === undefined) return undefined;
  const { storage, contents, clusterId } = archive;
  return { url: storage.url, clusterId, id: contents.ids[0], hasData: contents.log.length + contents.bases.length > 0 };
}

/**
 * The returned store fails with YARROW_ARCHIVE_UNREACHABLE while the archive is gone. With `watcher`, the job waits out that
 * and other outages after the store's first answer. `wasListed` means that the caller has just seen the archive, so the job
 * waits from the start. Errors: YARROW_RESTORE_REFUSED if there is no archive, and those of {@link listContents}.
 */
export async function openArchive(url: string, watcher?: OutageWatcher, wasListed = false): Promise<OpenedArchive> {
  const direct = await openObjectStore(url);
  const signal = watcher?.signal?.();
  const waiting = (storage: ObjectStore, hasAnswered: boolean): ObjectStore =>
    watcher === undefined
      ? storage
      : new WaitingStore(storage, { onWaiting: (error) => watcher.waiting(error?.message), signal, hasAnswered });
  const anyObject: Pin = { isThere: (_, ended) => hasObject(direct, "", ended), emptyPrefixes: ["base/"] };
  const storage = waiting(wasListed ? new PinnedStore(direct, anyObject) : direct, wasListed);
  const archive = await findArchive(storage);
  if (archive !== undefined) {
    return { ...archive, storage: waiting(new PinnedStore(direct, pinOf(direct, archive.contents)), true) };
  }
  const spaces = await archivedSpaces(storage);
  throw new NoArchiveError("YARROW_RESTORE_REFUSED", `there is no archive at ${storage.url}`, {
    hint:
      spaces.length === 0
        ? "Check the URL. To create an archive, start a peer with --archive URL."
        : `Choose a space with --space NAME. This location has archives of ${spaces.join(", ")}.`,
  });
}

/** Recognizes an archive by markers that maintenance never removes. It never removes all of the data either. */
function pinOf(storage: ObjectStore, first: Contents): Pin {
  const hasMarkers = ({ ids, clusterId, sinceMs }: Omit<Contents, "log" | "bases">): boolean => {
    if (first.ids.length > 0) return first.ids.some((id) => ids.includes(id));
    // A peer that fills the emptied place writes the same cluster marker at once, but the time only with a full copy.
    const hasCluster = first.clusterId === undefined || clusterId === first.clusterId;
    return hasCluster && (first.sinceMs === undefined || sinceMs !== undefined);
  };
  const hadData = first.log.length + first.bases.length > 0;
  return {
    emptyPrefixes: first.bases.length === 0 ? ["base/"] : [],
    async isThere(hasMissed, signal) {
      if (!hasMarkers(await listAbout(storage, signal))) return false;
      if (!hasMissed || !hadData) return true;
      return (await hasObject(storage, "log/", signal)) || hasObject(storage, "base/", signal);
    },
  };
}

async function hasObject(storage: ObjectStore, prefix: string, signal?: AbortSignal): Promise<boolean> {
  for await (const _ of storage.list(prefix, undefined, signal)) return true;
  return false;
}

/**
 * Lists the replicas that have an archive at a peer's URL: `_unlisted`, then the spaces. Empty if no space has one.
 * Errors: those of {@link listContents}.
 */
export async function archivedReplicas(url: string): Promise<string[]> {
  const storage = await openObjectStore(url);
  const spaces = await archivedSpaces(storage);
  if (spaces.length === 0) return spaces;
  const unlisted = await findArchive(storage);
  // The listings also end if the archive disappears.
  if (!(await hasObject(storage, `${SPACES_FOLDER}/${spaces[0]}/`))) throw archiveGone(storage);
  return unlisted === undefined ? spaces : [UNLISTED, ...spaces];
}

/** Makes one request per space: it reads the first key, and then skips the rest of that space. */
async function archivedSpaces(storage: ObjectStore): Promise<string[]> {
  const spaces: string[] = [];
  for (
    let after: string | undefined;
    spaces.length < SPACES_LISTED_MAX;
    after = `${SPACES_FOLDER}/${spaces.at(-1)}/~`
  ) {
    const keys = storage.list(`${SPACES_FOLDER}/`, after)[Symbol.asyncIterator]();
    const first = await keys.next();
    await keys.return?.();
    if (first.done === true) break;
    spaces.push(first.value.key.split("/")[1] ?? "");
  }
  return spaces.filter((name) => spaceNameProblem(name) === undefined);
}

/** Errors: YARROW_ARCHIVE_DAMAGED if the archive no longer says which cluster it belongs to. */
export function clusterOf({ storage, clusterId }: OpenedArchive): ClusterId {
  if (clusterId !== undefined) return clusterId;
  throw new YarrowError(
    "YARROW_ARCHIVE_DAMAGED",
    `the cluster marker (about/cluster-ID) is missing from ${storage.url}`,
    {
      hint: "Start a peer of the cluster with --archive to repair it. If no peer is left, run `yarrow restore URL --cluster NAME --accept-damage`.",
    },
  );
}
