/**
 * Catch-up readiness: decides when a peer that has just started should get traffic. A rolling upgrade stops the next
 * peer as soon as this one is ready, so this one must first have what the others have.
 *
 * Invariants
 * 1. Every IP address of a configured host name counts as one peer. The peer is ready once it has completed a round
 *    with each of them, other than itself.
 * 2. After `catchUpMs`, it stops waiting for the rest. It never stops waiting for its initial sync (`filling.ts`).
 * 3. Once ready, it stays ready for the life of the process, whatever happens to its links.
 * 4. DNS may not list a peer yet. A name that no peer advertises as its own is therefore taken as complete only after
 *    `catchUpMs`. This delays only the conclusion that all peers are new.
 * 5. An ephemeral peer that has synced in this process (`rejoin.ts`) waits only for linked peers, because its list may
 *    name instances that have gone. No peer waits for an address that it knows an ephemeral peer to have left.
 */
import type { Hello, ProcessId } from "@yarrow/protocol";
import type { ReplicaConfig } from "../config.ts";
import type { Effect } from "../effect.ts";
import type { Link } from "../links/link.ts";
import type { Links } from "../links/links.ts";
import type { Directory, Target } from "../addresses/directory.ts";

/** Returns the IP addresses that the host of a URL is currently known to have. */
export type Resolve = (url: string) => readonly string[];

/** A peer that catch-up is waiting for. */
export interface AwaitedPeer {
  /** The configured URL. */
  readonly url: string;
  /** One of the IP addresses of its host, if known. */
  readonly address: string | undefined;
  /** `unresolved`: the host name has no address. `unlinked`: there is no link. `syncing`: no round has finished yet. */
  readonly state: "unresolved" | "unlinked" | "syncing";
}

export interface CatchingUp {
  /** Empty while a new peer waits only for its cluster, for other new peers to agree, or for late DNS records. */
  readonly waitingFor: readonly AwaitedPeer[];
}

export interface ReadinessParts {
  readonly config: ReplicaConfig;
  readonly processId: ProcessId;
  readonly addresses: readonly string[];
  readonly directory: Directory;
  readonly links: Links;
  /** Undefined if catch-up is off. */
  readonly catchUp?: Resolve | undefined;
  readonly ephemeral?: boolean | undefined;
  /** Whether the initial sync is unfinished. */
  readonly isNew: () => boolean;
  readonly isRejoining: () => boolean;
  readonly emit: (effect: Effect) => void;
}

/** One peer behind a configured URL. */
interface Expected {
  readonly url: string;
  readonly address: string | undefined;
  /** The process that last answered there. */
  readonly processId: ProcessId | undefined;
}

/** Each probe reaches one address of a name. Probes are frequent at first, so that a normal start is quick. */
const PROBE_MS = 100;
const FAST_PROBES_MS = 5_000;
const REDIAL_MS = 1_000;
/** Addresses and processes that are remembered. An empty peer may wait through any number of other peers' restarts. */
const REMEMBERED_MAX = 1_024;

export class Readiness {
  readonly #parts: ReadinessParts;
  readonly #startedAt: number;
  /** The process that answered, by URL and IP address. */
  readonly #answered = new Map<string, ProcessId>();
  /** The processes with which a round has finished. */
  readonly #synced = new Set<ProcessId>();
  #isWaiting: boolean;
  #isOverdue = false;
  #probeAt: number;
  #redialAt: number;

  constructor(parts: ReadinessParts, now: number) {
    this.#parts = parts;
    this.#startedAt = now;
    this.#probeAt = now;
    this.#redialAt = now + REDIAL_MS;
    this.#isWaiting = parts.catchUp !== undefined && this.#urls().length > 0;
  }

  get isWaiting(): boolean {
    return this.#isWaiting;
  }

  get status(): CatchingUp | undefined {
    return this.#isWaiting ? { waitingFor: this.#awaited() } : undefined;
  }

  /** Records which process answered a dial, whether or not a link results. */
  greeted({ dialled, address }: Link, { processId }: Hello): void {
    if (!this.#isWaiting || dialled === undefined || address === undefined) return;
    if (this.#answered.size >= REMEMBERED_MAX) this.#answered.clear();
    this.#answered.set(`${dialled} ${address}`, processId);
  }

  /** Records that we have everything that the other side had at some time since we started. */
  held({ processId }: Link): void {
    if (!this.#isWaiting || processId === undefined) return;
    if (this.#synced.size >= REMEMBERED_MAX) this.#synced.clear();
    this.#synced.add(processId);
  }

  /** Whether the other side is one of the peers behind the configured URLs. */
  expects(link: Link): boolean {
    return this.#expected().some(({ processId }) => processId === link.processId);
  }

  /** Whether every peer behind the configured URLs is linked, and no further one is likely to appear (invariant 4). */
  isLinkedToAll(now: number): boolean {
    const isSettled = now >= this.#overdueAt || this.#urls().every((url) => this.#advertiser(url) !== undefined);
    return isSettled && this.#expected().every(({ processId }) => this.#isHere(processId));
  }

  /** Stops waiting, because the operator has skipped the initial sync. */
  end(): void {
    this.#isWaiting = false;
  }

  /** Call after `Filling.wake`. */
  wake(now: number): void {
    if (!this.#isWaiting) return;
    const { isNew, emit } = this.#parts;
    const awaited = this.#awaited();
    const wasOverdue = this.#isOverdue;
    this.#isOverdue = now >= this.#overdueAt;
    this.#isWaiting = isNew() || (awaited.length > 0 && !this.#isOverdue);
    const ms = now - this.#startedAt;
    const missing = awaited.map(({ url, address }) => (address === undefined ? url : `${url} (${address})`));
    if (!this.#isWaiting) {
      const kind = missing.length === 0 ? "caught-up" : "catch-up-timed-out";
      return emit({ type: "observe", fact: { kind, ms, missing } });
    }
    if (this.#isOverdue && !wasOverdue && missing.length > 0)
      emit({ type: "observe", fact: { kind: "catch-up-overdue", ms, missing } });
    if (now >= this.#probeAt) this.#probe(now);
  }

  nextDeadline(): number {
    if (!this.#isWaiting) return Number.POSITIVE_INFINITY;
    return this.#isOverdue ? this.#probeAt : Math.min(this.#probeAt, this.#overdueAt);
  }

  get #overdueAt(): number {
    return this.#startedAt + this.#parts.config.catchUpMs;
  }

  /** Dials the URLs behind which some peer is not linked. The I/O layer tries another address on each dial. */
  #probe(now: number): void {
    const { directory } = this.#parts;
    this.#probeAt = now + (now - this.#startedAt < FAST_PROBES_MS ? PROBE_MS : REDIAL_MS);
    const urls = new Set(this.#expected().flatMap(({ url, processId }) => (this.#isHere(processId) ? [] : url)));
    const isIncomplete = ({ url }: Target): boolean => urls.has(url);
    directory.lookNow(now, isIncomplete);
    if (now < this.#redialAt) return;
    this.#redialAt = now + REDIAL_MS;
    directory.hurry(now, isIncomplete);
  }

  #awaited(): AwaitedPeer[] {
    const { ephemeral, isNew, isRejoining, directory } = this.#parts;
    if (isNew() || isRejoining()) return this.#unsynced();
    const mayHaveGone = (url: string): boolean => ephemeral === true || directory.get(url)?.isEphemeral === true;
    return this.#unsynced().filter(({ url, state }) => state === "syncing" || !mayHaveGone(url));
  }

  #unsynced(): AwaitedPeer[] {
    return this.#expected().flatMap(({ url, address, processId }): AwaitedPeer[] => {
      if (processId === undefined) return [{ url, address, state: address === undefined ? "unresolved" : "unlinked" }];
      if (processId === this.#parts.processId || this.#synced.has(processId)) return [];
      const link = this.#linkTo(processId);
      if (link === undefined) return [{ url, address, state: "unlinked" }];
      // A writer takes nothing from a follower, so there is no round to wait for.
      return link.feedsUs ? [{ url, address, state: "syncing" }] : [];
    });
  }

  #expected(): Expected[] {
    return this.#urls().flatMap((url): Expected[] => {
      const resolved = this.#parts.catchUp?.(url) ?? [];
      const all = resolved.map((address) => ({ url, address, processId: this.#answered.get(`${url} ${address}`) }));
      // A dual-stack name lists each peer twice, and the peers may listen on only one address family.
      const families = [all.filter(isIpv6), all.filter((one) => !isIpv6(one))];
      const advertiser = this.#advertiser(url);
      if (advertiser !== undefined && families.every(({ length }) => length <= 1))
        return [{ url, address: resolved[0], processId: advertiser }];
      const used = families.filter((family) => family.some(({ processId }) => processId !== undefined)).flat();
      if (used.length > 0) return used;
      return all.length > 0 ? all : [{ url, address: undefined, processId: undefined }];
    });
  }

  #urls(): string[] {
    return this.#parts.directory.targets().flatMap(({ configured, url }) => (configured ? url : []));
  }

  /** The process, this one or a linked one, that advertises the URL as its own. */
  #advertiser(url: string): ProcessId | undefined {
    const { addresses, processId, links } = this.#parts;
    if (addresses.includes(url)) return processId;
    return links.open().find(({ hello }) => hello?.addresses.includes(url))?.processId;
  }

  /** Whether the process is this one or is linked. */
  #isHere(processId: ProcessId | undefined): boolean {
    return processId !== undefined && (processId === this.#parts.processId || this.#linkTo(processId) !== undefined);
  }

  #linkTo(processId: ProcessId): Link | undefined {
    return this.#parts.links.open().find((link) => link.processId === processId);
  }
}

function isIpv6({ address }: Expected): boolean {
  return address?.includes(":") ?? false;
}
