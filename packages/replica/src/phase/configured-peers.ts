/** What the configured addresses have answered so far. A new peer concludes from it that no peer could have more. */
import type { Hello, ProcessId } from "@yarrow/protocol";
import type { Link } from "../links/link.ts";
import type { Links } from "../links/links.ts";
import type { Directory, Target, Trouble } from "../addresses/directory.ts";

/**
 * One address may lead to several peers. After this many dials without finding a new one, all are assumed to be known.
 */
const LOOKS_ENOUGH = 3;
/**
 * The same for an ephemeral peer that is about to conclude that it has met every peer. A balancer that picks peers at
 * random can easily pick the same one three times.
 */
const ANSWERS_ENOUGH = 16;
/** Processes that are remembered for each address. A peer may wait through any number of other peers' restarts. */
const PROCESSES_MAX = 1_024;

export interface ConfiguredPeersParts {
  readonly directory: Directory;
  readonly links: Links;
  readonly processId: ProcessId;
  /** Where others can dial this peer. */
  readonly addresses: readonly string[];
  /** Whether a refusal means that the other peer is running, but has no replica of this set. */
  readonly isNotHosted?: ((trouble: Trouble) => boolean) | undefined;
}

/** The processes that have answered at an address. */
interface Answers {
  readonly processes: Set<ProcessId>;
  /** Answers since the last one from a further process. */
  repeats: number;
}

export class ConfiguredPeers {
  readonly #parts: ConfiguredPeersParts;
  readonly #answers = new Map<string, Answers>();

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

  /** Like {@link areAllMet}, but each address that may be shared has been probed many times. */
  get haveAllAnswered(): boolean {
    return this.#targets().every((target) => this.#isMet(target) && this.#isExplored(target));
  }

  /** Whether each address leads to exactly one peer, and at least one to another peer than this. */
  get listEachOther(): boolean {
    const behind = this.#targets().map((target) => this.#processesAt(target));
    const hasOther = behind.some(([processId]) => processId !== this.#parts.processId);
    return hasOther && behind.every(({ length }) => length === 1) && this.haveAllAnswered;
  }

  /** Whether the latest dial of some address has reached a peer that does not host this set. */
  get isDeclined(): boolean {
    return this.#targets().some((target) => this.#declines(target));
  }

  /** Whether some peers do not host this set, and all others are met. An unreachable peer might host it. */
  get areNotHosting(): boolean {
    const unmet = this.#targets().filter((target) => !this.#isMet(target));
    return unmet.length > 0 && unmet.every((target) => target.repeats >= LOOKS_ENOUGH && this.#declines(target));
  }

  /** Whether this peer advertises every address as its own, so that no other can appear there. */
  get areOwn(): boolean {
    return this.exist && this.#targets().every(({ url }) => this.#parts.addresses.includes(url));
  }

  get leadOnlyHere(): boolean {
    return this.exist && this.#targets().every(({ trouble }) => trouble?.code === "YARROW_LINK_SELF");
  }

  /** Probes the addresses behind which there may be further peers. `isAwaited`: only their answers can end the wait. */
  look(now: number, isAwaited: boolean): void {
    this.#parts.directory.lookNow(now, (target) => target.looks < LOOKS_ENOUGH && !this.#isMet(target), isAwaited);
  }

  /** Probes for {@link haveAllAnswered}. That takes many dials, so it begins only when nothing else is missing. */
  explore(now: number): void {
    if (this.areAllMet) this.#parts.directory.lookNow(now, (target) => !this.#isExplored(target), true);
  }

  /** Probes the addresses that may be shared, where a peer can appear at any time. */
  lookAgain(now: number): void {
    const mayBeShared = (target: Target): boolean => !this.#isOwned(target) || this.#processesAt(target).length > 1;
    this.#parts.directory.lookNow(now, mayBeShared);
  }

  /** Records which process answered a dial, whether or not a link results. */
  greeted({ dialled }: Link, { processId }: Hello): void {
    if (dialled === undefined || this.#parts.directory.get(dialled)?.configured !== true) return;
    const answers = this.#answers.getOrInsertComputed(dialled, () => ({ processes: new Set(), repeats: 0 }));
    if (answers.processes.size >= PROCESSES_MAX) answers.processes.clear();
    answers.repeats = answers.processes.has(processId) ? answers.repeats + 1 : 0;
    answers.processes.add(processId);
  }

  #declines({ trouble }: Target): boolean {
    return trouble !== undefined && this.#parts.isNotHosted?.(trouble) === true;
  }

  #isExplored(target: Target): boolean {
    return this.#isOwned(target) || (this.#answers.get(target.url)?.repeats ?? 0) >= ANSWERS_ENOUGH;
  }

  /** This process and the linked ones, as far as they advertise the address or have answered there. */
  #processesAt({ url }: Target): ProcessId[] {
    const { processId: own, addresses, links } = this.#parts;
    const answered = this.#answers.get(url)?.processes;
    const here = [{ processId: own, addresses }, ...links.open().flatMap(({ hello }) => hello ?? [])];
    const behind = here.filter((one) => one.addresses.includes(url) || answered?.has(one.processId));
    return [...new Set(behind.map(({ processId }) => processId))];
  }

  #targets(): Target[] {
    return this.#parts.directory.targets().filter(({ configured }) => configured);
  }

  #isMet(target: Target): boolean {
    if (this.#isOwned(target)) return true;
    const { state, processId, looks } = target;
    const isLinked = this.#parts.links.open().some((link) => link.processId === processId);
    return looks >= LOOKS_ENOUGH && (state === "self" || isLinked);
  }

  /** Whether the address needs no probes. If its peer does not advertise it, it may lead to other peers too. */
  #isOwned({ url, processId }: Target): boolean {
    const { addresses, links } = this.#parts;
    const open = links.open();
    if (addresses.includes(url) || open.some(({ hello }) => hello?.addresses.includes(url))) return true;
    // The address of a metered link is not probed.
    return open.some((link) => link.metered && link.processId === processId);
  }
}
