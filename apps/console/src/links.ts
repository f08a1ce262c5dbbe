/** Derives what the console shows about each link from successive status reports. */
import { formatDuration, peerLabel } from "./format.ts";
import type { Link, Status, Tone } from "./status.ts";

export type LinkState = "synced" | "syncing" | "congested" | "indirect" | "connecting" | "paused" | "silent" | "down";

export interface LinkView {
  readonly link: Link;
  /** The name and the short peer id, or the address if the id is unknown. */
  readonly name: string;
  readonly state: LinkState;
  /** The last known version, or "" if the peer was never linked while this page was open. */
  readonly version: string;
  readonly lagMs: number | null;
}

export const LINK_STATES: Readonly<Record<LinkState, { label: string; tone: Tone; isUp: boolean }>> = {
  synced: { label: "In sync", tone: "good", isUp: true },
  syncing: { label: "Syncing", tone: "good", isUp: true },
  congested: { label: "Congested", tone: "warning", isUp: true },
  indirect: { label: "Indirect", tone: "good", isUp: false },
  connecting: { label: "Connecting", tone: "warning", isUp: false },
  paused: { label: "Paused", tone: "warning", isUp: false },
  silent: { label: "No response", tone: "bad", isUp: false },
  down: { label: "Down", tone: "bad", isUp: false },
};

/** A ping is overdue after this time, or after three round trips on a slower link. */
const PING_OVERDUE_MS = 1_000;
/** How long a lost link stays on the page after the peer has stopped listing it. */
const REMEMBER_MS = 10 * 60_000;

/** Remembers linked peers, because the status omits a lost link to a peer that is not expected back. */
export class LinkTracker {
  readonly #seen = new Map<Link["peerId"], { readonly link: Link; readonly atMs: number }>();
  readonly #listedAway = new Set<Link["peerId"]>();

  /** Returns the links in a stable order, so that none moves on the map when its state changes. */
  update({ links, membership, paused }: Pick<Status, "links" | "membership" | "paused">, nowMs: number): LinkView[] {
    for (const link of links) if (link.state === "open") this.#seen.set(link.peerId, { link, atMs: nowMs });
    const lost: Link[] = [];
    const listed = new Set(links.map(({ peerId }) => peerId));
    const away = new Set(links.flatMap(({ peerId, lastSeenMs }) => (lastSeenMs ? [peerId] : [])));
    for (const [peerId, { link, atMs }] of this.#seen) {
      if (listed.has(peerId)) {
        // The status lists this absence itself, so the row must go when an operator forgets the peer.
        if (away.has(peerId)) this.#listedAway.add(peerId);
        else this.#listedAway.delete(peerId);
        continue;
      }
      const isReplaced = link.url !== null && links.some(({ url }) => url === link.url);
      const lastEqualMs = link.lastEqualMs === null ? null : link.lastEqualMs + nowMs - atMs;
      // In a large cluster, peers change their neighbours routinely.
      if (this.#listedAway.delete(peerId) || isReplaced || membership.mode === "views" || nowMs - atMs > REMEMBER_MS)
        this.#seen.delete(peerId);
      else
        lost.push({
          ...link,
          lastEqualMs,
          state: paused ? "paused" : "waiting",
          rttMs: null,
          lagMs: null,
          theyHoldMore: 0,
        });
    }
    return [...links, ...lost].map((link) => this.#view(link)).toSorted((a, b) => a.name.localeCompare(b.name));
  }

  #view(link: Link): LinkView {
    const last = this.#seen.get(link.peerId)?.link;
    const state = stateOf(link, last !== undefined);
    // Changes flow only towards a follower, so the lag that matters on its link is the one that it reports.
    const lagMs = link.state === "open" && !link.feedsUs && link.follower !== null ? link.follower.lagMs : link.lagMs;
    return {
      link: { ...link, role: link.role ?? last?.role ?? null },
      name: link.peerId === null ? (link.url ?? "unknown") : peerLabel(link.peerId, link.name),
      state,
      version: last?.version ?? "",
      lagMs: LINK_STATES[state].isUp ? lagMs : null,
    };
  }
}

export function formatLag({ lagMs }: LinkView): string {
  return lagMs === null ? "–" : formatDuration(lagMs);
}

function stateOf(link: Link, wasOpen: boolean): LinkState {
  if (link.state === "paused") return "paused";
  if (link.via && !link.trouble?.hint) return "indirect";
  if (link.state !== "open") return wasOpen || link.lastSeenMs || link.trouble !== null ? "down" : "connecting";
  if ((link.unansweredMs ?? 0) > Math.max(PING_OVERDUE_MS, 3 * (link.rttMs ?? 0))) return "silent";
  if (link.congested) return "congested";
  return link.equal ? "synced" : "syncing";
}
