/**
 * Failover for one stock provider: chooses the peer, renews the token, detects a peer that hangs, and returns to a more
 * preferred peer.
 *
 * Invariants
 *
 * 1. Only this class reconnects. It clears the provider's `shouldConnect` at every close, which disables the provider's
 *    own retries.
 * 2. Backoff is reset by useful work, not by an open socket. A peer with a full disk syncs and then rejects each edit.
 * 3. Silence is counted in timer ticks, not read from a clock, so a suspended or busy page does not blame its peer.
 */
import type { WebsocketProvider } from "y-websocket";

import type { ClientError, DocumentState } from "./api.ts";
import { BUSY_TICKS, IDLE_TICKS, RETURN_TICKS, RETURN_TICKS_MAX, TIMEOUT_TICKS } from "./limits.ts";
import type { Peers, Token } from "./peers.ts";
import { clientError } from "./store.ts";

export const MESSAGE_SYNC = 0;
export const SYNC_STEP_1 = 0;
const MESSAGE_QUERY_AWARENESS = 3;

/** The close codes from 4400 to 4499 that have their own error. The others are `invalid`. */
const REJECTIONS: Readonly<Record<number, ClientError["code"]>> = {
  4401: "denied",
  4403: "read-only",
  4404: "deleted",
  4413: "too-large",
};
const CLOSE_TOKEN_EXPIRED = 4501;

type Report = (state: Pick<DocumentState, "connection" | "peer" | "error">) => void;

export class Failover {
  readonly #provider: WebsocketProvider;
  readonly #peers: Peers;
  readonly #token: Token;
  readonly #report: Report;
  #index: number;
  /** Counts connection attempts, so that a token that arrives for an earlier one is ignored. */
  #attempt = 0;
  #timer: ReturnType<typeof setTimeout> | undefined;
  /** Consecutive connections that did no useful work, and how many of them timed out. */
  #failures = 0;
  #timeouts = 0;
  #silentTicks = 0;
  #probedTicks = 0;
  #returns = 0;
  #checks = 0;
  #ticksToCheck = 0;
  /** The socket that is checking a more preferred peer. */
  #check: WebSocket | undefined;

  constructor(provider: WebsocketProvider, peers: Peers, token: Token, report: Report) {
    this.#provider = provider;
    this.#peers = peers;
    this.#token = token;
    this.#report = report;
    this.#index = peers.current;
    provider.on("connection-close", (event) => {
      const wasWanted = provider.shouldConnect;
      provider.shouldConnect = false;
      const attempt = this.#attempt;
      // Wait until the provider has finished with the socket.
      queueMicrotask(() => {
        if (attempt !== this.#attempt) return;
        if (wasWanted) this.#closed(event?.code, event?.reason);
        // The application called `provider.disconnect()`.
        else report({ connection: "offline", peer: undefined, error: undefined });
      });
    });
    provider.on("sync", (isSynced) => {
      if (!isSynced) return;
      // Count a second use, so that a later rejection of this token leads to a new one.
      token.get().catch(() => {});
      this.#scheduleCheck();
      // Other clients ignore an awareness state with a clock that they have already seen.
      provider.awareness.setLocalState(provider.awareness.getLocalState());
      report({ connection: "connected", peer: provider.serverUrl, error: undefined });
    });
  }

  /** Drops the current connection, if any, and connects after a delay. */
  connect(delayMs = 0, error = this.#peers.error): void {
    this.stop();
    const { urls, error: invalid } = this.#peers;
    if (!invalid) this.#timer = setTimeout(() => void this.#dial(), delayMs);
    const connection = invalid ? "refused" : this.#failures < urls.length ? "connecting" : "offline";
    this.#report({ connection, peer: undefined, error });
  }

  /** Connects again after a backoff delay. */
  retry(error: ClientError, failures: number = ++this.#failures): void {
    this.connect(this.#peers.delayMs(failures), error);
  }

  stop(): void {
    clearTimeout(this.#timer);
    this.#check?.close();
    // Close the socket without waiting for the peer. `provider.disconnect()` would also stop syncing with other tabs.
    this.#provider.ws?.onclose?.(null as never);
    // Ignore the close event that this has just caused, and any token that is still being fetched.
    this.#attempt++;
  }

  /** Records that a message has arrived from the peer. */
  heard(): void {
    this.#silentTicks = this.#probedTicks = 0;
  }

  /** Invariant 2. The peer has acknowledged an edit, or has synced and has none to acknowledge. */
  worked(): void {
    // The end of a connection that worked does not count as a failure.
    this.#failures = -1;
    this.#timeouts = 0;
    this.#peers.current = this.#index;
  }

  /** Call every `TICK_MS`. `isWaiting` says whether edits are waiting for the peer's acknowledgement. */
  tick(isWaiting: boolean): void {
    const { ws, synced } = this.#provider;
    if (!ws) return;
    if (synced && !isWaiting && this.#index > 0 && --this.#ticksToCheck < 0) this.#checkPreferred();
    if (++this.#silentTicks <= (isWaiting || !synced ? BUSY_TICKS : IDLE_TICKS)) return;
    // Browsers cannot send WebSocket pings, but a peer always answers this query.
    if (this.#probedTicks++ === 0 && synced) ws.send(Uint8Array.of(MESSAGE_QUERY_AWARENESS));
    if (this.#probedTicks <= TIMEOUT_TICKS * 2 ** Math.floor(this.#timeouts / this.#peers.urls.length)) return;
    this.#timeouts++;
    this.#closed(0, "timeout");
  }

  async #dial(): Promise<void> {
    const provider = this.#provider;
    const attempt = this.#attempt;
    let token: { token?: string };
    try {
      token = await this.#token.get();
    } catch (error) {
      if (attempt === this.#attempt) this.retry(error as ClientError);
      return;
    }
    if (attempt !== this.#attempt) return;
    provider.serverUrl = this.#peers.urls[this.#index]!;
    provider.params = { client: "yarrow", ...token };
    this.heard();
    try {
      provider.connect();
    } catch (error) {
      // For example, an https page may not open a ws: URL.
      this.#closed(0, String(error));
    }
  }

  #closed(closeCode = 0, reason?: string): void {
    const isExpired = closeCode === CLOSE_TOKEN_EXPIRED;
    const isRejected = closeCode >= 4400 && closeCode < 4500;
    const code = isRejected ? (REJECTIONS[closeCode] ?? "invalid") : isExpired ? "token" : "unavailable";
    const error = clientError(code, `${this.#provider.serverUrl}: ${reason || code}`);
    // An old token may simply be out of date. If a new one fails too, this peer may be unable to check it.
    if ((isExpired || code === "denied") && this.#token.discard()) return this.retry(error);
    if (isRejected && code !== "read-only") {
      this.stop();
      return this.#report({ connection: code === "deleted" ? code : "refused", peer: undefined, error });
    }
    this.#index = (this.#index + 1) % this.#peers.urls.length;
    this.retry(error);
  }

  #scheduleCheck(): void {
    this.#ticksToCheck = (0.5 + Math.random()) * Math.min(RETURN_TICKS * 2 ** this.#returns, RETURN_TICKS_MAX);
  }

  /** Opens the document on one of the more preferred peers, and moves there once that peer starts to sync. */
  #checkPreferred(): void {
    const provider = this.#provider;
    const index = this.#checks++ % this.#index;
    this.#scheduleCheck();
    this.#check?.close();
    const socket = (this.#check = new WebSocket(provider.url.replace(provider.serverUrl, this.#peers.urls[index]!)));

    // The last two bytes are the empty state vector.
    socket.onopen = () => socket.send(Uint8Array.of(MESSAGE_SYNC, SYNC_STEP_1, 1, 0));
    // A peer that is still joining its cluster accepts the socket, but sends nothing.
    socket.onmessage = () => {
      this.#returns++;
      this.#index = index;
      this.connect();
    };
  }
}
