/** The release before, as far as a wire tells it from this one. */
import type { Message } from "@yarrow/protocol";
import { decodeFrame, encodeFrame, encodeMessage } from "@yarrow/protocol";

/** What of a frame a peer of version 3 says, and what it reads of one that it is sent. */
export function asVersion3(frame: Uint8Array): Uint8Array {
  return encodeFrame(decodeFrame(frame).map(withoutFields).map(encodeMessage));
}

function withoutFields(message: Message): Message {
  if ("mayPostpone" in message) return { ...message, mayPostpone: false };
  return message.type === "hello" ? { ...message, protocolMin: 1, protocolMax: 3, features: 0 } : message;
}
