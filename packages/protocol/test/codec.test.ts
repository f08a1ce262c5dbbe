import { describe, expect, it } from "vitest";
import type { Message } from "../src/index.ts";
import { decodeFrame, decodeMessage, encodeFrame, encodeMessage, fromHex, toHex } from "../src/index.ts";
import { GOLDEN } from "./golden.ts";
import { HELLO, SAMPLES } from "./samples.ts";

const TYPES = Object.keys(SAMPLES) as Message["type"][];

describe("message encoding", () => {
  it.each(TYPES)("%s encodes to its expected bytes and decodes from them", (type) => {
    expect(toHex(encodeMessage(SAMPLES[type]))).toBe(GOLDEN[type]);
    expect(decodeMessage(fromHex(GOLDEN[type]))).toEqual(SAMPLES[type]);
  });

  it.each(TYPES)("%s is decoded although a later release has appended a field", (type) => {
    const longer = fromHex(`${GOLDEN[type]}01ff`);
    expect(decodeMessage(longer)).toEqual(SAMPLES[type]);
    expect(decodeFrame(encodeFrame([longer, encodeMessage(SAMPLES.ping)]))).toEqual([SAMPLES[type], SAMPLES.ping]);
  });

  it.each(TYPES)("%s is rejected if it is truncated anywhere", (type) => {
    const whole = fromHex(GOLDEN[type]);
    for (let length = 0; length < whole.length; length++) {
      expect(() => decodeMessage(whole.slice(0, length)), `${length} bytes`).toThrow(
        expect.objectContaining({ code: "YARROW_FRAME_INVALID" }),
      );
    }
  });

  it("a hello carries its release after the required fields, and an invalid release is ignored", () => {
    const bytes = encodeMessage({ ...SAMPLES.hello, release: "0.2.0" });
    expect(toHex(bytes)).toBe(`${GOLDEN.hello}05302e322e30`);
    expect(decodeMessage(bytes)).toEqual({ ...SAMPLES.hello, release: "0.2.0" });
    for (const release of ["", "1\u001b[2J", "1".repeat(200)])
      expect(decodeMessage(encodeMessage({ ...SAMPLES.hello, release }))).toEqual(SAMPLES.hello);
  });

  it.each([
    [{ release: "0.2.0" }, "05302e322e30"],
    [{}, "00"],
  ])("a hello carries the sum of its revocations after the release: %o", (release, hex) => {
    const hello = { ...SAMPLES.hello, ...release, revocations: new Uint8Array(16).fill(0xab) };
    expect(toHex(encodeMessage(hello))).toBe(`${GOLDEN.hello}${hex}08${"ab".repeat(16)}`);
    expect(decodeMessage(encodeMessage(hello))).toEqual(hello);
  });

  it("a hello of an undecided writer has neither cluster nor role set", () => {
    const hello = { ...HELLO, clusterId: undefined, role: "writer", addresses: [] } as const;
    expect(decodeMessage(encodeMessage(hello))).toEqual(hello);
  });

  it("a hello with an unknown `wish` value is rejected", () => {
    const whole = encodeMessage(HELLO);
    whole[whole.length - 1] = 4;
    expect(() => decodeMessage(whole)).toThrow(/wish of value 4/);
  });

  it.each([
    ["from 0", "0001"],
    ["past the last number", "01ffffffffffffff0f"],
  ])("ordinals %s are refused", (_, range) => {
    const head = GOLDEN.gone.slice(0, -4);
    expect(() => decodeMessage(fromHex(head + range))).toThrow(
      expect.objectContaining({ code: "YARROW_FRAME_INVALID" }),
    );
  });
});

describe("frames", () => {
  it("unknown types between known ones are skipped", () => {
    const frame = encodeFrame([
      encodeMessage(SAMPLES.ping),
      Uint8Array.of(200, 1, 2, 3),
      Uint8Array.of(0),
      encodeMessage(SAMPLES.pong),
    ]);
    expect(decodeFrame(frame)).toEqual([SAMPLES.ping, SAMPLES.pong]);
    expect(decodeMessage(Uint8Array.of(201))).toBeUndefined();
  });

  it.each([
    ["nothing", ""],
    ["a length and no message", "05"],
    ["an empty message", "00"],
    ["a length beyond the frame", "030301"],
    ["a length not in shortest form", "82000301"],
    ["a length that never ends", "ffffffffffffffffff"],
    ["a second message cut off", "020301020400".slice(0, 8)],
  ])("%s is refused", (_, hex) => {
    expect(() => decodeFrame(fromHex(hex))).toThrow(expect.objectContaining({ code: "YARROW_FRAME_INVALID" }));
  });
});
