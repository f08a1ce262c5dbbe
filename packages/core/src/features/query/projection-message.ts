/** Messages between the main thread and the projection thread. */
import type { ArrivalSequence, DocumentId } from "@yarrow/replica";
import type { NameScope } from "../../scopes/served-names.ts";
import type { Touch } from "./index-demand.ts";
import type { Demand, PrefixSequences } from "./pass-planner.ts";
import type { TextIndex, Unfilled } from "./text-indexes.ts";

export interface ProjectionSetup {
  readonly folder: string;
  /** Undefined: all names. */
  readonly scope: NameScope | undefined;
  /** The fields of records that have an index. */
  readonly indexes: readonly string[];
  /** The full-text indexes to fill. */
  readonly textIndexes: readonly TextIndex[];
  /**
   * Shared memory holding the id of the document being processed, or 0. It is still readable after the thread has died.
   */
  readonly working: Int32Array;
  readonly unreadable: readonly DocumentId[];
  /** The number of the last rebuild that an earlier thread has begun. */
  readonly build: number;
}

export type ProjectionCommand =
  /** Project the touched documents and the demanded changes. */
  | { readonly kind: "follow"; readonly touched: readonly Touch[]; readonly demand: Demand }
  /** Fill this full-text index too. */
  | { readonly kind: "fill"; readonly index: TextIndex }
  /** Rebuild the projection from the stored documents. */
  | { readonly kind: "rebuild"; readonly build: number; readonly scope: NameScope | undefined }
  /** Delete the damaged file. A `rebuild` follows. */
  | { readonly kind: "discard" }
  /** Catch up, then scrub removed content from the file. */
  | { readonly kind: "wipe" }
  /** Catch up, then return free space to the file system. */
  | { readonly kind: "shrink" }
  /** Finish the current pass, release memory, and start no pass until `resume`. */
  | { readonly kind: "pause" }
  | { readonly kind: "resume" };

export type ProjectionReport =
  /** Sent after each pass. `done` means that the demand is met, except for what is deferred. */
  | {
      readonly kind: "progress";
      /** The number of the last rebuild that the thread had begun before this pass. */
      readonly build: number;
      readonly sequence: ArrivalSequence;
      /** How far the awaited prefixes are projected. */
      readonly reached: PrefixSequences;
      /** The number of the last touch that this thread has projected. */
      readonly lastTouch: number;
      /** Whether changes were left until something needs them. */
      readonly isDeferring: boolean;
      readonly documents: number;
      readonly cacheMisses: number;
      readonly ms: number;
      /** The documents in which the pass found damage. */
      readonly damaged: readonly string[];
      /** The document id that the initial build has reached. Undefined once the projection is complete. */
      readonly sweptThrough: DocumentId | undefined;
      readonly unfilled: Unfilled;
      readonly lastDocument: DocumentId;
      readonly done: boolean;
    }
  | { readonly kind: "wiped" }
  /** `failure` says why free space remains. */
  | { readonly kind: "shrunk"; readonly failure: string | undefined }
  | { readonly kind: "paused" };

export type Progress = Extract<ProjectionReport, { readonly kind: "progress" }>;
