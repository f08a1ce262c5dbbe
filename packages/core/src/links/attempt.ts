/**
 * One connection of a dial, from TCP to the open WebSocket. Its time limit grows with the evidence that a peer is
 * there: it is short until TCP has connected, longer until the first byte arrives, and then `LINK_SETUP_MS_MAX`.
 */
import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import { isIP } from "node:net";
import type { Socket } from "node:net";
import { connect } from "node:tls";
import type { ConnectionOptions } from "node:tls";
import { LINK_SUBPROTOCOL } from "@yarrow/protocol";
import { ignoreSocketError } from "../base/network/http-messages.ts";
import { DIAL_TIMEOUT_MS, LINK_SETUP_MS_MAX, LINK_SOCKET_FRAME_BYTES_MAX } from "../base/limits.ts";
import { addressReasons } from "../base/network/address-race.ts";
import type { Authorities } from "../base/network/trusted-authorities.ts";
import { WebSocket } from "../base/network/ws-library.ts";
import { peerKeyOf } from "../members/peer-tls.ts";
import type { PeerTlsOptions } from "../members/peer-tls.ts";
import { answerFailure, describeFailure, DialError, rejectsTls, TIMED_OUT } from "./dial-failure.ts";
import type { DialFailure } from "./dial-failure.ts";
import type { LinkProxy } from "./link-proxy.ts";
import { NONCE_HEADER, readNoTlsProof } from "./no-tls-proof.ts";
import { connectInTurn, endpointOf } from "./tcp.ts";

export interface AttemptOptions {
  /** How many times this address has been dialled before. */
  readonly turn: number;
  /** The time limit for the TCP connection. Default {@link DIAL_TIMEOUT_MS}. */
  readonly timeoutMs?: number;
  /** The certificate authorities to trust at `wss` addresses and for an `https` proxy. */
  readonly authorities?: Authorities | undefined;
  readonly proxy?: LinkProxy | undefined;
  /** Returns extra headers for the upgrade request of a direct connection. */
  readonly headers?: ((socket: Socket) => Readonly<Record<string, string>>) | undefined;
  /** Called for each TCP connection that is established. */
  readonly connected?: (socket: Socket) => void;
  readonly signal?: AbortSignal;
}

export interface Dialled {
  /** It is paused, so that no message is missed. */
  readonly webSocket: WebSocket;
  readonly response: IncomingMessage;
  /** The key that has signed that this server lacks peer TLS. */
  readonly noTlsKey: Uint8Array | undefined;
}

/** The first answer may take this many times as long as the TCP connection, which a nearby forwarder accepts at once. */
const ANSWER_FACTOR = 3;

export class Attempt {
  /** `refused`: the server has answered that it lacks peer TLS. `unanswered`: it has not said either way. */
  peerTls: "untried" | "unanswered" | "refused" | "accepted" = "untried";
  readonly #url: URL;
  readonly #options: AttemptOptions;
  readonly #ended = new AbortController();
  /** The outermost layer so far. */
  #socket: Socket | undefined;
  #timer: NodeJS.Timeout | undefined;
  /** Set until the tunnel is open. */
  #awaitedProxy: LinkProxy | undefined;

  constructor(url: string, options: AttemptOptions) {
    this.#url = new URL(url);
    this.#options = options;
  }

  /** Opens the WebSocket, over peer TLS if its options are given, and otherwise as the URL says. Never rejects. */
  open(peerTls?: PeerTlsOptions): Promise<Dialled | DialFailure> {
    return this.#run(async () => {
      if (peerTls !== undefined) await this.#startPeerTls(peerTls);
      else if (this.#url.protocol === "wss:") await this.#startWebTls(endpointOf(this.#url).host);
      return this.#upgrade();
    });
  }

  /** Returns whether the server supports peer TLS, without opening a link. Never rejects. */
  async probe(peerTls: PeerTlsOptions): Promise<boolean> {
    await this.#run(() => this.#startPeerTls(peerTls));
    this.#socket?.destroy();
    return this.peerTls === "accepted";
  }

  async #run<T>(whenConnected: () => Promise<T>): Promise<T | DialFailure> {
    const { signal } = this.#options;
    signal?.addEventListener("abort", this.#giveUp);
    try {
      signal?.throwIfAborted();
      await this.#connect();
      return await whenConnected();
    } catch (error) {
      this.#socket?.destroy();
      if (signal?.aborted) return { code: "CLOSED", reason: "this peer is stopping" };
      const { code, reason } = this.#ended.signal.aborted ? TIMED_OUT : describeFailure(error as Error);
      const failure = { code, reason: reason + addressReasons(error) };
      return this.#awaitedProxy?.blame(failure) ?? failure;
    } finally {
      clearTimeout(this.#timer);
      signal?.removeEventListener("abort", this.#giveUp);
    }
  }

  readonly #giveUp = (): void => {
    this.#ended.abort();
    this.#socket?.destroy();
  };

  async #connect(): Promise<void> {
    const { turn, timeoutMs = DIAL_TIMEOUT_MS, proxy, connected } = this.#options;
    const target = endpointOf(this.#url);
    this.#awaitedProxy = proxy;
    this.#timer = setTimeout(this.#giveUp, timeoutMs);
    const tcp = await connectInTurn(proxy?.address ?? target, turn, this.#ended.signal);
    this.#socket = tcp.on("error", ignoreSocketError);
    connected?.(tcp);
    clearTimeout(this.#timer);
    const answerMs = Math.min(ANSWER_FACTOR * timeoutMs, LINK_SETUP_MS_MAX);
    this.#timer = setTimeout(() => {
      if (tcp.bytesRead === 0) this.#giveUp();
      else this.#timer = setTimeout(this.#giveUp, LINK_SETUP_MS_MAX - answerMs);
    }, answerMs);
    if (proxy?.hasTls) await this.#startWebTls(proxy.address.host);
    await proxy?.tunnel(this.#socket, target, this.#ended.signal);
    this.#awaitedProxy = undefined;
  }

  async #startTls(options: ConnectionOptions): Promise<void> {
    this.#socket = connect({ ...options, socket: this.#socket }).on("error", ignoreSocketError);
    await once(this.#socket, "secureConnect", { signal: this.#ended.signal });
  }

  #startWebTls(host: string): Promise<void> {
    const secureContext = this.#options.authorities?.context;
    return this.#startTls({ host, servername: isIP(host) === 0 ? host : "", secureContext });
  }

  async #startPeerTls(options: PeerTlsOptions): Promise<void> {
    this.peerTls = "unanswered";
    try {
      await this.#startTls(options);
    } catch (error) {
      if (rejectsTls(error as Error)) this.peerTls = "refused";
      throw error;
    }
    // An ordinary web server completes the handshake too, with its own certificate.
    this.peerTls = peerKeyOf(this.#socket!) === undefined ? "refused" : "accepted";
    if (this.peerTls === "refused") throw new Error("the server does not support peer TLS");
  }

  #upgrade(): Promise<Dialled> {
    const { proxy, headers } = this.#options;
    const socket = this.#socket!;
    let nonce = "";
    const webSocket = new WebSocket(this.#url, LINK_SUBPROTOCOL, {
      perMessageDeflate: false,
      maxPayload: LINK_SOCKET_FRAME_BYTES_MAX,
      headers: proxy === undefined ? headers?.(socket) : {},
      createConnection: () => socket,
      finishRequest: (request) => {
        nonce = String(request.getHeader(NONCE_HEADER));
        request.end();
      },
    });
    return new Promise((resolve, reject) => {
      this.#ended.signal.addEventListener("abort", () => webSocket.terminate());
      webSocket.on("error", reject);
      webSocket.once("unexpected-response", (_request, response) => reject(new DialError(answerFailure(response))));
      webSocket.once("upgrade", (response) => {
        webSocket.once("open", () => {
          webSocket.pause();
          resolve({ webSocket, response, noTlsKey: readNoTlsProof(response, nonce, endpointOf(this.#url).port) });
        });
      });
    });
  }
}
