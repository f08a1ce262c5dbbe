/** Archive verification: checks the checksums of every object, and that no object is missing. */
import type { Report } from "../backup/index.ts";
import { ArchiveReader } from "./archive-reader.ts";
import { listAbout, readBase } from "./contents.ts";
import type { Contents, Piece } from "./contents.ts";
import { describeMissing, takeInventory } from "./find-missing.ts";
import type { HistoryGap } from "./manifest.ts";
import { DamagedObjectError, ObjectGoneError } from "./object-errors.ts";
import { openArchive } from "./open-archive.ts";

export interface VerifyArchive {
  readonly kind: "verify-archive";
  readonly url: string;
  /** The caller has seen the archive. */
  readonly isExpected?: boolean;
}

export interface VerifiedArchive {
  readonly objects: number;
  readonly bytes: number;
  readonly rows: number;
  /** The damaged and missing objects, each with the reason. Empty if the archive is sound. */
  readonly bad: readonly { readonly key: string; readonly detail: string }[];
  /** Periods whose history is incomplete because of an earlier loss. The latest state is not affected. */
  readonly gaps: readonly HistoryGap[];
}

/**
 * Errors: YARROW_RESTORE_REFUSED if there is no archive, YARROW_ARCHIVE_DAMAGED if a listed base or manifest is absent
 * in every attempt, and those of the object store.
 */
export async function verifyArchive({ url, isExpected }: VerifyArchive, report: Report): Promise<VerifiedArchive> {
  report.begin("rows");
  const { storage, contents } = await openArchive(url, report, isExpected);
  // A folder's listing can miss both the marker that retention removes and the one that replaces it.
  const about = contents.sinceMs === undefined ? await listAbout(storage) : contents;
  const bad = new Map(missingMarkers(about));
  const reader = new ArchiveReader(storage);
  const objects = new Map<string, Pick<Piece, "key" | "bytes">>(contents.log.map((object) => [object.key, object]));
  for (const { key } of contents.bases) {
    await attempt(bad, async () => {
      for (const piece of (await readBase(storage, key)).pieces) objects.set(piece.key, piece);
    });
  }
  let [done, bytes, rows] = [0, 0, 0];
  for (const object of objects.values()) {
    report.at(done++, objects.size);
    await attempt(bad, async () => {
      rows += (await reader.readAll(object)).length;
      bytes += object.bytes;
    });
  }
  let gaps: readonly HistoryGap[] = [];
  await noteDamage(bad, async () => {
    const { missing, manifests } = await takeInventory(storage, { allBases: true });
    for (const object of missing) bad.set(object.key, describeMissing(object));
    ({ gaps } = manifests);
  });
  return { objects: objects.size, bytes, rows, bad: [...bad].map(([key, detail]) => ({ key, detail })), gaps };
}

function* missingMarkers({ clusterId, sinceMs }: Pick<Contents, "clusterId" | "sinceMs">): Generator<[string, string]> {
  if (clusterId === undefined) yield ["about/cluster", "the cluster marker (about/cluster-ID) is missing"];
  if (sinceMs !== undefined) return;
  yield [
    "about/since",
    "no peer has finished its first full copy, or the marker that says so (about/since-TIME) is missing",
  ];
}

/** An object that disappears after the listing may have been merged or expired. The inventory decides whether it is lost. */
async function attempt(bad: Map<string, string>, read: () => Promise<void>): Promise<void> {
  try {
    await noteDamage(bad, read);
  } catch (error) {
    if (!(error instanceof ObjectGoneError)) throw error;
  }
}

async function noteDamage(bad: Map<string, string>, read: () => Promise<void>): Promise<void> {
  try {
    await read();
  } catch (error) {
    if (!(error instanceof DamagedObjectError)) throw error;
    bad.set(error.key, error.message);
  }
}
