/** The compression of simulated links. zlib is deterministic, so runs can still be replayed. */
import { deflateRawSync, inflateRawSync } from "node:zlib";
import type { Compression } from "@yarrow/replica";

export const compression: Compression = {
  deflate: (bytes, dictionary) => deflateRawSync(bytes, { dictionary }),
  inflate(bytes, dictionary, maxOutputLength) {
    try {
      return inflateRawSync(bytes, { dictionary, maxOutputLength });
    } catch {
      return undefined;
    }
  },
};
