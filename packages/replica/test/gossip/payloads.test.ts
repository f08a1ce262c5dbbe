import { encodeMessage } from "@yarrow/protocol";
import { describe, expect, it } from "vitest";
import { createConfig } from "../../src/config.ts";
import { Payloads } from "../../src/gossip/payloads.ts";
import { Author } from "./puppet.ts";

describe("cached broadcasts", () => {
  const author = new Author();
  const broadcasts = Array.from({ length: 4 }, () => author.write());
  const encoded = broadcasts.map((broadcast) => encodeMessage(broadcast));
  const size = encoded[0]!.length;

  function filled(bytes: number) {
    const payloads = new Payloads(createConfig({ payloadsBytesMax: bytes }));
    encoded.forEach((one, i) => payloads.add(author.origin, i + 1, one, i));
    return payloads;
  }

  it("are returned unchanged, with the time in the cache added to their age", () => {
    expect(filled(10_000).get(author.origin, 2, 501)).toEqual({ ...broadcasts[1]!, ageMs: 500 });
  });

  it("are bounded by bytes, and the oldest are evicted first", () => {
    const exact = encoded.slice(1).reduce((sum, one) => sum + one.length, 0);
    const payloads = filled(exact);
    expect(payloads.bytes).toBe(exact);
    expect(payloads.get(author.origin, 1, 5)).toBeUndefined();
    expect(payloads.get(author.origin, 2, 5)).toBeDefined();
    expect(filled(exact + size).get(author.origin, 1, 5)).toBeDefined();
    expect(filled(0).bytes).toBe(0);
  });

  it("keep their bytes across blocks, and are evicted in the order of arrival from all origins", () => {
    const many = Array.from({ length: 600 }, (_, at) => ({
      ...broadcasts[0]!,
      origin: String(at % 3).repeat(16) as typeof author.origin,
      ordinal: 1 + Math.floor(at / 3),
      segments: [{ principal: "", update: new Uint8Array(1 + ((37 * at) % 1_500)).fill(at) }],
    }));
    const payloads = new Payloads(createConfig({ payloadsMs: 299 }));
    for (const [at, one] of many.entries()) {
      payloads.add(one.origin, one.ordinal, encodeMessage(one), at);
      payloads.add(one.origin, one.ordinal, encoded[0]!, at);
    }
    const found = many.map(({ origin, ordinal }) => payloads.get(origin, ordinal, 599)?.segments);
    expect(found).toEqual(many.map(({ segments }, at) => (at < 300 ? undefined : segments)));
    expect(payloads.bytes).toBe(many.slice(300).reduce((sum, one) => sum + encodeMessage(one).length, 0));
  });

  it("are kept again after all have expired", () => {
    const payloads = filled(10_000);
    payloads.wake(60_000);
    payloads.add(author.origin, 2, encoded[1]!, 60_000);
    expect(payloads.get(author.origin, 2, 60_000)).toEqual(broadcasts[1]);
    payloads.wake(120_000);
    expect(payloads.bytes).toBe(0);
  });

  it("expire even if no further broadcast arrives", () => {
    const payloads = filled(10_000);
    expect(payloads.get(author.origin, 4, 30_003)).toBeDefined();
    expect(payloads.get(author.origin, 4, 30_004)).toBeUndefined();
    expect(payloads.nextDeadline()).toBe(30_000);
    payloads.wake(30_000);
    expect(payloads.bytes).toBeGreaterThan(0);
    payloads.wake(60_000);
    expect(payloads.bytes).toBe(0);
    expect(payloads.nextDeadline()).toBe(Number.POSITIVE_INFINITY);
  });
});
