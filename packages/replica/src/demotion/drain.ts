/**
 * Brings a demoted peer's data to one linked peer: finds the differing documents, sends them, and asks for a confirmation.
 *
 * Invariants
 * 1. One request is outstanding at a time, and only the answer with its number counts.
 * 2. Each document is noted once, so later changes add no work.
 * 3. Only an answer shows progress. Bytes in transit extend the wait for a few answers after that, because a peer with a
 *    full disk accepts the same bytes again and again.
 * 4. A follower gets this peer's final search marks before it is asked to confirm.
 */
import type { Custody, Documents, Nodes, PendingUpdate } from "@yarrow/protocol";
import { readPending, REFUSALS } from "../departure/attempt.ts";
import type { AttemptParts } from "../departure/attempt.ts";
import { describeNames } from "../departure/describe-names.ts";
import { OwnDifferences } from "../departure/own-differences.ts";
import { Transfer } from "../departure/transfer.ts";
import type { Link } from "../links/link.ts";
import type { SearchReports } from "../searches/search-reports.ts";
import { Request } from "./request.ts";
import type { Question } from "./request.ts";

/** The pause before the next request, by the number of answers since the last progress. The last one repeats. */
const PAUSES_MS = [0, 0, 100, 400, 1_000] as const;
/** Answers without progress after which transit no longer extends the wait (invariant 3). */
const FRUITLESS_MAX = 5;
/** Differing documents that are looked at in one step. Higher: clients wait longer. */
const KEYS_PER_STEP_MAX = 4_096;
/** How often a drain looks whether this peer's searches have ended. */
const SEARCHES_POLL_MS = 50;

const ANSWER_TYPES = { "custody-ask": "custody", "documents-ask": "documents", "nodes-ask": "nodes" } as const;

export type DemotionState = "sending" | "confirmed" | "unconfirmed";

/** `detail` is the rest of a sentence about the other peer. */
export interface DrainStatus {
  readonly state: DemotionState;
  readonly detail: string | undefined;
}

export interface DrainParts extends AttemptParts {
  readonly askDigest: (link: Link) => void;
  readonly searches: Pick<SearchReports, "isSearching">;
}

type Phase =
  | { readonly kind: "pausing"; readonly until: number }
  | { readonly kind: "asking"; readonly request: Request }
  /** A worker thread is encoding the documents to send. */
  | { readonly kind: "encoding" }
  | { readonly kind: "ended"; readonly outcome: DrainStatus };

export class Drain {
  readonly link: Link;
  readonly #parts: DrainParts;
  readonly #nextRound: () => number;
  readonly #transfer: Transfer;
  /** The pending updates from the start that the other peer has not taken yet, in batches. */
  readonly #pending: PendingUpdate[][];
  readonly #differences: OwnDifferences;
  #phase: Phase;
  /** Why this drain cannot end in a confirmation. */
  #flaw: string | undefined;
  #refusal: string | undefined;
  /** Until when the request for a confirmation waits for this peer's searches. */
  readonly #searchesUntil: number;
  #activeAt: number;
  #fruitless = 0;

  constructor(parts: DrainParts, link: Link, nextRound: () => number, now: number) {
    this.link = link;
    this.#parts = parts;
    this.#nextRound = nextRound;
    this.#transfer = new Transfer(parts);
    this.#differences = new OwnDifferences(parts.tree);
    this.#phase = { kind: "pausing", until: now };
    this.#activeAt = now;
    this.#searchesUntil = now + parts.config.roleDrainMs;
    this.#pending = readPending(parts.store);
    if (this.#pending.length > 0 && !link.takesOurs) {
      const names = new Set(this.#pending.flat().map(({ name }) => name));
      this.#flaw = `cannot confirm the pending updates of ${describeNames([...names])}`;
      this.#pending = [];
    }
  }

  get hasEnded(): boolean {
    return this.#phase.kind === "ended";
  }

  get status(): DrainStatus {
    return this.#phase.kind === "ended" ? this.#phase.outcome : { state: "sending", detail: this.#obstacle };
  }

  /** Call when nothing is staged. */
  take(message: Custody | Documents | Nodes, now: number): void {
    if (this.#phase.kind !== "asking") return;
    const { round, type } = this.#phase.request.question;
    if (message.round !== round || message.type !== ANSWER_TYPES[type]) return;
    this.#noteActivity(now);
    switch (message.type) {
      case "nodes":
        this.#differences.take(message);
        return this.#advance(now);
      case "documents":
        this.#noteAnswer(this.#transfer.take(message, now) > 0, now);
        this.#phase = { kind: "encoding" };
        return this.#transfer.send(this.link, message, now, () => this.#pause(now));
      case "custody":
        return this.#takeCustody(message.answer, now);
    }
  }

  /** Call when nothing is staged. */
  wake(now: number): void {
    if (this.hasEnded) return;
    if (this.link.state.kind !== "open") return this.#end("lost its link before it confirmed");
    if (this.#phase.kind === "pausing" && now >= this.#phase.until) this.#advance(now);
    if (this.#phase.kind !== "asking") return;
    const { request } = this.#phase;
    request.wake(now);
    this.#noteActivity(request.movedAt);
    if (now - this.#activeAt < this.link.line.silentMs(this.#parts.config.roleDrainMs)) return;
    this.#end(`${this.#obstacle}, and ${this.link.takesOurs ? "makes no progress" : "takes nothing from a follower"}`);
  }

  nextDeadline(): number {
    if (this.#phase.kind === "pausing") return this.#phase.until;
    return this.#phase.kind === "asking" ? this.#phase.request.checkAt : Number.POSITIVE_INFINITY;
  }

  get #obstacle(): string {
    const names = this.#transfer.summaries.map(({ name }) => name);
    if (names.length > 0) return `has not confirmed ${describeNames(names)}`;
    return this.#refusal ?? "has not answered yet";
  }

  #advance(now: number): void {
    const { config, credentials, searches, askDigest } = this.#parts;
    if (!this.#gather(now)) {
      this.#phase = { kind: "pausing", until: now };
      return;
    }
    const round = this.#nextRound();
    const { summaries } = this.#transfer;
    if (summaries.length > 0) return this.#ask({ type: "documents-ask", round, summaries, keys: [] }, now);
    const question = this.#differences.question(config.nodesPerAskMax);
    if (question !== undefined) return this.#ask({ type: "nodes-ask", round, ...question }, now);
    if (this.link.beatsOut && now < this.#searchesUntil && searches.isSearching) {
      this.#phase = { kind: "pausing", until: now + SEARCHES_POLL_MS };
      return this.#noteActivity(now);
    }
    askDigest(this.link);
    const statements = credentials?.statements?.digest() ?? new Uint8Array();
    this.#ask({ type: "custody-ask", round, statements, pending: this.#pending[0] ?? [] }, now);
  }

  /** Returns false if it must continue in the next step. */
  #gather(now: number): boolean {
    for (let count = 0; count < KEYS_PER_STEP_MAX; count++) {
      const key = this.#transfer.isFull ? undefined : this.#differences.next();
      if (key === undefined) return true;
      const name = this.#parts.store.readDocumentByKey(key)?.name;
      if (name === undefined) this.#flaw = "may lack a document whose record is damaged here";
      else if (!this.#transfer.add(name, now)) this.#flaw = `differs in ${describeNames([name])}, which is quarantined`;
    }
    return false;
  }

  #takeCustody(answer: Custody["answer"], now: number): void {
    if (answer !== "taken") {
      this.#refusal = answer === "leaving" ? "is shutting down or being demoted" : REFUSALS[answer];
      this.#noteAnswer(false, now);
      return this.#pause(now);
    }
    this.#noteAnswer(true, now);
    this.#pending.shift();
    if (this.#pending.length === 0) this.#end(this.#flaw);
    else this.#advance(now);
  }

  #ask(question: Question, now: number): void {
    this.#phase = { kind: "asking", request: new Request(this.link, question, now) };
  }

  #pause(now: number): void {
    if (!this.hasEnded)
      this.#phase = { kind: "pausing", until: now + (PAUSES_MS[this.#fruitless] ?? PAUSES_MS.at(-1)!) };
  }

  #noteAnswer(isProgress: boolean, now: number): void {
    this.#fruitless = isProgress ? 0 : this.#fruitless + 1;
    this.#noteActivity(now);
  }

  #noteActivity(at: number): void {
    if (this.#fruitless < FRUITLESS_MAX) this.#activeAt = Math.max(this.#activeAt, at);
  }

  #end(failure: string | undefined): void {
    this.#phase = {
      kind: "ended",
      outcome: { state: failure === undefined ? "confirmed" : "unconfirmed", detail: failure },
    };
  }
}
