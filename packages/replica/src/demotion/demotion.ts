/**
 * Sends a demoted peer's data to all linked peers, and keeps the outcome. See `README.md`.
 *
 * Invariants
 * 1. A link keeps the writer's role until its drain has ended, and no longer.
 * 2. Each process that is linked during a demotion gets one drain, so a link that keeps dropping cannot prolong it.
 * 3. A repeated demotion uses nothing that an earlier one has found.
 */
import type { Custody, Documents, Nodes, PeerId, ProcessId } from "@yarrow/protocol";
import { DEMOTION_ROUND_MIN } from "@yarrow/protocol";
import type { Effect } from "../effect.ts";
import type { Link } from "../links/link.ts";
import { Drain } from "./drain.ts";
import type { DemotionState, DrainParts, DrainStatus } from "./drain.ts";

/** How long a repeated demotion waits for a link that the previous one has just renewed. */
const RELINK_MS = 3_000;

/** Once its state is final, the same object is reported until the next demotion. */
interface PeerOutcome extends DrainStatus {
  readonly peerId: PeerId;
  readonly url: string | undefined;
}

export interface ReplicaDemotionStatus {
  readonly state: DemotionState;
  readonly peers: readonly PeerOutcome[];
}

export interface DemotionParts extends DrainParts {
  readonly emit: (effect: Effect) => void;
}

export class Demotion {
  readonly #parts: DemotionParts;
  readonly #drains = new Map<ProcessId, Drain>();
  readonly #outcomes = new Map<ProcessId, PeerOutcome>();
  /** Until when each renewed link is expected back. */
  readonly #relinking = new Map<ProcessId, number>();
  #state: DemotionState | undefined;
  #round = DEMOTION_ROUND_MIN;

  constructor(parts: DemotionParts) {
    this.#parts = parts;
  }

  /** Undefined on a writer, and until this process has been demoted. */
  get status(): ReplicaDemotionStatus | undefined {
    if (this.#state === undefined) return undefined;
    const peers = [...this.#outcomes.values(), ...Array.from(this.#drains.values(), describe)];
    return { state: this.#state, peers };
  }

  /** Call once local writes are rejected. */
  begin(): void {
    this.cancel();
    this.#state = "sending";
  }

  cancel(): void {
    this.#state = undefined;
    this.#drains.clear();
    this.#outcomes.clear();
  }

  /** Call when nothing is staged. */
  take(link: Link, message: Custody | Documents | Nodes, now: number): void {
    if (link.processId !== undefined) this.#drains.get(link.processId)?.take(message, now);
  }

  linkOpened(link: Link): void {
    this.#relinking.delete(link.processId!);
  }

  /** Call when nothing is staged. */
  wake(now: number): void {
    if (this.#state !== "sending") return;
    for (const link of this.#parts.links.open()) this.#include(link, now);
    for (const [processId, drain] of this.#drains) {
      drain.wake(now);
      if (drain.hasEnded) this.#release(processId, drain, now);
    }
    for (const [processId, until] of this.#relinking) if (now >= until) this.#relinking.delete(processId);
    const awaitsLink = [...this.#relinking.keys()].some((processId) => !this.#outcomes.has(processId));
    if (this.#drains.size === 0 && !awaitsLink) this.#finish(now);
  }

  nextDeadline(): number {
    if (this.#state !== "sending") return Number.POSITIVE_INFINITY;
    return Math.min(...this.#relinking.values(), ...Array.from(this.#drains.values(), (drain) => drain.nextDeadline()));
  }

  #include(link: Link, now: number): void {
    const processId = link.processId!;
    if (this.#drains.has(processId) || this.#outcomes.has(processId)) return;
    link.equal = false;
    this.#parts.askDigest(link);
    this.#drains.set(processId, new Drain(this.#parts, link, () => this.#round++, now));
  }

  #release(processId: ProcessId, drain: Drain, now: number): void {
    const { link } = drain;
    this.#drains.delete(processId);
    this.#outcomes.set(processId, describe(drain));
    if (drain.status.state === "confirmed") this.#parts.emit({ type: "observe", fact: { kind: "demotion-advanced" } });
    if (link.state.kind !== "open" || link.own.role === "follower") return;
    this.#relinking.set(processId, now + link.line.silentMs(RELINK_MS));
    this.#parts.links.renew("follower", now, [link]);
  }

  #finish(now: number): void {
    const outcomes = [...this.#outcomes.values()];
    const isConfirmed = outcomes.length > 0 && outcomes.every(({ state }) => state === "confirmed");
    this.#state = isConfirmed ? "confirmed" : "unconfirmed";
    // A handshake may have begun with the former role.
    this.#parts.links.renew("follower", now);
    this.#parts.emit({ type: "observe", fact: { kind: "demotion-advanced" } });
  }
}

function describe({ link, status }: Drain): PeerOutcome {
  const { peerId, addresses } = link.announced!;
  return { peerId, url: link.dialled ?? addresses[0], ...status };
}
