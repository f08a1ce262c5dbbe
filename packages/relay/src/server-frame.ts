/** Encoders for the messages that the relay sends to clients. Each returns one complete WebSocket frame. */
import type { Incarnation, PresenceState } from "@yarrow/protocol";
import * as encoding from "lib0/encoding";
import { encodeUtf8 } from "lib0/string";
import { writePermissionDenied } from "y-protocols/auth";
import { messageYjsSyncStep1, messageYjsSyncStep2, messageYjsUpdate } from "y-protocols/sync";
import {
  MESSAGE_AUTH,
  MESSAGE_AWARENESS,
  MESSAGE_QUERY_AWARENESS,
  MESSAGE_REFUSAL,
  MESSAGE_SYNC,
} from "./client-message.ts";
import { MESSAGE_INCARNATION } from "./named-incarnation.ts";
import { buildBinaryFrame, payloadOf } from "./websocket-frame.ts";

export const MESSAGE_STATELESS = 5;

/** Asks the client for the updates that this state vector lacks. */
export function syncStep1Frame(stateVector: Uint8Array): Uint8Array {
  return syncFrame(messageYjsSyncStep1, stateVector);
}

/** Answers a client's SyncStep1. */
export function syncStep2Frame(update: Uint8Array): Uint8Array {
  return syncFrame(messageYjsSyncStep2, update);
}

export function isSyncStep2Frame(frame: Uint8Array): boolean {
  const [type, step] = payloadOf(frame);
  return type === MESSAGE_SYNC && step === messageYjsSyncStep2;
}

/** Yarrow's client also gets the document's position in the log, and returns it with its edits. */
export function updateFrame(update: Uint8Array, position?: number): Uint8Array {
  if (position === undefined) return syncFrame(messageYjsUpdate, update);
  return buildBinaryFrame(varUints(MESSAGE_SYNC, messageYjsUpdate, update.length), update, varUints(position));
}

export function presenceFrame(states: readonly PresenceState[]): Uint8Array {
  const parts = [varUints(states.length)];
  for (const { clientId, clock, state } of states) {
    const text = encodeUtf8(state);
    parts.push(varUints(clientId, clock, text.length), text);
  }
  const bodyBytes = parts.reduce((bytes, part) => bytes + part.length, 0);
  return buildBinaryFrame(varUints(MESSAGE_AWARENESS, bodyBytes), ...parts);
}

/** Asks a client for all awareness states that it has, including its own. */
export const QUERY_AWARENESS_FRAME: Uint8Array = buildBinaryFrame(
  new Uint8Array([MESSAGE_QUERY_AWARENESS]),
  new Uint8Array(),
);

/** A permission-denied message. y-websocket logs the reason to the console and stays connected. */
export function deniedFrame(reason: string): Uint8Array {
  const encoder = encoding.createEncoder();
  writePermissionDenied(encoder, reason);
  return buildBinaryFrame(new Uint8Array([MESSAGE_AUTH]), encoding.toUint8Array(encoder));
}

/** Tells Yarrow's client why its whole state is refused or, without a reason, that it is accepted. */
export function refusalFrame(reason = ""): Uint8Array {
  return textFrame(MESSAGE_REFUSAL, reason);
}

/** Tells Yarrow's client to which incarnation the following content belongs, and the position of an answer. */
export function incarnationFrame(incarnation: Incarnation, ...position: [] | [number]): Uint8Array {
  return buildBinaryFrame(varUints(MESSAGE_INCARNATION, incarnation, ...position));
}

/** An auth message of subtype 1, which says that the client may write. y-websocket ignores it. */
export const WRITER_FRAME: Uint8Array = buildBinaryFrame(Uint8Array.of(MESSAGE_AUTH, 1), new Uint8Array());

/** An empty awareness message, which only resets the provider's silence timeout. */
export const KEEP_ALIVE_FRAME: Uint8Array = presenceFrame([]);

/** The same with 8 KiB after its count of states, which providers do not read. The bytes cannot be compressed. */
export const PADDING_FRAME: Uint8Array = paddingFrame(8 * 1024);

/** A Hocuspocus stateless message, still without the document name that the connection puts in front. */
export function statelessFrame(payload: string): Uint8Array {
  return textFrame(MESSAGE_STATELESS, payload);
}

function textFrame(type: number, text: string): Uint8Array {
  const body = encodeUtf8(text);
  return buildBinaryFrame(varUints(type, body.length), body);
}

function paddingFrame(bytes: number): Uint8Array {
  const body = new Uint8Array(bytes);
  for (let at = 1, state = 1; at < bytes; at++) body[at] = (state = Math.imul(state, 1_664_525) + 1_013_904_223) >>> 24;
  return buildBinaryFrame(varUints(MESSAGE_AWARENESS, bytes), body);
}

function syncFrame(type: number, body: Uint8Array): Uint8Array {
  return buildBinaryFrame(varUints(MESSAGE_SYNC, type, body.length), body);
}

/** Avoids lib0's encoder, which allocates a buffer outside the V8 heap however little it writes. */
function varUints(...numbers: readonly number[]): Uint8Array {
  const bytes: number[] = [];
  for (let rest of numbers) {
    for (; rest > 0x7f; rest = Math.floor(rest / 0x80)) bytes.push(0x80 | (rest % 0x80));
    bytes.push(rest);
  }
  return new Uint8Array(bytes);
}
