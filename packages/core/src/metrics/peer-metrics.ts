/**
 * The Prometheus metrics of one peer, or of a host with all its spaces. Facts are counted from the start. Everything
 * else is read at a scrape, by code that the first one loads. Metrics never influence the peer's behaviour.
 */
import type { InternalPeer } from "../api/internal.ts";
import { countFact } from "./count-fact.ts";
import { Instruments } from "./instruments.ts";
import type { RunningSpace } from "./read-spaces.ts";

export class PeerMetrics {
  readonly #peer: InternalPeer;
  readonly #counted = new Instruments();
  readonly #spaces = new Map<string, RunningSpace>();

  /** Create it before the peer starts its spaces. */
  constructor(peer: InternalPeer) {
    this.#peer = peer;
    peer.on("fact", (fact) => countFact(this.#counted, fact));
    peer.on("space", ({ name, running }) => (running ? this.#follow(name) : this.#spaces.delete(name)));
  }

  /** See `Peer.metrics`. */
  async text(): Promise<string> {
    const { scrape } = await import("./scrape.ts");
    return scrape(this.#peer, this.#counted, this.#spaces);
  }

  #follow(name: string): void {
    const space = { peer: this.#peer.space(name), updates: 0 };
    this.#spaces.set(name, space);
    space.peer.on("fact", (fact) => {
      if (fact.kind === "committed") space.updates += fact.updates;
    });
  }
}
