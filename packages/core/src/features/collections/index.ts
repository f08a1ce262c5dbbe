/** Serves the client's collections. The code that answers their requests loads with the HTTP API. */
import type { Kernel } from "../../documents/kernel.ts";
import { ConflictCounts } from "./conflict-counts.ts";
import { LargeCollections } from "./large-collections.ts";
import type { CollectionParts } from "./parts.ts";
import { Listings } from "./pull/listings.ts";
import { OpenResponses } from "./pull/open-responses.ts";
import type { SharedPulls } from "./pull/pull.ts";
import { SelectionScans } from "./pull/selection-scans.ts";
import { RefillNotice } from "./refill-notice.ts";
import { ServedRecords } from "./served-records.ts";
import { UnreadableRecords } from "./unreadable-records.ts";

export type { Copies, Pull, Wanted } from "./pull/pull-request.ts";

export interface Collections extends CollectionParts, SharedPulls {
  /** Starts the background monitors, and returns a stop function for each. */
  watch(): (() => void)[];
}

type Used = Pick<CollectionParts, "conflicts" | "staleEdits" | "users" | "end">;

export function createCollections(kernel: Kernel, uses: Used): Collections {
  const { store, problems } = kernel;
  const refillNotice = new RefillNotice(store.folder, problems);
  return {
    ...kernel,
    ...uses,
    counts: new ConflictCounts(uses.conflicts, store.caches),
    large: new LargeCollections(problems),
    refillNotice,
    served: new ServedRecords(store),
    unreadable: new UnreadableRecords(store, problems),
    listings: new Listings(),
    scans: new SelectionScans(),
    open: new OpenResponses(),
    watch: () => [refillNotice.start()],
  };
}
