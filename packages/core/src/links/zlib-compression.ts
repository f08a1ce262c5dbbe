/** The compression of peer links. It runs in the event loop, on at most one fragment of 256 KiB at a time. */
import { deflateRawSync, inflateRawSync } from "node:zlib";
import type { Compression } from "@yarrow/replica";

export const zlibCompression: Compression = {
  deflate: (bytes, dictionary) => deflateRawSync(bytes, { dictionary }),
  inflate(bytes, dictionary, bytesMax) {
    try {
      return inflateRawSync(bytes, { dictionary, maxOutputLength: bytesMax });
    } catch {
      return undefined;
    }
  },
};
