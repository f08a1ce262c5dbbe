/**
 * Removes undone content from a client's update before it is stored: content that the update both brings and lists as
 * deleted. An undo manager keeps such content in its Y.Doc, and readers would get it from the history.
 *
 * Content that a merge has hidden is not listed, and stays. If some of it is in a deleted container, the update also keeps
 * its shared types and the keys in them, from which the search for conflicts learns where that content was.
 */
import { addRanges } from "../encoding/delete-set.ts";
import type { DeleteSet } from "../encoding/delete-set.ts";
import { Ranges } from "../encoding/ranges.ts";
import { scanUpdate } from "../encoding/scan-update.ts";
import type { ScannedDeletes, ScannedUpdate } from "../encoding/scan-update.ts";
import { CONTENT_KIND, TYPE } from "../encoding/update-reader.ts";
import { ORPHANED, lastWhere, placeStructs } from "../structs/struct-places.ts";
import type { PlacedStructs } from "../structs/struct-places.ts";
import { stripListedDeletes } from "./strip-deleted.ts";

/**
 * Returns the same object if there is nothing to remove, without reading its structs. Splitting items can enlarge an
 * update, so this can throw YARROW_UPDATE_TOO_LARGE.
 */
export function stripUndone(update: ScannedUpdate): ScannedUpdate {
  if (update.sections.length === 0 || !update.deletes.some((listed) => hasContentOf(update, listed))) return update;
  const deletes = new Map<number, Ranges>();
  for (const { client, ranges } of [...update.deletes, ...update.implied])
    addRanges(deletes, client, Ranges.from(ranges));
  const deleteSet = update.bytes.subarray(update.deleteSetOffset);
  const placed = placeStructs(update, deletes);
  const stripped = hasUnlistedOrphan(placed, deletes)
    ? stripListedDeletes(update, deleteSet, withoutTypes(placed, deletes))
    : stripListedDeletes(update, deleteSet, deletes, placed);
  return scanUpdate(stripped);
}

function hasContentOf({ sections, implied }: ScannedUpdate, { client, ranges }: ScannedDeletes): boolean {
  const section = ofClient(sections, client);
  if (section === undefined || ranges.at(-1)! <= section.start) return false;
  const collected = ofClient(implied, client)?.ranges ?? [];
  let next = 0;
  for (let at = 0; at < ranges.length; at += 2) {
    const start = Math.max(ranges[at]!, section.start);
    const end = Math.min(ranges[at + 1]!, section.end);
    if (start >= end) continue;
    while (next < collected.length && collected[next + 1]! < end) next += 2;
    if (next === collected.length || collected[next]! > start) return true;
  }
  return false;
}

/** `parts` are in descending order of their clients. */
function ofClient<Part extends { readonly client: number }>(parts: readonly Part[], client: number): Part | undefined {
  const part = parts[lastWhere(0, parts.length, (index) => parts[index]!.client >= client)];
  return part?.client === client ? part : undefined;
}

function hasUnlistedOrphan({ update, firsts, clocks, places }: PlacedStructs, deletes: DeleteSet): boolean {
  return update.sections.some(({ client, structs }, section) => {
    const deleted = deletes.get(client) ?? Ranges.empty();
    const first = firsts[section]!;
    for (let index = first; index < first + structs; index++)
      if (places[index] === ORPHANED && !deleted.contains(clocks[index]!, clocks[index + 1]!)) return true;
    return false;
  });
}

function withoutTypes({ update, firsts, clocks, offsets }: PlacedStructs, deletes: DeleteSet): DeleteSet {
  const rest = new Map<number, Ranges>();
  for (const [section, { client, structs }] of update.sections.entries()) {
    const types: number[] = [];
    const first = firsts[section]!;
    for (let index = first; index < first + structs; index++)
      if ((update.bytes[offsets[index]!]! & CONTENT_KIND) === TYPE) types.push(clocks[index]!, clocks[index + 1]!);
    rest.set(client, Ranges.from(deletes.get(client)?.minus(Ranges.from(types)) ?? []));
  }
  return rest;
}
