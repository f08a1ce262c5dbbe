/** Lists deletions that the move of a block has undone, and blocks that both sides have moved, in the worker thread. */
import { Replay, findLateDeletions, joinFinding } from "@yarrow/content/conflicts";
import { findBlocks, lateSenders, senderOfState, sharesDeletion } from "@yarrow/content/conflicts";
import type { Row, Sender, SentDeletions } from "@yarrow/content/conflicts";
import { isAlive } from "@yarrow/protocol";
import type { ArrivalSequence, Store } from "@yarrow/replica";
import type { NamedIncarnation } from "../../companions/records.ts";
import { incarnationOf } from "../../documents/reader.ts";
import { readRecorded } from "./open-conflicts.ts";
import { readLatestUpdates, readWholeLog } from "./read-log.ts";
import type { StoredRow } from "./read-log.ts";
import { recordWords } from "./record-words.ts";
import type { Recording, Rules } from "./record.ts";

export interface DeletionSearch extends Rules {
  readonly after: ArrivalSequence;
  readonly sent: readonly SentDeletions[];
}

export function searchDeletions(
  store: Store,
  name: string,
  { after, sent, schema, ignored }: DeletionSearch,
): Recording {
  const place = { name, incarnation: incarnationOf(store, name) };
  if (!isAlive(place.incarnation)) return { writes: [] };
  const tabs = sent.map(senderOfState).filter((sender) => hasDeletedToo(store, place, sender));
  if (sent.length > 0 && tabs.length === 0) return { writes: [] };
  const replay = new Replay([], schema, () => false);
  replay.applyAll(readWholeLog(store, place));
  const isNew = (row: Row): boolean => (row as StoredRow).sequence > after;
  const words = findLateDeletions(replay, isNew, sent)
    .filter(({ key }) => key === null || !ignored.includes(key))
    .map((join) => joinFinding(join, Date.now()));
  const blocks = findBlocks(replay, [...tabs, ...lateSenders(replay, isNew)], Date.now());
  const found = { doc: replay.doc, words: [...blocks, ...words], others: [] };
  return { writes: recordWords(store, place, readRecorded(store, name), found) };
}

/** Most late senders have deleted nothing that this peer has deleted meanwhile, and need no replay of the whole log. */
export function hasDeletedToo(store: Store, place: NamedIncarnation, sender: Sender): boolean {
  return sharesDeletion(sender, readLatestUpdates(store, place));
}
