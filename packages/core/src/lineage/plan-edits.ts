/**
 * Rescues this peer's last state of each ended incarnation. It is merged into the document's new names. Where the
 * document was deleted instead, and the deleting peer had not seen all of it, it is kept as a version.
 */
import { createHash } from "node:crypto";
import { isAlive, toHex } from "@yarrow/protocol";
import { MERGED_LIMITS, compareNames, contributionOf, decodeStateVector, encodeCopy } from "@yarrow/replica";
import { endingOf, pastRecord, readEnded, scanUpdate, seenMarks, wasSeen } from "@yarrow/replica";
import { VERSIONS_BYTES_MAX, VERSIONS_MAX } from "../base/limits.ts";
import { incarnationOf, readAlive } from "../companions/read-stored.ts";
import { begunRecord, fenceOf, keptRecord, renamedRecords } from "../companions/records.ts";
import type { NamedIncarnation } from "../companions/records.ts";
import { encodeValue, versionNames, versionSizes } from "../companions/stored-version.ts";
import { isFull } from "./planning.ts";
import type { Planning, Progress } from "./planning.ts";

const KEPT_LABEL = "Edits that the deletion had not seen";

interface LastState extends NamedIncarnation {
  readonly parts: readonly Uint8Array[];
  readonly deleteSet: Uint8Array;
  readonly clocks: ReadonlyMap<number, number>;
  readonly fingerprint: string;
}

export function planEdits(planning: Planning, { doneThrough, isOverdue }: Progress): void {
  const { store, row, lineages, plan } = planning;
  const fence = fenceOf(row);
  let incarnation = store.incarnationBefore(row.id, row.incarnation);
  for (; incarnation > 0 && !isFull(plan); incarnation = store.incarnationBefore(row.id, incarnation)) {
    const lineage = lineages.get(incarnation);
    if (!isAlive(incarnation) || lineage?.erased !== undefined) continue;
    // An earlier release does not say what it had seen.
    if (endingOf(fence, incarnation) === undefined && !lineage?.to.length) continue;
    if (lineage?.to.length && lineage.sequence <= doneThrough) {
      const [deletion] = store.readLog(row.id, incarnation + 1, 0, 1);
      if (deletion !== undefined && deletion.sequence <= doneThrough) continue;
    }
    const parts = readEnded(store, row, incarnation);
    if (parts.length === 0) continue;
    const { deleteSet, stateVector, fingerprint } = pastRecord({ parts }, store.readClusterId()!);
    const clocks = decodeStateVector(stateVector);
    const last = { name: row.name, incarnation, parts, deleteSet, clocks, fingerprint: toHex(fingerprint) };
    rescue(planning, last, wasSeen(fence, incarnation, clocks), isOverdue);
  }
}

function rescue(planning: Planning, last: LastState, isSeen: boolean, isOverdue: boolean): void {
  const { store, plan } = planning;
  const { found, isIncomplete, cycle } = planning.destinations(last.incarnation);
  for (const destination of found) {
    const fence = fenceOf(store.readDocument(destination.name));
    if (destination.isAlive) forward(planning, last, destination);
    else if (!isSeen || endingOf(fence, destination.incarnation) !== undefined) keep(planning, last, destination);
  }
  if (cycle !== undefined) return revive(planning, last, cycle);
  if (!isIncomplete) return;
  plan.waits = true;
  if (isSeen || found.length > 0) return;
  if (isOverdue) keep(planning, last, last);
  else plan.atRisk = "it was renamed, and its new name has not reached this peer";
}

function forward({ store, plan }: Planning, last: LastState, { name, incarnation }: NamedIncarnation): void {
  const target = readAlive(store, name)!;
  const covers = (update: Uint8Array): boolean => target.covers(contributionOf(scanUpdate(update, MERGED_LIMITS)));
  if (last.parts.every(covers)) return;
  const update = encodeCopy(last.parts, last.deleteSet, store.readKeepDeleted() === "now");
  if (covers(update)) return;
  plan.writes.push({ name, incarnation, update });
  plan.atRisk = `they cannot be written to its new name, ${JSON.stringify(name)}`;
}

/** `force` keeps a state that was seen, too. */
function keep({ store, plan }: Planning, last: LastState, deleted: NamedIncarnation, force = false): void {
  const { name, incarnation } = deleted;
  const row = store.readDocument(name)!;
  if (!force && wasSeen(fenceOf(row), incarnation, last.clocks)) return;
  const { fingerprint } = last;
  const id = `v${createHash("sha256").update(`kept ${incarnation} ${fingerprint}`).digest("hex").slice(0, 24)}`;
  const names = versionNames(name, incarnation, id);
  if (incarnationOf(store, names.state) > 0 && incarnationOf(store, names.description) > 0) {
    // The marks spare the peers that have a part of this state from keeping that part again.
    if (!force) plan.writes.push({ name, incarnation: row.incarnation, fence: seenMarks(incarnation, last.clocks) });
    return;
  }
  const state = new Uint8Array(encodeCopy(last.parts, last.deleteSet, false));
  const sizes = [...versionSizes(store, name).values()];
  if (sizes.length >= VERSIONS_MAX || sizes.reduce((sum, size) => sum + size, state.length) > VERSIONS_BYTES_MAX) {
    plan.waits = true;
    plan.atRisk = `${JSON.stringify(name)} has reached the limit for versions; remove one to keep them`;
    return;
  }
  const [bytes, atMs] = [state.length, Date.now()];
  const description = { label: KEPT_LABEL, by: undefined, atMs, fingerprint, bytes, incarnation, kept: true };
  plan.writes.push(
    { name: names.state, incarnation: 1, update: encodeValue(state) },
    { name: names.description, incarnation: 1, update: encodeValue(description), records: [keptRecord(name, id)] },
  );
  plan.atRisk = "they cannot be saved as a version";
}

/** Two sites have renamed the document in a circle, so no name has it. Every peer gives it the first free one. */
function revive(planning: Planning, last: LastState, cycle: readonly NamedIncarnation[]): void {
  const { store, plan } = planning;
  const free = cycle.filter(({ name, incarnation }) => incarnationOf(store, name) === incarnation + 1);
  const [source] = free.sort((left, right) => compareNames(left.name, right.name));
  if (source === undefined) return keep(planning, last, last, true);
  const target = { name: source.name, incarnation: source.incarnation + 2 };
  const update = encodeCopy(last.parts, last.deleteSet, store.readKeepDeleted() === "now");
  const records = [begunRecord(source, target), ...renamedRecords(source, target)];
  plan.writes.push({ ...target, update, expects: "", records });
  plan.next.push(...cycle.map(({ name }) => name));
  plan.atRisk = `they cannot be written to its new name, ${JSON.stringify(target.name)}`;
}
