/** The check that the list of conflicts leads to every kept version. */
import { overlaps } from "@yarrow/content/conflicts";
import * as Y from "yjs";
import { readVersion } from "../../src/companions/stored-version.ts";
import { receiptOf, unseenIn } from "../../src/features/conflicts/kept-versions.ts";
import { readRecorded } from "../../src/features/conflicts/open-conflicts.ts";

/** A kept version is listed, unless a listed one has all its edits, or a user has settled some of them. */
export async function unlistedVersions(sites) {
  const [site] = sites.all;
  const { peer } = site;
  const store = sites.storeOf(site);
  const listed = new Set((await peer.conflicts({ prefix: sites.prefix })).map(({ name, version }) => name + version));
  const violations = [];
  for (const { name } of peer.documents({ prefix: sites.prefix, deleted: true, limit: 1_000 })) {
    const kept = (await peer.versions(name)).filter((version) => version.kept);
    const versions = kept.map(({ id }) => ({ id, ...readVersion(store, name, id) }));
    const { resolved } = readRecorded(store, name);
    const isSettled = (version) => overlaps(unseenIn(version), resolved) || overlaps(receiptOf(version.id), resolved);
    const reachable = versions.filter((version) => listed.has(name + version.id) || isSettled(version));
    const states = reachable.map(({ update }) => Y.parseUpdateMeta(update).to);
    for (const version of versions) {
      const isCovered = states.some((clocks) => version.unseen?.every(([client, , to]) => clocks.get(client) >= to));
      if (!reachable.includes(version) && !isCovered)
        violations.push(`unlisted: the kept version ${version.id} of ${name} is in no conflict`);
    }
  }
  return violations;
}
