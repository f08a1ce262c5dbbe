/**
 * Completes kept versions with updates that were still waiting for their dependencies at the deletion. Those may be in
 * another peer's history or in another kept version. The complete state is kept as a new version, which replaces them.
 */
import { isAlive } from "@yarrow/protocol";
import { readEnded, separateWaiting, wasSeen } from "@yarrow/replica";
import { fenceOf } from "../../companions/records.ts";
import { decodeState } from "../../companions/stored-version.ts";
import { removalOf } from "../versions/index.ts";
import { readLast } from "./held-versions.ts";
import type { HeldVersion } from "./held-versions.ts";
import { overlap, ownIdentity } from "./identity.ts";
import { keep } from "./keep.ts";
import type { Planning } from "./planning.ts";
import { includes, unlessSeen } from "./waiting.ts";

export function planWaiting(planning: Planning, versions: readonly HeldVersion[]): void {
  const { store, reader, row, plan } = planning;
  const kept = versions.filter(({ description, isWanted }) => description.kept && isWanted);
  for (const [incarnation, held] of Map.groupBy(kept, ({ description }) => description.incarnation)) {
    if (!held.some(({ description }) => description.waits) || !isAlive(incarnation)) continue;
    const place = { name: row.name, incarnation };
    const waiters = held.filter(({ description }) => description.waits);
    const wanted = waiters.flatMap(({ description }) => description.origins ?? []);
    const lineage = reader.following({ origins: wanted }).lineageOf(place);
    if (incarnation >= row.incarnation || lineage.erased !== undefined || lineage.to.length > 0) continue;
    const [fence, clusterId] = [fenceOf(row), store.readClusterId()!];
    const own = ownIdentity(store, place).origins;
    const updates = overlap(own, wanted) ? readEnded(store, row, incarnation) : [];
    const origins = new Set(updates.length > 0 ? own : []);
    const unseen: Uint8Array[] = [];
    for (const { id, state, description } of held) {
      if (!overlap(description.origins ?? [], wanted)) continue;
      for (const origin of description.origins ?? []) origins.add(origin);
      const stored = state && readLast(store, state);
      const { update, waiting } = (stored && decodeState(stored)) ?? {};
      if (update !== undefined) updates.push(update);
      if (update === undefined || waiting === undefined) continue;
      updates.push(waiting);
      const { clocks } = separateWaiting([update], clusterId);
      if (unlessSeen(waiting, fence, incarnation) || !wasSeen(fence, incarnation, clocks)) unseen.push(waiting);
      else plan.writes.push(...removalOf(store, row.name, id));
    }
    const merged = separateWaiting(updates, clusterId);
    const left = unlessSeen(merged.waiting, fence, incarnation);
    if (unseen.some((waiting) => left === undefined || !includes(waiting, [left])))
      keep(planning, { ...merged, origins: [...origins] }, place);
  }
}
