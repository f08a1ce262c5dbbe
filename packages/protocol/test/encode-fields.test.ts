import * as encoding from "lib0/encoding";
import { expect, it } from "vitest";
import { blob, text } from "../src/encode-fields.ts";
import { encodeWith } from "../src/encode-with.ts";

const LENGTHS = [0, 1, 127, 128, 250, 2_040, 4_087, 4_088, 4_095, 4_096, 50_000];

it.each(["", "\u007f", "\u0080", "é", "\u0100", "語", "😀", "\ud800"])(
  "writes the same bytes as lib0 for large and small fields, with text that ends in %j",
  (last) => {
    for (const [textLength, blobLength] of LENGTHS.flatMap((one) => LENGTHS.map((other) => [one, other]))) {
      const value = "a".repeat(textLength) + last;
      const bytes = Buffer.alloc(blobLength + 3, "0123456").subarray(3);
      const fields = (writeText: typeof text, writeBlob: typeof blob) => (encoder: encoding.Encoder) => {
        for (let round = 0; round < 2; round++) {
          writeText(encoder, value);
          writeBlob(encoder, bytes);
        }
      };
      const expected = encoding.encode(fields(encoding.writeVarString, encoding.writeVarUint8Array));
      expect(Buffer.compare(encodeWith(fields(text, blob)), expected), `${textLength}, ${blobLength}`).toBe(0);
    }
  },
);
