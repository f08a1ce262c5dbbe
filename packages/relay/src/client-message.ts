/**
 * Decoder for client frames: the y-websocket protocol (message types 0 to 3) on top of y-protocols/sync.
 *
 * It is as lenient as other servers. Applications send their own messages over the provider's socket, and some pad
 * their frames. A message of unknown type is therefore ignored together with the rest of its frame, and so are invalid
 * bytes after a valid message. Clients in other languages encode an empty update or state vector as zero bytes, which
 * is accepted. Only a frame that starts with a malformed sync message is rejected, because it may have held an edit.
 */
import { YarrowError, unlessInvalid } from "@yarrow/protocol";
import type { Incarnation } from "@yarrow/protocol";
import { messageYjsSyncStep1, messageYjsSyncStep2, messageYjsUpdate } from "y-protocols/sync";
import { FrameReader, invalidFrame } from "./frame-reader.ts";
import { namedIncarnation } from "./named-incarnation.ts";
import { declaredClients } from "./own-clients.ts";
import { decodePresence } from "./presence-decode.ts";
import type { DecodedState, IsEcho, KnowsState } from "./presence-decode.ts";
import type { RelayConfig } from "./relay-limits.ts";

/** Message types of y-websocket, as in its `src/y-websocket.js`. */
export const MESSAGE_SYNC = 0;
export const MESSAGE_AWARENESS = 1;
/** Sent only by servers. */
export const MESSAGE_AUTH = 2;
export const MESSAGE_QUERY_AWARENESS = 3;
/** Sent alone by Yarrow's client; see `wire/codes.ts` there. */
const MESSAGE_SYNCED_BEFORE = 119;
export const MESSAGE_REFUSAL = 118;
/** Follows an update of Yarrow's client in the same frame. */
const MESSAGE_APPLIED = 115;

/** The Yjs encodings of an empty state vector and an empty update. */
const NO_CLOCKS = Uint8Array.of(0);
const NO_CHANGES = Uint8Array.of(0, 0);

export type ClientMessage =
  | { readonly type: "sync-step-1"; readonly stateVector: Uint8Array }
  /** `answer` marks a SyncStep2, which a client sends in reply to SyncStep1 even if it has no changes. */
  | { readonly type: "update"; readonly update: Uint8Array; readonly answer: boolean }
  /** The position of the last change that the client had applied when it made the frame's update. */
  | { readonly type: "applied"; readonly position: number }
  | { readonly type: "awareness"; readonly states: readonly DecodedState[] }
  | { readonly type: "query-awareness" }
  | { readonly type: "synced-before" }
  | { readonly type: "incarnation"; readonly incarnation: Incarnation }
  | { readonly type: "own-clients"; readonly clients: readonly number[] }
  | { readonly type: "reads-refusals" };

/** Returns the known messages of one frame, in order. Errors: YARROW_FRAME_INVALID. */
export function decodeClientFrame(
  bytes: Uint8Array,
  config: RelayConfig,
  knows: KnowsState,
  isEcho?: IsEcho,
): ClientMessage[] {
  const clients = declaredClients(bytes);
  if (clients !== undefined) return [{ type: "own-clients", clients }];
  const incarnation = namedIncarnation(bytes);
  if (incarnation !== undefined) return [{ type: "incarnation", incarnation }];
  const reader = new FrameReader(bytes);
  const messages: ClientMessage[] = [];
  while (reader.remaining > 0) {
    if (messages.length >= config.messagesPerFrameMax) throw invalidFrame("too many messages in one frame");
    let message: ClientMessage | undefined;
    try {
      message = decodeMessage(reader, config, knows, isEcho);
      // Zero padding after a message would decode as a sync message with no bytes.
      if (messages.length > 0 && isHollow(message)) return messages;
    } catch (error) {
      if (messages.length === 0 || !(error instanceof YarrowError)) throw error;
    }
    if (message === undefined) return messages;
    messages.push(message);
  }
  return messages;
}

/** Returns undefined for an unknown message type. */
function decodeMessage(
  reader: FrameReader,
  config: RelayConfig,
  knows: KnowsState,
  isEcho?: IsEcho,
): ClientMessage | undefined {
  // Known types take one byte. A longer encoding of the same number is treated as unknown, because code that inspects
  // the first bytes of a frame would not recognise it.
  switch (reader.byte()) {
    case MESSAGE_SYNC:
      return decodeSync(reader);
    case MESSAGE_AWARENESS:
      return { type: "awareness", states: readPresence(reader, config, knows, isEcho) };
    case MESSAGE_QUERY_AWARENESS:
      return { type: "query-awareness" };
    case MESSAGE_APPLIED:
      return decodeApplied(reader);
    case MESSAGE_SYNCED_BEFORE:
      return reader.remaining === 0 ? { type: "synced-before" } : undefined;
    case MESSAGE_REFUSAL:
      // Yarrow's client also sends this type with a further byte, which needs no action.
      return reader.remaining === 0 ? { type: "reads-refusals" } : undefined;
    default:
      return undefined;
  }
}

function decodeSync(reader: FrameReader): ClientMessage | undefined {
  if (reader.remaining < 2) return undefined;
  switch (reader.byte()) {
    case messageYjsSyncStep1:
      return { type: "sync-step-1", stateVector: bytesOr(NO_CLOCKS, reader) };
    case messageYjsSyncStep2:
      return { type: "update", update: bytesOr(NO_CHANGES, reader), answer: true };
    case messageYjsUpdate:
      return { type: "update", update: bytesOr(NO_CHANGES, reader), answer: false };
    default:
      return undefined;
  }
}

/** It ends its frame. Anything else is an application's own message of that type. */
function decodeApplied(reader: FrameReader): ClientMessage | undefined {
  const position = unlessInvalid(() => reader.varUint());
  return position === undefined || reader.remaining > 0 ? undefined : { type: "applied", position };
}

function bytesOr(nothing: Uint8Array, reader: FrameReader): Uint8Array {
  const bytes = reader.varBytes();
  return bytes.length === 0 ? nothing : bytes;
}

function isHollow(message: ClientMessage | undefined): boolean {
  if (message?.type === "sync-step-1") return message.stateVector === NO_CLOCKS;
  return message?.type === "update" && message.update === NO_CHANGES;
}

/** Malformed awareness is ignored: a bad cursor must not disconnect a client from its document. */
function readPresence(
  reader: FrameReader,
  config: RelayConfig,
  knows: KnowsState,
  isEcho?: IsEcho,
): readonly DecodedState[] {
  return unlessInvalid(() => decodePresence(reader.varBytes(), config, knows, isEcho)) ?? [];
}
