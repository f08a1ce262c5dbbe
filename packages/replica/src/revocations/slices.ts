/**
 * The messages that carry revocations. Each holds a small update that the receiver stores by itself, so a slow line
 * keeps its progress when it drops.
 */
import type { Broadcast, DocumentDifference, Documents, ProcessId } from "@yarrow/protocol";
import { EXPRESS_ROUND } from "@yarrow/protocol";
import type { StagedChange } from "../catalog/staged-change.ts";
import { divideUpdate } from "../document/updates/update-parts.ts";

/** With its headers, a slice can pass between the fragments of a large transfer. It takes 7 s at 2.4 kbit/s. */
const SLICE_BYTES = 2 * 1024;

/** A committed change, as broadcasts outside any tree. */
export function sliceChange(change: StagedChange, origin: ProcessId, nextSequence: () => number): Broadcast[] {
  const { name, incarnation } = change.entry;
  const hasNewFence = change.moved || change.fenceGrew;
  const groups = change.segments.flatMap(({ principal, update: whole }) =>
    slice(whole).map((update) => [{ principal, update }]),
  );
  if (groups.length === 0 && hasNewFence) groups.push([]);
  return groups.map((segments, index) => ({
    type: "broadcast",
    origin,
    sequence: nextSequence(),
    name,
    incarnation,
    fence: hasNewFence && index === 0 ? [...change.entry.fence] : [],
    segments,
    ageMs: 0,
    ordinal: 0,
  }));
}

/** A difference, as messages outside any round. */
export function sliceDifference({ name, incarnation, fence, update: whole }: DocumentDifference): Documents[] {
  return slice(whole).map((update, index) => ({
    type: "documents",
    round: EXPRESS_ROUND,
    reply: false,
    documents: [{ name, incarnation, fence: index === 0 ? fence : [], update, summary: undefined }],
    omitted: [],
  }));
}

function slice(update: Uint8Array): Uint8Array[] {
  return update.length <= SLICE_BYTES ? [update] : divideUpdate(update, SLICE_BYTES);
}
