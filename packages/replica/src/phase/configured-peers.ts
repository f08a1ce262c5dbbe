/** What the configured addresses have answered so far. A new peer concludes from it that no peer could have more. */
import type { Link } from "../links/link.ts";
import type { Links } from "../links/links.ts";
import type { Directory, Target, Trouble } from "../membership/directory.ts";

/**
 * One address may lead to several peers. After this many dials without finding a new one, all are assumed to be known.
 */
const LOOKS_ENOUGH = 3;

export interface ConfiguredPeersParts {
  readonly directory: Directory;
  readonly links: Links;
  /** Where others can dial this peer. */
  readonly addresses: readonly string[];
  /** Whether a refusal means that the other peer is running, but has no replica of this set. */
  readonly isNotHosted?: ((trouble: Trouble) => boolean) | undefined;
}

export class ConfiguredPeers {
  readonly #parts: ConfiguredPeersParts;

  constructor(parts: ConfiguredPeersParts) {
    this.#parts = parts;
  }

  get exist(): boolean {
    return this.#targets().length > 0;
  }

  /** Whether every address leads to this peer or to a linked one. */
  get areAllMet(): boolean {
    return this.#targets().every((target) => this.#isMet(target));
  }

  /** Whether some peers do not host this set, and all others are met. An unreachable peer might host it. */
  get areNotHosting(): boolean {
    const unmet = this.#targets().filter((target) => !this.#isMet(target));
    const declines = ({ trouble, repeats }: Target): boolean =>
      trouble !== undefined && repeats >= LOOKS_ENOUGH && this.#parts.isNotHosted?.(trouble) === true;
    return unmet.length > 0 && unmet.every(declines);
  }

  get leadOnlyHere(): boolean {
    return this.exist && this.#targets().every(({ trouble }) => trouble?.code === "YARROW_LINK_SELF");
  }

  /** Probes the addresses behind which there may be further peers. */
  look(now: number): void {
    this.#parts.directory.lookNow(now, (target) => target.looks < LOOKS_ENOUGH && !this.#isMet(target));
  }

  #targets(): Target[] {
    return this.#parts.directory.targets().filter(({ configured }) => configured);
  }

  #isMet({ url, state, processId, looks }: Target): boolean {
    const { addresses, links } = this.#parts;
    const open = links.open();
    const isThere = (link: Link): boolean => link.processId === processId;
    if (addresses.includes(url) || open.some(({ hello }) => hello?.addresses.includes(url))) return true;
    // The address of a metered link is not probed.
    if (open.some((link) => link.metered && isThere(link))) return true;
    // The peer at this address does not advertise it, so the address may lead to other peers too.
    return looks >= LOOKS_ENOUGH && (state === "self" || open.some(isThere));
  }
}
