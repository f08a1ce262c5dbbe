import { expect, test } from "vitest";
import * as Y from "yjs";
import { LONG, seeds } from "@yarrow/testing/rounds";
import { contentDigest } from "../../src/document/values/content-digest.ts";
import { convertFromV2, isEncodingV2 } from "../../src/document/encoding/encoding-v2.ts";
import { scanUpdate } from "../../src/document/encoding/scan-update.ts";
import { createRandom, randomSession } from "./random-edits.ts";

/** Writes a key once, and then its number: Yjs reads that, and does not write it. */
class KeysOnce extends Y.UpdateEncoderV2 {
  override writeKey(key: string): void {
    const number = this.keyClock;
    super.writeKey(key);
    if (this.keyClock > number) this.keyMap.set(key, number);
  }
}

test("V2 updates are distinguished from V1, and converted to V1 with the same content", () => {
  for (const seed of seeds(25)) {
    for (const doc of randomSession(createRandom(seed), 3, 40).docs) {
      const [v1, v2] = [Y.encodeStateAsUpdate(doc), Y.encodeStateAsUpdateV2(doc)];
      expect([isEncodingV2(v1), isEncodingV2(v2)], `seed ${seed}`).toEqual([false, true]);
      const converted = convertFromV2(v2);
      expect(converted, `seed ${seed}`).toEqual(Y.convertUpdateFormatV2ToV1(v2));
      expect(contentDigest([converted], new Uint8Array()), `seed ${seed}`).toBe(contentDigest([v1], new Uint8Array()));
      expect(() => scanUpdate(v2)).toThrow(/encoding V2/);
    }
  }
});

test("bytes that only begin like a V2 update are not reported as V2", () => {
  const nothing = Y.encodeStateAsUpdateV2(new Y.Doc());
  expect(isEncodingV2(nothing)).toBe(true);
  const others = [[], [0], [0, 0], Array(13).fill(0), [...nothing.slice(0, -2)], [1, ...nothing.slice(1)]];
  for (const bytes of others) expect(isEncodingV2(Uint8Array.from(bytes as number[])), bytes.join()).toBe(false);
});

// The other way to say much, by millions of structs, is refused in the test of imports (API37).
test("a few bytes that expand beyond the document limit by repeating a key are rejected", LONG, () => {
  const doc = new Y.Doc();
  const key = "k".repeat(1024 * 1024);
  for (let index = 0; index < 40; index++) doc.getText("t").insert(index, "x", { [key]: index });
  const keys = Y.diffUpdateV2(Y.encodeStateAsUpdate(doc), Uint8Array.of(0), Y.UpdateDecoderV1, KeysOnce);
  expect(keys.length).toBeLessThan(2 * key.length);
  expect(() => convertFromV2(keys)).toThrow(expect.objectContaining({ code: "YARROW_UPDATE_TOO_LARGE" }));
});
