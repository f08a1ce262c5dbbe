/** Listing and reading documents for the public API (`peer.documents` and `peer.show`). */
import { YarrowError, isAlive } from "@yarrow/protocol";
import { listVisible } from "@yarrow/replica";
import type { DocumentRow, Replica, Store } from "@yarrow/replica";
import { DOCUMENTS_PAGE, DOCUMENTS_PAGE_MAX } from "../base/limits.ts";
import type { DocumentDetail, DocumentInfo, ListOptions } from "../api/documents.ts";
import { stopped } from "../engine/tasks.ts";
import type { WorkerPool } from "../engine/worker-pool.ts";
import type { JobResult } from "../engine/jobs.ts";
import type { Aspect, Aspects, Wanted } from "../engine/aspects.ts";
import { lostError, readDocument, storedBytes } from "./reader.ts";
import type { DocumentReader, Reading } from "./reader.ts";

export type Described<Some extends Aspect> = Omit<DocumentDetail, Aspect> & Pick<Aspects, Some>;

/** Reads some aspects of a document. `onRead` is called at the moment when it is read, which may be after a wait. */
export type Show = <Some extends Aspect>(
  name: string,
  wanted: Wanted<Some>,
  onRead?: () => void,
) => Promise<Described<Some> | undefined>;

export function showWith(reader: DocumentReader, pool: WorkerPool, replica: Pick<Replica, "config">): Show {
  return (name, wanted, onRead) =>
    reader.use(name, (document) => {
      onRead?.();
      return describeDocument(pool, name, document, { ...wanted, keepDeleted: replica.config.keepDeleted > 0 });
    });
}

/** Larger documents are decoded in the worker thread, which takes about 100 ms to start. */
const INLINE_BYTES_MAX = 2 * 1024;

const LOSS: Record<Reading["state"], Pick<DocumentInfo, "unreadable" | "incomplete">> = {
  absent: {},
  deleted: {},
  lost: { unreadable: true },
  incomplete: { incomplete: true },
  whole: {},
};

/**
 * Returns undefined if the name was never written. Errors: YARROW_DOCUMENT_QUARANTINED if the content cannot be read.
 */
async function describeDocument<Some extends Aspect>(
  pool: WorkerPool,
  name: string,
  document: Reading,
  how: Wanted<Some> & { readonly keepDeleted: boolean },
): Promise<Described<Some> | undefined> {
  if (document.state === "absent") return undefined;
  if (document.state === "lost") throw lostError(name);
  const { incarnation, fingerprint } = document.row;
  const content = await document.decode<JobResult>(
    INLINE_BYTES_MAX,
    // Clone the inline result too, so that callers get the same plain objects as from the worker thread.
    async (parts, deleteSet) => structuredClone(await pool.runInline({ kind: "describe", parts, deleteSet, ...how })),
    (parts, deleteSet) => pool.runWhileOpen({ kind: "describe", parts, deleteSet, ...how }, name),
  );
  if ("exceeded" in content) throw stopped(name, content);
  if (content.kind !== "describe") {
    const detail = content.kind === "failed" ? content.detail : "no content";
    throw new YarrowError("YARROW_DOCUMENT_QUARANTINED", `${name} cannot be read: ${detail}`);
  }
  const { contentDigest, ...others } = content.aspects;
  return {
    name,
    state: isAlive(incarnation) ? "alive" : "deleted",
    incarnation,
    fingerprint: fingerprint.toHex(),
    ...(contentDigest !== undefined && { contentDigest }),
    pending: document.pendingBytes,
    ...LOSS[document.state],
    ...others,
  } as Described<Some>;
}

/** Throws YARROW_CONFIG_INVALID. */
export function listDocuments(store: Store, options: ListOptions): DocumentInfo[] {
  const { deleted = false, prefix, after } = options;
  const limit = checkPageLimit(options.limit);
  const place = { ...(prefix === undefined ? {} : { prefix }), ...(after === undefined ? {} : { after }) };
  return listVisible(store, { ...place, limit, include: deleted ? "all" : "alive" }).map((row) =>
    documentInfo(store, row),
  );
}

/** Returns the size of a page of documents. Errors: YARROW_CONFIG_INVALID. */
export function checkPageLimit(limit: number = DOCUMENTS_PAGE): number {
  if (Number.isInteger(limit) && limit >= 1 && limit <= DOCUMENTS_PAGE_MAX) return limit;
  const message = `limit must be a whole number from 1 to ${DOCUMENTS_PAGE_MAX}, not ${limit}`;
  throw new YarrowError("YARROW_CONFIG_INVALID", message);
}

function documentInfo(store: Store, row: DocumentRow): DocumentInfo {
  return {
    name: row.name,
    state: isAlive(row.incarnation) ? "alive" : "deleted",
    incarnation: row.incarnation,
    fingerprint: row.fingerprint.toHex(),
    bytes: storedBytes(row),
    changedAt: new Date(row.lastArrivalMs),
    ...LOSS[readDocument(store, row).state],
  };
}
