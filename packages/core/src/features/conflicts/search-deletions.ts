/** Lists deletions that the move of a block has undone, in the worker thread. */
import { Replay, findLateDeletions, joinFinding } from "@yarrow/content/conflicts";
import type { Row, SentDeletions } from "@yarrow/content/conflicts";
import { isAlive } from "@yarrow/protocol";
import type { ArrivalSequence, Store } from "@yarrow/replica";
import { incarnationOf } from "../../documents/reader.ts";
import { readRecorded } from "./open-conflicts.ts";
import { readWholeLog } from "./read-log.ts";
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
  const replay = new Replay([], schema, () => false);
  replay.applyAll(readWholeLog(store, place));
  const isNew = (row: Row): boolean => (row as StoredRow).sequence > after;
  const words = findLateDeletions(replay, isNew, sent)
    .filter(({ key }) => key === null || !ignored.includes(key))
    .map((join) => joinFinding(join, Date.now()));
  return { writes: recordWords(store, place, readRecorded(store, name), { doc: replay.doc, words, others: [] }) };
}
