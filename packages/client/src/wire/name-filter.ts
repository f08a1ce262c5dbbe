/** A Bloom filter of names. With it, a peer can keep a poll waiting while only other names change. */
import { fromBase64, toBase64 } from "./base64.ts";
import { NAME_FILTER_BYTES_MAX, NAME_FILTER_BYTES_PER_NAME } from "./collection-limits.ts";

/** Undefined if there are so many names that the filter would exclude few others. */
export function encodeNameFilter(names: readonly string[]): string | undefined {
  if (names.length > 4 * NAME_FILTER_BYTES_MAX) return undefined;
  const bytes = new Uint8Array(Math.min(NAME_FILTER_BYTES_PER_NAME * names.length + 3, NAME_FILTER_BYTES_MAX));
  for (const probe of names.flatMap(probesOf)) {
    const bit = probe % (8 * bytes.length);
    bytes[bit >> 3]! |= 1 << (bit & 7);
  }
  return toBase64(bytes);
}

/** FNV-1a, mixed again for each bit. It is part of the protocol, so it must never change. */
export function probesOf(name: string): number[] {
  let hash = 0x811c9dc5;
  for (let at = 0; at < name.length; at++) hash = Math.imul(hash ^ name.charCodeAt(at), 0x01000193);
  return [0, 1, 2].map(() => (hash = Math.imul(hash ^ (hash >>> 15), 0x85ebca6b)) >>> 8);
}

/** A decoded filter. It has each encoded name, and a few others. A missing one has all names. */
export class NameFilter {
  readonly bytes: Uint8Array;

  constructor(filter: string | undefined) {
    this.bytes = filter ? fromBase64(filter) : Uint8Array.of(0xff);
  }

  has(name: string): boolean {
    return this.passes(probesOf(name));
  }

  /** Like `has`, for a name that is tested against many filters. */
  passes(probes: readonly number[]): boolean {
    const { bytes } = this;
    for (const probe of probes) {
      const bit = probe % (8 * bytes.length);
      if ((bytes[bit >> 3]! & (1 << (bit & 7))) === 0) return false;
    }
    return true;
  }
}
