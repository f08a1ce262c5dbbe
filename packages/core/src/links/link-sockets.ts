/**
 * The transport for peer links, dialled or accepted. It moves bytes and reports backpressure. The replica interprets
 * the messages and decides which links stay open.
 */
import type { IncomingMessage } from "node:http";
import type { Socket } from "node:net";
import type { Event, Fact, LinkId, LinkOpened } from "@yarrow/replica";
import type { Authorities } from "../base/trusted-authorities.ts";
import type { WebSocket } from "ws";
import type { Counters } from "../base/counters.ts";
import type { PeerCredentials } from "../members/credentials.ts";
import { dial } from "./dial.ts";
import type { LinkGuard } from "./link-guard.ts";
import { peerKeyOf } from "../members/peer-tls.ts";
import {
  CLOSE_TIMEOUT_MS,
  LINK_BUFFER_BYTES_MAX,
  LINK_CONGESTED_BYTES,
  LINK_HANDSHAKE_BYTES_MAX,
} from "../base/limits.ts";
import { truncateReason } from "../base/web-sockets.ts";

const CLOSE_NORMAL = 1000;
const CLOSE_GOING_AWAY = 1001;
const CLOSE_TOO_LARGE = 1009;
const CLOSE_TRY_LATER = 1013;

/** Addresses whose dial count is remembered. */
const TURNS_MAX = 1_024;

interface Link {
  readonly id: LinkId;
  readonly webSocket: WebSocket;
  readonly socket: Socket;
  congested: boolean;
  state: "open" | "closing";
  /** Lifts the size limit of an incoming link's handshake. */
  liftLimit?: () => void;
}

export interface LinkSocketsOptions {
  readonly submit: (event: Event) => void;
  readonly receive: (event: Event, bytes: number) => void;
  readonly counters: Counters;
  readonly guard: Pick<LinkGuard, "requestHeaders" | "outgoing">;
  /** See `DialOptions`. */
  readonly authorities?: Authorities | undefined;
  /** If absent, links never use peer TLS. */
  readonly credentials?: Pick<PeerCredentials, "tls" | "roleOf"> | undefined;
}

export class LinkSockets {
  readonly #options: LinkSocketsOptions;
  readonly #links = new Map<LinkId, Link>();
  /** The cancel functions of the dials in progress. */
  readonly #dialling = new Set<() => void>();
  readonly #turns = new Map<string, number>();
  #nextLink: LinkId = 1;
  #closed = false;

  constructor(options: LinkSocketsOptions) {
    this.#options = options;
  }

  get size(): number {
    return this.#links.size;
  }

  /** Submits exactly one of `link-opened` and `dial-failed`, always asynchronously. */
  dial(url: string): void {
    if (this.#closed) return;
    const { credentials, authorities, guard } = this.#options;
    const turn = this.#turns.get(url) ?? 0;
    if (this.#turns.size >= TURNS_MAX) this.#turns.clear();
    this.#turns.set(url, turn + 1);
    const giveUp = dial(url, {
      turn,
      tls: credentials?.tls,
      authorities,
      trusts: credentials?.roleOf !== undefined,
      headers: (socket) => guard.requestHeaders(socket),
      opened: (webSocket, response, key) => {
        this.#dialling.delete(giveUp);
        void this.#admitDialled(url, webSocket, response, key);
      },
      failed: (failure) => {
        this.#dialling.delete(giveUp);
        this.#options.submit({ type: "dial-failed", url, ...failure });
      },
    });
    this.#dialling.add(giveUp);
  }

  /** Takes over an incoming link after its WebSocket upgrade. */
  accept(webSocket: WebSocket, socket: Socket, expectedKeys?: LinkOpened["expectedKeys"]): void {
    this.#limitHandshake(this.#open(webSocket, socket, { dialled: undefined, key: peerKeyOf(socket), expectedKeys }));
  }

  observe(fact: Fact): void {
    if (fact.kind === "link-up") this.#links.get(fact.link)?.liftLimit?.();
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
    if (!link.congested && link.webSocket.bufferedAmount > LINK_CONGESTED_BYTES) {
      link.congested = true;
      this.#options.submit({ type: "link-congested", link: id });
    }
  }

  close(id: LinkId, reason: string): void {
    const link = this.#links.get(id);
    if (link === undefined || link.state !== "open") return;
    this.#endLink(link, CLOSE_NORMAL, reason);
  }

  async closeAll(): Promise<void> {
    this.#closed = true;
    for (const giveUp of this.#dialling) giveUp();
    const closed = [...this.#links.values()].map(
      ({ webSocket }) => new Promise<void>((resolve) => webSocket.once("close", () => resolve())),
    );
    for (const link of this.#links.values()) this.#endLink(link, CLOSE_GOING_AWAY, "the peer is stopping");
    await Promise.all(closed);
  }

  terminateAll(): void {
    this.#closed = true;
    for (const giveUp of this.#dialling) giveUp();
    for (const { webSocket } of this.#links.values()) webSocket.terminate();
  }

  /** Holds back everything the other end sends until the guard has admitted it. */
  async #admitDialled(
    url: string,
    webSocket: WebSocket,
    response: IncomingMessage,
    key: LinkOpened["key"],
  ): Promise<void> {
    const { guard, submit } = this.#options;
    const giveUp = (): void => webSocket.terminate();
    webSocket.on("error", giveUp).pause();
    this.#dialling.add(giveUp);
    const { refusal, expectedKeys } = await guard.outgoing(url, response);
    this.#dialling.delete(giveUp);
    if (webSocket.readyState !== webSocket.OPEN) {
      giveUp();
      submit({ type: "dial-failed", url, code: "CLOSED", reason: "the connection closed before the handshake" });
    } else if (refusal === undefined) {
      const address = response.socket.remoteAddress;
      this.#open(webSocket.off("error", giveUp), response.socket, { dialled: url, address, key, expectedKeys });
      webSocket.resume();
    } else {
      giveUp();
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
    let failure: string | undefined;
    webSocket.on("error", (error) => (failure = error.message));
    webSocket.on("close", (code: number, reason: Buffer) => {
      this.#links.delete(link.id);
      const detail = reason.length > 0 ? reason.toString() : (failure ?? `closed with code ${code}`);
      this.#options.submit({ type: "link-closed", link: link.id, reason: detail });
    });
    socket.on("drain", () => {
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
