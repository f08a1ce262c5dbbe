/** What a session says before it has said what it has. */
import { describe, expect, it } from "vitest";
import * as Y from "yjs";
import { Desk, QUERY, awareness, step1, step2, update } from "./desk.ts";
import { Site, run } from "./site.ts";

function written(text: string, clientId = 7): Uint8Array {
  const document = new Y.Doc();
  document.clientID = clientId;
  document.getText("body").insert(0, text);
  return Y.encodeStateAsUpdate(document);
}

function textOf(desk: Desk): string {
  return desk.replica.document("note").getText("body").toString();
}

describe("a session that writes before its SyncStep1", () => {
  it("[REL3] has its edits applied in order when the SyncStep1 arrives, and is answered for its state vector", () => {
    const desk = new Desk();
    desk.open(1);
    const mine = new Y.Doc();
    const updates: Uint8Array[] = [];
    mine.on("update", (bytes: Uint8Array) => updates.push(bytes));
    mine.getText("body").insert(0, "a");
    mine.getText("body").insert(1, "b");
    for (const bytes of updates) expect(desk.frame(1, update(bytes)).all).toEqual([]);
    expect(desk.replica.lastBatch).toEqual([]);

    const heard = desk.frame(1, step1(Y.encodeStateVector(mine))).to(1);

    expect(desk.replica.lastBatch).toMatchObject([
      { type: "attach", stateVector: Y.encodeStateVector(mine) },
      { type: "edit", update: updates[0] },
      { type: "edit", update: updates[1] },
    ]);
    expect(textOf(desk)).toBe("ab");
    expect(heard.map(({ says }) => says)).toEqual(["step1", "step2", "update"]);
  });

  it("[REL3] has its edits applied after a second without a SyncStep1, and receives the document as usual", () => {
    const desk = new Desk();
    desk.join(2);
    desk.frame(2, update(written("there", 8)));
    desk.open(1);
    desk.frame(1, update(written("mine")));
    expect(desk.pass(999).all).toEqual([]);
    const effects = desk.pass(1);
    expect(effects.to(2).map(({ says }) => says)).toEqual(["update"]);
    expect(effects.to(1).map(({ says }) => says)).toEqual(["step1", "step2", "update"]);
    expect(textOf(desk)).toHaveLength("theremine".length);
    // From then on it is a session like any other.
    expect(desk.frame(2, update(written("more", 9))).to(1)).toHaveLength(1);
    expect(desk.frame(1, update(written("again", 10))).to(2)).toHaveLength(1);
  });

  it.each([
    ["an update", update(written("gone"))],
    ["a SyncStep2", step2(written("gone"))],
  ])("[REL3] and closes at once has %s stored, and leaves no other state", (_what, frame) => {
    for (const abnormal of [false, true]) {
      const desk = new Desk();
      const effects = desk.step(
        { type: "session-opened", session: 1, name: "note", address: "a" },
        { type: "session-frame", session: 1, bytes: frame },
        { type: "session-closed", session: 1, abnormal },
      );
      expect(textOf(desk)).toBe("gone");
      expect(desk.replica.lastBatch.map(({ type }) => type)).toEqual(["attach", "edit", "detach"]);
      expect(effects.to(1)).toEqual([]);
      expect(desk.relay.counts()).toMatchObject({ sessions: 0, documents: 0 });
      expect(desk.relay.nextDeadline()).toBe(Infinity);
    }
  });

  it("[REL3] and then sends an invalid frame still has its edits stored", () => {
    const desk = new Desk();
    desk.open(1);
    desk.frame(1, update(written("sound")));
    expect(desk.frame(1, new Uint8Array([0, 2, 5, 0])).closes).toMatchObject([{ session: 1, code: 4400 }]);
    expect(textOf(desk)).toBe("sound");
  });

  it("[REL3] has its edits applied at once when the shared buffer is full", () => {
    const desk = new Desk({ earlyBytesMax: 10_000 });
    desk.open(1);
    desk.open(2, "other");
    desk.frame(2, update(written("x".repeat(6_000))));
    expect(desk.replica.lastBatch).toEqual([]);
    desk.frame(1, update(written("y".repeat(6_000))));
    expect(textOf(desk)).toBe("y".repeat(6_000));
    // What is kept of the other is little enough again.
    desk.open(3, "third");
    desk.frame(3, update(written("z")));
    expect(desk.replica.lastBatch).toEqual([]);
  });

  it("[REL3] exchanges awareness although it never sends its state vector", () => {
    const desk = new Desk();
    desk.join(2);
    desk.frame(2, awareness([8, 1, '{"name":"Bob"}']));
    desk.open(1);
    desk.frame(1, QUERY);
    desk.frame(1, awareness([7, 0, '{"name":"bot"}']));
    expect(desk.relay.presenceOf("note")).toHaveLength(1);
    const effects = desk.pass(1_000);
    expect(effects.presence(2)).toEqual([[7, 0, '{"name":"bot"}']]);
    expect(effects.presence(1)).toContainEqual([8, 1, '{"name":"Bob"}']);
  });

  it("[REL3] leaves no state if it wrote nothing", () => {
    const desk = new Desk();
    desk.open(1);
    desk.frame(1, awareness([7, 1, "{}"]));
    desk.close(1);
    expect(desk.replica.batches.flat()).toEqual([]);
    expect(desk.relay.nextDeadline()).toBe(Infinity);
  });
});

describe("sessions that never send a state vector", () => {
  it.each([
    ["one", () => 1],
    ["several", (index: number) => index + 1],
  ])("can send updates out of order, from %s of them", (_how, sessionOf) => {
    const written = new Y.Doc();
    const frames: Uint8Array[] = [];
    written.on("update", (bytes: Uint8Array) => frames.push(update(bytes)));
    for (const letter of "order") written.getText("body").insert(written.getText("body").length, letter);
    const site = new Site(1, 1_000_000);
    const sessions = new Set(frames.map((_, index) => sessionOf(index)));
    for (const session of sessions) site.inbox.push({ type: "session-opened", session, name: "note", address: "a" });
    for (const [index, bytes] of frames.toReversed().entries()) {
      site.inbox.push({ type: "session-frame", session: sessionOf(index), bytes });
    }
    const now = run([site], 1_000_000, 2_000);
    const kept = new Y.Doc();
    for (const part of site.replica.read("note", now)?.parts ?? []) Y.applyUpdate(kept, part);
    expect(kept.getText("body").toString()).toBe("order");
  });
});

describe("a session of a deleted document that never sends a state vector", () => {
  let now = 1_000_000;

  function deletedNote(): { site: Site; old: Uint8Array } {
    const site = new Site(1, now);
    const old = written("dead");
    site.inbox.push(
      { type: "session-opened", session: 90, name: "note", address: "a" },
      { type: "session-frame", session: 90, bytes: update(old) },
      { type: "session-closed", session: 90, abnormal: false },
    );
    now = run([site], now, 100);
    expect(site.replica.read("note", now)?.parts).toHaveLength(1);
    site.inbox.push({ type: "delete", by: "peer", request: 1, name: "note" });
    now = run([site], now, 100);
    return { site, old };
  }

  it.each([
    ["when it stays", []],
    ["when it leaves", [{ type: "session-closed", session: 91, abnormal: false }]],
  ] as const)("[REL3, INC3] is rejected with deleted content, %s, and restores nothing", (_when, after) => {
    const { site, old } = deletedNote();
    site.inbox.push(
      { type: "session-opened", session: 91, name: "note", address: "b" },
      { type: "session-frame", session: 91, bytes: update(old) },
      ...after,
    );
    now = run([site], now, 2_000);
    expect(site.replica.read("note", now)?.parts).toEqual([]);
    if (after.length === 0) expect(site.closes).toEqual([{ session: 91, code: 4404 }]);
  });

  it.each([
    ["an update", update],
    ["a SyncStep2", step2],
  ])("[INC3] is rejected when %s builds on the deleted incarnation", (_what, frameOf) => {
    const { site, old } = deletedNote();
    const reader = new Y.Doc();
    Y.applyUpdate(reader, old);
    const known = Y.encodeStateVector(reader);
    reader.getText("body").insert(2, "!");
    site.inbox.push(
      { type: "session-opened", session: 91, name: "note", address: "b" },
      { type: "session-frame", session: 91, bytes: frameOf(Y.encodeStateAsUpdate(reader, known)) },
    );
    now = run([site], now, 2_000);
    expect(site.closes).toEqual([{ session: 91, code: 4404 }]);
    expect(site.replica.read("note", now)?.row.incarnation).toBe(2);
  });
});
