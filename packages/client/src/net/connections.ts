/**
 * A client's connections: one per peer, shared by all documents. Each document gets a channel, which looks like a
 * WebSocket to its provider. A connection uses a WebSocket if it can, and otherwise HTTP requests.
 *
 * Invariants
 *
 * 1. A connection never reopens a channel. It reports the close, and the document's `Failover` decides what follows.
 * 2. A connection ends when no document uses it or waits for it, so a client with nothing open holds no socket.
 * 3. A channel opens only if the offline store accepts the identity that the peer has named for it.
 */
import type { StoreOwner } from "../storage/store-owner.ts";
import { CLOSE_DENIED, CLOSE_REOPEN } from "../wire/codes.ts";
import { FALLBACK_MS, QUEUED_TICKS, REDIAL_MS, TURN_TICKS, UPGRADE_MS, UPGRADE_MS_MAX } from "../wire/limits.ts";
import {
  ACK,
  AHEAD,
  CHANNELS_MAX,
  CHANNELS_SUBPROTOCOL,
  CLOSE,
  HEADER_BYTES,
  MESSAGE,
  Multiplexer,
  OPEN,
  PART,
  concat,
} from "../wire/multiplexer.ts";
import { HttpTransport } from "./http-transport.ts";
import type { Transport } from "./http-transport.ts";
import { uplink } from "./uplink.ts";

const SESSION_SUBPROTOCOL = "yarrow.v1";

/** The part of the WebSocket interface that y-websocket uses. */
export interface Channel {
  /** Undefined for a real WebSocket, which is used with a peer that accepts no channels. */
  readonly connection?: Connection;
  /** Ticks for which the transfers of other channels can still explain the silence of this one. */
  queuedTicks?: number;
  readonly OPEN: number;
  readyState: number;
  onopen?: (() => void) | null;
  onmessage?: ((event: { data: ArrayBuffer }) => void) | null;
  onclose?: ((event: { code: number; reason?: string }) => void) | null;
  send(message: Uint8Array): void;
  /** See `Multiplexer.overtake`. */
  overtake?(message: Uint8Array): boolean;
  close(): void;
}

interface Device {
  readonly owner: StoreOwner | undefined;
}

export class Connections {
  /** When a peer may next be dialled. Many documents that retry at random times would otherwise dial it all the time. */
  readonly dialAt = new Map<string, number>();
  /** Until when a peer is assumed to accept no channels. It may be upgraded later. */
  readonly #unsharedUntil = new Map<string, number>();
  readonly #latest = new Map<string, Connection>();
  readonly #device: Device;

  constructor(device: Device) {
    this.#device = device;
  }

  /** Opens a channel. Documents with different values of `space` do not share a connection. */
  open(peer: string, name: string, token: string | undefined, space = ""): Channel {
    const path = encodeURIComponent(name);
    const now = performance.now();
    if (now < this.#unsharedUntil.get(peer)!) return openWebSocket(`${peer}/${path}?client=yarrow`, token);
    const key = `${peer} ${space}`;
    const latest = this.#latest.get(key);
    if (!latest || latest.isRetired) {
      // The URL names the first document, by which a router finds its space. A bad name must not stop the others.
      const url = `${peer}/${/^[^.].{0,767}$/.test(path) ? path : "-"}?client=yarrow`;
      const delayMs = Math.max(this.dialAt.get(peer) ?? 0, now) - now;
      const connection: Connection = new Connection(url, delayMs, this.#device.owner, (code) => {
        if (!code) this.#latest.set(key, connection);
        else if (code === CLOSE_REOPEN) this.#unsharedUntil.set(peer, performance.now() + UPGRADE_MS_MAX);
        else this.dialAt.set(peer, performance.now() + REDIAL_MS);
      });
      this.#latest.set(key, connection);
    }
    return this.#latest.get(key)!.open(name, token);
  }
}

export class Connection {
  declare transport: "websocket" | "http" | undefined;
  /** Counts received frames that show a transfer in progress. A document that waits behind it is not being ignored. */
  progress = 0;
  /** Set when the connection has ended, is full or may be dead. New channels then get a new one. */
  isRetired = false;
  declare requestMs: Transport["requestMs"];
  readonly #url: string;
  readonly #owner: StoreOwner | undefined;
  readonly #dialled: (code?: number) => void;
  readonly #waiting = new Set<() => void>();
  readonly #channels = new Map<number, [channel: Channel, request: Uint8Array, ...parts: Uint8Array[]]>();
  #lastId = 0;
  #multiplexer: Multiplexer | undefined;
  #webSocket: WebSocket | undefined;
  #http: Transport | undefined;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #upgrades = 0;

  /**
   * Connects after `delayMs`. If that fails, `dialled` gets the code that the channels are closed with. It gets none if
   * the connection opens after it was retired, and so takes new channels again.
   */
  constructor(url: string, delayMs: number, owner: StoreOwner | undefined, dialled: (code?: number) => void) {
    this.#url = url;
    this.#owner = owner;
    this.#dialled = dialled;
    this.#after(delayMs, () => this.#dial());
  }

  open(name: string, token: string | undefined): Channel {
    const id = ++this.#lastId;
    const request = new TextEncoder().encode(JSON.stringify([name, token ?? "", 1]));
    const channel: Channel = {
      connection: this,
      OPEN: 1,
      readyState: 0,
      send: (message) => channel.readyState === 1 && this.#multiplexer!.send(id, MESSAGE, message),
      overtake: (message) => this.#multiplexer!.overtake(id, message),
      close: () => {
        channel.readyState = 3;
        if (!this.#channels.delete(id)) return;
        this.#multiplexer?.close(id);
        this.#endIfUnused();
      },
    };
    if (this.#channels.set(id, [channel, request]).size === CHANNELS_MAX) this.isRetired = true;
    this.#multiplexer?.send(id, OPEN, request);
    this.#noteTurn(id);
    return channel;
  }

  /** Goes on connecting without a channel, until the returned function is called. */
  waitFor(opened: () => void): () => void {
    this.#waiting.add(opened);
    return () => {
      this.#waiting.delete(opened);
      this.#endIfUnused();
    };
  }

  /** Tries a WebSocket, and then HTTP too. While HTTP is in use, it tries again at growing intervals. */
  #dial(): void {
    this.#closeWebSocket();
    if (this.#http) this.#dialLater();
    else this.#after(FALLBACK_MS, () => this.#fallBack());
    try {
      // A server that does not share connections selects the first subprotocol.
      const webSocket = (this.#webSocket = new WebSocket(this.#url, [SESSION_SUBPROTOCOL, CHANNELS_SUBPROTOCOL]));
      webSocket.binaryType = "arraybuffer";
      webSocket.onopen = () => webSocket.protocol === CHANNELS_SUBPROTOCOL || this.#end(CLOSE_REOPEN);
      webSocket.onmessage = ({ data }) => this.#receive("websocket", webSocket, data as ArrayBuffer);
      // Some runtimes report a failed handshake only as an error.
      webSocket.onerror = webSocket.onclose = () => {
        this.#closeWebSocket();
        if (this.transport === "websocket") this.#end(1006);
        else this.#fallBack();
      };
    } catch {
      // For example, an https page may not open a ws: URL.
      this.#fallBack();
    }
  }

  #dialLater(): void {
    this.#after(Math.min(UPGRADE_MS * 2 ** this.#upgrades++, UPGRADE_MS_MAX), () => this.#dial());
  }

  #fallBack(): void {
    if (this.#http) return;
    this.#dialLater();
    this.#http = new HttpTransport(
      this.#url,
      (data) => this.#receive("http", this.#http!, data),
      (reason) => {
        this.#http = undefined;
        // A slow WebSocket may still open. Its documents decide how long to wait for it.
        if (this.transport || !this.#webSocket) this.#end(1006, reason);
      },
    );
  }

  #receive(kind: "websocket" | "http", transport: Transport, data: ArrayBuffer): void {
    if (this.transport === kind) return void (this.#multiplexer!.receive(new Uint8Array(data)) || this.#end(1006));
    // The peer begins with an empty frame. Only that shows that a proxy passes data, and did not answer by itself.
    if (data.byteLength !== HEADER_BYTES) return this.#end(1006);
    if (kind === "websocket") {
      this.#http?.close();
      // The documents reopen their channels before this check.
      this.#after(REDIAL_MS, () => this.#endIfUnused());
      if (this.transport) this.#closeChannels(CLOSE_REOPEN);
    }
    this.transport = kind;
    this.requestMs = transport.requestMs;
    this.progress++;
    this.#multiplexer = new Multiplexer(
      (bytes) => transport.send(bytes),
      // A listener that throws must not cost other documents the rest of the batch.
      (...frame) => queueMicrotask(() => this.#handle(...frame)),
      (id, sentKind) => this.#noteSent(id, sentKind),
    );
    for (const [id, [, request]] of this.#channels) this.#multiplexer.send(id, OPEN, request);
    for (const opened of this.#waiting) {
      this.isRetired = false;
      this.#dialled();
      opened();
    }
  }

  #noteSent(id: number, kind: number): void {
    const [channel] = this.#channels.get(id) ?? [];
    if (kind === PART) {
      uplink.sender = channel;
      this.#noteTurn(id);
    } else if (uplink.sender === channel) uplink.sender = undefined;
  }

  #noteTurn(id: number): void {
    const [channel] = this.#channels.get(id) ?? [];
    if (channel) channel.queuedTicks = QUEUED_TICKS + TURN_TICKS * this.#channels.size;
  }

  #handle(id: number, kind: number, payload: Uint8Array): void {
    // Edits and awareness do not count, because the peer may serve one document while another one hangs.
    if (kind !== MESSAGE || (payload[0] === 0 && payload[1] !== 2)) this.progress++;
    const entry = this.#channels.get(id);
    if (!entry || kind === ACK) return;
    const [channel] = entry;
    this.#noteTurn(id);
    if (kind === OPEN) {
      this.#multiplexer!.isPaced = true;
      this.#opened(id, channel, new TextDecoder().decode(payload.subarray(1)));
    } else if (kind === CLOSE) {
      const [code, reason] = JSON.parse(new TextDecoder().decode(payload)) as [number, string];
      this.#closeChannel(id, code, reason);
    } else if (kind === PART) {
      entry.push(payload);
    } else if (channel.readyState === 1) {
      const parts = kind === AHEAD ? [] : (entry.splice(2) as Uint8Array[]);
      channel.onmessage?.({ data: concat([...parts, payload]).buffer });
    }
  }

  /** Invariant 3. The peer's messages are dropped meanwhile, so a channel that has had to wait must be opened again. */
  #opened(id: number, channel: Channel, identity: string): void {
    if (identity && this.#owner?.accepts(identity) === false) {
      void this.#owner
        .judge(identity)
        .then((refusal) => this.#closeChannel(id, refusal ? CLOSE_DENIED : CLOSE_REOPEN, refusal?.message));
      return;
    }
    channel.readyState = 1;
    channel.onopen?.();
  }

  #closeChannel(id: number, code: number, reason = ""): void {
    const [channel] = this.#channels.get(id) ?? [];
    channel?.close();
    channel?.onclose?.({ code, reason });
  }

  #endIfUnused(): void {
    if (!this.#channels.size && !this.#waiting.size) this.#end();
  }

  /** Without a code, the last channel has been closed. */
  #end(code?: number, reason = ""): void {
    this.isRetired = true;
    clearTimeout(this.#timer);
    this.#closeWebSocket();
    this.#http?.close();
    if (code && !this.transport) this.#dialled(code);
    this.#closeChannels(code!, reason);
  }

  #closeChannels(code: number, reason = ""): void {
    const entries = [...this.#channels.values()];
    this.#channels.clear();
    for (const [channel] of entries) {
      channel.readyState = 3;
      channel.onclose?.({ code, reason });
    }
  }

  #closeWebSocket(): void {
    const webSocket = this.#webSocket;
    if (!webSocket) return;
    this.#webSocket = undefined;
    webSocket.onopen = webSocket.onmessage = webSocket.onerror = webSocket.onclose = () => {};
    webSocket.close();
  }

  #after(delayMs: number, action: () => unknown): void {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(action, delayMs);
  }
}

/** Opens a WebSocket for one document. The token is in the URL only if a subprotocol may not hold its characters. */
function openWebSocket(url: string, token: string | undefined): Channel {
  const fits = !token || /^[\w.~+|-]+$/.test(token);
  return new WebSocket(
    fits ? url : `${url}&token=${encodeURIComponent(token)}`,
    fits && token ? [SESSION_SUBPROTOCOL, `token.${token}`] : [],
  ) as unknown as Channel;
}
