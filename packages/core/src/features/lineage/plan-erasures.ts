/**
 * Erases single incarnations of a name, because the document in them was erased under another name. Erasing the whole
 * name instead would also destroy a different document that has the name now, or gets it at a disconnected site.
 */
import { deletionOf, ERASURE_STEP, lastErasure } from "@yarrow/protocol";
import { incarnationOf } from "../../documents/reader.ts";
import { erasedRecords } from "../../companions/records.ts";
import type { Erasure, NamedIncarnation } from "../../companions/records.ts";
import type { HeldVersion } from "./held-versions.ts";
import { overlap, ownIdentity } from "./identity.ts";
import type { Planning } from "./planning.ts";

export function planErasures(planning: Planning, versions: readonly HeldVersion[]): void {
  const { store, reader, row, lineages, plan } = planning;
  for (const [incarnation, { erasures, begun, to, from }] of lineages) {
    if (erasures.length === 0) continue;
    const place = { name: row.name, incarnation };
    for (const { reach, origins } of erasures) {
      for (const source of from) spread(planning, source, { reach: "only", origins });
      for (const target of reach === "all" ? [...begun, ...to] : []) {
        const carries = reader.carriesErased(place, target, origins);
        if (carries === undefined || incarnationOf(store, target.name) < target.incarnation) plan.waits = true;
        else if (carries) spread(planning, target, { reach, origins: reader.originsOf(target) });
      }
    }
    if (row.incarnation < incarnation) plan.waits = true;
    else if (reader.following(ownIdentity(store, place)).lineageOf(place).erased === undefined) continue;
    else if (row.incarnation === incarnation)
      plan.writes.push({ name: row.name, incarnation: deletionOf(incarnation) });
    else if (incarnation > lastErasure(row.incarnation)) plan.purges.push(incarnation);
  }
  for (const { description, holder, carrier = holder, about, state } of versions) {
    const erasures = [holder, carrier].flatMap((incarnation) => lineages.get(incarnation)?.erasures ?? []);
    if (!erasures.some(({ origins }) => overlap(origins, description.origins ?? []))) continue;
    // The description says which document the state belongs to, so it is erased last.
    const name = state?.name ?? about.name.replace("/about/", "/state/");
    const isStateErased = state !== undefined && state.incarnation >= ERASURE_STEP;
    plan.writes.push({ name: isStateErased ? about.name : name, incarnation: ERASURE_STEP });
  }
}

function spread({ reader, plan }: Planning, other: NamedIncarnation, { reach, origins }: Erasure): void {
  const known = reader.lineageOf(other).erasures;
  const missing = origins.filter((origin) => !known.some((erasure) => overlap(erasure.origins, [origin])));
  if (missing.length === 0 && known.length > 0) return;
  for (const name of erasedRecords(other, { reach, origins: missing })) plan.writes.push({ name, incarnation: 2 });
  plan.next.push(other.name);
}
