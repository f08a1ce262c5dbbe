/** How the relay learns which changes a session had when it sent an edit. */
import { expect, it } from "vitest";
import * as Y from "yjs";
import { Desk, payloadOf, step1, step2, update } from "./desk.ts";

const NAMES_NO_INCARNATION = Uint8Array.of(116, 0);
const APPLIED = 115;

function keystroke() {
  const doc = new Y.Doc();
  doc.getText("body").insert(0, "a");
  return update(Y.encodeStateAsUpdate(doc));
}

function joinAsYarrow(desk, session) {
  desk.step({ type: "session-opened", session, name: "note", address: "", backsOff: true });
  desk.frame(session, NAMES_NO_INCARNATION);
  return desk.frame(session, step1());
}

const probesIn = ({ all }) => all.filter(({ type }) => type === "session-probe").flatMap(({ sessions }) => sessions);
const lastEdit = (desk) => desk.replica.lastBatch.findLast(({ type }) => type === "edit");

it("[CNF1001] a stock writer is pinged ahead of another's change, at most once a second", () => {
  const desk = new Desk();
  for (const session of [1, 2]) desk.join(session);
  desk.join(3, "note", undefined, { principal: "", access: "read" });
  joinAsYarrow(desk, 4);
  const first = desk.frame(1, keystroke());
  expect(first.all[0]).toEqual({ type: "session-probe", sessions: [2], position: 0 });
  desk.pass(999);
  expect(probesIn(desk.frame(1, keystroke()))).toEqual([]);
  expect(probesIn(desk.frame(2, keystroke()))).toEqual([1]);
  desk.pass(1);
  expect(desk.frame(1, keystroke()).all[0]).toEqual({ type: "session-probe", sessions: [2], position: 3 });
});

it("[CNF1001] a crowd shares the pings of its document", () => {
  const desk = new Desk();
  for (let session = 1; session <= 40; session++) desk.join(session);
  let probes = 0;
  for (let key = 0; key < 100; key++, desk.pass(200)) probes += probesIn(desk.frame(1, keystroke())).length;
  expect(probes).toBe(2 * 39);
});

it("[CNF1001] only Yarrow's client gets the position of a change, and says which it has applied", () => {
  const desk = new Desk();
  desk.join(1);
  joinAsYarrow(desk, 2);
  const typed = keystroke();
  const sends = desk.frame(1, typed).all.filter(({ type }) => type === "session-send");
  expect(sends.map(({ sessions, frame }) => [sessions, [...payloadOf(frame)]])).toEqual([
    [[2], [...typed, 1]],
    [[1], [...typed]],
  ]);
  const stated = () => Uint8Array.of(...keystroke(), APPLIED, 1);
  desk.step({ type: "session-frame", session: 2, bytes: stated(), roundTripMs: 40 });
  expect(lastEdit(desk).applied).toEqual({ position: 1, roundTripMs: 40 });
  desk.frame(1, stated());
  expect(lastEdit(desk).applied).toBeUndefined();
  desk.step({ type: "session-frame", session: 1, bytes: keystroke(), probed: 2, roundTripMs: 7 });
  expect(lastEdit(desk).applied).toEqual({ position: 2, roundTripMs: 7 });
});

it("an application's own message of the same type ends its frame", () => {
  const desk = new Desk();
  desk.join(1);
  desk.frame(1, Uint8Array.of(APPLIED, 1, ...keystroke()));
  expect(lastEdit(desk)).toBeUndefined();
});

it.each([true, false])("[CNF1003] an empty state reaches the replica only after queued edits (%s)", (hasQueued) => {
  const desk = new Desk();
  desk.join(1);
  if (hasQueued) desk.frame(1, keystroke());
  desk.frame(1, step2(Uint8Array.of(0, 0)));
  expect(lastEdit(desk)?.mayBeState).toBe(hasQueued ? true : undefined);
});
