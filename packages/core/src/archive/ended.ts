/**
 * Finds the edits in a document's ended incarnations that a rename or a deletion had not seen. The peer that accepted
 * them would forward or keep them, but it may be lost. A restore therefore puts them into the new peer's history.
 */
import { isAlive, lastErasure } from "@yarrow/protocol";
import type { ClusterId, Incarnation } from "@yarrow/protocol";
import { MERGED_LIMITS, endingOf, mergeUpdates, readSeen, scanUpdate, separateWaiting } from "@yarrow/replica";
import { contributionOf, deletionsAfterMove, wasMoved } from "@yarrow/replica";
import type { EndedState } from "@yarrow/replica";
import { forEachConcurrently } from "../base/concurrency/concurrently.ts";
import type { ArchiveReader } from "./archive-reader.ts";
import type { ArchiveRow } from "./archive-row.ts";
import { readBase } from "./contents.ts";
import type { Contents, Run } from "./contents.ts";
import type { FoldedDocument } from "./fold.ts";
import { ObjectGoneError } from "./object-errors.ts";
import { keyBefore } from "./read-archive.ts";
import type { ArchivedDocument } from "./union.ts";

const NO_STRUCTS = Uint8Array.of(0);

export interface ArchivedEnding extends EndedState {
  /** The time of its last edit or of its end, whichever is later. */
  readonly atMs: number;
  /** It has ended in a move, so even its deletions need the earlier content. */
  readonly isMoved: boolean;
}

/** In ascending order. Erased incarnations are left out. */
export function unseenEndings(
  rows: readonly ArchiveRow[],
  folded: Pick<FoldedDocument, "incarnation" | "fence">,
  timeMs: number,
): ArchivedEnding[] {
  if (folded.incarnation === 1) return [];
  const known = rows.filter(({ arrivedMs }) => arrivedMs <= timeMs);
  const ended = known.filter(
    ({ incarnation, update }) =>
      isAlive(incarnation) &&
      update.length > 0 &&
      incarnation < folded.incarnation &&
      incarnation > lastErasure(folded.incarnation),
  );
  const endings = [...Map.groupBy(ended, ({ incarnation }) => incarnation)].flatMap(([incarnation, own]) => {
    const update = unseenPart(folded.fence, incarnation, own);
    if (update === undefined) return [];
    const later = known.filter((row) => row.incarnation > incarnation);
    const endedMs = later.reduce((first, row) => Math.min(first, row.arrivedMs), Infinity);
    const atMs = own.reduce((last, row) => Math.max(last, row.arrivedMs), endedMs);
    return { incarnation, update, atMs, isMoved: wasMoved(folded.fence, incarnation) };
  });
  return endings.sort((left, right) => left.incarnation - right.incarnation);
}

/**
 * Adds the content that late edits to a deleted document depend on. A base that was written between the deletion and
 * those edits has dropped it, so this searches every object that is still retained.
 */
export async function withDependencies(
  { reader, contents, clusterId }: { reader: ArchiveReader; contents: Contents; clusterId: ClusterId },
  { name, key }: ArchivedDocument,
  ending: ArchivedEnding,
  timeMs: number,
): Promise<EndedState> {
  const { incarnation, update } = ending;
  const isWhole = (): boolean => separateWaiting([update], clusterId).waiting === undefined;
  const needsContent = ending.isMoved || scanUpdate(update, MERGED_LIMITS).sections.length > 0;
  if (contents.bases.length === 0 || !needsContent || isWhole()) return ending;
  const updates = [update];
  const search = async (run: Run): Promise<void> => {
    for await (const rows of reader.read(run, { after: keyBefore(key), through: key }, Infinity)) {
      const own = rows.filter((row) => row.name === name && row.incarnation === incarnation && row.arrivedMs <= timeMs);
      for (const row of own) if (row.update.length > 0) updates.push(row.update);
    }
  };
  const searches = [
    ...contents.log.map((object) => () => search([object])),
    ...contents.bases.map((base) => async () => search((await readBase(reader.storage, base.key)).pieces)),
  ];
  await forEachConcurrently(searches, (one) => one().catch(unlessGone));
  return { incarnation, update: mergeUpdates(updates) };
}

/** Marks do not say which deletions a rename had seen, so those are always forwarded. They hold no content. */
function unseenPart(
  fence: ReadonlySet<number>,
  incarnation: Incarnation,
  rows: readonly ArchiveRow[],
): Uint8Array | undefined {
  const ending = endingOf(fence, incarnation);
  if (ending === undefined) return undefined;
  const seenClock = readSeen(fence, incarnation);
  const scanned = rows.map(({ update }) => scanUpdate(update, MERGED_LIMITS));
  if (scanned.some(({ sections }) => sections.some(({ client, end }) => end > seenClock(client))))
    return mergeUpdates(rows.map(({ update }) => update));
  if (wasMoved(fence, incarnation)) {
    const merged = scanUpdate(mergeUpdates(rows.map(({ update }) => update)), MERGED_LIMITS);
    if (deletionsAfterMove(fence, incarnation, contributionOf(merged).deletes).size > 0) return merged.bytes;
  }
  const deleting = ending === "renamed" ? scanned.filter(({ deletes }) => deletes.length > 0) : [];
  const deletions = deleting.map(({ bytes, deleteSetOffset }) =>
    Buffer.concat([NO_STRUCTS, bytes.subarray(deleteSetOffset)]),
  );
  return deletions.length === 0 ? undefined : mergeUpdates(deletions);
}

/** The restore does not need an old object, which retention may be removing. */
function unlessGone(error: unknown): void {
  if (!(error instanceof ObjectGoneError)) throw error;
}
