/** Chooses the versions that give way to a new one at the limits. */
import { YarrowError } from "@yarrow/protocol";
import type { Store } from "@yarrow/replica";
import { VERSIONS_BYTES_MAX, VERSIONS_MAX } from "../../base/limits.ts";
import { readDescription } from "../../companions/stored-version.ts";
import { unlessDamaged } from "../../documents/reader.ts";

/**
 * `sizes` has the document's versions by id, with the new ones. Returns the oldest expendable versions without which the
 * rest fits. Errors: YARROW_VERSION_LIMIT if it would not fit even then.
 */
export function versionsToDrop(store: Store, name: string, sizes: ReadonlyMap<string, number>): string[] {
  const left = new Map(sizes);
  if (exceededLimit(left) === undefined) return [];
  const expendable = [...sizes.keys()].flatMap((id) => {
    const description = unlessDamaged(() => readDescription(store, name, id));
    return description?.expendable === true ? { id, atMs: description.atMs } : [];
  });
  const dropped: string[] = [];
  for (const { id } of expendable.sort((one, other) => one.atMs - other.atMs)) {
    dropped.push(id);
    left.delete(id);
    if (exceededLimit(left) === undefined) return dropped;
  }
  throw new YarrowError("YARROW_VERSION_LIMIT", `${name} has reached the limit of ${exceededLimit(left)}`, {
    hint: "Remove versions that you no longer need.",
  });
}

function exceededLimit(sizes: ReadonlyMap<string, number>): string | undefined {
  if (sizes.size > VERSIONS_MAX) return `${VERSIONS_MAX} versions`;
  const total = [...sizes.values()].reduce((sum, size) => sum + size, 0);
  return total > VERSIONS_BYTES_MAX ? `${VERSIONS_BYTES_MAX} bytes of versions` : undefined;
}
