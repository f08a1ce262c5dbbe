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

/** Remembers each link as it was when open, because the status omits the version and role of a lost one. */
export class LinkTracker {
  readonly #seen = new Map<Link["peerId"], Link>();

  /** Returns the links in a stable order, so that none moves on the map when its state changes. */
  update({ links }: Pick<Status, "links">): LinkView[] {
    const listed = new Set(links.map(({ peerId }) => peerId));
    for (const peerId of this.#seen.keys()) if (!listed.has(peerId)) this.#seen.delete(peerId);
    for (const link of links) if (link.state === "open") this.#seen.set(link.peerId, link);
    return links.map((link) => this.#view(link)).toSorted((a, b) => a.name.localeCompare(b.name));
  }

  #view(link: Link): LinkView {
    const last = this.#seen.get(link.peerId);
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
