/** A device's long poll for the changes after its cursor. */
import type { PullLine } from "@yarrow/client/wire";
import type { Wait } from "../../../base/concurrency/waits.ts";
import type { FeedReader } from "../../../documents/feed/change-feed.ts";
import { LongPoll } from "../../../documents/feed/long-poll.ts";
import { changedNames, resume } from "./changed-names.ts";
import { untilSettled, withHeartbeat } from "./heartbeat.ts";
import type { Follow, PullContext } from "./pull-request.ts";
import { Member } from "./selection-scans.ts";
import type { SelectionScans } from "./selection-scans.ts";
import { Selection } from "./selection.ts";
import { recordsFor } from "./send-records.ts";

/** One poll while it waits. */
interface Following {
  readonly context: PullContext;
  readonly reader: FeedReader;
  readonly poll: LongPoll;
  /** Wakes when a record that the device may have has another number of conflicts. */
  readonly whenCounted: Wait;
}

export async function* follow(context: PullContext, scans: SelectionScans, request: Follow): AsyncGenerator<PullLine> {
  const { collections, feed, cursors, prefix, caller } = context;
  const { counted, continued } = request;
  const { reader, replaces } = continued ? { reader: continued.reader, replaces: 0 } : resume(context, request.since);
  const endAtArrival = feed.end;
  collections.large.note(prefix, request.conditions);
  const selection = request.conditions.length > 0 ? new Selection(reader, request) : undefined;
  const holds = (name: string): boolean => selection?.filter.has(name) ?? true;
  const whenCounted: Wait = (wake) =>
    counted === undefined ? () => undefined : collections.counts.watch(counted, prefix, caller, holds, wake);
  const poll = new LongPoll(context.turns, request.waitMs);
  const following = { context, reader, poll, whenCounted: continued?.whenCounted ?? whenCounted };
  const finding = selection ? followSelection(following, scans, selection) : followPrefix(following);
  const found = finding.finally(() => poll.close());
  // A device expects silence only for as long as it has asked the peer to wait.
  const sent = request.waitMs === 0 ? yield* untilSettled(found) : await found;
  if (sent.length > 0) yield* withHeartbeat(recordLines(context, request, sent));
  const { outside, ended } = selection ?? {};
  yield {
    records: [],
    ...(outside?.size && { outside: [...outside] }),
    ...(ended?.size && { ended: [...ended].map(([name, incarnation]) => ({ name, incarnation })) }),
    // The device must not conclude from a partial answer that the peer lacks something.
    ...(reader.after < endAtArrival && { completeMs: undefined }),
    cursor: cursors.encrypt(feed.cursor(reader.after)),
    replaces,
    conflicts: selection
      ? collections.counts.changesFor(counted, prefix, caller, { holds, sent })
      : changedCounts(context, request),
  };
}

/** Resolves to the changed names. */
async function followPrefix({ context: { feed }, reader, poll, whenCounted }: Following): Promise<string[]> {
  let hasNewCounts = false;
  const whenNewCounts: Wait = (wake) =>
    whenCounted(() => {
      hasNewCounts = true;
      wake();
    });
  const isDue = async (): Promise<boolean> => hasNewCounts || poll.isLate || poll.hasChange(feed, reader);
  while (!(await isDue())) await poll.until(feed.whenChanged(reader), whenNewCounts);
  await poll.turn();
  const { names, end } = await changedNames(feed, reader, () => poll.mayContinue());
  reader.after = end;
  return [...names.keys()];
}

/**
 * Resolves to the changed names that match. A scan examines all that changes until the poll has its turn. A poll that did
 * so itself would take longer the longer it has waited, and overload would feed itself.
 */
async function followSelection(following: Following, scans: SelectionScans, selection: Selection): Promise<string[]> {
  const { context, reader, poll, whenCounted } = following;
  const hasBacklog = await poll.hasChange(context.feed, reader);
  if (!hasBacklog && poll.isLate) return [];
  const member = new Member(selection, hasBacklog ? context.feed.end : reader.after);
  scans.join(context, member);
  try {
    if (hasBacklog) await context.devices.counting(poll.untilShared(member.whenWoken));
    if (!selection.hasNews && !member.failure) await poll.until(member.whenWoken, whenCounted);
    await poll.turn();
  } finally {
    member.leave();
  }
  if (member.failure) throw member.failure.error;
  return [...selection.matching];
}

async function* recordLines(context: PullContext, { announces }: Follow, names: string[]): AsyncGenerator<PullLine> {
  for await (const records of recordsFor(context, names, announces ? "announce" : undefined))
    if (records.length > 0) yield { records };
}

function changedCounts({ collections, prefix, caller }: PullContext, { counted }: Follow): PullLine["conflicts"] {
  // A request without a tag would get all counts with every poll.
  return counted === undefined ? undefined : collections.counts.changesSince(counted, prefix, caller);
}
