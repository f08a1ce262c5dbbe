/**
 * Holds back the dials that a peer with a metered link can do without, since one handshake costs as much as a quarter
 * of an hour of idling. A peer without any link dials as usual, and so does any peer for a configured address that has
 * no link.
 */
import type { Link } from "../links/link.ts";
import type { MayDial, Target } from "../membership/directory.ts";

/** A discovered address waits as long as it has been tried in vain, up to this. */
const REDIAL_MS_MAX = 60 * 60_000;

export class MeteredDials {
  readonly #isAsked: boolean;
  readonly #links = new Set<Link>();
  #tried = new WeakMap<Target, { readonly firstAt: number; readonly lastAt: number }>();

  constructor(isAsked: boolean) {
    this.#isAsked = isAsked;
  }

  /** Whether this peer's own dials cost money. That is not so for an office that metered sites dial. */
  get isSaving(): boolean {
    for (const link of this.#links) if (this.#isAsked || link.weDialled) return true;
    return false;
  }

  linkOpened(link: Link): void {
    if (link.metered) this.#links.add(link);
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
      return now - tried.lastAt < Math.min(REDIAL_MS_MAX, tried.lastAt - tried.firstAt) ? "no" : may;
    };
  }

  dialled(target: Target, now: number): void {
    if (target.configured || !this.isSaving) return;
    this.#tried.set(target, { firstAt: this.#tried.get(target)?.firstAt ?? now, lastAt: now });
  }
}

function leadsTo({ url, processId }: Target, link: Link): boolean {
  return link.processId === processId || link.names.includes(url);
}
