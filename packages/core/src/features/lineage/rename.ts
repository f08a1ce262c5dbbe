/**
 * Renames a document. The first commit creates the target and a record of the attempt, and the versions follow. The last
 * commit ends the source and records where it went. Everything else, on this peer as on the others, is the work of
 * `finisher.ts`: the authors, and whatever arrived in between or later.
 *
 * 1. The source ends only after the target is committed and has its required copies.
 * 2. The target gets the source's Yjs items with their ids, so any two states of the document merge under any name. It
 *    also gets the source's origins, by which other peers recognize their states of the document.
 * 3. A retry recognizes its target by the record, which no user can write.
 * 4. Rules judge the deletion of the source and the new target before the first commit, and nothing after it.
 * 5. The source's end counts as having seen only what was copied. Another site's document of the same name can arrive
 *    between the commits. It does not follow the rename, so it must be kept.
 */
import { deletionOf, isAlive, lastAlive, writtenIncarnation, YarrowError } from "@yarrow/protocol";
import { originMark, originsOf } from "@yarrow/replica";
import type { Actor, Store } from "@yarrow/replica";
import type { CopyResult } from "../../api/copy.ts";
import type { AuthorRecorder } from "../authors/index.ts";
import { VERSIONS_BYTES_MAX, VERSIONS_MAX } from "../../base/limits.ts";
import { incarnationOf } from "../../documents/reader.ts";
import { begunRecord, fenceOf, renamedRecords } from "../../companions/records.ts";
import type { NamedIncarnation } from "../../companions/records.ts";
import type { RowEvidence } from "../../companions/row-marks.ts";
import { versionSizes } from "../../companions/stored-version.ts";
import { exists } from "../../documents/copy.ts";
import type { CopyOptions, DocumentCopier } from "../../documents/copy.ts";
import type { Kernel } from "../../documents/kernel.ts";
import { deletedMeanwhile } from "../../documents/writer.ts";
import type { TASKS } from "./plan.ts";
import type { Finisher } from "./finisher.ts";
import { encodeTokenText } from "../../documents/fresh-reads.ts";

export interface RenameParts extends Pick<
  Kernel,
  "replica" | "clock" | "writer" | "committed" | "store" | "tasks" | "assertMayDelete" | "assertOpen"
> {
  readonly copier: DocumentCopier;
  readonly authors: AuthorRecorder;
  readonly finisher: Finisher;
}

export interface RenameOptions extends CopyOptions {
  /** The actor with their access to the source. `by` has their access to the target. */
  readonly sourceBy: Actor;
}

export interface Renamed extends CopyResult {
  /** The lineage records that say where the source went. */
  readonly records: readonly string[];
}

/** See `Peer.rename`. It does not wait for copies of the source's end. */
export async function rename(
  parts: RenameParts,
  from: string,
  to: string,
  options: RenameOptions,
  evidence: RowEvidence,
): Promise<Renamed> {
  const { store, writer, copier, assertOpen } = parts;
  copier.check(from, to, options);
  parts.assertMayDelete(from);
  return writer.change(from, options, async () => {
    await parts.committed();
    assertOpen();
    const [here, there] = [incarnationOf(store, from), incarnationOf(store, to)];
    const source = { name: from, incarnation: lastAlive(here) };
    const target = { name: to, incarnation: writtenIncarnation(there) };
    const isRetry = isAlive(there) && incarnationOf(store, begunRecord(source, target)) > 0;
    const seen = isAlive(here) || !isRetry ? await createTarget(parts, source, target, isRetry, options) : undefined;
    assertOpen();
    options.signal?.throwIfAborted();
    const { marks, records: aboutRow } = evidence(deletionOf(source.incarnation));
    const records = [...renamedRecords(source, target), ...aboutRow];
    await writer.delete({ ...source, by: "peer", ending: "renamed", seen, marks, records });
    await parts.authors.flush();
    await parts.finisher.settle([from]);
    assertOpen();
    await parts.authors.renamedTo(target);
    assertOpen();
    return { token: encodeTokenText(parts.replica.stateToken(to, parts.clock())), records };
  });
}

/** Resolves to the state vector that it has copied. */
async function createTarget(
  parts: RenameParts,
  source: NamedIncarnation,
  target: NamedIncarnation,
  isRetry: boolean,
  options: RenameOptions,
): Promise<ReadonlyMap<number, number>> {
  const { store, writer, copier, assertOpen } = parts;
  const document = copier.source(source.name, options.expects);
  if (!isRetry && isAlive(incarnationOf(store, target.name))) throw exists(target.name);
  const versionBytes = isRetry ? 0 : checkVersions(store, source.name, target.name);
  const { clocks } = document;
  const update = (await copier.content(document, "rename"))!;
  if (writer.hasRule(source.name)) await writer.delete({ ...source, by: options.sourceBy, isTrial: true });
  assertOpen();
  options.signal?.throwIfAborted();
  options.onWrite?.(update.length + versionBytes);
  const origins = originsOf(fenceOf(document.row), source.incarnation);
  const fence = origins.map((origin) => originMark(target.incarnation, origin));
  const write = { ...target, update, fence, expects: isRetry ? "*" : "", records: [begunRecord(source, target)] };
  const { by, copies, timeoutMs, signal } = options;
  const { outcome } = await writer.merge(write, { by, copies, timeoutMs, signal }).catch((error: unknown) => {
    if (!(error instanceof YarrowError) || error.code !== "YARROW_DOCUMENT_CHANGED") throw error;
    throw isRetry ? deletedMeanwhile(target.name) : exists(target.name);
  });
  assertOpen();
  const run = parts.tasks.of<typeof TASKS>("lineage");
  for (const id of outcome === "merged" ? versionSizes(store, source.name).keys() : []) {
    const writes = await run("planEarlyCopy", source.name, id, source.incarnation, target);
    await Promise.all(
      writes.map((one) => writer.merge(one, { by: "peer", copies, timeoutMs, signal }, `a version of ${target.name}`)),
    );
    assertOpen();
  }
  if (outcome === "superseded" || incarnationOf(store, target.name) !== target.incarnation)
    throw deletedMeanwhile(target.name);
  return clocks;
}

/** A deleted target may still have versions. Returns the size of those that move. Errors: YARROW_VERSION_LIMIT. */
function checkVersions(store: Store, from: string, to: string): number {
  const [moving, staying] = [versionSizes(store, from), versionSizes(store, to)];
  const all = new Map([...staying, ...moving]);
  const bytesOf = (sizes: Map<string, number>): number => [...sizes.values()].reduce((sum, size) => sum + size, 0);
  if (all.size === moving.size || moving.size === 0) return bytesOf(moving);
  if (all.size <= VERSIONS_MAX && bytesOf(all) <= VERSIONS_BYTES_MAX) return bytesOf(moving);
  throw new YarrowError("YARROW_VERSION_LIMIT", `the versions of ${from} and ${to} together exceed the limit`, {
    hint: `Remove versions, or erase the deleted document ${to}.`,
  });
}
