/**
 * Codec for the Hocuspocus wire protocol of `@hocuspocus/provider` 2 to 4. A frame is a document name followed by a
 * message, which in most cases is the same as in y-websocket.
 */
import { buildBinaryFrame, decodeText, FrameReader, payloadOf } from "@yarrow/relay";
import * as encoding from "lib0/encoding";

/** Message types. The first four are the same as in y-websocket. */
export const HOCUSPOCUS = {
  sync: 0,
  awareness: 1,
  auth: 2,
  queryAwareness: 3,
  /** A `sync` message whose sender does not want SyncStep1 in return. */
  syncReply: 4,
  stateless: 5,
  close: 7,
  syncStatus: 8,
  ping: 9,
  pong: 10,
} as const;
const AUTH = { token: 0, denied: 1, authenticated: 2 } as const;
const FIRST_PRINTABLE = 0x20;
const SYNC_KINDS = ["step-1", "step-2", "update"] as const;

/** The SyncStep1 of a client that has no content. */
export const EMPTY_SYNC_STEP_1 = Uint8Array.of(HOCUSPOCUS.sync, 0, 1, 0);

/** The content of a provider's `auth` message. */
export interface Credentials {
  readonly token: string;
  /** The provider sent its version, as 4 and later do, so it is known to understand a close message. */
  readonly readsClose: boolean;
}

export interface HocuspocusFrame {
  /** The routing prefix: the document name, optionally followed by NUL and a session id that the page chose. */
  readonly address: string;
  readonly type: number;
  /** The message in y-websocket format: the type and its body. */
  readonly message: Uint8Array;
}

/** Returns undefined if the frame is malformed. */
export function readHocuspocusFrame(frame: Uint8Array): HocuspocusFrame | undefined {
  try {
    const reader = new FrameReader(frame);
    const address = decodeText(reader.varBytes());
    const message = frame.subarray(frame.length - reader.remaining);
    return address === undefined || address === "" ? undefined : { address, type: reader.byte(), message };
  } catch {
    return undefined;
  }
}

/** Detects the protocol from a client's first frame. y-websocket frames start with a message type from 0 to 3. */
export function speaksHocuspocus(frame: Uint8Array): boolean {
  const read = readHocuspocusFrame(frame);
  if (read === undefined || isOfYWebsocket(frame)) return false;
  const [, next = -1] = read.message;
  if (read.type === HOCUSPOCUS.sync || read.type === HOCUSPOCUS.syncReply) return next >= 0 && next < SYNC_KINDS.length;
  // A provider can send these while the page is still fetching its token.
  if (read.type === HOCUSPOCUS.awareness || read.type === HOCUSPOCUS.stateless) return isOfOnePart(read.message);
  if (read.type === HOCUSPOCUS.close) return read.message.length === 1;
  return read.type === HOCUSPOCUS.auth && next === AUTH.token;
}

/** The length prefix of a one-byte or three-byte name equals y-websocket's awareness or awareness query type. */
function isOfYWebsocket(frame: Uint8Array): boolean {
  const [type] = frame;
  if (type === HOCUSPOCUS.queryAwareness) return frame.length === 1;
  if (type !== HOCUSPOCUS.awareness) return type === HOCUSPOCUS.sync;
  // The length of an awareness message can equal the code of a printable name, so then the content decides.
  return isOfOnePart(frame) && ((frame[1] ?? 0) < FIRST_PRINTABLE || isAwareness(frame));
}

/** Whether a message is a well-formed awareness update: a count, then a client id, clock and JSON state for each. */
function isAwareness(message: Uint8Array): boolean {
  try {
    const reader = new FrameReader(new FrameReader(message.subarray(1)).varBytes());
    const count = reader.varUint();
    for (let index = 0; index < count; index++) {
      reader.varUint();
      reader.varUint();
      JSON.parse(decodeText(reader.varBytes()) ?? "");
    }
    return reader.remaining === 0;
  } catch {
    return false;
  }
}

/** Whether a message consists of exactly a type and one length-prefixed field. */
function isOfOnePart(message: Uint8Array): boolean {
  try {
    const reader = new FrameReader(message.subarray(1));
    reader.varBytes();
    return reader.remaining === 0;
  } catch {
    return false;
  }
}

/** Returns undefined if an `auth` frame carries no token. */
export function readCredentials({ message }: HocuspocusFrame): Credentials | undefined {
  try {
    const reader = new FrameReader(message.subarray(1));
    const token = reader.byte() === AUTH.token ? decodeText(reader.varBytes()) : undefined;
    return token === undefined ? undefined : { token, readsClose: reader.remaining > 0 };
  } catch {
    return undefined;
  }
}

/** The kind of a sync message; undefined for any other message. */
export function syncKindOf(message: Uint8Array): (typeof SYNC_KINDS)[number] | undefined {
  return message[0] === HOCUSPOCUS.sync ? SYNC_KINDS[message[1] ?? -1] : undefined;
}

/** Returns the payload of a `stateless` message, or undefined if it is malformed. */
export function readStateless(message: Uint8Array): string | undefined {
  try {
    return decodeText(new FrameReader(message.subarray(1)).varBytes());
  } catch {
    return undefined;
  }
}

/** Cache of prefixed frames, so that a broadcast is still built only once for all receivers. */
const named = new WeakMap<Uint8Array, Map<string, Buffer>>();

/** Prefixes a relay frame with a document's address. Returns undefined if the message does not apply to Hocuspocus. */
export function nameFrame(address: string, frame: Uint8Array): Buffer | undefined {
  const payload = payloadOf(frame);
  // A read-only client learns from `syncStatus` that its edits were refused.
  if (payload[0] === HOCUSPOCUS.auth) return undefined;
  const byAddress = named.getOrInsertComputed(frame, () => new Map());
  return byAddress.getOrInsertComputed(address, () => {
    const encoder = encoding.createEncoder();
    encoding.writeVarString(encoder, address);
    const { buffer, byteOffset, byteLength } = buildBinaryFrame(encoding.toUint8Array(encoder), payload);
    return Buffer.from(buffer, byteOffset, byteLength);
  });
}

/** The client's authentication message. */
export function tokenFrame(address: string, token: string): Uint8Array {
  return frameOf(address, HOCUSPOCUS.auth, (encoder) => {
    encoding.writeVarUint(encoder, AUTH.token);
    encoding.writeVarString(encoder, token);
  });
}

export function authenticated(address: string, isReader: boolean): Uint8Array {
  return frameOf(address, HOCUSPOCUS.auth, (encoder) => {
    encoding.writeVarUint(encoder, AUTH.authenticated);
    encoding.writeVarString(encoder, isReader ? "readonly" : "read-write");
  });
}

export function permissionDenied(address: string, reason: string): Uint8Array {
  return frameOf(address, HOCUSPOCUS.auth, (encoder) => {
    encoding.writeVarUint(encoder, AUTH.denied);
    encoding.writeVarString(encoder, reason);
  });
}

/** Acknowledges or refuses one edit. */
export function syncStatus(address: string, isSaved: boolean): Uint8Array {
  return frameOf(address, HOCUSPOCUS.syncStatus, (encoder) => encoding.writeVarUint(encoder, isSaved ? 1 : 0));
}

/** Closes one document. The message has no field for a close code, so the reason starts with it: `4404: …`. */
export function closed(address: string, code: number, reason: string): Uint8Array {
  return frameOf(address, HOCUSPOCUS.close, (encoder) => encoding.writeVarString(encoder, `${code}: ${reason}`));
}

/** Makes providers 3.4 and later call `sendToken()`. Earlier ones ignore it. */
export function tokenRequest(address: string): Uint8Array {
  return frameOf(address, HOCUSPOCUS.auth, (encoder) => encoding.writeVarUint(encoder, AUTH.token));
}

export function queryAwareness(address: string): Uint8Array {
  return frameOf(address, HOCUSPOCUS.queryAwareness, () => undefined);
}

function frameOf(address: string, type: number, write: (encoder: encoding.Encoder) => void): Uint8Array {
  const encoder = encoding.createEncoder();
  encoding.writeVarString(encoder, address);
  encoding.writeVarUint(encoder, type);
  write(encoder);
  return encoding.toUint8Array(encoder);
}
