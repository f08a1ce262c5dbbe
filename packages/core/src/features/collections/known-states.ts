/**
 * Tells which part of a large record a device has, so that only the rest travels.
 *
 * A device can always say so with a state vector and a delete set, but those grow with the record's past. The peer
 * therefore remembers them for the digests that it has recently served. Forgetting one only costs a longer exchange.
 */
import type { Known } from "@yarrow/client/wire";
import { YarrowError } from "@yarrow/protocol";
import { MERGED_LIMITS, Ranges, contributionOf, decodeStateVector, encodeDeleteSet } from "@yarrow/replica";
import { encodeDifference, encodeStateVector, scanUpdate } from "@yarrow/replica";
import type { Cache } from "../../base/caches/cache.ts";
import type { SpaceCaches } from "../../base/caches/space-caches.ts";

/** A state's clocks, and the deletions that its delete set lists. */
export interface Extent {
  readonly clocks: ReadonlyMap<number, number>;
  readonly deletes: ReadonlyMap<number, Ranges>;
}

/** The memory of a cache entry besides its text. */
const ENTRY_BYTES = 256;

export function rememberServed(caches: SpaceCaches, name: string, digest: string, { clocks, deletes }: Extent): void {
  const extent = {
    vector: encodeStateVector(clocks).toBase64(),
    deletes: Buffer.concat([Uint8Array.of(0), encodeDeleteSet(deletes)]).toBase64(),
  };
  servedIn(caches).set(
    `${digest} ${name}`,
    extent,
    ENTRY_BYTES + name.length + extent.vector.length + extent.deletes.length,
  );
}

/** Undefined if the device's state is unknown here, or is described wrongly. */
export function extentOfKnown(caches: SpaceCaches, name: string, known: Known | undefined): Extent | undefined {
  const extent = known && (servedIn(caches).get(`${known.digest} ${name}`) ?? known.extent);
  if (extent === undefined) return undefined;
  try {
    const { deletes } = extentOf(fromBase64(extent.deletes));
    return { clocks: decodeStateVector(fromBase64(extent.vector)), deletes };
  } catch {
    return undefined;
  }
}

/** A served state also lacks the content that a merge has hidden, but no user has deleted that. */
export function extentOf(state: Uint8Array): Extent {
  return contributionOf({ ...scanUpdate(state, MERGED_LIMITS), implied: [] });
}

export function covers(whole: Extent, part: Extent): boolean {
  return (
    [...part.clocks].every(([client, clock]) => clock <= (whole.clocks.get(client) ?? 0)) &&
    [...part.deletes].every(([client, ranges]) => whole.deletes.get(client)?.containsAll(ranges))
  );
}

/** The structs of `state`, and those of `deletes`, that `known` lacks. */
export function differenceFrom(known: Extent, state: Uint8Array, deletes: Extent["deletes"]): Uint8Array {
  const added = new Map<number, Ranges>();
  for (const [client, ranges] of deletes) {
    const rest = ranges.minus(known.deletes.get(client) ?? Ranges.empty());
    if (rest.length > 0) added.set(client, Ranges.from(rest));
  }
  return encodeDifference([state], encodeStateVector(known.clocks), encodeDeleteSet(added));
}

/** Errors: YARROW_UPDATE_INVALID. */
export function fromBase64(text: string): Uint8Array {
  try {
    return Uint8Array.fromBase64(text);
  } catch (cause) {
    throw new YarrowError("YARROW_UPDATE_INVALID", "malformed update: it must be Base64 text", { cause });
  }
}

function servedIn(caches: SpaceCaches): Cache<string, NonNullable<Known["extent"]>> {
  return caches.of("known-states");
}
