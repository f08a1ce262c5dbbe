/** Helpers shared by client and peer WebSockets. */

/** Shortens a close reason to the 123 bytes that fit into a close frame. */
export function truncateReason(reason: string): string {
  let text = reason;
  while (Buffer.byteLength(text) > 123) text = text.slice(0, -1);
  return text;
}
