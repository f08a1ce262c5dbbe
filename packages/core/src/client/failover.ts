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
 * 4. Only a rejection of the document's own name or content is final. Any other refusal is retried at long intervals.
 */
import type { WebsocketProvider } from "y-websocket";
import type { ClientError, DocumentState } from "./api.ts";
import { CLOSE_TOKEN_EXPIRED, CLOSE_WRONG_SPACE, MESSAGE_QUERY_AWARENESS, MESSAGE_SYNC, SYNC_STEP_1 } from "./codes.ts";
import { CLOSE_REOPEN } from "./connections.ts";
import type { Channel, Connection } from "./connections.ts";
import {
  BUSY_TICKS,
  IDLE_TICKS,
  REFUSED_TICKS_MAX,
  RENAME_MS,
  RENAME_TRIES,
  RETURN_TICKS,
  RETURN_TICKS_MAX,
  TIMEOUT_TICKS,
} from "./limits.ts";
import { CLOSE_OTHER_SPACE } from "./multiplexer.ts";
import { request } from "./peers.ts";
import type { Peers } from "./peers.ts";
import { clientError } from "./store.ts";
import type { Token } from "./token.ts";

/** The close codes from 4400 to 4499 that have their own error. The others are `invalid`. */
const REJECTIONS: Readonly<Record<number, ClientError["code"]>> = {
  4401: "denied",
  4403: "read-only",
  4404: "deleted",
  4413: "too-large",
};

export type ConnectionState = Pick<DocumentState, "connection" | "error"> &
  Partial<Pick<DocumentState, "peer" | "transport">>;

/** What failover needs of its document. */
interface Owner {
  readonly name: string;
  readonly provider: WebsocketProvider;
  connectionChanged(state: ConnectionState): void;
  /** The document has been renamed. */
  follow(name: string): void;
}

export class Failover {
  readonly #owner: Owner;
  readonly #peers: Peers;
  readonly #token: Token;
  #index: number;
  /** Set if the document needs a connection for its own space. */
  #space: string | undefined;
  /** Counts connection attempts, so that a token or response that arrives for an earlier one is ignored. */
  #attempt = 0;
  #timer: ReturnType<typeof setTimeout> | undefined;
  /** Consecutive connections that did no useful work, and how many of them ended in each way. */
  #failures = 0;
  #timeouts = 0;
  #refusals = 0;
  #misses = 0;
  #renameTries = 0;
  /** Counts up from 1 while a refused document waits for its next attempt. */
  #refusedTicks = 0;
  #silentTicks = 0;
  #probedTicks = 0;
  #progress: number | undefined;
  #returns = 0;
  #checks = 0;
  #ticksToCheck = 0;
  /** The channel that is checking a more preferred peer. */
  #check: Channel | undefined;
  #lastToken: string | undefined;
  /** The shared connection of the last attempt. It outlasts the channel. */
  #connection: Connection | undefined;

  constructor(owner: Owner, peers: Peers, token: Token) {
    const { provider } = owner;
    this.#owner = owner;
    this.#peers = peers;
    this.#token = token;
    this.#index = peers.current;
    const open = (): Channel => {
      const channel = this.#open(this.#index);
      this.#connection = channel.connection;
      return channel;
    };
    // The provider calls this with `new`, which an arrow function does not allow.
    provider._WS = function () {
      return open();
    } as never;
    provider.on("connection-close", (event) => {
      const wasWanted = provider.shouldConnect;
      provider.shouldConnect = false;
      const attempt = this.#attempt;
      // Wait until the provider has finished with the socket.
      queueMicrotask(() => {
        if (attempt !== this.#attempt) return;
        if (wasWanted) this.#closed(event?.code, event?.reason);
        // The application called `provider.disconnect()`.
        else owner.connectionChanged({ connection: "offline", error: undefined });
      });
    });
    provider.on("sync", (isSynced) => {
      if (!isSynced) return;
      token.accepted();
      this.#refusals = this.#misses = this.#renameTries = 0;
      this.#scheduleCheck();
      // Other clients ignore an awareness state with a clock that they have already seen.
      provider.awareness.setLocalState(provider.awareness.getLocalState());
      owner.connectionChanged({
        connection: "connected",
        peer: provider.serverUrl,
        transport: this.#connection?.transport ?? "websocket",
        error: undefined,
      });
    });
  }

  get #channel(): Channel | null {
    return this.#owner.provider.ws as Channel | null;
  }

  /** Drops the current connection, if any, and connects after a delay. */
  connect(delayMs = 0, error = this.#peers.error): void {
    this.stop();
    const { urls, error: invalid } = this.#peers;
    if (!invalid) this.#timer = setTimeout(() => void this.#dial(), delayMs);
    this.#owner.connectionChanged({
      connection: invalid ? "refused" : this.#failures < urls.length ? "connecting" : "offline",
      error,
    });
  }

  /** Connects again after a backoff delay. */
  retry(error: ClientError, failures: number = ++this.#failures): void {
    this.connect(this.#peers.delayMs(failures), error);
  }

  stop(): void {
    clearTimeout(this.#timer);
    this.#refusedTicks = 0;
    this.#check?.close();
    // Close the socket without waiting for the peer, and without clearing the awareness state.
    this.#channel?.onclose?.(null as never);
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

  /** Call every `TICK_MS`. `isWaiting` says whether edits are waiting for a peer's acknowledgement. */
  tick(isWaiting: boolean): void {
    const refusedTicksMax = Math.min(BUSY_TICKS * 2 ** this.#refusals, isWaiting ? IDLE_TICKS : REFUSED_TICKS_MAX);
    if (this.#refusedTicks && this.#refusedTicks++ > refusedTicksMax) void this.#dial();
    const channel = this.#channel;
    const connection = this.#connection;
    const { synced } = this.#owner.provider;
    if (!channel) return;
    if (synced && !isWaiting && this.#index && --this.#ticksToCheck < 0) this.#checkPreferred();
    if (this.#progress !== connection?.progress) this.heard();
    this.#progress = connection?.progress;
    if (++this.#silentTicks <= (isWaiting || !synced ? BUSY_TICKS : IDLE_TICKS)) return;
    // Browsers cannot send WebSocket pings, but a peer always answers this query.
    if (!this.#probedTicks++ && synced) channel.send(Uint8Array.of(MESSAGE_QUERY_AWARENESS));
    if (this.#probedTicks <= TIMEOUT_TICKS * 2 ** Math.floor(this.#timeouts / this.#peers.urls.length)) return;
    this.#timeouts++;
    // The fault may lie with this document alone, so the other documents keep their channels.
    if (connection) connection.isRetired = true;
    this.#closed(0, "timeout");
  }

  async #dial(): Promise<void> {
    const { provider } = this.#owner;
    const attempt = this.#attempt;
    this.#refusedTicks = 0;
    try {
      this.#lastToken = await this.#token.get();
    } catch (error) {
      if (attempt === this.#attempt) this.retry(error as ClientError);
      return;
    }
    if (attempt !== this.#attempt) return;
    provider.serverUrl = this.#peers.urls[this.#index]!;
    this.heard();
    provider.connect();
  }

  #open(index: number): Channel {
    return this.#peers.connections.open(this.#peers.urls[index]!, this.#owner.name, this.#lastToken, this.#space);
  }

  #closed(closeCode = 0, reason?: string): void {
    if (closeCode === CLOSE_REOPEN) return this.connect();
    if (closeCode === CLOSE_OTHER_SPACE && !this.#space) {
      this.#space = this.#owner.name.split("/")[0];
      return this.connect();
    }
    const { length } = this.#peers.urls;
    const isExpired = closeCode === CLOSE_TOKEN_EXPIRED;
    const isRejected = closeCode >= 4400 && closeCode < 4500;
    const isMiss = closeCode === CLOSE_WRONG_SPACE;
    const code = isRejected ? (REJECTIONS[closeCode] ?? "invalid") : isExpired ? "token" : "unavailable";
    const error = clientError(code, `${this.#owner.provider.serverUrl}: ${reason || code}`);
    if (code === "deleted") return void this.#findNewName(error);
    if (isExpired || code === "denied") {
      // Without a token, the peer judges by the cookies that opened the connection, and the page may have newer ones.
      if (!this.#lastToken && this.#connection) this.#connection.isRetired = true;
      // An old token may simply be out of date. If a new one fails too, this peer may be unable to check it.
      if (this.#token.discard()) return this.retry(error);
    }
    this.#index = (this.#index + 1) % length;
    this.#misses = isMiss ? this.#misses + 1 : 0;
    if (!isRejected || code === "read-only" || (isMiss && this.#misses < length)) return this.retry(error);
    this.stop();
    this.#refusals++;
    // Invariant 4. For example, the token may have been an error page.
    if (isMiss || code === "denied") this.#refusedTicks = 1;
    this.#owner.connectionChanged({ connection: "refused", error });
  }

  /** A peer closes a renamed document like a deleted one, and its HTTP API tells them apart. */
  async #findNewName(error: ClientError): Promise<void> {
    const owner = this.#owner;
    const { doc, serverUrl, roomname } = owner.provider;
    this.stop();
    const attempt = this.#attempt;
    owner.connectionChanged({ connection: "connecting", error: undefined });
    // The name may have had several documents. Some of its writers identify this one. Each attempt takes another
    // sample, because a document that was imported again may lack only a few of them.
    const clients = [...doc.store.clients.keys()].sort(() => Math.random() - 0.5).slice(0, 16);
    let answer: { to?: string | null; pending?: boolean } = {};
    try {
      if (clients.length)
        answer = JSON.parse(
          await request(
            `${serverUrl}/rename/${roomname}`,
            await this.#token.get(),
            { clients },
            {
              // Without a token, a cookie may identify the user, as it does on the connection.
              ...(!this.#lastToken && { credentials: "include" }),
              signal: AbortSignal.timeout(RENAME_MS),
            },
          ),
        ) as typeof answer;
    } catch (failure) {
      const { code, cause } = failure as ClientError;
      // An earlier release has no such route, and shares no connection. If CORS hides its response, a page gets the same
      // error as for a lost request.
      const mayBeHidden =
        !this.#connection && (globalThis as { location?: URL }).location && cause instanceof TypeError;
      const isPassing = code === "token" || (code === "unavailable" && !mayBeHidden);
      answer.pending = isPassing || ++this.#renameTries < RENAME_TRIES;
      if (code === "denied") this.#token.discard();
    }
    if (attempt !== this.#attempt) return;
    if (answer.to) owner.follow(answer.to);
    else if (answer.pending) this.#closed(0, "rename unknown");
    else owner.connectionChanged({ connection: "deleted", error });
  }

  #scheduleCheck(): void {
    this.#ticksToCheck = (0.5 + Math.random()) * Math.min(RETURN_TICKS * 2 ** this.#returns, RETURN_TICKS_MAX);
  }

  /** Opens the document on one of the more preferred peers, and moves there once that peer starts to sync. */
  #checkPreferred(): void {
    const index = this.#checks++ % this.#index;
    this.#scheduleCheck();
    // An earlier check that is still open has had no answer.
    if (this.#check?.connection && this.#check.readyState < 2) this.#check.connection.isRetired = true;
    this.#check?.close();
    const check = (this.#check = this.#open(index));
    // The last two bytes are the empty state vector.
    check.onopen = () => check.send(Uint8Array.of(MESSAGE_SYNC, SYNC_STEP_1, 1, 0));
    // A peer that is still joining its cluster accepts the session, but sends nothing. One that is loading the
    // document sends only awareness messages.
    check.onmessage = ({ data }) => {
      if (new Uint8Array(data)[0] !== MESSAGE_SYNC) return;
      this.#returns++;
      this.#index = index;
      this.connect();
    };
  }
}
