/**
 * Decides what may pass while a step's commit is being synced to a slow disk. Only awareness does, to and from sessions
 * and other peers: it is never stored, so it can neither reveal nor acknowledge an edit. Stateless messages travel with
 * it between peers, and pass too so that they keep their order. Everything else is held, including any kind of effect
 * that is added later.
 *
 * Awareness frames keep their order among themselves, but overtake edits. A cursor can therefore arrive just before the
 * text that it points into. Yjs resolves such a position to nothing until the text is there.
 */
import type { Effect, Event } from "@yarrow/replica";
import { MESSAGE_AWARENESS } from "./client-message.ts";
import { MESSAGE_STATELESS } from "./server-frame.ts";
import type { SessionEffect } from "./session-effect.ts";
import type { SessionEvent } from "./session-event.ts";
import { payloadOf } from "./websocket-frame.ts";

/** The result of `Relay.stepAwareness`. */
export interface AwarenessStep {
  /** These may be performed at once. */
  readonly effects: (SessionEffect | Effect)[];
  /** The events that need a full step, in order. */
  readonly postponed: (SessionEvent | Event)[];
}

/** Splits the effects of a step whose commit is not synced yet. */
export function holdUntilSynced(effects: readonly (SessionEffect | Effect)[]): {
  readonly atOnce: (SessionEffect | Effect)[];
  readonly held: (SessionEffect | Effect)[];
} {
  const atOnce: (SessionEffect | Effect)[] = [];
  const held: (SessionEffect | Effect)[] = [];
  for (const effect of effects) {
    if (effect.type === "send" && effect.presenceFrames !== undefined) {
      const { type, link, frames, presenceFrames } = effect;
      atOnce.push({ type, link, frames: frames.slice(-presenceFrames) });
      if (frames.length > presenceFrames) held.push({ type, link, frames: frames.slice(0, -presenceFrames) });
    } else {
      const kind = effect.type === "session-send" ? payloadOf(effect.frame)[0] : undefined;
      (kind === MESSAGE_AWARENESS || kind === MESSAGE_STATELESS ? atOnce : held).push(effect);
    }
  }
  return { atOnce, held };
}

export function isAwarenessMessage(message: Uint8Array): boolean {
  return message[0] === MESSAGE_AWARENESS;
}
