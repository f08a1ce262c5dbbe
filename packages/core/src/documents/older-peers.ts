/**
 * Knows whether the cluster still has a peer of an earlier release. Such a peer makes another edit or derives another
 * client id for some requests. This peer must then do the same, or the content of a repeated request would appear twice.
 */
import type { PeerId } from "@yarrow/protocol";
import type { Fact, Replica } from "@yarrow/replica";
import { VERSION } from "../base/version.ts";

/** How long an older peer counts after its link is lost. It may be cut off, or it may have been retired. */
const UNLINKED_MS = 24 * 3_600_000;

export class OlderPeers {
  readonly #replica: Pick<Replica, "helloOf">;
  readonly #clock: () => number;
  /** The minor version of each older peer, and until when it counts. */
  readonly #peers = new Map<PeerId, { readonly minor: number; untilMs: number }>();

  constructor(replica: Pick<Replica, "helloOf">, clock: () => number) {
    this.#replica = replica;
    this.#clock = clock;
  }

  /** Whether any runs release 0.`through` or an earlier one. */
  readonly exist = (through: 2 | 5 | 6 = 2): boolean => (this.oldest() ?? Infinity) <= through;

  /** The minor version of the oldest one. */
  oldest(): number | undefined {
    for (const [peerId, { untilMs }] of this.#peers) if (untilMs < this.#clock()) this.#peers.delete(peerId);
    return this.#peers.size === 0 ? undefined : Math.min(...[...this.#peers.values()].map(({ minor }) => minor));
  }

  observe(fact: Fact): void {
    if (fact.kind !== "link-up" && fact.kind !== "link-down") return;
    const { peerId } = fact;
    if (peerId === undefined || (fact.kind === "link-down" && !this.#peers.has(peerId))) return;
    const hello = this.#replica.helloOf(peerId);
    const minor = hello && olderMinorOf(hello.release);
    if (minor !== undefined) this.#peers.set(peerId, { minor, untilMs: Infinity });
    else if (hello !== undefined) this.#peers.delete(peerId);
    else if (this.#peers.has(peerId)) this.#peers.get(peerId)!.untilMs = this.#clock() + UNLINKED_MS;
  }
}

/** Release 0.1.0 reports no version. */
function olderMinorOf(version = "0.1.0"): number | undefined {
  return version !== VERSION && /^0\.[1-6]\./.test(version) ? Number(version[2]) : undefined;
}
