/** Decides which copies of equal API writes a search removes from an array. Each needs a conflict, unless it is imported. */
import { describeHidden, encodeIdSet, union } from "@yarrow/content/conflicts";
import type { Finding, IdSet, Replay, Twin } from "@yarrow/content/conflicts";
import { NO_IDS } from "./kept-versions.ts";
import { CONFLICTS_MAX } from "./limits.ts";

export interface Copies {
  readonly ids: IdSet;
  readonly findings: readonly Finding[];
}

/** `fits` says whether the ledger has space for the findings. If it has none, their copies stay. */
export function copiesToRemove(
  replay: Replay,
  twins: readonly Twin[],
  atMs: number,
  fits: (copies: Copies) => boolean,
): Copies {
  // Each of three equal insertions reports the same copies.
  const written = new Map(twins.filter(({ isImported }) => !isImported).map(({ ids }) => [encodeIdSet(ids), ids]));
  const described = [...written.values()].slice(0, CONFLICTS_MAX).flatMap((ids) => {
    const finding = describeCopy(replay, ids, atMs);
    return finding === undefined ? [] : { ids, finding };
  });
  const imported = importedCopies(twins);
  const all = {
    ids: union(imported, ...described.map(({ ids }) => ids)),
    findings: described.map(({ finding }) => finding),
  };
  return described.length === 0 || fits(all) ? all : { ids: imported, findings: [] };
}

export function importedCopies(twins: readonly Twin[]): IdSet {
  return union(...twins.filter(({ isImported }) => isImported).map(({ ids }) => ids));
}

/** Undefined if no conflict could bring the copy back whole: it is empty, or has the content of several clients. */
function describeCopy(replay: Replay, ids: IdSet, atMs: number): Finding | undefined {
  const subject = { doc: replay.doc, wanted: ids, hidden: ids, removed: NO_IDS, named: NO_IDS, replay, atMs };
  const [finding] = ids.clients.size === 1 ? describeHidden(subject).findings : [];
  if (finding === undefined) return undefined;
  const { root, route } = finding.place;
  const id = `copy ${finding.pieces[0]!.id[1]}`;
  return { ...finding, place: { id, kind: "overwritten", root, route, isChange: false } };
}
