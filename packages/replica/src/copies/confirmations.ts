/**
 * Semi-synchronous replication: an edit is acknowledged to its author once enough other peers have committed it. Peers
 * are queried once per batch and document, directly after the push. The query is repeated while answers are missing,
 * and whenever a link opens. Distinct peer ids are counted, so two processes with the same identity are one copy.
 *
 * Invariants
 * 1. In synchronous mode, an author gets no acknowledgement until the edit is on as many peers as the policy requires.
 * 2. A document's edits are confirmed in commit order.
 * 3. In degraded mode, edits are acknowledged immediately but still queried. The mode starts when an edit has waited
 *    for `timeoutMs`. It ends automatically once answers arrive again and nothing has waited that long.
 * 4. When the automatic policy stops expecting a writer, all waiting edits are acknowledged, and no longer queried.
 *
 * All other subscribers see an edit as soon as it is committed here. The peers with copies show it to their readers
 * immediately anyway, and any client that has seen it passes it to the next peer it connects to. The author's other
 * frames are not queued behind the echo, because one missing copy would then hide everyone else's edits.
 *
 * An acknowledgement must not leak by another route. The state vectors that we send leave out unconfirmed edits, and a
 * session that was ahead of this peer when it attached counts as the author of that content. One leak remains: the
 * first answer on a new connection contains the whole delete set, including unconfirmed deletions. No released provider
 * treats that as an acknowledgement.
 */
import type { Incarnation, PeerId, ProcessId } from "@yarrow/protocol";
import type { ReplicaConfig } from "../config.ts";
import type { CopiesPolicy } from "./copies-policy.ts";
import { encodeContribution } from "../document/lattice/contribution.ts";
import type { Lattice } from "../document/lattice/lattice.ts";
import { mergeUpdates } from "../document/updates/merge.ts";
import type { Effect } from "../effect.ts";
import type { AwaitStates, RequestId, SubscriberId } from "../event.ts";
import { Account } from "./account.ts";
import type { Batch, Wrote, Authored, AwaitedState } from "./account.ts";
import type { ExpectedWriter } from "./expected-writer.ts";
import { StateWaits } from "./state-waits.ts";
import type { Gossip } from "../gossip/gossip.ts";
import { Unconfirmed } from "./unconfirmed.ts";

/** The delay before a query is repeated. It doubles up to LAST_WAIT_MS. */
const FIRST_WAIT_MS = 250;
const LAST_WAIT_MS = 4_000;
/** Maximum number of repeated queries per tick. The rest wait for later ticks. */
const ASKS_PER_TICK_MAX = 500;
/** Number of peers whose last acknowledgement time is remembered. */
const ACKNOWLEDGERS_MAX = 256;
/** Repeated queries per document for which answers are still accepted. */
const REPEATS_MAX = 8;

const NO_STARTS: Authored["starts"] = new Map();
const NO_WRITERS: ReadonlyMap<SubscriberId, Wrote> = new Map();

export interface CopiesStatus {
  readonly wanted: number;
  readonly whenMissing: CopiesPolicy["whenMissing"];
  readonly timeoutMs: number;
  /** `off` means that no copies are required. */
  readonly state: "off" | "synchronous" | "degraded";
  /** Unacknowledged edits, and how long the oldest has waited. */
  readonly waiting: { readonly edits: number; readonly documents: number; readonly oldestMs: number };
  /** How often the peer has degraded since it started, and how many edits were acknowledged without copies. */
  readonly degradations: number;
  readonly skipped: number;
  /** The peers that confirm copies, and how long ago each last did. */
  readonly peers: readonly { readonly peerId: PeerId; readonly agoMs: number }[];
}

interface Question {
  readonly account: Account;
  readonly from: number;
  readonly upTo: number;
}

export interface ConfirmationsParts {
  readonly config: ReplicaConfig;
  readonly copiesPolicy: CopiesPolicy;
  readonly expectedWriter: ExpectedWriter;
  readonly gossip: Gossip;
  readonly processId: ProcessId;
  readonly peerId: PeerId;
  readonly emit: (effect: Effect) => void;
  /** Runs a task after this batch is committed and delivered. */
  readonly later: (task: (now: number) => void) => void;
}

export class Confirmations {
  readonly #parts: ConfirmationsParts;
  readonly #accounts = new Map<string, Account>();
  readonly #questions = new Map<number, Question>();
  readonly #unasked = new Set<Account>();
  readonly #unconfirmed: Unconfirmed;
  readonly #waits: StateWaits;
  readonly #acknowledgers = new Map<PeerId, number>();
  #isActive: boolean;
  /** True while a write has waited for `timeoutMs` in synchronous mode. */
  #isOverdue = false;
  #degradedAt: number | undefined;
  /** True if a batch has been confirmed since the peer degraded. */
  #hopeful = false;
  #degradations = 0;
  #skipped = 0;
  #tickAt = Number.POSITIVE_INFINITY;

  constructor(parts: ConfirmationsParts) {
    this.#parts = parts;
    this.#unconfirmed = new Unconfirmed(parts.config, parts.later);
    this.#waits = new StateWaits(parts.emit);
    this.#isActive = parts.copiesPolicy.copies > 0 && parts.copiesPolicy.isAutomatic !== true;
  }

  /** True if the policy requires copies now. */
  get active(): boolean {
    return this.#isActive;
  }

  /** True if new edits must wait for copies. */
  get synchronous(): boolean {
    return this.active && this.#degradedAt === undefined;
  }

  /**
   * Starts tracking a committed change. In synchronous mode the subscribers in `wrote` are acknowledged once it is
   * confirmed. Otherwise they already have been. Returns the subscribers to evict because too much is waiting.
   */
  take(
    document: { readonly name: string; readonly incarnation: Incarnation },
    authored: Authored,
    wrote: ReadonlyMap<SubscriberId, Wrote>,
    now: number,
  ): SubscriberId[] {
    if (!this.synchronous) this.#skip(authored.edits);
    let account = this.#accounts.get(document.name);
    if (account === undefined) {
      if (this.#accounts.size >= this.#parts.config.copiesDocumentsMax) return this.#overflow(wrote, now);
      account = this.#open(document.name, document, now);
    }
    if (this.synchronous) account.add(authored, wrote, now);
    else account.add({ ...authored, starts: new Map() }, new Map(), now);
    if (account.asked < (this.synchronous ? this.#parts.config.copiesQuestionsMax : 1)) this.#askSoon(account);
    if (!this.synchronous) return [];
    return [...wrote].flatMap(([subscriber, one]) => (this.#unconfirmed.hold(subscriber, one) ? [] : [subscriber]));
  }

  /**
   * Answers the request with a `copies` effect once the policy is met for these committed states, or fails it after
   * `timeoutMs`. The states are queried until they are confirmed, even then.
   */
  awaitStates({ request, states, timeoutMs }: Omit<AwaitStates, "type">, now: number): void {
    const { config, copiesPolicy } = this.#parts;
    if (!this.active || states.length === 0) return this.#waits.add(request, [], now);
    const isFull = this.#accounts.size >= config.copiesDocumentsMax || this.#waits.size >= config.copyRequestsMax;
    if (isFull && this.synchronous) {
      if (copiesPolicy.whenMissing === "wait")
        return this.#waits.fail(request, [], "too many writes are already waiting for copies");
      this.#degrade(states[0]!.name, now);
    }
    const batches = isFull ? [] : states.map((state) => this.#track(state, now));
    if (!this.synchronous) this.#skip(states.length);
    this.#waits.add(request, this.synchronous ? batches : [], now + timeoutMs);
    if (this.synchronous) this.#tickBy(now + timeoutMs);
  }

  cancel(request: RequestId): void {
    this.#waits.cancel(request);
  }

  /** True if the subscriber has unconfirmed edits. */
  waitsFor(subscriber: SubscriberId): boolean {
    return this.#unconfirmed.has(subscriber);
  }

  /** Runs the task once the subscriber has no unconfirmed edits. A later task replaces an earlier one. */
  postpone(subscriber: SubscriberId, task: (now: number) => void): void {
    this.#unconfirmed.postpone(subscriber, task);
  }

  /** Drops the pending acknowledgements of a detached subscriber. */
  forget(subscriber: SubscriberId, name: string): void {
    this.#unconfirmed.forget(subscriber, this.#accounts.get(name));
  }

  /** Stops tracking a document whose incarnation has ended. The caller evicts its authors. */
  drop(name: string): void {
    const account = this.#accounts.get(name);
    if (account === undefined) return;
    for (const batch of account.batches) this.#unconfirmed.letGo(batch);
    this.#close(account);
  }

  /** Call when a damaged document has been rebuilt, and its authors are evicted. */
  rebuilt(name: string, intact: Lattice): void {
    for (const account of this.#accounts.values()) if (account.name === name) account.limitTo(intact);
  }

  /** Lowers a document's clocks so that they exclude unconfirmed edits. */
  hide(name: string, clocks: Map<number, number>): void {
    this.#accounts.get(name)?.hide(clocks);
  }

  /** False if {@link hide} would change nothing. */
  hidesAny(name: string): boolean {
    return this.#accounts.get(name)?.batches.some(({ starts }) => starts.size > 0) === true;
  }

  acknowledged(subject: number, peerId: PeerId, now: number): void {
    if (!this.active || peerId === this.#parts.peerId) return;
    const question = this.#questions.get(subject);
    if (question === undefined) return;
    this.#noteAcknowledger(peerId, now);
    const { account, from, upTo } = question;
    for (const batch of account.batches) {
      if (batch.number >= from && batch.number <= upTo) batch.reached.add(peerId);
    }
    // Wait for this batch to commit, because it may delete the document and evict its authors.
    this.#parts.later((then) => this.#confirm(account, then));
  }

  linkOpened(now: number): void {
    for (const account of this.#accounts.values()) {
      account.askAt = now;
      account.waitMs = FIRST_WAIT_MS / 2;
    }
    if (this.#accounts.size > 0) this.#tickAt = now;
  }

  /** The last expected writer may have gone. */
  linkEnded(now: number): void {
    if (this.#parts.copiesPolicy.isAutomatic === true && this.#accounts.size > 0) this.#tickAt = now;
  }

  wake(now: number): void {
    const { copiesPolicy, expectedWriter } = this.#parts;
    if (copiesPolicy.isAutomatic === true) this.#setActive(expectedWriter.check());
    if (now < this.#tickAt) return;
    const limit = now - copiesPolicy.timeoutMs;
    const oldest = this.#oldest();
    if (this.synchronous && copiesPolicy.whenMissing === "degrade" && oldest !== undefined && oldest.since <= limit) {
      this.#degrade(oldest.name, now);
    } else if (this.#degradedAt !== undefined && this.#hopeful && (oldest === undefined || oldest.since > limit)) {
      this.#observe({ kind: "copies-recovered", ms: now - this.#degradedAt });
      this.#degradedAt = undefined;
    }
    this.#noteOverdue(this.synchronous && oldest !== undefined && oldest.since <= limit);
    this.#waits.expire(now);
    this.#askAgain(now);
    this.#tickAt = this.#nextTick(now);
  }

  nextDeadline(): number {
    return this.#tickAt;
  }

  status(now: number): CopiesStatus {
    const { copies, whenMissing, timeoutMs } = this.#parts.copiesPolicy;
    const edits = this.#unconfirmed.edits + this.#waits.size;
    const oldest = edits > 0 || this.#isOverdue ? this.#oldest() : undefined;
    return {
      wanted: this.active ? copies : 0,
      whenMissing,
      timeoutMs,
      state: !this.active ? "off" : this.synchronous ? "synchronous" : "degraded",
      waiting: {
        edits,
        documents: this.#accounts.size,
        oldestMs: oldest === undefined ? 0 : Math.max(0, now - oldest.since),
      },
      degradations: this.#degradations,
      skipped: this.#skipped,
      peers: [...this.#acknowledgers].map(([peerId, at]) => ({ peerId, agoMs: Math.max(0, now - at) })),
    };
  }

  // Waiting

  /** Invariant 4. */
  #setActive(isActive: boolean): void {
    if (isActive === this.#isActive) return;
    this.#isActive = isActive;
    if (isActive) return;
    this.#degradedAt = undefined;
    this.#noteOverdue(false);
    // Wait for this batch to commit, because it may delete a document and evict its authors.
    this.#parts.later(() => {
      for (const account of this.#accounts.values()) {
        for (const batch of account.batches) this.#letGo(batch);
        this.#close(account);
      }
    });
  }

  #noteOverdue(isOverdue: boolean): void {
    if (isOverdue === this.#isOverdue) return;
    this.#isOverdue = isOverdue;
    this.#observe({ kind: "copies-overdue", isOverdue });
  }

  #track(state: AwaitedState, now: number): Batch {
    // No name contains this separator.
    const key = `${state.name}\0${state.incarnation}`;
    const account = this.#accounts.get(key) ?? this.#open(key, state, now);
    const batch = account.add({ contribution: state.contribution, starts: NO_STARTS, edits: 1 }, NO_WRITERS, now);
    if (account.asked < this.#parts.config.copiesQuestionsMax) this.#askSoon(account);
    return batch;
  }

  #open(key: string, { name, incarnation }: Omit<AwaitedState, "contribution">, now: number): Account {
    const account = new Account(key, name, incarnation);
    account.waitMs = FIRST_WAIT_MS;
    account.askAt = now + FIRST_WAIT_MS;
    this.#accounts.set(key, account);
    this.#tickBy(now + this.#tickMs());
    return account;
  }

  /** Handles a change when `copiesDocumentsMax` documents are already waiting. */
  #overflow(wrote: ReadonlyMap<SubscriberId, Wrote>, now: number): SubscriberId[] {
    const oldest = this.#oldest();
    if (!this.synchronous || oldest === undefined) return [];
    if (this.#parts.copiesPolicy.whenMissing === "wait") return [...wrote.keys()];
    this.#degrade(oldest.name, now);
    this.#skip(editsOf(wrote));
    this.#tell(wrote);
    return [];
  }

  #confirm(account: Account, now: number): void {
    const { copies } = this.#parts.copiesPolicy;
    if (this.#accounts.get(account.key) !== account) return;
    let progress = false;
    for (
      let batch = account.batches[0];
      batch !== undefined && batch.reached.size >= copies;
      batch = account.batches[0]
    ) {
      account.batches.shift();
      progress = true;
      this.#release(batch, now);
    }
    if (!progress) return;
    this.#hopeful = true;
    account.waitMs = FIRST_WAIT_MS;
    account.askAt = now + FIRST_WAIT_MS;
    this.#tickBy(now + this.#tickMs());
    if (account.batches.length === 0) this.#close(account);
    else if (account.batches.at(-1)?.asked === false) this.#askSoon(account);
  }

  #release(batch: Batch, now: number): void {
    const edits = editsOf(batch.wrote);
    this.#letGo(batch);
    if (edits > 0) this.#observe({ kind: "copies-confirmed", edits, ms: now - batch.at });
  }

  /** Acknowledges the batch to all who wait for it. */
  #letGo(batch: Batch): void {
    this.#tell(batch.wrote);
    this.#unconfirmed.letGo(batch);
    this.#waits.release(batch);
  }

  #tell(wrote: ReadonlyMap<SubscriberId, Wrote>): void {
    const { emit } = this.#parts;
    for (const [subscriber, { edits, updates }] of wrote) {
      if (updates.length > 0) emit({ type: "echo", subscriber, update: mergeUpdates(updates) });
      if (edits > 0) emit({ type: "confirmed", subscriber, edits });
    }
  }

  #close(account: Account): void {
    this.#accounts.delete(account.key);
    this.#unasked.delete(account);
    for (const subject of account.subjects) this.#questions.delete(subject);
  }

  // Degrading

  #degrade(name: string, now: number): void {
    const { copies: wanted } = this.#parts.copiesPolicy;
    this.#degradedAt = now;
    this.#hopeful = false;
    this.#degradations++;
    this.#observe({ kind: "copies-degraded", wanted, waiting: this.#unconfirmed.edits, name });
    this.#skip(this.#waits.size);
    for (const account of this.#accounts.values()) {
      for (const batch of account.batches) {
        this.#skip(editsOf(batch.wrote));
        this.#letGo(batch);
        batch.starts.clear();
      }
    }
  }

  /** Counts edits that were acknowledged without copies. */
  #skip(edits: number): void {
    if (edits === 0) return;
    this.#skipped += edits;
    this.#observe({ kind: "copies-skipped", edits });
  }

  #oldest(): Account | undefined {
    let oldest: Account | undefined;
    for (const account of this.#accounts.values()) {
      if (oldest === undefined || account.since < oldest.since) oldest = account;
    }
    return oldest;
  }

  // Querying

  /** Sends the query after this batch's pushes, so that it cannot overtake the update it asks about. */
  #askSoon(account: Account): void {
    if (this.#unasked.size === 0) this.#parts.later((then) => this.#askUnasked(then));
    this.#unasked.add(account);
  }

  #askUnasked(now: number): void {
    for (const account of this.#unasked) {
      const batch = account.batches.at(-1);
      if (batch?.asked === false) this.#ask(account, batch, batch, now);
    }
    this.#unasked.clear();
  }

  #askAgain(now: number): void {
    let asks = 0;
    for (const account of [...this.#accounts.values()]) {
      const [first] = account.batches;
      const last = account.batches.at(-1);
      if (now < account.askAt || first === undefined || last === undefined) continue;
      if (++asks > ASKS_PER_TICK_MAX) return;
      // Move it to the end, so that every document gets a turn.
      this.#accounts.delete(account.key);
      this.#accounts.set(account.key, account);
      account.waitMs = Math.min(LAST_WAIT_MS, 2 * account.waitMs);
      account.askAt = now + account.waitMs;
      this.#ask(account, first, last, now, true);
    }
  }

  /** With `again`, floods the query over all links, because the first attempt may have reached no peer. */
  #ask(account: Account, first: Batch, last: Batch, now: number, again = false): void {
    const { gossip, processId, config, copiesPolicy } = this.#parts;
    const subject = gossip.nextSequence();
    this.#questions.set(subject, { account, from: first.number, upTo: last.number });
    account.subjects.push(subject);
    last.asked = true;
    if (account.subjects.length > config.copiesQuestionsMax + REPEATS_MAX) {
      this.#questions.delete(account.subjects.shift() ?? subject);
    }
    const { name, incarnation } = account;
    const sequence = again ? gossip.nextSequence() : subject;
    const contribution = encodeContribution(first === last ? first.contribution : account.union());
    const question = { origin: processId, sequence, subject, name, incarnation, contribution };
    gossip.originate({ type: "cover-ask", ...question, wanted: gossip.wanted(copiesPolicy.copies) }, now);
  }

  #tickBy(time: number): void {
    this.#tickAt = Math.min(this.#tickAt, time);
  }

  #nextTick(now: number): number {
    const { timeoutMs } = this.#parts.copiesPolicy;
    let next = this.#waits.nextDeadline();
    for (const { askAt, since } of this.#accounts.values()) {
      next = Math.min(next, askAt, this.synchronous && !this.#isOverdue ? since + timeoutMs : askAt);
    }
    return Math.max(next, now + this.#tickMs());
  }

  #tickMs(): number {
    return Math.max(1, Math.min(FIRST_WAIT_MS, this.#parts.copiesPolicy.timeoutMs));
  }

  #noteAcknowledger(peerId: PeerId, now: number): void {
    this.#acknowledgers.delete(peerId);
    this.#acknowledgers.set(peerId, now);
    if (this.#acknowledgers.size <= ACKNOWLEDGERS_MAX) return;
    for (const oldest of this.#acknowledgers.keys()) return void this.#acknowledgers.delete(oldest);
  }

  #observe(fact: Extract<Effect, { type: "observe" }>["fact"]): void {
    this.#parts.emit({ type: "observe", fact });
  }
}

function editsOf(wrote: ReadonlyMap<SubscriberId, Wrote>): number {
  let edits = 0;
  for (const one of wrote.values()) edits += one.edits;
  return edits;
}
