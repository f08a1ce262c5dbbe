/**
 * Decoding and validation of awareness states, from clients and from other peers. As in y-protocols, a state may be any
 * JSON value; invalid JSON is skipped. A state over a limit is reported without its text. An application with a large
 * avatar then loses cursor updates, but keeps its document, and its user stays visible.
 */
import { FrameReader, decodeText, invalidFrame } from "./frame-reader.ts";
import type { RelayConfig } from "./relay-limits.ts";

/** The JSON text of a removed state. */
export const GONE = "null";

export interface DecodedState {
  readonly clientId: number;
  readonly clock: number;
  /** JSON text; undefined if the state exceeds a limit. */
  readonly state: string | undefined;
}

/** Returns true if the text is already known to be a valid state of this client. */
export type KnowsState = (clientId: number, state: string) => boolean;

/** Returns true if the table would ignore any state of this client at this clock. */
export type IsEcho = (clientId: number, clock: number) => boolean;

/**
 * Decodes the body of an awareness message. Errors: YARROW_FRAME_INVALID.
 *
 * In a busy document, most of what clients send only echoes what they just received. Such states are skipped without
 * being read, and texts for which `knows` returns true are not parsed again.
 */
export function decodePresence(
  bytes: Uint8Array,
  config: RelayConfig,
  knows: KnowsState,
  isEcho?: IsEcho,
): DecodedState[] {
  const reader = new FrameReader(bytes);
  const count = reader.varUint();
  if (count > config.presenceStatesMax) throw invalidFrame(`${count} awareness states in one message`);
  const states: DecodedState[] = [];
  for (let index = 0; index < count; index++) {
    const clientId = reader.varUint();
    const clock = reader.varUint();
    if (clock > config.presenceClockMax || isEcho?.(clientId, clock) === true) {
      reader.skipVarBytes();
      continue;
    }
    const text = reader.varBytes();
    if (text.length > config.presenceStateBytesMax) {
      states.push({ clientId, clock, state: undefined });
      continue;
    }
    const state = decodeText(text);
    if (state === undefined) continue;
    const fault = knows(clientId, state) ? undefined : faultOfState(state, config);
    if (fault === "malformed") continue;
    states.push({ clientId, clock, state: fault === "too-deep" ? undefined : state.trim() === GONE ? GONE : state });
  }
  return states;
}

/** Validates a state's JSON text. Returns undefined if it is acceptable. */
export function faultOfState(state: string, config: RelayConfig): "too-deep" | "malformed" | undefined {
  if (state === GONE) return undefined;
  if (isDeeperThan(state, config.presenceDepthMax)) return "too-deep";
  try {
    JSON.parse(state);
    return undefined;
  } catch {
    return "malformed";
  }
}

/** Character codes of JSON's brackets, quote and escape. */
const QUOTE = 0x22;
const ESCAPE = 0x5c;
const OPEN_ARRAY = 0x5b;
const CLOSE_ARRAY = 0x5d;
const OPEN_OBJECT = 0x7b;
const CLOSE_OBJECT = 0x7d;

/** Whether brackets outside strings are nested more deeply than this. */
export function isDeeperThan(json: string, depth: number): boolean {
  // Most states have fewer brackets than that, and counting them is faster than reading each character.
  return countUpTo(json, "{", depth + 1) + countUpTo(json, "[", depth + 1) > depth && depthOf(json) > depth;
}

function countUpTo(text: string, character: string, max: number): number {
  let count = 0;
  for (let at = text.indexOf(character); at !== -1 && count < max; at = text.indexOf(character, at + 1)) count++;
  return count;
}

/** The deepest nesting of brackets outside strings. For valid JSON, this is the nesting depth of the value. */
function depthOf(json: string): number {
  let depth = 0;
  let deepest = 0;
  let inString = false;
  for (let at = 0; at < json.length; at++) {
    const code = json.charCodeAt(at);
    if (inString) {
      if (code === ESCAPE) at += 1;
      else if (code === QUOTE) inString = false;
    } else if (code === QUOTE) inString = true;
    else if (code === OPEN_OBJECT || code === OPEN_ARRAY) deepest = Math.max(deepest, (depth += 1));
    else if (code === CLOSE_OBJECT || code === CLOSE_ARRAY) depth -= 1;
  }
  return deepest;
}
