/** Says what the sender of a late update had, for the search for blocks that both sides have deleted. */
import * as Y from "yjs";
import { difference, intersection, union } from "../../model/id-sets.ts";
import type { IdSet } from "../../model/id-sets.ts";
import type { Row } from "../find/arrivals.ts";
import { lateArrivals } from "../find/find-late-deletions.ts";
import type { SenderClocks, SentDeletions } from "../find/find-late-deletions.ts";
import { LateSide } from "../find/late-side.ts";
import type { Replay } from "../find/replay.ts";
import { linesIn } from "./block-text.ts";

export interface Sender extends SenderClocks {
  /** A returning `tab` has no log of its own. A `write` has a base. `held` keystrokes name the last change that they follow. */
  readonly kind: "tab" | "link" | "write" | "held";
  readonly user: string;
  /** Its updates, if the log marks them as late. */
  readonly side?: LateSide;
  /** Those among this peer's deletions that the sender had too. */
  readonly alsoDeleted: (ids: IdSet) => IdSet;
}

export function senderOfState({ update, user, clocks }: SentDeletions): Sender {
  const { ds } = Y.decodeUpdate(update);
  return { ...clocks, kind: "tab", user, alsoDeleted: (ids) => intersection(ids, ds) };
}

/** The senders of the new updates from an outage, unless the document has no blocks. */
export function lateSenders(replay: Replay, isNew: (row: Row) => boolean): Sender[] {
  const late = lateArrivals(replay, isNew);
  if (late.length === 0 || [...replay.doc.share.values()].flatMap(linesIn).length === 0) return [];
  // The last of a sender's held keystrokes stands for all of them.
  const bursts = new Map(
    late.map((one) => [
      one.segment.behind && !one.segment.unseen ? `${one.segment.source} ${one.segment.sender}` : one,
      one,
    ]),
  );
  return [...bursts.values()].flatMap((arrival): Sender[] => {
    const { segment, deleted, listed } = arrival;
    const isHeld = segment.unseen === undefined && segment.behind !== undefined;
    const kind = isHeld ? "held" : segment.source === "local" ? "write" : "link";
    if (kind === "write" && difference(listed, deleted).clients.size === 0) return [];
    const side = LateSide.of(replay.arrivals, arrival);
    const shown = union(side.lacked.ds, side.deleted);
    const alsoDeleted = (ids: IdSet): IdSet => difference(ids, shown);
    return [
      { kind, user: segment.principal, lacked: side.lacked.sv, brought: side.inserted[0]?.id, side, alsoDeleted },
    ];
  });
}

/** Whether the sender may not have received an update. Its state does not show that for one that only deletes. */
export function mayHaveMissed({ lacked }: Sender, update: Uint8Array): boolean {
  const { to } = Y.parseUpdateMeta(update);
  return to.size === 0 || [...to].some(([client, end]) => end > (lacked.get(client) ?? Infinity));
}

/** A check without a replay, which reads the log only back to where the sender left. `updates` begin with the latest. */
export function sharesDeletion(sender: Sender, updates: Iterable<Uint8Array>): boolean {
  const { lacked, brought } = sender;
  const awaited = new Map(lacked);
  if (brought !== undefined) awaited.set(brought.client, brought.clock);
  for (const update of updates) {
    const { from, to } = Y.parseUpdateMeta(update);
    const isOwn = brought !== undefined && (to.get(brought.client) ?? 0) > brought.clock;
    const isMissed = !isOwn && mayHaveMissed(sender, update);
    if (isMissed && sender.alsoDeleted(Y.decodeUpdate(update).ds).clients.size > 0) return true;
    if (!isMissed && !isOwn && awaited.size === 0) return false;
    for (const [client, start] of from) if (start <= (awaited.get(client) ?? -1)) awaited.delete(client);
  }
  return false;
}
