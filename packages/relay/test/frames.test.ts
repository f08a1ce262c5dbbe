/** What a client may say, byte by byte, and how the relay's own frames look. */
import { lehmer } from "@yarrow/testing/random";
import { describe, expect, it } from "vitest";
import { closeReason } from "../src/close-code.ts";
import { buildBinaryFrame } from "../src/websocket-frame.ts";
import { Desk, awareness, step1, update } from "./desk.ts";

function hex(text: string): Uint8Array {
  return Uint8Array.from(text.replaceAll(" ", "").match(/../g) ?? [], (pair) => Number.parseInt(pair, 16));
}

/** An update cut short. */
const BROKEN = hex("00 02 05 00");

function join(...parts: readonly Uint8Array[]): Uint8Array {
  return Uint8Array.from(parts.flatMap((part) => [...part]));
}

const DEEP = `${'{"a":'.repeat(65)}1${"}".repeat(65)}`;
const DEEPEST_ALLOWED = `${'{"a":'.repeat(64)}1${"}".repeat(64)}`;

describe("hostile frames", () => {
  const table: readonly (readonly [string, Uint8Array])[] = [
    ["a SyncStep1 cut short", hex("00 00 02 00")],
    ["an update cut short", hex("00 02 05 00 00")],
    ["a length not in its shortest form", hex("00 02 82 00 00 00")],
    ["a length of 2^53", hex("00 02 80 80 80 80 80 80 80 10")],
    ["a length that never ends", hex("00 02 ff ff ff ff ff ff ff ff ff ff 01")],
    ["more messages than a frame may hold", new Uint8Array(257).fill(3)],
  ];

  it.each(table)("[REL15] %s closes the session with 4400 and has no other effect", (_what, bytes) => {
    const desk = new Desk();
    desk.join(1);
    desk.join(2);
    const effects = desk.frame(1, bytes);
    expect(effects.closes).toEqual([{ session: 1, code: 4400, reason: expect.stringMatching(/./) }]);
    expect(effects.to(2)).toEqual([]);
    expect(desk.replica.lastBatch).toEqual([{ type: "detach", subscriber: 1 }]);
    expect(desk.relay.sessions()).toBe(1);
  });

  it("[REL15] a bad frame of a session that has not attached needs no detach", () => {
    const desk = new Desk();
    desk.open(1);
    expect(desk.frame(1, BROKEN).closes).toMatchObject([{ session: 1, code: 4400 }]);
    expect(desk.replica.lastBatch).toEqual([]);
  });

  it("[REL15] frames after a bad frame in the same batch are ignored", () => {
    const desk = new Desk();
    desk.join(1);
    const effects = desk.step(
      { type: "session-frame", session: 1, bytes: BROKEN },
      { type: "session-frame", session: 1, bytes: update(hex("00 00")) },
      { type: "session-congested", session: 1 },
      { type: "session-closed", session: 1, abnormal: false },
    );
    expect(effects.closes).toHaveLength(1);
    expect(desk.replica.lastBatch).toEqual([{ type: "detach", subscriber: 1 }]);
  });

  it("several messages in one frame are processed in order", () => {
    const desk = new Desk();
    desk.open(1);
    desk.frame(1, join(step1(), update(hex("00 00")), awareness([7, 1, "{}"])));
    expect(desk.replica.lastBatch.map(({ type }) => type)).toEqual(["attach", "edit"]);
    expect(desk.relay.presenceOf("note")).toEqual([{ clientId: 7, clock: 1, state: "{}" }]);
  });

  it.each([
    ["no bytes", hex("")],
    ["an auth message", hex("02 00 03 61 62 63")],
    ["an auth message that is none", hex("02 ff ff")],
    ["the type of an application", hex("65 02 7b 7d")],
    ["a type of more than one byte", hex("e9 07 02 7b 7d")],
    ["text sent as bytes", new TextEncoder().encode('{"type":"ping"}')],
    ["a type that never ends", hex("ff ff ff ff ff ff ff ff ff ff ff ff")],
    ["a type that is one of ours in a longer form", hex("80 00 02 02 00 00")],
    ["a sync message without a kind", hex("00")],
    ["a SyncStep1 without its length", hex("00 00")],
    ["an update without its length", hex("00 02")],
    ["a kind of sync message that there is not", hex("00 03 00")],
    ["a kind of sync message in a longer form", hex("00 82 00 02 00 00")],
  ])("[REL17] %s is ignored, and the session stays open", (_what, bytes) => {
    const desk = new Desk();
    desk.open(1);
    expect(desk.frame(1, bytes).all).toEqual([]);
    expect(desk.pass(2_000).all).toEqual([]);
    expect(desk.frame(1, step1()).to(1)).toHaveLength(2);
    expect(desk.frame(1, bytes).all).toEqual([]);
    expect(desk.frame(1, update(hex("00 00"))).to(1)).toHaveLength(1);
  });

  it.each([
    ["no body", hex("01")],
    ["no count", hex("01 00")],
    ["fewer states than its count", hex("01 01 01")],
    ["a count beyond the limit", hex("01 02 81 08")],
    ["a state cut short", hex("01 05 01 07 01 05 7b")],
  ])("[REL18] awareness with %s is ignored, and the session stays open", (_what, bytes) => {
    const desk = new Desk();
    desk.join(1);
    expect(desk.frame(1, bytes).all).toEqual([]);
    expect(desk.frame(1, awareness([7, 1, "{}"])).presence(1)).toEqual([[7, 1, "{}"]]);
  });

  it("[REL17] an empty payload counts as an empty state vector or an empty update", () => {
    const desk = new Desk();
    desk.open(1);
    expect(
      desk
        .frame(1, hex("00 00 00"))
        .to(1)
        .map(({ says }) => says),
    ).toEqual(["step1", "step2"]);
    expect(desk.replica.lastBatch).toMatchObject([{ type: "attach", stateVector: hex("00") }]);
    for (const empty of ["00 01 00", "00 02 00"]) expect(desk.frame(1, hex(empty)).closes).toEqual([]);
    expect(desk.frame(1, update(hex("00 00"))).to(1)).toHaveLength(1);
  });

  it.each([
    ["an application's own", hex("65 01 02 03")],
    ["zeros of a buffer that was too long", new Uint8Array(100)],
    ["a message cut short", hex("00 02 05 00")],
  ])("[REL17] trailing bytes after a valid message, %s, are ignored", (_what, tail) => {
    const desk = new Desk();
    desk.join(1);
    expect(desk.frame(1, join(update(hex("00 00")), tail)).to(1)).toEqual([{ says: "update", bytes: hex("00 00") }]);
    expect(desk.frame(1, join(awareness([7, 1, "{}"]), tail)).presence(1)).toEqual([[7, 1, "{}"]]);
  });

  it.each(["1", "0", "true", '""', '"typing"', "[]", "[1,{}]", "{}", ' { "a" : "\\ud800" } ', '{"a":1e999,"a":2}'])(
    "[REL18] an awareness state may be %s, as stock clients allow",
    (state) => {
      const desk = new Desk();
      desk.join(1);
      expect(desk.frame(1, awareness([7, 1, state])).presence(1)).toEqual([[7, 1, state]]);
    },
  );

  it.each([
    ["not UTF-8", hex("01 06 01 07 01 02 22 ff")],
    ["not JSON", awareness([7, 1, "{"])],
    ["of no characters", awareness([7, 1, ""])],
    ["at a clock that no client comes to", awareness([7, 2 ** 31 + 1, "{}"])],
  ])("[REL18] an awareness state %s is left out", (_what, bytes) => {
    const desk = new Desk();
    desk.join(1);
    expect(desk.frame(1, bytes).all).toEqual([]);
    expect(desk.frame(1, awareness([7, 1, "{}"])).presence(1)).toEqual([[7, 1, "{}"]]);
  });

  it("[REL18] an awareness state at the depth limit is accepted, and brackets in strings do not count", () => {
    const desk = new Desk();
    desk.join(1);
    const states = [DEEPEST_ALLOWED, `{"a":"${"[".repeat(99)}\\""}`];
    for (const [index, state] of states.entries()) {
      expect(desk.frame(1, awareness([index, 1, state])).presence(1)).toEqual([[index, 1, state]]);
    }
    expect(desk.frame(1, awareness([7, 1, DEEP])).presence(1)).toEqual([[7, 1, "{}"]]);
    const mixed = `${'{"a":['.repeat(32)}{}${"]}".repeat(32)}`;
    expect(desk.frame(1, awareness([7, 2, mixed])).presence(1)).toEqual([[7, 2, "{}"]]);
  });

  it("[REL15] random bytes never do more than close their session", () => {
    const random = lehmer(42).integer;
    const desk = new Desk();
    desk.join(1_000);
    let closed = 0;
    for (let session = 1; session <= 500; session++) {
      desk.join(session, "note", `${session}`);
      const bytes = Uint8Array.from({ length: random() % 40 }, () => random() % (session % 2 ? 256 : 6));
      if (session % 4 > 0) bytes.set([session % 5 === 0 ? 1 : 0, session % 3].slice(0, bytes.length));
      const effects = desk.frame(session, bytes);
      closed += effects.closes.length;
      expect(effects.closes.every((close) => close.session === session)).toBe(true);
      desk.close(session);
    }
    // Both outcomes were met.
    expect(closed).toBeGreaterThan(100);
    expect(closed).toBeLessThan(500);
    expect(desk.relay.sessions()).toBe(1);
  });
});

describe("outgoing frames", () => {
  it.each([
    [0, "8200"],
    [1, "8201"],
    [125, "827d"],
    [126, "827e007e"],
    [65_535, "827effff"],
    [65_536, "827f0000000000010000"],
    [16_909_060, "827f0000000001020304"],
  ])("a payload of %i bytes gets the header that RFC 6455 specifies", (bytes, header) => {
    const payload = new Uint8Array(bytes).fill(0xab);
    const half = bytes >> 1;
    const frame = buildBinaryFrame(payload.subarray(0, half), payload.subarray(half));
    const headerBytes = header.length / 2;
    expect(Array.from(frame.subarray(0, headerBytes), (byte) => byte.toString(16).padStart(2, "0")).join("")).toBe(
      header,
    );
    expect(frame.length).toBe(headerBytes + bytes);
    expect(frame.subarray(headerBytes).every((byte) => byte === 0xab)).toBe(true);
  });

  it("a close reason is cut to 123 bytes, in whole characters", () => {
    expect(closeReason("short")).toBe("short");
    expect(closeReason("é".repeat(100))).toBe("é".repeat(61));
    expect(closeReason("a😀".repeat(50))).toBe(`${"a😀".repeat(24)}a`);
    expect(closeReason("\ud800!")).toBe("\ufffd!");
  });
});
