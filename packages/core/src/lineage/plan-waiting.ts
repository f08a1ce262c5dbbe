/**
 * Completes kept versions with updates that were still waiting for their dependencies at the deletion. Those may be in
 * another peer's history or in another kept version. The complete state is kept as a new version, which replaces them.
 */
import { isAlive } from "@yarrow/protocol";
import { readEnded, separateWaiting, wasSeen } from "@yarrow/replica";
import { fenceOf } from "../companions/records.ts";
import { decodeState } from "../companions/stored-version.ts";
import { removalOf } from "../versions/removal.ts";
import { readLast } from "./held-versions.ts";
import type { HeldVersion } from "./held-versions.ts";
import { keep } from "./keep.ts";
import type { Planning } from "./planning.ts";
import { includes, unlessSeen } from "./waiting.ts";

export function planWaiting(planning: Planning, versions: readonly HeldVersion[]): void {
  const { store, row, lineages, plan } = planning;
  const kept = versions.filter(({ description, isWanted }) => description.kept && isWanted);
  for (const [incarnation, held] of Map.groupBy(kept, ({ description }) => description.incarnation)) {
    if (!held.some(({ description }) => description.waits) || !isAlive(incarnation)) continue;
    const lineage = lineages.get(incarnation);
    if (incarnation >= row.incarnation || lineage?.erased !== undefined || lineage?.to.length) continue;
    const [fence, clusterId] = [fenceOf(row), store.readClusterId()!];
    const updates = readEnded(store, row, incarnation);
    const unseen: Uint8Array[] = [];
    for (const { id, state } of held) {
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
      keep(planning, merged, { name: row.name, incarnation });
  }
}
