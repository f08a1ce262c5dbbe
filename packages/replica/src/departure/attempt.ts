/**
 * A hand-over to one linked writer.
 *
 *     asking ─▶ willing ─▶ comparing ─▶ confirming ─▶ confirmed
 *
 * Invariants
 * 1. One request is outstanding at a time, and only the answer with its number counts.
 * 2. Only an answer to a request after the comparison confirms. The first one merely saves sending to the wrong peer.
 */
import type { Custody, Documents, Nodes, PendingUpdate } from "@yarrow/protocol";
import { BATCH_BYTES, BATCH_DOCUMENTS_MAX } from "@yarrow/protocol";
import type { ReplicaConfig } from "../config.ts";
import type { Credentials } from "../links/credentials.ts";
import type { Link } from "../links/link.ts";
import type { Links } from "../links/links.ts";
import type { SetTree } from "../set-tree/set-tree.ts";
import type { Store } from "../store.ts";
import { describeNames } from "./describe-names.ts";
import { OwnDifferences } from "./own-differences.ts";
import { Transfer } from "./transfer.ts";
import type { TransferParts } from "./transfer.ts";

/** The pause before a request is repeated whose answer brought no progress. */
const PAUSE_MS = 100;
/** A congested peer drops answers, so a request is repeated after this time. It doubles, in case the line is slow. */
const ANSWER_MS = 2_000;

export const REFUSALS = {
  joining: "has not completed its initial sync",
  leaving: "is leaving too",
  lacking: "has not stored the pending updates or the list of members",
} as const;

export interface AttemptParts extends TransferParts {
  readonly config: ReplicaConfig;
  readonly store: Store;
  readonly tree: SetTree;
  readonly links: Links;
  readonly credentials?: Credentials | undefined;
}

export class Attempt {
  readonly link: Link;
  phase: "asking" | "willing" | "comparing" | "confirming" | "confirmed" = "asking";
  readonly #parts: AttemptParts;
  readonly #nextRound: () => number;
  readonly #transfer: Transfer;
  #differences: OwnDifferences;
  /** The pending updates from the start of the comparison that are not confirmed yet, in batches. */
  #pending: PendingUpdate[][] = [];
  /** Why the comparison that is under way cannot prove anything. */
  #flaw: string | undefined;
  #refusal: string | undefined;
  /** The number of the outstanding request. */
  #round: number | undefined;
  #dueAt: number;
  #answerMs = ANSWER_MS;
  /** Consecutive replies that showed no further document as stored. */
  #fruitless = 0;

  constructor(parts: AttemptParts, link: Link, nextRound: () => number, now: number) {
    this.link = link;
    this.#parts = parts;
    this.#nextRound = nextRound;
    this.#transfer = new Transfer(parts);
    this.#differences = new OwnDifferences(parts.tree);
    this.#dueAt = now;
  }

  /** Why the writer has not confirmed yet, as the rest of a sentence about it. */
  get obstacle(): string {
    const names = this.#transfer.summaries.map(({ name }) => name);
    if (names.length === 0) return this.#refusal ?? "has not answered";
    const reason = this.link.takesOurs ? "" : ", and takes nothing from a follower";
    return `has not confirmed ${describeNames(names)}${reason}`;
  }

  /** Starts the comparison with a willing writer. */
  compare(now: number): void {
    this.phase = "comparing";
    this.#differences = new OwnDifferences(this.#parts.tree);
    this.#pending = readPending(this.#parts.store);
    const cannotSend = this.#pending.length > 0 && !this.link.takesOurs;
    const names = [...new Set(this.#pending.flat().map(({ name }) => name))];
    this.#flaw = cannotSend ? `cannot confirm the pending updates of ${describeNames(names)}` : undefined;
    this.#ask(now);
  }

  /** Call when nothing is staged. */
  take(message: Custody | Documents | Nodes, now: number): void {
    if (message.round !== this.#round || (message.type === "custody") === (this.phase === "comparing")) return;
    this.#round = undefined;
    this.#dueAt = Number.POSITIVE_INFINITY;
    switch (message.type) {
      case "custody":
        return this.#takeCustody(message.answer, now);
      case "documents":
        return this.#takeDocuments(message, now);
      case "nodes":
        this.#differences.take(message);
        return this.#ask(now);
    }
  }

  /** Call when nothing is staged. */
  wake(now: number): void {
    if (now < this.nextDeadline()) return;
    if (this.#round !== undefined) this.#answerMs *= 2;
    this.#ask(now);
  }

  /** A request or its answer may wait behind the fragments of a large message. */
  nextDeadline(): number {
    return this.#round === undefined ? this.#dueAt : Math.max(this.#dueAt, this.link.pieceAt + this.#answerMs);
  }

  #ask(now: number): void {
    this.#round = undefined;
    this.#dueAt = Number.POSITIVE_INFINITY;
    if (this.phase !== "comparing") return this.#askCustody(now);
    this.#gather(now);
    const { summaries } = this.#transfer;
    if (summaries.length > 0)
      return this.link.send({ type: "documents-ask", round: this.#begin(now), summaries, keys: [] });
    const question = this.#differences.question(this.#parts.config.nodesPerAskMax);
    if (question !== undefined) return this.link.send({ type: "nodes-ask", round: this.#begin(now), ...question });
    if (this.#flaw !== undefined) return this.#startOver(this.#flaw, now);
    this.phase = "confirming";
    this.#askCustody(now);
  }

  #gather(now: number): void {
    while (!this.#transfer.isFull) {
      const key = this.#differences.next();
      if (key === undefined) return;
      const name = this.#parts.store.readDocumentByKey(key)?.name;
      if (name === undefined) this.#flaw = "may lack a document whose record is damaged here";
      else if (!this.#transfer.add(name, now)) this.#flaw = `differs in ${describeNames([name])}, which is quarantined`;
    }
  }

  #takeDocuments(reply: Documents, now: number): void {
    this.#fruitless = this.#transfer.take(reply, now) > 0 ? 0 : this.#fruitless + 1;
    this.#transfer.send(this.link, reply, now, () => {
      this.#dueAt = this.#fruitless > 2 ? now + PAUSE_MS : now;
    });
  }

  #askCustody(now: number): void {
    const statements = this.#parts.credentials?.statements?.digest() ?? new Uint8Array();
    this.link.send({ type: "custody-ask", round: this.#begin(now), statements, pending: this.#pending[0] ?? [] });
  }

  #takeCustody(answer: Custody["answer"], now: number): void {
    if (answer !== "taken") return this.#startOver(REFUSALS[answer], now);
    if (this.phase === "asking") {
      this.phase = "willing";
      return;
    }
    this.#pending.shift();
    if (this.#pending.length > 0) this.#askCustody(now);
    else this.phase = "confirmed";
  }

  #startOver(refusal: string, now: number): void {
    this.phase = "asking";
    this.#refusal = refusal;
    this.#pending = [];
    this.#dueAt = now + PAUSE_MS;
  }

  /** Returns the number for a new request. */
  #begin(now: number): number {
    this.#round = this.#nextRound();
    this.#dueAt = now + this.#answerMs;
    return this.#round;
  }
}

/** Returns all pending updates, in batches that each fit into a message. */
export function readPending(store: Store): PendingUpdate[][] {
  const batches: PendingUpdate[][] = [];
  let bytes = Number.POSITIVE_INFINITY;
  for (const name of store.listPendingNames()) {
    const { id, incarnation } = store.readDocument(name)!;
    for (const { update } of store.readPending(id).flatMap(({ segment }) => segment ?? [])) {
      if (bytes >= BATCH_BYTES || batches.at(-1)!.length === BATCH_DOCUMENTS_MAX) {
        batches.push([]);
        bytes = 0;
      }
      batches.at(-1)!.push({ name, incarnation, update });
      bytes += update.length;
    }
  }
  return batches;
}
