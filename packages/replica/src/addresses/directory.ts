/**
 * The known peer addresses and their reconnect backoff. `dialler.ts` decides which of them to dial.
 *
 * Invariants
 * 1. A discovered address is not dialled if it leads to this process or to one that is already linked.
 * 2. A configured address may stand for several peers (a load balancer, or a name with many DNS records), including
 *    this one. It is therefore probed again even after it led to a linked peer: soon at first, then less and less
 *    often. Once a probe has shown it to be one peer's own address, and while that holds, the longest interval applies.
 * 3. Each failure doubles the delay up to a cap. Every delay has jitter, which avoids a stampede when the network
 *    returns.
 * 4. No address is evicted here. The discovered ones are those of the roster, which bounds them.
 */
import type { PeerId, ProcessId } from "@yarrow/protocol";
import { normalPeerAddress } from "@yarrow/protocol";
import type { ReplicaConfig } from "../config.ts";

/** Why an address has no link: an error code and a description. */
export interface Trouble {
  readonly code: string;
  readonly detail: string;
}

export interface Target {
  readonly url: string;
  /** Whether the operator gave this address. Such an address is never forgotten. */
  readonly configured: boolean;
  /** The peer that last answered at this address, or is reported to be there. */
  peerId: PeerId | undefined;
  processId: ProcessId | undefined;
  /**
   * `linked`: the peer that answered is linked. `self`: this process answered. `looking`: being probed again (invariant
   * 2).
   */
  state: "waiting" | "dialling" | "linked" | "self" | "looking";
  failures: number;
  /** Consecutive probes that found no new peer. It grows more slowly if the address leads to varying peers. */
  looks: number;
  /** Whether the last two dials reached different processes. */
  varies: boolean;
  /** Why the last dial failed. */
  trouble: Trouble | undefined;
  /** How many dials in a row have failed with that code. */
  repeats: number;
  /** Whether the last peer that was known to be here is ephemeral. */
  isEphemeral: boolean;
  /** The failures reported since this address last had a link. */
  readonly told: { readonly codes: Set<string>; last: string | undefined; at: number };
  dueAt: number;
  /** When the latest dial got its connection. Undefined if it has none. */
  connectedAt?: number | undefined;
  /** Whether this peer cannot become ready without the next probe. */
  isAwaited: boolean;
  /** The entry is removed once its current dial or link has ended. */
  isForgotten: boolean;
}

/**
 * How a dial or its link ended:
 * - `failed`: an error, which increases the backoff.
 * - `passing`: a temporary refusal.
 * - `declined`: the link is not needed.
 * - `ended`: an open link was lost.
 * - `renewed`: the handshake must be repeated.
 * - `known`: the peer that answered is already linked.
 * - `self`: this process answered.
 */
export type Loss = "failed" | "passing" | "declined" | "ended" | "renewed" | "known" | "self";

/** `look`: the address leads to a linked peer, but may lead to others too (invariant 2). */
export type MayDial = (target: Target) => "yes" | "look" | "no";

/**
 * An address that leads to varying peers probably has more to show, so its delay doubles only after this many probes.
 */
const LOOKS_WHERE_IT_VARIES = 4;

/** An address that alternates between failures is reported at most this often. */
const TOLD_AGAIN_MS = 60_000;
/** Failure codes remembered per address. */
const TOLD_MAX = 16;

/** The fixed delay after a temporary refusal, such as a paused link. */
const PASSING_REFUSAL_WAIT_MS = 1_000;
/** The fixed delay after a peer has declined because it has enough links, which is unlikely to change soon. */
const DECLINED_WAIT_MS = 30_000;

const REFUSED = /^(YARROW_(CREDENTIAL_REFUSED|CLUSTER_MISMATCH|\w+_UNSUPPORTED)|HTTP_403|TLS_DEMANDED)$/;

export class Directory {
  readonly #config: ReplicaConfig;
  readonly #random: () => number;
  readonly #isUnshared: (target: Target) => boolean;
  readonly #targets = new Map<string, Target>();
  /** The configured addresses whose next probe was put off because they are unshared. */
  readonly #unshared = new Set<Target>();
  /** Caches the earliest due time. Undefined when it must be recomputed. */
  #soonest: number | undefined;

  /** `isUnshared` tells whether an address is known to belong only to the peer that has answered there. */
  constructor(config: ReplicaConfig, random: () => number, isUnshared: (target: Target) => boolean = () => false) {
    this.#config = config;
    this.#random = random;
    this.#isUnshared = isUnshared;
  }

  add(text: string, options: { readonly configured: boolean; readonly peerId?: PeerId; readonly now: number }): void {
    this.#soonest = undefined;
    const url = normalPeerAddress(text);
    const known = url === undefined ? undefined : this.#targets.get(url);
    if (known !== undefined) known.isForgotten = false;
    if (url === undefined || known !== undefined) return;
    this.#targets.set(url, {
      url,
      configured: options.configured,
      peerId: options.peerId,
      processId: undefined,
      state: "waiting",
      failures: 0,
      looks: 0,
      varies: false,
      trouble: undefined,
      repeats: 0,
      isEphemeral: false,
      told: { codes: new Set(), last: undefined, at: Number.NEGATIVE_INFINITY },
      dueAt: options.now,
      isAwaited: false,
      isForgotten: false,
    });
  }

  get(url: string): Target | undefined {
    return this.#targets.get(url);
  }

  /** Forgets a discovered address, immediately or once it is no longer in use. */
  remove(url: string): void {
    this.#soonest = undefined;
    const target = this.#targets.get(url);
    if (target === undefined || target.configured) return;
    if (isSpare(target)) this.#targets.delete(url);
    else target.isForgotten = true;
  }

  /** Deletes an address at once, even one that is configured or in use. */
  drop(url: string): void {
    this.#soonest = undefined;
    this.#targets.delete(url);
  }

  /** Whether the process is at one of the configured addresses. */
  isConfigured({
    processId,
    addresses,
  }: {
    readonly processId: ProcessId;
    readonly addresses: readonly string[];
  }): boolean {
    return this.targets().some(
      ({ configured, url, ...target }) => configured && (target.processId === processId || addresses.includes(url)),
    );
  }

  targets(): Target[] {
    return [...this.#targets.values()];
  }

  /** Returns the addresses to dial now that match `among`, and marks each as `dialling` or `looking`. */
  takeDue(now: number, mayDial: MayDial, among: (target: Target) => boolean = () => true): string[] {
    const due: string[] = [];
    if (now < (this.#soonest ?? now)) return due;
    this.#soonest = undefined;
    for (const target of this.#targets.values()) {
      if (!isDue(target, now) || !among(target)) continue;
      const may = mayDial(target);
      if (may === "no") {
        target.dueAt = now + this.#config.redialMaxMs * (0.5 + this.#random() / 2);
      } else {
        target.state = may === "look" || target.state === "self" ? "looking" : "dialling";
        target.connectedAt = undefined;
        target.isAwaited = false;
        due.push(target.url);
      }
    }
    return due;
  }

  /** Returns the earliest time at which an address is due. */
  nextDeadline(): number {
    this.#soonest ??= this.nextAmong(() => true);
    return this.#soonest;
  }

  nextAmong(among: (target: Target) => boolean): number {
    let next = Number.POSITIVE_INFINITY;
    for (const target of this.#targets.values()) {
      if (!isOut(target) && target.dueAt < next && among(target)) next = target.dueAt;
    }
    return next;
  }

  /** Records that a dial has a connection, on which the handshakes are now running. */
  connected(url: string, now: number): void {
    const target = this.#targets.get(url);
    if (target !== undefined) target.connectedAt ??= now;
  }

  /** Records which peer answered at an address, whether or not a link results. */
  met(url: string, peerId: PeerId, processId: ProcessId): void {
    const target = this.#targets.get(url);
    if (target === undefined) return;
    target.varies = target.processId !== undefined && target.processId !== processId;
    Object.assign(target, { peerId, processId });
  }

  /** Records that this address led to a new link. */
  linked(url: string, peerId: PeerId, processId: ProcessId, now: number): void {
    this.#soonest = undefined;
    const target = this.#targets.get(url);
    if (target === undefined) return;
    if (target.processId !== processId) this.met(url, peerId, processId);
    target.looks = 0;
    target.trouble = undefined;
    target.told.codes.clear();
    target.told.last = undefined;
    this.#settle(target, "linked", now);
  }

  /** Records that a dial failed or its link ended, and schedules the next dial. */
  lost(url: string, now: number, reason: Loss): void {
    this.#soonest = undefined;
    const target = this.#targets.get(url);
    if (target === undefined) return;
    if (target.isForgotten) return void this.#targets.delete(url);
    if (reason === "self" || (reason === "known" && target.configured))
      return this.#settle(target, reason === "self" ? "self" : "linked", now);
    const { redialMinMs, redialMaxMs } = this.#config;
    target.state = "waiting";
    if (reason === "ended") target.looks = 0;
    target.failures = reason === "failed" || reason === "known" ? target.failures + 1 : 0;
    const backoff = (): number => Math.min(redialMaxMs, redialMinMs * 2 ** target.failures);
    const wait = { passing: PASSING_REFUSAL_WAIT_MS, declined: DECLINED_WAIT_MS }[reason as string] ?? backoff();
    target.dueAt = reason === "renewed" ? now : now + wait * (0.5 + this.#random());
  }

  /** Records why a dial failed. Returns whether to report it, which is only when the reason has changed. */
  troubled(url: string, trouble: Trouble, now: number): boolean {
    const target = this.#targets.get(url);
    if (target === undefined) return false;
    target.repeats = target.trouble?.code === trouble.code ? target.repeats + 1 : 1;
    target.trouble = trouble;
    const { told } = target;
    const { code } = trouble;
    if (code === told.last || (told.codes.has(code) && now < told.at + TOLD_AGAIN_MS)) return false;
    if (told.codes.size >= TOLD_MAX) told.codes.clear();
    told.codes.add(code);
    Object.assign(told, { last: code, at: now });
    return true;
  }

  /** Schedules an early dial to a peer's other addresses after a link to it has ended, whichever side had dialled. */
  peerLost(peerId: PeerId, addresses: readonly string[], now: number): void {
    this.#soonest = undefined;
    for (const target of this.#targets.values()) {
      if (isOut(target) || target.state === "self" || target.failures > 0) continue;
      if (target.peerId !== peerId && !addresses.includes(target.url)) continue;
      target.dueAt = Math.min(target.dueAt, now + this.#config.redialMinMs * (0.5 + this.#random()));
    }
  }

  /** Makes the waiting addresses that match `among` due now, for example after the operator has resumed links. */
  hurry(now: number, among: (target: Target) => boolean = () => true): void {
    this.#soonest = undefined;
    for (const target of this.#targets.values()) {
      if (target.state !== "waiting" || !among(target)) continue;
      target.failures = 0;
      target.dueAt = now;
    }
  }

  /** Schedules an immediate probe of the configured addresses that match `among` and so far led only to known peers. */
  lookNow(now: number, among: (target: Target) => boolean, isAwaited = false): void {
    this.#soonest = undefined;
    for (const target of this.#targets.values()) {
      const isKnown = target.state === "linked" || target.state === "self";
      if (!target.configured || !isKnown || !among(target)) continue;
      target.dueAt = Math.min(target.dueAt, now);
      target.isAwaited ||= isAwaited;
    }
  }

  /** Resumes probing the addresses behind which another peer may have appeared. */
  reviewUnshared(now: number): void {
    for (const target of this.#unshared) {
      if (this.get(target.url) === target && this.#isUnshared(target)) continue;
      this.#unshared.delete(target);
      this.lookNow(now, (one) => one === target);
    }
  }

  /** Records that the address leads to a known peer. Only a configured address is probed again. */
  #settle(target: Target, state: "linked" | "self", now: number): void {
    const { refreshMs, redialMinMs } = this.#config;
    const isUnshared = target.configured && target.looks > 0 && !target.varies && this.#isUnshared(target);
    if (isUnshared) this.#unshared.add(target);
    target.state = state;
    target.failures = 0;
    target.looks += target.varies ? 1 / LOOKS_WHERE_IT_VARIES : 1;
    const wait = isUnshared ? refreshMs : Math.min(refreshMs, redialMinMs * 2 ** target.looks);
    target.dueAt = target.configured ? now + wait * (0.5 + this.#random()) : Number.POSITIVE_INFINITY;
  }
}

export function isDue(target: Target, now: number): boolean {
  return !isOut(target) && target.dueAt <= now;
}

/** Whether a dial to the target is in progress. */
export function isOut({ state }: Target): boolean {
  return state === "dialling" || state === "looking";
}

/** Whether a missing link to this address is normal, because an ephemeral peer was there and no other refuses us. */
export function isVacated({ isEphemeral, trouble }: Target): boolean {
  return isEphemeral && !isRefusal(trouble);
}

/** Whether a running peer has refused the link, for a reason that only an operator can end. */
export function isRefusal(trouble: Trouble | undefined): boolean {
  return REFUSED.test(trouble?.code ?? "");
}

function isSpare({ configured, state }: Target): boolean {
  return !configured && (state === "waiting" || state === "self");
}
