/** What follows a rename, deletion or erasure on every peer. */
import { Erasures } from "../../documents/erasures.ts";
import type { Kernel } from "../../documents/kernel.ts";
import { reachOf } from "./erasure-reach.ts";
import { erasedFilesOf } from "./file-owners.ts";
import { Finisher } from "./finisher.ts";
import { StaleEdits } from "./stale-edits.ts";
import type { StaleEditsParts } from "./stale-edits.ts";

export { LineageReader, idOf } from "./destinations.ts";
export { exportedFilesOf, importedFileName, movedFileName } from "./export-files.ts";
export { erasedFilesOf, homesBefore, homesOf, isOfFormer, ownershipOf } from "./file-owners.ts";
export { narrow, overlap, ownIdentity, sharesHistory } from "./identity.ts";
export { keptId, keptWrites } from "./keep.ts";
export { matchCopy } from "./match-copy.ts";
export { fileNumber } from "./plan-late-files.ts";
export { carriedDescription } from "./plan-versions.ts";
export type { TASKS as LINEAGE_TASKS } from "./plan.ts";
export { rename } from "./rename.ts";
export type { RenameOptions, RenameParts } from "./rename.ts";
export { hasEnded, newNamesOf, renamedTo } from "./renamed-to.ts";
export type { KeptHandOver } from "./stale-edits.ts";

export interface Lineage {
  readonly erasures: Erasures;
  readonly finisher: Finisher;
  readonly staleEdits: StaleEdits;
}

export function createLineage(kernel: Kernel, uses: Pick<StaleEditsParts, "authors" | "recordHidden">): Lineage {
  const erasures: Erasures = new Erasures({
    ...kernel,
    reachOf: (name) => reachOf(kernel.store, name),
    filesOf: (name) => erasedFilesOf(kernel.store, name),
    flush: () => uses.authors.flush(),
    settle: (names) => finisher.settle(names),
  });
  const finisher = new Finisher({ ...kernel, ...uses, purge: (...ended) => erasures.purge(...ended) });
  return { erasures, finisher, staleEdits: new StaleEdits({ ...kernel, ...uses, finisher }) };
}
