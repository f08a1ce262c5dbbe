/** Imports of whole states, and the steps of a document's move to another space. */
import type { Peer } from "../../api/peer.ts";
import type { DocumentState, ImportStateOptions } from "../../api/transfer.ts";
import type { Acting } from "../../documents/actor.ts";
import { importState } from "../../documents/import-state.ts";
import type { Kernel } from "../../documents/kernel.ts";
import { importedFileName } from "../lineage/index.ts";
import type { ForwardHost } from "./forward-edit.ts";
import { importMove } from "./import-move.ts";

export { endMove } from "./end-move.ts";
export { exportMove } from "./export-move.ts";
export { forwardEdit } from "./forward-edit.ts";

export interface Moves extends ForwardHost {
  /** See `Peer.importState`. */
  importState(name: string, state: DocumentState, options: Acting<ImportStateOptions>): ReturnType<Peer["importState"]>;
}

export function createMoves(kernel: Kernel, uses: Pick<ForwardHost, "loader" | "authors">): Moves {
  const fileName = (name: string, companion: string) => importedFileName(kernel.store, name, companion);
  const parts = { ...kernel, ...uses, fileName };
  return {
    ...parts,
    importState: (name, state, options) =>
      state.move === undefined ? importState(parts, name, state, options) : importMove(parts, name, state, options),
  };
}
