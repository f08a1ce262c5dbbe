/**
 * Encodes Hocuspocus stateless messages for delivery to other peers.
 *
 * They travel inside `presence` messages, which already have the right properties: they are routed towards peers that
 * have the document open, deduplicated, never stored, and dropped on a congested link. The text is split into entries
 * that are not valid JSON. No client therefore takes one for an awareness state.
 */
import type { PresenceState } from "@yarrow/protocol";
import { splitIntoPieces } from "./presence-between-peers.ts";

/** Starts each entry. No JSON text, and no piece of an awareness state, starts with it. */
const MARKER = "!";

export function encodeStateless(payload: string): PresenceState[] {
  const pieces = payload === "" ? [""] : splitIntoPieces(payload);
  return pieces.map((piece) => ({ clientId: 0, clock: 0, state: MARKER + piece }));
}

/** Returns undefined if the entries are awareness states. */
export function decodeStateless(entries: readonly PresenceState[]): string | undefined {
  if (entries.length === 0 || !entries.every(({ state }) => state.startsWith(MARKER))) return undefined;
  return entries.map(({ state }) => state.slice(MARKER.length)).join("");
}
