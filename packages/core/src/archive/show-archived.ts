/** Reads one document from an archive, without a peer or a full restore. */
import { checkName, contentDigest, documentKey, encodeCopy, pastRecord, readRoots } from "@yarrow/replica";
import type { PastDetail, PastOptions } from "../api/history.ts";
import { checkOptionNames } from "../base/errors/known-options.ts";
import { ArchiveReader } from "./archive-reader.ts";
import { assertWasWhole } from "./find-missing.ts";
import { clusterOf, openArchive } from "./open-archive.ts";
import { readDocument } from "./read-archive.ts";

export interface ArchivedDetail extends PastDetail {
  /** The requests and bytes that reading the document took, without listings and manifests. */
  readonly fetched: { readonly requests: number; readonly bytes: number };
}

/**
 * Reads a document from an archive, at its latest state or at the time `at`. Errors: YARROW_NAME_INVALID,
 * YARROW_HISTORY_GONE, YARROW_RESTORE_REFUSED if there is no archive, YARROW_ARCHIVE_UNREACHABLE,
 * YARROW_ARCHIVE_REFUSED, YARROW_ARCHIVE_DAMAGED if an object that may contain the document is damaged or missing.
 */
export async function showArchived(
  url: string,
  name: string,
  options: Pick<PastOptions, "as"> & { readonly at?: Date | number | undefined } = {},
): Promise<ArchivedDetail> {
  checkOptionNames("showArchived", options, ["at", "as"]);
  const { at, as } = options;
  checkName(name);
  const archive = await openArchive(url);
  const { storage, contents } = archive;
  const timeMs = at === undefined ? Infinity : Number(at);
  const reader = new ArchiveReader(storage);
  const document = await readDocument(reader, name, timeMs, contents);
  await assertWasWhole(storage, timeMs, documentKey(name));
  const parts = document?.update === undefined ? [] : [document.update];
  const { fingerprint, deleteSet } = pastRecord({ parts }, clusterOf(archive));
  return {
    name,
    at: new Date(at ?? Date.now()),
    state: document === undefined ? "absent" : document.update === undefined ? "deleted" : "alive",
    incarnation: document?.incarnation ?? 0,
    fingerprint: document === undefined ? "" : fingerprint.toHex(),
    contentDigest: document === undefined ? "" : contentDigest(parts, deleteSet),
    roots: readRoots(parts, deleteSet, as),
    update: parts.length === 0 ? Uint8Array.of(0, 0) : encodeCopy(parts, deleteSet, false),
    changedAt: document && new Date(document.changedMs),
    firstAt: undefined,
    whole: true,
    fetched: { requests: reader.requests, bytes: reader.bytesRead },
  };
}
