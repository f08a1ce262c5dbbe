/**
 * Lets devices refill a peer that has lost its disk. Such a peer creates a new cluster, unless its settings name one.
 *
 * A cluster otherwise takes no content of another, because a recovery may have removed that on purpose. It does if this
 * peer has created it in an empty folder, and it has nothing under the prefix when the first such write arrives. From then
 * on, it takes that cluster's content under the prefix as its own, so that further devices add what they have.
 */
import { DIGEST_LENGTH, REFILLS_MAX } from "@yarrow/client/wire";
import type { PullLine, Write } from "@yarrow/client/wire";
import { listVisible } from "@yarrow/replica";
import { clusterTag } from "../../store/metadata/cluster-tag.ts";
import type { Refill } from "../../store/metadata/refill-mark.ts";
import type { SqliteStore } from "../../store/sqlite-store.ts";
import type { CollectionParts } from "./parts.ts";

/** What a comparison tells the device. */
export function refillOffer(store: SqliteStore, prefix: string, isSingle: boolean): PullLine["refill"] {
  const refills = store.refills.read(store.readClusterId());
  return refills && (isEmpty(store, prefix, isSingle) ? "any" : clustersOf(refills, prefix));
}

/** Whether the write is from another cluster whose content this one takes. The user must have the right to write it. */
export function admitRefill({ store, refillNotice }: CollectionParts, prefix: string, write: Write): boolean {
  const { name, cluster } = write;
  if (cluster?.length !== DIGEST_LENGTH || cluster === clusterTag(store)) return false;
  const clusterId = store.readClusterId();
  const refills = store.refills.read(clusterId);
  if (refills === undefined) return false;
  if (clustersOf(refills, prefix).includes(cluster)) return true;
  if (!isEmpty(store, prefix, name === prefix)) return false;
  // The operator may have accepted a refill from this cluster already.
  if (!refills.some(([, known]) => known === cluster)) refillNotice.raise();
  store.refills.write(clusterId!, [...refills, [prefix, cluster] as const].slice(-REFILLS_MAX));
  return true;
}

/** The prefixes of collections may overlap. */
function clustersOf(refills: readonly Refill[], prefix: string): string[] {
  const related = refills.filter(([other]) => prefix.startsWith(other) || other.startsWith(prefix));
  return [...new Set(related.map(([, cluster]) => cluster))];
}

/** One missing record is no sign of a lost disk, so its folder is judged instead. */
function isEmpty(store: SqliteStore, given: string, isSingle: boolean): boolean {
  const prefix = isSingle ? given.slice(0, given.lastIndexOf("/") + 1) : given;
  return listVisible(store, { prefix, after: "", limit: 1, include: "all" }).length === 0;
}
