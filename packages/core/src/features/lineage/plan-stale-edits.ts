/** Decides where the state of a stale tab goes. It runs in the worker thread; `stale-edits.ts` performs the plan. */
import { toHex } from "@yarrow/protocol";
import { MERGED_LIMITS, contributionOf, cutFromClocks, encodeCopy, readSeen } from "@yarrow/replica";
import { deletionsAfterMove, mergeUpdates, scanUpdate, separateWaiting } from "@yarrow/replica";
import type { SeparatedState, Store } from "@yarrow/replica";
import { stripUndone } from "@yarrow/replica/content";
import { readAlive } from "../../documents/reader.ts";
import { fenceOf } from "../../companions/records.ts";
import type { NamedIncarnation } from "../../companions/records.ts";
import type { ClockRange } from "../../companions/stored-version.ts";
import type { StaleWriter } from "../../sessions/hand-over.ts";
import { LineageReader, idOf } from "./destinations.ts";
import { keptId } from "./keep.ts";
import type { KeptState } from "./keep.ts";
import { describeLateEdits } from "./late-edits.ts";
import { endedIncarnations, matchCopy, seenClocks } from "./match-copy.ts";
import type { Match } from "./match-copy.ts";
import { describeWaiting, unlessSeen } from "./waiting.ts";

export interface Forward extends NamedIncarnation {
  /** What the document lacks, and the whole state. */
  readonly update: Uint8Array;
  readonly whole: Uint8Array;
}

export interface StalePlan {
  readonly forwards: readonly Forward[];
  /** The version for the case that the state cannot be forwarded. Undefined if there is nothing, or nowhere, to keep. */
  readonly kept: (KeptState & { readonly place: NamedIncarnation }) | undefined;
  /** The state has no living document to go to, or not all of it can go there. */
  readonly mustKeep: boolean;
}

type Tab = Pick<StaleWriter, "user" | "client" | "clients"> & { readonly wasSynced: boolean | undefined };

const KEPT_LABEL = "Edits of a browser that was offline";

/**
 * Whether a new name or a move may lack something of a tab that has no unseen insertions: its deletions, or an edit that the
 * rename has marked as seen but dropped, because both were in one batch.
 */
export function lacksStaleEdits(store: Store, name: string, update: Uint8Array): boolean {
  const deletions = contributionOf(scanUpdate(update));
  const row = store.readDocument(name)!;
  const [incarnation = 0] = endedIncarnations(row.incarnation);
  const seen = [...seenClocks(fenceOf(row), incarnation)];
  const { found, isIncomplete } = new LineageReader(store).destinationsOf({ name, incarnation });
  const lacks = (place: NamedIncarnation): boolean => {
    const target = readAlive(store, place.name)!;
    return !target.covers(deletions) || seen.some(([client, clock]) => (target.clocks.get(client) ?? 0) < clock);
  };
  const missedMove = (place: NamedIncarnation): boolean =>
    deletionsAfterMove(fenceOf(store.readDocument(place.name)), place.incarnation, deletions.deletes).size > 0;
  return isIncomplete || found.some((place) => (place.isAlive ? lacks(place) : missedMove(place)));
}

export function planStaleEdits(
  store: Store,
  name: string,
  offered: Uint8Array,
  tab: Tab,
): StalePlan | "erased" | "refused" | "later" {
  const update = store.readKeepDeleted() === "now" ? offered : stripUndone(scanUpdate(offered)).bytes;
  const clusterId = store.readClusterId()!;
  const whole = separateWaiting([update], clusterId);
  const current = readAlive(store, name);
  // A tab whose offline copy loaded late has also received the document that has the name now.
  const fence = fenceOf(store.readDocument(name));
  const foreign = new Map([...whole.clocks].filter(([client]) => current?.clocks.has(client) && !fence.has(client)));
  const own = foreign.size === 0 ? whole : separateWaiting([without(update, foreign)], clusterId);
  const match = matchCopy(store, name, [...own.clocks.keys()], own.clocks, tab.wasSynced);
  if (typeof match === "string") return match === "erased" ? match : "refused";
  if (match.isErased) return "erased";
  const { found, isIncomplete, cycle } = match.destinations;
  if (isIncomplete || cycle !== undefined) return "later";
  // A rename that has recorded no origins would take even a kept version along.
  if (match.isTemplateOnly && found.some((place) => idOf(place) !== idOf(match))) return "refused";
  // After a rename there and back, those writers belong to the same document.
  const state = found.some((place) => place.isAlive && place.name === name) ? whole : own;
  const waiting = unlessSeen(state.waiting, fence, match.incarnation);
  const forwards = found.flatMap((place) => (place.isAlive && missingFrom(store, place, state)) || []);
  const deleted = found.find((place) => !place.isAlive);
  const canKeep = deleted !== undefined || !match.isPurged;
  const kept = canKeep ? describeKept(store, { ...state, waiting }, match, deleted ?? match, tab) : undefined;
  return { forwards, kept, mustKeep: (deleted !== undefined && kept !== undefined) || waiting !== undefined };
}

function without(update: Uint8Array, clocks: ReadonlyMap<number, number>): Uint8Array {
  const scanned = scanUpdate(update, MERGED_LIMITS);
  return cutFromClocks(scanned, clocks, update.subarray(scanned.deleteSetOffset));
}

function missingFrom(
  store: Store,
  { name, incarnation }: NamedIncarnation,
  state: SeparatedState,
): Forward | undefined {
  const target = readAlive(store, name)!;
  if (state.parts.every((part) => target.covers(contributionOf(scanUpdate(part, MERGED_LIMITS))))) return undefined;
  const copy = encodeCopy(state.parts, state.deleteSet, store.readKeepDeleted() === "now");
  // A copy lacks the values that have lost to concurrent ones, which the target must find as conflicts.
  return { name, incarnation, update: without(mergeUpdates(state.parts), target.clocks), whole: copy };
}

/** A tab's word is not marked as seen, because a forged one would keep a peer from saving the real edits. */
function describeKept(
  store: Store,
  state: SeparatedState,
  { origins, destinations }: Match,
  { name, incarnation }: NamedIncarnation,
  tab: Tab,
): StalePlan["kept"] {
  const { parts, deleteSet, fingerprint: bytes, clocks, waiting } = state;
  const seenClock = readSeen(fenceOf(store.readDocument(name)), incarnation);
  // Other sites may have forwarded a part of the state since.
  const living = destinations.found.flatMap((place) => (place.isAlive ? readAlive(store, place.name)! : []));
  const unseen = [...clocks].flatMap(([client, to]): ClockRange[] => {
    const from = Math.max(seenClock(client), ...living.map((target) => target.clocks.get(client) ?? 0));
    return from < to ? [[client, from, to]] : [];
  });
  const inserted = unseen.filter(([client]) => client === tab.client || tab.clients?.includes(client));
  const own = { user: tab.user, inserted, removed: state.deletes };
  const late = describeLateEdits(store, { name, incarnation }, state, [own]);
  if (waiting === undefined && unseen.length === 0 && late?.removals === undefined) return undefined;
  const fingerprint = toHex(bytes);
  return {
    id: keptId(incarnation, waiting === undefined ? fingerprint : `${fingerprint} ${describeWaiting(waiting)}`),
    label: KEPT_LABEL,
    fingerprint,
    state: encodeCopy(parts, deleteSet, false),
    waiting,
    origins,
    late,
    place: { name, incarnation },
    unseen: unseen.sort(([left], [right]) => left - right),
  };
}
