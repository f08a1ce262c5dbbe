/**
 * The dispatcher for messages from other peers. Messages that change documents are staged immediately. Those that read
 * documents are handled after the batch is committed.
 */
import type { Custody, DocumentDifference, Documents, Message, Nodes, Stream } from "@yarrow/protocol";
import { assert, BATCH_DOCUMENTS_MAX, DEMOTION_ROUND_MIN, EXPRESS_ROUND } from "@yarrow/protocol";
import { isAnnouncement } from "../anti-entropy/difference.ts";
import type { Gossip } from "../gossip/gossip.ts";
import type { Link } from "../links/link.ts";
import type { Parts } from "../parts.ts";
import { isComparison } from "../revocations/comparison.ts";

/**
 * Adaptive batch size for streamed documents: a step longer than the first value halves it, and one shorter than the
 * second doubles it. Lower: clients wait less during an initial sync on a slow machine, and the sync takes longer.
 */
const STEP_LONG_MS = 50;
const STEP_SHORT_MS = 20;
/** Minimum number of streamed documents per step, because each step costs a commit. */
const PORTION_DOCUMENTS_MIN = 32;
/**
 * Queued stream batches per link: the current one, the prefetched one, and a late one from an abandoned round. A
 * correct peer never sends more, and anti-entropy recovers anything that is dropped.
 */
const BATCHES_PER_LINK_MAX = 3;

/** A received batch of a stream. */
interface Streamed {
  readonly link: Link;
  readonly message: Stream;
  /** How many of its documents have been applied, and how many of those changed something. */
  taken: number;
  changed: number;
  /** The next batch has been requested, or there is none. */
  askedOn: boolean;
}

export class Inbox {
  readonly #parts: Parts;
  readonly #later: (task: (now: number) => void) => void;
  /** Oldest first. */
  readonly #streamed: Streamed[] = [];
  /** The number of streamed documents to apply per step. */
  #portion = BATCH_DOCUMENTS_MAX;
  /** When the last step began, if it applied streamed documents. */
  #tookAt: number | undefined;

  constructor(parts: Parts, later: (task: (now: number) => void) => void) {
    this.#parts = parts;
    this.#later = later;
  }

  /** Whether another step is needed, to apply queued documents or to measure how long this one took. */
  get waiting(): boolean {
    return this.#streamed.length > 0 || this.#tookAt !== undefined;
  }

  take(link: Link, message: Message, now: number): void {
    const { membership, replication, reconciler, tree, links, interest, filling, resumption } = this.#parts;
    const reply = demotionReply(message);
    if (reply !== undefined) return this.#later((then) => this.#parts.demotion.take(link, reply, then));
    if (isChange(message) && !link.feedsUs) {
      const detail = `this ${link.own.role} does not accept ${message.type} from a ${link.hello?.role ?? "peer"} that it does not follow`;
      return links.refuse(link, "YARROW_NOT_A_WRITER", detail, now);
    }
    switch (message.type) {
      case "disconnect":
      case "forward-join":
      case "shuffle":
      case "shuffle-reply":
        return membership.take(link, message, now);
      case "broadcast":
        return replication.broadcast(link, message, now);
      case "acknowledge":
        return replication.acknowledge(message, now);
      case "cover-ask":
        return replication.coverAsk(link, message, now);
      case "presence":
        return replication.presence(link, message, now);
      case "have":
      case "graft":
      case "prune":
      case "gone":
        return this.#later((then) => this.#aboutBroadcasts(link, message, then));
      case "interest":
        return interest.take(link, message, now);
      case "interest-offer":
        return interest.takeOffer(link, message, now);
      case "health":
      case "relayed-health":
        return this.#parts.sites.take(link, message, now);
      case "custody-ask":
        return this.#parts.custodian.take(link, message, now);
      case "features":
        return filling.take(link, message, now);
      case "documents": {
        if (message.reply) reconciler.beforeMerge(link, message, now);
        const changed = replication.differences(link, message.documents, true, now);
        return this.#later((then) => {
          if (message.reply) this.#parts.verifier.takeDocuments(link, message, then);
          if (message.reply) this.#parts.departure.take(link, message, then);
          if (message.round === EXPRESS_ROUND) this.#parts.express.take(link, message, then);
          else if (message.reply) reconciler.takeDocuments(link, message, changed, then);
          else {
            link.send({ type: "documents-taken", round: message.round, root: tree.root() });
            // The other side left out what we asked for. A round of our own finds out whether we still lack it.
            if (message.documents.length + message.omitted.length === 0) reconciler.suspect(link.id, then);
          }
        });
      }
      case "kept":
        return resumption.takeKept(link, message, now);
      case "remainder": {
        const whole = resumption.complete(link, message);
        return reconciler.receiving(link, replication.differences(link, whole ? [whole] : [], true, now), now);
      }
      case "stream":
        return this.#queue(link, message, now);
      default:
        return this.#later((then) => this.#question(link, message, then));
    }
  }

  /**
   * Applies streamed documents while the sender prepares the next batch. Each step takes only a portion, so that
   * clients are served in between even on a slow machine.
   */
  takeStreamed(now: number): void {
    this.#measure(now);
    for (let room = this.#portion; room > 0 && this.#streamed.length > 0;) {
      const streamed = this.#streamed[0]!;
      const documents = streamed.message.documents.slice(streamed.taken, streamed.taken + room);
      room -= documents.length;
      this.#tookAt = now;
      this.#takeSome(streamed, documents, now);
      if (streamed.taken === streamed.message.documents.length) this.#streamed.shift();
    }
  }

  #queue(link: Link, message: Stream, now: number): void {
    const waiting = this.#streamed.filter((streamed) => streamed.link === link).length;
    // More than was requested. Anti-entropy recovers what is dropped here.
    if (waiting >= BATCHES_PER_LINK_MAX) return;
    const streamed: Streamed = { link, message, taken: 0, changed: 0, askedOn: false };
    this.#streamed.push(streamed);
    if (waiting === 0) this.#askOn(streamed, now);
  }

  /**
   * Prefetches the next batch. It is not called while an earlier batch of the link is being applied, or a fast sender
   * would make the queue grow without bound.
   */
  #askOn(streamed: Streamed, now: number): void {
    if (streamed.askedOn) return;
    streamed.askedOn = true;
    this.#parts.reconciler.askOn(streamed.link, streamed.message, now);
  }

  #takeSome(streamed: Streamed, portion: readonly DocumentDifference[], now: number): void {
    const { replication, reconciler, catalog } = this.#parts;
    const documents = portion.filter((difference) => !isAnnouncement(difference));
    const { link, message } = streamed;
    this.#askOn(streamed, now);
    const names = documents.map(({ name }) => name);
    catalog.meet(documents, now);
    streamed.taken += portion.length;
    streamed.changed += replication.differences(link, documents, false, now);
    const last = streamed.taken === message.documents.length;
    this.#later((then) => {
      // No client asked for these documents, so an initial sync does not fill the cache with them.
      for (const name of names) catalog.evictUnused(name);
      if (!last) return;
      reconciler.takeStream(link, message, streamed.changed, then);
      const next = this.#streamed.find((other) => other.link === link);
      if (next !== undefined) this.#askOn(next, then);
    });
  }

  #measure(now: number): void {
    if (this.#tookAt === undefined) return;
    const ms = now - this.#tookAt;
    this.#tookAt = undefined;
    if (ms > STEP_LONG_MS) this.#portion = Math.max(PORTION_DOCUMENTS_MIN, this.#portion >> 1);
    else if (ms < STEP_SHORT_MS) this.#portion = Math.min(BATCH_DOCUMENTS_MAX, this.#portion * 2);
  }

  /** Runs after the commit, because this batch may contain the broadcasts that are announced or requested. */
  #aboutBroadcasts(link: Link, message: Parameters<Gossip["takeAbout"]>[1], now: number): void {
    if (link.state.kind === "open") this.#parts.gossip.takeAbout(link, message, now);
  }

  #question(link: Link, message: Message, now: number): void {
    const { reconciler, responder, verifier, lag, highWater, searches } = this.#parts;
    if (link.state.kind !== "open" || (isCostly(message) && !link.takesAnswers)) return;
    if (isComparison(message)) return this.#parts.revocations.take(link, message, now);
    switch (message.type) {
      case "beat":
        searches.take(link, message.progress);
        return lag.takeBeat(link, message, now);
      case "beat-ask":
        return lag.takeAsk(link, message, now);
      case "lag-report":
        return lag.takeReport(link, message, now);
      case "recall":
        return highWater.recalled(link, message.sequence);
      case "digest":
        searches.take(link, message.progress);
        highWater.told(link, message.lastSequence, now);
        return reconciler.takeDigest(link, message, now);
      case "custody":
        return this.#parts.departure.take(link, message, now);
      case "nodes":
        this.#parts.departure.take(link, message, now);
        return reconciler.takeNodes(link, message, now);
      case "documents-taken":
        return reconciler.takeTaken(link, message, now);
      case "nodes-ask":
        reconciler.asked(link);
        return responder.nodes(link, message);
      case "documents-ask":
        if (message.round === EXPRESS_ROUND) return this.#parts.express.answer(link, message.summaries, true, now);
        reconciler.asked(link);
        return responder.documents(link, message, now);
      case "stream-ask":
        reconciler.asked(link);
        return responder.stream(link, message, now);
      case "verify-ask":
        return verifier.answer(link, message, now);
      case "verify-page":
        return verifier.takePage(link, message, now);
      default:
        return assert(false, `message ${message.type} is handled by the links`);
    }
  }
}

/** These are only read and never applied, so a follower may send them too. */
function demotionReply(message: Message): Custody | Documents | Nodes | undefined {
  if (message.type !== "custody" && message.type !== "nodes" && message.type !== "documents") return undefined;
  const isReply = message.type !== "documents" || message.reply;
  return isReply && message.round >= DEMOTION_ROUND_MIN ? message : undefined;
}

/** Whether the reply may be large. */
function isCostly({ type }: Message): boolean {
  return type === "nodes-ask" || type === "documents-ask" || type === "stream-ask" || type === "verify-ask";
}

/** Whether a message can change content, an incarnation or a fence. */
function isChange(message: Message): boolean {
  const { type } = message;
  if (type === "custody-ask") return message.pending.length > 0;
  return type === "broadcast" || type === "documents" || type === "stream" || type === "remainder";
}
