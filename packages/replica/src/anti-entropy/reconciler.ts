/**
 * Anti-entropy: runs the rounds that make this replica equal to another. A round compares the roots, descends to the
 * differing documents, exchanges what either side lacks, and compares the roots again. This guarantees convergence;
 * live push only makes it faster.
 *
 * Invariants
 * 1. Each link has at most one round, driven by one side (see `who-asks.ts`), and at most `roundsAtOnceMax` rounds work
 *    at once (see `round-slots.ts`). One round repairs both directions. Key ranges that are almost empty here are
 *    streamed, each over one link (see `slices.ts`).
 * 2. Equal roots end a round in any phase, and cancel the next one. Otherwise another round follows: promptly if
 *    something changed, and with exponential backoff and jitter if not. Repeated rounds without progress raise an
 *    alarm, and so does one round in which the other side left out a document.
 * 3. All round state is discarded with its link. Nothing is remembered about the other side's documents.
 * 4. A round transfers small differences first, then large ones, and the pieces of files last (see `backlog.ts`).
 *
 * A request includes the asker's own sums, so the answer can describe the level below the differing children. That
 * covers two tree levels per round trip for 256 extra bytes per node. A wider radix would need 350 KB for the second
 * level, with 100 differences among a million documents.
 */
import type { DocumentDifference, Documents, Message, ProcessId, Stream } from "@yarrow/protocol";
import { BATCH_DOCUMENTS_MAX, equalBytes, toHex } from "@yarrow/protocol";
import type { Catalog } from "../catalog/catalog.ts";
import type { ReplicaConfig } from "../config.ts";
import { isPieceName, isReservedName } from "../document/names/reserved-names.ts";
import type { Effect, Fact } from "../effect.ts";
import type { LinkId } from "../event.ts";
import type { Filling } from "../phase/filling.ts";
import type { Lag } from "../lag/lag.ts";
import type { Link } from "../links/link.ts";
import type { SearchReports } from "../searches/search-reports.ts";
import type { SetTree } from "../set-tree/set-tree.ts";
import type { Store } from "../store.ts";
import { isAnnouncement, isNothing, unmergedState } from "./difference.ts";
import { gatherBacklog, gatherQuestion } from "./gather.ts";
import type { Question } from "./gather.ts";
import type { CatchUp, LinkRounds } from "./link-rounds.ts";
import { createLinkRounds, deadlineOf, describeCatchUp, awaitsTransfers, isQueued } from "./link-rounds.ts";
import type { HighWater } from "../membership/high-water.ts";
import type { Responder } from "./responder.ts";
import { Round } from "./round.ts";
import { outpaces, RoundSlots } from "./round-slots.ts";
import { SearchOrders } from "./search-order.ts";
import { isLast, Slices } from "./slices.ts";
import { isAsker } from "./who-asks.ts";

type RoundResult = Extract<Fact, { kind: "round-ended" }>["result"];

/**
 * Slices in flight: one whose last batch is being absorbed, one whose only batch has already arrived, and one just
 * requested. With fewer, the sender would be idle at the end of each slice.
 */
const STREAMS_MAX = 3;

export interface ReconcilerParts {
  readonly config: ReplicaConfig;
  readonly store: Store;
  readonly catalog: Catalog;
  readonly tree: SetTree;
  readonly responder: Responder;
  readonly highWater: HighWater;
  readonly processId: ProcessId;
  readonly random: () => number;
  readonly emit: (effect: Effect) => void;
  readonly equal: (link: Link, now: number) => void;
  readonly lag: Pick<Lag, "verified">;
  readonly searches: Pick<SearchReports, "forDigest">;
  readonly filling: Pick<Filling, "isNew" | "needsRounds" | "held">;
}

export class Reconciler {
  readonly #parts: ReconcilerParts;
  readonly #links = new Map<LinkId, LinkRounds>();
  readonly #slices = new Slices();
  readonly #slots: RoundSlots;
  readonly #orders = new SearchOrders();
  #nextRound = 1;

  constructor(parts: ReconcilerParts) {
    this.#parts = parts;
    this.#slots = new RoundSlots(parts.config.roundsAtOnceMax);
  }

  /** Rounds that count towards `roundsAtOnceMax`. */
  get working(): number {
    return this.#slots.used;
  }

  /** Rounds under way. */
  get active(): number {
    let active = 0;
    for (const state of this.#links.values()) if (state.round !== undefined) active++;
    return active;
  }

  /** Documents still known to differ, per link, for progress displays. */
  remaining(id: LinkId): number {
    const round = this.#links.get(id)?.round;
    return round === undefined ? 0 : round.differing.size + round.backlog.size;
  }

  /** Streaming progress on a link. Undefined if it is not streaming. */
  catchUp(id: LinkId, now: number): CatchUp | undefined {
    const state = this.#links.get(id);
    return state && describeCatchUp(state, this.#parts.tree.documents, now);
  }

  linkOpened(link: Link): void {
    this.#links.set(link.id, createLinkRounds(link, this.#parts.config.busySkipsMax));
    this.sendDigest(link, false);
  }

  linkEnded(link: Link, now: number): void {
    const state = this.#links.get(link.id);
    this.#links.delete(link.id);
    if (state === undefined) return;
    const { round } = state;
    this.#release(state);
    if (round !== undefined) {
      this.#report(state, round, "aborted", now);
      round.answered(now);
      const { peerId } = link.announced!;
      const isExcused = round.streamed && this.#orders.excuses(peerId, round.isFruitful);
      if (!isExcused) this.#orders.lost(peerId, now - round.startedAt - round.transferMs, round.transferMs);
    }
    this.#endAlarm(state);
  }

  sendDigest(link: Link, answer: boolean): void {
    const { tree, highWater, searches } = this.#parts;
    const lastSequence = highWater.own;
    const progress = searches.forDigest(link);
    link.send({ type: "digest", root: tree.root(), documents: tree.documents, answer, lastSequence, progress });
  }

  /** Schedules a round, because something is known to be missing on this link. */
  suspect(id: LinkId, now: number): void {
    const state = this.#links.get(id);
    if (state === undefined) return;
    if (!state.link.feedsUs) {
      // We take no changes from this link. Send a digest, so that the other side starts its own round.
      if (state.link.takesOurs) this.sendDigest(state.link, false);
      return;
    }
    if (state.round === undefined) state.dueAt = Math.min(state.dueAt, now + state.backoffMs);
  }

  /** Starts the scheduled rounds now, and compares roots on the other idle links. Call when nothing is staged. */
  hurry(now: number): void {
    for (const state of this.#links.values()) {
      if (state.round !== undefined) continue;
      if (state.dueAt === Number.POSITIVE_INFINITY) this.sendDigest(state.link, !state.link.equal);
      else state.dueAt = now;
    }
  }

  /** Notes a request of the other side's round. */
  asked(link: Link): void {
    const state = this.#links.get(link.id);
    if (state !== undefined) state.isAsked = true;
  }

  /** Notes content that arrives ahead of the round's next answer, and how many documents it changed. */
  receiving(link: Link, changed: number, now: number): void {
    const round = this.#links.get(link.id)?.round;
    if (round === undefined) return;
    round.changed += changed;
    round.contentSince ??= now;
  }

  /** Content from this link could not be committed. On a full disk an immediate retry would fail again, so back off. */
  uncommitted(id: LinkId, now: number): void {
    const state = this.#links.get(id);
    if (state?.round !== undefined) state.round.refused = true;
    this.suspect(id, now);
  }

  /** Call when nothing is staged. */
  takeDigest(link: Link, message: Extract<Message, { type: "digest" }>, now: number): void {
    const state = this.#links.get(link.id);
    if (state === undefined) return;
    const { tree } = this.#parts;
    state.theirDocuments = message.documents;
    state.theirRoot = toHex(message.root);
    if (message.answer) {
      state.isAsked = false;
      this.sendDigest(link, false);
    }
    if (this.#compareRoots(state, message.root, now)) return;
    if (state.round?.phase === "verify") return this.#verified(state, state.round, message.root, now);
    if (state.round !== undefined) return;
    if (isAsker(link, this.#parts, tree.documents, message.documents)) this.suspect(link.id, now);
    // Do not request a reply. It would differ again, and the two sides would exchange digests for as long as they
    // differ.
    else if (link.takesOurs && !message.answer) this.sendDigest(link, false);
  }

  takeNodes(link: Link, message: Extract<Message, { type: "nodes" }>, now: number): void {
    const state = this.#expect(link, message.round, "descend");
    if (state?.round === undefined) return;
    state.round.take(message.nodes, message.answered, this.#parts.tree);
    this.#advance(state, state.round, now);
  }

  /** Call before the differences of a reply are staged. */
  beforeMerge(link: Link, { round: id, documents }: Documents, now: number): void {
    const round = this.#expect(link, id, "documents")?.round;
    if (round === undefined || !link.takesOurs) return;
    for (const { name, update, summary } of documents) {
      if (summary === undefined || update.length === 0 || isReservedName(name)) continue;
      round.unmerged.set(name, unmergedState(this.#parts.catalog.entry(name, now), summary));
    }
  }

  /** Call after the message's differences are committed, when nothing is staged. */
  takeDocuments(link: Link, message: Documents, changed: number, now: number): void {
    const state = this.#expect(link, message.round, "documents");
    const round = state?.round;
    if (state === undefined || round === undefined) return;
    round.changed += changed;
    const { omitted, postponed = [] } = message;
    round.untold += Math.max(0, round.asked - message.documents.length - omitted.length - postponed.length);
    for (const difference of message.documents) {
      round.transferred(difference.update.length);
      if (isNothing(difference)) round.ahead++;
    }
    this.#again(round, { omitted, postponed }, now);
    this.#return(state, round, message.documents, now);
  }

  takeTaken(link: Link, message: Extract<Message, { type: "documents-taken" }>, now: number): void {
    const state = this.#expect(link, message.round, "return");
    if (state?.round === undefined) return;
    // Their root shows whether anything is left, which saves a round trip.
    if (this.#compareRoots(state, message.root, now)) return this.sendDigest(link, false);
    this.#advance(state, state.round, now);
  }

  /**
   * Pipelining: requests the next batch, possibly of the next slice, before this one is absorbed, so both sides work
   * concurrently. Call once earlier batches are absorbed, so that at most one batch is held and one is in transit.
   */
  askOn(link: Link, message: Stream, now: number): void {
    const state = this.#expect(link, message.round, "stream");
    const asked = state?.round?.streams.at(-1);
    if (state?.round === undefined || asked === undefined) return;
    // Ignore a cursor that does not advance, and let the round time out. Otherwise it would hold its slice forever.
    if (message.next !== "" && message.next <= asked.after) return;
    this.#keepWaiting(state, state.round, now);
    // A faster link has taken over.
    if (!this.#slices.holds(link.id, asked.path)) return this.#end(state, state.round, "progress", now);
    asked.after = message.next;
    if (isLast(message, asked.through)) {
      if (state.round.streams.length < STREAMS_MAX) this.#streamNext(state, state.round, now);
      return;
    }
    link.send({
      type: "stream-ask",
      round: state.round.id,
      after: message.next,
      through: asked.through,
      mayPostpone: true,
    });
  }

  takeStream(link: Link, message: Stream, changed: number, now: number): void {
    const state = this.#expect(link, message.round, "stream");
    const round = state?.round;
    const taken = round?.streams[0];
    if (state === undefined || round === undefined || taken === undefined) return;
    round.changed += changed;
    for (const difference of message.documents) {
      round.transferred(difference.update.length);
      if (isAnnouncement(difference)) round.postpone(difference.name);
    }
    for (const { name, bytes } of message.postponed ?? []) round.postpone(name, bytes);
    if (!isLast(message, taken.through)) return;
    round.streams.shift();
    // Otherwise another link would find the postponed documents missing, and fetch them too.
    if (!round.backlog.hasDocuments) this.#slices.done(link.id, taken.path);
    if (round.streams.length === 0) this.#advance(state, round, now);
  }

  /** Call when nothing is staged. */
  wake(now: number): void {
    const { roundTimeoutMs, graftWaitMs } = this.#parts.config;
    this.#slots.wake(now);
    for (const state of this.#links.values()) {
      if (state.round !== undefined && now >= deadlineOf(state, roundTimeoutMs)) {
        if (isQueued(state, roundTimeoutMs, now)) state.round.deadline = now + roundTimeoutMs;
        else this.#end(state, state.round, "aborted", now);
      }
      if (state.round !== undefined || now < state.dueAt || now < this.#slots.freeAt(state)) continue;
      if (
        this.#yields(state, now) ||
        awaitsTransfers(state, roundTimeoutMs, now) ||
        this.#slots.isRedundant(state, now)
      )
        state.dueAt = now + graftWaitMs;
      else this.#start(state, now);
    }
  }

  nextDeadline(): number {
    let next = Number.POSITIVE_INFINITY;
    for (const state of this.#links.values()) {
      if (state.round !== undefined) next = Math.min(next, deadlineOf(state, this.#parts.config.roundTimeoutMs));
      else if (state.dueAt < next) next = Math.min(next, Math.max(state.dueAt, this.#slots.freeAt(state)));
    }
    return next;
  }

  /**
   * True while the other side's round transfers a backlog that a round of ours would transfer again. Either side starts
   * a round when it knows of a gap, so the one that does not normally drive the link gives way.
   */
  #yields({ link, isAsked, theirDocuments }: LinkRounds, now: number): boolean {
    return isAsked && link.isBacklogged(now) && !isAsker(link, this.#parts, this.#parts.tree.documents, theirDocuments);
  }

  #start(state: LinkRounds, now: number): void {
    const { config, tree, emit } = this.#parts;
    const { link } = state;
    const round = new Round({
      id: this.#nextRound++,
      link: link.id,
      mark: link.lag.mark(),
      now,
      deadline: now + config.roundTimeoutMs,
      phase: "descend",
      theirDocuments: state.comparesOnly ? 0 : state.theirDocuments,
      limits: config,
      order: this.#orders.of(link.peerId!),
      // A follower with a gap counts as behind until it has everything, so it does not skip busy documents.
      skipBusy: state.busySkips < config.busySkipsMax && !(link.beatsIn && !link.lag.whole),
    });
    state.round = round;
    this.#slots.started(state, state.theirDocuments > tree.documents);
    state.dueAt = Number.POSITIVE_INFINITY;
    emit({ type: "observe", fact: { kind: "round-started", link: link.id } });
    round.begin(tree, this.#orders.streamsGaps(state.link.announced!.peerId));
    this.#advance(state, round, now);
  }

  /** Sends the round's next request. */
  #advance(state: LinkRounds, round: Round, now: number): void {
    const { config, tree } = this.#parts;
    this.#keepWaiting(state, round, now);
    if (round.isBacklogDue) return this.#askBacklog(state, round, now);
    round.compare(tree, round.width);
    if (round.hasQuestion) {
      if (this.#yields(state, now)) return this.#end(state, round, "progress", now);
      if (this.#askDocuments(state.link, round, gatherQuestion(round, this.#parts, now))) return;
      return this.#advance(state, round, now);
    }
    if (this.#streamNext(state, round, now)) return;
    while (round.paths.length > 0) {
      const { id } = state.link;
      const question = round.ask(config.nodesPerAskMax, tree, (path) =>
        this.#slices.isElsewhere(id, path, this.#outpaces(state, now)),
      );
      if (question.paths.length === 0) continue;
      round.phase = "descend";
      state.link.send({ type: "nodes-ask", round: round.id, ...question });
      return;
    }
    if (round.backlog.size === 0) return this.#verify(state, round, now);
    // A stream repairs only one direction, so a round of comparisons follows it at once, before the backlog.
    const mayOwe = state.link.takesOurs && !round.beganEmpty && !this.#parts.filling.isNew;
    if (!round.streamed || state.comparesOnly || !mayOwe) return this.#askBacklog(state, round, now);
    this.#end(state, round, "progress", now);
    state.dueAt = now;
  }

  #askBacklog(state: LinkRounds, round: Round, now: number): void {
    if (this.#yields(state, now)) this.#end(state, round, "progress", now);
    else this.#askDocuments(state.link, round, gatherBacklog(round, this.#parts.catalog, now));
  }

  #outpaces(state: LinkRounds, now: number): (holder: LinkId) => boolean {
    return (holder) => outpaces(state, this.#links.get(holder)!, now);
  }

  /** Requests the next sparse slice. Returns false if none is left that another link is not already streaming. */
  #streamNext(state: LinkRounds, round: Round, now: number): boolean {
    const { link } = state;
    for (;;) {
      const slice = round.nextSlice(this.#parts.tree);
      if (slice === undefined) return false;
      const { path, after, through } = slice;
      if (!this.#slices.claim(link.id, path, this.#outpaces(state, now))) {
        round.left++;
        continue;
      }
      round.phase = "stream";
      round.streams.push({ path, after, through });
      round.streamed = true;
      state.filling ??= { since: now, documents: this.#parts.tree.documents };
      link.send({ type: "stream-ask", round: round.id, after, through, mayPostpone: true });
      return true;
    }
  }

  /** Returns false if all remaining documents are pieces, or are busy and left to live push. */
  #askDocuments(link: Link, round: Round, { summaries, keys, mayPostpone }: Question): boolean {
    if (summaries.length === 0 && keys.length === 0) return false;
    round.phase = "documents";
    round.asked = summaries.length + keys.length;
    round.mayPostpone = mayPostpone;
    round.width = Math.min(BATCH_DOCUMENTS_MAX, 2 * round.width);
    link.send({ type: "documents-ask", round: round.id, summaries, keys, mayPostpone });
    return true;
  }

  /** Sends what the other side said it lacks. */
  #return(state: LinkRounds, round: Round, documents: readonly DocumentDifference[], now: number): void {
    const { takesOurs } = state.link;
    // A state may have deletions that were only staged, and are void if the commit has failed.
    const unmerged = round.refused ? undefined : round.unmerged;
    round.unmerged = new Map();
    const wanted = documents.flatMap(({ name, summary }) =>
      summary === undefined || !takesOurs ? [] : [{ ...summary, unmerged: unmerged?.get(name) }],
    );
    if (wanted.length === 0) return this.#advance(state, round, now);
    round.phase = "return";
    this.#keepWaiting(state, round, now);
    const { responder } = this.#parts;
    responder.collect(
      { link: state.link, postponedMax: round.mayPostpone ? wanted.length : 0 },
      wanted,
      now,
      (batch) => {
        if (state.round !== round) return;
        const { documents: differences, remainders, omitted, postponed } = batch;
        this.#again(round, batch, now);
        if (postponed.length === wanted.length) return this.#advance(state, round, now);
        round.changed += differences.length + remainders.length;
        for (const { update } of differences) round.transferred(update.length);
        for (const { bytes } of remainders) round.transferred(bytes.length);
        // A return asks for nothing, so a summary is of use only if it says what the update was made from.
        const returned = differences.map((one) =>
          one.update.length > 0 && unmerged?.has(one.name) ? one : { ...one, summary: undefined },
        );
        // A message without documents or names would mean that this peer cannot send what the other side lacks.
        const content = { documents: returned, omitted: returned.length === 0 ? omitted : [] };
        responder.send(state.link, { type: "documents", round: round.id, reply: false, ...content }, remainders);
      },
    );
  }

  /** Puts the documents that a batch left out back into the round. */
  #again(round: Round, { omitted, postponed }: Required<Pick<Documents, "omitted" | "postponed">>, now: number): void {
    for (const { name, bytes } of postponed) round.postpone(name, bytes);
    for (const name of omitted) {
      if (isPieceName(name) || !round.mayPostpone) round.postpone(name);
      else round.differing.add(this.#parts.catalog.entry(name, now).key);
    }
  }

  #verify(state: LinkRounds, round: Round, now: number): void {
    // Everything that differed at the start has been fetched, and later changes were pushed.
    if (round.isComplete) {
      // A stream does not say what it left out, but the number of documents shows it.
      if (round.streamed) round.untold += Math.max(0, round.theirDocuments - this.#parts.tree.documents);
      state.link.comparedAt = round.startedAt;
      this.#parts.lag.verified(state.link, round.mark, now);
      // A lost document is left out until its peer has marked it, and a new peer must not take it for an absent one.
      // So the first such round ends no wait. The second does, because a document that has failed never arrives.
      if (round.untold > 0 && !state.isStuck) this.#raiseAlarm(state);
      else this.#parts.filling.held(state.link, round.startedAt);
    }
    round.phase = "verify";
    this.#keepWaiting(state, round, now);
    this.sendDigest(state.link, true);
  }

  #verified(state: LinkRounds, round: Round, theirRoot: Uint8Array, now: number): void {
    // Sending proves nothing, because the other side's disk may be full. Progress means that a root changed.
    const roots = `${toHex(this.#parts.tree.root())} ${toHex(theirRoot)}`;
    const moved = roots !== state.rootsBefore;
    state.rootsBefore = roots;
    if (!round.refused && (moved || round.skipped > 0 || round.left > 0))
      return this.#end(state, round, "progress", now);
    // The only remaining difference is content that the other side lacks but does not accept from us.
    const ahead = !state.link.takesOurs && !round.refused && round.ahead > 0 && round.untold === 0;
    state.link.weHoldMore = ahead ? round.ahead : 0;
    this.#end(state, round, ahead ? "ahead" : "stuck", now);
  }

  /** Notes whether both sets are equal, and ends the round if so. */
  #compareRoots(state: LinkRounds, theirRoot: Uint8Array, now: number): boolean {
    const { link } = state;
    link.equal = equalBytes(theirRoot, this.#parts.tree.root());
    link.differs = !link.equal && (link.feedsUs || link.takesOurs);
    if (!link.equal) return false;
    link.equalAt = now;
    link.comparedAt = now;
    this.#parts.equal(link, now);
    this.#settle(state, now);
    return true;
  }

  /** Equal roots prove that nothing is missing, so cancel any running or scheduled round. */
  #settle(state: LinkRounds, now: number): void {
    const { round } = state;
    this.#release(state);
    state.filling = undefined;
    state.awaited = undefined;
    state.isAsked = false;
    state.comparesOnly = false;
    state.longestWaitMs = 0;
    state.link.largeSent.clear();
    this.#orders.equal(state.link.peerId!);
    state.dueAt = Number.POSITIVE_INFINITY;
    state.backoffMs = 0;
    state.fruitless = 0;
    this.#endAlarm(state);
    if (round === undefined) return;
    state.busySkips = 0;
    this.#report(state, round, "equal", now);
  }

  /** Ends a round without equal roots, and schedules the next one. */
  #end(state: LinkRounds, round: Round, result: "progress" | "ahead" | "stuck" | "aborted", now: number): void {
    const { config, random } = this.#parts;
    this.#release(state);
    this.#report(state, round, result, now);
    state.comparesOnly = round.streamed && (round.changed === 0 || round.backlog.size > 0);
    state.busySkips = round.skipped > 0 ? state.busySkips + 1 : 0;
    if (result === "progress") {
      state.fruitless = 0;
      state.backoffMs = round.skipped > 0 ? config.busyMs : config.roundBackoffMinMs;
    } else {
      state.fruitless = result === "ahead" ? 0 : state.fruitless + 1;
      state.backoffMs = Math.min(config.roundBackoffMaxMs, Math.max(config.roundBackoffMinMs, state.backoffMs * 2));
    }
    state.dueAt = now + state.backoffMs * (0.5 + random());
    const hasAll = round.phase === "verify" && round.isComplete && round.untold === 0;
    if (state.fruitless >= config.stuckRoundsAlarm) this.#raiseAlarm(state);
    else if (hasAll && state.fruitless === 0) this.#endAlarm(state);
  }

  #release(state: LinkRounds): void {
    state.round = undefined;
    this.#slots.ended(state);
    this.#slices.release(state.link.id);
  }

  #raiseAlarm(state: LinkRounds): void {
    const { link, fruitless: rounds } = state;
    state.isStuck = true;
    const fact = { kind: "reconciliation-stuck", link: link.id, peerId: link.peerId, rounds } as const;
    this.#parts.emit({ type: "observe", fact });
  }

  #endAlarm(state: LinkRounds): void {
    if (!state.isStuck) return;
    state.isStuck = false;
    this.#parts.emit({ type: "observe", fact: { kind: "reconciliation-resumed", link: state.link.id } });
  }

  #report(state: LinkRounds, round: Round, result: RoundResult, now: number): void {
    const { changed: documents, bytes } = round;
    const ms = now - round.startedAt;
    const fact = { kind: "round-ended", link: state.link.id, result, documents, bytes, ms } as const;
    this.#parts.emit({ type: "observe", fact });
  }

  #expect(link: Link, id: number, phase: Round["phase"]): LinkRounds | undefined {
    const state = this.#links.get(link.id);
    return state?.round?.id === id && state.round.phase === phase ? state : undefined;
  }

  #keepWaiting(state: LinkRounds, round: Round, now: number): void {
    state.longestWaitMs = Math.max(state.longestWaitMs, round.answered(now));
    round.deadline = now + this.#parts.config.roundTimeoutMs;
  }
}
