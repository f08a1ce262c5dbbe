/**
 * The memory that the send queues of all links share. Once it is used up, a link may queue only up to an equal share
 * among the links that have a backlog, so slow links cannot shut out the others. Anti-entropy repeats what was refused.
 */
import type { ReplicaConfig } from "../config.ts";
import { LIVE_BYTES_MAX } from "./outgoing.ts";

export class SendBudget {
  readonly #config: Pick<ReplicaConfig, "sendQueuesBytesMax">;
  #bytes = 0;
  #backlogs = 0;

  constructor(config: Pick<ReplicaConfig, "sendQueuesBytesMax">) {
    this.#config = config;
  }

  /** Replaces the reservations of a step with what is still queued after it, and on how many links. */
  settle(bytes: number, backlogs: number): void {
    this.#bytes = bytes;
    this.#backlogs = backlogs;
  }

  /** Returns whether a link that holds `queuedBytes` may queue a message, and counts the message if so. */
  reserve(queuedBytes: number, bytes: number): boolean {
    // Live edits overtake a backlog, so the limits of the link and its socket suffice for them.
    if (bytes <= LIVE_BYTES_MAX) return true;
    const max = this.#config.sendQueuesBytesMax;
    const backlogs = this.#backlogs + (queuedBytes === 0 ? 1 : 0);
    if (this.#bytes >= max && queuedBytes + bytes > max / backlogs) return false;
    this.settle(this.#bytes + bytes, backlogs);
    return true;
  }
}
