/** The plan for one name, and what its parts share while they fill it in; see `plan.ts`. */
import type { Incarnation } from "@yarrow/protocol";
import type { ArrivalSequence, DocumentRow, Store } from "@yarrow/replica";
import type { Gathered } from "../authors/index.ts";
import type { Lineage } from "../../companions/records.ts";
import type { StateWrite } from "../../documents/writer.ts";
import type { LineageReader } from "./destinations.ts";

export interface Plan {
  readonly writes: StateWrite[];
  readonly attributions: Gathered[];
  /** Erased incarnations of this name, whose rows each peer removes from its own disk and archive. */
  readonly purges: Incarnation[];
  /** Other names that depend on this one. */
  readonly next: string[];
  /** Something that the plan needs has not reached this peer yet. */
  waits: boolean;
  /** Set while edits exist only in this peer's history. It says why. */
  atRisk: string | undefined;
  /** The edits of all renames that arrived up to here need no more work, even if the rest of the plan does. */
  editsDoneThrough?: ArrivalSequence;
}

/** What the finisher knows about its earlier work on the name. */
export interface Progress {
  /** The renames that arrived up to here have been dealt with. */
  readonly doneThrough: ArrivalSequence;
  /** It has waited too long for the record of a rename, and keeps the edits under the old name. */
  readonly isOverdue: boolean;
}

export interface Planning {
  readonly store: Store;
  readonly reader: LineageReader;
  readonly row: DocumentRow;
  readonly lineages: ReadonlyMap<Incarnation, Lineage>;
  readonly plan: Plan;
}

/** A plan takes no more content once it has this much. The next plan has the rest. */
const PLAN_BYTES = 16 * 1024 * 1024;

export function isFull({ writes }: Plan): boolean {
  return (
    writes.reduce((sum, { update, waiting }) => sum + (update?.length ?? 0) + (waiting?.length ?? 0), 0) >= PLAN_BYTES
  );
}
