/** Erases the files that were added under a name, once their document has been erased under any name. */
import { ERASURE_STEP, lastErasure } from "@yarrow/protocol";
import { hasFiles, listHomeRows, listHomes } from "../../companions/stored-file.ts";
import { ownershipOf } from "./file-owners.ts";
import type { Planning } from "./planning.ts";

/** A plan takes no more erasures once it has this many writes. The next plan has the rest. */
const WRITES_MAX = 512;

export function planFiles({ store, reader, row, lineages, plan }: Planning): void {
  const hasErasure = lastErasure(row.incarnation) > 0 || [...lineages.values()].some(({ erased }) => erased);
  if (!hasErasure || !hasFiles(store)) return;
  for (const { from } of lineages.values()) plan.next.push(...from.map(({ name }) => name));
  for (const home of listHomes(store, row.name)) {
    const { owners, isIncomplete, mayBeSpared } = ownershipOf(reader, home);
    plan.waits ||= isIncomplete;
    if (owners.length > 0 || isIncomplete || mayBeSpared) continue;
    for (const { name, incarnation } of listHomeRows(store, home))
      if (incarnation < ERASURE_STEP && plan.writes.length < WRITES_MAX)
        plan.writes.push({ name, incarnation: ERASURE_STEP });
  }
}
