/** The reports that neighbours have passed on about their own neighbours. They last as long as the link. */
import type { HealthReport, PeerId, RelayedHealth } from "@yarrow/protocol";
import type { Link } from "../links/link.ts";
import { cleanReport } from "./report.ts";

/** Peers whose reports one neighbour may pass on, and all neighbours together. Further ones are ignored. */
export const RELAYED_PER_LINK_MAX = 1_024;
const RELAYED_MAX = 8_192;

export interface Relayed {
  readonly peerId: PeerId;
  /** The link to the neighbour that passed it on. */
  readonly link: Link;
  /** It is not validated. */
  readonly name: string | undefined;
  /** When that neighbour lost its link with the peer. Undefined while it has one. */
  readonly leftAt: number | undefined;
  readonly report: HealthReport | undefined;
  readonly reportedAt: number;
}

export class RelayedReports {
  readonly #byLink = new Map<Link, Map<PeerId, Relayed>>();
  #size = 0;

  take(link: Link, { peerId, name, lastSeenMs, report, reportedMs }: RelayedHealth, now: number): void {
    const entries = this.#byLink.getOrInsertComputed(link, () => new Map());
    if (entries.delete(peerId)) this.#size--;
    if (lastSeenMs === undefined || entries.size >= RELAYED_PER_LINK_MAX || this.#size >= RELAYED_MAX) return;
    this.#size++;
    entries.set(peerId, {
      peerId,
      link,
      name: name === "" ? undefined : name,
      leftAt: lastSeenMs === 0 ? undefined : now - lastSeenMs,
      report: report && cleanReport(report),
      reportedAt: now - reportedMs,
    });
  }

  linkEnded(link: Link): void {
    this.#size -= this.#byLink.get(link)?.size ?? 0;
    this.#byLink.delete(link);
  }

  /** Returns one entry for each peer: that of the neighbour which has seen it last, and then the newest report. */
  latest(): Map<PeerId, Relayed> {
    const latest = new Map<PeerId, Relayed>();
    for (const entries of this.#byLink.values()) {
      for (const [peerId, entry] of entries) {
        const other = latest.get(peerId);
        if (other === undefined || isNewer(entry, other)) latest.set(peerId, entry);
      }
    }
    return latest;
  }
}

function isNewer(entry: Relayed, other: Relayed): boolean {
  if (entry.leftAt === other.leftAt)
    return entry.report !== undefined && (other.report === undefined || entry.reportedAt > other.reportedAt);
  return (entry.leftAt ?? Number.POSITIVE_INFINITY) > (other.leftAt ?? Number.POSITIVE_INFINITY);
}
