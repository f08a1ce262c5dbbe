/** The table of the caches whose budgets the spaces of a process share. The metrics and the reference derive from it. */

export interface CacheKind {
  readonly holds: string;
  /** What follows when an entry is missing. It must never be a loss of data. */
  readonly onMiss: string;
  readonly unit: "bytes" | "characters" | "entries" | "ranges";
  /** For one space. */
  readonly sizeMax: number;
  /** Limits the number of small entries: each counts at least `sizeMax` divided by this. */
  readonly entriesMax?: number;
  /** All spaces together get no more than one space does, however much memory there is. */
  readonly isSingle?: true;
}

const KIB = 1024;
const MIB = 1024 * KIB;

export const CACHE_KINDS = {
  "late-edits": {
    holds: "Content writes that moved or deleted a block",
    onMiss: "Late typing in that block becomes a conflict instead of being merged",
    unit: "characters",
    sizeMax: 16 * MIB,
  },
  "own-clients": {
    holds: "The Yjs client ids with which the peer writes to a document",
    onMiss: "The document gains a client id",
    unit: "entries",
    sizeMax: 50_000,
  },
  "open-attributions": {
    holds: "A document's author entries of the current minute",
    onMiss: "The author entries gain a line",
    unit: "entries",
    sizeMax: 50_000,
  },
  outlines: {
    holds: "The ranges of ids with which an edit is checked for conflicts, at about 24 bytes each",
    onMiss: "A worker thread searches the document",
    unit: "ranges",
    sizeMax: 250_000,
    entriesMax: 10_000,
  },
  "conflict-listings": {
    holds: "A document's latest list of conflicts",
    onMiss: "The document is loaded to list them",
    unit: "bytes",
    sizeMax: 8 * MIB,
    entriesMax: 1_000,
  },
  "conflict-counts": {
    holds: "The numbers of conflicts that devices were sent",
    onMiss: "A device gets all numbers instead of those that have changed",
    unit: "entries",
    sizeMax: 200_000,
  },
  "feed-pages": {
    holds: "The names and times of the log rows that the change feed has just read, at about 200 bytes each",
    onMiss: "The rows are read again",
    unit: "entries",
    sizeMax: 20_000,
  },
  "served-records": {
    holds: "The values and encoded states of the records that devices have just been sent",
    onMiss: "The record is read again",
    unit: "bytes",
    sizeMax: 8 * MIB,
  },
  "known-states": {
    holds: "The state vectors and delete sets of large records that devices were sent",
    onMiss: "The exchange with a device is longer",
    unit: "bytes",
    sizeMax: 8 * MIB,
    isSingle: true,
  },
  "followed-fields": {
    holds: "The fields of large records that devices write",
    onMiss: "The whole record is read",
    unit: "bytes",
    sizeMax: 8 * MIB,
    isSingle: true,
  },
  "patched-docs": {
    holds: "Decoded documents that are patched often, which take up to 50 times their counted size",
    onMiss: "The document is decoded again",
    unit: "bytes",
    sizeMax: 256 * KIB,
    entriesMax: 128,
    isSingle: true,
  },
  "recent-states": {
    holds: "The merged states of small documents that change often",
    onMiss: "The document's log rows are merged again",
    unit: "entries",
    sizeMax: 128,
    isSingle: true,
  },
  "indexed-ids": {
    holds: "The ids of recently indexed documents, each counted with its document's size but taking about 100 bytes",
    onMiss: "The document does not stay decoded after it has been indexed",
    unit: "bytes",
    sizeMax: 8 * MIB,
    entriesMax: 1_024,
    isSingle: true,
  },
  "indexed-documents": {
    holds: "Decoded documents for the query index, which take about 10 times their counted size",
    onMiss: "The document is decoded again",
    unit: "bytes",
    sizeMax: 8 * MIB,
    entriesMax: 1_024,
    isSingle: true,
  },
  "stored-states": {
    holds: "The digest and the ranges of ids of the bytes that the store hook got last, at about 24 bytes each",
    onMiss: "The row is validated and scanned again",
    unit: "ranges",
    sizeMax: 500_000,
    entriesMax: 10_000,
  },
  "stored-markdown": {
    holds: "The blocks of the Markdown that the store hook read last",
    onMiss: "Unchanged blocks are converted again",
    unit: "characters",
    sizeMax: 16 * MIB,
    entriesMax: 4_096,
    isSingle: true,
  },
  "written-leaves": {
    holds: "The leaves of the set tree that were read or written last",
    onMiss: "A commit reads the leaf from the database",
    unit: "entries",
    sizeMax: 512,
  },
  "archive-digests": {
    holds: "The digests of changes that other peers have archived, at about 100 bytes each",
    onMiss: "A change is archived twice",
    unit: "entries",
    sizeMax: 200_000,
  },
  "archive-indexes": {
    holds: "The indexes of archive objects, at a few kilobytes each",
    onMiss: "The index is fetched again",
    unit: "entries",
    sizeMax: 1_024,
  },
} as const satisfies Readonly<Record<string, CacheKind>>;

export type CacheName = keyof typeof CACHE_KINDS;

export const CACHE_NAMES = Object.keys(CACHE_KINDS) as readonly CacheName[];
