/** Encodes and decodes y-websocket messages, for clients that must be cheap or must inspect traffic. */
import * as decoding from "lib0/decoding";
import * as encoding from "lib0/encoding";

export const MESSAGE_SYNC = 0;
export const MESSAGE_AWARENESS = 1;
export const SYNC_STEP_1 = 0;
export const SYNC_STEP_2 = 1;
export const SYNC_UPDATE = 2;

const HOCUSPOCUS = "hocuspocus+";
/** Hocuspocus's type for a sync message that needs no sync step 1 in return. */
const MESSAGE_SYNC_REPLY = 4;
/** The authentication message with an empty token that starts a Hocuspocus session. */
const EMPTY_TOKEN = Uint8Array.of(2, 0, 0);

/** The address and framing that an empty client uses for one document. */
export interface Dialect {
  readonly address: string;
  /** Precedes every message in both directions. */
  readonly prefix: Uint8Array;
  readonly greeting: readonly Uint8Array[];
  readonly isSync: (type: number | undefined) => boolean;
}

export type SyncFrame =
  | { readonly kind: "step1"; readonly stateVector: Uint8Array }
  | { readonly kind: "step2" | "update"; readonly update: Uint8Array };

/** Decodes a frame, or returns undefined if it is not a sync message. The result's bytes are views of the frame. */
export function decodeSyncFrame(frame: Uint8Array): SyncFrame | undefined {
  const decoder = decoding.createDecoder(frame);
  if (decoding.readVarUint(decoder) !== MESSAGE_SYNC) return undefined;
  const kind = decoding.readVarUint(decoder);
  const bytes = decoding.readVarUint8Array(decoder);
  if (kind === SYNC_STEP_1) return { kind: "step1", stateVector: bytes };
  if (kind === SYNC_STEP_2) return { kind: "step2", update: bytes };
  return kind === SYNC_UPDATE ? { kind: "update", update: bytes } : undefined;
}

export function encodeStep1(stateVector: Uint8Array): Uint8Array {
  return encodeFrame(SYNC_STEP_1, stateVector);
}

export function encodeStep2(update: Uint8Array): Uint8Array {
  return encodeFrame(SYNC_STEP_2, update);
}

export function encodeUpdate(update: Uint8Array): Uint8Array {
  return encodeFrame(SYNC_UPDATE, update);
}

export function encodeAwareness(clientId: number, clock: number, state: string): Uint8Array {
  const states = encoding.encode((encoder) => {
    for (const number of [1, clientId, clock]) encoding.writeVarUint(encoder, number);
    encoding.writeVarString(encoder, state);
  });
  return encoding.encode((encoder) => {
    encoding.writeVarUint(encoder, MESSAGE_AWARENESS);
    encoding.writeVarUint8Array(encoder, states);
  });
}

/** Chooses the Hocuspocus protocol if the address starts with `hocuspocus+ws:`, and y-websocket otherwise. */
export function dialectOf(url: string, name: string): Dialect {
  const question = encodeStep1(EMPTY_STATE_VECTOR);
  const address = `${url.replace(HOCUSPOCUS, "")}/${name}`;
  if (!url.startsWith(HOCUSPOCUS))
    return { address, prefix: new Uint8Array(), greeting: [question], isSync: (type) => type === MESSAGE_SYNC };
  return {
    address,
    prefix: encoding.encode((encoder) => encoding.writeVarString(encoder, name)),
    greeting: [EMPTY_TOKEN, question],
    isSync: (type) => type === MESSAGE_SYNC || type === MESSAGE_SYNC_REPLY,
  };
}

/** The state vector and the update of an empty document. */
const EMPTY_STATE_VECTOR = Uint8Array.of(0);
export const EMPTY_UPDATE = Uint8Array.of(0, 0);

function encodeFrame(kind: number, bytes: Uint8Array): Uint8Array {
  const encoder = encoding.createEncoder();
  encoding.writeVarUint(encoder, MESSAGE_SYNC);
  encoding.writeVarUint(encoder, kind);
  encoding.writeVarUint8Array(encoder, bytes);
  return encoding.toUint8Array(encoder);
}
