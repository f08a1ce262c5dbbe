/** The long poll of `GET /changes`. */
import { whenElapsed } from "../../base/concurrency/waits.ts";
import type { ChangeFeed, FeedReader, LoggedChange } from "./change-feed.ts";
import { deviceQueue } from "./device-queue.ts";
import { LIST_GATHER_MS } from "./feed-limits.ts";
import { LongPoll } from "./long-poll.ts";
import type { Turns } from "./turns.ts";

export interface PollOptions {
  readonly updates: boolean;
  /** The most changes to return. */
  readonly limit: number;
  /** How long to wait if there is no change yet. */
  readonly waitMs: number;
  /** It serves a user's list of documents, for which an edit only moves a time. */
  readonly isList: boolean;
  readonly signal: AbortSignal;
}

/**
 * Yields the changes that are available, or waits for the first. The reader also passes the rows that do not match, so
 * its cursor stays within the history window while a prefix is quiet.
 */
export async function* pollChanges(
  feed: ChangeFeed,
  reader: FeedReader,
  turns: Turns,
  { updates, limit, waitMs, isList, signal }: PollOptions,
): AsyncGenerator<LoggedChange, void> {
  const poll = new LongPoll(turns, waitMs);
  try {
    if (isList && deviceQueue().isLoaded) await gatherEdits(feed, reader, poll);
    let sent = 0;
    do {
      while (!poll.isLate && !(await poll.hasChange(feed, reader))) await poll.until(feed.whenChanged(reader));
      await poll.turn();
      for await (const change of feed.catchUp(reader, updates, signal)) {
        yield change;
        if (++sent === limit) return;
      }
    } while (sent === 0 && !poll.isLate);
  } finally {
    poll.close();
  }
}

/** Waits for a document that is new or gone, until the last change of the prefix is two seconds old. */
async function gatherEdits(feed: ChangeFeed, reader: FeedReader, poll: LongPoll): Promise<void> {
  const scout = { ...reader, skipsEdits: true };
  if (poll.isLate || (await poll.hasChange(feed, scout))) return;
  const quietMs = Math.max(0, Date.now() - feed.lastArrivalMs(reader.prefix));
  if (quietMs < LIST_GATHER_MS) await poll.until(feed.whenChanged(scout), whenElapsed(LIST_GATHER_MS - quietMs));
}
