/**
 * The marks that say that the cluster has a login, or validation rules. A new folder gets the cluster's documents, so it
 * must also learn what protects them. Every peer reports its marks among its features.
 */
import { FEATURE_LOGIN, FEATURE_RULES } from "@yarrow/protocol";

export const MARK_BITS = FEATURE_LOGIN | FEATURE_RULES;

export interface ClusterMarks {
  /** The feature bits of this folder's marks. */
  readonly features: number;
  /** Takes a configured peer's marks. It is called during a step, and must store them before any later content. */
  learn(features: number): void;
}
