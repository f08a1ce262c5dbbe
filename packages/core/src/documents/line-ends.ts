/**
 * Converts CRLF to LF in text that is written to a document. Code editors count a line end as one character and Yjs
 * counts CRLF as two, so each would shift the user's later typing by one.
 */

/** If the stored text already has CRLF, its editor evidently uses that, and `written` is returned unchanged. */
export function withLineEndsOf(stored: string, written: string): string {
  if (!written.includes("\r\n") || stored.includes("\r\n")) return written;
  return written.replaceAll(/(?<!\r)\r+\n/g, "\n");
}
