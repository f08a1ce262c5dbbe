/** Saves a state of a deleted document as a version, if the deleting peer had not seen all of it. */
import { createHash } from "node:crypto";
import { toHex } from "@yarrow/protocol";
import { encodeCopy, seenMarks, wasSeen } from "@yarrow/replica";
import type { SeparatedState } from "@yarrow/replica";
import { VERSIONS_BYTES_MAX, VERSIONS_MAX } from "../base/limits.ts";
import { incarnationOf } from "../companions/read-stored.ts";
import { fenceOf, keptRecord, waitingRecord } from "../companions/records.ts";
import type { NamedIncarnation } from "../companions/records.ts";
import { encodeValue, versionNames, versionSizes } from "../companions/stored-version.ts";
import { wasOnlyLoaded } from "../documents/loaded-mark.ts";
import type { Planning } from "./planning.ts";
import { describeWaiting, unlessSeen } from "./waiting.ts";

const KEPT_LABEL = "Edits that the deletion had not seen";
const WAITING_LABEL = "Edits that the deletion had not seen, of which some wait for missing updates";

/** `force` keeps a state that was seen, too. */
export function keep({ store, plan }: Planning, last: SeparatedState, deleted: NamedIncarnation, force = false): void {
  const { name, incarnation } = deleted;
  const row = store.readDocument(name)!;
  const fence = fenceOf(row);
  const waiting = unlessSeen(last.waiting, fence, incarnation);
  const waits = waiting !== undefined;
  if (!force && !waits && wasSeen(fence, incarnation, last.clocks)) return;
  if (!force && !waits && wasOnlyLoaded(store, row, incarnation, last.clocks)) return;
  const fingerprint = toHex(last.fingerprint);
  const subject = `kept ${incarnation} ${fingerprint}${waits ? ` ${describeWaiting(waiting)}` : ""}`;
  const id = `v${createHash("sha256").update(subject).digest("hex").slice(0, 24)}`;
  const names = versionNames(name, incarnation, id);
  if (incarnationOf(store, names.state) > 0 && incarnationOf(store, names.description) > 0) {
    // The marks spare the peers that have a part of this state from keeping that part again. A version that waits sets
    // none, because it is removed once the marks cover it.
    if (!force && !waits)
      plan.writes.push({ name, incarnation: row.incarnation, fence: seenMarks(incarnation, last.clocks) });
    return;
  }
  const state = new Uint8Array(encodeCopy(last.parts, last.deleteSet, false));
  const bytes = state.length + (waiting?.length ?? 0);
  const sizes = [...versionSizes(store, name).values()];
  if (sizes.length >= VERSIONS_MAX || sizes.reduce((sum, size) => sum + size, bytes) > VERSIONS_BYTES_MAX) {
    plan.waits = true;
    plan.atRisk = `${JSON.stringify(name)} has reached the limit for versions; remove one to keep them`;
    return;
  }
  const label = waits ? WAITING_LABEL : KEPT_LABEL;
  const description = { label, by: undefined, atMs: Date.now(), fingerprint, bytes, incarnation, kept: true, waits };
  const records = [keptRecord(name, id), ...(waits ? [waitingRecord(deleted)] : [])];
  plan.writes.push(
    { name: names.state, incarnation: 1, update: encodeValue(state, waiting) },
    { name: names.description, incarnation: 1, update: encodeValue(description), records },
  );
  plan.atRisk = "they cannot be saved as a version";
}
