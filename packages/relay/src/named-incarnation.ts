/** The message in which Yarrow's client names the incarnation of its content; see `wire/codes.ts` there. */
import { unlessInvalid } from "@yarrow/protocol";
import type { Incarnation } from "@yarrow/protocol";
import { FrameReader } from "./frame-reader.ts";

export const MESSAGE_INCARNATION = 116;

/** Undefined for any other or malformed frame. */
export function namedIncarnation(frame: Uint8Array): Incarnation | undefined {
  if (frame[0] !== MESSAGE_INCARNATION) return undefined;
  const reader = new FrameReader(frame.subarray(1));
  return unlessInvalid(() => {
    const incarnation = reader.varUint();
    return reader.remaining === 0 ? incarnation : undefined;
  });
}
