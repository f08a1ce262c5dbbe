/**
 * Plumtree (Leitão et al., "Epidemic Broadcast Trees", 2007): maintains a broadcast tree for each origin. A tree starts
 * as a flood. Links that deliver duplicates are pruned and become *lazy*: they only announce broadcasts. Missing
 * broadcasts are requested with a *graft*, which makes the link *eager* again.
 *
 * Invariants
 * 1. A link is eager for every origin until the other side prunes it. A new origin therefore floods once, and new peers
 *    are reached.
 * 2. The receiver decides: only a prune makes a link lazy, and only a graft makes it eager. A replica prunes a link
 *    only while another open, unpruned link was the last to deliver first. It never prunes an origin's last eager link.
 * 3. Every announced broadcast is sent on request, or reported as gone. Anti-entropy then delivers the content.
 * 4. A link over which a follower measures its lag is never lazy, because anything not sent on it must be reported as a
 *    gap (`lag/link-lag.ts`).
 *
 * Unlike the paper, each origin has its own tree. With a shared tree, writers on different sides prune each other's
 * branches, which cost 2.8 times the payload and five times the latency at a thousand peers. An origin numbers its
 * broadcasts consecutively, so they can be announced as ranges, and the next broadcast reveals a gap. A numbered
 * broadcast is forwarded even if it changed nothing here, or downstream peers would request it in vain. Repaired
 * content has no number, and is forwarded only where it is new. When a tree's parent link closes, all pruned links are
 * grafted, because a single one might be a child. The cost is that a stalled neighbor delays its subtree by up to
 * a second, which a flood would avoid.
 */
import type { Broadcast, Gone, Graft, Have, ProcessId } from "@yarrow/protocol";
import { encodeMessage, isAlive } from "@yarrow/protocol";
import type { ReplicaConfig } from "../config.ts";
import { isPieceName } from "../document/names/reserved-names.ts";
import type { Effect, Fact } from "../effect.ts";
import type { LinkId } from "../event.ts";
import type { Link } from "../links/link.ts";
import type { Links } from "../links/links.ts";
import { LIVE_BYTES_MAX } from "../links/outgoing.ts";
import { BatchTimer } from "./batch-timer.ts";
import { ByOrigin } from "./by-origin.ts";
import { clip, countOrdinals, lastOf, Ordinals } from "./ordinals.ts";
import { Payloads } from "./payloads.ts";
import { Tree } from "./tree.ts";
import { Wanted } from "./wanted.ts";
import type { DueWant } from "./wanted.ts";

export interface GossipStatus {
  /** Origins that have a tree here. */
  readonly origins: number;
  /** Summed over all trees: links that broadcasts are pushed to, and links that only get announcements. */
  readonly eagerLinks: number;
  readonly lazyLinks: number;
  /** Announced broadcasts that have not arrived. */
  readonly wanted: number;
  /** Size of the broadcasts cached for grafts. */
  readonly payloadBytes: number;
}

export interface PlumtreeParts {
  readonly config: ReplicaConfig;
  readonly links: Links;
  readonly processId: ProcessId;
  readonly emit: (effect: Effect) => void;
  /** Whether anti-entropy is sending or resuming a large update of the document, which a graft would send again. */
  readonly isInRepair: (link: Link, name: string) => boolean;
  /** Schedules anti-entropy on a link for content that live push cannot deliver. */
  readonly suspect: (link: LinkId, now: number) => void;
  readonly push: (link: Link, message: Broadcast, encoded: Uint8Array, now: number) => void;
}

export class Plumtree {
  readonly #parts: PlumtreeParts;
  readonly #trees: ByOrigin<Tree>;
  readonly #payloads: Payloads;
  readonly #wanted: Wanted;
  /** Broadcasts not yet announced to the lazy links. */
  readonly #news = new Ordinals();
  readonly #newsTimer: BatchTimer;

  constructor(parts: PlumtreeParts) {
    const { config } = parts;
    this.#parts = parts;
    this.#newsTimer = new BatchTimer(config.haveIntervalMs);
    this.#wanted = new Wanted(config);
    this.#payloads = new Payloads(config);
    this.#trees = new ByOrigin(
      config,
      (first) => new Tree(first, config.seenWindowMax),
      (origin) => this.#wanted.forget(origin),
    );
  }

  /** True if this broadcast has not been seen before. Prunes a link that delivers a duplicate. */
  takeBroadcast({ origin, ordinal }: Broadcast, link: Link, now: number): boolean {
    const { config, processId } = this.#parts;
    const tree = this.#trees.use(origin, ordinal, now);
    if (origin === processId) {
      this.#prune(tree, origin, link, now);
      return false;
    }
    if (!tree.take(ordinal)) {
      if (!tree.heard.mayHaveSkipped(ordinal) && this.#isFedByAnother(tree, link)) this.#prune(tree, origin, link, now);
      return false;
    }
    this.#wanted.delete(origin, ordinal);
    // Ordinals that the parent link skipped are missing. If another link delivered this one, the parent may still
    // deliver them.
    if (tree.isHeir(link)) this.#wantUpTo(tree, origin, ordinal - 1, link, now);
    tree.highest = Math.max(tree.highest, ordinal);
    tree.broughtBy(link, config.pruneIntervalMs, now);
    return true;
  }

  isOvertaken({ origin, ordinal }: Broadcast): boolean {
    return ordinal > 0 && this.#trees.get(origin)?.heard.mayHaveSkipped(ordinal) === true;
  }

  /** True if this origin's broadcasts are pushed to the link. */
  isEager(link: Link, origin: ProcessId): boolean {
    return this.#trees.get(origin)?.lazy.has(link.id) !== true;
  }

  /** Caches a broadcast that was pushed to the eager links, and schedules its announcement to the lazy ones. */
  pushed(message: Broadcast, encoded: Uint8Array, now: number): void {
    const { origin, ordinal } = message;
    // Also touch our own tree, because no incoming message keeps it from being evicted.
    const tree = this.#trees.use(origin, ordinal, now);
    if (origin === this.#parts.processId) {
      tree.take(ordinal);
      tree.highest = ordinal;
    }
    // One file would displace all edits from the cache. A piece's name is enough to tell whether it is still queued.
    this.#payloads.add(origin, ordinal, hasPiece(message) ? encodeMessage({ ...message, segments: [] }) : encoded, now);
    if (tree.lazy.size === 0) return;
    this.#news.add(origin, ordinal);
    this.#newsTimer.added(now);
  }

  takeHave(link: Link, { origins }: Have, now: number): void {
    const { config, processId } = this.#parts;
    if (!link.feedsUs) return;
    for (const { origin, ranges } of clip(origins, config.seenWindowMax)) {
      const [first] = ranges;
      if (origin === processId || first === undefined) continue;
      const tree = this.#trees.use(origin, first.from, now);
      for (const { from, to } of ranges) {
        for (let ordinal = from; ordinal <= to; ordinal++) this.#want(tree, origin, ordinal, link, now);
        tree.highest = Math.max(tree.highest, to);
      }
    }
  }

  takeGraft(link: Link, { origins }: Graft, now: number): void {
    const { config } = this.#parts;
    if (!link.takesOurs) return;
    const gone = new Ordinals();
    for (const { origin, ranges } of clip(origins, config.seenWindowMax)) {
      const tree = this.#trees.get(origin);
      // The link is now eager and will miss the pending announcement, so send it those broadcasts too.
      const wasLazy = tree?.lazy.delete(link.id) === true;
      const untold = wasLazy ? this.#news.rangesOf(origin) : [];
      for (const { from, to } of [...ranges, ...untold]) {
        for (let ordinal = from; ordinal <= to; ordinal++) {
          // The peer will request the rest again.
          if (!link.takesAnswers) break;
          const message = this.#payloads.get(origin, ordinal, now);
          // The broadcast was pushed before, and is still queued.
          if (message !== undefined && !wasLazy && link.outgoing.holds(message.name)) continue;
          const isComing =
            message === undefined
              ? this.#mayCome(tree, origin, ordinal)
              : !this.#parts.isInRepair(link, message.name) && this.#resend(link, message, now);
          if (!isComing) gone.add(origin, ordinal);
        }
      }
    }
    for (const named of gone.messages()) link.send({ type: "gone", origins: named });
  }

  takePrune(link: Link, origin: ProcessId): void {
    if (!link.beatsOut) this.#trees.get(origin)?.lazy.add(link.id);
  }

  takeGone(link: Link, { origins }: Gone, now: number): void {
    const { config, suspect } = this.#parts;
    for (const { origin, ranges } of clip(origins, config.seenWindowMax)) {
      for (const { from, to } of ranges) {
        for (let ordinal = from; ordinal <= to; ordinal++) {
          if (this.#wanted.refused(origin, ordinal, link.id)) suspect(link.id, now);
        }
      }
    }
  }

  /** Immediately grafts all pruned links for the origins whose parent was this link. */
  linkEnded(link: Link, now: number): void {
    this.#wanted.linkEnded(link.id);
    const orphaned = this.#trees.entries().filter(([, tree]) => tree.linkEnded(link, now));
    if (orphaned.length === 0) return;
    for (const other of this.#parts.links.open()) {
      const origins = new Ordinals();
      for (const [origin, tree] of orphaned) if (tree.pruned.delete(other.id)) origins.touch(origin);
      this.#graft(other, origins);
    }
  }

  wake(now: number): void {
    if (this.#newsTimer.hasGathered(now)) this.#tell(now);
    if (now >= this.#wanted.nextDeadline())
      this.#ask(
        this.#wanted.takeDue(now, (origin) => this.#isBacklogged(origin, now)),
        now,
      );
    this.#payloads.wake(now);
  }

  nextDeadline(): number {
    return Math.min(this.#newsTimer.dueAt, this.#wanted.nextDeadline(), this.#payloads.nextDeadline());
  }

  status(): GossipStatus {
    const links = this.#parts.links.open().filter((link) => link.takesOurs).length;
    let lazyLinks = 0;
    for (const [, tree] of this.#trees.entries()) lazyLinks += tree.lazy.size;
    const origins = this.#trees.size;
    const eagerLinks = Math.max(0, origins * links - lazyLinks);
    return { origins, eagerLinks, lazyLinks, wanted: this.#wanted.size, payloadBytes: this.#payloads.bytes };
  }

  // Pruning

  #isFedByAnother({ parent }: Tree, link: Link): boolean {
    if (parent === undefined || parent === link.id) return false;
    return this.#parts.links.get(parent)?.state.kind === "open";
  }

  #prune(tree: Tree, origin: ProcessId, link: Link, now: number): void {
    if (link.beatsIn) return;
    if (!tree.prune(link, this.#parts.config.pruneIntervalMs, now)) return;
    link.send({ type: "prune", origin });
    this.#observe({ kind: "pruned" });
  }

  // Grafting

  #wantUpTo(tree: Tree, origin: ProcessId, to: number, link: Link, now: number): void {
    const { from } = lastOf({ from: tree.highest + 1, to }, this.#parts.config.seenWindowMax);
    for (let ordinal = from; ordinal <= to; ordinal++) this.#want(tree, origin, ordinal, link, now);
  }

  #want(tree: Tree, origin: ProcessId, ordinal: number, link: Link, now: number): void {
    const { config, suspect } = this.#parts;
    if (tree.heard.has(ordinal)) return;
    const waitMs = Math.max(config.graftWaitMs, 3 * (link.rttMs ?? 0));
    if (!this.#wanted.add(origin, ordinal, { link: link.id, waitMs }, now)) suspect(link.id, now);
  }

  /** True if the broadcast has not arrived, but is in transit or requested. */
  #mayCome(tree: Tree | undefined, origin: ProcessId, ordinal: number): boolean {
    if (tree === undefined) return false;
    return !tree.heard.has(ordinal) && (ordinal > tree.highest || this.#wanted.has(origin, ordinal));
  }

  /** Returns false if it is left to anti-entropy: a piece of a file, or a large broadcast after a dropped push. */
  #resend(link: Link, message: Broadcast, now: number): boolean {
    if (hasPiece(message)) return false;
    const encoded = encodeMessage(message);
    if (encoded.length > LIVE_BYTES_MAX && this.#payloads.isFrom(message.origin, message.ordinal, link.droppedAt))
      return false;
    this.#parts.push(link, message, encoded, now);
    return true;
  }

  /**
   * True if the link that brings this origin's broadcasts carries bulk traffic, which smaller messages overtake. Until
   * that link is known, any link that is not pruned may be it.
   */
  #isBacklogged(origin: ProcessId, now: number): boolean {
    const tree = this.#trees.get(origin);
    const mayBring = ({ id }: Link): boolean =>
      tree?.parent === undefined ? tree?.pruned.has(id) !== true : id === tree.parent;
    return this.#parts.links.open().some((link) => link.feedsUs && link.isBacklogged(now) && mayBring(link));
  }

  #ask(due: readonly DueWant[], now: number): void {
    const { config, links, suspect } = this.#parts;
    const asked = new Map<Link, Ordinals>();
    for (const { origin, ordinal, announcers, tries } of due) {
      const announcer = announcers[tries % announcers.length];
      const link = announcer === undefined ? undefined : links.get(announcer);
      if (tries >= config.graftsMax || link === undefined) {
        this.#wanted.delete(origin, ordinal);
        if (link !== undefined) suspect(link.id, now);
        continue;
      }
      asked.getOrInsertComputed(link, () => new Ordinals()).add(origin, ordinal);
      this.#trees.get(origin)?.pruned.delete(link.id);
    }
    for (const [link, ordinals] of asked) this.#graft(link, ordinals);
  }

  #graft(link: Link, ordinals: Ordinals): void {
    for (const origins of ordinals.messages()) {
      link.send({ type: "graft", origins });
      this.#observe({ kind: "grafted", origins: origins.length, broadcasts: countOrdinals(origins) });
    }
  }

  // Announcing

  #tell(now: number): void {
    this.#newsTimer.sent(now);
    for (const link of this.#parts.links.open()) {
      if (!link.takesOurs) continue;
      for (const origins of this.#news.messages((origin) => this.#isToldOf(link, origin)))
        this.#tellLink(link, origins);
    }
    this.#news.clear();
  }

  #isToldOf(link: Link, origin: ProcessId): boolean {
    const tree = this.#trees.get(origin);
    return tree !== undefined && tree.lazy.has(link.id) && tree.parent !== link.id;
  }

  #tellLink(link: Link, origins: Have["origins"]): void {
    // As with a dropped push, the next anti-entropy round delivers the content.
    if (link.isFull()) return void (link.dirty = true);
    link.send({ type: "have", origins });
    this.#observe({ kind: "announced", broadcasts: countOrdinals(origins) });
  }

  #observe(fact: Fact): void {
    this.#parts.emit({ type: "observe", fact });
  }
}

function hasPiece({ name, incarnation }: Broadcast): boolean {
  return isPieceName(name) && isAlive(incarnation);
}
