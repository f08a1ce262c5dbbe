/**
 * Computes the rows that a base holds for each document. Most documents have one. Further rows hold recent deletions
 * (`deleted-content.ts`), and edits that a rename or a deletion had not seen (`ended.ts`).
 */
import { deletionOf, isAlive } from "@yarrow/protocol";
import { MERGED_LIMITS, decodeFence, encodeFence, scanUpdate } from "@yarrow/replica";
import type { ArchiveReader, KeyRange } from "./archive-reader.ts";
import { createRow } from "./archive-row.ts";
import type { ArchiveRow } from "./archive-row.ts";
import type { Run } from "./contents.ts";
import { hasDeletions, mergeByAge, mergeTimed, mergeWithoutDeleted } from "./deleted-content.ts";
import type { DeletionWindow, TimedUpdate } from "./deleted-content.ts";
import { unseenEndings } from "./ended.ts";
import type { ArchivedEnding } from "./ended.ts";
import { outline } from "./fold.ts";
import type { DocumentOutline } from "./fold.ts";
import { keyBefore } from "./read-archive.ts";
import { PART_BYTES, readUnion } from "./union.ts";
import type { ArchivedDocument } from "./union.ts";

/** What a base keeps besides the current content. */
export interface BaseRules {
  /** Unseen edits to ended incarnations are kept from this time on. */
  readonly endedSinceMs: number;
  /** Undefined keeps all deleted content. */
  readonly deletions: DeletionWindow | undefined;
}

export interface BaseDocument {
  readonly rows: readonly ArchiveRow[];
  /** Whether some rows belong to ended incarnations. */
  readonly hasEnded: boolean;
  /** The time of the oldest row that may let a later base drop more. Infinity if there is none. */
  readonly recentMs: number;
}

/** Yields the documents of a key range in order. A long log is folded in steps while it is read. */
export async function* readBaseDocuments(
  reader: ArchiveReader,
  runs: readonly Run[],
  range: KeyRange,
  rules: BaseRules,
): AsyncGenerator<BaseDocument> {
  const sinceMs = rules.deletions?.sinceMs ?? -Infinity;
  const unfinished = new Map<string, readonly ArchiveRow[]>();
  for await (const parts of readUnion(reader, runs, range, PART_BYTES)) {
    for (const part of parts) {
      const before = unfinished.get(part.name);
      const document = before === undefined ? part : { ...part, rows: [...before, ...part.rows] };
      if (part.continues === true) {
        unfinished.set(part.name, foldOldRows(document.rows, sinceMs));
        continue;
      }
      unfinished.delete(part.name);
      // Only the last step shows which incarnations have ended. If one of those is kept, it needs its deleted content.
      const isOverfolded = before !== undefined && keepsEndedContent(document, rules);
      yield baseDocumentOf(isOverfolded ? await readUnfolded(reader, runs, document) : document, rules);
    }
  }
}

function baseDocumentOf(document: ArchivedDocument, rules: BaseRules): BaseDocument {
  const whole = outline(document, Infinity)!;
  const { key, name, incarnation, changedMs, fence } = whole;
  const ended = keptEndings(document, whole, rules).flatMap(({ atMs, ...ending }) => {
    const row = { key, name, arrivedMs: atMs };
    // Without the time of its end, the next base would take the latest change of the name for it.
    const next = deletionOf(ending.incarnation);
    const end = next < incarnation ? [createRow({ ...row, incarnation: next })] : [];
    return [createRow({ ...row, ...ending }), ...end];
  });
  const { updates, recentMs } = isAlive(incarnation) ? contentOf(whole.updates, rules.deletions) : NO_CONTENT;
  const earlier = updates.slice(0, -1).map((timed) => createRow({ ...timed, key, name, incarnation }));
  const last = createRow({
    ...updates.at(-1),
    key,
    name,
    incarnation,
    arrivedMs: changedMs,
    fence: encodeFence(fence),
  });
  return { rows: [...ended, ...earlier, last], hasEnded: ended.length > 0, recentMs };
}

interface Content {
  readonly updates: readonly TimedUpdate[];
  readonly recentMs: number;
}

const NO_CONTENT: Content = { updates: [], recentMs: Infinity };

function contentOf(rows: readonly TimedUpdate[], window: DeletionWindow | undefined): Content {
  if (window === undefined || !rows.some(hasDeletions)) return { updates: [mergeTimed(rows)], recentMs: Infinity };
  const updates = mergeByAge(rows, window);
  return { updates, recentMs: updates.find(({ arrivedMs }) => arrivedMs >= window.sinceMs)?.arrivedMs ?? Infinity };
}

function keptEndings({ rows }: ArchivedDocument, whole: DocumentOutline, rules: BaseRules): ArchivedEnding[] {
  return unseenEndings(rows, whole, Infinity).filter(({ atMs }) => atMs >= rules.endedSinceMs);
}

function keepsEndedContent(document: ArchivedDocument, rules: BaseRules): boolean {
  const endings = keptEndings(document, outline(document, Infinity)!, rules);
  return endings.some(({ update }) => scanUpdate(update, MERGED_LIMITS).sections.length > 0);
}

/** Replaces each incarnation's edits from before `sinceMs` with two rows. */
function foldOldRows(rows: readonly ArchiveRow[], sinceMs: number): ArchiveRow[] {
  const isOldEdit = ({ arrivedMs, update }: ArchiveRow): boolean => arrivedMs < sinceMs && update.length > 0;
  const byIncarnation = Map.groupBy(rows.filter(isOldEdit), ({ incarnation }) => incarnation);
  const folded = [...byIncarnation].flatMap(([incarnation, own]) => {
    const { key, name } = own[0]!;
    // The time of an incarnation's first row is when the one before it ended.
    const firstMs = own.reduce((first, { arrivedMs }) => Math.min(first, arrivedMs), Infinity);
    const fence = encodeFence(new Set(own.flatMap((row) => [...decodeFence(row.fence)])));
    return [
      createRow({ key, name, incarnation, arrivedMs: firstMs, fence }),
      createRow({ key, name, incarnation, ...mergeWithoutDeleted(own) }),
    ];
  });
  return [...folded, ...rows.filter((row) => !isOldEdit(row))];
}

async function readUnfolded(
  reader: ArchiveReader,
  runs: readonly Run[],
  { key, name }: ArchivedDocument,
): Promise<ArchivedDocument> {
  const found: ArchivedDocument[] = [];
  for await (const batch of readUnion(reader, runs, { after: keyBefore(key), through: key })) found.push(...batch);
  return found.find((document) => document.name === name)!;
}
