/**
 * Knows whether the cluster still has a peer of release 0.2 or earlier. Such a peer derives 53-bit client ids for seeds
 * and writes. The same request at this peer must derive the same id, or its content would appear twice.
 */
import type { PeerId } from "@yarrow/protocol";
import type { Fact, Replica } from "@yarrow/replica";
import { VERSION } from "../base/version.ts";

/** How long an older peer counts after its link is lost. It may be cut off, or it may have been retired. */
const UNLINKED_MS = 24 * 3_600_000;

export class OlderPeers {
  readonly #replica: Pick<Replica, "helloOf">;
  readonly #clock: () => number;
  /** Until when each older peer counts. */
  readonly #peers = new Map<PeerId, number>();

  constructor(replica: Pick<Replica, "helloOf">, clock: () => number) {
    this.#replica = replica;
    this.#clock = clock;
  }

  readonly exist = (): boolean => {
    for (const [peerId, untilMs] of this.#peers) if (untilMs < this.#clock()) this.#peers.delete(peerId);
    return this.#peers.size > 0;
  };

  observe(fact: Fact): void {
    if (fact.kind !== "link-up" && fact.kind !== "link-down") return;
    const { peerId } = fact;
    if (peerId === undefined || (fact.kind === "link-down" && !this.#peers.has(peerId))) return;
    const hello = this.#replica.helloOf(peerId);
    if (hello !== undefined && isOlder(hello.release)) this.#peers.set(peerId, Infinity);
    else if (hello !== undefined) this.#peers.delete(peerId);
    else if (this.#peers.has(peerId)) this.#peers.set(peerId, this.#clock() + UNLINKED_MS);
  }
}

/** Release 0.1.0 reports no version. */
function isOlder(version = "0.1.0"): boolean {
  return version !== VERSION && /^0\.[12]\./.test(version);
}
