/** Decides which incarnations an erasure of a name covers, under that name and under the document's other names. */
import { isAlive, lastErasure } from "@yarrow/protocol";
import { endingMarks, endingOf } from "@yarrow/replica";
import type { Origin } from "@yarrow/replica";
import { NO_LINEAGE, erasedRecords, fenceOf, renamedRecords, sparedRecord } from "../../companions/records.ts";
import type { NamedIncarnation, RecordStore } from "../../companions/records.ts";
import type { Reach } from "../../documents/erasures.ts";
import { LineageReader, idOf } from "./destinations.ts";

/** The latest incarnations of a name whose concurrent renames an erasure undoes. Each needs one record. */
const INCARNATIONS_MAX = 100;

/**
 * A rename that this peer knows is left alone, so erasing an old name never erases the renamed document. Any other
 * rename was concurrent with the erasure, and loses. Files follow only a finished rename, so the erasure records the end
 * of each one that it spares, which may be on its way from another peer or may never come.
 */
export function reachOf(store: RecordStore, name: string): Reach {
  const row = store.readDocument(name);
  const current = row?.incarnation ?? 0;
  const reader = new LineageReader(store);
  const lineages = reader.lineagesOf(name);
  const fence = fenceOf(row);
  const incarnations = new Set(lineages.keys());
  const first = Math.max(lastErasure(current), current - 2 * INCARNATIONS_MAX);
  for (let incarnation = current; incarnation > first; incarnation--)
    if (isAlive(incarnation)) incarnations.add(incarnation);
  const own = [...incarnations].filter((one) => one <= current).map((incarnation) => ({ name, incarnation }));
  const ending = own.filter(({ incarnation }) => {
    const { to, erased } = lineages.get(incarnation) ?? NO_LINEAGE;
    return erased !== undefined || (to.length === 0 && endingOf(fence, incarnation) !== "renamed");
  });
  // Under a former name, only the erased document is meant, and not another one that a disconnected site had there.
  const covered = new Map<string, Set<Origin>>();
  const renamed = reader.sourcesOf(ending);
  for (const place of ending) {
    const { erasures } = reader.lineageOf(place);
    const origins = reader.isRenamed(place) ? erasures.flatMap((one) => one.origins) : reader.originsOf(place);
    for (const id of reader.sourcesOf([place]).map(idOf))
      covered.set(id, new Set([...(covered.get(id) ?? []), ...origins]));
  }
  const originsOf = (place: NamedIncarnation): Origin[] => [...(covered.get(idOf(place)) ?? reader.originsOf(place))];
  const earlier = renamed.filter((place) => place.name !== name).flatMap((place) => carriedBy(store, reader, place));
  const erased = [...renamed, ...earlier];
  const ids = new Set(erased.map(idOf));
  let lacksEvidence = false;
  const spared = (place: NamedIncarnation): NamedIncarnation[] => {
    const { begun, to, erased: reach } = reader.lineageOf(place);
    const targets = reach === "all" ? [] : [...begun, ...to].filter((target) => !ids.has(idOf(target)));
    const carries = targets.map((target) => reader.carriesErased(place, target, originsOf(place)));
    lacksEvidence ||= carries.includes(undefined);
    return targets.filter((_target, index) => carries[index]);
  };
  const destinations = [...own, ...erased]
    .sort((left, right) => right.incarnation - left.incarnation)
    .flatMap(spared)
    .map((target) => reader.destinationsOf(target));
  const living = destinations.flatMap(({ found }) => found);
  const unfinished = renamed.flatMap((place) => {
    const finished = reader.lineageOf(place).to.map(idOf);
    return spared(place).flatMap((target) => (finished.includes(idOf(target)) ? [] : { place, target }));
  });
  // Marks from before an erasure may have been imported, and then no new name will ever arrive.
  const unnamed = own
    .filter((place) => reader.lacksNewName(place) && reader.lineageOf(place).erased !== "all")
    .filter((place) => place.incarnation > lastErasure(current) || store.readDocument(sparedRecord(place)));
  return {
    records: [
      ...unnamed.map(sparedRecord),
      ...unfinished.flatMap(({ place, target }) => renamedRecords(place, target)),
      ...renamed.flatMap((place) =>
        erasedRecords(place, { reach: spared(place).length === 0 ? "all" : "only", origins: originsOf(place) }),
      ),
      ...earlier.flatMap((place) => erasedRecords(place, { reach: "only", origins: originsOf(place) })),
    ],
    // A peer that gets the erasure before those records must wait for them.
    marks: unfinished.flatMap(({ place }) =>
      place.name === name ? endingMarks(place.incarnation, "renamed", new Map()) : [],
    ),
    former: erased.filter((place) => place.name !== name),
    renamedTo: [...new Set(living.filter((place) => !ids.has(idOf(place))).map((place) => place.name))].sort(),
    isIncomplete:
      lacksEvidence ||
      unnamed.length > 0 ||
      destinations.some(({ isIncomplete, cycle }) => isIncomplete || cycle !== undefined),
  };
}

/** The deleted incarnations just before a renamed one. The rename took their versions along, so they are its past too. */
function carriedBy(
  store: RecordStore,
  reader: LineageReader,
  { name, incarnation }: NamedIncarnation,
): NamedIncarnation[] {
  const lineages = reader.lineagesOf(name);
  const fence = fenceOf(store.readDocument(name));
  const first = Math.max(lastErasure(incarnation), incarnation - 2 * INCARNATIONS_MAX);
  const carried: NamedIncarnation[] = [];
  for (let before = incarnation - 2; before > first; before -= 2) {
    if (lineages.get(before)?.to.length || endingOf(fence, before) === "renamed") break;
    carried.push({ name, incarnation: before });
  }
  return reader.sourcesOf(carried);
}
