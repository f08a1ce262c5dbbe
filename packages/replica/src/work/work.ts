/**
 * Types of the background jobs that could block the event loop for too long. Each is a pure function of its input, so
 * the peer runs it in a worker thread and the simulator runs it inline. `doWork` in `do-work.ts` implements them.
 */
import type { YarrowErrorCode } from "@yarrow/protocol";
import type { InvisibleContent } from "../document/edits/invisible-content.ts";

export type Work = EncodeWork | CompactWork | MergeWork | DigestWork | ConvertWork | SeedWork | CheckWork | SurveyWork;
export type WorkResult =
  | EncodeResult
  | CompactResult
  | MergeResult
  | DigestResult
  | ConvertResult
  | SeedResult
  | CheckResult
  | SurveyResult
  | WorkFailed;

/** Merge stored updates and encode what a state vector lacks. */
export interface EncodeWork {
  readonly kind: "encode";
  /** Yjs updates, encoding V1, oldest first. */
  readonly parts: readonly Uint8Array[];
  /** The requester's encoded state vector. */
  readonly stateVector: Uint8Array;
  /** The delete set of the answer, encoded as in a Yjs update V1; it comes from the lattice, not from the parts. */
  readonly deleteSet: Uint8Array;
  /** Leaves out deleted content. Set for readers, but not for other peers, which need it for their history. */
  readonly stripDeleted?: boolean;
}

export interface EncodeResult {
  readonly kind: "encode";
  readonly update: Uint8Array;
}

/** Merge stored updates into one snapshot. */
export interface CompactWork {
  readonly kind: "compact";
  readonly parts: readonly Uint8Array[];
  readonly deleteSet: Uint8Array;
  /** Keeps deleted content. */
  readonly keepDeleted?: boolean;
}

export interface CompactResult {
  readonly kind: "compact";
  readonly snapshot: Uint8Array;
}

/** Merge stored updates into a base snapshot for the history. Content that later updates delete is kept. */
export interface MergeWork {
  readonly kind: "merge";
  readonly parts: readonly Uint8Array[];
  /** Also keeps the content that these updates themselves delete. */
  readonly keepDeleted?: boolean;
}

export interface MergeResult {
  readonly kind: "merge";
  readonly update: Uint8Array;
  /** Encoded state vector of the update. */
  readonly stateVector: Uint8Array;
}

/** Hash the content of documents for deep verification. */
export interface DigestWork {
  readonly kind: "digest";
  readonly documents: readonly { readonly parts: readonly Uint8Array[]; readonly deleteSet: Uint8Array }[];
}

export interface DigestResult {
  readonly kind: "digest";
  /** 64 hex digits each; "" where the content could not be read. */
  readonly digests: readonly string[];
}

/** Find the content of a document that can be deleted without a visible effect. */
interface SurveyWork {
  readonly kind: "survey";
  readonly parts: readonly Uint8Array[];
  readonly deleteSet: Uint8Array;
}

interface SurveyResult extends InvisibleContent {
  readonly kind: "survey";
}

/** Rewrite an update of encoding V2 as V1. */
export interface ConvertWork {
  readonly kind: "convert";
  readonly update: Uint8Array;
}

export interface ConvertResult {
  readonly kind: "convert";
  readonly update: Uint8Array;
}

/** Normalize a document for seeding. See `seed.ts`. */
export interface SeedWork {
  readonly kind: "seed";
  /** A whole document, encoding V1. */
  readonly update: Uint8Array;
}

export interface SeedResult {
  readonly kind: "seed";
  /** Undefined when the document is empty. */
  readonly prepared: Uint8Array | undefined;
}

/** Separate a stored state from the updates in it whose dependencies are missing. Fail unless the rest is readable. */
export interface CheckWork {
  readonly kind: "check";
  /** Encoding V1. */
  readonly update: Uint8Array;
}

export interface CheckResult {
  readonly kind: "check";
  /** Undefined if the update is a whole document. */
  readonly separated: { readonly update: Uint8Array; readonly waiting: Uint8Array } | undefined;
}

export interface WorkFailed {
  readonly kind: "failed";
  readonly detail: string;
  /** Set if the job failed with a YarrowError. */
  readonly code?: YarrowErrorCode;
}
