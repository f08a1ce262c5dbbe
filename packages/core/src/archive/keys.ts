/**
 * The object keys of an archive. A key holds everything needed to decide whether to read the object, so one listing
 * serves as a table of contents.
 *
 *   log/WRITTEN-OLDEST-NEWEST-PEER-BOOT-NUMBER-FIRST-LAST    changes
 *   base/NEWEST-WRITTEN-PEER-BOOT-NUMBER                     a full snapshot, as a list of pieces
 *   piece/WRITTEN-PEER-BOOT-NUMBER                           part of a base
 *   manifest/WRITTEN-PEER-BOOT-NUMBER                        a list of objects that must exist
 *   erased/DAY-NAME-FROM-UNTIL                               a note that these incarnations of a name are erased
 *   searched/NAME-FROM-UNTIL                                 a record that all objects have been searched for them
 *   about/cluster-ID                                         the cluster that owns the archive
 *   about/id-ID                                              tells this archive from another one in the same place
 *   about/since-TIME-PEER                                    the earliest time that can be restored
 *   about/since-TIME-PEER_r                                  the same, once retention has moved it
 *   about/keep-deleted                                       bases must keep deleted content
 *   about/login                                              clients of a restored folder must log in
 *   about/rules                                              a restored folder needs validation rules
 *
 * Times are ms since the Unix epoch, in 13 digits. WRITTEN is by the writer's clock; the others are arrival times of
 * changes. FIRST and LAST are prefixes of the smallest and largest document key in the object. An object without them
 * may hold any key. NAME is a hash.
 */
import type { ClusterId, DocumentKey, Incarnation } from "@yarrow/protocol";
import { KEY_DIGITS } from "./archive-row.ts";
import type { ArchiveRow } from "./archive-row.ts";

/** Never removed. */
export const KEEP_DELETED_KEY = "about/keep-deleted";

/** The marks that a restored folder gets. They are never removed, because another peer of the archive may still have them. */
export const MARK_KEYS = [
  { name: "auth", key: "about/login" },
  { name: "validate", key: "about/rules" },
] as const;

export type ArchivedMark = (typeof MARK_KEYS)[number];

/** A log object is not merged until it is this old, so that other peers can deduplicate against it first. */
export const MERGED_AFTER_MS = 2 * 60_000;
/** How long merged objects are kept, so that a concurrent listing sees either them or their replacement. */
export const REPLACED_KEPT_MS = 5 * 60_000;

/** Ends the BOOT part of the key of a tracked object, whose writer records its uploads and merges in manifests. */
const TRACKED = "_m";
/** Precedes `TRACKED` in the key of a log object that a merge has filled. */
const FULL = "_f";
/** Takes the place of `FULL` if the object has the writer's own changes, and the writer had lost all its links. */
const CUT_OFF = "_c";
/** Ends the key of a marker that retention has written. It parses as part of PEER. */
const RETAINED = "_r";
export const NAME_HASH_DIGITS = 32;
const MS_DIGITS = 13;
const PEER_DIGITS = 12;
const RANGE_DIGITS = 6;
const LOG_KEY = /^log\/(\d{13})-(\d{13})-(\d{13})-(\w+)-\w+-\d+(?:-([0-9a-f]+)-([0-9a-f]+))?$/;

export interface LogObject {
  readonly key: string;
  readonly bytes: number;
  readonly writtenMs: number;
  readonly oldestMs: number;
  readonly newestMs: number;
  /** The first digits of the peer's id. */
  readonly peer: string;
  /** A merge has filled it, so merging it again would not reduce the number of objects. */
  readonly isFull: boolean;
  /** Lower and upper bounds on the object's document keys. */
  readonly firstKey: DocumentKey;
  readonly lastKey: DocumentKey;
}

export interface BaseObject {
  readonly key: string;
  readonly newestMs: number;
  readonly writtenMs: number;
}

export interface PieceObject {
  readonly key: string;
  readonly writtenMs: number;
  /** One run of a peer. */
  readonly writer: string;
}

export interface ErasedRange {
  readonly nameHash: string;
  readonly from: Incarnation;
  /** Exclusive. */
  readonly until: Incarnation;
}

/** Peers that erase the same content on the same day write the same note. */
export interface ErasureNote extends ErasedRange {
  readonly dayMs: number;
}

/** Generates unique object keys for one run of a peer. */
export class KeyMaker {
  readonly peer: string;
  readonly #boot: string;
  readonly #now: () => number;
  #number = 0;

  /** `now` returns ms since the Unix epoch. */
  constructor(peerId: string, boot: string, now: () => number = Date.now) {
    this.peer = peerId.slice(0, PEER_DIGITS);
    this.#boot = boot;
    this.#now = now;
  }

  /** Returns the key for a log object with these rows. */
  log(rows: readonly ArchiveRow[], isFull = false, isCutOff = false): string {
    const [oldestMs, newestMs] = rows.reduce(
      ([oldest, newest], { arrivedMs }) => [Math.min(oldest, arrivedMs), Math.max(newest, arrivedMs)],
      [Infinity, 0],
    );
    const keys = rows.map(({ key }) => key.slice(0, RANGE_DIGITS));
    const [first, last] = [keys.reduce((a, b) => (a < b ? a : b)), keys.reduce((a, b) => (a > b ? a : b))];
    const own = this.#own(isFull ? FULL : isCutOff ? CUT_OFF : "");
    return `log/${digits(this.#now())}-${digits(oldestMs)}-${digits(newestMs)}-${own}-${first}-${last}`;
  }

  base(newestMs: number): string {
    return `base/${digits(newestMs)}-${digits(this.#now())}-${this.#own()}`;
  }

  piece(): string {
    return `piece/${digits(this.#now())}-${this.#own()}`;
  }

  manifest(): string {
    return `manifest/${digits(this.#now())}-${this.#own()}`;
  }

  since(ms: number): string {
    return `about/since-${digits(ms)}-${this.peer}`;
  }

  retainedSince(ms: number): string {
    return `${this.since(ms)}${RETAINED}`;
  }

  #own(mark = ""): string {
    return `${this.peer}-${this.#boot}${mark}${TRACKED}-${++this.#number}`;
  }
}

export function clusterKey(id: ClusterId): string {
  return `about/cluster-${id}`;
}

export function idKey(id: string): string {
  return `about/id-${id}`;
}

/** Returns a key that sorts before every log object written at or after the time. */
export function logFrom(writtenMs: number): string {
  return `log/${digits(Math.max(0, writtenMs))}`;
}

/** Returns undefined for a key that is not that of a log object. */
export function readLogKey(key: string, bytes: number): LogObject | undefined {
  const [, written, oldest, newest, peer, first = "", last = ""] = LOG_KEY.exec(key) ?? [];
  if (peer === undefined) return undefined;
  return {
    key,
    bytes,
    peer,
    isFull: key.includes(`${FULL}${TRACKED}-`),
    writtenMs: Number(written),
    oldestMs: Number(oldest),
    newestMs: Number(newest),
    firstKey: first.padEnd(KEY_DIGITS, "0") as DocumentKey,
    lastKey: last.padEnd(KEY_DIGITS, "f") as DocumentKey,
  };
}

export function readBaseKey(key: string): BaseObject | undefined {
  const [, newest, written] = /^base\/(\d{13})-(\d{13})-\w+-\w+-\d+$/.exec(key) ?? [];
  return written === undefined ? undefined : { key, newestMs: Number(newest), writtenMs: Number(written) };
}

export function readPieceKey(key: string): PieceObject | undefined {
  const [, written, writer] = /^piece\/(\d{13})-(\w+-\w+)-\d+$/.exec(key) ?? [];
  return writer === undefined ? undefined : { key, writtenMs: Number(written), writer };
}

export function noteKey({ dayMs, nameHash, from, until }: ErasureNote): string {
  return `erased/${digits(dayMs)}-${nameHash}-${from}-${until}`;
}

/** Never removed. */
export function searchedKey({ nameHash, from, until }: ErasedRange): string {
  return `searched/${nameHash}-${from}-${until}`;
}

export function readNoteKey(key: string): ErasureNote | undefined {
  const [, day, nameHash, from, until] = /^erased\/(\d{13})-([0-9a-f]+)-(\d+)-(\d+)$/.exec(key) ?? [];
  return nameHash === undefined
    ? undefined
    : { dayMs: Number(day), nameHash, from: Number(from), until: Number(until) };
}

/** Returns when a manifest was written. */
export function readManifestKey(key: string): number | undefined {
  const [, written] = /^manifest\/(\d{13})-\w+-\w+-\d+$/.exec(key) ?? [];
  return written === undefined ? undefined : Number(written);
}

/** Whether an object's writer records its uploads and merges in manifests. */
export function isTracked(key: string): boolean {
  return key.includes(`${TRACKED}-`);
}

/** The peer that has written a log object while it was cut off. Undefined for any other key. */
export function cutOffPeerOf(key: string): string | undefined {
  return key.includes(`${CUT_OFF}${TRACKED}-`) ? readLogKey(key, 0)?.peer : undefined;
}

/** Whether retention wrote a marker of the earliest time, and so may have deleted what came before. */
export function isFromRetention(sinceKey: string): boolean {
  return sinceKey.endsWith(RETAINED);
}

export function readAboutKey(key: string): {
  readonly clusterId?: ClusterId;
  readonly id?: string;
  readonly sinceMs?: number;
} {
  const [, cluster, id, since] = /^about\/(?:cluster-([0-9a-f]{32})|id-(\w+)|since-(\d{13})-\w+)$/.exec(key) ?? [];
  return {
    ...(cluster === undefined ? {} : { clusterId: cluster as ClusterId }),
    ...(id === undefined ? {} : { id }),
    ...(since === undefined ? {} : { sinceMs: Number(since) }),
  };
}

function digits(ms: number): string {
  return String(Math.floor(ms)).padStart(MS_DIGITS, "0");
}
