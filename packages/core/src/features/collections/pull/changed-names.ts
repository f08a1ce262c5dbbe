/** Reads the names that have changed after a device's cursor. */
import { PULL_CHANGES } from "@yarrow/client/wire";
import { YarrowError } from "@yarrow/protocol";
import type { ArrivalSequence } from "@yarrow/replica";
import type { ChangeFeed, FeedReader } from "../../../documents/feed/change-feed.ts";
import type { PullContext } from "./pull-request.ts";

export interface ChangedNames {
  /** The first and the last row of each name, in the order of the first. */
  readonly names: ReadonlyMap<string, { readonly first: ArrivalSequence; readonly last: ArrivalSequence }>;
  /** The reader's position after them. */
  readonly end: ArrivalSequence;
  /** `full` after the most changes of one poll, and `late` if `mayContinue` has refused. */
  readonly stop: "end-of-log" | "full" | "late";
}

/** It does not move the reader. It ends with the page that reaches the limit. */
export async function changedNames(
  feed: ChangeFeed,
  reader: FeedReader,
  mayContinue: () => Promise<boolean>,
): Promise<ChangedNames> {
  const names = new Map<string, { first: ArrivalSequence; last: ArrivalSequence }>();
  const scout = { ...reader };
  let count = 0;
  do {
    await feed.synced();
    const { rows, end, isLast } = feed.nextPage(scout);
    for (const { name, sequence } of rows)
      names.set(name, { first: names.get(name)?.first ?? sequence, last: sequence });
    scout.after = end;
    count += rows.length;
    if (count >= PULL_CHANGES) return { names, end, stop: "full" };
    if (isLast) return { names, end, stop: "end-of-log" };
  } while (await mayContinue());
  return { names, end: scout.after, stop: "late" };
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
