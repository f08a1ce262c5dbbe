/** Messages that save bytes on a slow or unreliable line. Each needs a feature bit in the receiver's hello. */
import type { Incarnation } from "./incarnation.ts";

export type TransferMessage = Deflated | Kept | Remainder;

/** A compressed `fragment`. */
export interface Deflated {
  readonly type: "deflated";
  readonly transfer: number;
  /** The uncompressed sizes of the whole message and of this fragment. */
  readonly total: number;
  readonly length: number;
  /** Raw DEFLATE (RFC 1951). The preset dictionary is the preceding 32 KiB of the same message. */
  readonly bytes: Uint8Array;
}

/** The beginning of an update that arrived before a connection dropped. */
export interface KeptUpdate {
  readonly name: string;
  readonly incarnation: Incarnation;
  /** The sizes of the whole update and of the kept bytes. */
  readonly total: number;
  readonly length: number;
  /** SHA-256 of the kept bytes. */
  readonly digest: Uint8Array;
}

/** Lists what the sender has kept from its earlier links to the receiver. Sent when a link opens. */
export interface Kept {
  readonly type: "kept";
  readonly updates: readonly KeptUpdate[];
}

/** Completes a {@link KeptUpdate}. */
export interface Remainder {
  readonly type: "remainder";
  readonly name: string;
  readonly incarnation: Incarnation;
  readonly fence: readonly number[];
  /** The number of kept bytes, which `bytes` follows. */
  readonly offset: number;
  readonly bytes: Uint8Array;
}
