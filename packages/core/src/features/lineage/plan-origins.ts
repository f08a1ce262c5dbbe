/**
 * Joins the copies of a document that disconnected sites have each loaded from the application. Each load leaves its own
 * origin. If only one site has renamed its copy, the new name gets the other origin too, as if the copies had merged
 * before the rename. Edits, versions, files and later erasures then follow by the usual rules.
 */
import { isFenceFull, loadedWritersTest, originMark } from "@yarrow/replica";
import type { Origin } from "@yarrow/replica";
import { renamedRecords } from "../../companions/records.ts";
import type { NamedIncarnation } from "../../companions/records.ts";
import type { StateWrite } from "../../documents/writer.ts";
import type { LineageReader } from "./destinations.ts";

/** `origins` are those of this peer's own last state, because only a peer that has it knows that it was not renamed. */
export function joinLoadedCopies(
  reader: LineageReader,
  source: NamedIncarnation,
  origins: readonly Origin[],
): StateWrite[] {
  const { to, erased, isIncomplete } = reader.lineageOf(source);
  const [first] = to;
  if (first === undefined || to.length > 1 || erased !== undefined || isIncomplete) return [];
  const isLoaded = (origin: Origin): boolean =>
    loadedWritersTest(reader.stateOf(source.name).fence, [origin]) !== undefined;
  const renamed = reader.originsOf(first).filter(isLoaded);
  const loaded = origins.filter(isLoaded);
  const targets = renamed.flatMap((origin) => reader.following({ origins: [origin] }).targetsOf(first));
  return targets.flatMap((target) => {
    const { current, fence } = reader.stateOf(target.name);
    const known = reader.originsOf(target);
    const missing = loaded.filter((origin) => !known.includes(origin));
    // A rename by an earlier release has no origins, and needs none.
    if (missing.length === 0 || known.length === 0 || isFenceFull(fence)) return [];
    const marks = missing.map((origin) => originMark(target.incarnation, origin));
    // The replica accepts origins only together with the records of a rename.
    return { name: target.name, incarnation: current, fence: marks, records: renamedRecords(source, first) };
  });
}
