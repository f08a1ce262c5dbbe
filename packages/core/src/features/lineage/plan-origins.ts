/**
 * Joins the copies of a document that has begun at two disconnected sites, each of which has given it an origin. If only
 * one site has renamed its copy, the new name gets the other origin too, as if the copies had merged before the rename.
 * Edits, versions, files and later erasures then follow by the usual rules.
 */
import { isFenceFull, loadedWritersTest, originMark, ownOrigin, templateMarks } from "@yarrow/replica";
import type { Origin } from "@yarrow/replica";
import { renamedRecords } from "../../companions/records.ts";
import type { NamedIncarnation } from "../../companions/records.ts";
import type { StateWrite } from "../../documents/writer.ts";
import type { LineageReader } from "./destinations.ts";

interface LastState extends NamedIncarnation {
  readonly origins: readonly Origin[];
  readonly clocks: ReadonlyMap<number, number>;
}

/** `last` is this peer's own last state, because only a peer that has it knows that it was not renamed. */
export function joinCopies(reader: LineageReader, last: LastState): StateWrite[] {
  const source = { name: last.name, incarnation: last.incarnation };
  const { to, erased, isIncomplete } = reader.lineageOf(source);
  const [first] = to;
  if (first === undefined || to.length > 1 || erased !== undefined || isIncomplete) return [];
  const copies = hasOneCreator(reader, last) ? reader.originsOf(source) : loadedOrigins(reader, source, first);
  const renamed = reader.originsOf(first).filter((origin) => copies.includes(origin));
  const own = last.origins.filter((origin) => copies.includes(origin));
  const targets = renamed.flatMap((origin) => reader.following({ origins: [origin] }).targetsOf(first));
  return targets.flatMap((target) => {
    const { current, fence } = reader.stateOf(target.name);
    const known = reader.originsOf(target);
    const missing = own.filter((origin) => !known.includes(origin));
    // A rename that has recorded no origins needs none.
    if (missing.length === 0 || known.length === 0 || isFenceFull(fence)) return [];
    const marks = missing.map((origin) => originMark(target.incarnation, origin));
    // The replica accepts origins only together with the records of a rename.
    return { name: target.name, incarnation: current, fence: marks, records: renamedRecords(source, first) };
  });
}

/** The origins of the copies that were loaded from the application under this name. */
function loadedOrigins(reader: LineageReader, source: NamedIncarnation, target: NamedIncarnation): Origin[] {
  const { fence } = reader.stateOf(source.name);
  const all = [...reader.originsOf(source), ...reader.originsOf(target)];
  return all.filter((origin) => loadedWritersTest(fence, [origin]) !== undefined);
}

/**
 * Whether a client has created the document at one site, and another session has brought that client's edits to the other,
 * as a record's open document does. The second site has taken them for a template, but a creator's id is not a template's.
 *
 * The marks do not say which creation has brought a writer, so a third origin leaves that in doubt. A document that was
 * renamed to this place may have been a template under its former name.
 */
function hasOneCreator(reader: LineageReader, last: LastState): boolean {
  const origins = reader.originsOf(last);
  if (origins.length !== 2 || reader.lineageOf(last).from.length > 0) return false;
  const { fence } = reader.stateOf(last.name);
  const wasBrought = (client: number): boolean => fence.has(templateMarks(last.incarnation, [client])[0]!);
  return [...last.clocks.keys()].some((client) => origins.includes(ownOrigin(client)) && wasBrought(client));
}
