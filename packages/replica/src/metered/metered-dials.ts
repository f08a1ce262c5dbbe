/**
 * Holds back the dials that a peer with a metered link can do without, since one handshake costs as much as a quarter
 * of an hour of idling. A peer without any link dials as usual, and so does any peer for a configured address that has
 * no link.
 *
 * A link to another till of the same shop does not show that the shop is online. An address that has been the way out
 * is therefore tried far more often than others, but not for ever at the usual rate, because its peer may be retired.
 */
import type { Link } from "../links/link.ts";
import type { MayDial, Target } from "../addresses/directory.ts";

/** A discovered address waits as long as it has been tried in vain, up to this. */
const REDIAL_MS_MAX = 60 * 60_000;
/** The share of that time for the inviter, and for an address that has had a metered link, while it does not answer. */
const WAY_OUT_SHARE = 1 / 60;

interface Tried {
  readonly firstAt: number;
  readonly lastAt: number;
  /** Whether the dial before the last one was refused. */
  readonly wasRefused: boolean;
}

export class MeteredDials {
  readonly #isAsked: boolean;
  readonly #inviter: string | undefined;
  readonly #waysOut = new WeakSet<Target>();
  readonly #links = new Set<Link>();
  #tried = new WeakMap<Target, Tried>();

  constructor(isAsked: boolean, inviter: string | undefined) {
    this.#isAsked = isAsked;
    this.#inviter = inviter;
  }

  /** Whether this peer's own dials cost money. That is not so for an office that metered sites dial. */
  get isSaving(): boolean {
    for (const link of this.#links) if (this.#isAsked || link.weDialled) return true;
    return false;
  }

  /** `dialled` is the address at which this peer dialled the link. */
  linkOpened(link: Link, dialled: Target | undefined): void {
    if (!link.metered) return;
    this.#links.add(link);
    if (dialled !== undefined) this.#waysOut.add(dialled);
  }

  /** The peers that remain linked may now be cut off from the rest, so every address is worth trying again. */
  linkEnded(link: Link, hasOthers: boolean): void {
    this.#links.delete(link);
    if (hasOthers) this.#tried = new WeakMap();
  }

  restrict(mayDial: MayDial, now: number): MayDial {
    if (this.#links.size === 0) return mayDial;
    return (target) => {
      const may = mayDial(target);
      if (may === "look") return [...this.#links].some((link) => leadsTo(target, link)) ? "no" : may;
      const tried = this.#tried.get(target);
      if (tried === undefined || !this.isSaving) return may;
      const share = this.#isLostWayOut(target, tried) ? WAY_OUT_SHARE : 1;
      return now - tried.lastAt < Math.min(REDIAL_MS_MAX, share * (tried.lastAt - tried.firstAt)) ? "no" : may;
    };
  }

  dialled(target: Target, now: number): void {
    if (target.configured || !this.isSaving) return;
    const firstAt = this.#tried.get(target)?.firstAt ?? now;
    this.#tried.set(target, { firstAt, lastAt: now, wasRefused: isRefused(target) });
  }

  /** A peer that keeps refusing costs a whole handshake each time. A full one refuses once, and then accepts `join`. */
  #isLostWayOut(target: Target, { wasRefused }: Tried): boolean {
    return !(wasRefused && isRefused(target)) && (target.url === this.#inviter || this.#waysOut.has(target));
  }
}

function isRefused({ trouble }: Target): boolean {
  return trouble?.code.startsWith("YARROW_") === true;
}

function leadsTo({ url, processId }: Target, link: Link): boolean {
  return link.processId === processId || link.names.includes(url);
}
