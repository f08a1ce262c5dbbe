/**
 * Splits a committed change so that each author's own part can be delayed, because a browser treats the echo of its
 * edit as the acknowledgement. Everything else is delivered immediately.
 */
import type { StagedChange } from "../catalog/staged-change.ts";
import { contributionOf } from "../document/lattice/absorb.ts";
import { Contribution } from "../document/lattice/contribution.ts";
import { scanUpdate } from "../document/encoding/scan-update.ts";
import type { ScannedUpdate } from "../document/encoding/scan-update.ts";
import { MERGED_LIMITS } from "../document/encoding/update-limits.ts";
import type { Deferral } from "../effect.ts";
import type { SubscriberId } from "../event.ts";
import type { LogSegment } from "../store.ts";
import type { Wrote, Authored } from "./account.ts";

/**
 * Up to this many authors in one batch each get a separately merged frame with the others' edits. With more, they all
 * get the whole batch once it is confirmed, because the merging would be quadratic.
 */
const SPLIT_WRITERS_MAX = 8;

/** Determines which of a document's subscribers may have written the content of a change. */
export interface Authorship {
  /** Still attached. */
  isPresent(id: SubscriberId): boolean;
  /** True for a browser session, false for an embedded handle. */
  takesEcho(id: SubscriberId): boolean;
  /** Sessions that may have pending updates in the document. */
  readonly pendingAuthors: ReadonlySet<SubscriberId>;
  /**
   * The clocks at which sessions were ahead of this peer when they attached. That content may still arrive by another
   * route: a lost connection, another peer, or a pending update.
   */
  readonly claims: ReadonlyMap<SubscriberId, ReadonlyMap<number, number>>;
}

/** The part of a change that a local subscriber may have written. Undefined if there is none. */
export function authoredIn(change: StagedChange, { pendingAuthors, claims }: Authorship): Authored | undefined {
  const written = change.edits.flatMap((edit) => edit.written ?? []);
  const promoted = pendingAuthors.size === 0 ? [] : change.promoted;
  const claimed = claimedSegments(change, claims).map(({ scanned }) => scanned);
  if (written.length === 0 && promoted.length === 0 && claimed.length === 0) return undefined;
  const contribution = new Contribution();
  const starts = new Map<number, number>();
  for (const edit of written) {
    contribution.join(edit.contribution);
    for (const [client, start] of edit.starts) starts.set(client, Math.min(start, starts.get(client) ?? start));
  }
  for (const one of promoted) contribution.join(one.contribution);
  for (const scanned of claimed) contribution.join(contributionOf(scanned));
  return { contribution, starts, edits: written.length };
}

/**
 * Works out which subscribers wait for which echo, and what they are sent meanwhile. `merged` is the whole change, and
 * `merge` prepares a part of it for a reader in the same way.
 */
export function deferEchoes(
  change: StagedChange,
  authorship: Authorship,
  merged: Uint8Array | undefined,
  merge: (segments: readonly LogSegment[]) => Uint8Array,
): { readonly wrote: Map<SubscriberId, Wrote>; readonly deferred: Deferral[] } {
  const wrote = new Map<SubscriberId, Wrote>();
  const ownBySubscriber = ownSegments(change, authorship);
  for (const { subscriber, outcome, update, written } of change.edits) {
    if (written === undefined || !authorship.isPresent(subscriber)) continue;
    const mine = wroteBy(wrote, subscriber);
    mine.edits++;
    if (outcome === "echo" && written.whole && authorship.takesEcho(subscriber)) addUpdate(mine, update);
  }
  const whole = ownBySubscriber.size > SPLIT_WRITERS_MAX ? merged : undefined;
  const deferred = [...ownBySubscriber].map(([subscriber, own]): Deferral => {
    const mine = wroteBy(wrote, subscriber);
    if (whole !== undefined) addUpdate(mine, whole);
    else for (const segment of own) addUpdate(mine, merge([segment]));
    const others = whole === undefined ? change.segments.filter((segment) => !own.has(segment)) : [];
    return { subscriber, others: others.length === 0 ? undefined : merge(others) };
  });
  return { wrote, deferred };
}

/** The segments of the change that each session wrote itself. */
function ownSegments(change: StagedChange, authorship: Authorship): Map<SubscriberId, Set<LogSegment>> {
  const present = new Set(change.segments);
  const own = new Map<SubscriberId, Set<LogSegment>>();
  const add = (subscriber: SubscriberId, segment: LogSegment): void => {
    // A deletion later in the batch may have removed the segment from the change.
    if (!present.has(segment) || !authorship.isPresent(subscriber) || !authorship.takesEcho(subscriber)) return;
    own.getOrInsertComputed(subscriber, () => new Set()).add(segment);
  };
  for (const { subscriber, written } of change.edits) if (written?.own !== undefined) add(subscriber, written.own);
  for (const { segment } of change.promoted) for (const author of authorship.pendingAuthors) add(author, segment);
  for (const { segment, claimants } of claimedSegments(change, authorship.claims)) {
    for (const claimant of claimants) add(claimant, segment);
  }
  return own;
}

/**
 * Segments with content that a session already had when it attached, and may therefore have written. If another tab
 * sends such content together with its own edits, the whole segment is delayed, because an update cannot be delivered
 * in part.
 */
function claimedSegments(
  { segments }: StagedChange,
  claims: Authorship["claims"],
): { readonly segment: LogSegment; readonly scanned: ScannedUpdate; readonly claimants: SubscriberId[] }[] {
  if (claims.size === 0) return [];
  return segments.flatMap((segment) => {
    const scanned = scanUpdate(segment.update, MERGED_LIMITS);
    if (scanned.sections.length === 0) return [];
    const claimants = [...claims].flatMap(([subscriber, ahead]) =>
      scanned.sections.some(({ client, start }) => start < (ahead.get(client) ?? 0)) ? [subscriber] : [],
    );
    return claimants.length === 0 ? [] : [{ segment, scanned, claimants }];
  });
}

function wroteBy(all: Map<SubscriberId, Wrote>, subscriber: SubscriberId): Wrote {
  return all.getOrInsert(subscriber, { edits: 0, updates: [], bytes: 0, takes: 1 });
}

function addUpdate(wrote: Wrote, update: Uint8Array): void {
  wrote.updates.push(update);
  wrote.bytes += update.length;
}
