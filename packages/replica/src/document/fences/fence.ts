/**
 * Encodes a document's fence: the ids of the clients that wrote to earlier, deleted incarnations. A fence only grows.
 *
 * Ids are in ascending order, each as a variable-length difference from the previous id (or from 0). An empty fence has
 * no bytes.
 */
import * as encoding from "lib0/encoding";
import { FENCE_IDS_MAX, encodeWith } from "@yarrow/protocol";
import { ByteReader } from "../encoding/byte-reader.ts";
import { digestFence, type FingerprintKey } from "../lattice/fingerprint.ts";
import { CLIENT_ID_MAX } from "../encoding/update-limits.ts";

export function encodeFence(fence: ReadonlySet<number>): Uint8Array {
  return encodeWith((encoder) => {
    let previous = 0;
    for (const client of new Float64Array([...fence]).sort()) {
      encoding.writeVarUint(encoder, client - previous);
      previous = client;
    }
  });
}

/** Throws YARROW_FRAME_INVALID for anything that `encodeFence` does not write, or more than `FENCE_IDS_MAX` ids. */
export function decodeFence(bytes: Uint8Array): Set<number> {
  const reader = new ByteReader(bytes, "YARROW_FRAME_INVALID");
  const fence = new Set<number>();
  let previous = 0;
  while (reader.remaining() > 0) {
    const step = reader.readVarUint();
    if (step === 0 && fence.size > 0) reader.fail("fenced id given twice");
    previous += step;
    if (previous > CLIENT_ID_MAX) reader.fail("client id too large");
    fence.add(previous);
    if (fence.size > FENCE_IDS_MAX) reader.fail(`more than ${FENCE_IDS_MAX} fenced ids`);
  }
  return fence;
}

/** A 16-byte digest that does not depend on order. All zeros for the empty set. */
export function fenceDigest(key: FingerprintKey, fence: ReadonlySet<number>): Uint8Array {
  return digestFence(key, fence);
}
