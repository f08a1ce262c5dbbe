/**
 * Rescues this peer's last state of each ended incarnation. It is merged into the document's new names. Where a
 * deletion or the rename of another document ended it instead, without having seen all of it, it is kept as a version.
 */
import { deletionOf, equalBytes, isAlive, toHex, writtenIncarnation } from "@yarrow/protocol";
import type { Incarnation } from "@yarrow/protocol";
import { MERGED_LIMITS, compactUpdates, compareNames, contributionOf, encodeCopy } from "@yarrow/replica";
import { endingOf, isFenceFull, originMark, readEnded, scanUpdate, separateWaiting, wasSeen } from "@yarrow/replica";
import type { Store } from "@yarrow/replica";
import { incarnationOf, readAlive } from "../../documents/reader.ts";
import { begunRecord, fenceOf, renamedRecords } from "../../companions/records.ts";
import type { NamedIncarnation } from "../../companions/records.ts";
import type { StateWrite } from "../../documents/writer.ts";
import { removalOf } from "../versions/index.ts";
import type { Destinations } from "./destinations.ts";
import { ownIdentity } from "./identity.ts";
import { keep, keptId } from "./keep.ts";
import type { UnseenState } from "./keep.ts";
import { joinCopies } from "./plan-origins.ts";
import { isFull } from "./planning.ts";
import type { Planning, Progress } from "./planning.ts";
import { includes, unlessSeen } from "./waiting.ts";

type LastState = NamedIncarnation & UnseenState;

export function planEdits(planning: Planning, { doneThrough, isOverdue }: Progress): void {
  const { store, reader, row, lineages, plan } = planning;
  const fence = fenceOf(row);
  let incarnation = store.incarnationBefore(row.id, row.incarnation);
  for (; incarnation > 0 && !isFull(plan); incarnation = store.incarnationBefore(row.id, incarnation)) {
    const lineage = lineages.get(incarnation);
    if (!isAlive(incarnation)) continue;
    if (!isMarked(fence, incarnation) && !lineage?.to.length) continue;
    if (lineage?.to.length && lineage.sequence <= doneThrough) {
      const [deletion] = store.readLog(row.id, deletionOf(incarnation), 0, 1);
      if (deletion !== undefined && deletion.sequence <= doneThrough) continue;
    }
    const parts = readEnded(store, row, incarnation);
    if (parts.length === 0) continue;
    const [place, state] = [{ name: row.name, incarnation }, separateWaiting(parts, store.readClusterId()!)];
    const last = { ...place, ...state, origins: ownIdentity(store, place, state.clocks).origins };
    const joins = joinCopies(reader, last);
    plan.writes.push(...joins);
    if (joins.length > 0) continue;
    const own = reader.following(last);
    if (own.lineageOf(last).erased !== undefined) continue;
    const isSeen = wasSeen(fence, incarnation, last.clocks) && !unlessSeen(last.waiting, fence, incarnation);
    rescue(planning, last, own.destinationsOf(last), isSeen, isOverdue);
  }
}

/** False if the incarnation has ended without a mark, so that the fence does not say what its end had seen. */
function isMarked(fence: ReadonlySet<number>, incarnation: Incarnation): boolean {
  return endingOf(fence, incarnation) !== undefined || isFenceFull(fence);
}

function rescue(
  planning: Planning,
  last: LastState,
  destinations: Destinations,
  isSeen: boolean,
  isOverdue: boolean,
): void {
  const { store, plan } = planning;
  const { found, isIncomplete, cycle } = destinations;
  const plannedBefore = plan.writes.length;
  for (const destination of found) {
    const fence = fenceOf(store.readDocument(destination.name));
    if (destination.isAlive) forward(planning, last, destination);
    else if (isForwarded(planning, last, destination)) continue;
    else if (!isSeen || isMarked(fence, destination.incarnation)) keep(planning, last, destination);
  }
  if (cycle !== undefined) return revive(planning, last, cycle);
  if (!isIncomplete) {
    const hasArrived = found.length > 0 && found.every((one) => one.isAlive) && plan.writes.length === plannedBefore;
    if (hasArrived) removeKept(planning, last, found);
    return;
  }
  plan.waits = true;
  if (isSeen || found.length > 0) return;
  if (isOverdue) keep(planning, last, last);
  else plan.atRisk = "it was renamed, and its new name has not reached this peer";
}

function forward({ store, plan }: Planning, last: LastState, { name, incarnation }: NamedIncarnation): void {
  const missing = missingFrom(store, name, last);
  if (missing === undefined) return;
  plan.writes.push({ name, incarnation, ...missing });
  plan.atRisk = `they cannot be written to its new name, ${JSON.stringify(name)}`;
}

/**
 * A deletion that arrives before a concurrent rename makes this peer keep its state. Once every new name has that state,
 * the version would list visible text as a conflict, and restoring it would double that text.
 */
function removeKept({ store, plan }: Planning, last: LastState, targets: readonly NamedIncarnation[]): void {
  const id = keptId(last.incarnation, toHex(last.fingerprint));
  for (const { name } of [last, ...targets]) plan.writes.push(...removalOf(store, name, id));
}

/** Whether the state went to a new name before another document's origin arrived and put its identity in doubt. */
function isForwarded({ store, reader }: Planning, last: LastState, place: NamedIncarnation): boolean {
  const { found } = reader.destinationsOf(place);
  return found.some((target) => target.isAlive && missingFrom(store, target.name, last) === undefined);
}

/** Undefined if the document has all of the state. */
function missingFrom(store: Store, name: string, last: LastState): Pick<StateWrite, "update" | "waiting"> | undefined {
  // Loading the target is the larger part of the work, and most targets have not changed since the rename.
  if (last.waiting === undefined && equalBytes(store.readDocument(name)!.fingerprint, last.fingerprint))
    return undefined;
  const target = readAlive(store, name)!;
  const covers = (update: Uint8Array): boolean => target.covers(contributionOf(scanUpdate(update, MERGED_LIMITS)));
  const pending = (): Uint8Array[] => store.readPending(target.row.id).flatMap(({ segment }) => segment?.update ?? []);
  const waiting = last.waiting && !includes(last.waiting, pending(), target) ? last.waiting : undefined;
  if (waiting === undefined && target.covers(last)) return undefined;
  // As in replication, content that a merge has hidden stays in. The peer whose write hid it must still keep it.
  const update = compactUpdates(last.parts, last.deleteSet, { keepDeleted: store.readKeepDeleted() === "now" });
  return waiting === undefined && covers(update) ? undefined : { update, waiting };
}

/** Two sites have renamed the document in a circle, so no name has it. Every peer gives it the first free one. */
function revive(planning: Planning, last: LastState, cycle: readonly NamedIncarnation[]): void {
  const { store, plan } = planning;
  const free = cycle.filter(({ name, incarnation }) => incarnationOf(store, name) === deletionOf(incarnation));
  const [source] = free.sort((left, right) => compareNames(left.name, right.name));
  if (source === undefined) return keep(planning, last, last, true);
  const target = { name: source.name, incarnation: writtenIncarnation(deletionOf(source.incarnation)) };
  const update = encodeCopy(last.parts, last.deleteSet, store.readKeepDeleted() === "now");
  const records = [begunRecord(source, target), ...renamedRecords(source, target)];
  const fence = last.origins.map((origin) => originMark(target.incarnation, origin));
  plan.writes.push({ ...target, update, fence, expects: "", records });
  plan.next.push(...cycle.map(({ name }) => name));
  plan.atRisk = `they cannot be written to its new name, ${JSON.stringify(target.name)}`;
}
