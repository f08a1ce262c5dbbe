/** Records what a write with a base hides. Its update names that content as deleted, so no search would find it. */
import type { HiddenByWrite } from "@yarrow/content/conflicts";
import { describeField } from "@yarrow/content/conflicts";
import { YarrowError } from "@yarrow/protocol";
import type { LogSegment, Store } from "@yarrow/replica";
import type { NamedIncarnation } from "../../companions/records.ts";
import type { StateWrite } from "../../documents/writer.ts";
import { readRecorded } from "./open-conflicts.ts";
import { readWholeLog } from "./read-log.ts";
import { record } from "./record.ts";
import type { Rules } from "./record.ts";
import { describe } from "./search.ts";

/** `segments` are those that the write will add to the log. Errors: YARROW_PEER_BUSY, YARROW_VERSION_LIMIT. */
export function recordWrite(
  store: Store,
  place: NamedIncarnation,
  segments: readonly LogSegment[],
  { hidden, overwritten }: HiddenByWrite,
  rules: Rules,
): StateWrite[] {
  const atMs = Date.now();
  const own = { name: place.name, sequence: store.lastSequence() + 1, arrivedMs: atMs, isLive: false, segments };
  const { replay, findings, replaced } = describe([...readWholeLog(store, place), own], hidden, atMs, rules.schema);
  const { doc, arrivals } = replay;
  for (const lost of overwritten) {
    const user = lost.isRemoved ? arrivals.deleterOf(lost.id) : arrivals.userOf(lost.id);
    findings.push(describeField(doc, lost, user, atMs));
  }
  const { writes, waitMs } = record(store, place, readRecorded(store, place.name), { findings, replaced }, rules);
  if (waitMs === undefined) return writes;
  throw new YarrowError(
    "YARROW_PEER_BUSY",
    `the write would cause a conflict, and ${place.name} has reached the limit for them`,
    {
      hint: "Read the document again and repeat the write, or resolve some conflicts.",
    },
  );
}
