/** What subscribers are sent of text that was deleted before it was committed. */
import { describe, expect, it } from "vitest";
import * as Y from "yjs";
import type { Event } from "../../src/event.ts";
import { Cluster, Editor, USER } from "./cluster.ts";
import type { Peer } from "./cluster.ts";

const SECRET = "lowest price";
const holdsSecret = (update?: Uint8Array): boolean => new TextDecoder().decode(update).includes(SECRET);

/** A tab's updates while it types the secret and deletes it, and its whole state, which keeps deleted content. */
function typeAndDelete(padding = ""): { readonly updates: Uint8Array[]; readonly upload: Uint8Array } {
  const doc = new Y.Doc({ gc: false });
  const updates: Uint8Array[] = [];
  doc.on("update", (update: Uint8Array) => updates.push(update));
  doc.getText("t").insert(0, `Our offer.${padding}`);
  doc.getText("t").insert(0, SECRET);
  doc.getText("t").delete(0, SECRET.length);
  return { updates, upload: Y.encodeStateAsUpdate(doc) };
}

function sentBy(peer: Peer): (Uint8Array | undefined)[] {
  const delivered = peer
    .of("deliver")
    .flatMap(({ update, deferred = [] }) => [update, ...deferred.map((one) => one.others)]);
  return [...delivered, ...peer.of("echo").map(({ update }) => update)];
}

const { updates, upload } = typeAndDelete();

it.each<[string, Uint8Array[][]]>([
  ["an upload", [[upload]]],
  ["a large upload", [[typeAndDelete(" ".repeat(20_000)).upload]]],
  ["updates that are committed together", [updates]],
  ["pending updates", [[updates[1]!], [updates[2]!], [updates[0]!]]],
  ["a deletion that came first", [[updates[0]!, updates[2]!], [updates[1]!]]],
])("[DOC70] no subscriber of any peer receives the text deleted by %s, and the log keeps it", (_title, steps) => {
  const cluster = new Cluster();
  const here = cluster.add();
  const there = cluster.add({ peers: [here.url] });
  cluster.run(1_000);
  const { subscriber } = new Editor(cluster, here, "n");
  const readers = [here, there].map((peer) => new Editor(cluster, peer, "n"));
  for (const step of steps) {
    cluster.run(10);
    cluster.step(
      here,
      ...step.map((update) => ({ type: "edit", subscriber, update, by: USER, principal: "ann" }) as const),
    );
  }
  cluster.run(10);
  for (const reader of readers) {
    expect(reader.take().text.trim()).toBe("Our offer.");
    expect(sentBy(reader.peer).some(holdsSecret)).toBe(false);
    expect(reader.peer.replica.read("n", cluster.now)!.parts.some(holdsSecret)).toBe(true);
  }
});

it("[DOC70] a session that claims to have written an upload does not get its deleted text in the delayed echo", () => {
  const cluster = new Cluster();
  const here = cluster.add({ copies: { copies: 1 } });
  cluster.add({ peers: [here.url] });
  cluster.run(1_000);
  const stateVector = Y.encodeStateVectorFromUpdate(upload);
  cluster.step(here, { type: "attach", subscriber: -1, name: "n", stateVector });
  const { subscriber } = new Editor(cluster, here, "n");
  here.inbox.push({ type: "edit", subscriber, update: upload, by: USER, principal: "ann" });
  cluster.run(1_000);
  expect(here.of("echo").map((echo) => echo.subscriber)).toContain(-1);
  expect(sentBy(here).some(holdsSecret)).toBe(false);
});

describe("[DOC70] a document's only subscriber", () => {
  // These are embedded handles, because a session's upload loses its deleted text before it is stored.
  const attach = (subscriber: number, name = "n") =>
    ({ type: "attach", subscriber, name, stateVector: Uint8Array.of(0), countsCopies: true }) as const;
  const edit = (subscriber: number, update: Uint8Array) =>
    ({ type: "edit", subscriber, update, by: USER, principal: "ann" }) as const;
  const detach = (subscriber: number) => ({ type: "detach", subscriber }) as const;

  function deliveredBy(...steps: Event[][]): Uint8Array[] {
    const cluster = new Cluster();
    const peer = cluster.add();
    for (const events of steps) cluster.step(peer, ...events);
    return peer.of("deliver").map(({ update }) => update);
  }

  it("gets its own upload back as it was sent", () => {
    expect(deliveredBy([attach(1)], [edit(1, upload)])).toEqual([upload]);
  });

  it.each<[string, Event[][]]>([
    [
      "a writer that has left",
      [
        [attach(1), attach(2)],
        [edit(2, upload), detach(2)],
      ],
    ],
    [
      "a writer that has opened another document",
      [
        [attach(1), attach(2)],
        [edit(2, upload), attach(2, "other")],
      ],
    ],
    ["a writer whose place it takes", [[attach(2)], [edit(2, upload), detach(2), attach(1)]]],
    [
      "a writer in the same batch",
      [
        [attach(1), attach(2)],
        [edit(1, updates[0]!), edit(2, updates[1]!), edit(1, updates[2]!), detach(2)],
      ],
    ],
    [
      "pending updates that its edit releases",
      [[attach(1), attach(2)], [edit(2, updates[1]!), edit(2, updates[2]!), detach(2)], [edit(1, updates[0]!)]],
    ],
  ])("gets no deleted text from %s", (_title, steps) => {
    const delivered = deliveredBy(...steps);
    const doc = new Y.Doc();
    for (const update of delivered) Y.applyUpdate(doc, update);
    expect(doc.getText("t").toJSON()).toBe("Our offer.");
    expect(delivered.some(holdsSecret)).toBe(false);
  });
});
