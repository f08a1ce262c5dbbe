/** People who were apart for a moment see each other again. */
import { describe, expect, it } from "vitest";
import * as Y from "yjs";
import { Desk, awareness, step1, step2 } from "./desk.ts";
import { ADA, BOB, CAROL, HERE, MOVED, OTHER_PEER, announced, deskWithAda, thereAre, told } from "./presence-scene.ts";

/** The state vector of somebody who has something of the document. */
const SOMETHING = Y.encodeStateVector(new Map([[99, 3]]));

describe("a state whose old connection has not ended", () => {
  /** Session 1 is Ada's old one, 2 is watching, and 3 is new. */
  function deskWithNewSession(oldUser, newUser) {
    const desk = new Desk();
    desk.join(1, "note", undefined, { principal: oldUser, access: "write" });
    desk.join(2);
    desk.frame(1, awareness([ADA, 5, HERE]));
    desk.join(3, "note", undefined, { principal: newUser, access: "write" });
    return desk;
  }

  it.each(["ada", ""])("[REL52] moves to the new session of its user (%j)", (user) => {
    const desk = deskWithNewSession(user, user);
    const prompts = desk.frame(3, awareness([ADA, 5, HERE])).presence(3);
    expect(prompts).toEqual([[ADA, 6, HERE]]);
    desk.frame(3, awareness(...prompts));
    desk.close(1, true);
    expect(desk.pass(5_000).presence(2)).toEqual([]);
    expect(desk.close(3).presence(2)).toEqual([[ADA, 6, "null"]]);
  });

  it.each([
    { sender: "another user", user: "bob", before: [] },
    { sender: "a tab that echoes it", user: "ada", before: [step2(Y.encodeStateAsUpdate(new Y.Doc()))] },
  ])("[REL52] does not move to $sender", ({ user, before }) => {
    const desk = deskWithNewSession("ada", user);
    for (const frame of before) desk.frame(3, frame);
    expect(desk.frame(3, awareness([ADA, 5, HERE])).presence(3)).toEqual([]);
    desk.close(3);
    expect(thereAre(desk)).toEqual([[ADA, 5, HERE]]);
  });
});

describe("a tab that reconnects", () => {
  it("with the clock of a removed state is sent its next clock, and other sessions are not", () => {
    const desk = deskWithAda();
    desk.close(1);
    desk.join(3);
    const effects = desk.frame(3, awareness([ADA, 5, HERE]));
    expect(effects.presence(3)).toEqual([[ADA, 6, HERE]]);
    expect(effects.presence(2)).toEqual([]);
    // A stock provider answers with the next clock.
    expect(desk.frame(3, awareness([ADA, 6, HERE])).presence(2)).toEqual([[ADA, 6, HERE]]);
  });

  it("with a new provider, whose clock restarts, is sent the known clock", () => {
    const desk = deskWithAda();
    desk.close(1, true);
    desk.join(3);
    expect(desk.frame(3, awareness([ADA, 0, HERE])).presence(3)).toEqual([[ADA, 5, "null"]]);
  });

  it("from another peer that still announces it is sent its next clock", () => {
    const desk = new Desk();
    desk.join(2);
    desk.replica.script(told(OTHER_PEER, [ADA, 5, HERE]));
    desk.step();
    desk.join(1);
    expect(desk.frame(1, awareness([ADA, 5, HERE])).presence(1)).toEqual([[ADA, 6, HERE]]);
  });

  it("with document content, to a peer that has no clock for it, is sent its next clock", () => {
    const desk = new Desk();
    desk.open(1);
    desk.frame(1, step1(SOMETHING));
    expect(desk.frame(1, awareness([ADA, 5, HERE])).presence(1)).toEqual([
      [ADA, 6, HERE],
      [ADA, 5, HERE],
    ]);
  });

  it("with a state that is too large to repeat is sent a removal, which also advances its clock", () => {
    const desk = new Desk({ presenceStateBytesMax: 20 });
    desk.join(1);
    desk.frame(1, awareness([ADA, 5, HERE]));
    desk.frame(1, awareness([ADA, 6, JSON.stringify({ name: "Ada".repeat(20) })]));
    desk.open(2);
    expect(desk.frame(2, step1(SOMETHING)).presence(1)).toEqual([[ADA, 6, "null"]]);
  });

  it("with a higher clock, or a new tab without content, needs no correction", () => {
    const desk = deskWithAda();
    desk.close(1);
    desk.join(3);
    expect(desk.frame(3, awareness([ADA, 6, HERE])).presence(3)).toEqual([[ADA, 6, HERE]]);
    desk.join(4);
    expect(desk.frame(4, awareness([CAROL, 1, HERE])).presence(4)).toEqual([[CAROL, 1, HERE]]);
  });

  it("cannot be told from a new one just after a start, so every tab is sent its next clock", () => {
    const desk = new Desk({}, { young: true });
    desk.join(1);
    expect(desk.frame(1, awareness([ADA, 5, HERE])).presence(1)).toContainEqual([ADA, 6, HERE]);
    desk.pass(60_000);
    desk.join(2);
    expect(desk.frame(2, awareness([BOB, 5, HERE])).presence(2)).toEqual([[BOB, 5, HERE]]);
  });
});

describe("the other clients of a document, when a tab reconnects,", () => {
  it("[REL52] are each sent their own next clock, at most once a second", () => {
    const desk = deskWithAda();
    desk.frame(2, awareness([BOB, 1, HERE]));
    desk.join(3);
    desk.frame(3, awareness([CAROL, 1, HERE]));
    desk.close(3, true);
    desk.join(4);
    const effects = desk.frame(4, awareness([CAROL, 1, HERE]));
    expect([1, 2, 4].map((session) => effects.presence(session))).toEqual([
      [[ADA, 6, HERE]],
      [[BOB, 2, HERE]],
      [[CAROL, 2, HERE]],
    ]);
    // Ada says something by then, Bob does not.
    for (let session = 5; session < 10; session++) {
      desk.close(session - 1, true);
      desk.join(session);
      expect(desk.frame(session, awareness([CAROL, 1, HERE])).presence(2)).toEqual([]);
    }
    desk.frame(1, awareness([ADA, 6, MOVED]));
    const later = desk.pass(1_000);
    expect(later.presence(1)).toEqual([]);
    expect(later.presence(2)).toEqual([[BOB, 2, HERE]]);
    expect(desk.pass(5_000).presence(2)).toEqual([]);
  });

  it("[REL52] are refreshed in limited batches", () => {
    const desk = new Desk();
    for (let session = 1; session <= 120; session++) {
      desk.join(session);
      desk.frame(session, awareness([session, 1, "{}"]));
    }
    desk.open(200);
    const tellings = (effects: ReturnType<Desk["step"]>): number =>
      Array.from({ length: 120 }, (_, index) => effects.presence(index + 1)).filter((states) => states.length > 0)
        .length;
    const first = desk.frame(200, step1(SOMETHING));
    expect([
      tellings(first),
      tellings(desk.pass(1_000)),
      tellings(desk.pass(1_000)),
      tellings(desk.pass(1_000)),
    ]).toEqual([50, 50, 20, 0]);
  });

  it("[REL52] are refreshed through their own tab, whichever session last relayed their state", () => {
    const desk = deskWithAda();
    desk.frame(2, awareness([BOB, 1, HERE]));
    // Two tabs of one browser hear each other, and both tell the server.
    desk.frame(2, awareness([ADA, 6, HERE]));
    desk.open(3);
    const effects = desk.frame(3, step1(SOMETHING));
    expect(effects.presence(1)).toEqual([[ADA, 7, HERE]]);
    expect(effects.presence(2)).toEqual([[BOB, 2, HERE]]);
  });

  it("[REL52] are refreshed by their own peer if they are remote", () => {
    const desk = deskWithAda();
    desk.replica.script(told(OTHER_PEER, [BOB, 3, HERE]));
    desk.step();
    desk.open(3);
    desk.frame(3, step1(SOMETHING));
    expect(desk.relay.nextDeadline()).toBe(desk.now);
    desk.step();
    expect(announced(desk)).toEqual([[BOB, 3, "null"]]);
    expect(thereAre(desk)).toContainEqual([BOB, 3, HERE]);
  });

  it("[REL52] are refreshed later if their peer announces them late", () => {
    const desk = new Desk();
    desk.open(1);
    desk.frame(1, step1(SOMETHING));
    desk.replica.script(told(OTHER_PEER, [BOB, 3, HERE]));
    expect(desk.step().presence(1)).toEqual([[BOB, 3, HERE]]);
    desk.step();
    expect(announced(desk)).toEqual([[BOB, 3, "null"]]);
  });

  it("[REL52] are refreshed locally if another peer has lost their state", () => {
    const desk = deskWithAda();
    desk.replica.script(told(OTHER_PEER, [ADA, 5, "null"], [BOB, 5, "null"]));
    const effects = desk.step();
    expect(effects.presence(1)).toContainEqual([ADA, 6, HERE]);
    expect(effects.presence(2)).toEqual([[BOB, 5, "null"]]);
    expect(thereAre(desk)).toEqual([[ADA, 5, HERE]]);
    // Of an older state than that which is there nobody needs to hear.
    desk.pass(2_000);
    desk.replica.script(told(OTHER_PEER, [ADA, 4, "null"]));
    expect(desk.step().presence(1)).toEqual([]);
  });

  it("[REL52] are requested again after a brief loss of the link to their peer", () => {
    const desk = deskWithAda();
    desk.replica.script(told(OTHER_PEER, [BOB, 3, HERE]));
    desk.step();
    desk.replica.script({ type: "presence-lost", origin: OTHER_PEER });
    expect(desk.step().presence(1)).toEqual([[BOB, 3, "null"]]);
    desk.replica.script(told(OTHER_PEER, [BOB, 3, HERE]));
    desk.step();
    desk.step();
    expect(announced(desk)).toEqual([[BOB, 3, "null"]]);
  });
});

describe("a state that is not renewed for 20 s", () => {
  it("[REL42] is sent once to its own tab with the next clock", () => {
    const desk = new Desk();
    desk.join(2);
    desk.join(1);
    desk.frame(1, awareness([ADA, 5, HERE]));
    expect(desk.pass(19_999).presence(1)).toEqual([]);
    const effects = desk.pass(1);
    expect([effects.presence(1), effects.presence(2)]).toEqual([[[ADA, 6, HERE]], []]);
    expect(desk.pass(9_999).presence(1)).toEqual([]);
  });

  it("[REL42] is not sent to a tab that has only repeated it", () => {
    const desk = new Desk();
    desk.join(1);
    desk.frame(1, step2(Y.encodeStateAsUpdate(new Y.Doc())));
    desk.frame(1, awareness([ADA, 5, HERE]));
    expect(desk.pass(29_999).presence(1)).toEqual([]);
    expect(desk.pass(1).presence(1)).toEqual([[ADA, 5, "null"]]);
  });
});
