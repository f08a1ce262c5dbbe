/** The parts of a peer that serve collections. The code that uses them loads with the HTTP API. */
import type { Replica } from "@yarrow/replica";
import type { UserLimits } from "../../auth/user-limits.ts";
import type { PeerConflicts } from "../conflicts/peer-conflicts.ts";
import type { DocumentReader } from "../../documents/reader.ts";
import type { EndDocument } from "../../companions/row-marks.ts";
import type { Writer } from "../../documents/writer.ts";
import type { TaskRunner } from "../../engine/tasks.ts";
import type { StaleEditsPort } from "../../sessions/hand-over.ts";
import type { SqliteStore } from "../../store/sqlite-store.ts";
import type { ConflictCounts } from "./conflict-counts.ts";
import type { LargeCollections } from "./large-collections.ts";
import type { RefillNotice } from "./refill-notice.ts";
import type { ServedRecords } from "./served-records.ts";
import type { UnreadableRecords } from "./unreadable-records.ts";

export interface CollectionParts {
  readonly store: SqliteStore;
  readonly replica: Pick<Replica, "notYet" | "mayLag" | "completeMs" | "refusal">;
  readonly clock: () => number;
  readonly tasks: TaskRunner;
  readonly counts: ConflictCounts;
  readonly large: LargeCollections;
  readonly refillNotice: RefillNotice;
  readonly served: ServedRecords;
  readonly unreadable: UnreadableRecords;
  readonly reader: DocumentReader;
  readonly writer: Writer;
  readonly conflicts: PeerConflicts;
  readonly staleEdits: StaleEditsPort;
  /** Undefined if authentication is off. */
  readonly users: UserLimits | undefined;
  readonly assertMayDelete: (name: string) => void;
  readonly end: EndDocument;
  /** After this, a read does not block on a disk sync. Errors: YARROW_PEER_CLOSED. */
  readonly synced: () => Promise<void>;
}
