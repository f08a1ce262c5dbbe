/** Per-link anti-entropy state, kept while the link is open. */
import type { Link } from "../links/link.ts";
import type { Round } from "./round.ts";

/**
 * Large messages in transit when a round becomes due. A round started now would transfer their content a second time.
 */
interface AwaitedTransfers {
  readonly outgoing: number;
  readonly incoming: number | undefined;
}

export interface LinkRounds {
  readonly link: Link;
  round: Round | undefined;
  /** When the next round may start. Infinity if none is needed. */
  dueAt: number;
  backoffMs: number;
  fruitless: number;
  /** Whether `reconciliation-stuck` was reported, and still holds. */
  isStuck: boolean;
  /** The transfers that a due round is waiting for. */
  awaited: AwaitedTransfers | undefined;
  busySkips: number;
  /** Whether the other side has begun a round of its own, and has not asked for our root since. */
  isAsked: boolean;
  /** Both roots at the end of the last round, to distinguish a stuck round from a busy set. */
  rootsBefore: string;
  /** The other side's last reported document count. */
  theirDocuments: number;
  /** Its last reported root, in hex. */
  theirRoot: string;
  /** The longest wait for an answer since both sides were last equal. */
  longestWaitMs: number;
  /** Set when streaming found nothing or postponed documents, so the next round compares instead. */
  comparesOnly: boolean;
  /** When streaming started, and our document count then. Undefined once both sides are equal. */
  filling: { readonly since: number; readonly documents: number } | undefined;
}

/** Progress of a replica that is fetching most of another's documents. */
export interface CatchUp {
  readonly documents: number;
  /** The other side's last reported document count. */
  readonly total: number;
  /** Average rate since the start. */
  readonly perSecond: number;
}

export function createLinkRounds(link: Link, busySkips: number): LinkRounds {
  return {
    link,
    round: undefined,
    dueAt: Number.POSITIVE_INFINITY,
    backoffMs: 0,
    fruitless: 0,
    isStuck: false,
    awaited: undefined,
    busySkips,
    isAsked: false,
    rootsBefore: "",
    theirDocuments: 0,
    theirRoot: "",
    longestWaitMs: 0,
    comparesOnly: false,
    filling: undefined,
  };
}

/** Undefined if nothing has been streamed since both sides were last equal. */
export function describeCatchUp(state: LinkRounds, documents: number, now: number): CatchUp | undefined {
  if (state.filling === undefined) return undefined;
  const { since, documents: before } = state.filling;
  const perSecond = Math.round(((documents - before) * 1_000) / Math.max(1, now - since));
  return { documents: Math.min(documents, state.theirDocuments), total: state.theirDocuments, perSecond };
}

/**
 * True while a large message that was in transit when the round became due is unfinished, and made progress within
 * `silentMs`.
 */
export function awaitsTransfers(state: LinkRounds, silentMs: number, now: number): boolean {
  const { outgoing, incoming, pieceAt } = state.link;
  state.awaited ??= { outgoing: outgoing.transfers.next, incoming: incoming.unfinished };
  const { awaited } = state;
  const comes = awaited.incoming !== undefined && awaited.incoming === incoming.unfinished;
  if (now - pieceAt < silentMs && (comes || outgoing.transfers.left < awaited.outgoing)) return true;
  state.awaited = undefined;
  return false;
}

/**
 * When the link's round times out. Each fragment of a large message extends the deadline, because the whole may take
 * longer.
 */
export function deadlineOf({ link, round }: LinkRounds, silentMs: number): number {
  return Math.max(round?.deadline ?? Number.POSITIVE_INFINITY, link.pieceAt + silentMs);
}

/** Whether the request or its answer may still be on its way, because pings or fragments are just as late. */
export function isQueued({ link }: LinkRounds, silentMs: number, now: number): boolean {
  return link.line.delayMs(now) > silentMs / 2 || link.outgoing.unfinished.length > 0;
}
