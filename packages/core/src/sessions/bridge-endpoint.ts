/**
 * The peer's WebSocket endpoint for `yarrow bridge`, on the control socket. `/bridge` is the control connection, which
 * stays open while the bridge runs. `/bridge/NAME` is a session that represents all of a document's clients on the
 * other server.
 *
 * While a bridge runs, a client that opens a locally empty document waits until the bridge has checked the other
 * server. A marker file in the data folder preserves this across restarts, and the peer waits for a bridge that
 * disconnected unexpectedly.
 */
import { existsSync, writeFileSync } from "node:fs";
import type { IncomingMessage, ServerResponse } from "node:http";
import type { Socket } from "node:net";
import { join } from "node:path";
import { YarrowError } from "@yarrow/protocol";
import type { Role } from "@yarrow/protocol";
import type { SessionEvent } from "@yarrow/relay";
import type { SubscriberId } from "@yarrow/replica";
import type { WebSocket } from "ws";
import { removeSync } from "../base/files/held-files.ts";
import { answerJson, answerPlainly, targetOf } from "../base/network/http-messages.ts";
import { WebSocketServer } from "../base/network/ws-library.ts";
import { BRIDGE_DOCUMENTS_MAX, BRIDGE_GONE_MS, SESSION_FRAME_BYTES_MAX } from "../base/limits.ts";
import type { ServedNames } from "../scopes/served-names.ts";
import { CLOSE_WRONG_SPACE } from "./rejections.ts";
import { SessionWebSocket } from "./session-web-socket.ts";
import type { SessionSockets } from "./session-sockets.ts";
import type { SessionInfo } from "../api/sessions.ts";
import { nameFromPath, nameProblem } from "../base/text/document-name.ts";

export interface BridgeEndpointParts {
  readonly folder: string;
  readonly names: ServedNames;
  readonly sessions: SessionSockets;
  readonly submit: (event: SessionEvent) => void;
  readonly role: () => Role;
}

/** Peer to bridge: a client opened or closed a document. `path` is the name as the client's URL spelled it. */
export interface BridgeNews {
  readonly type: "opened" | "closed";
  readonly name: string;
  readonly path: string | undefined;
}

/** Bridge to peer: this document is empty on the other server. */
export interface BridgeFinding {
  readonly empty: string;
}

const LINE = "/bridge";
/** The marker file in the data folder. It exists while a bridge is running or expected back. */
const MARK_FILE = "bridge";
const REASON = "the peer is still fetching this document from the server that is being migrated";
const CLOSE_NORMAL = 1000;
const CLOSE_INVALID = 1007;
const CLOSE_GOING_AWAY = 1012;

export class BridgeEndpoint {
  readonly #parts: BridgeEndpointParts;
  readonly #mark: string;
  readonly #server = new WebSocketServer({
    noServer: true,
    perMessageDeflate: false,
    clientTracking: false,
    WebSocket: SessionWebSocket,
    maxPayload: SESSION_FRAME_BYTES_MAX,
  });
  #line: WebSocket | undefined;
  /** The names of the open documents, by session. */
  readonly #documents = new Map<SubscriberId, string>();
  #gone: NodeJS.Timeout | undefined;
  #closed = false;

  constructor(parts: BridgeEndpointParts) {
    this.#parts = parts;
    this.#mark = join(parts.folder, MARK_FILE);
  }

  /** Call this before accepting clients. */
  start(): void {
    if (existsSync(this.#mark)) this.#waitForReturn();
  }

  /** Handles an upgrade request on the control socket. Requests that are not for the bridge go to `answer`. */
  upgrade(
    request: IncomingMessage,
    socket: Socket,
    head: Buffer,
    answer: (request: IncomingMessage, response: ServerResponse) => void,
  ): void {
    const { path } = targetOf(request);
    const { names } = this.#parts;
    const isLine = path === LINE;
    if (request.headers.upgrade?.toLowerCase() !== "websocket" || !(isLine || path.startsWith(`${LINE}/`)))
      return answerPlainly(request, socket, answer);
    const name = nameFromPath(path.slice(LINE.length));
    const problem = isLine
      ? undefined
      : (nameProblem(name) ?? (names.has(name) ? undefined : names.refusal(name).message));
    const error = problem ?? (isLine ? this.#refusal() : this.#refusalOfDocument());
    // An invalid name is permanent (400), whereas the other refusals may pass (409).
    const status = problem === undefined ? 409 : 400;
    if (error !== undefined)
      return answerPlainly(request, socket, (_asked, response) => answerJson(response, status, { error }));
    this.#server.handleUpgrade(request, socket, head, (webSocket) => {
      if (isLine) this.#begin(webSocket);
      else this.#open(webSocket, socket, name);
    });
  }

  #refusal(): string | undefined {
    if (this.#line !== undefined) return "another bridge is already running on this peer";
    if (this.#parts.role() === "follower")
      return "this peer is a follower and accepts no writes; run the bridge on a writer";
    return this.#closed ? "the peer is stopping" : undefined;
  }

  #refusalOfDocument(): string | undefined {
    if (this.#line === undefined) return "no bridge is running";
    const isFull = this.#documents.size >= BRIDGE_DOCUMENTS_MAX;
    return isFull ? `a bridge can have at most ${BRIDGE_DOCUMENTS_MAX} documents open` : undefined;
  }

  #begin(line: WebSocket): void {
    this.#line = line;
    clearTimeout(this.#gone);
    writeFileSync(this.#mark, "", { mode: 0o600 });
    this.#parts.submit({ type: "documents-awaited", reason: REASON });
    for (const info of this.#parts.sessions.browsers()) this.opened(info);
    line.on("error", () => undefined);
    line.on("message", (message: Buffer) => {
      const name = readFinding(message);
      if (name === undefined) line.close(CLOSE_INVALID, "invalid bridge message");
      else this.#parts.submit({ type: "document-empty-there", name });
    });
    line.on("close", (code: number) => {
      this.#line = undefined;
      if (this.#closed) return;
      if (code === CLOSE_NORMAL) this.#end();
      else this.#waitForReturn();
    });
  }

  #open(webSocket: WebSocket, socket: Socket, name: string): void {
    (webSocket as SessionWebSocket).isBridge = true;
    const id = this.#parts.sessions.open(webSocket, socket, name, "bridge");
    this.#documents.set(id, name);
    webSocket.once("close", () => this.#documents.delete(id));
  }

  /** Closes the sessions whose documents now belong to a space. The bridge reports them as failed. */
  namesChanged(): void {
    const { names, sessions } = this.#parts;
    for (const [id, name] of this.#documents)
      if (!names.has(name)) sessions.close(id, CLOSE_WRONG_SPACE, names.refusal(name).message);
  }

  /** Waits for the bridge after it disconnected unexpectedly, or after this peer restarted. */
  #waitForReturn(): void {
    this.#parts.submit({ type: "documents-awaited", reason: REASON });
    this.#gone = setTimeout(() => this.#end(), BRIDGE_GONE_MS).unref();
  }

  #end(): void {
    removeSync(this.#mark, { force: true });
    this.#parts.submit({ type: "documents-awaited", reason: undefined });
  }

  opened(info: SessionInfo): void {
    this.#tell("opened", info);
  }

  left(info: SessionInfo): void {
    this.#tell("closed", info);
  }

  #tell(type: BridgeNews["type"], { name, path }: SessionInfo): void {
    this.#line?.send(JSON.stringify({ type, name, path } satisfies BridgeNews));
  }

  /** Errors: YARROW_DOCUMENT_BRIDGED. */
  readonly assertMayDelete = (name: string): void => {
    if (this.#line === undefined || !this.#parts.names.has(name)) return;
    throw new YarrowError(
      "YARROW_DOCUMENT_BRIDGED",
      `cannot delete ${name} while a bridge is running, which would restore it`,
      {
        hint: "Stop `yarrow bridge` first.",
      },
    );
  };

  /** Called on shutdown. The bridge reconnects when the peer is back. */
  close(): void {
    this.#closed = true;
    clearTimeout(this.#gone);
    this.#line?.close(CLOSE_GOING_AWAY, "the peer is stopping");
  }
}

function readFinding(message: Buffer): string | undefined {
  try {
    const { empty } = JSON.parse(message.toString()) as Partial<BridgeFinding>;
    return typeof empty === "string" ? empty : undefined;
  } catch {
    return undefined;
  }
}
