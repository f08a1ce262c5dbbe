/** Measures how much of each per-document limit a document uses, without reading its content. */
import { DOCUMENT_BYTES_MAX, FENCE_IDS_MAX, isAlive, Reader } from "@yarrow/protocol";
import { STATE_VECTOR_CLIENTS_MAX } from "@yarrow/replica";
import type { DocumentRow, DocumentSize, Replica } from "@yarrow/replica";
import { ledgerName } from "../authors/index.ts";
import { VERSION_BYTES_MAX, VERSIONS_BYTES_MAX, VERSIONS_MAX } from "../../base/limits.ts";
import { isLedger } from "../../companions/conflict-ledger.ts";
import { COMPANION_PREFIX, parseCompanion } from "../../companions/names.ts";
import { fenceOf } from "../../companions/records.ts";
import { versionSizes } from "../../companions/stored-version.ts";
import type { SqliteStore } from "../../store/sqlite-store.ts";

export const LIMIT_NAMES = [
  "size",
  "pending",
  "versions",
  "versions-bytes",
  "version-size",
  "authors",
  "clients",
  "fence",
] as const;

export interface LimitUsage {
  readonly name: string;
  readonly limit: (typeof LIMIT_NAMES)[number];
  readonly used: number;
  readonly max: number;
  readonly unit: "bytes" | "count";
  /** `used` as a share of `max`. A merge can take it above 1. */
  readonly share: number;
}

export interface Measurement extends LimitUsage {
  /** The stored name of a document whose uncompacted updates count in `used`, which may therefore be too high. */
  readonly uncompacted: string | undefined;
}

export interface SizeChange {
  readonly storedName: string;
  /** Undefined if only the store knows it. */
  readonly size: DocumentSize | undefined;
  readonly hasShrunk: boolean;
}

/** A document of this size is always measured, because it may be close to `clients` or `version-size`. */
const LARGE_BYTES = DOCUMENT_BYTES_MAX / 8;
/** Occurs in the names of the companions that hold the content of a version. */
const VERSION_STATES = "/state/";

export class Gauge {
  readonly #store: SqliteStore;
  readonly #replica: Replica;

  constructor(store: SqliteStore, replica: Replica) {
    this.#store = store;
    this.#replica = replica;
  }

  /** Whether a change of a stored document may matter for the documents above a share of a limit. It reads no row. */
  mayExceed({ storedName, size, hasShrunk }: SizeChange, share: number): boolean {
    if (storedName.startsWith(COMPANION_PREFIX) && isLedger(storedName)) return false;
    // Any version can be the one too many, and author records may have shrunk from any size.
    if (storedName.startsWith(COMPANION_PREFIX) && (hasShrunk || !storedName.endsWith("/authors"))) return true;
    return (
      size === undefined ||
      size.bytes > bytesAbove(share) ||
      size.pendingBytes > share * this.#replica.config.pendingBytesMax ||
      size.clients > share * STATE_VECTOR_CLIENTS_MAX ||
      size.fenceIds > share * FENCE_IDS_MAX
    );
  }

  /** Yields pages of stored names of the documents that may be above a share, which can rise meanwhile. */
  *scan(share: () => number): Generator<string[]> {
    const { large } = this.#store;
    yield* large.list(() => ({
      bytes: bytesAbove(share()),
      pendingBytes: share() * this.#replica.config.pendingBytesMax,
      fenceBytes: share() * FENCE_IDS_MAX,
    }));
    const versions = () => ({ count: share() * VERSIONS_MAX, bytes: share() * VERSIONS_BYTES_MAX });
    yield* large.listGroups(COMPANION_PREFIX, VERSION_STATES, versions);
  }

  /** The document that a stored name counts for: itself, or the owner of a companion if that has arrived. */
  ownerOf(storedName: string): string | undefined {
    const companion = parseCompanion(storedName);
    return companion === undefined ? storedName : this.#store.readDocumentByKey(companion.key)?.name;
  }

  /** The limits that a document uses at all. A deleted document still has its versions. */
  measure(name: string): Measurement[] {
    const row = this.#store.readDocument(name);
    if (row === undefined) return [];
    const found: Measurement[] = [];
    const add = (
      limit: LimitUsage["limit"],
      used: number,
      max: number,
      unit: LimitUsage["unit"],
      of?: DocumentRow,
    ): void => {
      const uncompacted = of !== undefined && of.tailBytes > 0 ? of.name : undefined;
      if (used > 0) found.push({ name, limit, used, max, unit, share: used / max, uncompacted });
    };
    const versions = [...versionSizes(this.#store, name).values()];
    add("versions", versions.length, VERSIONS_MAX, "count");
    add("versions-bytes", sum(versions), VERSIONS_BYTES_MAX, "bytes");
    if (!isAlive(row.incarnation)) return found;
    const { bytes, pendingBytes, clients, fenceIds } = this.#replica.cachedSize(name) ?? this.#storedSize(row);
    add("size", bytes, DOCUMENT_BYTES_MAX, "bytes", row);
    // This limit only stops new versions, so it does not concern a document that has none.
    if (versions.length > 0) add("version-size", bytes, VERSION_BYTES_MAX, "bytes", row);
    add("pending", pendingBytes, this.#replica.config.pendingBytesMax, "bytes");
    add("clients", clients, STATE_VECTOR_CLIENTS_MAX, "count");
    add("fence", fenceIds, FENCE_IDS_MAX, "count");
    const ledger = this.#store.readDocument(ledgerName(name, row.incarnation));
    if (ledger !== undefined && isAlive(ledger.incarnation))
      add("authors", ledger.headBytes + ledger.tailBytes, DOCUMENT_BYTES_MAX, "bytes", ledger);
    return found;
  }

  /** Clients are counted as of the last compaction, because loading a large document would block the engine. */
  #storedSize(row: DocumentRow): Omit<DocumentSize, "isCompacting"> {
    const stateVector = this.#store.readSnapshotHeader(row.id, row.incarnation, "head")?.stateVector;
    return {
      bytes: row.headBytes + row.tailBytes,
      pendingBytes: sum(this.#store.readPending(row.id).map(({ segment }) => segment?.update.length ?? 0)),
      clients: stateVector === undefined ? 0 : new Reader(stateVector).varUint(),
      fenceIds: fenceOf(row).size,
    };
  }
}

/** The size above which a document may use this share of a limit. */
export function bytesAbove(share: number): number {
  return Math.min(share * DOCUMENT_BYTES_MAX, LARGE_BYTES);
}

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}
