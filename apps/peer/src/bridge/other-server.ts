/**
 * WebSocket clients for the other server, one per document, behind a common y-websocket interface. A y-websocket server
 * sends its SyncStep1 only to a new connection. A Hocuspocus server first needs a token and a document name, and sends
 * its SyncStep1 in reply to the client's.
 */
import { HOCUSPOCUS, readHocuspocusFrame, tokenFrame, createAgent, defaultAuthorities } from "@yarrow/core/command";
import * as decoding from "lib0/decoding";
import * as encoding from "lib0/encoding";
import { WebSocket } from "ws";
import { FRAME_BYTES_MAX } from "./limits.ts";
import { addressOf } from "./room.ts";
import { readSyncFrame } from "./sync-frame.ts";

export const KINDS = ["y-websocket", "hocuspocus"] as const;

export interface OtherServer {
  readonly kind: (typeof KINDS)[number];
  /** The URL that its clients use. A `token` query parameter is also sent as the Hocuspocus token. */
  readonly url: string;
}

/** The connection for one document. */
export interface ServerConnection {
  readonly webSocket: WebSocket;
  send(frame: Uint8Array): void;
  /** Makes the server send its SyncStep1. `known` is the peer's latest SyncStep1. */
  ask(known: Uint8Array | undefined): void;
}

export interface ConnectionEvents {
  readonly hear: (frame: Uint8Array) => void;
  /** The server refused or closed the document. */
  readonly refused: (reason: string) => void;
}

const OPTIONS = { perMessageDeflate: false, maxPayload: FRAME_BYTES_MAX };
/** The SyncStep1 of a client that has no content. */
const EMPTY_QUESTION = new Uint8Array([0, 0, 1, 0]);

/** `path` is the document's URL path, or for Hocuspocus its plain name. */
export function connectTo({ kind, url }: OtherServer, path: string, events: ConnectionEvents): ServerConnection {
  return kind === "hocuspocus"
    ? new HocuspocusConnection(url, path, events)
    : new YWebsocketConnection(addressOf(url, path), events);
}

class YWebsocketConnection implements ServerConnection {
  readonly webSocket: WebSocket;
  readonly #address: string;
  readonly #events: ConnectionEvents;

  constructor(address: string, events: ConnectionEvents) {
    this.#address = address;
    this.#events = events;
    this.webSocket = dial(address);
    this.webSocket.on("message", (frame: Buffer) => events.hear(frame));
  }

  send(frame: Uint8Array): void {
    this.webSocket.send(frame);
  }

  ask(): void {
    const look = dial(this.#address);
    look.on("error", () => undefined);
    listen(look, this.#events, (frame) => {
      if (look.readyState !== WebSocket.OPEN || readSyncFrame(frame)?.kind !== "question") return;
      look.close();
      this.#events.hear(frame);
    });
  }
}

class HocuspocusConnection implements ServerConnection {
  readonly webSocket: WebSocket;
  readonly #name: string;
  readonly #events: ConnectionEvents;
  /**
   * Hocuspocus replies to every SyncStep1 with its own, as the peer does. Only requested ones pass, or they would loop.
   */
  #awaits: "question" | "answer" | undefined;

  constructor(url: string, name: string, events: ConnectionEvents) {
    this.#name = name;
    this.#events = events;
    this.webSocket = dial(url);
    const token = new URL(url).searchParams.get("token") ?? "";
    this.webSocket.on("open", () => {
      this.webSocket.send(tokenFrame(name, token));
      this.ask(undefined);
    });
    listen(this.webSocket, events, (frame) => this.#hear(frame));
  }

  send(frame: Uint8Array): void {
    const encoder = encoding.createEncoder();
    encoding.writeVarString(encoder, this.#name);
    encoding.writeUint8Array(encoder, frame);
    this.webSocket.send(encoding.toUint8Array(encoder));
  }

  ask(known: Uint8Array = EMPTY_QUESTION): void {
    this.#awaits = "question";
    this.send(known);
  }

  #hear(frame: Buffer): void {
    const read = readHocuspocusFrame(frame);
    if (read === undefined) return;
    const { type, message } = read;
    if (type === HOCUSPOCUS.close) return this.#events.refused(textOf(message) || "document closed");
    if (type === HOCUSPOCUS.auth) return this.#hearAuth(message);
    if (type !== HOCUSPOCUS.sync && type !== HOCUSPOCUS.syncReply && type !== HOCUSPOCUS.awareness) return;
    if (type === HOCUSPOCUS.syncReply) message[0] = HOCUSPOCUS.sync;
    const kind = readSyncFrame(message)?.kind;
    if (kind === "question") {
      if (this.#awaits !== "question") return;
      this.#awaits = "answer";
    } else if (kind === "answer" && this.#awaits === "answer") {
      // This answers the bridge's own SyncStep1. The peer sends an accurate one after it has seen the server's.
      this.#awaits = undefined;
      return;
    }
    this.#events.hear(message);
  }

  #hearAuth(message: Uint8Array): void {
    const [, answer] = message;
    const text = textOf(message.subarray(1));
    if (answer === HOCUSPOCUS_DENIED) this.#events.refused(`token rejected: ${text}`);
    else if (text === "readonly") this.#events.refused("the token is read-only; use one with write access");
  }
}

/** Handles frames so that a malformed one closes only its document's connections. */
function listen(webSocket: WebSocket, events: ConnectionEvents, hear: (frame: Buffer) => void): void {
  webSocket.on("message", (frame: Buffer) => {
    try {
      hear(frame);
    } catch {
      events.refused("invalid Yjs message");
      webSocket.terminate();
    }
  });
}

const HOCUSPOCUS_DENIED = 1;

/** Reads the text that follows the message type. */
function textOf(message: Uint8Array): string {
  const decoder = decoding.createDecoder(message.subarray(1));
  return decoding.hasContent(decoder) ? decoding.readVarString(decoder) : "";
}

function dial(url: string): WebSocket {
  const isSecure = /^(?:wss|https):/i.test(url);
  const agent = createAgent(isSecure, isSecure ? { secureContext: defaultAuthorities().context } : {});
  return new WebSocket(url, { ...OPTIONS, agent }).once("close", () => agent.destroy());
}
