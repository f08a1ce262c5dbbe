/**
 * Finds the ended incarnation from which a client's copy stems. The fence is one set for all incarnations of a name, but
 * the marks in it say which writers each deletion or rename had seen.
 */
import { isAlive, lastErasure } from "@yarrow/protocol";
import type { Incarnation } from "@yarrow/protocol";
import { endingOf, readAllSeen, readSeen, templateMarks, withoutContainers } from "@yarrow/replica";
import type { Origin, Store } from "@yarrow/replica";
import { fenceOf } from "../../companions/records.ts";
import type { NamedIncarnation } from "../../companions/records.ts";
import { LineageReader, idOf } from "./destinations.ts";
import type { Destinations } from "./destinations.ts";
import { narrow } from "./identity.ts";

/** The latest ended incarnations of a name with which a copy is compared. */
const INCARNATIONS_MAX = 1_000;
/** An origin that no rename has taken along, so a copy with it stays under its name. */
const NO_ORIGIN: Origin = 0;

export interface Match extends NamedIncarnation {
  readonly origins: readonly Origin[];
  readonly destinations: Destinations;
  /** The document was erased under all its names. */
  readonly isErased: boolean;
  /** Its history under this name was erased, although it may live on under another. */
  readonly isPurged: boolean;
  /** The copy's writers that the end of this incarnation had seen. */
  readonly writers: readonly number[];
  /** Those writers may all belong to a template. */
  readonly isTemplateOnly: boolean;
}

/** The incarnations that have ended since the last erasure of the name, latest first. */
export function endedIncarnations(current: Incarnation): Incarnation[] {
  const last = current - (isAlive(current) ? 2 : 1);
  const count = Math.min(Math.ceil((last - lastErasure(current)) / 2), INCARNATIONS_MAX);
  return Array.from({ length: Math.max(count, 0) }, (_, index) => last - 2 * index);
}

/** An erasure of a name spares the documents that had been renamed away from it. Latest first. */
export function renamedBeforeErasure(reader: LineageReader, name: string, current: Incarnation): Incarnation[] {
  return reader
    .renamedIncarnations(name)
    .filter((one) => one < lastErasure(current))
    .slice(-INCARNATIONS_MAX)
    .reverse();
}

/** The state vector that the end of an incarnation had seen. */
export function seenClocks(fence: ReadonlySet<number>, incarnation: Incarnation): Map<number, number> {
  const seenClock = readSeen(fence, incarnation);
  const clocks = [...fence].map((client): [number, number] => [client, seenClock(client)]);
  return new Map(clocks.filter(([, clock]) => clock > 0));
}

/**
 * `clocks` is the copy's state vector, if it is known. The result is `ambiguous` if the writers fit documents that ended
 * differently, as those of a template do, and `unknown` if the marks do not tell, as when the fence has none.
 * `wasSynced` says that the copy came from a peer, so that even a template's writers show where it belongs.
 */
export function matchCopy(
  store: Store,
  name: string,
  clients: readonly number[],
  clocks?: ReadonlyMap<number, number>,
  wasSynced = false,
): Match | "erased" | "ambiguous" | "unknown" {
  const row = store.readDocument(name);
  const [fence, current, reader] = [fenceOf(row), row?.incarnation ?? 0, new LineageReader(store)];
  const ended = endedIncarnations(current);
  const describe = (incarnation: Incarnation, writers: readonly number[]): Match => {
    const place = { name, incarnation };
    const isTemplateOnly = !wasSynced && areTemplate(fence, incarnation, writers);
    // A lookup has no clocks and moves no content, so a page that has only the template may follow the rename.
    const origins = clocks !== undefined && isTemplateOnly ? [NO_ORIGIN] : narrow(reader.originsOf(place), clients);
    const own = reader.following({ origins, clocks });
    const destinations = own.destinationsOf(place);
    const isErased = destinations.found.length === 0 && !destinations.isIncomplete && !destinations.cycle;
    const isPurged = incarnation < lastErasure(current) || own.lineageOf(place).erased !== undefined;
    return { ...place, origins, destinations, writers, isTemplateOnly, isErased, isPurged };
  };
  const [fenced, seenClock] = [clients.filter((client) => fence.has(client)), readAllSeen(fence)];
  const matches = [...ended, ...renamedBeforeErasure(reader, name, current)].flatMap((incarnation) => {
    const writers = fenced.filter((client) => seenClock(incarnation, client) > 0);
    return writers.length === 0 ? [] : describe(incarnation, writers);
  });
  const [best] = matches.toSorted((left, right) => right.writers.length - left.writers.length);
  // An erasure leaves writers in the fence, but no marks.
  const unmarked = ended.filter((one) => endingOf(fence, one) === undefined).map((one) => describe(one, []));
  const hasErasure = lastErasure(current) > 0 || unmarked.some(({ isErased }) => isErased);
  const explained = new Set(best?.writers);
  const mayBeErased = hasErasure && fenced.some((client) => !explained.has(client));
  if (best === undefined) return mayBeErased && unmarked.every(({ isErased }) => isErased) ? "erased" : "unknown";
  const isOutranked = ({ writers }: Match): boolean =>
    writers.length < explained.size && writers.every((client) => explained.has(client));
  const rivals = matches.filter((other) => !isOutranked(other));
  // Their fates cannot be compared until all are known.
  const unfinished = rivals.find(({ destinations }) => destinations.isIncomplete);
  if (unfinished !== undefined) return unfinished;
  if (rivals.some((other) => fateOf(other) !== fateOf(best))) return "ambiguous";
  return mayBeErased ? "unknown" : best;
}

/**
 * Sharing only such writers shows no common history: client id 0, under which applications commonly write templates,
 * containers, and those that the document's creator brought along.
 */
function areTemplate(fence: ReadonlySet<number>, incarnation: Incarnation, writers: readonly number[]): boolean {
  const isTemplate = (client: number): boolean => client === 0 || fence.has(templateMarks(incarnation, [client])[0]!);
  return writers.length > 0 && withoutContainers(writers).every(isTemplate);
}

/** Equal for incarnations whose edits belong in the same place. */
function fateOf({ isErased, destinations }: Match): string {
  const places = destinations.found.map((place) => (place.isAlive ? idOf(place) : `deleted ${place.name}`));
  return JSON.stringify([isErased, places.sort()]);
}
