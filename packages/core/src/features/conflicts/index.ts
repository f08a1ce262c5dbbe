/** Finds, lists and restores content that a merge has hidden. */
import type { Kernel } from "../../documents/kernel.ts";
import type { Files } from "../files/index.ts";
import { PeerConflicts } from "./peer-conflicts.ts";
import type { PeerConflictsParts } from "./peer-conflicts.ts";

export type { PeerConflicts } from "./peer-conflicts.ts";
export { conflictNotFound, visibleTo, withoutRemoved } from "./visibility.ts";

type Settings = "editorSchema" | "ignoreConflicts" | "deletedStateWaitMs";

interface Uses extends Pick<PeerConflictsParts, Settings | "authors" | "versions" | "onConflict"> {
  readonly files: Files;
  readonly content: Pick<PeerConflictsParts, "lateEdits" | "inTurn">;
}

export function createConflicts(kernel: Kernel, { files, content, ...uses }: Uses): PeerConflicts {
  return new PeerConflicts({
    ...kernel,
    ...uses,
    filesOf: async (name, only) => files.prepareCopy(name, only),
    inTurn: (name, work) => content.inTurn(name, work),
    lateEdits: content.lateEdits,
  });
}
