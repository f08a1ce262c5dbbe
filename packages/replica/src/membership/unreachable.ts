/** Reports the members that stay unreachable, until they return or an operator forgets them. */
import type { PeerId } from "@yarrow/protocol";
import type { Effect } from "../effect.ts";
import type { Links } from "../links/links.ts";
import type { Directory } from "../addresses/directory.ts";
import type { Member, Roster } from "./roster.ts";
import type { Views } from "./views.ts";

/** A member of a full mesh is reported when no peer has had a link with it for this long. */
const UNREACHABLE_MS = 60 * 60_000;
/** The same with partial views, where news of a running peer that cannot be dialled may take hours to arrive. */
const UNREACHABLE_IN_VIEWS_MS = 24 * 60 * 60_000;

export interface UnreachableParts {
  readonly roster: Roster;
  readonly views: Views;
  readonly directory: Directory;
  readonly links: () => Links;
  readonly peerId: PeerId;
  readonly emit: (effect: Effect) => void;
}

export class Unreachable {
  readonly #parts: UnreachableParts;
  #reported = new Set<PeerId>();

  constructor(parts: UnreachableParts) {
    this.#parts = parts;
  }

  has(peerId: PeerId | undefined): boolean {
    return peerId !== undefined && this.#reported.has(peerId);
  }

  /** Emits the whole list whenever it has changed. */
  update(now: number): void {
    const { roster, emit } = this.#parts;
    const members = roster.members().filter((member) => this.#isUnreachable(member, now));
    if (members.length === this.#reported.size && members.every(({ peerId }) => this.has(peerId))) return;
    this.#reported = new Set(members.map(({ peerId }) => peerId));
    const peers = members.map(({ peerId, urls, seenMs }) => ({ peerId, url: urls.at(-1), seenMs: Math.floor(seenMs) }));
    emit({ type: "observe", fact: { kind: "unreachable", peers: peers.sort((a, b) => a.seenMs - b.seenMs) } });
  }

  #isUnreachable(member: Member, now: number): boolean {
    const { roster, views, directory, links, peerId } = this.#parts;
    const { urls, seenMs } = member;
    if (now - seenMs < UNREACHABLE_MS || member.peerId === peerId || roster.isLinked(member.peerId)) return false;
    if (roster.isEphemeral(member.peerId)) return false;
    if (this.has(member.peerId)) return true;
    if (links().paused || (!views.mesh && now - seenMs < UNREACHABLE_IN_VIEWS_MS)) return false;
    if (!roster.isAwaited(member) && !(views.mesh && urls.length > 0)) return false;
    // Silence alone proves nothing just after a start: the peer must have been tried, or have had time to dial in.
    return roster.hasListened(now) || urls.some((url) => directory.get(url)?.trouble !== undefined);
  }
}
