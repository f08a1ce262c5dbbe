/**
 * Shows that two peers are in step on documents that are never equal, because some keystroke is always in transit.
 *
 * This peer notes its state of each document, and asks with a `documents-ask` outside any round.
 * The reply gives the other side's exact state: the noted one, plus the update, minus what its summary lacks.
 * A document is *exchanged* once the other side has the noted state, and this peer has committed the reply.
 *
 * A link that carries changes one way is checked only in that direction. A follower answers no such request, so its
 * reported lag is used instead.
 */
import type { DocumentDifference, Documents } from "@yarrow/protocol";
import { BATCH_BYTES, BATCH_DOCUMENTS_MAX } from "@yarrow/protocol";
import { summaryBytes } from "../anti-entropy/difference.ts";
import { holdsNoted, newsIn, noteState } from "../anti-entropy/noted-state.ts";
import type { Noted } from "../anti-entropy/noted-state.ts";
import type { Catalog } from "../catalog/catalog.ts";
import type { Link } from "../links/link.ts";
import type { Isolation } from "../quarantine/isolation.ts";

/** Added to a request's number, so that its reply matches no round. */
const FIRST_ROUND = 2 ** 40;

export interface MovingDocumentsParts {
  readonly catalog: Catalog;
  readonly isolation: Isolation;
}

export class MovingDocuments {
  readonly #parts: MovingDocumentsParts;
  readonly #round: number;
  readonly #startedAt: number;
  /** At most one batch. A request is repeated with the same state, so that the other side can catch up with it. */
  readonly #noted = new Map<string, Noted>();
  readonly #exchanged = new Set<string>();
  /** Whether the other side can ever get the noted state from this peer. */
  #takesOurs = true;

  /** `id` is unique in the process. */
  constructor(parts: MovingDocumentsParts, id: number, now: number) {
    this.#parts = parts;
    this.#round = FIRST_ROUND + id;
    this.#startedAt = now;
  }

  isExchanged(name: string): boolean {
    return this.#exchanged.has(name);
  }

  /** Call when nothing is staged, and again until all of the documents are exchanged. */
  ask(link: Link, names: readonly string[], now: number): void {
    // During a long transfer the peers are not in step, and the reply might repeat a large part of it.
    if (link.isBacklogged(now) || link.theyHoldMore + link.weHoldMore > 0) return;
    if (!link.feedsUs) {
      if (this.#hasFollowerCaughtUp(link)) for (const name of names) this.#exchanged.add(name);
      return;
    }
    this.#takesOurs = link.takesOurs;
    const wanted = new Set(names);
    for (const name of this.#noted.keys()) if (!wanted.has(name)) this.#noted.delete(name);
    let bytes = [...this.#noted.values()].reduce((total, { summary }) => total + summaryBytes(summary), 0);
    for (const name of names) {
      if (this.#noted.size >= BATCH_DOCUMENTS_MAX || bytes >= BATCH_BYTES) break;
      if (!this.#noted.has(name)) this.#parts.isolation.guard(name, now, () => (bytes += this.#note(name, now)));
    }
    const summaries = [...this.#noted.values()].map(({ summary }) => summary);
    if (summaries.length > 0) link.send({ type: "documents-ask", round: this.#round, summaries, keys: [] });
  }

  /** Call after the message's differences are committed. Replies to other requests are ignored. */
  take({ round, documents }: Documents, now: number): void {
    if (round !== this.#round) return;
    for (const difference of documents) {
      const { name } = difference;
      const noted = this.#noted.get(name);
      if (noted === undefined) continue;
      this.#parts.isolation.guard(name, now, () => {
        if (this.#isMutual(noted, difference, now)) this.#exchanged.add(name);
      });
    }
  }

  /** Returns the size of the summary. */
  #note(name: string, now: number): number {
    const noted = noteState(this.#parts.catalog.entry(name, now));
    this.#noted.set(name, noted);
    return summaryBytes(noted.summary);
  }

  #isMutual(noted: Noted, difference: DocumentDifference, now: number): boolean {
    const { catalog } = this.#parts;
    const { name, incarnation } = difference;
    const news = newsIn(difference, catalog);
    if (news === undefined) return false;
    const entry = catalog.entry(name, now);
    const weHaveTheirs =
      entry.incarnation === incarnation ? entry.lattice.covers(news) : entry.incarnation > incarnation;
    return weHaveTheirs && (!this.#takesOurs || holdsNoted(noted, difference, news));
  }

  #hasFollowerCaughtUp({ lag, rttMs = 0 }: Link): boolean {
    const lagMs = lag.report?.report.lagMs;
    return lagMs !== undefined && lag.report!.at - rttMs - lagMs >= this.#startedAt;
  }
}
