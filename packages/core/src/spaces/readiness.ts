/**
 * Readiness of a host. A load balancer that takes the process out of service affects every space, so one space that is
 * ready is enough. With `catchUp`, the process first waits once for all its spaces, so that a rolling upgrade does not
 * continue before a peer has its data back. A space that has failed or cannot reach a peer does not hold it up. Once it
 * has been ready, the process stays ready unless all its spaces have failed.
 */
import type { Directory } from "./directory.ts";
import type { Space } from "./space.ts";

/** How long after its start the process waits for a space that has no link. */
const UNLINKED_MS = 30_000;

/** The caller is anonymous, so the answer for one space does not say whether it is listed. */
const UNAVAILABLE = "unavailable";

export class Readiness {
  readonly #directory: Directory;
  readonly #startedAt = performance.now();
  readonly #catchUp: boolean;
  #wasReady = false;

  constructor(directory: Directory, catchUp: boolean) {
    this.#directory = directory;
    this.#catchUp = catchUp;
  }

  /** Returns why the process, or one space, is not ready. Undefined if it is. */
  readonly notReady = (maxLagMs: number | undefined, name: string | undefined): string | undefined => {
    if (name !== undefined) return this.#ofSpace(name, maxLagMs);
    const { root, hosted } = this.#directory;
    const ofRoot = root?.notReady(maxLagMs, undefined);
    if (ofRoot !== undefined) return ofRoot;
    const awaited = this.#catchUp && !this.#wasReady ? this.#awaited() : 0;
    if (awaited > 0) return `catching up: waiting for ${awaited === 1 ? "1 space" : `${awaited} spaces`}`;
    const isUseful = hosted.some((space) => (this.#wasReady ? space.failure === undefined : isReady(space)));
    if (root === undefined && hosted.length > 0 && !isUseful) return "no space is ready";
    this.#wasReady = true;
    if (maxLagMs === undefined) return undefined;
    const lags = hosted.filter(isReady).map(({ backend }) => backend?.notReady(maxLagMs, undefined));
    return lags.find((reason) => reason !== undefined);
  };

  /** Call before the list changes. A space that is added later must not make a ready process unready. */
  settle(): void {
    this.notReady(undefined, undefined);
  }

  #ofSpace(name: string, maxLagMs: number | undefined): string | undefined {
    const { listed, root } = this.#directory;
    const space = listed.get(name);
    const backend = space === undefined ? root : space === "away" || space.closed ? undefined : space.backend;
    if (backend === undefined || backend.notReady(undefined, undefined) !== undefined) return UNAVAILABLE;
    return maxLagMs === undefined ? undefined : backend.notReady(maxLagMs, undefined);
  }

  #awaited(): number {
    const isEarly = performance.now() - this.#startedAt < UNLINKED_MS;
    return this.#directory.hosted.filter(({ backend, failure }) => {
      if (backend === undefined) return failure === undefined;
      const { state, links } = backend.peer.status();
      return state === "joining" && (isEarly || links.some((link) => link.state === "open"));
    }).length;
  }
}

function isReady({ backend }: Space): boolean {
  return backend !== undefined && backend.notReady(undefined, undefined) === undefined;
}
