/** Writes a base: a full snapshot of the archive, so that a restore need not replay a year of changes. */
import type { DocumentKey } from "@yarrow/protocol";
import type { ArchiveReader, KeyRange } from "./archive-reader.ts";
import { readBaseDocuments } from "./base-rows.ts";
import type { BaseDocument, BaseRules } from "./base-rows.ts";
import { hasAgedDeletions } from "./base-schedule.ts";
import { encodeBase, listBases, listKeys } from "./contents.ts";
import type { Base, Contents, Piece, Run, Sources } from "./contents.ts";
import { ErasureGuard } from "./erasure-guard.ts";
import type { GuardedJob } from "./erasure-guard.ts";
import { readBaseKey, readPieceKey } from "./keys.ts";
import type { KeyMaker } from "./keys.ts";
import type { ObjectStore } from "./object-store/object-store.ts";
import { ObjectWriter } from "./object-writer.ts";
import { PIECE_KEPT_MS } from "./pieces.ts";
import { keyBefore } from "./read-archive.ts";
import { ALL_KEYS, PART_BYTES, readUnion } from "./union.ts";

const KEEP_EVERYTHING: BaseRules = { endedSinceMs: 0, deletions: undefined };

/**
 * `sources` must be the latest state of `contents`. Resolves to the key of the new base, or to undefined if it was given up
 * because retention has removed pieces that it needs, or may be about to.
 */
export async function writeBase(
  reader: ArchiveReader,
  keys: KeyMaker,
  contents: Contents,
  sources: Sources,
  signal: AbortSignal,
  rules: BaseRules = KEEP_EVERYTHING,
  job: GuardedJob = new ErasureGuard(reader.storage).begin(),
): Promise<string | undefined> {
  const { storage } = reader;
  const pieces: CountedPiece[] = [];
  const written: string[] = [];
  for (const part of await partsOf(reader, sources, rules)) {
    if ("piece" in part) {
      pieces.push(part.piece);
      continue;
    }
    const added = await writePieces({ reader, keys, job }, { ...part, runs: sources.runs }, rules, signal);
    pieces.push(...added);
    written.push(...added.map(({ key }) => key));
  }
  if (job.isSlow() && ((await isOvertaken(storage, contents, signal)) || (await lacksAny(storage, pieces, signal)))) {
    await storage.remove(written, signal);
    return undefined;
  }
  const there = new Set([...contents.bases, ...contents.log].map(({ key }) => key));
  const held = (list: (base: Base) => readonly string[]): string[] =>
    sources.bases.flatMap(({ base }) => list(base)).filter((key) => there.has(key));
  // Another peer may have merged log objects meanwhile. Manifests soon forget those, so listing them would report a loss.
  const remaining = job.isSlow() ? new Set(await listKeys(storage, "log/", signal)) : there;
  const included = sources.log.map(({ key }) => key).filter((key) => remaining.has(key));
  const base: Base = {
    documents: pieces.reduce((sum, { documents }) => sum + documents, 0),
    pieces,
    log: [...new Set([...held(({ log }) => log), ...included])],
    bases: [...new Set([...held(({ bases }) => bases), ...sources.bases.map(({ key }) => key)])],
  };
  const newest = [...sources.log, ...contents.bases].reduce((most, { newestMs }) => Math.max(most, newestMs), 0);
  const key = keys.base(newest);
  if (hasStalled(key, written)) {
    await storage.remove(written, signal);
    return undefined;
  }
  await storage.put(key, encodeBase(base), signal);
  // That upload may have stalled too. A base without its pieces would hide the log objects that it lists.
  if (!job.isSlow() || !(await lacksAny(storage, pieces, signal))) return key;
  await storage.remove([key], signal);
  return undefined;
}

/** Once another base is finished, retention may remove the previous one and the pieces that this one reuses. */
async function isOvertaken(storage: ObjectStore, { bases }: Contents, signal: AbortSignal): Promise<boolean> {
  const known = new Set(bases.map(({ key }) => key));
  return (await listBases(storage, signal)).some(({ key }) => !known.has(key));
}

/** Another peer may already have chosen a stalled writer's pieces for removal, so their presence proves nothing. */
function hasStalled(baseKey: string, written: readonly string[]): boolean {
  const last = readPieceKey(written.at(-1) ?? "");
  return last !== undefined && readBaseKey(baseKey)!.writtenMs - last.writtenMs >= PIECE_KEPT_MS;
}

async function lacksAny(storage: ObjectStore, pieces: Run, signal: AbortSignal): Promise<boolean> {
  const listed = new Set(await listKeys(storage, "piece/", signal));
  return pieces.some(({ key }) => !listed.has(key));
}

async function writePieces(
  { reader, keys, job }: { readonly reader: ArchiveReader; readonly keys: KeyMaker; readonly job: GuardedJob },
  { runs, range }: { readonly runs: readonly Run[]; readonly range: KeyRange },
  rules: BaseRules,
  signal: AbortSignal,
): Promise<CountedPiece[]> {
  const pieces: CountedPiece[] = [];
  const unwritten: Omit<BaseDocument, "rows">[] = [];
  const writer = new ObjectWriter(
    job,
    () => keys.piece(),
    ({ key, bytes, rows, groups: documents }) => {
      const held = unwritten.splice(0, documents);
      const hasEnded = held.some((document) => document.hasEnded);
      const recentMs = held.reduce((least, document) => Math.min(least, document.recentMs), Infinity);
      const dropped = rules.deletions && { recentMs: recentMs === Infinity ? null : recentMs };
      pieces.push({ key, bytes, firstKey: rows[0]!.key, documents, ...(hasEnded && { hasEnded }), ...dropped });
    },
  );
  for await (const { rows, hasEnded, recentMs } of readBaseDocuments(reader, runs, range, rules)) {
    unwritten.push({ hasEnded, recentMs });
    await writer.add(rows, signal);
  }
  await writer.flush(signal);
  return pieces;
}

type CountedPiece = Piece & { readonly documents: number };

type Part = { readonly piece: CountedPiece } | { readonly range: KeyRange };

/**
 * Splits the key space into pieces of the last base that can be reused unchanged, and ranges that must be rewritten.
 */
async function partsOf(
  reader: ArchiveReader,
  { bases, log, runs }: Sources,
  { deletions }: BaseRules,
): Promise<Part[]> {
  const [only] = bases;
  if (only === undefined || bases.length > 1) return [{ range: ALL_KEYS }];
  const { pieces } = only.base;
  const changed = await findChanged(reader, runs.slice(runs.length - log.length), pieces);
  const parts: Part[] = [];
  for (const [index, piece] of pieces.entries()) {
    const isAged = deletions !== undefined && hasAgedDeletions(piece, deletions.sinceMs);
    if (!changed.has(index) && !piece.hasEnded && !isAged) {
      // Reading its index also shows that the piece still exists.
      const rows = await reader.countRows(piece);
      parts.push({ piece: { documents: rows, ...piece } });
      continue;
    }
    const next = pieces[index + 1];
    const through = next === undefined ? ALL_KEYS.through : (keyBefore(next.firstKey as DocumentKey) as DocumentKey);
    const last = parts.at(-1);
    const after = index === 0 ? "" : keyBefore(piece.firstKey as DocumentKey);
    if (last !== undefined && "range" in last) parts[parts.length - 1] = { range: { ...last.range, through } };
    else parts.push({ range: { after, through } });
  }
  return parts;
}

/**
 * Returns the indexes of the pieces whose documents the log changes. Keys before the first piece count as part of it.
 */
async function findChanged(reader: ArchiveReader, log: readonly Run[], pieces: Run): Promise<Set<number>> {
  const changed = new Set<number>();
  for await (const documents of readUnion(reader, log, ALL_KEYS, PART_BYTES)) {
    let index = 0;
    for (const { key } of documents) {
      while (index + 1 < pieces.length && pieces[index + 1]!.firstKey <= key) index++;
      changed.add(index);
    }
  }
  return changed;
}
