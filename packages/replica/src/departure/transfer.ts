/**
 * The documents that a leaving or demoted peer is sending to one other peer. A document stays here until a reply shows
 * that this peer has its noted state. Sending proves nothing, because its disk may be full.
 */
import type { DocumentDifference, Documents, DocumentSummary } from "@yarrow/protocol";
import { BATCH_BYTES, BATCH_DOCUMENTS_MAX } from "@yarrow/protocol";
import { summaryBytes } from "../anti-entropy/difference.ts";
import { holdsNoted, newsIn, noteState } from "../anti-entropy/noted-state.ts";
import type { Noted } from "../anti-entropy/noted-state.ts";
import type { Responder } from "../anti-entropy/responder.ts";
import type { Catalog } from "../catalog/catalog.ts";
import { isFenceFull } from "../document/fences/fence-marks.ts";
import type { Link } from "../links/link.ts";
import type { Isolation } from "../quarantine/isolation.ts";

export interface TransferParts {
  readonly catalog: Catalog;
  readonly isolation: Isolation;
  readonly responder: Responder;
}

export class Transfer {
  readonly #parts: TransferParts;
  /** At most one batch. */
  readonly #noted = new Map<string, Noted>();
  #bytes = 0;

  constructor(parts: TransferParts) {
    this.#parts = parts;
  }

  get isFull(): boolean {
    return this.#noted.size >= BATCH_DOCUMENTS_MAX || this.#bytes >= BATCH_BYTES;
  }

  get summaries(): DocumentSummary[] {
    return Array.from(this.#noted.values(), ({ summary }) => summary);
  }

  /** Returns false if the document cannot be read. */
  add(name: string, now: number): boolean {
    const { isolation, catalog } = this.#parts;
    return isolation.guard(name, now, () => {
      const entry = catalog.entry(name, now);
      // The replies are relative to the noted state.
      entry.late.forgetTold();
      const noted = noteState(entry);
      this.#noted.set(name, noted);
      this.#bytes += summaryBytes(noted.summary);
    });
  }

  /** Removes the documents that the writer has, and returns their number. Call after the reply is committed. */
  take({ documents }: Documents, now: number): number {
    const before = this.#noted.size;
    for (const difference of documents) {
      const noted = this.#noted.get(difference.name);
      if (noted === undefined || !this.#isHeld(noted, difference, now)) continue;
      this.#noted.delete(difference.name);
      this.#bytes -= summaryBytes(noted.summary);
    }
    return before - this.#noted.size;
  }

  /** Sends one batch of what the reply asks for. `done` is called later if that needs a worker. */
  send(link: Link, { round, documents }: Documents, now: number, done: () => void): void {
    const { responder } = this.#parts;
    const wanted = documents.flatMap(({ summary }) => (summary && this.#noted.has(summary.name) ? summary : []));
    if (wanted.length === 0 || !link.takesOurs) return done();
    responder.collect({ link, postponedMax: 0 }, wanted, now, ({ documents: differences, omitted, remainders }) => {
      // The summaries stay, because they tell the other peer what this one lacks. A demoted peer has merged none of that.
      const content = { documents: differences, omitted: differences.length === 0 ? omitted : [] };
      responder.send(link, { type: "documents", round, reply: false, ...content }, remainders);
      done();
    });
  }

  #isHeld(noted: Noted, difference: DocumentDifference, now: number): boolean {
    const { catalog } = this.#parts;
    const { name, incarnation, summary } = difference;
    if (incarnation > noted.summary.incarnation) {
      // This peer rescues its edits from the ended incarnation only once it has stored that end.
      return catalog.entry(name, now).incarnation >= incarnation;
    }
    const news = newsIn(difference, catalog);
    if (news === undefined || !holdsNoted(noted, difference, news)) return false;
    if (summary === undefined) return true;
    const fence = new Set(summary.fence);
    return isFenceFull(fence) || noted.summary.fence.every((id) => fence.has(id));
  }
}
