/**
 * Remembers each document's latest changes, to tell which of them the sender of a keystroke lacked. A line can hang and
 * deliver its bytes later, so an open connection proves nothing.
 *
 * A session names a position in the log. Another peer names the broadcasts that it has applied, because a third peer may
 * have carried them. For content that has reached it by another way, it names the fingerprint that this has left.
 *
 * Invariants
 * 1. A statement is compared only with changes that are younger than `RECENT_MS`. Its origin remembers what it has
 *    applied for that long, or names a fingerprint that covers it.
 * 2. A fingerprint that this replica has not had proves nothing, and a tag that matches by chance only excuses a change.
 */
import type { AppliedChanges, ProcessId } from "@yarrow/protocol";
import { APPLIED_TAGS_MAX } from "@yarrow/protocol";
import { isReservedName } from "../document/names/reserved-names.ts";
import type { Applied } from "../event.ts";
import type { Behind, DocumentRow } from "../store.ts";
import type { StagedChange } from "./staged-change.ts";

/** An update is late if its sender lacked a change that is older than the connection's round trip and this time. */
const NOTICEABLE_MS = 500;
/** Takes the place of that sum until a round trip is known. */
const UNMEASURED_MS = 2_000;
/** Longer than a link can be silent. */
const RECENT_MS = 75_000;
/** The changes of one generation of documents. Two generations are kept. */
const CHANGES_MAX = 16_384;
const DOCUMENT_CHANGES_MAX = 1_024;
const TAGS = 2 ** 16;
const BASE_BYTES = 3;
/** A sender's key takes three bytes in the log. */
const SENDER_KEYS = 2 ** 21;

interface Change {
  readonly at: number;
  readonly sequence: number;
  /** The document's position and the beginning of its fingerprint before the change. */
  readonly previous: number;
  readonly base: number;
  /** Set if one session has made all of it. */
  readonly sender: number | undefined;
  /** The ordinals with which this peer has broadcast it as its own, or 0. */
  firstOrdinal: number;
  lastOrdinal: number;
}

interface History {
  readonly changes: Change[];
  /** When this peer last broadcast a change of its own. */
  broadcastAt: number;
  /** The latest numbered broadcast of each other origin. */
  received: Map<ProcessId, { readonly ordinal: number; readonly at: number }> | undefined;
  /** The document's row after its latest change that `received` may not account for. */
  relayed: DocumentRow | undefined;
}

export class RecentChanges {
  readonly #processId: ProcessId;
  #young = new Map<string, History>();
  #old = new Map<string, History>();
  #youngSince = 0;
  #youngChanges = 0;

  constructor(processId: ProcessId) {
    this.#processId = processId;
  }

  /** A session's key is derived from its Yjs client id if that is known, and so outlasts its connection. */
  keyOfSession(subscriber: number, client: number | undefined): number {
    return (client ?? hashOf(this.#processId) + subscriber) % SENDER_KEYS;
  }

  keyOfPeer(origin: ProcessId): number {
    return hashOf(origin) % SENDER_KEYS;
  }

  /** Call it for each committed change, before it is broadcast. */
  committed(change: StagedChange, now: number): void {
    const { entry, fromRow, forwards, segments } = change;
    if (!isFollowed(change) || !(change.dirty || forwards.length > 0)) return;
    const history = this.#use(entry.name, fromRow, now);
    for (const { message } of forwards) {
      const { origin, ordinal } = message;
      history.received ??= new Map();
      if (ordinal > (history.received.get(origin)?.ordinal ?? 0)) history.received.set(origin, { ordinal, at: now });
    }
    if (change.isRelayed || change.imported || change.promoted.length > 0) history.relayed = entry.row;
    if (!change.dirty) return;
    const { changes } = history;
    while (changes.length >= DOCUMENT_CHANGES_MAX || (changes[0]?.at ?? now) < now - RECENT_MS) changes.shift();
    const sender = segments[0]?.sender;
    changes.push({
      at: now,
      sequence: entry.row!.lastSequence,
      previous: fromRow?.lastSequence ?? 0,
      base: baseOf(fromRow),
      sender: segments.every((one) => one.source === "local" && one.sender === sender) ? sender : undefined,
      firstOrdinal: 0,
      lastOrdinal: 0,
    });
    this.#youngChanges++;
  }

  /** The document's latest change is being broadcast with this ordinal. Returns what that broadcast says it has applied. */
  broadcast(staged: StagedChange, ordinal: number, now: number): AppliedChanges | undefined {
    if (!isFollowed(staged)) return undefined;
    const history = this.#find(staged.entry.name)!;
    const change = history.changes.at(-1)!;
    change.firstOrdinal ||= ordinal;
    change.lastOrdinal = ordinal;
    history.broadcastAt = now;
    const tags: number[] = [];
    for (const [origin, latest] of history.received ?? []) {
      if (latest.at < now - RECENT_MS) history.received!.delete(origin);
      else tags.push((hashOf(origin) + latest.ordinal) % TAGS);
    }
    if ((history.relayed?.lastArrivalMs ?? now) < now - RECENT_MS) history.relayed = undefined;
    return tags.length > APPLIED_TAGS_MAX ? undefined : { tags, base: history.relayed && baseOf(history.relayed) };
  }

  /** Undefined if the session had every change of other senders. */
  lackedBySession(staged: StagedChange, sender: number, applied: Applied, now: number): Behind | undefined {
    const { position, roundTripMs } = applied;
    const { name, row } = staged.entry;
    if (position < (row?.lastSequence ?? 0)) {
      const changes = this.#find(name)?.changes ?? [];
      const had = changes.findLastIndex(({ sequence }) => sequence <= position);
      // The next change is too old to be remembered.
      if ((changes[had + 1]?.previous ?? Infinity) > position) return { position, isLate: true };
      const lacked = changes.slice(had + 1).find((change) => change.sender !== sender);
      if (lacked !== undefined) return { position, isLate: isNoticeable(now - lacked.at, roundTripMs) };
    }
    return staged.segments.some((segment) => segment.sender !== sender) ? { position, isLate: false } : undefined;
  }

  /** Undefined if the origin of a broadcast had every change that was made here, or may have had it. */
  lackedByPeer(name: string, applied: AppliedChanges, roundTripMs: number, now: number): Behind | undefined {
    const history = this.#find(name);
    if (history === undefined || history.broadcastAt < now - RECENT_MS) return undefined;
    const { changes } = history;
    const ownHash = hashOf(this.#processId);
    const isHad = (change: Change): boolean =>
      change.at < now - RECENT_MS || applied.tags.some((tag) => isTagOf(change, tag - ownHash));
    const afterTag = changes.findLastIndex(isHad) + 1;
    const afterBase = applied.base === undefined ? 0 : changes.findLastIndex(({ base }) => base === applied.base);
    if (afterBase < 0) return undefined;
    const lacked = changes.slice(Math.max(afterTag, afterBase)).find(({ firstOrdinal }) => firstOrdinal > 0);
    return lacked && { position: lacked.previous, isLate: isNoticeable(now - lacked.at, roundTripMs) };
  }

  #find(name: string): History | undefined {
    return this.#young.get(name) ?? this.#old.get(name);
  }

  /** `row` is the document's row before the change. */
  #use(name: string, row: DocumentRow | undefined, now: number): History {
    if (this.#youngChanges >= CHANGES_MAX || now - this.#youngSince >= RECENT_MS) {
      this.#old = this.#young;
      this.#young = new Map();
      this.#youngSince = now;
      this.#youngChanges = 0;
    }
    return this.#young.getOrInsertComputed(name, () => {
      const history = this.#old.get(name) ?? { changes: [], broadcastAt: -Infinity, received: undefined, relayed: row };
      this.#youngChanges += 1 + history.changes.length / 2;
      return history;
    });
  }
}

/** Creations in bulk would displace all other documents. */
function isFollowed({ isDirect, fromRow, entry }: StagedChange): boolean {
  return !(isDirect && fromRow === undefined) && !isReservedName(entry.name);
}

function isNoticeable(ageMs: number, roundTripMs: number | undefined): boolean {
  return ageMs > (roundTripMs === undefined ? UNMEASURED_MS : roundTripMs + NOTICEABLE_MS);
}

function isTagOf({ firstOrdinal, lastOrdinal }: Change, ordinalTag: number): boolean {
  return firstOrdinal > 0 && ((ordinalTag - firstOrdinal) & (TAGS - 1)) <= lastOrdinal - firstOrdinal;
}

/** Process ids are random. */
function hashOf(processId: ProcessId): number {
  return Number.parseInt(processId.slice(-6), 16);
}

function baseOf(row: DocumentRow | undefined): number {
  let base = 0;
  for (let at = 0; at < BASE_BYTES; at++) base = base * 256 + (row?.fingerprint[at] ?? 0);
  return base;
}
