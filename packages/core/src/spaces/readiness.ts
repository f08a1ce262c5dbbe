/**
 * Readiness of a host. A load balancer that takes the process out of service affects every space, so one space that is
 * ready is enough. With `catchUp`, the process first waits once for all its spaces, so that a rolling upgrade does not
 * continue before a peer has its data back. Once it has been ready, the process stays ready unless all its spaces have
 * failed, or the disk of any has stalled. They share a volume, and an idle space would not notice that it hangs.
 *
 * A new space cannot be ready until all its peers host it, and in a rolling upgrade they wait for this process. After a
 * grace period, a space therefore holds up the process only while a linked peer has data for it.
 *
 * An ephemeral process has no data of its own to serve meanwhile, so it first waits until all its spaces serve users.
 */
import { UNLISTED } from "../scopes/space-name.ts";
import type { LinkStatus } from "../api/status.ts";
import type { Awaited } from "../base/concurrency/wait-until-ready.ts";
import { isNotHosted } from "../links/not-hosted.ts";
import type { Directory } from "./directory.ts";
import type { Space } from "./space.ts";

/** How long after its start the process waits for a space that receives nothing. */
const GRACE_MS = 30_000;

/** The caller is anonymous, so the answer for one space does not say whether it is listed. */
const UNAVAILABLE = "unavailable";

/** Spaces that a timeout describes. */
const DESCRIBED_MAX = 3;

export interface ReadinessOptions {
  readonly catchUp: boolean;
  readonly ephemeral: object | undefined;
}

export class Readiness {
  readonly #directory: Directory;
  readonly #graceEndsAt: number;
  readonly #options: ReadinessOptions;
  #wasReady = false;

  constructor(directory: Directory, options: ReadinessOptions, graceMs: number = GRACE_MS) {
    this.#graceEndsAt = performance.now() + graceMs;
    this.#directory = directory;
    this.#options = options;
  }

  /** Why the disk of any space keeps clients out. */
  get diskRefusal(): string | undefined {
    return this.#directory
      .running()
      .map((backend) => backend.diskRefusal())
      .find(Boolean);
  }

  /** Returns why the process, or one space, is not ready. Undefined if it is. */
  readonly notReady = (maxLagMs: number | undefined, name: string | undefined): string | undefined => {
    if (name !== undefined) return this.#ofSpace(name, maxLagMs);
    const { diskRefusal } = this;
    if (diskRefusal !== undefined) return diskRefusal;
    const { root, hosted } = this.#directory;
    const ofRoot = root?.notReady(maxLagMs, undefined);
    if (ofRoot !== undefined) return ofRoot;
    const awaited = this.#wasReady ? 0 : this.#countAwaited();
    if (awaited > 0) return `catching up: waiting for ${awaited === 1 ? "1 space" : `${awaited} spaces`}`;
    const isUseful = hosted.some((space) =>
      this.#wasReady ? space.failure === undefined : isReady(space) || this.#isBeingAdded(space),
    );
    if (root === undefined && hosted.length > 0 && !isUseful) return "no space is ready";
    this.#wasReady = true;
    if (maxLagMs === undefined) return undefined;
    const lags = hosted.filter(isReady).map(({ backend }) => backend?.notReady(maxLagMs, undefined));
    return lags.find((reason) => reason !== undefined);
  };

  /** What `Peer.ready` is waiting for, if anything. Errors: YARROW_PEER_CLOSED. */
  readonly awaited = (): Awaited | undefined => {
    this.#directory.assertOpen();
    const { root, hosted } = this.#directory;
    const all = [root?.awaited(), ...hosted.map(awaitedBy)].filter((one) => one !== undefined);
    if (all.length === 0) return undefined;
    const more = all.length > DESCRIBED_MAX ? [`${all.length - DESCRIBED_MAX} more spaces`] : [];
    return () => [...all.slice(0, DESCRIBED_MAX).map((describe) => describe()), ...more].join(", and for ");
  };

  /** Call before the list changes. A space that is added later must not make a ready process unready. */
  settle(): void {
    this.notReady(undefined, undefined);
  }

  #ofSpace(name: string, maxLagMs: number | undefined): string | undefined {
    const { listed, root } = this.#directory;
    const space = listed.get(name);
    const hosted = space === undefined || space === "away" || space.closed ? undefined : space.backend;
    const backend = name === UNLISTED ? root : hosted;
    if (backend === undefined || backend.notReady(undefined, undefined) !== undefined) return UNAVAILABLE;
    return maxLagMs === undefined ? undefined : backend.notReady(maxLagMs, undefined);
  }

  #countAwaited(): number {
    if (this.#options.ephemeral) return this.#directory.hosted.filter(isArriving).length;
    if (!this.#options.catchUp) return 0;
    return this.#directory.hosted.filter(({ backend, failure }) => {
      if (backend === undefined) return failure === undefined;
      const { state, filling, links } = backend.peer.status();
      if (state !== "joining") return false;
      // Only the initial sync has no time limit of its own.
      return this.#isEarly || links.some(filling === undefined ? isOpen : hasData);
    }).length;
  }

  /** Whether a new space lacks only the peers that have not been given it yet. */
  #isBeingAdded({ backend }: Space): boolean {
    if (backend === undefined || this.#isEarly) return false;
    const { filling, links } = backend.peer.status();
    const isAnswered = links.some((link) => isOpen(link) || (link.trouble !== undefined && isNotHosted(link.trouble)));
    return filling !== undefined && isAnswered && !links.some(hasData);
  }

  get #isEarly(): boolean {
    return performance.now() < this.#graceEndsAt;
  }
}

function awaitedBy({ name, backend, failure }: Space): Awaited | undefined {
  if (backend === undefined) return () => `the start of space ${name}${failure ? ` (${failure.detail})` : ""}`;
  const describe = backend.awaited();
  return describe && (() => `space ${name}: ${describe()}`);
}

/** Unlike `ready()`, this does not wait without a limit for a space whose folder has been kept. */
function isArriving({ backend }: Space): boolean {
  if (backend === undefined) return true;
  return backend.awaited() !== undefined && backend.peer.status().state !== "ready";
}

function isOpen({ state }: LinkStatus): boolean {
  return state === "open";
}

function hasData(link: LinkStatus): boolean {
  return isOpen(link) && link.feedsUs && !link.equal;
}

function isReady({ backend }: Space): boolean {
  return backend !== undefined && backend.notReady(undefined, undefined) === undefined;
}
