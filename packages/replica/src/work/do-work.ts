/** Runs a long job. It is a pure function and never throws, so it can run in a worker thread or in the simulator. */
import { YarrowError } from "@yarrow/protocol";
import type { CheckResult, Work, WorkResult } from "./work.ts";
import { absorbedByEmpty } from "../document/lattice/absorb.ts";
import { clusterIdOf } from "../document/names/keys.ts";
import { checkWhole, prepareSeed } from "../document/edits/seed.ts";
import { collectUpdates, compactUpdates } from "../document/updates/compact.ts";
import { contentDigest } from "../document/values/content-digest.ts";
import { convertFromV2 } from "../document/encoding/encoding-v2.ts";
import { findInvisible } from "../document/edits/invisible-content.ts";
import { encodeDifference, mergeUpdates } from "../document/updates/merge.ts";
import { scanUpdate } from "../document/encoding/scan-update.ts";
import { encodeStateVector } from "../document/encoding/state-vector.ts";
import { encodeWithoutDeleted } from "../document/updates/strip-deleted.ts";
import { MERGED_LIMITS, UPDATE_LIMITS } from "../document/encoding/update-limits.ts";
import { separateWaiting } from "../document/lattice/separate-waiting.ts";

export function doWork(job: Work): WorkResult {
  try {
    switch (job.kind) {
      case "encode": {
        const encode = job.stripDeleted === true ? encodeWithoutDeleted : encodeDifference;
        return { kind: "encode", update: encode(job.parts, job.stateVector, job.deleteSet) };
      }
      case "compact":
        return { kind: "compact", snapshot: compactUpdates(job.parts, job.deleteSet, job) };
      case "merge": {
        const update = job.keepDeleted === true ? mergeUpdates(job.parts) : collectUpdates(job.parts);
        return { kind: "merge", update, stateVector: encodeStateVector(reachedClocks(update)) };
      }
      case "digest":
        return {
          kind: "digest",
          digests: job.documents.map(({ parts, deleteSet }) => contentDigest(parts, deleteSet)),
        };
      case "survey":
        return { kind: "survey", ...findInvisible(job.parts, job.deleteSet) };
      case "convert":
        return { kind: "convert", update: convertFromV2(job.update) };
      case "seed":
        return { kind: "seed", prepared: prepareSeed(job.update) };
      case "check":
        return { kind: "check", separated: checkState(job.update) };
    }
  } catch (error) {
    const detail = error instanceof Error ? error.message : String(error);
    return error instanceof YarrowError ? { kind: "failed", detail, code: error.code } : { kind: "failed", detail };
  }
}

function checkState(state: Uint8Array): CheckResult["separated"] {
  if (absorbedByEmpty(scanUpdate(state, UPDATE_LIMITS)).isWhole) {
    checkWhole(state);
    return undefined;
  }
  // The cluster matters only for the fingerprint, which is not used.
  const { parts, waiting } = separateWaiting([state], clusterIdOf("any"));
  if (parts.length === 0)
    throw new YarrowError("YARROW_UPDATE_INVALID", "the update is not a whole document: it depends on other updates");
  const update = mergeUpdates(parts);
  checkWhole(update);
  return waiting && { update, waiting };
}

function reachedClocks(update: Uint8Array): Map<number, number> {
  return new Map(scanUpdate(update, MERGED_LIMITS).sections.map(({ client, end }) => [client, end]));
}
