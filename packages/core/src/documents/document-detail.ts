/** Listing and reading documents for the public API (`peer.documents` and `peer.show`). */
import { YarrowError, isAlive } from "@yarrow/protocol";
import { isLost, listVisible } from "@yarrow/replica";
import type { DocumentRow, Replica, Store } from "@yarrow/replica";
import { DOCUMENTS_PAGE, DOCUMENTS_PAGE_MAX } from "../base/limits.ts";
import type { DocumentDetail, DocumentInfo, ListOptions, ShowOptions } from "../api/documents.ts";
import { lostError } from "../companions/read-stored.ts";
import { stopped } from "../engine/tasks.ts";
import type { WorkerPool } from "../engine/worker-pool.ts";
import type { JobResult, DescribeWork } from "../engine/jobs.ts";

/** Larger documents are decoded in the worker thread, which takes about 100 ms to start. */
const INLINE_BYTES_MAX = 2 * 1024;

/**
 * Returns undefined if the name was never written. Errors: YARROW_DOCUMENT_QUARANTINED if the content cannot be read.
 */
export async function describeDocument(
  replica: Replica,
  pool: WorkerPool,
  name: string,
  now: number,
  { as }: ShowOptions,
): Promise<DocumentDetail | undefined> {
  const document = replica.read(name, now);
  if (document === undefined) return undefined;
  const { row, parts, deleteSet, pendingBytes } = document;
  if (isLost(row)) throw lostError(name);
  const { incarnation, fingerprint } = row;
  const keepDeleted = replica.config.keepDeleted > 0;
  const content = await read(pool, name, { kind: "describe", parts, deleteSet, keepDeleted, as });
  if ("exceeded" in content) throw stopped(name, content);
  if (content.kind !== "describe") {
    const detail = content.kind === "failed" ? content.detail : "no content";
    throw new YarrowError("YARROW_DOCUMENT_QUARANTINED", `${name} cannot be read: ${detail}`);
  }
  return {
    name,
    state: isAlive(incarnation) ? "alive" : "deleted",
    incarnation,
    fingerprint: Buffer.from(fingerprint).toString("hex"),
    contentDigest: content.contentDigest,
    pending: pendingBytes,
    ...lossOf(row),
    roots: content.roots,
    update: content.update,
  };
}

async function read(pool: WorkerPool, name: string, job: DescribeWork): Promise<JobResult> {
  const bytes = job.parts.reduce((sum, part) => sum + part.length, job.deleteSet.length);
  // Clone the inline result too, so that callers get the same plain objects as from the worker thread.
  return bytes > INLINE_BYTES_MAX ? pool.run(job, name) : structuredClone(await pool.runInline(job));
}

/** Throws YARROW_CONFIG_INVALID. */
export function listDocuments(store: Pick<Store, "listDocuments">, options: ListOptions): DocumentInfo[] {
  const { deleted = false, prefix, after } = options;
  const limit = checkPageLimit(options.limit);
  const place = { ...(prefix === undefined ? {} : { prefix }), ...(after === undefined ? {} : { after }) };
  return listVisible(store, { ...place, limit, include: deleted ? "all" : "alive" }).map(documentInfo);
}

/** Returns the size of a page of documents. Errors: YARROW_CONFIG_INVALID. */
export function checkPageLimit(limit: number = DOCUMENTS_PAGE): number {
  if (Number.isInteger(limit) && limit >= 1 && limit <= DOCUMENTS_PAGE_MAX) return limit;
  const message = `limit must be a whole number from 1 to ${DOCUMENTS_PAGE_MAX}, not ${limit}`;
  throw new YarrowError("YARROW_CONFIG_INVALID", message);
}

function documentInfo(row: DocumentRow): DocumentInfo {
  return {
    name: row.name,
    state: isAlive(row.incarnation) ? "alive" : "deleted",
    incarnation: row.incarnation,
    fingerprint: Buffer.from(row.fingerprint).toString("hex"),
    bytes: row.headBytes + row.tailBytes,
    changedAt: new Date(row.lastArrivalMs),
    ...lossOf(row),
  };
}

function lossOf(row: DocumentRow): Pick<DocumentInfo, "unreadable" | "incomplete"> | undefined {
  if (isLost(row)) return { unreadable: true };
  return row.quarantined && isAlive(row.incarnation) ? { incomplete: true } : undefined;
}
