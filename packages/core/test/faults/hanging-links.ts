/** Makes a site's links hang: they stay open, and deliver their frames and closes later, in order. */
import { LinkSockets } from "../../src/links/link-sockets.ts";

/** Longer than the time for which a connected sender's update can be excused, even on a busy machine. */
export const HANG_MS = 2_500;

export class HangingLinks {
  /** For each peer's sockets, the id of the peer at the other end of each link. */
  readonly #remotes = new WeakMap<LinkSockets, Map<number, string>>();
  #hang;

  /** Returns the function that ends the interception. */
  intercept() {
    const { prototype } = LinkSockets;
    const original = Object.fromEntries(["observe", "send", "close"].map((key) => [key, Reflect.get(prototype, key)]));
    const remotes = this.#remotes;
    prototype.observe = function (fact) {
      if (fact.kind === "link-up") remotes.getOrInsertComputed(this, () => new Map()).set(fact.link, fact.peerId);
      original.observe.call(this, fact);
    };
    const pass = (sockets, link, deliver) => {
      const remote = remotes.get(sockets)?.get(link);
      if (remote !== undefined && this.#hang?.holds(sockets, remote)) this.#hang.held.push(deliver);
      else deliver();
    };
    for (const method of ["send", "close"])
      prototype[method] = function (link, value) {
        pass(this, link, () => original[method].call(this, link, value));
      };
    return () => {
      this.release();
      Object.assign(prototype, original);
    };
  }

  /** `sockets` and `peerId` are those of the site. `way` is `out`, `in` or `both`. */
  hang({ sockets, peerId }, way) {
    this.release();
    const holds = (from, to) => (way !== "in" && from === sockets) || (way !== "out" && to === peerId);
    this.#hang = { holds, held: [] };
  }

  release() {
    const held = this.#hang?.held ?? [];
    this.#hang = undefined;
    for (const deliver of held) deliver();
  }
}
