/**
 * Runs `failover.ts` for one stock provider: turns the provider's events into those of the state machine, and performs
 * its effects.
 *
 * Invariants
 *
 * 1. Only the effect `open` connects the provider. `shouldConnect` is cleared at every close, which disables the
 *    provider's own retries, and its `connect` method only tells the state machine.
 * 2. Effects run the application's listeners, which may cause events. Those wait until the current effects are done.
 */
import type { WebsocketProvider } from "y-websocket";
import type { ClientError, DocumentState } from "../base/api.ts";
import type { Channel, Connection } from "../net/connections.ts";
import type { Peers } from "../net/peers.ts";
import { Requester } from "../net/requester.ts";
import type { Call, RequestError } from "../net/requester.ts";
import type { Token } from "../net/token.ts";
import {
  CLOSE_DELETED,
  CLOSE_DENIED,
  CLOSE_TOKEN_EXPIRED,
  MESSAGE_QUERY_AWARENESS,
  MESSAGE_SYNC,
  MESSAGE_TOKEN,
  SYNC_STEP_1,
} from "../wire/codes.ts";
import { RENAME_MS } from "../wire/limits.ts";
import { concat } from "../wire/multiplexer.ts";
import { Failover } from "./failover.ts";
import type { FailoverEffect, FailoverEvent, Location } from "./failover.ts";

export type ConnectionState = Pick<DocumentState, "connection" | "error" | "peer" | "transport" | "cutOffSince">;

/** What the driver needs of its document. */
interface Owner {
  readonly name: string;
  readonly provider: WebsocketProvider;
  /** Whether the document has edits that no peer has acknowledged, or has taken in a hand-over. */
  readonly hasEdits: boolean;
  readonly exchange: {
    /**
     * Whether a peer has had any of the content. If none has, a rejection only means that the document began from the same
     * template as one that had the name before, and it must not follow that one.
     */
    readonly isKnownToPeers: boolean;
    evicted(reason: string): boolean;
  };
  connectionChanged(state: ConnectionState): void;
  /** The document has been renamed. */
  follow(name: string): void;
}

/** The Yjs client ids that a lookup may carry. */
const LOOKUP_CLIENTS_MAX = 16;

export class ProviderDriver {
  readonly #owner: Owner;
  readonly #peers: Peers;
  readonly #token: Token;
  readonly #failover: Failover;
  readonly #connect: () => void;
  readonly #events: FailoverEvent[] = [];
  /** Counts drops, so that a token or response that arrives for an earlier attempt is ignored. */
  #attempt = 0;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #lastToken: string | undefined;
  /** The provider's channel in the last attempt. */
  #channel: Channel | undefined;
  /** The `progress` of its shared connection at the last tick. */
  #progress: Connection["progress"] | undefined;
  /** The channel that is checking a more preferred peer. */
  #check: Channel | undefined;
  /** Gives up the connection of an earlier attempt, which was too slow to open. */
  #stopWaiting: (() => void) | undefined;

  constructor(owner: Owner, peers: Peers, token: Token) {
    const { provider } = owner;
    this.#owner = owner;
    this.#peers = peers;
    this.#token = token;
    this.#failover = new Failover(peers, Math.random);
    this.#connect = provider.connect.bind(provider);
    // The state machine detects silence. The provider's own check would end any download after 30 s.
    clearInterval(provider._checkInterval as number);
    const channel = (): Channel | undefined => this.#channel;
    // The provider calls this with `new`, which an arrow function does not allow.
    provider._WS = function () {
      return channel();
    } as never;
    provider.on("connection-close", (event) => {
      provider.shouldConnect = false;
      // The provider has not finished with the socket yet.
      this.#await(Promise.resolve(), () => this.#closed(event?.code ?? 0, event?.reason ?? ""));
    });
    provider.on("sync", (isSynced) => {
      if (!isSynced) return;
      token.accepted();
      // Other clients ignore an awareness state with a clock that they have already seen.
      provider.awareness.setLocalState(provider.awareness.getLocalState());
      this.handle({ type: "synced" });
    });
  }

  handle(event: FailoverEvent): void {
    if (["synced", "pause", "stop"].includes(event.type)) this.#stopWaiting?.();
    // Invariant 2.
    if (this.#events.push(event) > 1) return;
    try {
      for (const next of this.#events) for (const effect of this.#failover.step(next)) this.#perform(effect);
    } finally {
      this.#events.length = 0;
    }
  }

  tick(isWaiting: boolean): void {
    const channel = this.#channel;
    const { progress, requestMs } = channel?.connection ?? {};
    const mayBeQueued = channel?.queuedTicks && channel.queuedTicks--;
    if (mayBeQueued && progress !== this.#progress) this.handle({ type: "heard" });
    this.#progress = progress;
    this.handle({ type: "tick", isWaiting, requestMs });
  }

  /** Tells the peer that it may ask for new tokens. A cookie can be renewed only by a new connection. */
  offerTokens(): void {
    if (this.#lastToken && this.#token.canRenew) this.#sendToken("");
  }

  /** Answers the peer's request for a new token. The peer decides what follows if it gets none. */
  async renewToken(round: number): Promise<void> {
    const attempt = this.#attempt;
    const token = await this.#token.replace(this.#lastToken!, round);
    if (!token || attempt !== this.#attempt) return;
    this.#lastToken = token;
    // The peer keeps a token that has overtaken edits until an empty one follows them, or the grant is about to end.
    const overtakes = this.#channel!.overtake?.(tokenMessage(token));
    this.#sendToken(overtakes ? "" : token);
  }

  /** Calls a route of the HTTP API for this document, at the peer that it has connected to last. */
  async request<Body>(route: string, call: Call): Promise<Body> {
    const { serverUrl, roomname } = this.#owner.provider;
    const requester = new Requester(this.#peers, this.#token, RENAME_MS);
    requester.select(serverUrl);
    return requester.json(await requester.send(`${route}/${roomname}`, call));
  }

  #perform(effect: FailoverEffect): void {
    const { provider } = this.#owner;
    switch (effect.type) {
      case "drop":
        clearTimeout(this.#timer);
        this.#check?.close();
        // Close the socket without waiting for the peer, and without clearing the awareness state.
        provider.ws?.onclose?.(null as never);
        // This also discards the close event that the line above has caused.
        this.#attempt++;
        return;
      case "wait":
        this.#timer = setTimeout(() => this.handle({ type: "due" }), effect.delayMs);
        return;
      case "fetch-token":
        return this.#await(
          this.#token.get().catch((error: ClientError) => error),
          (result) => {
            if (typeof result === "object" && result) return { type: "token", error: result };
            this.#lastToken = result;
            return { type: "token" };
          },
        );
      case "open":
        provider.serverUrl = this.#peers.urls[effect.peer]!;
        this.#channel = this.#open(effect.peer, effect.hasOwnSpace);
        return this.#connect();
      case "check":
        return this.#checkPeer(effect.peer, effect.hasOwnSpace);
      case "probe":
        // Browsers cannot send WebSocket pings, but a peer always answers this query.
        return this.#channel!.send(Uint8Array.of(MESSAGE_QUERY_AWARENESS));
      case "retire":
        return this.#retire(this.#peers.urls.indexOf(provider.serverUrl));
      case "prefer":
        this.#peers.current = effect.peer;
        this.#peers.noteAnswer(effect.peer);
        return;
      case "locate":
        return this.#await(this.#locate(), (location) => ({
          type: "located",
          location,
          hasEdits: this.#owner.hasEdits && this.#owner.exchange.isKnownToPeers,
        }));
      case "follow":
        return this.#owner.follow(effect.to);
      case "report": {
        const isConnected = effect.connection === "connected";
        return this.#owner.connectionChanged({
          connection: effect.connection,
          error: effect.error,
          peer: isConnected ? provider.serverUrl : undefined,
          transport: isConnected ? (this.#channel!.connection?.transport ?? "websocket") : undefined,
          ...(!isConnected && { cutOffSince: undefined }),
        });
      }
    }
  }

  /** Turns a result into an event, unless the attempt has been dropped meanwhile. */
  #await<Result>(pending: Promise<Result>, toEvent: (result: Result) => FailoverEvent): void {
    const attempt = this.#attempt;
    void pending.then((result) => attempt === this.#attempt && this.handle(toEvent(result)));
  }

  #sendToken(token: string): void {
    this.#owner.provider.ws?.send(tokenMessage(token));
  }

  #retire(peer: number): void {
    const { connection } = this.#channel!;
    this.#peers.noteSilence(peer);
    retire(this.#channel);
    this.#stopWaiting?.();
    if (!connection || connection.transport) return;
    this.#stopWaiting = connection.waitFor(() => {
      if (this.#channel!.readyState !== 1) this.handle({ type: "reached", peer });
    });
  }

  #open(peer: number, hasOwnSpace: boolean): Channel {
    const { name } = this.#owner;
    const space = hasOwnSpace ? name.split("/")[0] : undefined;
    return this.#peers.connections.open(this.#peers.urls[peer]!, name, this.#lastToken, space);
  }

  #closed(code: number, reason: string): FailoverEvent {
    if (code === CLOSE_DELETED && this.#owner.exchange.evicted(reason)) return { type: "restart" };
    if (code !== CLOSE_DENIED && code !== CLOSE_TOKEN_EXPIRED) return { type: "closed", code, reason };
    // Without a token, the peer judges by the cookies that opened the connection, and the page may have newer ones.
    if (!this.#lastToken) retire(this.#channel);
    return { type: "closed", code, reason, wasTokenOld: this.#token.discard() };
  }

  async #locate(): Promise<Location> {
    const { doc } = this.#owner.provider;
    // The name may have had several documents. Some of its writers identify this one. Each attempt takes another
    // sample, because a document that was imported again may lack only a few of them.
    const clients = [...doc.store.clients.keys()].sort(() => Math.random() - 0.5).slice(0, LOOKUP_CLIENTS_MAX);
    if (!clients.length || !this.#owner.exchange.isKnownToPeers) return "deleted";
    try {
      // Without a token, a cookie may identify the user, as it does on the connection.
      const call: Call = { query: { clients }, ...(!this.#lastToken && { credentials: "include" }) };
      const { to, pending } = await this.request<{ to?: string | null; pending?: boolean }>("rename", call);
      return to ? { to } : pending ? "pending" : "deleted";
    } catch (failure) {
      const { code, cause, status, reply } = failure as RequestError;
      // A server that embeds a peer may not pass this route on, and then answers by itself.
      if (status === 404 || status === 405 || status === 426) return "rejected";
      // A server that shares no connection may lack the route too. If CORS hides its response, a page gets the same
      // error as for a lost request.
      const mayBeHidden = !this.#channel!.connection && globalThis.location && cause instanceof TypeError;
      const mayPass = code === "token" || (code === "denied" && !reply) || (code === "unavailable" && !mayBeHidden);
      return mayPass ? "pending" : "rejected";
    }
  }

  /** Opens the document on a more preferred peer, and reports when that peer starts to sync. */
  #checkPeer(peer: number, hasOwnSpace: boolean): void {
    // An earlier check that is still open has had no answer.
    if (this.#check && this.#check.readyState < 2) retire(this.#check);
    this.#check?.close();
    const check = (this.#check = this.#open(peer, hasOwnSpace));
    // The last two bytes are the empty state vector.
    check.onopen = () => check.send(Uint8Array.of(MESSAGE_SYNC, SYNC_STEP_1, 1, 0));
    // A peer that is still joining its cluster accepts the session, but sends nothing. One that is loading the
    // document sends only awareness messages.
    check.onmessage = ({ data }) => new Uint8Array(data)[0] === MESSAGE_SYNC && this.handle({ type: "checked", peer });
  }
}

function tokenMessage(token: string): Uint8Array<ArrayBuffer> {
  return concat([Uint8Array.of(MESSAGE_TOKEN), new TextEncoder().encode(token)]);
}

/** The fault may lie with this document alone, so the other documents keep their channels. */
function retire(channel: Channel | undefined): void {
  if (channel?.connection) channel.connection.isRetired = true;
}
