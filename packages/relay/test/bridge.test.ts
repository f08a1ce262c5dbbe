/** The session of a bridge, which stands for another server. */
import { expect, test } from "vitest";
import * as Y from "yjs";
import { awareness, Desk, step1, update } from "./desk.ts";

const REASON = "it is on its way";

function bridged(desk: Desk, name = "note"): void {
  desk.step({ type: "session-opened", session: 9, name, address: "bridge", isBridge: true });
  desk.frame(9, step1());
}

test("[BRI4] a session on a locally empty document waits until content arrives over the bridge", () => {
  const desk = new Desk();
  desk.replica.document("full").getText("t").insert(0, "x");
  desk.step({ type: "documents-awaited", reason: REASON });
  desk.join(1, "full");
  for (const [session, name] of [
    [2, "note"],
    [3, "other"],
  ] as const) {
    desk.open(session, name);
    expect(desk.frame(session, step1()).to(session)).toEqual([]);
  }
  bridged(desk);
  const doc = new Y.Doc();
  doc.getText("t").insert(0, "old");
  desk.frame(9, update(Y.encodeStateAsUpdate(doc)));
  const admitted = desk.pass(0);
  expect(admitted.to(2).map(({ says }) => says)).toContain("step2");
  expect(admitted.to(3)).toEqual([]);
  expect(desk.pass(5_000).closes).toEqual([{ session: 3, code: 1013, reason: REASON }]);
});

test("[BRI4] no session waits if the document is empty on both sides, or once the bridge has ended", () => {
  const desk = new Desk();
  desk.step({ type: "documents-awaited", reason: REASON });
  bridged(desk);
  desk.open(1);
  desk.frame(1, step1());
  desk.step({ type: "document-empty-there", name: "note" });
  desk.join(2);
  // What is there while the bridge is not looking, nobody knows.
  desk.close(9);
  desk.open(3);
  expect(desk.frame(3, step1()).to(3)).toEqual([]);
  desk.step({ type: "documents-awaited", reason: undefined });
  expect(
    desk
      .pass(0)
      .to(3)
      .map(({ says }) => says),
  ).toContain("step2");
});

test("[BRI2] one bridge session carries the awareness of all users of the other server", () => {
  const desk = new Desk({ presencePerSessionMax: 2 });
  desk.join(1);
  bridged(desk);
  const people = [1, 2, 3, 4].map((client) => [100 + client, 1, "{}"] as const);
  expect(desk.frame(9, awareness(...people)).presence(1)).toEqual(people);
});
