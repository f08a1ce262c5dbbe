/** Formats a peer's id with its name. */
import { printable } from "./paint.ts";

/** The name is null if the peer has told none, and undefined if the peer is unknown. */
export function withName(peerId: string, name: string | null | undefined): string {
  return printable(name ? `${peerId} (${name})` : peerId);
}
