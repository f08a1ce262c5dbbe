/**
 * Fragmentation of large awareness states between peers. A `presence` message limits each state to 4 KiB, but
 * whiteboard applications often exceed that. A large state is therefore sent as the client's last small ("brief")
 * state, followed by pieces with the same client id and clock. Pieces are not valid JSON, unlike any state.
 */
import { PRESENCE_STATES_MAX, PRESENCE_STATE_BYTES_MAX } from "@yarrow/protocol";
import type { PresenceState } from "@yarrow/protocol";
import * as string from "lib0/string";
import { isDeeperThan } from "./presence-decode.ts";

/** The initial state of a y-protocols client. */
export const EMPTY_STATE = "{}";

/** Starts each piece. No JSON text starts with it. */
const PIECE = "+";
/** The most UTF-8 bytes that one UTF-16 code unit can take. */
const BYTES_PER_UNIT_MAX = 3;
const PIECE_LENGTH = Math.floor((PRESENCE_STATE_BYTES_MAX - PIECE.length) / BYTES_PER_UNIT_MAX);
/** Approximate limit of the text in one message. */
const MESSAGE_LENGTH = 256 * 1024;
/** The deepest nesting of a state that is sent whole. */
const BRIEF_DEPTH_MAX = 16;

export interface RelayedState extends PresenceState {
  /** The client's latest state that passed {@link isBrief}, which may be `state` itself. */
  readonly brief: string;
}

/** Whether the state can be sent whole. */
export function isBrief(state: string): boolean {
  if (state.length > PRESENCE_STATE_BYTES_MAX || !state.trimStart().startsWith("{")) return false;
  const bytes = state.length * BYTES_PER_UNIT_MAX <= PRESENCE_STATE_BYTES_MAX ? 0 : string.encodeUtf8(state).length;
  return bytes <= PRESENCE_STATE_BYTES_MAX && !isDeeperThan(state, BRIEF_DEPTH_MAX);
}

/** Packs states into messages. A client's pieces always stay in one message. */
export function toMessages(states: readonly RelayedState[]): PresenceState[][] {
  const messages: PresenceState[][] = [];
  let message: PresenceState[] = [];
  let length = 0;
  for (const told of states) {
    const parts = partsOf(told);
    const partsLength = told.state.length + told.brief.length;
    if (
      message.length > 0 &&
      (message.length + parts.length > PRESENCE_STATES_MAX || length + partsLength > MESSAGE_LENGTH)
    ) {
      messages.push(message);
      message = [];
      length = 0;
    }
    message.push(...parts);
    length += partsLength;
  }
  if (message.length > 0) messages.push(message);
  return messages;
}

/** Reassembles the states of a message from their pieces. */
export function fromMessage(parts: readonly PresenceState[]): RelayedState[] {
  const states: RelayedState[] = [];
  let pieces: string[] = [];
  const join = (): void => {
    const last = states.at(-1);
    if (last !== undefined && pieces.length > 0) states[states.length - 1] = { ...last, state: pieces.join("") };
    pieces = [];
  };
  for (const { clientId, clock, state } of parts) {
    const last = states.at(-1);
    if (!state.startsWith(PIECE)) {
      join();
      states.push({ clientId, clock, state, brief: state });
    } else if (last?.clientId === clientId && last.clock === clock) pieces.push(state.slice(PIECE.length));
  }
  join();
  return states;
}

function partsOf({ clientId, clock, state, brief }: RelayedState): PresenceState[] {
  const parts: PresenceState[] = [{ clientId, clock, state: brief }];
  if (brief === state) return parts;
  for (const piece of splitIntoPieces(state)) parts.push({ clientId, clock, state: PIECE + piece });
  return parts;
}

/** Splits a text into pieces that each fit into one entry of a `presence` message, behind a one-byte marker. */
export function splitIntoPieces(text: string): string[] {
  const pieces: string[] = [];
  for (let at = 0; at < text.length;) {
    let end = Math.min(at + PIECE_LENGTH, text.length);
    // A surrogate pair must not be split, because half of one cannot be encoded.
    if (end < text.length && isHighSurrogate(text.charCodeAt(end - 1))) end -= 1;
    pieces.push(text.slice(at, end));
    at = end;
  }
  return pieces;
}

function isHighSurrogate(unit: number): boolean {
  return unit >= 0xd800 && unit <= 0xdbff;
}
