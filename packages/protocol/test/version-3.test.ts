import { digest as sha256 } from "lib0/hash/sha256";
import { encodeUtf8 } from "lib0/string";
import { describe, expect, it } from "vitest";
import { decodeMessage, encodeMessage, fromHex, toHex } from "../src/index.ts";
import { TYPE_CODES } from "../src/decode-body.ts";
import { GOLDEN_3 } from "./golden-version-3.ts";

/** Said only to peers of versions that nobody has any more. */
const UNSAID = { addresses: 5 };
const codeOf = (type: string): number => ({ ...TYPE_CODES, ...UNSAID })[type as keyof typeof TYPE_CODES];
const TYPES = Object.keys(GOLDEN_3).sort((a, b) => codeOf(a) - codeOf(b));

describe("the previous protocol version", () => {
  it("matches its pinned hash, and none of its numbers have changed", () => {
    const golden = TYPES.map((type) => GOLDEN_3[type]).join("\n");
    expect(toHex(sha256(encodeUtf8(golden)).subarray(0, 8))).toBe("e8b00543e30b6b4c");
    expect(TYPES.map(codeOf)).toEqual(TYPES.map((_, i) => i + 1));
  });

  it.each(TYPES.filter((type) => !(type in UNSAID)))(
    "%s decodes unchanged, and its encoding still begins with the same bytes",
    (type) => {
      const golden = GOLDEN_3[type]!;
      const message = decodeMessage(fromHex(golden));
      expect(message?.type).toBe(type);
      // Whoever reads as version 3 did finds all it knows, and ignores the rest.
      expect(toHex(encodeMessage(message!)).slice(0, golden.length)).toBe(golden);
    },
  );
});
