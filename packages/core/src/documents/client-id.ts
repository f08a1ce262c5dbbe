/** Generates Yjs client ids. */
import { randomBytes } from "node:crypto";

/**
 * Returns 52 random bits, because Yjs would treat two writers with the same id as one. Yjs can encode 53, but the upper
 * half is left to seeds, so that an import can tell whether two documents share a writer or only a template.
 */
export function randomClientId(): number {
  const bytes = randomBytes(7);
  return bytes.readUIntBE(1, 6) + (bytes.readUInt8(0) % 16) * 2 ** 48;
}
