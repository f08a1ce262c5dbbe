/**
 * Repairs open documents ahead of a long catch-up. A round transfers documents in key order, which takes minutes on a
 * slow link with a large backlog. Until a document's turn, its new keystrokes would stay pending behind the missing ones.
 *
 * While a link carries bulk traffic, this peer therefore asks directly for the documents that are open here or have
 * pending updates. The request is a `documents-ask` outside any round, and repairs both directions. Only small
 * differences are sent, each as a message of its own, so that it overtakes the backlog. Nothing is retried, because the
 * rounds still guarantee convergence.
 */
import type { Documents, DocumentSummary } from "@yarrow/protocol";
import { EXPRESS_ROUND } from "@yarrow/protocol";
import type { Catalog } from "../catalog/catalog.ts";
import type { Encoder } from "../catalog/encoder.ts";
import type { ReplicaConfig } from "../config.ts";
import type { Link } from "../links/link.ts";
import type { Isolation } from "../quarantine/isolation.ts";
import { differenceFor, isNothing, oneWay, summariseFor, summaryBytes } from "./difference.ts";

/** A larger difference is left to the round, which would otherwise send it a second time. */
const EXPRESS_DIFFERENCE_BYTES_MAX = 16 * 1024;
/** Bytes of summaries that are sent on a link in each {@link EXPRESS_INTERVAL_MS}. */
const EXPRESS_ASK_BYTES = 8 * 1024;
/** On a slow line, the summaries take at most this share of the bytes that the backlog has moved meanwhile. */
const EXPRESS_ASK_SHARE = 1 / 8;
/** How long a document waits for an express repair. A fast link has completed its round by then. */
const EXPRESS_INTERVAL_MS = 500;
/** Documents that wait for an express repair on one link. Further ones are left to the round. */
const EXPRESS_DOCUMENTS_MAX = 1_024;

interface LinkState {
  /** Oldest first. */
  readonly wanted: Set<string>;
  /** Whether the documents that are open here still have to be added to `wanted`. */
  wantsOpen: boolean;
  askAt: number;
  /** The line's `movedBytes` at the last request. */
  movedBytes: number;
  /** Documents whose difference was too large, and when to compute it again. */
  readonly large: Map<string, number>;
}

export interface ExpressRepairParts {
  readonly config: ReplicaConfig;
  readonly catalog: Catalog;
  readonly encoder: Encoder;
  readonly isolation: Isolation;
  readonly openDocuments: () => Iterable<string>;
}

export class ExpressRepair {
  readonly #parts: ExpressRepairParts;
  readonly #links = new Map<Link, LinkState>();

  constructor(parts: ExpressRepairParts) {
    this.#parts = parts;
  }

  linkOpened(link: Link, now: number): void {
    this.#links.set(link, {
      wanted: new Set(),
      wantsOpen: true,
      askAt: now + EXPRESS_INTERVAL_MS,
      movedBytes: 0,
      large: new Map(),
    });
  }

  linkEnded(link: Link): void {
    this.#links.delete(link);
  }

  equal(link: Link): void {
    const state = this.#links.get(link);
    if (state === undefined) return;
    state.wantsOpen = false;
    state.wanted.clear();
    state.large.clear();
  }

  /** Notes that one side of the link lacks a part of the document. */
  want(link: Link, name: string, now: number): void {
    const state = this.#links.get(link);
    if (state === undefined || state.wanted.size >= EXPRESS_DOCUMENTS_MAX) return;
    if (state.wanted.size === 0 && !state.wantsOpen) state.askAt = now + EXPRESS_INTERVAL_MS;
    state.wanted.add(name);
  }

  /** Answers a request, or the summaries in a reply. Call when nothing is staged. */
  answer(link: Link, summaries: readonly DocumentSummary[], reply: boolean, now: number): void {
    const { config, catalog, encoder, isolation } = this.#parts;
    const large = this.#links.get(link)?.large;
    if (large === undefined || !link.takesOurs) return;
    // A slow line leaves more to the round, which can resume a difference.
    const bytesMax = Math.min(EXPRESS_DIFFERENCE_BYTES_MAX, link.line.isSlow ? link.outgoing.windowBytes : Infinity);
    for (const theirs of summaries) {
      const { name } = theirs;
      // A queued change would be part of the difference, and so be sent twice.
      if (now < (large.get(name) ?? 0) || link.outgoing.holds(name)) continue;
      isolation.guard(name, now, () =>
        differenceFor(link.id, catalog.entry(name, now), theirs, encoder, (difference) => {
          if (difference === undefined || isNothing(difference) || catalog.withholds(theirs)) return;
          if (difference.update.length > bytesMax) {
            if (large.size >= EXPRESS_DOCUMENTS_MAX) large.clear();
            return void large.set(name, now + config.roundTimeoutMs);
          }
          const answer = link.feedsUs ? difference : oneWay(difference);
          const documents = [reply ? answer : { ...difference, summary: undefined }];
          link.answer({ type: "documents", round: EXPRESS_ROUND, reply, documents, omitted: [] }, { name });
        }),
      );
    }
  }

  /** Sends what the other side lacks. Call after the message's differences are committed. */
  take(link: Link, { reply, documents }: Documents, now: number): void {
    const summaries = documents.flatMap(({ summary }) => summary ?? []);
    if (reply) this.answer(link, summaries, false, now);
  }

  /** Call when nothing is staged. */
  wake(now: number): void {
    for (const [link, state] of this.#links) {
      if (link.pieceAt >= state.askAt && link.feedsUs) this.#ask(link, state, now);
    }
  }

  /** No timer is needed: requests are due only while fragments cross the link, and each of those causes a step. */
  nextDeadline(): number {
    return Number.POSITIVE_INFINITY;
  }

  #ask(link: Link, state: LinkState, now: number): void {
    const { catalog, isolation, openDocuments } = this.#parts;
    if (state.wantsOpen) {
      for (const name of openDocuments()) if (state.wanted.size < EXPRESS_DOCUMENTS_MAX) state.wanted.add(name);
      state.wantsOpen = false;
    }
    state.askAt = now + EXPRESS_INTERVAL_MS;
    const bytesMax = Math.min(EXPRESS_ASK_BYTES, (link.line.movedBytes - state.movedBytes) * EXPRESS_ASK_SHARE);
    state.movedBytes = link.line.movedBytes;
    let bytes = 0;
    for (const name of state.wanted) {
      if (bytes >= bytesMax) return;
      if (link.outgoing.holds(name)) continue;
      state.wanted.delete(name);
      isolation.guard(name, now, () => {
        const summary = summariseFor(link.id, catalog.entry(name, now));
        bytes += summaryBytes(summary);
        link.send({ type: "documents-ask", round: EXPRESS_ROUND, summaries: [summary], keys: [] }, { name });
      });
    }
  }
}
