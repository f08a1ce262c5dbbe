import { expect, it } from "vitest";
import { raw } from "../src/encode-fields.ts";
import { encodeWith } from "../src/encode-with.ts";

it.each([0, 1, 2_047, 2_048, 2_049, 10_000])("nested and later encodings leave two runs of %i bytes intact", (size) => {
  const run = (value) => new Uint8Array(size).fill(value);
  const encoded = (value) => encodeWith((encoder) => raw(encoder, run(value)));
  const both = encodeWith((encoder) => {
    raw(encoder, run(1));
    raw(encoder, encoded(2));
  });
  encoded(3);
  expect([...both]).toEqual([...run(1), ...run(2)]);
});
