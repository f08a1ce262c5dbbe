/**
 * Multiplexing for one `@hocuspocus/provider` connection. It carries many documents, each with its own token and
 * session (`hocuspocus-document.ts`). The sessions are ordinary ones; only the framing differs from y-websocket.
 *
 * Providers send sync messages and edits right behind the token, without waiting for the answer. While `authorize`
 * runs, the connection buffers a little of that and then stops reading, so the rest waits in the client.
 */
import { nameProblem } from "../base/text/document-name.ts";
import {
  CLOSE_TIMEOUT_MS,
  HOCUSPOCUS_DOCUMENTS_MAX,
  HOCUSPOCUS_IDLE_MS,
  HOCUSPOCUS_SESSION_LENGTH_MAX,
  HOCUSPOCUS_TOKEN_LENGTH_MAX,
  HOCUSPOCUS_WAITING_BYTES_MAX,
  UNAUTHENTICATED_BUFFER_BYTES_MAX,
} from "../base/limits.ts";
import { truncateReason } from "../base/network/web-sockets.ts";
import type { ReadMode } from "./frame-gate.ts";
import { HocuspocusDocument } from "./hocuspocus-document.ts";
import type { Connection, HocuspocusParts } from "./hocuspocus-document.ts";
import { HOCUSPOCUS, permissionDenied, readCredentials, readHocuspocusFrame, syncKindOf } from "./hocuspocus-frames.ts";
import type { HocuspocusFrame } from "./hocuspocus-frames.ts";
import { CLOSE_GOING_AWAY, CLOSE_NAME_INVALID, CLOSE_TOO_LARGE, CLOSE_TRY_LATER } from "./rejections.ts";

const CLOSE_NORMAL = 1000;

export class HocuspocusSocket {
  readonly #connection: Connection;
  readonly #documents = new Map<string, HocuspocusDocument>();
  readonly #open = new Set<HocuspocusDocument>();
  #bufferedBytes = 0;
  #authorizations = 0;
  /** True once any credential on this connection was accepted, or if the peer needs none. */
  #isAuthenticated: boolean;
  #idle: NodeJS.Timeout | undefined;
  #isStopping = false;
  #isClosed = false;

  constructor(parts: HocuspocusParts) {
    const { webSocket, socket } = parts;
    this.#isAuthenticated = parts.authentication === undefined || webSocket.readMode === "single";
    this.#connection = {
      ...parts,
      account: (bytes, authorizations) => {
        this.#bufferedBytes += bytes;
        this.#authorizations += authorizations;
      },
      canBuffer: (bytes) => this.#bufferedBytes + bytes <= this.#bufferBytesMax,
      isShared: (document) => [...this.#documents.values()].some((other) => other !== document && other.isActive),
      changed: (document) => this.#update(document),
      close: (code, reason) => this.#close(code, reason),
    };
    // Every session adds its own listeners.
    webSocket.setMaxListeners(0);
    socket.setMaxListeners(0);
    webSocket.on("close", () => {
      this.#isClosed = true;
      clearTimeout(this.#idle);
      for (const document of this.#documents.values()) document.end();
    });
    webSocket.on("message", (frame: Buffer, isBinary: boolean) => {
      if (isBinary) this.receive(frame);
    });
    this.#update();
  }

  receive(frame: Buffer): void {
    if (this.#isClosed) return;
    const { webSocket } = this.#connection;
    if (frame.length === 1) {
      if (frame[0] === HOCUSPOCUS.ping) webSocket.answer(new Uint8Array([HOCUSPOCUS.pong]));
      return;
    }
    const read = readHocuspocusFrame(frame);
    if (read === undefined) return this.#close(CLOSE_NAME_INVALID, "invalid Hocuspocus frame");
    // SyncReply only asks the receiver not to send SyncStep1 back, and the relay always sends it.
    if (read.type === HOCUSPOCUS.syncReply) read.message[0] = HOCUSPOCUS.sync;
    // An oversized edit is tolerated: a page may load its offline copy before it has fetched its token.
    if (webSocket.isTruncated && !this.#isAuthenticated && syncKindOf(read.message) === undefined)
      return this.#close(CLOSE_TOO_LARGE, "frame too large");
    this.#update(this.#dispatch(read));
  }

  /** The peer is stopping. A connection with open documents closes together with their sessions. */
  stop(): void {
    this.#isStopping = true;
    this.#update();
  }

  /** Returns the document that handled the frame. */
  #dispatch(read: HocuspocusFrame): HocuspocusDocument | undefined {
    const { address, type, message } = read;
    const { webSocket } = this.#connection;
    const credentials = type === HOCUSPOCUS.auth ? readCredentials(read) : undefined;
    const isOpening = type === HOCUSPOCUS.auth || syncKindOf(message) === "step-1";
    let document = this.#documents.get(address);
    // A provider that has left a document still sends its awareness removal, which must not reopen it.
    if (document === undefined && !isOpening && type !== HOCUSPOCUS.stateless) return undefined;
    if (document === undefined || credentials !== undefined) {
      const [name = ""] = address.split("\0", 1);
      const problem = this.#problemOf(address, name, credentials?.token);
      if (problem !== undefined) {
        if (isOpening) webSocket.answer(permissionDenied(address, problem));
        document?.leave();
        return document;
      }
      document ??= new HocuspocusDocument(address, name, this.#connection);
      this.#documents.set(address, document);
    }
    if (webSocket.isTruncated) document.receiveTruncated(message);
    else if (type === HOCUSPOCUS.auth) document.authenticate(credentials);
    else if (type === HOCUSPOCUS.close) document.leave();
    else if (type <= HOCUSPOCUS.stateless) document.receive(message);
    return document;
  }

  /** The reason to refuse a document without calling `authorize`, if there is one. */
  #problemOf(address: string, name: string, token = ""): string | undefined {
    if (name !== (this.#connection.onlyName ?? name)) return "this connection is for another document";
    if (address.length - name.length > HOCUSPOCUS_SESSION_LENGTH_MAX)
      return `a session id must be shorter than ${HOCUSPOCUS_SESSION_LENGTH_MAX} characters`;
    if (token.length > HOCUSPOCUS_TOKEN_LENGTH_MAX)
      return `a token must not exceed ${HOCUSPOCUS_TOKEN_LENGTH_MAX} characters`;
    const isFull = this.#documents.size >= HOCUSPOCUS_DOCUMENTS_MAX && !this.#documents.has(address);
    return isFull ? `one connection can carry at most ${HOCUSPOCUS_DOCUMENTS_MAX} documents` : nameProblem(name);
  }

  get #bufferBytesMax(): number {
    return this.#isAuthenticated ? HOCUSPOCUS_WAITING_BYTES_MAX : UNAUTHENTICATED_BUFFER_BYTES_MAX;
  }

  /** Brings the idle timer and the read mode up to date after a document may have changed its state. */
  #update(document?: HocuspocusDocument): void {
    if (this.#isClosed) return;
    if (document?.state === "open") {
      this.#open.add(document);
      this.#isAuthenticated = true;
    } else if (document !== undefined) {
      this.#open.delete(document);
      const isCurrent = this.#documents.get(document.address) === document;
      if (document.state === "ended" && isCurrent) this.#documents.delete(document.address);
    }
    if (this.#open.size > 0) {
      clearTimeout(this.#idle);
      this.#idle = undefined;
    } else if (this.#isStopping) return this.#close(CLOSE_GOING_AWAY, "the peer is stopping");
    else this.#idle ??= setTimeout(() => this.#close(CLOSE_NORMAL, "no document is open"), HOCUSPOCUS_IDLE_MS).unref();
    // Tokens that wait for the rate limiter can exceed the buffer, and no answer is due that would empty it.
    if (!this.#isAuthenticated && this.#authorizations === 0 && this.#bufferedBytes > 2 * this.#bufferBytesMax)
      return this.#close(CLOSE_TRY_LATER, "too much data before authentication");
    this.#connection.webSocket.read(this.#readMode());
  }

  #readMode(): ReadMode {
    // Without the first condition, calls for documents that the client has already left would be unbounded.
    const isFull = this.#authorizations >= HOCUSPOCUS_DOCUMENTS_MAX || this.#bufferedBytes > this.#bufferBytesMax;
    if (isFull && this.#authorizations > 0) return "paused";
    if (this.#isAuthenticated) return "shared";
    return this.#authorizations > 0 ? "authenticating" : "unauthenticated";
  }

  #close(code: number, reason: string): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    const { webSocket } = this.#connection;
    webSocket.close(code, truncateReason(reason));
    const timer = setTimeout(() => webSocket.terminate(), CLOSE_TIMEOUT_MS);
    webSocket.once("close", () => clearTimeout(timer));
  }
}
