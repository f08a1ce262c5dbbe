/** The rows of the list of peers: its links and the peers behind them, searched and sorted. */
import { peerLabel } from "./format.ts";
import { LINK_STATES } from "./links.ts";
import type { LinkState, LinkView } from "./links.ts";
import type { Health, Status } from "./status.ts";

export interface PeerRow {
  readonly peerId: string | null;
  readonly name: string;
  readonly state: LinkState;
  /** Null unless the peer is known to be away. */
  readonly awayMs: number | null;
  readonly health: Health | null;
  /** The name of the linked peer through which it is reached. */
  readonly through: string | undefined;
  /** Undefined for a peer that is known only through another. */
  readonly view: LinkView | undefined;
}

/** What each sortable column compares. In the first order of a column, the peers that need attention come first. */
const SORT_KEYS = {
  Peer: () => [],
  State: (row) => [-urgency(row), -(row.awayMs ?? 0)],
  Health: ({ health }) => [-Number(isUnwell(health)), health?.freePercent ?? Number.MAX_VALUE],
  Lag: ({ view }) => [-(view?.lagMs ?? -1)],
  "Round trip": ({ view }) => [-(view?.link.rttMs ?? -1)],
  Version: ({ view }) => (view?.version || "999").split(".").map((part) => Number.parseInt(part, 10) || 0),
  Traffic: ({ view }) => [-(view === undefined ? -1 : view.link.sentBytes + view.link.receivedBytes)],
  "Last equal": ({ view }) => [-(view?.link.lastEqualMs ?? -1)],
} satisfies Record<string, (row: PeerRow) => number[]>;

export type SortColumn = keyof typeof SORT_KEYS;

export interface Selection {
  readonly search: string;
  readonly column: SortColumn;
  readonly isReversed: boolean;
}

/** Puts `shop-9` before `shop-10`. */
const NAMES = new Intl.Collator("en", { numeric: true });

export function isSortColumn(column: string | undefined): column is SortColumn {
  return column !== undefined && Object.hasOwn(SORT_KEYS, column);
}

export function listPeers({ indirect }: Pick<Status, "indirect">, links: readonly LinkView[]): PeerRow[] {
  const names = new Map(links.map(({ link, name }) => [link.peerId, name]));
  const relayed = new Map(indirect.map(({ peerId, health }) => [peerId, health]));
  const direct = links.map((view): PeerRow => {
    const { peerId, via, lastSeenMs, health } = view.link;
    return {
      peerId,
      name: view.name,
      state: view.state,
      awayMs: via === null && lastSeenMs ? lastSeenMs : null,
      health: health ?? (peerId && relayed.get(peerId)) ?? null,
      through: view.state === "indirect" ? names.get(via) : undefined,
      view,
    };
  });
  const others = indirect
    .filter(({ peerId }) => !names.has(peerId))
    .map(({ peerId, name, via, lastSeenMs, health }): PeerRow => ({
      peerId,
      name: peerLabel(peerId, name),
      state: lastSeenMs > 0 ? "down" : "indirect",
      awayMs: lastSeenMs || null,
      health,
      through: names.get(via),
      view: undefined,
    }));
  return [...direct, ...others];
}

/** Keeps the rows that contain every word of the search. Equal rows stay in the order of their names. */
export function selectPeers(rows: readonly PeerRow[], { search, column, isReversed }: Selection): PeerRow[] {
  const words = search.toLowerCase().split(/\s+/).filter(Boolean);
  const found = words.length === 0 ? rows : rows.filter((row) => words.every((word) => textOf(row).includes(word)));
  const keyed = found.map((row): { row: PeerRow; keys: number[] } => ({ row, keys: SORT_KEYS[column](row) }));
  keyed.sort(
    (a, b) => a.keys.map((key, at) => key - (b.keys[at] ?? 0)).find(Boolean) ?? NAMES.compare(a.row.name, b.row.name),
  );
  return (isReversed ? keyed.toReversed() : keyed).map(({ row }) => row);
}

export function isUnwell(health: Health | null): boolean {
  return health !== null && (health.state !== "ready" || health.problems.length > 0);
}

function urgency({ state, health }: PeerRow): number {
  if (LINK_STATES[state].tone === "bad") return 3;
  if (isUnwell(health)) return 2;
  return LINK_STATES[state].tone === "warning" ? 1 : 0;
}

function textOf({ peerId, name, state, awayMs, health, through, view }: PeerRow): string {
  const link = view === undefined ? [] : [view.link.url, view.version, view.link.role];
  const reported = health === null ? [] : [health.state, ...health.problems, health.appVersion];
  const words = [peerId, name, LINK_STATES[state].label, awayMs && "away", through, ...link, ...reported];
  return words.join(" ").toLowerCase();
}
