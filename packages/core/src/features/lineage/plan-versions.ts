/**
 * Moves versions to a renamed document's new names, and applies removals that were made under its former names.
 *
 * A moved companion gets the incarnation of the document that holds it. A version that returns to a name therefore wins
 * over the deletion with which it left that name, in whichever order peers learn of the two.
 */
import { deletionOf, ERASURE_STEP, isAlive, lastEnded, lastErasure } from "@yarrow/protocol";
import type { Incarnation } from "@yarrow/protocol";
import { documentKey, originsOf } from "@yarrow/replica";
import type { Store } from "@yarrow/replica";
import { incarnationOf } from "../../documents/reader.ts";
import { fenceOf, keptRecord, readLineage, wasEverRemoved } from "../../companions/records.ts";
import type { NamedIncarnation } from "../../companions/records.ts";
import { REMOVED_MARK, encodeValue, holderOf, movedMark, readDescription } from "../../companions/stored-version.ts";
import { scopeOf, versionNames } from "../../companions/stored-version.ts";
import type { Description } from "../../companions/stored-version.ts";
import type { StateWrite } from "../../documents/writer.ts";
import { removalOf } from "../versions/index.ts";
import { idOf } from "./destinations.ts";
import type { Destination, Destinations, LineageReader } from "./destinations.ts";
import { identityOf, readLast } from "./held-versions.ts";
import type { HeldVersion } from "./held-versions.ts";
import { overlap } from "./identity.ts";
import { isFull } from "./planning.ts";
import type { Planning } from "./planning.ts";

export function planVersions(planning: Planning, versions: readonly HeldVersion[]): void {
  const { store, row, lineages, plan } = planning;
  const isRemoved = removalsUpstream(planning);
  for (const version of versions) {
    if (!version.isWanted || isFull(plan)) continue;
    const { id, holder, carrier, about } = version;
    if (isAlive(about.incarnation) && isRemoved({ name: row.name, incarnation: holder }, id))
      plan.writes.push(...removalOf(store, row.name, id));
    else if (carrier !== undefined) move(planning, version, carrier, isRemoved);
  }
  for (const { to } of lineages.values()) plan.next.push(...to.map(({ name }) => name));
}

/** The writes that give one version to the target of a rename before its source ends, so that it waits for `copies`. */
export function planEarlyCopy(
  store: Store,
  name: string,
  id: string,
  carrier: Incarnation,
  target: NamedIncarnation,
): StateWrite[] {
  const description = readDescription(store, name, id);
  const state = store.readDocument(versionNames(name, carrier, id).state);
  const update = state && isAlive(state.incarnation) ? readLast(store, state) : undefined;
  if (description === undefined || update === undefined || holderOf(description) > carrier) return [];
  if (isStored(store, target, id) || isLeftBehind(store, name, holderOf(description), carrier)) return [];
  const origins = originsOf(fenceOf(store.readDocument(target.name)), target.incarnation);
  // No user has chosen to save kept edits, so those of another document must not move to other readers.
  if (description.kept && !overlap(description.origins ?? [], origins)) return [];
  // The version of a deleted predecessor now belongs to the renamed document, and follows it from here.
  return copyOf(name, { id, description: { ...description, origins }, carrier }, update, target);
}

/** A version that an earlier rename of the name did not take along belongs to another document. */
function isLeftBehind(store: Store, name: string, holder: Incarnation, carrier: Incarnation): boolean {
  if (holder === carrier) return false;
  return [...readLineage(store, name)].some(([one, { to }]) => one >= holder && one < carrier && to.length > 0);
}

const NOWHERE: Destinations = { found: [], isIncomplete: false, cycle: undefined };

type Carried = Pick<HeldVersion, "id" | "description" | "carrier">;

/** The scope of a version's authors once its carrier has been renamed to `target`; see `Attribution.scope`. */
export function carriedScope(name: string, { description, carrier }: Carried, target: NamedIncarnation): string {
  if (description.incarnation === carrier) return String(target.incarnation);
  return description.scope ?? `${documentKey(name)}.${scopeOf(description)}`;
}

export function carriedDescription(name: string, version: Carried, target: NamedIncarnation): Description {
  const { description, carrier } = version;
  // A version from before a deletion shares no items with the document, so it gets an incarnation before all others.
  return description.incarnation === carrier
    ? { ...description, incarnation: target.incarnation, holder: undefined }
    : { ...description, incarnation: 0, holder: target.incarnation, scope: carriedScope(name, version, target) };
}

type IsRemoved = (place: NamedIncarnation, id: string) => boolean;

function removalsUpstream({ store, reader }: Planning): IsRemoved {
  const sources = new Map<string, NamedIncarnation[]>();
  return (place, id) => {
    // The search below takes longer with every rename, so it runs only for the rare version that it can find.
    if (!wasEverRemoved(store, id)) return false;
    const key = idOf(place);
    const abouts = sources
      .getOrInsertComputed(key, () => formerHolders(reader, place))
      .map(({ name, incarnation }) => versionNames(name, incarnation, id).description);
    return [...new Set(abouts)].some((about) => fenceOf(store.readDocument(about)).has(REMOVED_MARK));
  };
}

/** A rename also takes along the versions of the deleted documents that had its name, which may have been renamed too. */
function formerHolders(reader: LineageReader, start: NamedIncarnation): NamedIncarnation[] {
  const visited = new Map([[idOf(start), start]]);
  for (const place of visited.values()) {
    const before = { name: place.name, incarnation: lastEnded(place.incarnation) };
    const isCarried = before.incarnation > lastErasure(place.incarnation) && !reader.isRenamed(before);
    for (const one of [...reader.lineageOf(place).from, ...(isCarried ? [before] : [])]) visited.set(idOf(one), one);
  }
  return [...visited.values()];
}

function move(planning: Planning, version: HeldVersion, carrier: number, isRemoved: IsRemoved): void {
  const { store, plan } = planning;
  const { id, about, state } = version;
  const { found, isIncomplete, cycle } = destinationsOf(planning, version, carrier);
  const lacking = found.filter((target) => !isStored(store, target, id) && !isRemoved(target, id));
  if (isIncomplete || cycle !== undefined) plan.waits = true;
  else if (lacking.length === 0 && !found.some((target) => leadsBack(planning, carrier, target))) {
    for (const old of [about, state]) {
      if (old === undefined || !isAlive(old.incarnation) || found.length === 0) continue;
      const incarnation = deletionOf(old.incarnation);
      if (old.incarnation <= carrier % ERASURE_STEP)
        plan.writes.push({ name: old.name, incarnation, fence: [movedMark(incarnation)] });
    }
  }
  const update = lacking.length === 0 || state === undefined ? undefined : readLast(store, state);
  if (update === undefined) return;
  for (const target of lacking) plan.writes.push(...copyOf(planning.row.name, version, update, target));
}

/**
 * Whether the copy at a destination is this one, or may be removed in favour of this one. Sites that reuse names can
 * rename a document to an incarnation that is already deleted, and the next rename of that name takes its versions along.
 */
function leadsBack({ reader, row }: Planning, carrier: Incarnation, target: Destination): boolean {
  if (target.name === row.name) return true;
  if (target.isAlive) return false;
  return [...reader.lineagesOf(target.name).keys()]
    .filter((incarnation) => incarnation > target.incarnation)
    .flatMap((incarnation) => reader.targetsOf({ name: target.name, incarnation }))
    .some(({ name, incarnation }) => name === row.name && incarnation <= carrier);
}

/** The renames of the version's own document apply to it, and so do those that have already taken it along. */
function destinationsOf(planning: Planning, version: HeldVersion, carrier: Incarnation): Destinations {
  const { store, reader, row } = planning;
  const place = { name: row.name, incarnation: carrier };
  const identity = identityOf(planning, version);
  const own = identity && reader.following(identity);
  if (own?.lineageOf(place).erased !== undefined) return NOWHERE;
  const { found, ...rest } = own?.destinationsOf(place) ?? NOWHERE;
  const renamed = found.filter((target) => idOf(target) !== idOf(place));
  const holding = reader.lineageOf(place).to.filter((target) => isStored(store, target, version.id));
  return { ...rest, found: [...renamed, ...holding.map((target) => ({ ...target, isAlive: true }))] };
}

/** Also true if the version has since been removed there, or has moved on. */
function isStored(store: Store, { name, incarnation }: NamedIncarnation, id: string): boolean {
  const { state, description } = versionNames(name, incarnation, id);
  return Math.min(incarnationOf(store, state), incarnationOf(store, description)) >= incarnation % ERASURE_STEP;
}

function copyOf(name: string, version: Carried, update: Uint8Array, target: NamedIncarnation): StateWrite[] {
  const { id, description } = version;
  const names = versionNames(target.name, target.incarnation, id);
  const incarnation = target.incarnation % ERASURE_STEP;
  const carried = carriedDescription(name, version, target);
  const records = description.kept ? [keptRecord(target.name, id)] : [];
  return [
    { name: names.state, incarnation, update },
    { name: names.description, incarnation, update: encodeValue(carried), records },
  ];
}
