/** The parts of a peer that serve collections. The code that uses them loads with the HTTP API. */
import type { UserLimits } from "../../auth/user-limits.ts";
import type { PeerConflicts } from "../conflicts/index.ts";
import type { EndDocument } from "../../companions/row-marks.ts";
import type { Kernel } from "../../documents/kernel.ts";
import type { StaleEditsPort } from "../../sessions/hand-over.ts";
import type { ConflictCounts } from "./conflict-counts.ts";
import type { LargeCollections } from "./large-collections.ts";
import type { RefillNotice } from "./refill-notice.ts";
import type { ServedRecords } from "./served-records.ts";
import type { UnreadableRecords } from "./unreadable-records.ts";

export interface CollectionParts extends Pick<
  Kernel,
  "store" | "replica" | "clock" | "tasks" | "reader" | "writer" | "assertMayDelete" | "synced"
> {
  readonly counts: ConflictCounts;
  readonly large: LargeCollections;
  readonly refillNotice: RefillNotice;
  readonly served: ServedRecords;
  readonly unreadable: UnreadableRecords;
  readonly conflicts: PeerConflicts;
  readonly staleEdits: StaleEditsPort;
  /** Undefined if authentication is off. */
  readonly users: UserLimits | undefined;
  readonly end: EndDocument;
}
