/**
 * Gossip (live push): spreads committed changes, awareness and copy queries across the links, forwarding each message
 * once.
 *
 * Invariants
 * 1. A message is identified by (origin, sequence), and a tree broadcast by (origin, ordinal). These ids exist only in
 *    memory.
 * 2. A tree broadcast is forwarded once its content is committed here, even if that content was already known, because
 *    downstream peers may lack it. A broadcast without an ordinal carries content from anti-entropy, and is forwarded
 *    only where it was new. Unusable messages are not forwarded.
 * 3. A broadcast goes only to peers that accept our changes, and only over its origin's eager links. Awareness goes
 *    towards peers with the document open. A copy query follows its broadcast, and is flooded when it is repeated.
 *    It goes no further than to a peer that answers it in full, and only the wanted number of answers come back.
 * 4. A push is dropped if its lane of the link is full. The link is marked dirty, and repaired once it has drained.
 */
import type { Broadcast, CoverAsk, Message, PeerId, Presence, ProcessId } from "@yarrow/protocol";
import { COPIES_MAX, encodeMessage } from "@yarrow/protocol";
import type { ReplicaConfig } from "../config.ts";
import type { Effect } from "../effect.ts";
import type { LinkId } from "../event.ts";
import type { Link } from "../links/link.ts";
import { trafficOf } from "../links/link.ts";
import type { Links } from "../links/links.ts";
import { Passed } from "./passed.ts";
import type { GossipStatus } from "./plumtree.ts";
import { Plumtree } from "./plumtree.ts";
import type { Interest } from "../presence/interest.ts";
import { Seen } from "./seen.ts";
import { SpareCopies } from "./spare-copies.ts";

export class Gossip {
  readonly #links: Links;
  readonly #interest: Interest;
  readonly #seen: Seen;
  readonly #trees: Plumtree;
  readonly #processId: ProcessId;
  readonly #emit: (effect: Effect) => void;
  readonly #dropped: (link: Link, name: string, now: number) => void;
  #sequence = 0;
  #ordinal = 0;
  #hasTwin = false;
  /** For each origin, the link that first delivered its latest message. Acknowledgements are routed back over it. */
  readonly #routes = new Map<ProcessId, LinkId>();
  readonly #routesMax: number;
  readonly #passed = new Passed();
  readonly #spare = new SpareCopies((link, message, encoded, now) => this.#push(link, message, encoded, now));

  constructor(options: {
    readonly config: ReplicaConfig;
    readonly links: Links;
    readonly interest: Interest;
    readonly processId: ProcessId;
    readonly emit: (effect: Effect) => void;
    readonly suspect: (link: LinkId, now: number) => void;
    readonly isInRepair: (link: Link, name: string) => boolean;
    /** Called when a change of a document is not pushed to a link. */
    readonly dropped: (link: Link, name: string, now: number) => void;
  }) {
    this.#links = options.links;
    this.#interest = options.interest;
    this.#seen = new Seen(options.config);
    this.#trees = new Plumtree({
      ...options,
      push: (link, message, encoded, now) => this.#push(link, message, encoded, now),
    });
    this.#dropped = options.dropped;
    this.#processId = options.processId;
    this.#emit = options.emit;
    this.#routesMax = options.config.originsMax;
  }

  nextSequence(): number {
    return ++this.#sequence;
  }

  /** Numbers a tree broadcast, which every peer forwards. */
  nextOrdinal(): number {
    return ++this.#ordinal;
  }

  /** Notes an acknowledgement from another process with our own peer id, which takes the place of one that counts. */
  twinAnswered(): void {
    this.#hasTwin = true;
  }

  /** How many acknowledgements a query must ask for to get this many copies. Undefined stands for all. */
  wanted(copies: number): number | undefined {
    return copies > COPIES_MAX ? undefined : copies + (this.#hasTwin ? 1 : 0);
  }

  /** Sends a message of our own. `except` is a link that already has its content. */
  originate(message: Broadcast | CoverAsk | Presence, now: number, except?: LinkId): void {
    const { links, bytes } = this.#send(message, now, except);
    if (message.type !== "broadcast" || links === 0) return;
    this.#emit({ type: "observe", fact: { kind: "broadcast-sent", messages: links, bytes } });
  }

  /** Forwards another peer's message, but not back to its sender. */
  forward(message: Broadcast | CoverAsk | Presence, now: number, from: LinkId): void {
    if (message.type === "cover-ask" && this.#passed.isAnswered(message.origin, message.subject)) return;
    this.#send(message, now, from);
  }

  /** True if this message has not been seen before. Records the route back to its origin. */
  isNew(message: Broadcast | CoverAsk | Presence, link: Link, now: number): boolean {
    const { origin, sequence } = message;
    const inTree = message.type === "broadcast" && message.ordinal > 0;
    if (origin === this.#processId && !inTree) return false;
    const unseen = origin !== this.#processId && this.#seen.add(origin, sequence, now);
    const fresh = inTree ? this.#trees.takeBroadcast(message, link, now) : unseen;
    if (fresh) this.#remember(origin, link.id);
    else if (message.type === "presence") this.#spare.duplicated(link, origin, now);
    if (fresh && message.type === "cover-ask") this.#passed.asked(origin, message.subject, message.wanted);
    return fresh;
  }

  /** True if so many later broadcasts have overtaken this one that {@link isNew} can no longer tell. */
  isOvertaken(message: Broadcast): boolean {
    return this.#trees.isOvertaken(message);
  }

  /** Handles Plumtree control messages. */
  takeAbout(link: Link, message: Extract<Message, { type: "have" | "graft" | "prune" | "gone" }>, now: number): void {
    switch (message.type) {
      case "have":
        return this.#trees.takeHave(link, message, now);
      case "graft":
        return this.#trees.takeGraft(link, message, now);
      case "prune":
        return this.#trees.takePrune(link, message.origin);
      case "gone":
        return this.#trees.takeGone(link, message, now);
    }
  }

  /** Sends an acknowledgement one hop towards the origin, at most once per query and only if it is still wanted. */
  acknowledge(origin: ProcessId, sequence: number, peerId: PeerId): void {
    if (!this.#passed.add(origin, sequence, peerId)) return;
    const route = this.#routes.get(origin);
    const link = route === undefined ? undefined : this.#links.get(route);
    if (link?.state.kind === "open") link.send({ type: "acknowledge", origin, sequence, peerId });
  }

  linkEnded(link: Link, now: number): void {
    for (const [origin, route] of this.#routes) if (route === link.id) this.#routes.delete(origin);
    this.#trees.linkEnded(link, now);
  }

  wake(now: number): void {
    // Both kinds of batch go when either is due, so that they share a step and a socket write.
    if (now < this.nextDeadline()) return;
    this.#trees.wake(now);
    this.#spare.wake(now);
  }

  nextDeadline(): number {
    return Math.min(this.#trees.nextDeadline(), this.#spare.nextDeadline());
  }

  status(): GossipStatus {
    return this.#trees.status();
  }

  #send(
    message: Broadcast | CoverAsk | Presence,
    now: number,
    except: LinkId | undefined,
  ): { readonly links: number; readonly bytes: number } {
    const others = this.#links.open().filter((link) => link.id !== except);
    if (others.length === 0) return { links: 0, bytes: 0 };
    const links = this.#choose(others, message, now);
    const inTree = message.type === "broadcast" && message.ordinal > 0;
    if (links.length === 0 && !inTree) return { links: 0, bytes: 0 };
    const encoded = encodeMessage(message);
    if (message.type === "presence" && except !== undefined) {
      const isFirstHop = this.#links.get(except)?.processId === message.origin;
      for (const link of links) this.#spare.forward(link, message, encoded, isFirstHop, now);
    } else for (const link of links) this.#push(link, message, encoded, now);
    if (inTree) this.#trees.pushed(message, encoded, now);
    return { links: links.length, bytes: encoded.length * links.length };
  }

  #choose(links: readonly Link[], message: Broadcast | CoverAsk | Presence, now: number): readonly Link[] {
    const isEager = (link: Link): boolean => this.#trees.isEager(link, message.origin);
    switch (message.type) {
      case "broadcast":
        return links.filter((link) => link.takesOurs && (message.ordinal === 0 || isEager(link)));
      case "cover-ask":
        return message.sequence === message.subject ? spareMetered(links.filter(isEager), message) : links;
      case "presence":
        return this.#interest.choose(links, message, now);
    }
  }

  #push(link: Link, message: Broadcast | CoverAsk | Presence, encoded: Uint8Array, now: number): void {
    const traffic = trafficOf(message);
    if (message.type !== "presence") link.pushed(now);
    if (!link.isFull(encoded.length, traffic) && link.reserve(encoded.length))
      return message.type === "presence" ? link.pushPresence(encoded) : link.outgoing.push(encoded, traffic);
    if (message.type === "broadcast") {
      link.dirty = true;
      link.droppedAt = now;
      link.lag.deny();
      this.#dropped(link, message.name, now);
    }
    this.#emit({ type: "observe", fact: { kind: "push-dropped", link: link.id } });
  }

  #remember(origin: ProcessId, link: LinkId): void {
    // As in `by-origin.ts`, the order of use is maintained only once the table is half full.
    if (2 * this.#routes.size > this.#routesMax) this.#routes.delete(origin);
    this.#routes.set(origin, link);
    if (this.#routes.size > this.#routesMax) this.#routes.delete(this.#routes.keys().next().value!);
  }
}

/**
 * Leaves out the metered links that a first query does not need, so that a site seldom pays for confirming the changes
 * of others. The sites take turns. If the chosen ones do not answer, the repeated query reaches all.
 */
function spareMetered(links: readonly Link[], { wanted, subject }: CoverAsk): readonly Link[] {
  const metered = links.filter((link) => link.metered && link.takesOurs);
  if (wanted === undefined || metered.length === 0) return links;
  const free = links.filter((link) => !link.metered);
  const needed = Math.min(metered.length, wanted - free.filter((link) => link.takesOurs).length);
  // Subjects advance in equal steps, so they are scrambled to reach every link.
  const first = Math.imul(subject, 0x9e_37_79_b1) >>> 16;
  return [...free, ...Array.from({ length: needed }, (_, index) => metered[(first + index) % metered.length]!)];
}
