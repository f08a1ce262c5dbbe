/**
 * Archive manifests: records of which objects must exist, so that an object deleted by a lifecycle rule or by hand is
 * noticed. A listing cannot show that by itself.
 *
 * Like everything else in an archive, manifests are written once, by any peer, without a lock, and readers take their
 * union. Peers add small manifests as they write and merge objects. An audit replaces all that it read with one full
 * manifest. An archive may also hold untracked objects, whose writers kept no manifests.
 */
import type { ClusterId } from "@yarrow/protocol";
import { listKeys, readJson } from "./contents.ts";
import { readManifestKey } from "./keys.ts";
import type { KeyMaker } from "./keys.ts";
import { ObjectGoneError } from "./object-errors.ts";
import type { ObjectStore } from "./object-store/object-store.ts";

/** A period whose point-in-time restores are incomplete, in ms since the Unix epoch. `untilMs` is exclusive. */
export interface HistoryGap {
  readonly fromMs: number;
  readonly untilMs: number;
}

export interface Manifest {
  /** Set in full manifests only. It also identifies the cluster if the `about/` objects are lost. */
  readonly clusterId?: ClusterId | undefined;
  /** Log objects and bases that must exist. Those that the newest bases list are left out. */
  readonly objects: readonly string[];
  /** Objects that may be absent, because they were merged or expired, or their loss is dealt with. Overrides the rest. */
  readonly retired: readonly string[];
  /** Missing objects that no peer has made up for yet, each with the earliest time that it affects. */
  readonly lost: readonly { readonly key: string; readonly fromMs: number }[];
  /** What remains of earlier losses: a peer can upload its documents again, but not their history. */
  readonly gaps: readonly HistoryGap[];
  /** Manifests that this one includes. Readers skip them if they have not been deleted yet. */
  readonly replaces: readonly string[];
}

/** The union of an archive's manifests. `replaces` lists them all. */
export interface Manifests extends Manifest {
  /** When the newest was written; 0 if there is none. */
  readonly writtenMs: number;
}

const EMPTY: Manifest = { objects: [], retired: [], lost: [], gaps: [], replaces: [] };
/** How often to start again because another peer replaced a manifest between listing and reading it. */
const ATTEMPTS_MAX = 5;

export async function writeManifest(
  storage: ObjectStore,
  keys: KeyMaker,
  manifest: Partial<Manifest>,
  signal: AbortSignal,
): Promise<void> {
  await storage.put(keys.manifest(), Buffer.from(JSON.stringify({ ...EMPTY, ...manifest })), signal);
}

/** Oldest first. */
export async function listManifests(storage: ObjectStore, signal?: AbortSignal): Promise<string[]> {
  const listed = await listKeys(storage, "manifest/", signal);
  return listed.filter((key) => readManifestKey(key) !== undefined);
}

/** Errors: YARROW_ARCHIVE_DAMAGED, and those of the object store. */
export async function readManifests(storage: ObjectStore, signal?: AbortSignal): Promise<Manifests> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await readListed(storage, await listManifests(storage, signal), signal);
    } catch (error) {
      if (!(error instanceof ObjectGoneError) || attempt >= ATTEMPTS_MAX) throw error;
    }
  }
}

async function readListed(storage: ObjectStore, listed: readonly string[], signal?: AbortSignal): Promise<Manifests> {
  const read: Manifest[] = [];
  const replaced = new Set<string>();
  for (const key of listed.toReversed()) {
    if (replaced.has(key)) continue;
    const manifest = await readJson<Manifest>(storage, key, Object.keys(EMPTY), signal);
    read.push(manifest);
    for (const other of manifest.replaces) replaced.add(other);
  }
  return {
    clusterId: read.find(({ clusterId }) => clusterId !== undefined)?.clusterId,
    objects: read.flatMap(({ objects }) => objects),
    retired: read.flatMap(({ retired }) => retired),
    lost: read.flatMap(({ lost }) => lost),
    gaps: joinGaps(read.flatMap(({ gaps }) => gaps)),
    replaces: listed,
    writtenMs: readManifestKey(listed.at(-1) ?? "") ?? 0,
  };
}

/** Sorts gaps and joins those that overlap. */
export function joinGaps(gaps: readonly HistoryGap[]): HistoryGap[] {
  const joined: HistoryGap[] = [];
  for (const { fromMs, untilMs } of gaps.toSorted((a, b) => a.fromMs - b.fromMs)) {
    const last = joined.at(-1);
    if (last === undefined || last.untilMs < fromMs) joined.push({ fromMs, untilMs });
    else joined[joined.length - 1] = { ...last, untilMs: Math.max(last.untilMs, untilMs) };
  }
  return joined;
}
