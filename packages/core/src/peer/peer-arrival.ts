/** When a replica that has just started is ready: what `Peer.ready` waits for, and the warning if a program does not. */
import type { PeerStatus } from "../api/status.ts";
import { performance } from "../base/time/performance.ts";
import type { Awaited } from "../base/concurrency/wait-until-ready.ts";
import type { PeerContext } from "./peer-context.ts";

/** Addresses that a description names. */
const NAMED_MAX = 5;
const ONLY_NEW_PEERS = "Its addresses lead only to new peers; if this is the first deploy, set catchUp (--catch-up)";

export class Arrival {
  readonly #running: PeerContext;
  readonly #startedAt = performance.now();
  #hasTraffic = false;
  #hasWarned = false;

  constructor(running: PeerContext) {
    this.#running = running;
  }

  /** Whether consumers hold back the readiness check. One that starts later does not take the peer out of service. */
  get awaitsConsumers(): boolean {
    return !this.#hasTraffic && !this.#isKeptFolderOverdue && this.#running.services.consumers.takingOver.length > 0;
  }

  /** A kept folder has one deadline for its sync and its consumers together. */
  get #isKeptFolderOverdue(): boolean {
    const { initialSync, config } = this.#running.parts.replica;
    return initialSync.completedIn === "an earlier process" && performance.now() >= this.#startedAt + config.catchUpMs;
  }

  /** Call when the readiness check has passed. */
  reportedReady(): void {
    this.#hasTraffic = true;
  }

  /** Undefined if the replica is ready. */
  awaited(): Awaited | undefined {
    const { parts, services, peer } = this.#running;
    const { replica, options } = parts;
    const { isComplete, isUnhosted, isNew, isRejoining, needsCatchUp } = replica.initialSync;
    // An ephemeral peer starts such a space by itself, and refuses its users until then.
    if (isUnhosted && options.ephemeral === undefined) return undefined;
    if (needsCatchUp) return () => `its initial sync (${describeLinks(peer.status())}). ${ONLY_NEW_PEERS}`;
    if (!isComplete || parts.store.syncs.peek(() => parts.store.readClusterId()) === undefined)
      return () => `its initial sync (${describeLinks(peer.status())})`;
    if (replica.isCatchingUp || isRejoining || (!isNew && replica.notYet() !== undefined))
      return () => `a sync with its peers (${describeLinks(peer.status())})`;
    if (services.queries.isAwaited) return () => "its index for queries";
    const groups = services.consumers.takingOver;
    return groups.length === 0 ? undefined : () => `the answers of the consumer groups ${groups.join(", ")}`;
  }

  /** Warns once about a call that takes a document that has not arrived for one that does not exist. */
  checkCall(method: string, args: readonly unknown[]): void {
    const { replica, options } = this.#running.parts;
    const { isComplete, isRejoining } = replica.initialSync;
    if (this.#hasWarned || (isComplete && !isRejoining)) return;
    const expectsNothing = (args.at(-1) as { readonly expects?: unknown } | undefined)?.expects === "";
    if ((method !== "seed" && !expectsNothing) || replica.initialSync.isUnhosted) return;
    this.#hasWarned = true;
    const call = method === "seed" ? "seed" : `${method} with expects: ""`;
    const message = `${call} was called during the initial sync, when existing documents may seem absent; await peer.ready() first`;
    options.log({ level: "warn", message, fields: { name: String(args[0]) } });
  }
}

function describeLinks({ links }: PeerStatus): string {
  const described = links.slice(0, NAMED_MAX).map(({ url, name, state, trouble, feedsUs, equal }) => {
    const peer = url ?? name ?? "a peer";
    if (state !== "open") return `${peer}: ${trouble?.detail ?? state}`;
    if (!feedsUs) return `${peer} is a follower`;
    return equal ? `${peer} is equal, but may be new itself` : `syncing with ${peer}`;
  });
  return described.join("; ") || "no peer is linked";
}
