/**
 * Finds three faults that no single connection shows: a link that keeps coming up without achieving anything, a peer
 * that all its configured peers refuse, and peers that are too old to link. It only reports them, and affects no
 * decisions.
 */
import type { Hello, PeerId } from "@yarrow/protocol";
import type { Effect } from "../effect.ts";
import type { Directory, Target } from "../addresses/directory.ts";
import { isRefusal } from "../addresses/directory.ts";
import type { Link } from "./link.ts";
import type { Links } from "./links.ts";
import { OutdatedPeers } from "./outdated-peers.ts";
import type { OutdatedPeersParts } from "./outdated-peers.ts";

/** A link is reported when its connections have achieved nothing for this long. After as long without one, it is just down. */
const STALLED_MS = 10 * 60_000;
/** Refusals are reported once they have lasted this long, since a list of keys takes a moment to reach a peer. */
const REFUSED_MS = 3_000;
const CHECK_MS = 1_000;

/** These matter only to a peer that has found no other link. */
const FULL = /^YARROW_(LINK_LIMIT|VIEW_FULL)$/;

/** Consecutive connections to one peer that found differences and achieved nothing. */
interface Stall {
  readonly firstEndedAt: number;
  readonly lastEndedAt: number;
  /** The other peer's log position at the start of the last one, if that one carried fragments. */
  readonly sequence: number | undefined;
}

export interface LinkHealthParts extends OutdatedPeersParts {
  readonly links: Links;
  readonly directory: Directory;
  readonly emit: (effect: Effect) => void;
}

export class LinkHealth {
  readonly #parts: LinkHealthParts;
  readonly #stalls = new Map<PeerId, Stall>();
  readonly #outdated: OutdatedPeers;
  #refusedSince: number | undefined;
  #checkAt = 0;
  /** Whether an outdated peer waits for the next check. It may cause no further step. */
  #hasNews = false;
  #reported = JSON.stringify([[], [], []]);

  constructor(parts: LinkHealthParts) {
    this.#parts = parts;
    this.#outdated = new OutdatedPeers(parts);
  }

  /** Call for every hello. */
  greeted(link: Link, hello: Hello, now: number): void {
    if (this.#outdated.greeted(link, hello, now)) this.#hasNews = true;
  }

  linkEnded(link: Link, now: number): void {
    const { peerId, lastSequence } = link.announced!;
    if (this.#hasProgressed(link)) this.#stalls.delete(peerId);
    const stall = this.#stalls.get(peerId);
    if (!link.differs && stall === undefined) return;
    const sequence = Number.isFinite(link.pieceAt) ? lastSequence : undefined;
    this.#stalls.set(peerId, { firstEndedAt: stall?.firstEndedAt ?? now, lastEndedAt: now, sequence });
  }

  wake(now: number): void {
    if (now < this.#checkAt) return;
    this.#checkAt = now + CHECK_MS;
    this.#hasNews = false;
    const stalled = this.#stalled(now);
    const refusals = this.#refusals(now);
    const outdated = this.#outdated.list(this.#parts.links.open(), now);
    const report = JSON.stringify([stalled, refusals, outdated]);
    if (report === this.#reported) return;
    this.#reported = report;
    this.#parts.emit({ type: "observe", fact: { kind: "link-health", stalled, refusals, outdated } });
  }

  /** Pings and dials cause enough steps for the other faults. */
  nextDeadline(): number {
    return this.#hasNews ? this.#checkAt : Math.max(this.#checkAt, this.#outdated.nextDeadline());
  }

  #hasProgressed({ announced, progressAt, equalAt, weHoldMore, theyHoldMore }: Link): boolean {
    const { peerId, lastSequence } = announced!;
    // A sender learns only from the next hello that the other peer has stored something.
    const wasStoredThere = lastSequence > (this.#stalls.get(peerId)?.sequence ?? lastSequence);
    const isSettled = equalAt !== undefined || weHoldMore + theyHoldMore > 0;
    return wasStoredThere || isSettled || Number.isFinite(progressAt);
  }

  #stalled(now: number): PeerId[] {
    if (this.#stalls.size === 0) return [];
    for (const link of this.#parts.links.open()) if (this.#hasProgressed(link)) this.#stalls.delete(link.peerId!);
    const stalled: PeerId[] = [];
    for (const [peerId, { firstEndedAt, lastEndedAt }] of this.#stalls) {
      if (now - lastEndedAt >= STALLED_MS) this.#stalls.delete(peerId);
      else if (lastEndedAt - firstEndedAt >= STALLED_MS) stalled.push(peerId);
    }
    return stalled;
  }

  #refusals(now: number): string[] {
    const { directory, links } = this.#parts;
    const given = directory
      .targets()
      .filter(({ configured, trouble }) => configured && trouble?.code !== "YARROW_LINK_SELF");
    const isRefused = !links.paused && given.length > 0 && given.every((target) => this.#refuses(target));
    this.#refusedSince = isRefused ? (this.#refusedSince ?? now) : undefined;
    if (now - (this.#refusedSince ?? now) < REFUSED_MS) return [];
    return given.map(({ url, trouble }) => `${url}: ${trouble!.detail}`);
  }

  #refuses(target: Target): boolean {
    const code = target.trouble?.code ?? "";
    const open = this.#parts.links.open();
    return FULL.test(code)
      ? open.length === 0
      : isRefusal(target.trouble) && !open.some((link) => link.leadsTo(target));
  }
}
