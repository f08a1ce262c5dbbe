/** How states that are too large for one entry travel between peers. */
import { PRESENCE_STATES_MAX, PRESENCE_STATE_BYTES_MAX, decodeMessage, encodeMessage } from "@yarrow/protocol";
import type { PresenceState, ProcessId } from "@yarrow/protocol";
import { describe, expect, it } from "vitest";
import { fromMessage, toMessages } from "../src/presence-between-peers.ts";
import { awareness } from "./desk.ts";
import { ADA, BOB, OTHER_PEER, deskWithAda, thereAre, told } from "./presence-scene.ts";

/** What a peer sends passes its own codec, whose bounds are those of every release. */
function overTheWire(states: readonly PresenceState[]): readonly PresenceState[] {
  const message = {
    type: "presence",
    origin: "00000000000000aa" as ProcessId,
    sequence: 1,
    name: "n",
    states,
  } as const;
  const decoded = decodeMessage(encodeMessage(message));
  if (decoded?.type !== "presence") throw new Error("another message");
  return decoded.states;
}

/** What the release before shows of a message: whole JSON objects of at most 4 KiB. */
function shownBefore(states: readonly PresenceState[]): PresenceState[] {
  return states.filter(({ state }) => {
    try {
      const value: unknown = JSON.parse(state);
      return state.length <= 4_096 && typeof value === "object" && !Array.isArray(value);
    } catch {
      return false;
    }
  });
}

describe("a large state between peers", () => {
  it.each([
    ["of plain text", "x".repeat(60_000)],
    ["of characters of three bytes", "字".repeat(20_000)],
    ["of characters of two units", `a${"😀".repeat(15_000)}`],
    ["that is an array", undefined],
  ])("%s arrives whole, behind the last state that fitted", (_what, text) => {
    const state = text === undefined ? "[1,2]" : JSON.stringify({ text });
    const before = { clientId: 1, clock: 9, state: '{"name":"Ada"}', brief: '{"name":"Ada"}' };
    const large = { clientId: 2, clock: 5, state, brief: '{"name":"Bob"}' };
    const after = { clientId: 3, clock: 1, state: "null", brief: "null" };
    const [message = [], ...others] = toMessages([before, large, after]);
    expect(others).toEqual([]);
    const arrived = overTheWire(message);
    expect(fromMessage(arrived)).toEqual([before, large, after]);
    expect(shownBefore(arrived)).toEqual([
      { clientId: 1, clock: 9, state: '{"name":"Ada"}' },
      { clientId: 2, clock: 5, state: '{"name":"Bob"}' },
      { clientId: 3, clock: 1, state: "null" },
    ]);
  });

  it("several large states are split over messages, and none is truncated", () => {
    const state = JSON.stringify({ text: "x".repeat(60_000) });
    const states = Array.from({ length: 50 }, (_, clientId) => ({ clientId, clock: 1, state, brief: "{}" }));
    const messages = toMessages(states);
    expect(messages.length).toBeGreaterThan(5);
    for (const message of messages) expect(message.length).toBeLessThanOrEqual(PRESENCE_STATES_MAX);
    expect(messages.flatMap((message) => fromMessage(overTheWire(message)))).toEqual(states);
  });

  it("drops orphaned fragments, and falls back to the short state if there are too many", () => {
    const desk = deskWithAda();
    const piece = `+${"x".repeat(PRESENCE_STATE_BYTES_MAX - 1)}`;
    desk.replica.script(
      told(OTHER_PEER, [BOB, 1, "+{}"], [20, 1, "{}"], [21, 1, "+{}"], [20, 1, "+{}"]),
      told(OTHER_PEER, [BOB, 3, '{"a":1}'], ...Array.from({ length: 20 }, () => [BOB, 3, piece] as const)),
      told(OTHER_PEER, [22, 1, '{"a":1}'], [22, 1, '+{"a":'], [22, 1, "+1"]),
    );
    expect(desk.step().presence(1)).toEqual([
      [20, 1, "{}"],
      [BOB, 3, '{"a":1}'],
      [22, 1, '{"a":1}'],
    ]);
  });

  it("is sent together with the last short state", () => {
    const desk = deskWithAda();
    const large = JSON.stringify({ selected: "x".repeat(10_000) });
    desk.frame(1, awareness([ADA, 6, large]));
    const told = desk.replica.lastBatch.flatMap((event) => (event.type === "announce-presence" ? event.states : []));
    expect(told[0]).toEqual({ clientId: ADA, clock: 6, state: '{"name":"Ada"}' });
    expect(fromMessage(told)).toMatchObject([{ clientId: ADA, clock: 6, state: large }]);
    expect(thereAre(desk)).toEqual([[ADA, 6, large]]);
  });
});
