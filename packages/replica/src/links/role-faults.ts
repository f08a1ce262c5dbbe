/**
 * Finds two faults of a writer that only an operator can repair: peers that admit it only as a follower, and followers
 * with data that no writer will send to it. It only reports them, and affects no decisions.
 */
import type { PeerId, Role } from "@yarrow/protocol";
import type { Surplus } from "../anti-entropy/surplus.ts";
import type { ReplicaConfig } from "../config.ts";
import type { Effect } from "../effect.ts";
import type { Link } from "./link.ts";
import type { Links } from "./links.ts";

/** A refusal is forgotten if it is not repeated within this time, which covers several redials. */
const REFUSAL_MS = 2 * 60_000;
/** Refusing peers that are remembered. */
const REFUSALS_MAX = 64;
/** The round that was under way when the writers became equal proves nothing, so two more must begin. */
const FURTHER_ROUNDS = 2;
const CHECK_MS = 250;

/** A follower that has been ahead for several rounds. */
interface Lead {
  readonly since: number;
  /** How many rounds it had lasted when this peer was found equal to the follower's other writers. */
  roundsWhenEqual: number | undefined;
}

export interface RoleFaultsParts {
  readonly config: ReplicaConfig;
  readonly links: Links;
  readonly surplus: Surplus;
  readonly role: () => Role;
  readonly emit: (effect: Effect) => void;
}

export class RoleFaults {
  readonly #parts: RoleFaultsParts;
  readonly #refusedAt = new Map<PeerId, number>();
  readonly #leads = new WeakMap<Link, Lead>();
  /** The links whose present lead has been reported. */
  readonly #told = new WeakSet<Link>();
  #checkAt = 0;
  #reported = JSON.stringify([[], []]);

  constructor(parts: RoleFaultsParts) {
    this.#parts = parts;
  }

  refused(peerId: PeerId, now: number): void {
    if (this.#refusedAt.size < REFUSALS_MAX || this.#refusedAt.has(peerId)) this.#refusedAt.set(peerId, now);
    this.#checkAt = now;
  }

  wake(now: number): void {
    if (now < this.#checkAt) return;
    this.#checkAt = now + CHECK_MS;
    const { links, role, emit } = this.#parts;
    const isWriter = role() === "writer";
    for (const [peerId, at] of this.#refusedAt) {
      // The dialled side opens a link before the other has judged it. Only a digest shows that it was accepted.
      const link = this.#linkTo(peerId);
      const isAccepted = link !== undefined && (link.equal || link.differs);
      if (!isWriter || isAccepted || now - at >= REFUSAL_MS) this.#refusedAt.delete(peerId);
    }
    const refusedBy = [...this.#refusedAt.keys()];
    const leading = links.open().filter((link) => isWriter && this.#staysAhead(link, now));
    for (const link of leading.filter((one) => !this.#told.has(one))) {
      this.#told.add(link);
      emit({ type: "observe", fact: { kind: "only-follower-has", link: link.id, peerId: link.peerId! } });
    }
    const ahead = leading.map(({ peerId }) => peerId!);
    const report = JSON.stringify([refusedBy, ahead]);
    if (report === this.#reported) return;
    this.#reported = report;
    emit({ type: "observe", fact: { kind: "role-faults", refusedBy, ahead } });
  }

  /** Pings and dials cause enough steps, except after the last refusal of a peer that has gone. */
  nextDeadline(): number {
    if (this.#refusedAt.size === 0) return Number.POSITIVE_INFINITY;
    return Math.max(this.#checkAt, Math.min(...this.#refusedAt.values()) + REFUSAL_MS);
  }

  /** During a partition between writers, their common follower is ahead of both, and that heals by itself. */
  #staysAhead(link: Link, now: number): boolean {
    const { surplus, config } = this.#parts;
    const rounds = surplus.roundsAhead(link);
    if (rounds === 0) this.#told.delete(link);
    const otherWriters = rounds < config.stuckRoundsAlarm ? undefined : this.#otherWritersOf(link);
    if (otherWriters === undefined) {
      this.#leads.delete(link);
      return false;
    }
    if (otherWriters.length === 0) return true;
    const lead = this.#leads.getOrInsert(link, { since: now, roundsWhenEqual: undefined });
    const wereEqual = otherWriters.every((peerId) => (this.#linkTo(peerId)?.equalAt ?? lead.since) > lead.since);
    lead.roundsWhenEqual = wereEqual ? (lead.roundsWhenEqual ?? rounds) : undefined;
    return lead.roundsWhenEqual !== undefined && rounds >= lead.roundsWhenEqual + FURTHER_ROUNDS;
  }

  /** Undefined until the follower has reported. */
  #otherWritersOf({ lag }: Link): readonly PeerId[] | undefined {
    return lag.report && (lag.report.report.otherWriters ?? []);
  }

  #linkTo(peerId: PeerId): Link | undefined {
    return this.#parts.links.open().find((link) => link.peerId === peerId);
  }
}
