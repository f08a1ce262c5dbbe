/** A device's long poll for the changes after its cursor. */
import { OUTSIDE_PAUSE_MS } from "@yarrow/client/wire";
import type { PullLine } from "@yarrow/client/wire";
import { whenElapsed } from "../../../base/concurrency/waits.ts";
import type { Wait } from "../../../base/concurrency/waits.ts";
import type { FeedReader } from "../../../documents/feed/change-feed.ts";
import { deviceQueue } from "../../../documents/feed/device-queue.ts";
import { LongPoll } from "../../../documents/feed/long-poll.ts";
import { Backlog } from "./backlog.ts";
import { changedNames, resume } from "./changed-names.ts";
import type { ChangedNames } from "./changed-names.ts";
import { untilSettled, withHeartbeat } from "./heartbeat.ts";
import type { Follow, PullContext } from "./pull-request.ts";
import type { Membership } from "./selection-group.ts";
import { Selection } from "./selection.ts";
import { recordsFor } from "./send-records.ts";

/** How often a selection that is `gathering` waits for further changes. */
const GATHERINGS_MAX = 10;

/** One poll while it waits. */
interface Following {
  readonly context: PullContext;
  readonly reader: FeedReader;
  readonly poll: LongPoll;
  /** Wakes when the conflict counts differ from the device's. */
  readonly whenCounted: Wait;
  hasNewCounts: boolean;
  /** Why the last read of the feed ended. */
  stop: ChangedNames["stop"];
}

export async function* follow(context: PullContext, request: Follow): AsyncGenerator<PullLine> {
  const { collections, feed, cursors, prefix, caller } = context;
  const { reader, replaces } = resume(context, request.since);
  collections.large.note(prefix, request.conditions);
  const selection = request.conditions.length > 0 ? new Selection(reader, request) : undefined;
  const following = startFollowing(context, request, reader);
  const finding = (selection ? followSelection(following, selection) : followPrefix(following)).finally(() =>
    following.poll.close(),
  );
  // A device expects silence only for as long as it has asked the peer to wait.
  const sent = request.waitMs === 0 ? yield* untilSettled(finding) : await finding;
  if (sent.length > 0) yield* withHeartbeat(recordLines(context, request, sent));
  const { outside, ended, filter } = selection ?? {};
  yield {
    records: [],
    ...(outside?.size && { outside: [...outside] }),
    ...(ended?.size && { ended: [...ended].map(([name, incarnation]) => ({ name, incarnation })) }),
    // The device must not conclude from a partial answer that the peer lacks something.
    ...(following.stop === "late" && { completeMs: undefined }),
    cursor: cursors.encrypt(feed.cursor(reader.after)),
    replaces,
    conflicts: filter
      ? collections.counts.changesFor(request.counted, prefix, caller, { holds: (name) => filter.has(name), sent })
      : changedCounts(context, request),
  };
}

function startFollowing(context: PullContext, { counted, waitMs }: Follow, reader: FeedReader): Following {
  const { collections, prefix, caller, turns } = context;
  const whenCounted: Wait = (wake) => {
    if (counted === undefined) return () => undefined;
    return collections.counts.watch(counted, prefix, caller, () => {
      following.hasNewCounts = true;
      wake();
    });
  };
  const poll = new LongPoll(turns, waitMs);
  const following: Following = { context, reader, poll, whenCounted, hasNewCounts: false, stop: "end-of-log" };
  return following;
}

/** Resolves to the changed names. */
async function followPrefix(following: Following): Promise<string[]> {
  const { context, reader, poll, whenCounted } = following;
  for (;;) {
    const isDue = following.hasNewCounts || (await poll.hasChange(context.feed, reader));
    if (!isDue && !poll.isLate) {
      await poll.until(context.feed.whenChanged(reader), whenCounted);
      continue;
    }
    await poll.turn();
    const { names, end, stop } = await changedNames(context.feed, reader, () => poll.mayContinue());
    following.stop = stop;
    reader.after = end;
    if (names.size > 0 || following.hasNewCounts || poll.isLate) return [...names.keys()];
  }
}

/**
 * Resolves to the changed names that match. The prefix's watch examines all that changes while the poll waits, for
 * whatever reason. A poll that did so itself would take longer the longer it has waited, and overload would feed itself.
 */
async function followSelection(following: Following, selection: Selection): Promise<string[]> {
  const { context, poll } = following;
  const { feed, collections } = context;
  const examineBacklog = (): Promise<Following["stop"]> => new Backlog(context, poll, selection).examine();
  if (poll.isLate) {
    following.stop = await examineBacklog();
    return [...selection.matching];
  }
  const membership = collections.watches.join(context, selection);
  try {
    following.stop = await examineBacklog();
    if (following.stop === "end-of-log") await waitForNews(following, selection, membership);
    await poll.turn();
  } finally {
    membership.leave();
  }
  // The watch may be in the middle of a batch, whose rest should travel with this answer if there is time for it.
  if (following.stop === "end-of-log" && !selection.isFull && !poll.isLate && !deviceQueue().isCrowded) {
    await feed.synced();
    following.stop = await examineBacklog();
  }
  return [...selection.matching];
}

async function waitForNews(following: Following, selection: Selection, membership: Membership): Promise<void> {
  const { poll, whenCounted } = following;
  const isDue = (): boolean =>
    selection.news === "due" || following.hasNewCounts || poll.isLate || membership.hasEnded();
  while (selection.news === "none" && !isDue()) await poll.until(membership.whenNews, whenCounted);
  for (let left = GATHERINGS_MAX; left > 0 && !isDue(); left--) {
    const { examined } = selection;
    await poll.until(membership.whenNews, whenCounted, whenElapsed(OUTSIDE_PAUSE_MS));
    if (selection.examined === examined) break;
  }
}

async function* recordLines(context: PullContext, { announces }: Follow, names: string[]): AsyncGenerator<PullLine> {
  for await (const records of recordsFor(context, names, announces ? "announce" : undefined))
    if (records.length > 0) yield { records };
}

function changedCounts({ collections, prefix, caller }: PullContext, { counted }: Follow): PullLine["conflicts"] {
  // A client of 0.4.0 sends no tag, and would get all counts with every poll.
  return counted === undefined ? undefined : collections.counts.changesSince(counted, prefix, caller);
}
