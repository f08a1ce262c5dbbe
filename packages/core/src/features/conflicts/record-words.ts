/** Decides how joined words and blocks are stored, in the worker thread. They are visible, so none needs a version. */
import { Replay, openBlocks, openWords, surplusFinding, withAuthors, witnessed } from "@yarrow/content/conflicts";
import { encodeFinding, idsOf, joinFinding, overlaps, union } from "@yarrow/content/conflicts";
import type { Finding, IdSet } from "@yarrow/content/conflicts";
import type { Store } from "@yarrow/replica";
import type * as Y from "yjs";
import type { NamedIncarnation } from "../../companions/records.ts";
import { incarnationOf } from "../../documents/reader.ts";
import type { StateWrite } from "../../documents/writer.ts";
import type { SqliteStore } from "../../store/sqlite-store.ts";
import { CONFLICTS_MAX, GONE_WORDS_KEPT_MS } from "./limits.ts";
import { addTo, openSurplus, readRecorded, resolve } from "./open-conflicts.ts";
import type { Recorded } from "./open-conflicts.ts";
import { readWholeLog } from "./read-log.ts";
import { countOf, encodeFitting } from "./record.ts";

export interface FoundWords {
  /** The present document. */
  readonly doc: Y.Doc;
  readonly words: readonly Finding[];
  /** The other findings of the same search, which come first. */
  readonly others: readonly Finding[];
}

/** Beyond the limits, one finding stands for the remaining words. Those of words that are long gone are removed. */
export function recordWords(
  store: Store,
  place: NamedIncarnation,
  known: Recorded,
  { doc, words, others }: FoundWords,
): StateWrite[] {
  const taken = union(known.resolved, idsOfAll(known.findings));
  const fresh = words.filter(({ pieces }) => !overlaps(idsOf(pieces), taken));
  if (fresh.length === 0) return [];
  const all = [...known.findings, ...fresh];
  const sides = [...openWords(doc, all, known.resolved), ...openBlocks(doc, all, known.resolved)];
  const open = union(...sides.map(({ ids }) => ids));
  const isGone = ({ join, block, pieces }: Finding): boolean =>
    (join ?? block) !== undefined && !overlaps(idsOf(pieces), open);
  const count = countOf([...known.findings.filter((one) => !isGone(one)), ...others], known.resolved);
  const space = Math.max(0, Math.floor((CONFLICTS_MAX - 1 - count) / 2));
  const findings = encodeFitting(store, place, known, [...others, ...fresh.slice(0, space)]).slice(others.length);
  const surplus = fresh.slice(findings.length);
  if (surplus.length > 0 && openSurplus(known).length === 0) findings.push(encodeFinding(surplusFinding(surplus)));
  const expired = known.findings.filter((one) => isGone(one) && one.atMs < Date.now() - GONE_WORDS_KEPT_MS);
  return [
    ...(findings.length === 0 ? [] : [addTo(store, place, { findings })]),
    ...(expired.length === 0 ? [] : resolve(store, place.name, idsOfAll(expired))),
  ];
}

/**
 * A link does not say who made the edits of an outage. So each site adds its own users to the words that others have found,
 * and settles the doubts about those users' edits. It also bears witness to the blocks that they have deleted.
 */
export function prepareWordAuthors(store: SqliteStore, name: string, schema: string | undefined): StateWrite[] {
  const place = { name, incarnation: incarnationOf(store, name) };
  const rows = readWholeLog(store, place);
  const known = readRecorded(store, name);
  const hasUsers = rows.some(({ segments }) => segments.some(({ principal }) => principal !== ""));
  if (!hasUsers && !known.findings.some(({ join, block }) => block ?? join?.doubts.some((one) => one.unlessDeleted)))
    return [];
  const replay = new Replay([], schema, () => false);
  replay.applyAll(rows);
  const words = openWords(replay.doc, known.findings, known.resolved);
  const unnamed = new Set(words.filter(({ users }) => users.length === 0).map(({ side }) => side.edits));
  const doubts = new Set(words.flatMap((word) => word.doubts));
  const completed = known.findings.flatMap(({ join, atMs }) => {
    if (join === undefined) return [];
    const fuller = withAuthors(join, replay.arrivals);
    const addsUser = fuller.sides.some(({ users, edits }) => users.length > 0 && unnamed.has(edits));
    const settlesDoubt = join.doubts.some((doubt) => doubts.has(doubt) && !fuller.doubts.includes(doubt));
    return addsUser || settlesDoubt ? joinFinding(fuller, atMs) : [];
  });
  const peer = store.readPeerId();
  const blocks = [
    ...Map.groupBy(
      known.findings.filter(({ block }) => block),
      (one) => one.place.id,
    ).values(),
  ]
    .filter((same) => same.every(({ block }) => block!.witness !== peer))
    .flatMap(([first]) => witnessed(first!, replay.arrivals, peer));
  const findings = encodeFitting(store, place, known, [...blocks, ...completed]);
  return findings.length === 0 ? [] : [addTo(store, place, { findings })];
}

function idsOfAll(findings: readonly Finding[]): IdSet {
  return idsOf(findings.flatMap(({ pieces }) => pieces));
}
