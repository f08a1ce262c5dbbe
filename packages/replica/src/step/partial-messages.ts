/**
 * Uses the beginning of a message before its last fragment arrives. A batch of documents can take minutes on a slow
 * line, so its complete documents are stored as they come. They are applied again with the whole message, which changes
 * nothing. If the link ends first, the one incomplete update is kept for the next link.
 */
import type { PartialUpdate } from "@yarrow/protocol";
import { beginsDemotionReply, decodePartial } from "@yarrow/protocol";
import type { Reconciler } from "../anti-entropy/reconciler.ts";
import type { Resumption } from "../anti-entropy/resumption.ts";
import type { Link } from "../links/link.ts";
import type { Replication } from "./replication.ts";

/** How often the complete documents of an unfinished batch are stored. A fast line finishes the batch sooner. */
const PARTIAL_INTERVAL_MS = 1_000;

interface Progress {
  readonly transfer: number | undefined;
  /** How many of the message's updates have been applied. */
  applied: number;
  dueAt: number;
}

export interface PartialMessagesParts {
  readonly replication: Replication;
  readonly reconciler: Reconciler;
  readonly resumption: Resumption;
}

export class PartialMessages {
  readonly #parts: PartialMessagesParts;
  readonly #progress = new WeakMap<Link, Progress>();

  constructor(parts: PartialMessagesParts) {
    this.#parts = parts;
  }

  arriving(link: Link, now: number): void {
    const progress = this.#progressOf(link, now);
    if (now < progress.dueAt || !link.feedsUs) return;
    const updates = updatesIn(link);
    // A broadcast is applied whole if possible, because a difference does not name its authors.
    const isBroadcast = updates[0]?.source === "broadcast";
    progress.dueAt = isBroadcast ? Number.POSITIVE_INFINITY : now + PARTIAL_INTERVAL_MS;
    if (!isBroadcast) this.#apply(link, updates, now);
  }

  interrupted(link: Link, now: number): void {
    const { resumption } = this.#parts;
    resumption.retain(link, now);
    if (!link.feedsUs || link.incoming.unfinished === undefined) return;
    const updates = updatesIn(link);
    this.#apply(link, updates, now);
    const last = updates.at(-1);
    if (last !== undefined && !isWhole(last)) resumption.keep(link, last, now);
  }

  #apply(link: Link, updates: readonly PartialUpdate[], now: number): void {
    const { replication, reconciler } = this.#parts;
    const progress = this.#progressOf(link, now);
    const fresh = updates.filter(isWhole).slice(progress.applied);
    progress.applied += fresh.length;
    const differences = fresh.map(({ name, incarnation, fence, bytes, summary }) => ({
      name,
      incarnation,
      fence,
      update: bytes,
      summary,
    }));
    // As with a whole batch, streamed documents are not pushed on, because the other neighbours probably have them.
    const changed = replication.differences(link, differences, updates[0]?.source !== "stream", now);
    if (updates.some(({ bytes }) => bytes.length > 0)) reconciler.receiving(link, changed, now);
  }

  #progressOf(link: Link, now: number): Progress {
    const transfer = link.incoming.unfinished;
    const known = this.#progress.get(link);
    if (known !== undefined && known.transfer === transfer) return known;
    const progress = { transfer, applied: 0, dueAt: now + PARTIAL_INTERVAL_MS };
    this.#progress.set(link, progress);
    return progress;
  }
}

function updatesIn({ incoming: { beginning } }: Link): PartialUpdate[] {
  return beginsDemotionReply(beginning) ? [] : decodePartial(beginning);
}

function isWhole({ source, bytes, total }: PartialUpdate): boolean {
  return source !== "remainder" && bytes.length === total;
}
