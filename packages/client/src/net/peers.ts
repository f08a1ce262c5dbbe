/** The list of peers, which of them are silent, and the retry policy. */
import type { ClientError } from "../base/api.ts";
import { Emitter, clientError } from "../base/store.ts";
import type { StoreOwner } from "../storage/store-owner.ts";
import { BACKOFF_MAX_MS, BACKOFF_MS, FAILOVER_MS, RETURN_TICKS, TICK_MS } from "../wire/limits.ts";
import { Connections } from "./connections.ts";
import { isReactNative } from "./react-native.ts";

/** Emits `reached` whenever a list or a collection has had an answer. */
export class Peers extends Emitter {
  /** WebSocket URLs without a trailing slash. Empty if the configuration is invalid. */
  readonly urls: readonly string[] = [];
  declare readonly error: ClientError | undefined;
  /** Judges each identity that a peer names. Undefined without an offline store. */
  declare owner: StoreOwner | undefined;
  readonly connections: Connections = new Connections(this);
  /** The index of the peer that worked last. New documents start there, and so skip a peer that is known to hang. */
  current = 0;
  /** Whether `fetch` resolves only after the last byte, as that of React Native does. Each response corrects this. */
  isBuffered: boolean = isReactNative();
  /** By peer, until when its responses are taken to be unable to stay open. */
  readonly pollsUntil: Map<number, number> = new Map();
  /** The usual time between checks of a more preferred peer. Tests shorten it. */
  returnMs: number = RETURN_TICKS * TICK_MS;
  /** The peers that have left a request unanswered and have answered none since, and when each may next be checked. */
  readonly #silent = new Map<number, number>();

  constructor(peers: readonly string[]) {
    super();
    try {
      // An empty list fails here too.
      toWebSocketUrl(peers[0]!);
      this.urls = peers.map(toWebSocketUrl);
    } catch {
      this.error = clientError("config", `peers must be ws(s) URLs, got ${JSON.stringify(peers)}`);
    }
  }

  noteAnswer(peer: number): void {
    this.#silent.delete(peer);
  }

  noteSilence(peer: number): void {
    this.#silent.set(peer, performance.now() + this.returnMs / 2);
  }

  isSilent(peer: number): boolean {
    return this.#silent.has(peer);
  }

  /** This peer or, if it is silent, the most preferred one that is not. */
  skipSilent(peer: number): number {
    const first = this.urls.findIndex((_, other) => !this.isSilent(other));
    return this.isSilent(peer) && first >= 0 ? first : peer;
  }

  /** Whether the caller may check the peer now. Many tasks may be waiting for a silent one, and one check tells them all. */
  claimCheck(peer: number): boolean {
    if (performance.now() < (this.#silent.get(peer) ?? 0)) return false;
    if (this.isSilent(peer)) this.noteSilence(peer);
    return true;
  }
}

/**
 * The longest delay before the next attempt, of which the caller takes a random part. The long delays come between
 * rounds over all peers, so that failover stays fast.
 */
export function backoffMs(failures: number, peers: number): number {
  const round = failures / peers;
  return round > 0 && round % 1 === 0 ? Math.min(BACKOFF_MS * 2 ** (round - 1), BACKOFF_MAX_MS) : FAILOVER_MS;
}

function toWebSocketUrl(peer: string): string {
  const { href } = new URL(peer, peer[0] === "/" ? globalThis.location?.href : undefined);
  // The provider appends the document name, so a query or fragment cannot work.
  if (!/^(ws|http)s?:[^?#]*$/.test(href)) throw new Error(href);
  return href.replace(/^http/, "ws").replace(/\/+$/, "");
}
