/**
 * Tells followers how far the log is searched, and moves a follower's marks. `README.md` has the invariant.
 *
 * Guards
 * 1. A report counts only while both roots are equal. The follower then has the findings, and nothing that the sender lacks.
 * 2. A mark moves only to a position at which the roots were equal, and which the sender's mark has reached.
 * 3. A follower that is linked with writers needs the reports of all of them.
 * 4. A follower passes on its own marks, and vouches beyond them only for the rows that it had as a writer.
 * 5. A writer vouches for content from other writers only once all that it came through have searched it too.
 * 6. Each writer records only its own users, so one that has met another writer vouches for no authors.
 * 7. A writer that returns with a shorter log gets its own content back, and never searches that. Its reports do not release it.
 */
import type { PeerId, ProcessId, SearchMarks, SearchProgress } from "@yarrow/protocol";
import { equalBytes, REPORTED_WRITERS_MAX } from "@yarrow/protocol";
import type { Link } from "../links/link.ts";
import type { Links } from "../links/links.ts";
import type { HighWater } from "../membership/high-water.ts";
import type { SetTree } from "../set-tree/set-tree.ts";
import type { ArrivalSequence, Store } from "../store.ts";
import { EqualPositions } from "./equal-positions.ts";
import { FURTHER_WRITERS, OtherWriters } from "./other-writers.ts";
import type { OtherWritersStore } from "./other-writers.ts";

/** The part of the peer that searches. It is called during a step. */
export interface Searches {
  readonly otherWriters: OtherWritersStore;
  /** The positions up to which this peer has no work of its own left. */
  done(): SearchMarks;
  /** The position up to which the rows are from this peer's time as a writer. Infinite while it is one. */
  ownThrough(): ArrivalSequence;
  marks(): SearchMarks;
  /** Offers later marks. An offer that is declined comes again with the next report. */
  advance(marks: SearchMarks): void;
  /** Commits the marks. */
  save(): void;
}

export interface SearchReportsParts {
  readonly store: Store;
  readonly tree: SetTree;
  readonly highWater: HighWater;
  readonly links: Links;
}

export interface ReplicaSearchMark {
  /** The age of the oldest row that a promotion would search, or 0 without one. Undefined on a writer. */
  readonly ageMs: number | undefined;
  readonly awaited: readonly PeerId[];
}

/** After a report of a new position, beats carry no report for this time. */
const REPORT_MS = 100;
/**
 * The searches do not say when they advance, so their marks are looked at after a beat, at intervals that double within
 * these bounds. After that, the beats with the pongs are soon enough.
 */
const LOOK_MS = { min: 200, max: 2_000 } as const;

interface LinkState {
  readonly equal: EqualPositions;
  /** The other peer's latest marks, as positions in our log. Undefined until they have reached an equal position. */
  conflicts?: ArrivalSequence | undefined;
  authors?: ArrivalSequence | undefined;
  /** The writers on whose searches those marks depend. */
  awaited?: readonly PeerId[];
  /** The writers that an upstream peer awaits. Its marks allow for them, so only the status needs this. */
  awaitedUpstream?: readonly PeerId[];
  /** The least position that the other peer's log has reached. It reports one rarely, but each broadcast was a row there. */
  reached: ArrivalSequence;
  /** The last report in a beat, and when its position was first reported. */
  reported?: { readonly progress: SearchProgress; readonly since: number };
  /** When to see whether the other peer's report is out of date. */
  lookAt?: number | undefined;
}

export class SearchReports {
  readonly #parts: SearchReportsParts;
  readonly #links = new WeakMap<Link, LinkState>();
  /** For each awaited writer, the link on which its last content came. */
  readonly #sources = new Map<PeerId, { readonly processId: ProcessId | undefined; readonly state: LinkState }>();
  #own: { readonly searches: Searches; readonly others: OtherWriters } | undefined;
  /** The result of `Searches.done` in this step, which takes time in proportion to the backlog. */
  #done: SearchMarks | undefined;
  /** The earliest `lookAt` of the links that this step has asked about. */
  #lookAt = Number.POSITIVE_INFINITY;

  constructor(parts: SearchReportsParts) {
    this.#parts = parts;
  }

  /** Without this call, the replica neither sends nor takes reports. */
  connect(searches: Searches): void {
    this.#own = { searches, others: new OtherWriters(searches.otherWriters, this.#parts.store.lastSequence()) };
  }

  /** Whether a demoted peer has searches left that will still move the marks of its followers. */
  get isSearching(): boolean {
    const searches = this.#own?.searches;
    return searches !== undefined && searches.done().conflicts < searches.ownThrough();
  }

  /** Call it after `HighWater.linkOpened`. */
  linkOpened(link: Link): void {
    if (isBetweenWriters(link)) this.#own?.others.noteLink();
    if (this.#own === undefined || !this.#isRolledBack(link)) return;
    const { others } = this.#own;
    const affected = [...others.awaited.keys()].filter((id) => this.#withTheirs([id]).includes(link.peerId!));
    for (const id of affected) others.replace(id, [FURTHER_WRITERS]);
  }

  /** Call it when a peer leaves permanently, before its link is closed. The writers that it awaited report on their own. */
  departed(link: Link): void {
    const { peerId } = link;
    if (this.#own === undefined || peerId === undefined) return;
    const { others } = this.#own;
    const { conflicts = 0, awaited = [] } = this.#state(link);
    if (conflicts >= (others.awaited.get(peerId) ?? Infinity)) others.replace(peerId, awaited);
  }

  /** Call when content from this link has been staged. */
  received(link: Link, way: "broadcast" | "repair"): void {
    if (this.#own === undefined || !isBetweenWriters(link)) return;
    const state = this.#state(link);
    if (way === "broadcast") state.reached++;
    this.#sources.set(link.peerId!, { processId: link.processId, state });
    this.#own.others.add(link.peerId!, this.#parts.highWater.own + 1);
  }

  /** A follower is told what this peer vouches for, and a writer what it has done itself. Both learn whom it awaits. */
  forDigest(link: Link): SearchProgress | undefined {
    if (this.#own === undefined || (!link.beatsOut && link.hello?.role !== "writer")) return undefined;
    const { searches, others } = this.#own;
    const done = (this.#done ??= searches.done());
    const { conflicts, authors } = link.beatsOut ? this.#vouch(done, searches, others) : done;
    const position = this.#parts.store.lastSequence();
    const root = this.#parts.tree.root();
    const awaited = namedTo(link, link.beatsOut ? this.#withTheirs(this.#awaited(others)) : this.#awaited(others));
    return { position, root, conflicts: Math.min(conflicts, position), authors: Math.min(authors, position), awaited };
  }

  /** Most of a busy writer's beats carry no report. */
  forBeat(link: Link, now: number): SearchProgress | undefined {
    const state = this.#state(link);
    const last = state.reported;
    if (last !== undefined && now - last.since < REPORT_MS) {
      this.#lookLater(link, last.since, now);
      return undefined;
    }
    const progress = this.forDigest(link);
    if (progress === undefined) return undefined;
    const since = last?.progress.position === progress.position ? last.since : now;
    state.reported = { progress, since };
    if (Math.min(progress.conflicts, progress.authors) < progress.position) this.#lookLater(link, since, now);
    else state.lookAt = undefined;
    return progress;
  }

  /** Whether a changed report is worth a beat of its own. Call it in every step in which the link can take a beat. */
  takeNews(link: Link, now: number): boolean {
    const state = this.#state(link);
    const { reported, lookAt } = state;
    if (reported === undefined || lookAt === undefined) return false;
    if (now < lookAt) {
      this.#lookAt = Math.min(this.#lookAt, lookAt);
      return false;
    }
    this.#lookLater(link, reported.since, now);
    return !isSame(reported.progress, this.forDigest(link)!);
  }

  /** Call when nothing is staged. */
  take(link: Link, progress: SearchProgress | undefined): void {
    const { tree, highWater } = this.#parts;
    if (this.#own === undefined || progress === undefined) return;
    const state = this.#state(link);
    state.reached = progress.position;
    if (link.beatsIn) state.awaitedUpstream = progress.awaited;
    if (!equalBytes(progress.root, tree.root())) return;
    state.equal.add(progress.position, highWater.own);
    state.conflicts = state.equal.ours(progress.conflicts);
    state.authors = state.equal.ours(progress.authors);
    state.awaited = link.beatsIn ? [] : progress.awaited;
    if (link.beatsIn) this.#advance(link, this.#own.searches);
    this.#release(this.#own.others);
  }

  status(now: number): ReplicaSearchMark {
    if (this.#own === undefined) return { ageMs: undefined, awaited: [] };
    const { searches, others } = this.#own;
    const { links, store } = this.#parts;
    const upstream = links.open().flatMap((link) => (link.beatsIn && this.#state(link).awaitedUpstream) || []);
    const awaited = this.#withTheirs([...others.awaited.keys(), ...upstream]);
    const searched = Math.max(searches.marks().conflicts, searches.ownThrough());
    if (searched === Number.POSITIVE_INFINITY) return { ageMs: undefined, awaited };
    const [next] = store.listArrivals(searched, 1);
    return { ageMs: Math.max(0, Math.round(now - (next?.arrivedMs ?? now))), awaited };
  }

  /** Commits the marks, so that a crash after a confirmed demotion does not lose them. Call when nothing is staged. */
  save(): void {
    this.#own?.searches.save();
  }

  wake(now: number): void {
    this.#done = undefined;
    this.#lookAt = Number.POSITIVE_INFINITY;
    this.#own?.others.wake(now);
  }

  nextDeadline(): number {
    return this.#lookAt;
  }

  #lookLater(link: Link, since: number, now: number): void {
    const waitMs = Math.max(LOOK_MS.min, now - since);
    const lookAt = link.metered || waitMs > LOOK_MS.max ? undefined : now + waitMs;
    this.#state(link).lookAt = lookAt;
    this.#lookAt = Math.min(this.#lookAt, lookAt ?? Number.POSITIVE_INFINITY);
  }

  #advance(link: Link, searches: Searches): void {
    const writers = this.#writers();
    const states = (writers.length > 0 ? writers : [link]).map((one) => this.#state(one));
    searches.advance({
      conflicts: Math.min(...states.map(({ conflicts = 0 }) => conflicts)),
      authors: Math.min(...states.map(({ authors = 0 }) => authors)),
    });
  }

  #vouch(done: SearchMarks, searches: Searches, others: OtherWriters): SearchMarks {
    const own = searches.ownThrough();
    this.#release(others);
    const marks = searches.marks();
    const byOthers = this.#searchedBy(this.#awaited(others));
    return {
      conflicts: Math.max(marks.conflicts, Math.min(done.conflicts, own, byOthers)),
      authors: Math.max(marks.authors, others.exist ? 0 : Math.min(done.authors, own)),
    };
  }

  #release(others: OtherWriters): void {
    if (others.awaited.size === 0) return;
    // No promotion can search rows that have expired.
    const expired = this.#parts.store.prunedThrough();
    others.release((id) => Math.max(expired, this.#searchedBy([id])));
    for (const id of this.#sources.keys()) if (!others.awaited.has(id)) this.#sources.delete(id);
  }

  /** A copied database does not say who took its edits, so a linked writer is also awaited until its first report. */
  #awaited(others: OtherWriters): PeerId[] {
    const unheard = this.#writers().filter((link) => this.#state(link).conflicts === undefined);
    return [...new Set([...others.awaited.keys(), ...unheard.map((link) => link.peerId!)])];
  }

  /** Guard 7. The alarm outlasts this peer's restarts, but knows only the positions that were reported. */
  #isRolledBack({ peerId, processId, hello }: Link): boolean {
    const source = this.#sources.get(peerId!);
    const isShorter =
      source !== undefined && source.processId !== processId && hello!.lastSequence < source.state.reached;
    return isShorter || this.#parts.highWater.isRolledBack(peerId!);
  }

  /** These peers, those that they await, and so on. */
  #withTheirs(peers: readonly PeerId[]): PeerId[] {
    const needed = new Set(peers);
    for (const id of needed)
      for (const further of this.#statesOf(id).flatMap(({ awaited = [] }) => awaited)) needed.add(further);
    return [...needed];
  }

  /** Guard 5. The position that these peers have searched, and those that they await. 0 if one has no link. */
  #searchedBy(peers: readonly PeerId[]): ArrivalSequence {
    let searched = Number.POSITIVE_INFINITY;
    for (const id of this.#withTheirs(peers)) {
      const states = this.#statesOf(id);
      if (states.length === 0) return 0;
      for (const { conflicts = 0 } of states) searched = Math.min(searched, conflicts);
    }
    return searched;
  }

  #statesOf(id: PeerId): LinkState[] {
    return this.#parts.links.open().flatMap((link) => (link.peerId === id ? this.#state(link) : []));
  }

  #writers(): Link[] {
    return this.#parts.links.open().filter((link) => link.hello?.role === "writer");
  }

  #state(link: Link): LinkState {
    return this.#links.getOrInsertComputed(link, () => ({
      equal: new EqualPositions(),
      reached: link.hello?.lastSequence ?? 0,
    }));
  }
}

function isBetweenWriters(link: Link): boolean {
  return link.own.role === "writer" && link.hello?.role === "writer";
}

function namedTo(link: Link, awaited: readonly PeerId[]): PeerId[] {
  const named = awaited.filter((id) => id !== link.peerId);
  return named.length > REPORTED_WRITERS_MAX ? [FURTHER_WRITERS] : named;
}

function isSame(one: SearchProgress, other: SearchProgress): boolean {
  return one.position === other.position && one.conflicts === other.conflicts && one.authors === other.authors;
}
