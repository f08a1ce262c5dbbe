/**
 * The changes that no watch has examined for a selection, such as those between two polls of its device. Most backlogs
 * are short, and the poll examines them as it arrives. Under load, it leaves a longer one to a shared pass.
 */
import { PULL_CHANGES } from "@yarrow/client/wire";
import type { ArrivalSequence } from "@yarrow/replica";
import { deviceQueue } from "../../../documents/feed/device-queue.ts";
import type { LongPoll } from "../../../documents/feed/long-poll.ts";
import type { ChangedNames } from "./changed-names.ts";
import type { PullContext } from "./pull-request.ts";
import { valueOf } from "./record-values.ts";
import type { Selection } from "./selection.ts";

export class Backlog {
  readonly #context: PullContext;
  readonly #poll: LongPoll;
  readonly #selection: Selection;
  readonly #through: ArrivalSequence;
  /** One read covers all rows of its name, also if the record is too large to stay in memory. */
  readonly #readNames = new Set<string>();
  #rowCount = 0;

  /** It reaches from the selection's position to the present end of the log. */
  constructor(context: PullContext, poll: LongPoll, selection: Selection) {
    this.#context = context;
    this.#poll = poll;
    this.#selection = selection;
    this.#through = context.feed.end;
  }

  /** Moves the selection's reader, and resolves to the reason why it stopped. */
  async examine(): Promise<ChangedNames["stop"]> {
    for (;;) {
      await this.#examinePage();
      const mustShare = this.#context.turns.isOver && deviceQueue().isCrowded;
      if (mustShare) await this.#share();
      if (this.#stop !== undefined) return this.#stop;
      if ((mustShare && this.#poll.isOverdue) || !(await this.#poll.mayContinue())) return "late";
    }
  }

  get #stop(): "end-of-log" | "full" | undefined {
    const { reader, isFull, news } = this.#selection;
    if (reader.after >= this.#through) return "end-of-log";
    const isAwaited = news === "due" || this.#poll.isLate;
    return isFull || (isAwaited && this.#rowCount >= PULL_CHANGES) ? "full" : undefined;
  }

  /** It ends early with the turn. The loop runs for each device and change, so it awaits no value that is in memory. */
  async #examinePage(): Promise<void> {
    const { feed, turns } = this.#context;
    const { reader } = this.#selection;
    await feed.synced();
    const { rows, end } = feed.nextPage(reader);
    for (const { name, sequence } of rows) {
      if (sequence > this.#through) break;
      this.#rowCount++;
      if (this.#readNames.has(name)) continue;
      const record = valueOf(this.#context, name);
      const isInMemory = !(record instanceof Promise);
      if (!isInMemory) this.#readNames.add(name);
      this.#selection.examine(name, isInMemory ? record : await record);
      reader.after = sequence;
      if (turns.isOver && sequence < rows.at(-1)!.sequence) return;
    }
    reader.after = Math.min(end, this.#through);
  }

  /** Takes part in passes for as long as they move the reader. One that does not has failed. */
  async #share(): Promise<void> {
    const { collections, devices } = this.#context;
    const { reader } = this.#selection;
    let before: ArrivalSequence | undefined;
    while (reader.after !== before && this.#stop === undefined && !this.#poll.isOverdue) {
      before = reader.after;
      const membership = collections.passes.join(this.#context, this.#selection, this.#through);
      const endWait = devices.beginWait();
      try {
        while (!membership.hasEnded() && !this.#poll.isOverdue) await this.#poll.untilShared(membership.whenNews);
      } finally {
        endWait();
        membership.leave();
      }
    }
  }
}
