/**
 * The transport for peer links, dialled or accepted. It moves bytes and reports backpressure. The replica interprets
 * the messages and decides which links stay open.
 */
import type { Socket } from "node:net";
import type { Event, Fact, LinkId, LinkOpened } from "@yarrow/replica";
import type { WebSocket } from "ws";
import type { Counters } from "../base/monitoring/counters.ts";
import type { LogLine } from "../base/monitoring/log.ts";
import { PendingConnections } from "../base/network/pending-connections.ts";
import type { Problems } from "../base/monitoring/problems.ts";
import { PROXIED } from "./address-resolver.ts";
import { Dials } from "./dials.ts";
import type { DialsOptions, OpenedDial } from "./dials.ts";
import { watchArrivals } from "./arrivals.ts";
import type { LinkGuard, LinkVerdict } from "./link-guard.ts";
import { LinkTraffic } from "./link-traffic.ts";
import { PlainLinks } from "./plain-links.ts";
import { peerKeyOf } from "../members/peer-tls.ts";
import {
  CLOSE_TIMEOUT_MS,
  LINK_BUFFER_BYTES_MAX,
  LINK_CONGESTED_BYTES,
  LINK_HANDSHAKE_BYTES_MAX,
  LINK_HANDSHAKES_MAX,
  LINKS_CONGESTED_BYTES,
} from "../base/limits.ts";
import { truncateReason } from "../base/network/web-sockets.ts";

const CLOSE_NORMAL = 1000;
const CLOSE_GOING_AWAY = 1001;
const CLOSE_TOO_LARGE = 1009;
const CLOSE_TRY_LATER = 1013;

interface Link {
  readonly id: LinkId;
  readonly webSocket: WebSocket;
  readonly socket: Socket;
  congested: boolean;
  state: "open" | "closing";
  /** See `LinkVerdict`. */
  isExposed?: boolean | undefined;
  isEmbedded?: boolean | undefined;
  /** Lifts the size limit of an incoming link's handshake. */
  liftLimit?: () => void;
}

export interface LinkSocketsOptions extends Pick<DialsOptions, "authorities" | "credentials" | "proxy"> {
  readonly submit: (event: Event) => void;
  readonly receive: (event: Event, bytes: number) => void;
  readonly counters: Counters;
  readonly guard: Pick<LinkGuard, "requestHeaders" | "outgoing">;
  readonly problems: Problems;
  readonly log?: (line: LogLine) => void;
}

export class LinkSockets {
  readonly traffic: LinkTraffic = new LinkTraffic();
  readonly #options: LinkSocketsOptions;
  readonly #links = new Map<LinkId, Link>();
  readonly #dials: Dials;
  readonly #plain: PlainLinks;
  /** Incoming links that have proved nothing yet. */
  readonly #strangers = new PendingConnections<Link>();
  /** Links whose socket has yet to drain. */
  readonly #backlogged = new Set<Link>();
  #nextLink: LinkId = 1;
  #closed = false;
  #isPaused = false;

  constructor(options: LinkSocketsOptions) {
    this.#options = options;
    this.#dials = new Dials({
      ...options,
      headers: (socket) => options.guard.requestHeaders(socket),
      connected: (url, socket) => {
        this.traffic.charge(socket, url);
        options.submit({ type: "dial-connected", url });
      },
    });
    this.#plain = new PlainLinks({
      problems: options.problems,
      log: options.log,
      offersPeerTls: (url) => this.#dials.offersPeerTls(url),
      close: (link, reason) => this.close(link, reason),
    });
  }

  get size(): number {
    return this.#links.size;
  }

  /** Submits exactly one of `link-opened` and `dial-failed`, always asynchronously. */
  dial(url: string): void {
    if (this.#closed) return;
    void this.#dials.open(url).then(async (result) => {
      if ("code" in result) this.#options.submit({ type: "dial-failed", url, ...result });
      else await this.#admitDialled(url, result);
    });
  }

  /** Takes over an incoming link after its WebSocket upgrade. */
  accept(
    webSocket: WebSocket,
    socket: Socket,
    { expectedKeys, local, remote, isExposed, isEmbedded, source }: LinkVerdict = {},
  ): void {
    const key = peerKeyOf(socket);
    const link = this.#open(webSocket, socket, { dialled: undefined, key, expectedKeys, local, remote });
    Object.assign(link, { isExposed, isEmbedded });
    this.#limitHandshake(link);
    if (key !== undefined && this.#options.credentials?.roleOf?.(key) !== undefined) return;
    this.#strangers.add(link, source);
    if (this.#strangers.size <= LINK_HANDSHAKES_MAX) return;
    const evicted = this.#strangers.evict()!;
    this.#endLink(evicted, CLOSE_TRY_LATER, "too many links are in their handshake");
    evicted.webSocket.terminate();
  }

  observe(fact: Fact): void {
    if (fact.kind !== "link-up") return;
    const link = this.#links.get(fact.link);
    if (link === undefined) return;
    link.liftLimit?.();
    this.#strangers.delete(link);
    this.traffic.charge(link.socket, fact.peerId);
    if (!link.isExposed) return;
    if (link.isEmbedded) this.#plain.openedEmbedded(fact.peerId);
    else this.#plain.opened(link.id, fact.peerId, fact.url);
  }

  send(id: LinkId, frames: readonly Uint8Array[]): void {
    const link = this.#links.get(id);
    if (link === undefined || link.state !== "open") return;
    link.socket.cork();
    for (const frame of frames) {
      this.#options.counters.linkSentBytes += frame.length;
      link.webSocket.send(frame, { binary: true }, ignoreSendError);
    }
    link.socket.uncork();
    if (link.webSocket.bufferedAmount > LINK_BUFFER_BYTES_MAX) {
      return this.#endLink(
        link,
        CLOSE_TRY_LATER,
        `the send buffer exceeded ${LINK_BUFFER_BYTES_MAX} bytes because the other peer is not reading`,
      );
    }
    if (!link.socket.writableNeedDrain) return;
    const share = LINKS_CONGESTED_BYTES / this.#backlogged.add(link).size;
    if (!link.congested && link.webSocket.bufferedAmount > Math.min(LINK_CONGESTED_BYTES, share)) {
      link.congested = true;
      this.#options.submit({ type: "link-congested", link: id });
    }
  }

  close(id: LinkId, reason: string): void {
    const link = this.#links.get(id);
    if (link === undefined || link.state !== "open") return;
    this.#endLink(link, CLOSE_NORMAL, reason);
  }

  /** Leaves incoming messages in the sockets while the engine cannot take them, so that they do not fill its backlog. */
  pauseReading(isPaused: boolean): void {
    this.#isPaused = isPaused;
    for (const { webSocket, state } of this.#links.values()) {
      if (isPaused) webSocket.pause();
      else if (state === "open") webSocket.resume();
    }
  }

  async closeAll(): Promise<void> {
    this.#closed = true;
    this.#dials.stop();
    const closed = [...this.#links.values()].map(
      ({ webSocket }) => new Promise<void>((resolve) => webSocket.once("close", () => resolve())),
    );
    for (const link of this.#links.values()) this.#endLink(link, CLOSE_GOING_AWAY, "the peer is stopping");
    await Promise.all(closed);
  }

  terminateAll(): void {
    this.#closed = true;
    this.#dials.stop();
    for (const { webSocket } of this.#links.values()) webSocket.terminate();
  }

  /** Holds back everything the other end sends until the guard has admitted it. */
  async #admitDialled(url: string, { webSocket, response, setupMs, isProxied, noTlsKey }: OpenedDial): Promise<void> {
    const { guard, submit } = this.#options;
    const { socket } = response;
    const verdict = await guard.outgoing(url, response, isProxied);
    const { refusal, local, remote, isExposed } = verdict;
    // One trusted peer cannot waive TLS for another.
    const expectedKeys = verdict.expectedKeys ?? (noTlsKey && [noTlsKey]);
    if (this.#closed || webSocket.readyState !== webSocket.OPEN) {
      webSocket.terminate();
      submit({ type: "dial-failed", url, code: "CLOSED", reason: "the connection closed before the handshake" });
    } else if (refusal === undefined) {
      const address = isProxied ? PROXIED : socket.remoteAddress;
      const from = { dialled: url, address, key: peerKeyOf(socket), expectedKeys, noTlsKey, local, remote, setupMs };
      Object.assign(this.#open(webSocket, socket, from), { isExposed, isEmbedded: noTlsKey !== undefined });
      if (!this.#isPaused) webSocket.resume();
    } else {
      webSocket.terminate();
      submit({ type: "dial-failed", url, code: "YARROW_CREDENTIAL_REFUSED", reason: refusal });
    }
  }

  /**
   * Bounds what a caller can make this peer buffer before the handshake has authenticated it. It counts socket bytes,
   * because `ws` reports a message only once it is complete. A dialling peer sends no documents until it is accepted.
   */
  #limitHandshake(link: Link): void {
    let bytes = 0;
    const count = (chunk: Buffer): void => {
      bytes += chunk.length;
      if (bytes <= LINK_HANDSHAKE_BYTES_MAX) return;
      this.#endLink(link, CLOSE_TOO_LARGE, `the handshake exceeds ${LINK_HANDSHAKE_BYTES_MAX} bytes`);
      link.webSocket.pause();
    };
    link.socket.prependListener("data", count);
    link.liftLimit = () => void link.socket.off("data", count);
  }

  #open(webSocket: WebSocket, socket: Socket, from: Omit<LinkOpened, "type" | "link">): Link {
    const link: Link = { id: this.#nextLink++, webSocket, socket, congested: false, state: "open" };
    this.#links.set(link.id, link);
    webSocket.on("message", (message: Buffer, isBinary: boolean) => {
      if (link.state !== "open") return;
      if (!isBinary) return this.#endLink(link, 1003, "frames must be binary");
      this.#options.counters.linkReceivedBytes += message.length;
      this.#options.receive({ type: "link-frame", link: link.id, bytes: message }, message.length);
    });
    watchArrivals(webSocket, socket, () => this.#options.submit({ type: "link-heard", link: link.id }));
    let failure: string | undefined;
    webSocket.on("error", (error) => (failure = error.message));
    webSocket.on("close", (code: number, reason: Buffer) => {
      this.#links.delete(link.id);
      this.#strangers.delete(link);
      this.#backlogged.delete(link);
      this.#plain.closed(link.id);
      const detail = reason.length > 0 ? reason.toString() : (failure ?? `closed with code ${code}`);
      this.#options.submit({ type: "link-closed", link: link.id, reason: detail });
    });
    socket.on("drain", () => {
      this.#backlogged.delete(link);
      if (!link.congested) return;
      link.congested = false;
      this.#options.submit({ type: "link-drained", link: link.id });
    });
    this.#options.submit({ type: "link-opened", link: link.id, ...from });
    return link;
  }

  #endLink(link: Link, code: number, reason: string): void {
    if (link.state === "closing") return;
    link.state = "closing";
    link.webSocket.close(code, truncateReason(reason));
    const timer = setTimeout(() => link.webSocket.terminate(), CLOSE_TIMEOUT_MS);
    link.webSocket.once("close", () => clearTimeout(timer));
  }
}

/** A failed send is followed by `close`, where it is handled. */
function ignoreSendError(): void {}
