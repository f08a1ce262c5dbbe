/**
 * Erases single incarnations of a name, because the document in them was erased under another name. Erasing the whole
 * name instead would also destroy a different document that has the name now, or gets it at a disconnected site.
 */
import { ERASURE_STEP, lastErasure } from "@yarrow/protocol";
import { erasedRecord } from "../companions/records.ts";
import type { ErasureReach, NamedIncarnation } from "../companions/records.ts";
import type { HeldVersion } from "./held-versions.ts";
import type { Planning } from "./planning.ts";

export function planErasures({ reader, row, lineages, plan }: Planning, versions: readonly HeldVersion[]): void {
  const spread = (other: NamedIncarnation, reach: ErasureReach): void => {
    if (reader.lineageOf(other).erased !== undefined) return;
    plan.writes.push({ name: erasedRecord(other, reach), incarnation: 2 });
    plan.next.push(other.name);
  };
  for (const [incarnation, { erased, begun, to, from }] of lineages) {
    if (erased === undefined) continue;
    if (erased === "all") for (const target of [...begun, ...to]) spread(target, "all");
    for (const source of from) spread(source, "only");
    if (row.incarnation < incarnation) plan.waits = true;
    else if (row.incarnation === incarnation) plan.writes.push({ name: row.name, incarnation: incarnation + 1 });
    else if (incarnation > lastErasure(row.incarnation)) plan.purges.push(incarnation);
  }
  for (const { holder, carrier, about, state } of versions) {
    if ((lineages.get(holder)?.erased ?? lineages.get(carrier ?? 0)?.erased) === undefined) continue;
    // The description says which document the state belongs to, so it is erased last.
    const name = state?.name ?? about.name.replace("/about/", "/state/");
    const isStateErased = state !== undefined && state.incarnation >= ERASURE_STEP;
    plan.writes.push({ name: isStateErased ? about.name : name, incarnation: ERASURE_STEP });
  }
}
