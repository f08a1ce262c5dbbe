/**
 * One request of a drain, until it is answered. It may wait for minutes behind the last writes, in the send queue or in
 * the socket, where no acknowledgement shows them move. They do move while the link is open, because the other peer
 * closes a silent link. A ping that follows the request shows when it has arrived, whatever is sent afterwards.
 */
import type { CustodyAsk, DocumentsAsk, NodesAsk } from "@yarrow/protocol";
import { beginsDemotionReply } from "@yarrow/protocol";
import type { Link } from "../links/link.ts";

/** How often an unanswered request is looked at. */
const CHECK_MS = 500;
/** A congested peer drops answers, so a request is repeated this long after it has arrived. */
const REPEAT_MS = 2_000;
/** The longest time that a request and its answer count as in transit. */
const TRANSIT_MS_MAX = 60 * 60_000;

export type Question = CustodyAsk | DocumentsAsk | NodesAsk;

export class Request {
  readonly question: Question;
  /** When the request or its answer was last found to be in transit. */
  movedAt: number;
  checkAt: number;
  readonly #link: Link;
  readonly #sentAt: number;
  /** The position in the send queue that follows the request. */
  readonly #position: number;
  #pingedAt: number | undefined;
  #repeatedAt = Number.NEGATIVE_INFINITY;

  constructor(link: Link, question: Question, now: number) {
    link.send(question);
    this.question = question;
    this.movedAt = now;
    this.checkAt = now + CHECK_MS;
    this.#link = link;
    this.#sentAt = now;
    this.#position = link.outgoing.transfers.next;
  }

  wake(now: number): void {
    if (now < this.checkAt) return;
    this.checkAt = now + CHECK_MS;
    if (this.#pingedAt === undefined && this.#link.outgoing.transfers.left >= this.#position) {
      this.#pingedAt = now;
      this.#link.sendPing(now);
    }
    if (this.#isInTransit && now - this.#sentAt < TRANSIT_MS_MAX) this.movedAt = now;
    if (now - Math.max(this.movedAt, this.#repeatedAt) < REPEAT_MS) return;
    this.#repeatedAt = now;
    this.#link.send(this.question);
  }

  get #isInTransit(): boolean {
    const { line, incoming } = this.#link;
    if (this.#pingedAt === undefined) return true;
    const hasArrived = line.awaitedSince === undefined || line.awaitedSince > this.#pingedAt;
    return !hasArrived || beginsDemotionReply(incoming.beginning);
  }
}
