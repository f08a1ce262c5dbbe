/** Reads documents from an archive at a point in time, either all in key order or a single one. */
import type { DocumentKey } from "@yarrow/protocol";
import { documentKey } from "@yarrow/replica";
import { HistoryGoneError } from "../features/history/index.ts";
import type { ArchiveReader, KeyRange } from "./archive-reader.ts";
import { listContents, sourcesAt } from "./contents.ts";
import type { Contents } from "./contents.ts";
import { fold } from "./fold.ts";
import type { FoldedDocument } from "./fold.ts";
import { ObjectGoneError } from "./object-errors.ts";
import { ALL_KEYS, readUnion } from "./union.ts";
import type { ArchivedDocument } from "./union.ts";

/** How many times in a row a listed object may vanish before that counts as damage. */
const GONE_MAX = 5;

/**
 * Yields batches of documents in key order, and tolerates concurrent maintenance. Pass `contents` to reuse a fresh
 * listing. A listing cannot show what it lacks, so call `assertWasWhole` afterwards. Errors: those of the object store,
 * YARROW_ARCHIVE_DAMAGED, YARROW_HISTORY_GONE.
 */
export async function* readDocuments(
  reader: ArchiveReader,
  timeMs: number,
  options: { readonly range?: KeyRange; readonly contents?: Contents | undefined; readonly signal?: AbortSignal } = {},
): AsyncGenerator<ArchivedDocument[]> {
  const { range = ALL_KEYS, signal } = options;
  let { contents } = options;
  let { after } = range;
  for (let gone = 0; ; gone++) {
    try {
      contents ??= await listContents(reader.storage, signal);
      assertRetained(contents, timeMs);
      const { runs } = await sourcesAt(reader.storage, contents, timeMs, signal);
      for await (const documents of readUnion(reader, runs, { ...range, after })) {
        yield documents;
        after = documents.at(-1)!.key;
        gone = 0;
      }
      return;
    } catch (error) {
      if (!(error instanceof ObjectGoneError) || gone >= GONE_MAX) throw error;
      contents = undefined;
    }
  }
}

/**
 * Estimates the number of documents from how many come before a key. Keys are hashes, so they are evenly distributed.
 */
export function estimateTotal(done: number, key: DocumentKey): number {
  const share = (Number.parseInt(key.slice(0, 8), 16) + 1) / 2 ** 32;
  return Math.max(done, Math.round(done / share));
}

/** Returns undefined if the document did not exist. Errors: those of {@link readDocuments}. */
export async function readDocument(
  reader: ArchiveReader,
  name: string,
  timeMs: number,
  contents?: Contents,
): Promise<FoldedDocument | undefined> {
  const key = documentKey(name);
  const range = { after: keyBefore(key), through: key };
  let document: FoldedDocument | undefined;
  for await (const documents of readDocuments(reader, timeMs, { range, contents })) {
    for (const found of documents) if (found.name === name) document = fold(found, timeMs);
  }
  return document;
}

/** Errors: YARROW_HISTORY_GONE for a time before the earliest that the archive can restore. */
export function assertRetained({ sinceMs }: Pick<Contents, "sinceMs">, timeMs: number): void {
  if (sinceMs !== undefined && timeMs < sinceMs) throw new HistoryGoneError(timeMs, sinceMs);
}

export function keyBefore(key: DocumentKey): DocumentKey | "" {
  const number = BigInt(`0x${key}`);
  return number === 0n ? "" : ((number - 1n).toString(16).padStart(key.length, "0") as DocumentKey);
}
