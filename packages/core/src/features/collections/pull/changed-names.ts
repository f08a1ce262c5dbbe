/** Reads the names that have changed after a device's cursor. */
import { PULL_CHANGES } from "@yarrow/client/wire";
import { YarrowError } from "@yarrow/protocol";
import type { ArrivalSequence } from "@yarrow/replica";
import type { ChangeFeed, FeedReader } from "../../../documents/feed/change-feed.ts";
import type { PullContext } from "./pull-request.ts";

interface ChangedNames {
  /**
   * The last row of each name, in the order of those rows. A cursor may pass the earlier rows of a name, because the last
   * one brings their changes too.
   */
  readonly names: ReadonlyMap<string, ArrivalSequence>;
  /** The reader's position after them. */
  readonly end: ArrivalSequence;
  /** Whether it has stopped after the most changes of one poll. */
  readonly isFull: boolean;
}

/** It does not move the reader. It ends with the page that reaches the limit, which counts rows of any incarnation. */
export async function changedNames(
  feed: ChangeFeed,
  reader: FeedReader,
  mayContinue: () => Promise<boolean>,
  incarnationMin = 0,
): Promise<ChangedNames> {
  const names = new Map<string, ArrivalSequence>();
  const scout = { ...reader };
  let count = 0;
  do {
    await feed.awaitSync();
    const { rows, end, isLast } = feed.nextPage(scout);
    for (const { name, sequence, incarnation } of rows) {
      if (incarnation < incarnationMin) continue;
      names.delete(name);
      names.set(name, sequence);
    }
    scout.after = end;
    count += rows.length;
    if (isLast) break;
  } while (count < PULL_CHANGES && (await mayContinue()));
  return { names, end: scout.after, isFull: count >= PULL_CHANGES };
}

/** A reader at the first of the cursors that this peer has issued, and that one's position in the list. */
export function resume(
  { cursors, feed, prefix }: PullContext,
  given: readonly string[],
): { readonly reader: FeedReader; readonly replaces: number } {
  for (const [replaces, cursor] of given.entries()) {
    const since = decrypted(cursors, cursor);
    if (since !== undefined) return { reader: feed.reader(prefix, since), replaces };
  }
  throw cursorLost();
}

export function cursorLost(): YarrowError {
  return new YarrowError("YARROW_CURSOR_LOST", "the cursor is too old or was not issued by this peer", {
    hint: "Compare the digests again.",
  });
}

/** The feed's own message for a lost cursor contains positions in the peer's log, which a device must not learn. */
export function withoutPositions(error: unknown): unknown {
  return error instanceof YarrowError && error.code === "YARROW_CURSOR_LOST" ? cursorLost() : error;
}

/** Undefined if another peer has issued the cursor. */
function decrypted(cursors: PullContext["cursors"], cursor: string): string | undefined {
  try {
    return cursors.decrypt(cursor);
  } catch {
    return undefined;
  }
}
